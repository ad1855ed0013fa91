/**
 * Schedules and writes the offset checkpoints of the log directories. Each file holds one offset per partition and is
 * rewritten only if an offset has changed.
 *
 * A checkpoint is never ahead of the real offset, so losing the latest recovery points or high watermarks only slows
 * the next startup. These two files are therefore not flushed. Log start offsets are flushed, and all but 0 are
 * written, whereas Kafka omits those that equal the first segment's base offset. They also hide deleted segments that a
 * power loss has restored.
 */
import { offsetLines, type TopicPartitionOffset, writeLines } from '../checkpoints.ts';
import {
  HIGH_WATERMARK_FILE,
  LOG_START_OFFSET_FILE,
  PARTITION_METADATA_FILE,
  RECOVERY_POINT_FILE,
} from '../file-names.ts';
import type { Log } from '../log.ts';
import type { LogDirectory } from '../log-directory.ts';
import { flushFileSync } from '../log-flush.ts';
import type { LogStore } from '../log-store.ts';

type Logs = ReadonlyMap<string, Log>;

/** The last written content of a checkpoint file: the offset of each log, or -1 if it has no entry. */
type Written = { readonly logs: Log[]; readonly offsets: number[] };

export class Checkpointer {
  private readonly store: LogStore;
  private readonly directories: readonly LogDirectory[];
  private readonly intervalMs: number;
  private readonly highWatermarkIntervalMs: number;
  private deadlineMs: number;
  private highWatermarkDeadlineMs: number;
  private readonly writtenByPath: Map<string, Written>;

  constructor(
    store: LogStore,
    directories: readonly LogDirectory[],
    intervalMs: number,
    highWatermarkIntervalMs: number,
  ) {
    this.store = store;
    this.directories = directories;
    this.intervalMs = intervalMs;
    this.highWatermarkIntervalMs = highWatermarkIntervalMs;
    this.deadlineMs = Infinity;
    this.highWatermarkDeadlineMs = Infinity;
    this.writtenByPath = new Map();
  }

  start(nowMs: number, firstMs: number): void {
    this.deadlineMs = firstMs;
    this.highWatermarkDeadlineMs = nowMs + this.highWatermarkIntervalMs;
  }

  nextDeadlineMs(): number {
    return Math.min(this.deadlineMs, this.highWatermarkDeadlineMs);
  }

  advance(nowMs: number, logs: Logs): void {
    if (nowMs >= this.highWatermarkDeadlineMs) {
      this.highWatermarkDeadlineMs = nowMs + this.highWatermarkIntervalMs;
      this.writeHighWatermarks(logs);
    }
    if (nowMs >= this.deadlineMs) {
      this.deadlineMs = nowMs + this.intervalMs;
      this.writeRecoveryPoints(logs);
      this.writeLogStartOffsets(logs);
    }
  }

  /** Writes and fsyncs the recovery point checkpoints. */
  flushRecoveryPoints(logs: Logs): void {
    // A periodic checkpoint may have written the same offsets, but without an fsync.
    for (const { path } of this.directories)
      this.writtenByPath.delete(`${path}/${RECOVERY_POINT_FILE}`);
    this.writeRecoveryPoints(logs, true);
  }

  /**
   * Writes and fsyncs all offset checkpoints. A clean shutdown calls this before it writes the clean-shutdown marker.
   */
  writeAll(logs: Logs): void {
    this.writtenByPath.clear();
    this.writeHighWatermarks(logs, true);
    this.writeRecoveryPoints(logs, true);
    this.writeLogStartOffsets(logs);
  }

  /** Writes the log start offsets, always with an fsync, so that a power loss cannot restore deleted records. */
  writeLogStartOffsets(logs: Logs): void {
    for (const log of logs.values()) {
      if (log.logStartOffset > 0 && log.identityIsDirty && !log.isMetadataLog)
        this.flushTopicId(log);
    }
    this.write(LOG_START_OFFSET_FILE, logs, true, (log) => log.logStartOffset || -1);
  }

  /**
   * Fsyncs `partition.metadata` of a log that was never flushed. The checkpoint identifies a log only by name, so a
   * later topic with that name would inherit the log start offset of a directory that has lost its topic id.
   */
  private flushTopicId(log: Log): void {
    const { store } = this;
    store.attempt(log.logDirectory, `flushing ${log.directory}`, () => {
      flushFileSync(store, `${log.directory}/${PARTITION_METADATA_FILE}`);
      store.disk.flushDirectorySync(log.directory);
      store.disk.flushDirectorySync(log.logDirectory.path);
      log.identityIsDirty = false;
    });
  }

  /**
   * Writes the high watermark checkpoints. As in Kafka, the metadata log is omitted here and in the other offset
   * checkpoints; Raft tracks its high watermark.
   */
  private writeHighWatermarks(logs: Logs, isDurable = false): void {
    this.write(HIGH_WATERMARK_FILE, logs, isDurable, (log) => log.highWatermark);
  }

  private writeRecoveryPoints(logs: Logs, isDurable = false): void {
    this.write(RECOVERY_POINT_FILE, logs, isDurable, (log) => log.recoveryPoint);
  }

  private write(
    file: string,
    logs: Logs,
    isDurable: boolean,
    offsetOf: (log: Log) => number,
  ): void {
    for (const directory of this.directories) {
      if (directory.error !== null) continue;
      const path = `${directory.path}/${file}`;
      const before = this.writtenByPath.get(path);
      const written = before ?? { logs: [], offsets: [] };
      if (!update(written, directory, logs, offsetOf) && before !== undefined) continue;
      this.writtenByPath.set(path, written);
      const entries: TopicPartitionOffset[] = [];
      for (const [i, { topic, partition }] of written.logs.entries()) {
        const offset = written.offsets[i]!;
        if (offset >= 0) entries.push({ topic, partition, offset });
      }
      this.store.attempt(directory, `writing ${path}`, () => {
        writeLines(this.store.disk, path, offsetLines(entries), isDurable);
      });
    }
  }
}

/** Updates `written` to the current offsets and returns whether anything changed. Allocates nothing if unchanged. */
function update(
  written: Written,
  directory: LogDirectory,
  logs: Logs,
  offsetOf: (log: Log) => number,
): boolean {
  let count = 0;
  let hasChanged = false;
  for (const log of logs.values()) {
    if (log.logDirectory !== directory || log.isMetadataLog) continue;
    const offset = offsetOf(log);
    if (written.logs[count] !== log || written.offsets[count] !== offset) {
      hasChanged = true;
      written.logs[count] = log;
      written.offsets[count] = offset;
    }
    count++;
  }
  if (count < written.logs.length) hasChanged = true;
  written.logs.length = count;
  written.offsets.length = count;
  return hasChanged;
}
