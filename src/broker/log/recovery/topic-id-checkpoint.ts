/**
 * `topic-id-checkpoint` holds the topic ids of a log directory's partitions whose `partition.metadata` has not been
 * fsynced yet. It is durable before such a partition's first write, so no record outlives its topic id in a power loss.
 * Apache Kafka fsyncs each `partition.metadata` instead; here one file covers all new partitions. Kafka ignores it.
 */
import { isUuid, type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import { formatLines, parseLines } from '../checkpoints.ts';
import type { Disk } from '../disk.ts';
import { TOPIC_ID_FILE } from '../file-names.ts';
import type { LogDirectory } from '../log-directory.ts';
import type { LogState } from '../log-state.ts';
import type { LogStore } from '../log-store.ts';

/** Returns the topic ids by `topic-partition`. A missing or malformed file counts as empty. */
export function readTopicIds(disk: Disk, root: string): Map<string, Uuid> {
  const topicIds = new Map<string, Uuid>();
  const content = disk.readFile(`${root}/${TOPIC_ID_FILE}`);
  for (const line of (content && parseLines(content)) ?? []) {
    const [topic, partition, topicId = ''] = line.split(' ');
    if (isUuid(topicId)) topicIds.set(`${topic}-${partition}`, topicId);
  }
  return topicIds;
}

export function writeTopicIds(
  store: LogStore,
  directory: LogDirectory,
  logs: Iterable<LogState>,
): void {
  const { disk } = store;
  const lines: string[] = [];
  for (const log of logs) {
    if (log.logDirectory !== directory || log.isMetadataLog) continue;
    if (!log.identityIsDirty || log.topicId === ZERO_UUID) continue;
    log.isTopicIdCheckpointed = true;
    lines.push(`${log.topic} ${log.partition} ${log.topicId}`);
  }
  if (disk.replaysEarlierRelease) return;
  const path = `${directory.path}/${TOPIC_ID_FILE}`;
  store.attempt(directory, `writing ${path}`, () => {
    // A power loss must not restore a deleted topic's directory under a name that the file gives to a new topic.
    if (store.unflushedRenames.delete(directory)) disk.flushDirectorySync(directory.path);
    disk.writeFileAtomic(path, formatLines(lines), true);
  });
}
