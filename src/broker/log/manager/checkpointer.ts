/**
 * Writes the offset checkpoints of the log directories. Each file holds one offset per partition and is
 * rewritten only if an offset has changed.
 *
 * A checkpoint is never ahead of the real offset, so losing the latest recovery points or high watermarks only slows
 * the next startup. These two files are therefore not flushed. Log start offsets are flushed, and all but 0 are
 * written, whereas Kafka omits those that equal the first segment's base offset. They also hide deleted segments that a
 * power loss has restored.
 *
 * The periodic checkpoints and those of retention fsync in the thread pool. A blocking write of the same file, for a
 * truncation or a shutdown, supersedes one that is in progress.
 */
import { formatWithChecksum, offsetLines, type TopicPartitionOffset } from '../checkpoints.ts';
import { type Disk, withFile } from '../disk.ts';
import {
  HIGH_WATERMARK_FILE,
  LOG_START_OFFSET_FILE,
  PARTITION_METADATA_FILE,
  RECOVERY_POINT_FILE,
} from '../file-names.ts';
import type { Log } from '../log.ts';
import type { LogDirectory } from '../log-directory.ts';
import type { LogStore } from '../state/log-store.ts';
import {
  DIRECTORY,
  type FlushTarget,
  flushOf,
  flushSync,
  rootOf,
  type Task,
  targetsOf,
} from '../tasks/task.ts';
import { Cost } from '../tasks/tick-budget.ts';

type Logs = ReadonlyMap<string, Log>;

const TEMPORARY_START_FILE = `${LOG_START_OFFSET_FILE}.tmp`;

/** The last written content of a checkpoint file: the offset of each log, or -1 if it has no entry. */
type Written = { readonly logs: Log[]; readonly offsets: number[] };

export class Checkpointer {
  private readonly store: LogStore;
  private readonly directories: readonly LogDirectory[];
  private readonly logsOf: () => Logs;
  /** A file has no entry while it is being replaced in the background. */
  private readonly writtenByPath: Map<string, Written> = new Map();

  constructor(store: LogStore, directories: readonly LogDirectory[], logsOf: () => Logs) {
    this.store = store;
    this.directories = directories;
    this.logsOf = logsOf;
  }

  *saveHighWatermarks(): Task {
    this.writeHighWatermarks(false);
    yield this.logsOf().size * Cost.visit;
  }

  *saveRecoveryPoints(): Task {
    this.writeRecoveryPoints(false);
    yield this.logsOf().size * Cost.visit;
  }

  /** Makes the log start offsets durable in the background. Only one such job may run at a time. */
  *saveLogStarts(): Task {
    const logs = [...this.logsOf().values()].filter(needsIdentityFlush);
    const topicIds = logs.map(({ topicId }) => topicId);
    yield { kind: 'flush', targets: identityTargets(logs) };
    for (const [i, log] of logs.entries()) {
      if (!log.isOffline && log.topicId === topicIds[i]) log.markFlushed('identity');
    }
    for (const directory of this.directories) yield* this.replaceLogStarts(directory);
  }

  private *replaceLogStarts(directory: LogDirectory): Task {
    const { store, writtenByPath } = this;
    const { disk } = store;
    const path = `${directory.path}/${LOG_START_OFFSET_FILE}`;
    const temporary = `${directory.path}/${TEMPORARY_START_FILE}`;
    const attempt = (action: () => void): boolean =>
      store.attempt(directory, `writing ${path}`, action);
    const written = this.findChanged(directory, path, startOffsetOf);
    if (written === null) return;
    writtenByPath.delete(path);
    attempt(() => overwrite(disk, temporary, this.format(written)));
    yield Cost.file + written.logs.length * Cost.visit;
    yield flushOf(rootOf(directory), TEMPORARY_START_FILE);
    if (writtenByPath.has(path)) {
      attempt(() => disk.exists(temporary) && disk.remove(temporary));
      return;
    }
    attempt(() => disk.rename(temporary, path));
    yield flushOf(rootOf(directory), DIRECTORY);
    if (writtenByPath.has(path) || directory.error !== null) return;
    writtenByPath.set(path, written);
    noteLogStarts(written);
  }

  /** Writes and fsyncs the recovery point checkpoints. */
  flushRecoveryPoints(): void {
    // A periodic checkpoint may have written the same offsets, but without an fsync.
    for (const { path } of this.directories)
      this.writtenByPath.delete(`${path}/${RECOVERY_POINT_FILE}`);
    this.writeRecoveryPoints(true);
  }

