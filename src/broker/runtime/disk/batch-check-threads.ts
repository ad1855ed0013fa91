/** Starts the worker threads that validate batches for log recovery, and collects their results. */
import { availableParallelism } from 'node:os';
import type { MessagePort, Worker } from 'node:worker_threads';
import { loadPackage, resolvePackage } from '../../../base/load-package.ts';
import type { BatchChecks, CheckedBatches, UncheckedLog } from '../../log/batch-checks.ts';
import { type BatchCheckJob, type CheckedLog, checkBatches } from './check-batches.ts';

type Threads = typeof import('node:worker_threads');

const FREE = 0;
const TAKEN = 1;
/**
 * If the recovery worker threads read nothing for this long, the main thread stops waiting for them and validates the
 * log itself.
 */
const SILENCE_MS_MAX = 10_000;

export class BatchCheckThreads implements BatchChecks {
  /** The shared state of each log. See `BatchCheckJob.states`. */
  readonly states: Int32Array;
  private readonly indexByDirectory: ReadonlyMap<string, number>;
  private readonly checked: Map<number, CheckedBatches>;
  /** `node:worker_threads`, loaded lazily because few startups need it. */
  private readonly node: Threads;
  private readonly threads: Worker[];
  private readonly ports: MessagePort[];

  constructor(logs: readonly UncheckedLog[], threadCount: number, crcPath: string) {
    // The extra element at the end counts the workers' reads.
    this.states = new Int32Array(new SharedArrayBuffer((logs.length + 1) * 4));
    this.indexByDirectory = new Map(logs.map(({ directory }, index) => [directory, index]));
    this.checked = new Map();
    this.node = loadPackage('node:worker_threads') as Threads;
    this.threads = [];
    this.ports = [];
    for (let i = 0; i < threadCount; i++) {
      const { port1, port2 } = new this.node.MessageChannel();
      const order: BatchCheckJob = { logs, states: this.states, port: port2, crcPath };
      const thread = new this.node.Worker(
        `(${checkBatches.toString()})(require('node:worker_threads').workerData, require)`,
        { eval: true, workerData: order, transferList: [port2], execArgv: [] },
      );
      // Ignore a worker's error, because the main thread validates any log that has no result from a worker.
      thread.on('error', () => {});
      thread.unref();
      this.threads.push(thread);
      this.ports.push(port1);
    }
  }

  take(directory: string): CheckedBatches | null {
    const { checked, states } = this;
    const index = this.indexByDirectory.get(directory);
    if (index === undefined) return null;
    if (Atomics.compareExchange(states, index, FREE, TAKEN) === FREE) return null;
    this.waitFor(index);
    for (const port of this.ports) this.receive(port);
    const found = checked.get(index) ?? null;
    checked.delete(index);
    return found;
  }

  private waitFor(index: number): void {
    const { states } = this;
    for (;;) {
      const readCount = Atomics.load(states, states.length - 1);
      const outcome = Atomics.wait(states, index, TAKEN, SILENCE_MS_MAX);
      if (outcome !== 'timed-out' || Atomics.load(states, states.length - 1) === readCount) return;
    }
  }

  close(): void {
    for (const port of this.ports) port.close();
    for (const thread of this.threads) void thread.terminate();
  }

  private receive(port: MessagePort): void {
    for (;;) {
      const received = this.node.receiveMessageOnPort(port) as { message: CheckedLog } | undefined;
      if (received === undefined) return;
      const { index, files } = received.message;
      this.checked.set(
        index,
        new Map(
          files.map(({ name, batches: { buffer, byteOffset, length } }) => {
            return [name, Buffer.from(buffer, byteOffset, length)];
          }),
        ),
      );
    }
  }
}

/** Starts the workers, or returns null if more threads would not help. `threadsMax` includes the loading thread. */
export function startBatchCheckThreads(
  logs: readonly UncheckedLog[],
  threadsMax: number,
): BatchChecks | null {
  const threadCount = Math.min(threadsMax, availableParallelism(), logs.length) - 1;
  if (threadCount <= 0) return null;
  try {
    return new BatchCheckThreads(logs, threadCount, resolvePackage('@node-rs/crc32'));
  } catch {
    // `@node-rs/crc32` has no native binary for this platform.
    return null;
  }
}
