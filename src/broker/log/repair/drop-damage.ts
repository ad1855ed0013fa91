/**
 * Removes the damaged bytes from a stopped broker's log, and keeps them in `.damaged` files.
 *
 * A segment is split at each damaged range, and the range becomes an offset gap (`state/missing-ranges.ts`). A replica that
 * finds a leader therefore copies the records again, and one that has to lead reports them as missing.
 *
 * `planDrop` decides which files to write, and asserts that they keep every sound byte, before `dropDamage` changes any.
 */
import { assert } from '../../../base/assert.ts';
import { UserError } from '../../../base/user-error.ts';
import type { Disk } from '../disk.ts';
import {
  CLEANED_SUFFIX,
  DAMAGED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetName,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import type { Log } from '../log.ts';
import type { OffsetRange } from '../scan/hole.ts';
import { describeOldFormat } from '../scan/legacy-message-format.ts';
import {
  ABORTED_ENTRY_BYTES,
  type AbortedEntry,
  TransactionIndex,
} from '../segments/transaction-index.ts';
import { type CheckedSegment, checkLog } from './check-log.ts';
import { findLostMarkers } from './lost-markers.ts';

const COPY_BYTES = 4 * 1024 * 1024;

/** The transaction markers that replace the start of each damaged range, by its start offset. */
type Markers = ReadonlyMap<number, readonly Buffer[]>;

/** A range of the old segment file, as [start, end), or a marker. */
type Part = readonly [number, number] | Buffer;

/** A new segment file. */
type Piece = { readonly baseOffset: number; readonly parts: Part[] };

/** `pieces` is empty if only the segment's indexes are wrong. */
type SegmentPlan = CheckedSegment & { readonly pieces: readonly Piece[] };

export type DropPlan = {
  readonly log: Log;
  readonly segments: readonly SegmentPlan[];
  readonly markers: Markers;
};

/** Throws a `UserError` for a log with batches in an old message format. */
export function planDrop(log: Log): DropPlan {
  const checked = checkLog(log);
  for (const { segment, verdict } of checked) {
    const message = describeOldFormat(segment.file.path, verdict.damage);
    if (message !== null)
      throw new UserError(`${message}. A repair would drop records that are not damaged`);
  }
  const damage = checked.flatMap(({ verdict }) => verdict.damage);
  const markers = damage.length === 0 ? new Map() : findLostMarkers(log, damage, storedAborts(log));
  const segments = checked.map((it) => ({ ...it, pieces: planPieces(it, markers) }));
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

function planPieces({ segment, verdict }: CheckedSegment, markers: Markers): Piece[] {
  if (verdict.damage.length === 0) return [];
  const pieces: Piece[] = [{ baseOffset: segment.baseOffset, parts: [] }];
  let positionBytes = 0;
  for (const { startBytes, endBytes, startOffset, endOffset } of verdict.damage) {
    assert(
      positionBytes <= startBytes && startBytes <= endBytes && endBytes <= segment.sizeBytes,
      'the damaged ranges of a segment are disjoint, in order, and inside its file',
    );
    const piece = pieces.at(-1)!;
    const added = markers.get(startOffset)!;
    piece.parts.push([positionBytes, startBytes], ...added);
    positionBytes = endBytes;
    if (startOffset + added.length < endOffset && endBytes < segment.sizeBytes) {
      assert(piece.baseOffset < endOffset, 'no piece of a segment overwrites another');
      pieces.push({ baseOffset: endOffset, parts: [] });
    }
  }
  pieces.at(-1)!.parts.push([positionBytes, segment.sizeBytes]);
  return pieces;
}

/** The gaps are recorded first and the segment is cut last, so that an interrupted repair can be run again. */
export function dropDamage(disk: Disk, { log, segments, markers }: DropPlan): void {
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
    splitSegment(disk, checked);
    remove(disk, checked.segment.pathOf(TXN_INDEX_SUFFIX));
    disk.flushDirectorySync(log.directory);
  }
}

/** The first piece replaces the segment itself, so it is written last. */
function splitSegment(disk: Disk, { log, segment, verdict, pieces }: SegmentPlan): void {
  const { path } = segment.file;
  for (const { startBytes, endBytes, startOffset } of verdict.damage) {
    if (startBytes < endBytes)
      copy(disk, path, [[startBytes, endBytes]], `${path}.${startOffset}${DAMAGED_SUFFIX}`);
  }
  for (const { baseOffset, parts } of pieces.toReversed())
    copy(disk, path, parts, `${log.directory}/${offsetName(baseOffset)}${LOG_SUFFIX}`);
}

/** Writes `target` atomically and durably. Startup removes the temporary file of an interrupted copy. */
function copy(disk: Disk, source: string, parts: readonly Part[], target: string): void {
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
