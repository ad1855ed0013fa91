/** The periodic callbacks of a task for one clock. Intervals that were missed are skipped, as in Java. */

export type Punctuation = {
  readonly step: string;
  readonly intervalMs: number;
  readonly run: (timeMs: number) => void;
  dueMs: number;
};

export class Punctuations {
  /** The earliest time at which a punctuation may be due. */
  dueMs: number = Infinity;
  private readonly scheduled: Set<Punctuation> = new Set();

  /** Schedules a punctuation, and returns a function that cancels it. */
  add(punctuation: Punctuation): () => void {
    this.scheduled.add(punctuation);
    this.dueMs = Math.min(this.dueMs, punctuation.dueMs);
    return () => void this.scheduled.delete(punctuation);
  }

  /** Returns the punctuation that has been due the longest, and schedules its next run. */
  takeDue(nowMs: number): Punctuation | undefined {
    const first = this.findFirst();
    if (first === undefined || first.dueMs > nowMs) return undefined;
    first.dueMs += (Math.floor((nowMs - first.dueMs) / first.intervalMs) + 1) * first.intervalMs;
    this.findFirst();
    return first;
  }

  /** Returns the punctuation that is due first, and updates `dueMs`. */
  private findFirst(): Punctuation | undefined {
    let first: Punctuation | undefined;
    for (const it of this.scheduled) if (it.dueMs < (first?.dueMs ?? Infinity)) first = it;
    this.dueMs = first?.dueMs ?? Infinity;
    return first;
  }
}
