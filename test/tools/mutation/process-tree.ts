/** Measures a process together with its descendants, from Linux's /proc. */
import { readdirSync, readFileSync } from 'node:fs';
import { descendantsOf } from '../../support/descendants.js';

/** The indexes of `utime`, `stime`, `cutime` and `cstime`. The last two count the children that have exited. */
const TIME_FIELDS = [11, 12, 13, 14];
const TICK_MS = 10;

/** Returns the fields of a `stat` file after the command's name, or none if the process or thread has just ended. */
function statFields(folder: string): string[] {
  try {
    return readFileSync(`${folder}/stat`, 'utf8').replace(/.*\) /, '').split(' ');
  } catch {
    return [];
  }
}

/** Returns whether no thread runs or waits for a CPU. */
export function isIdle(pid: number): boolean {
  try {
    return [pid, ...descendantsOf(pid)].every((it) =>
      readdirSync(`/proc/${it}/task`).every((id) =>
        /^[STZ]$/.test(statFields(`/proc/${it}/task/${id}`)[0] ?? ''),
      ),
    );
  } catch {
    // A process has just ended.
    return false;
  }
}

export function cpuMsOf(pid: number): number {
  return [pid, ...descendantsOf(pid)]
    .map((it) => statFields(`/proc/${it}`))
    .flatMap((fields) => TIME_FIELDS.map((index) => Number(fields[index] ?? 0)))
    .reduce((sum, ticks) => sum + ticks * TICK_MS, 0);
}
