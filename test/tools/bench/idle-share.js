// The cases of the benchmark `features` that measure a wait while nothing changes.
import { setTimeout as sleep } from 'node:timers/promises';

const SETTLING_MS = 200;
/** It includes the poll that a wait makes after a second without a change. */
const WINDOW_MS = 1000;

/**
 * `prepareWait` resolves to `begin`, which starts a wait and resolves to a function that ends it, and to `cpuOf`, which
 * resolves to the CPU time that the waiting processes use during some work.
 */
export function waitCase(name, of, sizes, prepareWait) {
  const prepare = async (context, size) => {
    const { begin, cpuOf } = await prepareWait(context, size);
    let windowMs;
    const ours = async () => {
      const end = await begin();
      await sleep(SETTLING_MS);
      const startMs = performance.now();
      const seconds = await cpuOf(() => sleep(WINDOW_MS));
      windowMs = performance.now() - startMs;
      await end();
      return seconds;
    };
    return { ours, baseline: async () => windowMs / 1000 };
  };
  return { name, baseline: 'one core', sizes, of, ratioMax: 0.03, prepare };
}
