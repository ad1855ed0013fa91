/**
 * `odradek verify`: checks an Odradek or Apache Kafka data directory without a broker. It runs the real log recovery on
 * a read-only disk, so it reports exactly what startup would do. It then reads and validates every batch that recovery
 * would keep.
 */
import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { crc32c } from '../../base/crc32c.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { Prng } from '../../base/prng.ts';
import { UserError } from '../../base/user-error.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { parseCleanShutdown } from '../../broker/log/checkpoints.ts';
import type { Disk } from '../../broker/log/disk.ts';
import { CLEAN_SHUTDOWN_FILE } from '../../broker/log/file-names.ts';
import type { Log } from '../../broker/log/log.ts';
import { LogManager } from '../../broker/log/manager/log-manager.ts';
import { epochToClaim } from '../../broker/log/recovery/suspected-losses.ts';
import type { OffsetIndex } from '../../broker/log/segments/offset-index.ts';
import type { Segment } from '../../broker/log/segments/segment.ts';
import type { TimeIndex } from '../../broker/log/segments/time-index.ts';
import { withPendingChanges } from '../../broker/runtime/disk/deferring-disk.ts';
import { ReadOnlyDisk } from '../../broker/runtime/disk/read-only-disk.ts';
import { META_PROPERTIES_FILE } from '../../broker/storage/meta-properties.ts';
import { QUORUM_STATE_FILE, readQuorumState } from '../../broker/storage/quorum-state.ts';
import {
  METADATA_PARTITION_DIRECTORY,
  readMetaProperties,
} from '../../broker/storage/storage-format.ts';
import { checkNotInUse, DirectoryInUseError } from '../../platform/files/directory-lock.ts';
import {
  baseOffset,
  batchSizeBytes,
  CRC_START,
  crc,
  HEADER_SIZE_BYTES,
  lastOffset,
  MAGIC_V2,
  magic,
  maxTimestamp,
} from '../../protocol/records/record-batch.ts';
import { type OutputOptions, printJson, printLine } from '../output.ts';
import { Progress } from '../progress.ts';

export type Problem = { readonly path: string; readonly problem: string };

export type VerificationResult = {
  readonly directory: string;
  /** Whether the last shutdown was clean. If so, startup skips log recovery. */
  readonly isClean: boolean;
  readonly logs: readonly LogSummary[];
  /** The warnings that startup would log. `changes` lists the file changes that it would make. */
  readonly warnings: readonly string[];
  readonly changes: readonly string[];
  /** The problems that would remain after recovery. */
  readonly problems: readonly Problem[];
};

export type LogSummary = {
  readonly name: string;
  readonly segments: number;
  readonly sizeBytes: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly recoveryPoint: number;
};

/**
 * The wall-clock time that log recovery sees. At time 0 no producer or segment has expired, so the result depends only
 * on the files.
 */
const WALL_MS = 0;

export function verifyDirectories(paths: readonly string[], options: OutputOptions): void {
  const verdicts = paths.map(verifyDirectory);
  if (options.json === true) printJson(verdicts);
  else for (const verdict of verdicts) printVerification(verdict);
  if (verdicts.some(({ problems }) => problems.length > 0)) process.exitCode = 1;
}

/** Throws if a broker is using the directory, because its incomplete writes would look like corruption. */
function checkStopped(directory: string): void {
  try {
    checkNotInUse(directory);
  } catch (error) {
    if (!(error instanceof DirectoryInUseError)) throw error;
    throw new UserError(`${error.message}: stop that broker first`);
  }
}

