/** The conditions that a process waits for. They are checked after each tick, which is when the broker's state changes. */
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';

type Wait = { readonly condition: () => boolean; end(failure?: { readonly error: unknown }): void };

export class TickConditions {
  private readonly waits: Set<Wait> = new Set();
  private readonly closed: Promise<void>;
  private isClosed = false;

  /** Every wait ends with `closed`, and rejects if that does. */
  constructor(closed: Promise<void>) {
    this.closed = closed;
    const endAll = (failure?: { readonly error: unknown }): void => {
      this.isClosed = true;
      for (const wait of this.waits) wait.end(failure);
    };
    closed.then(
      () => endAll(),
      (error: unknown) => endAll({ error }),
    );
  }

  /** Resolves when the condition holds after a tick, or after `timeoutMs` unless that is 0. */
  wait(condition: () => boolean, timeoutMs: number): Promise<void> {
    if (this.isClosed) return this.closed;
    return new Promise((resolve, reject) => {
      const wait: Wait = {
        condition,
        end: (failure) => {
          this.waits.delete(wait);
          clearTimeout(timer);
          if (failure === undefined) resolve();
          else reject(failure.error);
        },
      };
      const timer = timeoutMs > 0 ? setTimeout(() => wait.end(), timeoutMs) : undefined;
      this.waits.add(wait);
    });
  }

  check(): void {
    if (this.waits.size === 0) return;
    for (const wait of this.waits) if (wait.condition()) wait.end();
  }
}
