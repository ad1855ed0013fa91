/** Small independent steps that run at once while the tick's budget lasts, and otherwise in later ticks. */
import type { BudgetShare, TickBudget } from './tick-budget.ts';

type Step = { readonly costMicros: number; readonly action: () => void };

export class DeferredSteps<Key> {
  private readonly share: BudgetShare;
  private readonly steps: Map<Key, Step> = new Map();

  constructor(budget: TickBudget) {
    this.share = budget.newShare();
  }

  get isEmpty(): boolean {
    return this.steps.size === 0;
  }

  /** Runs or queues a step. It replaces a queued step with the same key. */
  run(key: Key, costMicros: number, action: () => void): void {
    this.steps.set(key, { costMicros, action });
    this.advance();
  }

  advance(): void {
    if (!this.share.isSpent) this.runWhile(() => !this.share.isSpent);
  }

  /** Runs all queued steps, whatever the budget. */
  finish(): void {
    this.runWhile(() => true);
  }

  private runWhile(mayRun: () => boolean): void {
    for (const [key, { costMicros, action }] of this.steps) {
      if (!mayRun()) return;
      this.steps.delete(key);
      this.share.spend(costMicros);
      action();
    }
  }
}
