/** Removes a log's directory: it is renamed, and deleted after a delay. */

import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import {
  markedDirectoryName,
  PARTITION_METADATA_FILE,
  REMOVAL_DIGITS,
  type Removal,
} from '../file-names.ts';
import type { Log } from '../log.ts';
import type { LogDirectory } from '../log-directory.ts';
import { reportRebuilt } from '../soundness/verify-segment.ts';
import type { LogStore } from '../state/log-store.ts';
import { runBlocking, type Task } from '../tasks/task.ts';
import { Cost } from '../tasks/tick-budget.ts';

/** Returns a unique path for a deleted, future or stray log. */
export function markedPath(
  store: LogStore,
  { path }: LogDirectory,
  topic: string,
  partition: number,
  kind: Removal | 'future' | 'stray',
): string {
  const uniqueHex = store.prng.bytes(16).toString('hex');
  if (kind === 'future' || kind === 'stray')
    return `${path}/${markedDirectoryName(topic, partition, uniqueHex, kind)}`;
  const hex = REMOVAL_DIGITS[kind].padEnd(uniqueHex.length, uniqueHex);
  return `${path}/${markedDirectoryName(topic, partition, hex, 'delete')}`;
}

/** Restores a topic id that differs from the right one in a single character, which no other random id does. */
export function restoreDamagedTopicId(log: Log, topicId: Uuid): void {
  if (log.topicId === topicId || log.topicId === ZERO_UUID || topicId === ZERO_UUID) return;
  if ([...topicId].filter((character, i) => character !== log.topicId[i]).length > 1) return;
  reportRebuilt(
    log,
    `${log.directory}/${PARTITION_METADATA_FILE}`,
    `it lacks the topic id ${topicId}`,
  );
  log.restoreTopicId(topicId);
}

/** Returns a warning if the log must not be served as a partition of the topic with this id, and otherwise null. */
export function whyStray(log: Log, topicId: Uuid): string | null {
  if (topicId === ZERO_UUID || log.topicId === topicId) return null;
  if (log.topicId !== ZERO_UUID)
    return `${log.directory} belongs to a deleted topic; marking it as stray.`;
  if (!log.isUnidentified) return null;
  return (
    `${log.directory} has records but no topic id in partition.metadata, so they may belong to a deleted topic; ` +
    `marking it as stray. The id of ${log.topic} is ${topicId}.`
  );
}

/**
 * Renames the partition's directory to `-stray` if it failed to load at startup. A new log is about to take that name,
 * so the directory belongs to an earlier topic.
 */
export function setUnloadableAside(store: LogStore, topic: string, partition: number): void {
  const name = `${topic}-${partition}`;
  const logDirectory = store.unloadable.get(name);
  if (logDirectory === undefined) return;
  store.unloadable.delete(name);
  const target = markedPath(store, logDirectory, topic, partition, 'stray');
  store.attempt(logDirectory, `marking ${name} as stray`, () => {
    store.disk.rename(`${logDirectory.path}/${name}`, target);
  });
}

export function removeLogDirectory(
  store: LogStore,
  log: Log,
  kind: Removal | 'stray',
  mayWait = false,
): void {
  const target = markedPath(store, log.logDirectory, log.topic, log.partition, kind);
  log.markDeleted();
  if (store.uncreatedLogs.delete(log)) return;
  function* rename(): Task {
    log.attempt('renaming', () => {
      store.disk.rename(log.directory, target);
      log.onDirectoryRenamed(target);
      if (kind === 'stray') return;
      store.deleteLater(log.logDirectory, target, true, log.config.fileDeleteDelayMs);
    });
    yield Cost.rename;
  }
  if (mayWait) store.removals.add(rename()).advance();
  else runBlocking(store, rename());
}
