/**
 * Logs of one partition name in several log directories. They arise when a topic is recreated, or a replica returns to
 * the broker, while the directory of the earlier log is offline. Only the metadata can tell which one is current.
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { Log } from '../log.ts';
import type { LogStore } from '../log-store.ts';
import { removeLogDirectory } from './log-removal.ts';

export class DuplicateLogs {
  /** The loaded logs whose names another log had already taken. */
  readonly logs: Set<Log> = new Set();
  private readonly store: LogStore;
  private readonly logsByName: Map<string, Log>;

  constructor(store: LogStore, logsByName: Map<string, Log>) {
    this.store = store;
    this.logsByName = logsByName;
  }

  /** Gives the partition the log that has its topic id, and among those the one in its assigned directory. */
  choose(topic: string, partition: number, topicId: Uuid, directoryId: Uuid | undefined): void {
    const name = `${topic}-${partition}`;
    const rank = (log: Log): number =>
      (log.topicId === topicId ? 2 : 0) + (log.logDirectory.directoryId === directoryId ? 1 : 0);
    for (const other of [...this.logs]) {
      if (other.topic !== topic || other.partition !== partition) continue;
      const current = this.logsByName.get(name)!;
      if ((rank(other) - rank(current) || other.logEndOffset - current.logEndOffset) <= 0) continue;
      this.logsByName.set(name, other);
      this.logs.delete(other);
      this.logs.add(current);
    }
  }

  /** Marks the logs that no partition has chosen as stray, and returns them. */
  setAside(): Log[] {
    const logs = [...this.logs];
    this.logs.clear();
    for (const log of logs) {
      this.store.logger.warn(
        `${log.directory} has the name of a log in another log directory, and is not the current one; marking it as stray.`,
      );
      this.store.checkpointsAreStale = true;
      removeLogDirectory(this.store, log, 'stray');
    }
    return logs;
  }
}
