/** A share group delivers every record, and does not deliver one again after it was accepted. */
import type { Ledger } from './ledger.ts';
import { type JudgeContext, Violation } from './violation.ts';

export const DELIVERY_COUNT_LIMIT = 10;

export class Deliveries {
  /** Set once the share state is lost, or refers to offsets that were assigned again. */
  isExempt = false;
  private readonly context: JudgeContext;
  private readonly delivered: Set<string> = new Set();
  private readonly accepted: Map<string, { nodeId: number; atMs: number }> = new Map();
  private readonly lostAtMs: number[] = [];

  constructor(context: JudgeContext) {
    this.context = context;
  }

  /** `freshUpToMs` is as in `OffsetRead`: a deposed leader does not know what its successor has accepted. */
  onDelivered(ledger: Ledger, id: string, nodeId: number, freshUpToMs: number): void {
    this.context.note(ledger.name, `node ${nodeId} delivered ${id} to the share group`);
    this.delivered.add(id);
    const accepted = this.accepted.get(id);
    if (this.isExempt || accepted === undefined) return;
    if (accepted.nodeId !== nodeId && accepted.atMs >= freshUpToMs) return;
    throw new Violation(ledger.name, `node ${nodeId} delivered ${id}, which was accepted before`);
  }

  onAccepted(ledger: Ledger, ids: readonly string[], nodeId: number): void {
    this.context.note(ledger.name, `node ${nodeId} stored the acceptance of ${ids}`);
    for (const id of ids) this.accepted.set(id, { nodeId, atMs: this.context.nowMs() });
  }

  /** A fetch whose response was lost may have used up one delivery of any record. */
  onResponseLost(): void {
    this.lostAtMs.push(this.context.nowMs());
  }

  /** Every fetch then fails, until the operator has reset the group's offsets. */
  onStateMissing(ledger: Ledger, nodeId: number): void {
    if (!this.isExempt) throw new Violation(ledger.name, `node ${nodeId} finds no share state`);
  }

  /** Returns a record that the group has not received yet, and must. */
  findUndelivered(ledger: Ledger): string | undefined {
    for (const [, { id, timestamp }] of this.isExempt ? [] : ledger.promised()) {
      const lostCount = this.lostAtMs.filter((atMs) => atMs >= timestamp).length;
      if (!this.delivered.has(id) && lostCount < DELIVERY_COUNT_LIMIT) return id;
    }
    return undefined;
  }
}
