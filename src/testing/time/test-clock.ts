/** The wall clock of a test broker: the real time with an offset, or frozen. Fake timers do not affect it. */
import { wallMs } from '../../platform/real-time.ts';

export class TestClock {
  private offsetMs = 0;
  private heldMs: number | null = null;

  nowMs(): number {
    return this.heldMs ?? wallMs() + this.offsetMs;
  }

  /** How far this clock is ahead of the real one. */
  get skippedMs(): number {
    return this.heldMs === null ? this.offsetMs : this.heldMs - wallMs();
  }

  /** Sets the time. The clock keeps running from there unless it is frozen. */
  set(timeMs: number): void {
    if (this.heldMs === null) this.offsetMs = timeMs - wallMs();
    else this.heldMs = timeMs;
  }

  hold(): void {
    this.heldMs = this.nowMs();
  }

  release(): void {
    const timeMs = this.nowMs();
    this.heldMs = null;
    this.set(timeMs);
  }
}
