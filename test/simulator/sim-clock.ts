/** Virtual time for one machine. It advances only when told to, usually to the machine's next deadline. */
import type { Broker } from '../../src/broker/broker.ts';

const WALL_START_MS = 1_700_000_000_000;

export class SimClock {
  nowMs = 1000;
  ticks = 0;

  get wallMs(): number {
    return WALL_START_MS + this.nowMs;
  }

  /** Runs one tick and returns the next deadline. */
  tick(broker: Broker, skewMs = 0): number {
    this.ticks++;
    return broker.tick(this.nowMs, this.wallMs + skewMs);
  }

  advance(ms: number): void {
    this.nowMs += ms;
  }

  /** Advances to the deadline, by at least one millisecond and at most `maxMs`. */
  advanceTo(deadlineMs: number, maxMs: number): void {
    this.nowMs = Math.min(Math.max(deadlineMs, this.nowMs + 1), this.nowMs + maxMs);
  }
}
