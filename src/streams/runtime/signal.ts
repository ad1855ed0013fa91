/** The ways in which the runtime's loops wait. */
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';

/** How long processing or restoring may run before it yields to the event loop, so that heartbeats are sent on time. */
export const SLICE_MS = 10;

/** Wakes one waiting loop. A notification that comes before the wait is not lost. */
export class Signal {
  private isRaised = false;
  private wake: (() => void) | null = null;

  readonly raise = (): void => {
    this.isRaised = true;
    this.wake?.();
  };

  async wait(timeoutMs: number): Promise<void> {
    if (!this.isRaised) {
      const timer = setTimeout(this.raise, timeoutMs);
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
      clearTimeout(timer);
    }
    this.wake = null;
    this.isRaised = false;
  }
}
