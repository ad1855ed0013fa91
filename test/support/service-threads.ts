/**
 * In a process that test files share, a service's thread passes from one broker to the next, as it does in a broker host.
 * A new thread costs more CPU time than most tests do.
 */
import {
  endThreadReuse,
  reuseServiceThreads,
  reuseThreadsOfTests,
} from '../../src/services/worker/thread-reuse.ts';

export function shareServiceThreads(): void {
  reuseServiceThreads(process);
}

/** Until the test file ends, each broker starts and ends its own threads. A file that watches threads calls this first. */
export async function unshareServiceThreads(): Promise<void> {
  await endThreadReuse(reuseThreadsOfTests);
  await endThreadReuse(process);
}
