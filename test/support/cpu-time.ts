/** A setup file that measures each test file's CPU time, for cpu-reporter.ts. */
import { readFileSync } from 'node:fs';
import { afterAll } from 'vitest';

/** Includes all threads, and on Linux the child processes that have ended. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  const ownMs = (user + system) / 1000;
  if (process.platform !== 'linux') return ownMs;
  // `cutime` and `cstime` count ticks of 10 ms.
  const fields = readFileSync('/proc/self/stat', 'utf8').replace(/.*\) /, '').split(' ');
  return ownMs + (Number(fields[13]) + Number(fields[14])) * 10;
}

const startMs = cpuMs();
// biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern, from which it reads the names of fixtures.
afterAll(({}, file) => {
  Object.assign(file.meta, { cpuMs: cpuMs() - startMs });
});
