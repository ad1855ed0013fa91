/**
 * Checks an Odradek or Apache Kafka data directory without a broker. It runs the real log recovery on a read-only disk, so it
 * reports exactly what startup would do. It then checks every segment that recovery would keep.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { messageOf } from '../../../base/error-message.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import { UserError } from '../../../base/user-error.ts';
import { checkNotInUse, DirectoryInUseError } from '../../../platform/files/directory-lock.ts';
import { parseCleanShutdown, parseOffsets } from '../../log/checkpoints.ts';
import type { Disk } from '../../log/disk.ts';
import {
  CLEAN_SHUTDOWN_FILE,
  CLEANER_OFFSET_FILE,
  HIGH_WATERMARK_FILE,
  LOG_START_OFFSET_FILE,
  RECOVERY_POINT_FILE,
} from '../../log/file-names.ts';
import type { Log } from '../../log/log.ts';
import { type CheckedSegment, checkLog } from '../../log/repair/check-log.ts';
import { describeDamage } from '../../log/scan/hole.ts';
import { META_PROPERTIES_FILE, matchesChecksum } from '../../storage/meta-properties.ts';
import { checkMetadata, findUnsupported, problemsOf } from '../../storage/metadata-check.ts';
import { repairMetadata } from '../../storage/metadata-repair.ts';
import { findShortFile } from '../../storage/saved-snapshot.ts';
import { epochToClaim, recallShortLogs } from '../../storage/short-logs.ts';
import { isSoundSnapshot } from '../../storage/snapshot-file.ts';
import {
  BOOTSTRAP_CHECKPOINT_FILE,
  METADATA_PARTITION_DIRECTORY,
  readMetaProperties,
} from '../../storage/storage-format.ts';
import { withPendingChanges } from '../disk/deferring-disk.ts';
import { ReadOnlyDisk } from '../disk/read-only-disk.ts';
import { loadLogs } from './load-logs.ts';
import { type Drop, dropsOf } from './repair-directory.ts';

export type Problem = { readonly path: string; readonly problem: string };

export type VerificationResult = {
  readonly directory: string;
  /** Whether the last shutdown was clean. If so, startup skips log recovery. */
  readonly isClean: boolean;
  readonly logs: readonly LogSummary[];
  /** The warnings that startup would log. `changes` lists the file changes that it would make. */
  readonly warnings: readonly string[];
  readonly changes: readonly string[];
  /** The damaged files. */
  readonly problems: readonly Problem[];
  /** The records that `--repair` would drop. */
  readonly drops: readonly Drop[];
  /** The records that `--repair --execute` has dropped. */
  readonly dropped?: readonly Drop[];
};

export type LogSummary = {
  readonly name: string;
  readonly segments: number;
  readonly sizeBytes: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly recoveryPoint: number;
};

