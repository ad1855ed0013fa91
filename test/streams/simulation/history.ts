/** The records that a simulation has produced and read, and the checks of the processing guarantees. */
import { flawOf } from './topology.ts';

export type Guarantee = {
  readonly isExactlyOnce: boolean;
  /**
   * Without transactions, nothing stops a zombie from overwriting newer state in a changelog, as in Java. State is
   * therefore checked only if the run is exactly-once or has no zombies.
   */
  readonly keepsState: boolean;
};

export class History {
  /** The account of each produced order, by order id. */
  readonly accounts: string[] = [];
  /** How often each order has been read from the stateless output. */
  private readonly seenCounts = new Map<number, number>();
  /** The orders that have been part of any aggregate. */
  private readonly aggregated = new Set<number>();
  /** The orders that have a receipt or a dead letter. */
  private readonly settled = new Set<number>();
  private readonly latestByAccount = new Map<string, readonly number[]>();
  private readonly guarantee: Guarantee;

  constructor(guarantee: Guarantee) {
    this.guarantee = guarantee;
  }

  get isComplete(): boolean {
    return [this.seenCounts, this.aggregated, this.settled].every(
      (it) => it.size === this.accounts.length,
    );
  }

  onSeen(id: number): void {
    const count = (this.seenCounts.get(id) ?? 0) + 1;
    this.seenCounts.set(id, count);
    if (this.guarantee.isExactlyOnce && count > 1) throw new Error(`order ${id} was output twice`);
  }

  onReceipt(id: number, isRefused: boolean): void {
    if (isRefused !== (flawOf(id) !== undefined))
      throw new Error(`order ${id} has a ${isRefused ? 'dead letter' : 'receipt'} by mistake`);
    if (this.guarantee.isExactlyOnce && this.settled.has(id))
      throw new Error(`order ${id} was settled twice`);
    this.settled.add(id);
  }

  /** With exactly-once, every update of an account must add new orders to the previous one. */
  onAggregate(account: string, ids: readonly number[]): void {
    const previous = this.latestByAccount.get(account) ?? [];
    this.latestByAccount.set(account, ids);
    for (const id of ids) this.aggregated.add(id);
    if (!this.guarantee.isExactlyOnce) return;
    if (new Set(ids).size < ids.length) throw new Error(`${account} has an order twice: ${ids}`);
    if (ids.length <= previous.length || previous.some((id, at) => ids[at] !== id))
      throw new Error(`${account} went from [${previous}] to [${ids}]`);
  }

  /** Checks that the latest aggregate of each account has all its orders. */
  checkState(): void {
    if (!this.guarantee.keepsState) return;
    for (const [id, account] of this.accounts.entries()) {
      if (!this.latestByAccount.get(account)?.includes(id))
        throw new Error(`the state of ${account} has lost order ${id}`);
    }
  }
}