export function verifyDirectory(path: string): VerificationResult {
  const directory = resolve(path);
  if (!existsSync(directory) || !statSync(directory).isDirectory()) {
    throw new UserError(`${path} is not a directory`);
  }
  checkStopped(directory);
  const isClean = existsSync(join(directory, CLEAN_SHUTDOWN_FILE));
  const readOnly = new ReadOnlyDisk();
  const disk = withPendingChanges(readOnly, [directory]);
  const warnings: string[] = [];
  const problems: Problem[] = [];
  const logger = collectWarnings(warnings);
  // Loading removes the marker.
  const cleanEpoch = parseCleanShutdown(disk.readFile(join(directory, CLEAN_SHUTDOWN_FILE))) ?? -1;
  const manager = new LogManager(disk, {
    directories: [{ path: directory, directoryId: ZERO_UUID }],
    logger,
    prng: new Prng(1),
  });
  epochToClaim(cleanEpoch, manager.loadAll(0, WALL_MS), logger);
  for (const { path: failed, error } of manager.directories) {
    if (error !== null) problems.push({ path: failed, problem: `startup would fail: ${error}` });
  }
  checkNodeFiles(disk, directory, problems);
  const logs: LogSummary[] = [];
  const progress = new Progress(false);
  for (const log of manager.logs()) {
    logs.push(summaryOf(log));
    for (const segment of log.segments.all) {
      progress.update(() => `${log.topic}-${log.partition}, ${logs.length} partitions so far`);
      checkSegment(disk, log, segment, problems);
    }
  }
  progress.clear();
  if (logs.length === 0 && !existsSync(join(directory, META_PROPERTIES_FILE))) {
    const what = `it contains neither ${META_PROPERTIES_FILE} nor a log`;
    throw new UserError(`${path} is not a data directory: ${what}`);
  }
  const changes = readOnly.changes.filter((change) => !change.endsWith(CLEAN_SHUTDOWN_FILE));
  return { directory, isClean, logs, warnings, changes, problems };
}

/** Checks `meta.properties` and `quorum-state`. Startup reads them before any log, and fails if they are invalid. */
function checkNodeFiles(disk: Disk, directory: string, problems: Problem[]): void {
  const check = (path: string, read: () => unknown): void => {
    try {
      read();
    } catch (error) {
      problems.push({ path, problem: `startup would fail: ${(error as Error).message}` });
    }
  };
  const metadataPartition = join(directory, METADATA_PARTITION_DIRECTORY);
  check(join(directory, META_PROPERTIES_FILE), () => readMetaProperties(disk, directory));
  check(join(metadataPartition, QUORUM_STATE_FILE), () => readQuorumState(disk, metadataPartition));
}

function collectWarnings(warnings: string[]): BrokerLogger {
  const note = (message: string): void => {
    warnings.push(message);
  };
  return { debug: () => {}, info: () => {}, warn: note, error: note };
}

function summaryOf(log: Log): LogSummary {
  return {
    name: `${log.topic}-${log.partition}`,
    segments: log.segments.count,
    sizeBytes: log.sizeBytes,
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    recoveryPoint: log.recoveryPoint,
  };
}

function checkSegment(disk: Disk, log: Log, segment: Segment, problems: Problem[]): void {
  const { path } = segment.file;
  // A partition that has never been written to has no segment file.
  if (segment.sizeBytes === 0 && !disk.exists(path)) return;
  const report = (problem: string): void => {
    problems.push({ path, problem });
  };
  const next = log.segments.at(log.segments.all.indexOf(segment) + 1);
  const endOffset = next?.baseOffset ?? log.logEndOffset;
  const batches: BatchLocation[] = [];
  const file = disk.open(path, false);
  try {
    let at = 0;
    let nextOffset = segment.baseOffset;
    while (at < segment.sizeBytes) {
      const batch = readBatch(disk, file, at, segment.sizeBytes);
      const problem = batch === null ? 'is incomplete' : problemOf(batch, nextOffset, endOffset);
      if (batch === null || problem !== null) {
        report(`the batch at byte ${at} ${problem}`);
        return;
      }
      nextOffset = lastOffset(batch, 0) + 1;
      batches.push({
        positionBytes: at,
        lastOffset: nextOffset - 1,
        maxTimestamp: maxTimestamp(batch, 0),
      });
      at += batch.length;
    }
  } finally {
    disk.close(file);
  }
  const problem = offsetIndexProblem(segment, batches) ?? timeIndexProblem(segment, batches);
  if (problem !== null) report(problem);
}

type BatchLocation = {
  readonly positionBytes: number;
  readonly lastOffset: number;
  readonly maxTimestamp: number;
};

