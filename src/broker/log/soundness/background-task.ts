/** Runs one generator at a time on a log, in slices, and abandons it when the log changes under it. */
import { CleanerDiskError, CleanerIo, type CleanerSteps } from '../cleaner/cleaner-io.ts';
import type { LogState } from '../state/log-state.ts';
import type { LogStore } from '../state/log-store.ts';

type Running = {
  readonly log: LogState;
  readonly layoutVersion: number;
  readonly steps: CleanerSteps<void>;
  readonly isStale: () => boolean;
};

export class BackgroundTask {
  readonly io: CleanerIo;
  private readonly store: LogStore;
  private running: Running | null = null;

  constructor(store: LogStore) {
    this.store = store;
    this.io = new CleanerIo(store);
  }

  get isRunning(): boolean {
    return this.running !== null;
  }

  /** A truncation, a deletion and a shutdown end every task. `isStale` gives a further reason. */
  start(log: LogState, steps: CleanerSteps<void>, isStale: () => boolean): void {
    this.running = { log, layoutVersion: log.layoutVersion, steps, isStale };
  }

  /** Runs the task until it yields. An I/O error takes the log directory offline. */
  step(): void {
    const { running, store } = this;
    if (running === null || this.io.isPending) return;
    const { log, steps } = running;
    const hasChanged = log.isOffline || log.layoutVersion !== running.layoutVersion;
    try {
      if (hasChanged || store.isClosing || running.isStale()) this.stop();
      else if (steps.next().done === true) this.running = null;
    } catch (error) {
      this.running = null;
      if (!(error instanceof CleanerDiskError)) throw error;
      store.fail(log.logDirectory, `verifying ${log.directory}`, error.cause ?? error);
    }
  }

  stop(): void {
    const { running } = this;
    this.running = null;
    running?.steps.return();
  }
}
