/**
 * Lets a process with many short-lived brokers pass a service's thread from one broker to the next. A new thread takes
 * longer to load its code than a host takes to start dozens of brokers. A thread serves one broker at a time, over a
 * message channel of its own, so nothing that a closed service still sends can reach the next broker.
 */
import { MessageChannel } from 'node:worker_threads';
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';
import type { FromWorker, ServiceName } from './messages.ts';
import {
  type Runner,
  type RunnerEvents,
  type RunnerOptions,
  startServiceThread,
} from './service-thread.ts';

/** The services that keep no state outside their app. */
const REUSABLE: readonly ServiceName[] = ['console', 'rest', 'schema-registry', 'testing'];
const IDLE_THREADS_MAX = 8;
/** On Node 24, V8 would enlarge each thread's young generation to 128 MB in the course of thousands of brokers. */
const YOUNG_MEGABYTES = 12;

type Thread = {
  /** The service and its heap limit. */
  readonly kind: string;
  readonly runner: Runner;
  /** The current user's listeners, or null while the thread is idle. */
  events: RunnerEvents | null;
  expiry?: NodeJS.Timeout;
};

const idle: Set<Thread> = new Set();
/** Threads are reused while this map is not empty. Its values say how long a thread may be idle. */
const owners: Map<object, number> = new Map();

/** Keeps the threads of closed services until `endThreadReuse`. An idle thread does not keep the process alive. */
export function reuseServiceThreads(owner: object, idleMsMax: number = Infinity): void {
  owners.set(owner, idleMsMax);
}

/**
 * Reuses service threads between test brokers. Jest loads the test library again for each test file, so an idle thread ends
 * after a timeout.
 */
export function reuseThreadsOfTests(): void {
  reuseServiceThreads(reuseThreadsOfTests, 5000);
}

/** Ends the idle threads, unless another owner still wants them. */
export async function endThreadReuse(owner: object): Promise<void> {
  owners.delete(owner);
  if (owners.size > 0) return;
  const threads = [...idle];
  idle.clear();
  await Promise.all(threads.map(({ runner }) => runner.terminate()));
}

/** Runs a service in an idle thread if there is one, and otherwise in a new thread. */
export function acquireServiceThread(options: RunnerOptions, events: RunnerEvents): Runner {
  if (owners.size === 0 || !REUSABLE.includes(options.name))
    return startServiceThread(options, events);
  const thread = takeThread(options);
  thread.events = events;
  const { port1: port, port2 } = new MessageChannel();
  thread.runner.post({ kind: 'assign', settings: options.settings, port: port2 }, [port2 as never]);
  let unansweredCount = 0;
  let isClosed = false;
  let isReleased = false;
  port.on('message', (message: FromWorker) => {
    if (message.kind === 'response') unansweredCount--;
    if (message.kind === 'closed') isClosed = true;
    events.onMessage(message);
  });
  port.unref();
  return {
    post: (message, transfer = []) => {
      if (message.kind === 'request') unansweredCount++;
      port.postMessage(message, transfer);
    },
    setReferenced: thread.runner.setReferenced,
    terminate: async () => {
      if (isReleased) return;
      isReleased = true;
      thread.events = null;
      port.close();
      // An unanswered request may still be at work, and could reach a later broker on the same port.
      if (isClosed && unansweredCount === 0 && owners.size > 0) await keepIdle(thread);
      else await thread.runner.terminate();
    },
  };
}

/** At the limit, the thread that has been idle longest ends, because no later broker may need its kind. */
async function keepIdle(thread: Thread): Promise<void> {
  const idleMsMax = Math.max(...owners.values());
  const expire = (): unknown => idle.delete(thread) && thread.runner.terminate();
  if (idleMsMax < Infinity) thread.expiry = setTimeout(expire, idleMsMax).unref();
  const [oldest] = idle.add(thread);
  if (idle.size <= IDLE_THREADS_MAX) return;
  idle.delete(oldest!);
  await oldest!.runner.terminate();
}

/** Makes sure that an idle thread has a service's code, or is loading it. */
export function preloadServiceThread(options: RunnerOptions): void {
  if (owners.size === 0) return;
  const thread = takeThread(options);
  thread.runner.post({ kind: 'preload' });
  thread.runner.setReferenced(false);
  idle.add(thread);
}

function takeThread({ entry, name, heapMegabytes }: RunnerOptions): Thread {
  const kind = `${name} ${heapMegabytes}`;
  for (const thread of idle) {
    if (thread.kind !== kind) continue;
    idle.delete(thread);
    clearTimeout(thread.expiry);
    return thread;
  }
  const runner = startServiceThread(
    { entry, name, heapMegabytes, youngMegabytes: YOUNG_MEGABYTES, settings: null },
    {
      onMessage: () => {},
      onFailure: (failure) => {
        idle.delete(thread);
        thread.events?.onFailure(failure);
      },
    },
  );
  const thread: Thread = { kind, runner, events: null };
  return thread;
}