/**
 * Returns whether an index file has out-of-order entries. Recovery rebuilds such an index; without recovery, only its
 * ascending prefix is used.
 */
function hasStaleEntries(segment: Segment, { entries }: OffsetIndex | TimeIndex): boolean {
  return segment.isFlushedWhole && entries.fileIsStale;
}

function offsetIndexProblem(segment: Segment, batches: readonly BatchLocation[]): string | null {
  const { offsetIndex: index } = segment;
  if (hasStaleEntries(segment, index))
    return `index entry ${index.count} is not greater than the previous entry`;
  const starts = new Set(batches.map(({ positionBytes }) => positionBytes));
  for (let i = 0; i < index.count; i++) {
    if (starts.has(index.positionAt(i))) continue;
    return `index entry ${i} points to byte ${index.positionAt(i)}, where no batch starts`;
  }
  return null;
}

/**
 * Returns a description of the first invalid time index entry, or null if all are valid. An entry must have the maximum
 * timestamp of the batch that it points to, and no earlier batch may have an equal or later timestamp.
 */
function timeIndexProblem(segment: Segment, batches: readonly BatchLocation[]): string | null {
  const { timeIndex: index } = segment;
  if (hasStaleEntries(segment, index)) {
    return `time index entry ${index.count} is not greater than the previous entry`;
  }
  let at = 0;
  let largest = -1;
  for (let i = 0; i < index.count; i++) {
    const offset = index.offsetAt(i);
    while (at < batches.length && batches[at]!.lastOffset < offset) {
      largest = Math.max(largest, batches[at++]!.maxTimestamp);
    }
    const timestamp = index.timestampAt(i);
    const batch = batches[at];
    if (batch?.maxTimestamp === timestamp && largest < timestamp) continue;
    return `time index entry ${i} has timestamp ${timestamp} for offset ${offset}, which does not match the log`;
  }
  return null;
}

function readBatch(disk: Disk, file: number, at: number, endBytes: number): Buffer | null {
  const header = Buffer.alloc(HEADER_SIZE_BYTES);
  if (disk.readSync(file, at, header) < HEADER_SIZE_BYTES) return null;
  const sizeBytes = batchSizeBytes(header, 0);
  if (sizeBytes < HEADER_SIZE_BYTES || at + sizeBytes > endBytes) return null;
  const batch = Buffer.alloc(sizeBytes);
  return disk.readSync(file, at, batch) === sizeBytes ? batch : null;
}

function problemOf(batch: Buffer, nextOffset: number, endOffset: number): string | null {
  if (magic(batch, 0) !== MAGIC_V2) return `has unsupported magic byte ${magic(batch, 0)}`;
  const computed = crc32c(batch, CRC_START, batch.length);
  if (computed !== crc(batch, 0))
    return `has the checksum ${crc(batch, 0)}, but the computed one is ${computed}`;
  if (baseOffset(batch, 0) < nextOffset) {
    return `starts at offset ${baseOffset(batch, 0)}, not at ${nextOffset} or later`;
  }
  if (lastOffset(batch, 0) >= endOffset) {
    return `ends at offset ${lastOffset(batch, 0)}, but the next segment starts at ${endOffset}`;
  }
  return null;
}

function printVerification(verdict: VerificationResult): void {
  const { directory, isClean, logs, warnings, changes, problems } = verdict;
  const how = isClean ? 'clean shutdown' : 'unclean shutdown: startup will run log recovery';
  printLine(`${directory}: ${logs.length} logs, ${how}`);
  for (const log of logs) {
    printLine(
      `  ${log.name}: offsets ${log.logStartOffset} to ${log.logEndOffset}, ` +
        `${log.segments} segments, ${log.sizeBytes} bytes, flushed to ${log.recoveryPoint}`,
    );
  }
  for (const warning of warnings) printLine(`  startup would warn: ${warning}`);
  for (const change of changes) printLine(`  startup would ${change}`);
  for (const { path, problem } of problems) printLine(`  damaged: ${path}: ${problem}`);
  if (problems.length === 0) printLine('  every batch that startup would keep is valid');
}
