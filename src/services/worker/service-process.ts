/**
 * Starts a service in a child process. A thread does not protect the broker from all of a service's faults: V8 aborts the
 * whole process on one huge allocation, buffers count towards no heap limit, and all threads share libuv's pool.
 * `supervise-service.ts` is the child's side.
 */

import type { Socket } from 'node:net';
import { totalmem } from 'node:os';
import {
  ACTIVITY_FD,
  ActivityReader,
  type ActivityStart,
} from '../../platform/process/activity-trace.ts';
import { type ChildProcess, startProcess } from '../../platform/process/child-process.ts';
import { exitText } from '../../platform/process/exit-text.ts';
import { processWideOptions } from '../../platform/process/node-options.ts';
import { waitAtMost } from '../../platform/timers.ts';
import type { FromSupervisor, RunnerFailure } from './messages.ts';
import {
  HEAP_CONFIG,
  type ProcessOptions,
  type Runner,
  type RunnerEvents,
  type RunnerOptions,
} from './service-thread.ts';

/** Leaves room for other work when writes to a stalled file system or pipe occupy threads. Node's default is 4. */
const THREAD_POOL_SIZE = '16';
/** The share of a container's memory that the service's heap may take. */
const HEAP_SHARE = 1 / 2;
const STDERR_TAIL_BYTES = 16 * 1024;
/** How long the pipes of an ended process are read. A process that a plug-in has started can keep them open. */
const DRAIN_TIMEOUT_MS = 1000;

export function startServiceProcess(
  options: RunnerOptions,
  events: RunnerEvents,
  environment: NodeJS.ProcessEnv = process.env,
): Runner {
  const child = startProcess(process.execPath, [...processWideOptions(), options.entry], {
    env: { UV_THREADPOOL_SIZE: THREAD_POOL_SIZE, ...environment },
    serialization: 'advanced',
    // The output is piped, because a child switches an inherited pipe to blocking mode, also for its parent.
    stdio: ['inherit', 'pipe', 'pipe', 'ipc', 'pipe'],
  });
  // A failure to send means that the process has ended, which `ended` reports.
  const post = (message: object): void => void child.send?.(message, () => {});
  const ended = watch(child, events);
  post({ ...options, ...memoryLimits(options.heapMegabytes) } satisfies ProcessOptions);
  const setReferenced = (isReferenced: boolean): void => {
    for (const handle of [child, child.channel, ...((child.stdio ?? []) as unknown as Socket[])])
      handle?.[isReferenced ? 'ref' : 'unref']?.();
  };
  return {
    post,
    setReferenced,
    terminate() {
      setReferenced(true);
      child.kill('SIGKILL');
      return ended.finally(() => setReferenced(false));
    },
  };
}

/** Relays the child's messages and output, and resolves when it has ended and its failure is reported. */
async function watch(child: ChildProcess, { onMessage, onFailure }: RunnerEvents): Promise<void> {
  const activity = new ActivityReader();
  let reported: RunnerFailure | null = null;
  let stderrTail = '';
  child.on('message', (message: FromSupervisor) => {
    if (message.kind === 'failed') reported = message.failure;
    else onMessage(message);
  });
  child.stdout?.pipe(process.stdout, { end: false });
  child.stderr?.on('data', (chunk: Buffer) => {
    stderrTail = (stderrTail + chunk.toString()).slice(-STDERR_TAIL_BYTES);
    // A stalled reader of the log must not stall the service, so its output is then dropped.
    if (!process.stderr.writableNeedDrain) process.stderr.write(chunk);
  });
  child.stdio?.[ACTIVITY_FD]
    ?.on('data', (chunk: Buffer) => activity.read(chunk))
    .on('error', () => {});
  const closed = new Promise((resolve) => child.once('close', resolve));
  const ending = await new Promise<string>((resolve) => {
    child.on('error', ({ message }) => resolve(`its process cannot be started: ${message}`));
    child.once('exit', (code, signal) => resolve(exitText(code, signal)));
  });
  await waitAtMost(closed, DRAIN_TIMEOUT_MS);
  const isOutOfHeap = /^FATAL ERROR: .*out of memory/m.test(stderrTail);
  const cause = isOutOfHeap ? `out of memory (${HEAP_CONFIG})` : ending;
  // SIGKILL comes from the kernel or from a user, whichever activity is running.
  const isKilled = reported === null && child.signalCode === 'SIGKILL';
  const failure = reported ?? { cause, isOutOfHeap };
  onFailure({ ...failure, activity: isKilled ? null : culpritOf(failure, activity.last) });
}

/**
 * Memory runs out in whichever activity allocates next. The running one is to blame only if it has itself taken half of the
 * heap, or a third of the process's memory, since it last began to run.
 */
function culpritOf(
  { isOutOfHeap, residentBytes }: RunnerFailure,
  last: ActivityStart | null,
): string | null {
  if (last === null || (isOutOfHeap && last.heapShare > 1 / 2)) return null;
  return last.residentBytes > ((residentBytes ?? Infinity) * 2) / 3 ? null : last.name;
}

/**
 * Leaves the broker its part of a container's memory. The service must fail before the kernel intervenes, because
 * Kubernetes has it kill every process of the container. Without `heapMegabytes`, there is no broker to protect.
 */
function memoryLimits(
  heapMegabytes: number | undefined,
): Pick<ProcessOptions, 'heapMegabytes' | 'containerMegabytes'> {
  const containerBytes = process.constrainedMemory?.() || Infinity;
  if (heapMegabytes === undefined || containerBytes >= totalmem()) return { heapMegabytes };
  const megabytes = containerBytes / 2 ** 20;
  return {
    heapMegabytes: Math.min(heapMegabytes, Math.floor(megabytes * HEAP_SHARE)),
    containerMegabytes: megabytes,
  };
}
