/**
 * The budget for the work in one tick whose size follows the data, such as deleting segments or creating partitions
 * (docs/internals/long-work.md). Work is counted in estimated microseconds and never by the clock, so that a replay cuts
 * it into the same slices.
 */

export const TICK_BUDGET_MICROS = 10_000;
/** The part of the budget that each kind of work may use even if others have spent it, so that none starves. */
const GUARANTEED_RATIO = 0.1;

/** Estimated costs in microseconds, on a local SSD. `npm run bench -- stalls` shows the resulting ticks. */
export const Cost = {
  /** Looking at one log, segment or producer in memory, or formatting its line of a checkpoint. */
  visit: 1,
  /** Encoding or decoding one record of a coordinator, and applying it. */
  record: 5,
  /** Creating the objects of one partition and of its empty log. */
  partition: 30,
  rename: 50,
  /** Creating or replacing one small file or directory. */
  file: 100,
  blockingFsync: 2000,
} as const;

export class TickBudget {
  /** Infinity while the broker starts, and in offline tools. */
  limitMicros: number = Infinity;
  spentMicros = 0;
  private readonly shares: BudgetShare[] = [];

  beginTick(): void {
    if (this.spentMicros === 0) return;
    this.spentMicros = 0;
    for (const share of this.shares) share.spentMicros = 0;
  }

  /** Returns the account of one kind of work. It lives as long as the budget. */
  newShare(): BudgetShare {
    const share = new BudgetShare(this);
    this.shares.push(share);
    return share;
  }
}

export class BudgetShare {
  spentMicros = 0;
  private readonly budget: TickBudget;

  constructor(budget: TickBudget) {
    this.budget = budget;
  }

  /** Whether the next step of this kind must wait for the next tick. */
  get isSpent(): boolean {
    const { limitMicros, spentMicros } = this.budget;
    return spentMicros >= limitMicros && this.spentMicros >= limitMicros * GUARANTEED_RATIO;
  }

  spend(micros: number): void {
    this.spentMicros += micros;
    this.budget.spentMicros += micros;
  }
}
