/** Measures work deterministically, without naming the functions that do it. */
import { Session } from 'node:inspector/promises';

const OTHER_URL = /^node:|\/node_modules\//;

// V8 does not optimize while it counts, so a test file that imports this module needs its own process.
const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });

/** Returns how many function calls `action` causes, without those of Node.js and of libraries. */
export async function countCalls(action: () => unknown): Promise<number> {
  await session.post('Profiler.takePreciseCoverage');
  action();
  const { result } = await session.post('Profiler.takePreciseCoverage');
  const count = result
    .filter(({ url }) => !OTHER_URL.test(url))
    .flatMap(({ functions }) => functions)
    .reduce((sum, { ranges }) => sum + ranges[0]!.count, 0);
  if (count < 3) throw new Error('V8 counted no calls besides that of the action');
  return count;
}
