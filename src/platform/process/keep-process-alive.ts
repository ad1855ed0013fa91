/** Keeps the process alive during work that waits only on unref'd sockets and timers, as in a broker with `unref`. */
import { clearInterval, setInterval } from '../real-time.ts';

/** The longest that a timer can wait. */
const INTERVAL_MS = 0x7fff_ffff;

/** Keeps the process alive until `work` settles, and returns its result. */
export async function keepProcessAlive<Result>(work: Promise<Result>): Promise<Result> {
  const timer = setInterval(() => {}, INTERVAL_MS);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}
