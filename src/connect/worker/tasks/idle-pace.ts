/** How often the idle tasks of a worker wake up. The more tasks it has, the less often, so that their cost stays small. */
import { nowMs } from '../../../platform/real-time.ts';

const INTERVAL_PER_TASK_MS = 6;
const INTERVAL_MAX_MS = 3000;
/** A task that has recently had records waits for at most this fraction of the time since then. */
const IDLE_FRACTION = 1 / 4;
/** Long waits end at multiples of this time, because one turn of the event loop for many tasks is cheaper than one each. */
const GRID_MS = 250;

export class IdlePace {
  /** The number of tasks that the worker runs. */
  taskCount = 0;

  /** Returns how long a task that was last busy at `busyAtMs` waits. A small worker always waits for `minMs`. */
  delayMs(busyAtMs: number, minMs: number): number {
    const now = nowMs();
    const delayMs = Math.min(
      (now - busyAtMs) * IDLE_FRACTION,
      this.taskCount * INTERVAL_PER_TASK_MS,
      INTERVAL_MAX_MS,
    );
    if (delayMs <= minMs) return minMs;
    return delayMs < 2 * GRID_MS
      ? delayMs
      : Math.ceil((now + delayMs) / GRID_MS) * GRID_MS - Math.floor(now);
  }
}
