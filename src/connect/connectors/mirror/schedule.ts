/** A job that a task runs between its polls. */
import { nowMs } from '../../../platform/real-time.ts';

export class Schedule {
  private readonly intervalMs: number;
  private dueAtMs: number;

  /** The job is due at once, unless its interval is infinite and it need not run once. */
  constructor(intervalMs: number, runsOnce: boolean = false) {
    this.intervalMs = intervalMs;
    this.dueAtMs = runsOnce || intervalMs < Infinity ? 0 : Infinity;
  }

  get remainingMs(): number {
    return Math.max(0, this.dueAtMs - nowMs());
  }

  makeDue(): void {
    this.dueAtMs = 0;
  }

  /** Runs the job if it is due. A job that throws stays due. */
  async runIfDue(job: () => Promise<void>): Promise<void> {
    if (this.remainingMs > 0) return;
    await job();
    this.dueAtMs = nowMs() + this.intervalMs;
  }
}
