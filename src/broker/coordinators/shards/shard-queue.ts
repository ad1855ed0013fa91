/**
 * Queues a coordinator shard's responses and deferred steps (continuations) until the records appended before them are
 * committed. Entries leave in log order, except that an entry leaves early when it times out.
 */
import { RingQueue } from '../../../base/collections/ring-queue.ts';

export type Parked<Continuation> =
  | {
      readonly kind: 'reply';
      readonly requiredOffset: number;
      readonly deadlineMs: number;
      readonly ticket: number;
      readonly response: object;
    }
  | {
      readonly kind: 'continuation';
      readonly requiredOffset: number;
      readonly deadlineMs: number;
      readonly continuation: Continuation;
    };

export class ShardQueue<Continuation> {
  private readonly parked: RingQueue<Parked<Continuation>>;
  /**
   * A lower bound of the deadlines of all queued entries. It may be the deadline of an entry that was already removed.
   */
  private earliestMs: number;

  constructor() {
    this.parked = new RingQueue();
    this.earliestMs = Infinity;
  }

  get size(): number {
    return this.parked.size;
  }

  /** Returns the earliest time at which `takeExpired` may return an entry. */
  nextDeadlineMs(): number {
    return this.parked.size === 0 ? Infinity : this.earliestMs;
  }

  /** Adds an entry. `requiredOffset` must not decrease from one call to the next. */
  push(parked: Parked<Continuation>): void {
    if (this.parked.size === 0) this.earliestMs = Infinity;
    this.parked.push(parked);
    this.earliestMs = Math.min(this.earliestMs, parked.deadlineMs);
  }

  takeCommitted(highWatermark: number): Parked<Continuation> | undefined {
    const next = this.parked.peek();
    if (next === undefined || next.requiredOffset > highWatermark) return undefined;
    return this.parked.shift();
  }

  /**
   * Removes and returns the expired entries. It scans all entries, since deadlines are unordered and rarely reached.
   */
  takeExpired(nowMs: number): Parked<Continuation>[] {
    const expired: Parked<Continuation>[] = [];
    let left = this.parked.size;
    this.earliestMs = Infinity;
    for (; left > 0; left--) {
      const next = this.parked.shift()!;
      if (next.deadlineMs > nowMs) this.push(next);
      else expired.push(next);
    }
    return expired;
  }

  /** Returns the tickets of the queued responses. */
  tickets(): Set<number> {
    const tickets = new Set<number>();
    for (let i = 0; i < this.parked.size; i++) {
      const one = this.parked.at(i)!;
      if (one.kind === 'reply') tickets.add(one.ticket);
    }
    return tickets;
  }

  clear(): void {
    this.parked.clear();
  }
}
