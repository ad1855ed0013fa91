/**
 * `odradek verify --repair --execute`: removes the damaged bytes from a stopped broker's directory, and rebuilds what the
 * logs determine. The removed bytes stay in `.damaged` files.
 *
 * A segment is split at each damaged range, and the range becomes an offset gap (`log/state/missing-ranges.ts`). A replica that
 * finds a leader therefore copies the records again, and one that has to lead reports them as missing.
 */
import type { BrokerLogger } from '../../base/logger.ts';
import { UserError } from '../../base/user-error.ts';
import { parseCleanShutdown } from '../../broker/log/checkpoints.ts';
import type { Disk } from '../../broker/log/disk.ts';
import {
  CLEAN_SHUTDOWN_FILE,
  CLEANED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetName,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../../broker/log/file-names.ts';
import type { Log } from '../../broker/log/log.ts';
import type { LogManager } from '../../broker/log/manager/log-manager.ts';
import type { OffsetRange } from '../../broker/log/scan/hole.ts';
import { describeOldFormat } from '../../broker/log/scan/legacy-message-format.ts';
import {
  ABORTED_ENTRY_BYTES,
  type AbortedEntry,
  TransactionIndex,
} from '../../broker/log/segments/transaction-index.ts';
import { withPendingChanges } from '../../broker/runtime/disk/deferring-disk.ts';
import { FileDisk } from '../../broker/runtime/disk/file-disk.ts';
import { checkMetadata, type MetadataCheck } from '../../broker/storage/metadata-check.ts';
import {
  acceptMetadataLoss,
  DAMAGED_SUFFIX,
  repairMetadata,
} from '../../broker/storage/metadata-repair.ts';
import { lockDirectories } from '../../platform/files/directory-lock.ts';
import { findLostMarkers } from './lost-markers.ts';
import { type CheckedSegment, checkLog, loadLogs } from './offline-logs.ts';

/** Records that a repair gives up. `endOffset` is exclusive. */
export type Drop = {
  readonly path: string;
  readonly startOffset: number;
  readonly endOffset: number;
};

const COPY_BYTES = 4 * 1024 * 1024;
/** The dry run has printed the warnings of log recovery. */
const QUIET: BrokerLogger = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

export function dropsOf(
  metadata: MetadataCheck | null,
  damaged: readonly CheckedSegment[],
): Drop[] {
  const drops = damaged.flatMap(({ segment, verdict }) =>
    verdict.damage.map(({ startOffset, endOffset }) => ({
      path: segment.file.path,
      startOffset,
      endOffset,
    })),
  );
  if (metadata?.lostEnd != null) {
    const { directory, end, lostEnd } = metadata;
    const endOffset = Math.max(lostEnd.endOffset, end.endOffset + 1);
    drops.unshift({ path: directory, startOffset: end.endOffset, endOffset });
  }
  return drops.filter(({ startOffset, endOffset }) => startOffset < endOffset);
}

export function describeDrop({ path, startOffset, endOffset }: Drop): string {
  return `offsets ${startOffset} to ${endOffset - 1} of ${path}`;
}

export async function repairDirectory(directory: string): Promise<void> {
  const locks = await lockDirectories([directory]);
  // A repair removes records, so the next startup must not conclude that a killed broker has lost nothing.
  locks.note = '';
  try {
    repairFiles(withPendingChanges(new FileDisk(() => {}), [directory]), directory);
  } finally {
    locks.release();
  }
}

export function repairFiles(disk: Disk, directory: string): void {
  const cleanEpoch = parseCleanShutdown(disk.readFile(`${directory}/${CLEAN_SHUTDOWN_FILE}`)) ?? -1;
  const metadata = checkMetadata(disk, directory, true);
  if (metadata?.end.endOffset === 0 && (metadata.segments[0]?.baseOffset ?? 0) > 0) {
    throw new UserError(
      `${metadata.directory} has no sound snapshot, so a repair would leave no metadata: restore a backup, or replace the disk`,
    );
  }
  if (metadata !== null) repairMetadata(disk, metadata);
  if (metadata?.lostEnd != null) acceptMetadataLoss(disk, metadata);
  const { manager, losses } = loadLogs(disk, directory, QUIET);
  const plans = [...manager.logs()].map(planLog);
  // The controller must not rely on a broker that has lost records (KIP-966).
  const hasLost = losses.length > 0 || plans.some(({ markers }) => markers.size > 0);
  close(manager, hasLost ? -1 : cleanEpoch);
  for (const plan of plans) repairLog(disk, plan);
  close(loadLogs(disk, directory, QUIET).manager, hasLost ? -1 : cleanEpoch);
}

function close(manager: LogManager, brokerEpoch: number): void {
  manager.closeCleanly(brokerEpoch);
  const { path, error } = manager.directories[0]!;
  if (error !== null) throw new UserError(`cannot repair ${path}: ${error}`);
}

type LogPlan = {
  readonly log: Log;
  readonly segments: readonly CheckedSegment[];
  /** The transaction markers that replace the start of each damaged range, by its start offset. */
  readonly markers: ReadonlyMap<number, readonly Buffer[]>;
};

function planLog(log: Log): LogPlan {
  const segments = checkLog(log);
  for (const { segment, verdict } of segments) {
    const message = describeOldFormat(segment.file.path, verdict.damage);
    if (message !== null)
      throw new UserError(`${message}. A repair would drop records that are not damaged`);
  }
  const damage = segments.flatMap(({ verdict }) => verdict.damage);
  const markers = damage.length === 0 ? new Map() : findLostMarkers(log, damage, storedAborts(log));
  return { log, segments, markers };
}

function storedAborts({ segments, store }: Log): AbortedEntry[] {
  return segments.all.flatMap((segment) => {
    const content = store.disk.readFile(segment.pathOf(TXN_INDEX_SUFFIX)) ?? Buffer.alloc(0);
    const index = new TransactionIndex(
      content.subarray(0, content.length - (content.length % ABORTED_ENTRY_BYTES)),
    );
    return Array.from({ length: index.count }, (_, i) => index.entryAt(i));
  });
}

/** The gaps are recorded first and the segment is cut last, so that an interrupted repair can be run again. */
function repairLog(disk: Disk, { log, segments, markers }: LogPlan): void {
  if (segments.length === 0) return;
  const gaps: OffsetRange[] = segments
    .flatMap(({ verdict }) => verdict.damage)
    .map(({ startOffset, endOffset }) => ({
      startOffset: startOffset + markers.get(startOffset)!.length,
      endOffset,
    }))
    .filter(
      ({ startOffset, endOffset }) => startOffset < endOffset && endOffset < log.logEndOffset,
    );
  log.missing.recordLost(gaps);
  // A log cannot end in a gap, so the empty segments after one are removed.
  const last = segments.at(-1)!;
  if (last.verdict.damage.at(-1)?.endOffset === log.logEndOffset) {
    for (const { baseOffset, file } of log.segments.all.toReversed())
      if (baseOffset > last.segment.baseOffset) remove(disk, file.path);
  }
  for (const checked of segments) {
    for (const suffix of [INDEX_SUFFIX, TIME_INDEX_SUFFIX])
      remove(disk, checked.segment.pathOf(suffix));
    if (checked.verdict.damage.length > 0) splitSegment(disk, checked, markers);
    remove(disk, checked.segment.pathOf(TXN_INDEX_SUFFIX));
    disk.flushDirectorySync(log.directory);
  }
}

/** A new segment file: ranges of the old one, as [start, end), and markers. */
type Piece = {
  readonly baseOffset: number;
  readonly parts: (readonly [number, number] | Buffer)[];
};

function splitSegment(
  disk: Disk,
  { log, segment, verdict }: CheckedSegment,
  markers: LogPlan['markers'],
): void {
  const { path } = segment.file;
  const pieces: Piece[] = [{ baseOffset: segment.baseOffset, parts: [] }];
  let positionBytes = 0;
  for (const { startBytes, endBytes, startOffset, endOffset } of verdict.damage) {
    const added = markers.get(startOffset)!;
    pieces.at(-1)!.parts.push([positionBytes, startBytes], ...added);
    positionBytes = endBytes;
    if (startBytes < endBytes)
      copy(disk, path, [[startBytes, endBytes]], `${path}.${startOffset}${DAMAGED_SUFFIX}`);
    if (startOffset + added.length < endOffset && endBytes < segment.sizeBytes)
      pieces.push({ baseOffset: endOffset, parts: [] });
  }
  pieces.at(-1)!.parts.push([positionBytes, segment.sizeBytes]);
  for (const { baseOffset, parts } of pieces.reverse())
    copy(disk, path, parts, `${log.directory}/${offsetName(baseOffset)}${LOG_SUFFIX}`);
}

/** Writes `target` atomically and durably. Startup removes the temporary file of an interrupted copy. */
function copy(disk: Disk, source: string, parts: Piece['parts'], target: string): void {
  const temporary = target + CLEANED_SUFFIX;
  // A segment whose file was removed has no bytes to copy.
  const [from, to] = [disk.open(source, true), disk.open(temporary, true)];
  let sizeBytes = 0;
  const append = (bytes: Buffer): void => {
    disk.writeSync(to, sizeBytes, bytes);
    sizeBytes += bytes.length;
  };
  for (const part of parts) {
    if (Buffer.isBuffer(part)) append(part);
    else {
      for (let at = part[0]; at < part[1]; at += COPY_BYTES) {
        const bytes = Buffer.allocUnsafe(Math.min(COPY_BYTES, part[1] - at));
        append(bytes.subarray(0, disk.readSync(from, at, bytes)));
      }
    }
  }
  disk.flushSync(to);
  disk.close(from);
  disk.close(to);
  disk.rename(temporary, target);
  disk.flushDirectorySync(target.slice(0, target.lastIndexOf('/')));
}

function remove(disk: Disk, path: string): void {
  if (disk.exists(path)) disk.remove(path);
}
