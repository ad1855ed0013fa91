/** Starts the worker thread of a service. */
import { Worker } from 'node:worker_threads';
import { memoryLimitBytes } from '../../platform/memory-limit.ts';
import type { FromWorker, Post, RunnerFailure, ToWorker, WorkerData } from './messages.ts';

export const HEAP_CONFIG = 'odradek.service.heap.megabytes';

export type RunnerOptions = WorkerData & {
  /** The path of the entry file, `src/service-worker.ts`. */
  readonly entry: string;
  /** The limit of the service's heap. Default: Node's limit for a process. */
  readonly heapMegabytes?: number | undefined;
  /** The limit of the heap's young generation. Default: that of Node 20. */
  readonly youngMegabytes?: number;
};

/** The first message to a service's child process. */
export type ProcessOptions = RunnerOptions & {
  /** The memory limit of the container that the process shares with a broker. */
  readonly containerMegabytes?: number;
};

export type RunnerEvents = {
  onMessage(message: FromWorker): void;
  /** The runner has ended. It may be called several times, and also after `terminate`. */
  onFailure(failure: RunnerFailure): void;
};

/** The thread or the process in which a service runs. */
export type Runner = {
  readonly post: Post<ToWorker>;
  /** Sets whether the runner keeps this process alive. */
  setReferenced(isReferenced: boolean): void;
  terminate(): Promise<unknown>;
};

export function startServiceThread(
  { entry, name, settings, heapMegabytes, youngMegabytes }: RunnerOptions,
  { onMessage, onFailure }: RunnerEvents,
): Runner {
  const worker = new Worker(entry, {
    workerData: { name, settings } satisfies WorkerData,
    resourceLimits: {
      maxOldGenerationSizeMb: heapMegabytes,
      maxYoungGenerationSizeMb: youngMegabytes ?? usualYoungMegabytes(),
    },
    // Do not inherit Node options, such as `--input-type`, that are meant for the embedding program's entry file.
    execArgv: [],
  });
  worker.on('message', onMessage);
  worker.on('error', (error: NodeJS.ErrnoException) => onFailure(failureOf(error)));
  worker.on('exit', (code) => onFailure({ cause: `its thread exited with code ${code}` }));
  return {
    post: (message, transfer = []) => worker.postMessage(message, transfer),
    setReferenced: (isReferenced) => (isReferenced ? worker.ref() : worker.unref()),
    terminate: () => worker.terminate(),
  };
}

/**
 * Returns the limit that Node 20 derives from the machine's memory. That of Node 24 is four times as high, and a busy
 * Connect worker fills it with garbage, which adds a quarter to its memory.
 */
function usualYoungMegabytes(): number {
  const semiSpaceMegabytes = memoryLimitBytes() / 2 ** 20 / 256;
  return 3 * Math.min(Math.round(semiSpaceMegabytes) || 1, 16);
}

/** `error` may be null or not an Error, because a thread can throw any value. */
function failureOf(error: NodeJS.ErrnoException | null): RunnerFailure {
  if (error?.code === 'ERR_WORKER_OUT_OF_MEMORY')
    return { cause: `out of memory (${HEAP_CONFIG})`, isOutOfHeap: true };
  return { cause: String(error?.message ?? error), stack: error?.stack };
}
