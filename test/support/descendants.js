// Lists processes from Linux's /proc.
import { readdirSync, readFileSync } from 'node:fs';

/** Returns the ids of all descendants of a process, including those that a thread other than the main one started. */
export function descendantsOf(pid) {
  const threads = orIfExited([], () => readdirSync(`/proc/${pid}/task`));
  return threads
    .map((it) => orIfExited('', () => readFileSync(`/proc/${pid}/task/${it}/children`, 'utf8')))
    .flatMap((text) => text.match(/\d+/g) ?? [])
    .flatMap((child) => [Number(child), ...descendantsOf(child)]);
}

function orIfExited(fallback, read) {
  try {
    return read();
  } catch (error) {
    if (error.code === 'ENOENT' || error.code === 'ESRCH') return fallback;
    throw error;
  }
}
