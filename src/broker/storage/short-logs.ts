/**
 * Keeps the evidence that logs have lost their ends, until each replica has reported the loss or caught up.
 *
 * Suppose that a log ends at offset 7, and its checkpoint says 10. The next checkpoint says 7, so a restart before the
 * partition's election would hide the loss. `short-log-checkpoint` keeps the 10. Each log directory has the whole list,
 * because a missing log belongs to none. Apache Kafka ignores the file.
 */
import type { BrokerLogger } from '../../base/logger.ts';
import type { Uuid } from '../../base/uuid.ts';
import { parseLines, writeLines } from '../log/checkpoints.ts';
import type { LogManager } from '../log/manager/log-manager.ts';
import type { LogStore, SuspectedLoss } from '../log/state/log-store.ts';

export type ShortLog = SuspectedLoss & {
  /** The partition's leader epoch when the replica first restarted with the loss. Only the metadata tells it. */
  readonly leaderEpoch?: number;
  /**
   * Whether the log had records after an offset gap, or without a topic id. `highWatermark` is then their end, and
   * `leaderEpoch` that of the last.
   */
  readonly isAfterGap?: boolean;
};
export type StoredLoss = Omit<ShortLog, 'description'>;

/** The `formerEndOffset` of a replica that was lost with its log directory. */
export const UNKNOWN_END_OFFSET = -1;

export const SHORT_LOG_FILE = 'short-log-checkpoint';

/** Adds the unresolved losses of earlier runs to those that loading the logs has found, and returns them all. */
export function recallShortLogs(
  logs: LogManager,
  isWanted: (loss: ShortLog) => boolean = () => true,
): readonly ShortLog[] {
  const { store } = logs;
  const lines = new Set<string>();
  forEachFile(store, (path) => {
    const content = store.disk.readFile(path);
    const stored = content === null ? [] : parseLines(content);
    if (stored === null) store.logger.warn(`${path} is malformed; treating it as empty.`);
    for (const line of stored ?? []) lines.add(line);
  });
  for (const loss of store.suspectedLosses) lines.delete(lineOf(loss));
  for (const loss of [...lines].map(parseLine).filter(isWanted)) {
    const hasRecords = (logs.findLog(loss.topic, loss.partition)?.logEndOffset ?? 0) > 0;
    if (loss.formerEndOffset !== UNKNOWN_END_OFFSET || !hasRecords)
      store.suspectedLosses.push(loss);
  }
  return store.suspectedLosses;
}

/** Replaces the list durably. An empty list has no file. */
export function saveShortLogs(store: LogStore, losses: readonly StoredLoss[]): void {
  const { disk } = store;
  const lines = losses.filter((it) => it.formerEndOffset !== 0 || it.isAfterGap).map(lineOf);
  forEachFile(store, (path, directory) => {
    if (lines.length > 0) writeLines(disk, path, lines, true);
    else if (disk.exists(path)) {
      disk.remove(path);
      disk.flushDirectorySync(directory);
    }
  });
}

/** Returns -1 if records may have been lost since the clean shutdown, so that the controller does not rely on them. */
export function epochToClaim(
  cleanEpoch: number,
  losses: readonly SuspectedLoss[],
  logger: BrokerLogger,
): number {
  if (cleanEpoch < 0 || losses.length === 0) return cleanEpoch;
  for (const { description } of losses) {
    logger.warn(`The broker registers as after an unclean shutdown, because ${description}.`);
  }
  return -1;
}

function forEachFile(store: LogStore, action: (path: string, directory: string) => void): void {
  for (const directory of store.options.directories) {
    const path = `${directory.path}/${SHORT_LOG_FILE}`;
    store.attempt(directory, `updating ${path}`, () => action(path, directory.path));
  }
}

function lineOf(loss: StoredLoss): string {
  const { topic, partition, topicId, formerEndOffset, highWatermark, leaderEpoch = -1 } = loss;
  const line = `${topic} ${partition} ${topicId} ${formerEndOffset} ${highWatermark} ${leaderEpoch}`;
  return loss.isAfterGap ? `${line} gap` : line;
}

function parseLine(line: string): ShortLog {
  const [topic, partition, topicId, formerEndOffset, highWatermark, leaderEpoch, kind] =
    line.split(' ');
  const isAfterGap = kind === 'gap';
  const isKnown = Number(formerEndOffset) !== UNKNOWN_END_OFFSET;
  const endOffset = isAfterGap ? highWatermark : formerEndOffset;
  const which = isKnown ? `below offset ${endOffset}` : 'of its former log directory';
  return {
    topic: topic!,
    partition: Number(partition),
    topicId: topicId as Uuid,
    formerEndOffset: Number(formerEndOffset),
    highWatermark: Number(highWatermark),
    leaderEpoch: Number(leaderEpoch),
    isAfterGap,
    description: `${topic}-${partition} may still lack records ${which}`,
  };
}