  /** Writes and fsyncs all offset checkpoints. `isNeeded` is as in `writeLogStarts`. */
  writeAll(isNeeded: (log: Log) => boolean): void {
    this.writtenByPath.clear();
    this.writeHighWatermarks(true);
    this.writeRecoveryPoints(true);
    this.writeLogStarts(isNeeded);
  }

  /**
   * Writes and fsyncs the log start offsets synchronously. A log that was never flushed takes three more fsyncs, so it is
   * left to the next background checkpoint unless `isNeeded`.
   */
  writeLogStarts(isNeeded: (log: Log) => boolean): void {
    const { store } = this;
    for (const log of this.logsOf().values()) {
      if (!needsIdentityFlush(log) || !isNeeded(log)) continue;
      log.attempt('flushing', () => {
        for (const target of identityTargets([log])) flushSync(store.disk, target);
        log.markFlushed('identity');
      });
    }
    for (const written of this.write(LOG_START_OFFSET_FILE, true, startOffsetOf))
      noteLogStarts(written);
  }

  /**
   * Writes the high watermark checkpoints. As in Kafka, the metadata log is omitted here and in the other offset
   * checkpoints; Raft tracks its high watermark.
   */
  private writeHighWatermarks(isDurable: boolean): void {
    this.write(HIGH_WATERMARK_FILE, isDurable, (log) => log.highWatermark);
  }

  private writeRecoveryPoints(isDurable: boolean): void {
    this.write(RECOVERY_POINT_FILE, isDurable, (log) => log.recoveryPoint);
  }

  /** Returns the contents of the files that it has replaced. */
  private write(file: string, isDurable: boolean, offsetOf: (log: Log) => number): Written[] {
    const { store } = this;
    return this.directories.flatMap((directory) => {
      const path = `${directory.path}/${file}`;
      const written = this.findChanged(directory, path, offsetOf);
      if (written === null) return [];
      this.writtenByPath.set(path, written);
      const isDone = store.attempt(directory, `writing ${path}`, () => {
        store.disk.writeFileAtomic(path, this.format(written), isDurable);
      });
      return isDone ? [written] : [];
    });
  }

  /** Returns the new content of a file, or null if the file is current or its log directory is offline. */
  private findChanged(
    directory: LogDirectory,
    path: string,
    offsetOf: (log: Log) => number,
  ): Written | null {
    if (directory.error !== null) return null;
    const before = this.writtenByPath.get(path);
    const written = before ?? { logs: [], offsets: [] };
    const hasChanged = update(written, directory, this.logsOf(), offsetOf);
    return hasChanged || before === undefined ? written : null;
  }

  private format({ logs, offsets }: Written): Buffer {
    const entries: TopicPartitionOffset[] = [];
    logs.forEach(({ topic, partition }, i) => {
      const offset = offsets[i]!;
      if (offset >= 0) entries.push({ topic, partition, offset });
    });
    return formatWithChecksum(offsetLines(entries));
  }
}

/**
 * Returns whether `partition.metadata` must be fsynced before the log's start offset is checkpointed. The checkpoint
 * identifies a log only by name, so a later topic with that name would inherit the log start offset of a directory that has
 * lost its topic id.
 */
function needsIdentityFlush(log: Log): boolean {
  return log.logStartOffset > 0 && log.dirty.identity && !log.isMetadataLog;
}

function identityTargets(logs: readonly Log[]): FlushTarget[] {
  const roots = [...new Set(logs.map((log) => log.logDirectory))].map(rootOf);
  const own = logs.flatMap((log) => targetsOf(log, PARTITION_METADATA_FILE, DIRECTORY));
  return own.concat(roots.flatMap((root) => targetsOf(root, DIRECTORY)));
}

/** Returns the log's entry in `log-start-offset-checkpoint`, or -1 for none. A log that has an entry never loses it. */
function startOffsetOf(log: Log): number {
  const isEarly = needsIdentityFlush(log) && log.checkpointedStartOffset === 0;
  return isEarly || log.logStartOffset === 0 ? -1 : log.logStartOffset;
}

function noteLogStarts({ logs, offsets }: Written): void {
  for (const [i, log] of logs.entries()) log.onStartCheckpointed(Math.max(0, offsets[i]!));
}

function overwrite(disk: Disk, path: string, content: Buffer): void {
  if (disk.exists(path)) disk.remove(path);
  withFile(disk, path, true, (file) => disk.writeSync(file, 0, content));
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
