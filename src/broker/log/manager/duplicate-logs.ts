/**
 * Logs of one partition name in several log directories. They arise when a topic is recreated, or a replica returns to
 * the broker, while the directory of the earlier log is offline. Only the metadata can tell which one is current.
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { Log } from '../log.ts';
import type { LogStore } from '../state/log-store.ts';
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

  /**
   * Gives the partition the log that has its topic id, and among those the one in its assigned directory. Marks the
   * others as stray, before a new log can take one of their paths, and returns them.
   */
  choose(topic: string, partition: number, topicId: Uuid, directoryId: Uuid | undefined): Log[] {
    const others = [...this.logs].filter((it) => it.topic === topic && it.partition === partition);
    if (others.length === 0) return others;
    const name = `${topic}-${partition}`;
    const rank = (log: Log): number =>
      (log.topicId === topicId ? 2 : 0) + (log.logDirectory.directoryId === directoryId ? 1 : 0);
    const [best, ...rest] = [this.logsByName.get(name)!, ...others].sort(
      (a, b) => rank(b) - rank(a) || b.logEndOffset - a.logEndOffset,
    );
    this.logsByName.set(name, best!);
    this.logs.delete(best!);
    return this.setAside(rest);
  }

  /** Marks these logs as stray, and returns them. By default, they are those that no partition has claimed. */
  setAside(logs: Log[] = [...this.logs]): Log[] {
    for (const log of logs) {
      this.logs.delete(log);
      this.store.logger.warn(
        `${log.directory} has the name of a log in another log directory, and is not the current one; marking it as stray.`,
      );
      this.store.markStale(`${log.topic}-${log.partition}`);
      removeLogDirectory(this.store, log, 'stray');
    }
    return logs;
  }
}
