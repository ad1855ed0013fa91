/**
 * `topic-id-checkpoint` holds the topic ids of a log directory's partitions, and replaces a `partition.metadata` that is
 * lost. It is durable before a new partition's first write, so no record outlives its topic id in a power loss.
 * Apache Kafka fsyncs each `partition.metadata` instead; here one fsync covers all new partitions. Kafka ignores the file.
 *
 * Each line is `topic partition topicId`. New partitions are appended, so a later line replaces an earlier one.
 */
import { storedText } from '../../../base/text/decode-text.ts';
import { isUuid, type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import { type Disk, withFile } from '../disk.ts';
import { TOPIC_ID_FILE } from '../file-names.ts';
import type { LogDirectory } from '../log-directory.ts';
import type { LogState } from '../state/log-state.ts';
import type { LogStore } from '../state/log-store.ts';

/** The file is rewritten once it has grown by its former length and this many lines. */
const SPARE_LINES = 100;

/** Returns the topic ids by `topic-partition`. It skips malformed lines, which an interrupted append leaves. */
export function readTopicIds(disk: Disk, root: string): Map<string, Uuid> {
  const topicIds = new Map<string, Uuid>();
  const text = storedText(disk.readFile(`${root}/${TOPIC_ID_FILE}`));
  for (const line of text.split('\n')) {
    const [topic, partition, topicId = ''] = line.split(' ');
    if (isUuid(topicId)) topicIds.set(`${topic}-${partition}`, topicId);
  }
  return topicIds;
}

export class TopicIdCheckpoint {
  private readonly store: LogStore;
  /** How many lines may still be appended, for each log directory whose file this process has written. */
  private readonly linesLeft: Map<LogDirectory, number> = new Map();

  constructor(store: LogStore) {
    this.store = store;
  }

  /** Makes the topic ids of all logs in the log directory durable. */
  save(directory: LogDirectory, logs: Iterable<LogState>): void {
    const { store } = this;
    const { disk } = store;
    const all: LogState[] = [];
    for (const log of logs) {
      if (log.logDirectory !== directory) continue;
      if (log.topicId !== ZERO_UUID && !log.isMetadataLog) all.push(log);
    }
    const added = all.filter((log) => log.dirty.identity && log.dirty.topicIdEntry);
    for (const log of added) log.markFlushed('topicIdEntry');
    if (added.length === 0) return;
    const path = `${directory.path}/${TOPIC_ID_FILE}`;
    const linesLeft = this.linesLeft.get(directory);
    store.attempt(directory, `writing ${path}`, () => {
      if (linesLeft !== undefined && added.length <= linesLeft) {
        appendDurably(disk, path, formatTopicIds(added));
        this.linesLeft.set(directory, linesLeft - added.length);
        return;
      }
      // The previous process may have renamed a deleted topic's directory without an fsync. A power loss must not restore
      // it under a name that the file gives to a new topic.
      if (linesLeft === undefined) disk.flushDirectorySync(directory.path);
      const content = Buffer.concat([this.staleLines(directory), formatTopicIds(all)]);
      disk.writeFileAtomic(path, content, true);
      this.linesLeft.set(directory, all.length + SPARE_LINES);
    });
  }

  /**
   * Returns the lines of removed logs that an offset checkpoint may still name. After a crash, only such a line shows
   * that those offsets do not belong to a new topic of the same name, which would seem to have lost its records.
   */
  private staleLines(directory: LogDirectory): Buffer {
    const { disk, staleNames } = this.store;
    const stored = staleNames.size === 0 ? [] : [...readTopicIds(disk, directory.path)];
    const lines = stored
      .filter(([name]) => staleNames.has(name.toLowerCase()))
      .map(([name, topicId]) => `${name.replace(/-(?=\d+$)/, ' ')} ${topicId}\n`);
    return Buffer.from(lines.join(''));
  }
}

function formatTopicIds(logs: readonly LogState[]): Buffer {
  return Buffer.from(logs.map((log) => `${log.topic} ${log.partition} ${log.topicId}\n`).join(''));
}

function appendDurably(disk: Disk, path: string, bytes: Buffer): void {
  withFile(disk, path, true, (file) => {
    disk.writeSync(file, disk.sizeBytes(file), bytes);
    disk.flushSync(file);
  });
}
