/**
 * The fsyncs of one job, in the thread pool and in any order. An fsync that fails takes its log directory offline, so
 * after `finish` a path is durable unless its log is offline.
 */
import { LogFile } from '../file-pool.ts';
import type { LogDirectory } from '../log-directory.ts';
import type { LogStore, QueuedFlush } from '../state/log-store.ts';
import type { Job } from './job-queue.ts';
import { Cost } from './tick-budget.ts';

/** Node's thread pool has four threads. With more, an fsync of the metadata log or for a producer would queue behind them. */
const PENDING_MAX = 4;

/** A log, or a whole log directory. `directory` is read when the fsync starts, because a move renames it. */
export type FlushOwner = {
  readonly logDirectory: LogDirectory;
  readonly directory: string;
  readonly isDeleted: boolean;
};

export function rootOf(logDirectory: LogDirectory): FlushOwner {
  return { logDirectory, directory: logDirectory.path, isDeleted: false };
}

export class BackgroundFlushes {
  private readonly store: LogStore;
  private pendingCount = 0;

  constructor(store: LogStore) {
    this.store = store;
  }

  /** Starts an fsync of these files of the owner, as far as they exist, and of its directory if `withDirectory` is set. */
  *add(owner: FlushOwner, names: readonly string[], withDirectory: boolean): Job {
    for (const name of withDirectory ? [...names, null] : names) {
      yield () => this.pendingCount < PENDING_MAX;
      this.pendingCount++;
      this.store.wantFlush.push(this.newFlush(owner, name));
      yield Cost.rename;
    }
  }

  *finish(): Job {
    yield () => this.pendingCount === 0;
  }

  private newFlush(owner: FlushOwner, name: string | null): QueuedFlush {
    const { store } = this;
    const { disk, files } = store;
    const doing = `flushing ${owner.directory}`;
    let file: LogFile | null = null;
    const request = (): void => {
      const flushId = store.nextId();
      if (name === null) {
        disk.requestFlushDirectory(owner.directory, flushId);
      } else {
        file = new LogFile(`${owner.directory}/${name}`);
        file.isRetired = true;
        if (files.isGone(file)) return;
        disk.requestFlush(files.use(file), flushId);
        files.pin(file);
      }
      store.flushesInFlight.set(flushId, flush);
    };
    const flush: QueuedFlush = {
      start: (): boolean => {
        const countBefore = store.flushesInFlight.size;
        if (!owner.isDeleted) store.attempt(owner.logDirectory, doing, request);
        if (store.flushesInFlight.size === countBefore) this.pendingCount--;
        return true;
      },
      onFlushed: (error: Error | null): void => {
        this.pendingCount--;
        if (file !== null) files.unpin(file);
        if (error !== null && !owner.isDeleted) store.fail(owner.logDirectory, doing, error);
      },
    };
    return flush;
  }
}