export function hasNode(directory: string): boolean {
  return [META_PROPERTIES_FILE, METADATA_PARTITION_DIRECTORY].some((name) =>
    existsSync(join(directory, name)),
  );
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

/** `onLog` is called before each log is checked, with the number of logs so far. */
export function verifyDirectory(
  path: string,
  onLog: (name: string, count: number) => void = () => {},
): VerificationResult {
  const readOnly = new ReadOnlyDisk();
  try {
    return withNativePaths(verifyFiles(readOnly, path, onLog));
  } finally {
    readOnly.closeAll();
  }
}

/** The log layer joins names with a slash, also on Windows. */
function withNativePaths(result: VerificationResult): VerificationResult {
  const native = (text: string): string => text.replaceAll('/', sep);
  return {
    ...result,
    changes: result.changes.map(native),
    problems: result.problems.map((it) => ({ ...it, path: native(it.path) })),
    drops: result.drops.map((it) => ({ ...it, path: native(it.path) })),
  };
}

function verifyFiles(
  readOnly: ReadOnlyDisk,
  path: string,
  onLog: (name: string, count: number) => void,
): VerificationResult {
  const directory = resolve(path);
  if (!existsSync(directory) || !statSync(directory).isDirectory()) {
    throw new UserError(`${path} is not a directory`);
  }
  checkStopped(directory);
  const isClean = existsSync(join(directory, CLEAN_SHUTDOWN_FILE));
  const disk = withPendingChanges(readOnly, [directory]);
  const warnings: string[] = [];
  const problems = checkNodeFiles(disk, directory, isClean);
  const logger = collectWarnings(warnings);
  // Loading removes the marker.
  const cleanEpoch = parseCleanShutdown(disk.readFile(join(directory, CLEAN_SHUTDOWN_FILE))) ?? -1;
  const metadata = attempt(directory, problems, () => checkMetadata(disk, directory, true));
  if (metadata !== null) {
    const unsupported = findUnsupported(disk, directory, metadata, false);
    if (unsupported !== null) throw new UserError(`cannot verify ${path}: ${unsupported}`);
    problems.push(...problemsOf(metadata));
    if (metadata.lostEnd !== null)
      logger.warn('metadata is lost, so a node without other controllers does not start');
    repairMetadata(disk, metadata);
  }
  const { manager } = loadLogs(disk, directory, logger);
  // The stored list also names the logs of the broker's other directories.
  const losses = recallShortLogs(
    manager,
    (it) => manager.findLog(it.topic, it.partition) !== undefined,
  );
  epochToClaim(cleanEpoch, losses, logger);
  for (const { path: failed, error } of manager.directories) {
    if (error !== null) problems.push({ path: failed, problem: `startup would fail: ${error}` });
  }
  // After a crash, a checkpointed offset may be ahead of a log that has lost only unflushed records.
  for (const { topic, partition, formerEndOffset, description } of losses) {
    const log = manager.findLog(topic, partition);
    if ((isClean || log?.missing.hadDamagedEnd) && formerEndOffset > (log?.logEndOffset ?? 0))
      problems.push({ path: join(directory, `${topic}-${partition}`), problem: description });
  }
  const logs: LogSummary[] = [];
  const damaged: CheckedSegment[] = [];
  for (const log of manager.logs()) {
    logs.push(summaryOf(log));
    onLog(logs.at(-1)!.name, logs.length);
    problems.push(...newGapsOf(log));
    damaged.push(...checkLog(log));
  }
  // An empty directory with a name such as `backup-1` loads as a log.
  if (!hasNode(directory) && !logs.some(({ name }) => hasSegment(join(directory, name)))) {
    const what = `it contains neither ${META_PROPERTIES_FILE} nor a log`;
    throw new UserError(`${path} is not a data directory: ${what}`);
  }
  problems.push(...damaged.flatMap(segmentProblems));
  const changes = readOnly.changes.filter((change) => !change.endsWith(CLEAN_SHUTDOWN_FILE));
  const drops = dropsOf(metadata, damaged);
  return { directory, isClean, logs, warnings, changes, problems, drops };
}

function hasSegment(directory: string): boolean {
  return existsSync(directory) && readdirSync(directory).some((name) => /^\d{20}\.log$/.test(name));
}

function attempt<Result>(path: string, problems: Problem[], read: () => Result): Result | null {
  try {
    return read();
  } catch (error) {
    problems.push({ path, problem: `startup would fail: ${messageOf(error)}` });
    return null;
  }
}

/** Checks the files beside the partitions. A power loss can tear the checkpoints that are not fsynced. */
function checkNodeFiles(disk: Disk, directory: string, isClean: boolean): Problem[] {
  const problems: Problem[] = [];
  const properties = join(directory, META_PROPERTIES_FILE);
  const isRead = attempt(properties, problems, () => readMetaProperties(disk, directory)) !== null;
  if (isRead && !matchesChecksum(String(disk.readFile(properties))))
    problems.push({ path: properties, problem: 'it does not match its checksum' });
  if (!disk.exists(properties) && hasSegment(join(directory, METADATA_PARTITION_DIRECTORY)))
    problems.push({ path: properties, problem: 'startup would fail: it is missing' });
  const short = findShortFile(disk, directory);
  if (short !== null)
    problems.push({ path: join(directory, short.path), problem: `it ${short.problem}` });
  const bootstrap = join(directory, BOOTSTRAP_CHECKPOINT_FILE);
  if (disk.exists(bootstrap) && !isSoundSnapshot(disk.readFile(bootstrap)))
    problems.push({ path: bootstrap, problem: 'it is incomplete or has a wrong CRC' });
  const others = isClean ? [RECOVERY_POINT_FILE, HIGH_WATERMARK_FILE, CLEANER_OFFSET_FILE] : [];
  for (const name of [LOG_START_OFFSET_FILE, ...others]) {
    const path = join(directory, name);
    const content = disk.readFile(path);
    if (content !== null && content.length > 0 && parseOffsets(content) === null)
      problems.push({ path, problem: 'it is malformed or has a wrong checksum' });
  }
  return problems;
}

/** Returns the offset gaps that recovery has found, and that no broker or repair has reported before. */
function newGapsOf({ missing, segments }: Log): Problem[] {
  return missing.newlyLost.map(({ startOffset, endOffset }) => ({
    path: segments.at(segments.floorIndex(startOffset))!.file.path,
    problem: `offsets ${startOffset} to ${endOffset - 1} are missing after it`,
  }));
}

function segmentProblems({ segment, verdict }: CheckedSegment): Problem[] {
  const { baseOffset, endOffset } = verdict.bounds;
  const offsets = `the segment has offsets ${baseOffset} to ${endOffset - 1}`;
  return [
    ...verdict.damage.map((it) => ({ path: segment.file.path, problem: describeDamage(it) })),
    ...verdict.indexFaults.map(({ suffix, reason }) => {
      return { path: segment.pathOf(suffix), problem: `${reason}; ${offsets}` };
    }),
  ];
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
