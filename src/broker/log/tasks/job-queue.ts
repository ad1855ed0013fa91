/** Runs jobs one after another, each in as many ticks as the budget requires. */
import type { BudgetShare, TickBudget } from './tick-budget.ts';

/**
 * A job yields the cost of the step that it has just done, or a condition to wait for. Anything can change at a `yield`,
 * so a job must check again what its next step relies on.
 */
export type Job<Result = void> = Generator<number | (() => boolean), Result, undefined>;

export class JobQueue {
  private readonly share: BudgetShare;
  private readonly jobs: Job[] = [];
  private condition: (() => boolean) | null = null;

  constructor(budget: TickBudget) {
    this.share = budget.newShare();
  }

  /** Whether `advance` has work. Another tick must then follow at once. */
  get isDue(): boolean {
    return this.jobs.length > 0 && (this.condition === null || this.condition());
  }

  get isEmpty(): boolean {
    return this.jobs.length === 0;
  }

  /** Queues a job, and runs what the budget allows. */
  start(job: Job): void {
    this.jobs.push(job);
    this.advance();
  }

  advance(): void {
    while (this.isDue && !this.share.isSpent) {
      this.condition = null;
      const step = this.jobs[0]!.next();
      if (step.done === true) this.jobs.shift();
      else if (typeof step.value === 'number') this.share.spend(step.value);
      else this.condition = step.value;
    }
  }
}
