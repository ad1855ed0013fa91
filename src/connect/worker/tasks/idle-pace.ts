/** How often the idle tasks of a worker wake up. The more tasks it has, the less often, so that their cost stays small. */
import { nowMs } from '../../../platform/real-time.ts';

const INTERVAL_PER_TASK_MS = 6;
const INTERVAL_MAX_MS = 3000;
/** A task that has recently had records waits for at most this fraction of the time since then. */
const IDLE_FRACTION = 1 / 4;
/** Long waits end at multiples of this time, because one turn of the event loop for many tasks is cheaper than one each. */
const GRID_MS = 250;
/** A sink's fetch spans this many of its waits: the most where the waits are longest, and requests dominate the idle cost. */
const WAITS_PER_FETCH_MIN = 3;
const WAITS_PER_FETCH_MAX = 9;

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

  /**
   * Returns how long the broker may hold a sink's fetch. It responds as soon as it has a record, but a partition that
   * is added meanwhile waits for the next fetch. The session timeout, which already bounds a takeover, limits that.
   */
  fetchWaitMs(busyAtMs: number, sessionTimeoutMs: number): number {
    const delayMs = Math.min(this.delayMs(busyAtMs, 0), INTERVAL_MAX_MS);
    const waits = Math.max(WAITS_PER_FETCH_MIN, (WAITS_PER_FETCH_MAX * delayMs) / INTERVAL_MAX_MS);
    return Math.min(Math.ceil(waits * delayMs), sessionTimeoutMs);
  }
}
