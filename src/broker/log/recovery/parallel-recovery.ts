/** Decides when worker threads assist in recovering the logs of a directory. */

import type { BatchChecks, CheckedBatches, UncheckedLog } from '../batch-checks.ts';
import type { LogStore } from '../state/log-store.ts';

/**
 * Bytes that the main thread recovers alone before it starts worker threads. A worker takes 30 ms to start, so a
 * smaller recovery is faster without them.
 */
const SINGLE_THREAD_BYTES = 64 * 1024 * 1024;

/** Starts the recovery workers once there is enough work. */
export class ParallelRecovery {
  private readonly store: LogStore;
  private readonly listLogs: () => readonly UncheckedLog[];
  /** The workers. Undefined until they are requested, and null if the disk provides none. */
  private checks: BatchChecks | null | undefined;

  /**
   * Creates the helper without starting workers. `listLogs` must return the logs in the order in which they are loaded.
   */
  constructor(store: LogStore, listLogs: () => readonly UncheckedLog[]) {
    this.store = store;
    this.listLogs = listLogs;
    this.checks = undefined;
  }

  /** Returns the batches that workers have validated for the log that is loaded next, or null. */
  take(directory: string): CheckedBatches | null {
    const { disk, options, recoveredBytes } = this.store;
    if (this.checks === undefined && recoveredBytes >= SINGLE_THREAD_BYTES) {
      const logs = this.listLogs();
      const next = logs.findIndex((log) => log.directory === directory);
      this.checks = disk.startChecks?.(logs.slice(next), options.recoveryThreads) ?? null;
    }
    return this.checks?.take(directory) ?? null;
  }

  close(): void {
    this.checks?.close();
  }
}
