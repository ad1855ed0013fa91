/**
 * Reads complete batches from a log. Data comes from the in-memory tail, the cold read cache or a synchronous disk read
 * if possible, and otherwise from a disk request that completes in a later tick.
 *
 * A read starts with the batch that contains the offset and ends before the first batch that reaches `endOffset`. Bytes
 * from a file are checked first (`segments/read-check.ts`), and a read never passes damage.
 */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  lastOffset,
} from '../../../protocol/records/record-batch.ts';
import type { ColdRead } from '../cache/cold-reads.ts';
import { INDEX_SUFFIX } from '../file-names.ts';
import { soundEndBytes } from '../segments/read-check.ts';
import type { Segment } from '../segments/segment.ts';
import type { LogState } from '../state/log-state.ts';

export type LogRead =
  | {
      readonly kind: 'data';
      /** The batches as read-only slices. The caller must not modify them. */
      readonly chunks: Buffer[];
      readonly sizeBytes: number;
      /** The requested offset. The first batch may start before it. */
      readonly firstOffset: number;
      /** Offset at which the next read continues. */
      readonly nextOffset: number;
    }
  | { readonly kind: 'pending'; readonly readId: number }
  | { readonly kind: 'outOfRange' }
  /** A failed read: KAFKA_STORAGE_ERROR if the directory is offline, or the error of `damagedRead`. */
  | { readonly kind: 'failed'; readonly errorCode: ErrorCode };

/**
 * How the caller uses the chunks. `keep`: it may retain them, so their memory is never reused. `send`: the memory is
 * reused after sending. `sendWhatIsHere`: like `send`, but without reading from disk.
 */
export type ReadPurpose = 'keep' | 'send' | 'sendWhatIsHere';

const COLD_READ_BYTES_MIN = 64 * 1024;
const COLD_READ_BYTES_MAX = 4 * 1024 * 1024;

export function readLog(
  log: LogState,
  offset: number,
  sizeBytesMax: number,
  endOffset: number,
  atLeastOne: boolean,
  purpose: ReadPurpose,
): LogRead {
  if (log.isOffline) return { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
  if (offset < log.localLogStartOffset || offset > log.logEndOffset) return { kind: 'outOfRange' };
  const end = Math.min(endOffset, log.writtenEndOffset);
  if (offset >= end) return emptyRead(offset);
  const isToSend = purpose !== 'keep';
  const out = { chunks: [] as Buffer[], sizeBytes: 0, nextOffset: offset, isToSend };
  if (log.tail.read(offset, sizeBytesMax, end, atLeastOne, out)) {
    const { chunks, sizeBytes, nextOffset } = out;
    return { kind: 'data', chunks, sizeBytes, firstOffset: offset, nextOffset };
  }
  return readCold(log, offset, sizeBytesMax, end, atLeastOne, purpose);
}

/** Clients retry KAFKA_STORAGE_ERROR by themselves, so they get CORRUPT_MESSAGE only if no repair is in sight. */
export function damagedRead(log: LogState): LogRead & { kind: 'failed' } {
  const mayBeInTier = log.config.remoteStorageEnable && log.segments.first.sizeBytes === 0;
  const isTransient = (log.hasPeers || mayBeInTier) && !log.missing.hasRepairFailed;
  return {
    kind: 'failed',
    errorCode: isTransient ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.CORRUPT_MESSAGE,
  };
}

function emptyRead(offset: number): LogRead {
  return { kind: 'data', chunks: [], sizeBytes: 0, firstOffset: offset, nextOffset: offset };
}

function readCold(
  log: LogState,
  offset: number,
  sizeBytesMax: number,
  endOffset: number,
  atLeastOne: boolean,
  purpose: ReadPurpose,
): LogRead {
  const { coldReads } = log.store;
  let i = Math.max(0, log.segments.floorIndex(offset));
  for (let segment = log.segments.at(i); segment; segment = log.segments.at(++i)) {
    if (segment.baseOffset >= endOffset) break;
    const { soundness } = segment;
    const hole =
      soundness.damage.length > 0
        ? soundness.damageAt(Math.max(offset, segment.baseOffset))
        : undefined;
    if (hole?.verdict === 'unsupported')
      return { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
    if (hole !== undefined) return damagedRead(log);
    const kept = coldReads.find(segment, offset);
    if (kept !== undefined) {
      if (purpose === 'keep') kept.wasHandedOut = true;
      const read = sliceBatches(log, kept, offset, sizeBytesMax, endOffset, atLeastOne);
      if (read.kind === 'data') onServed(log, kept, read, purpose);
      return read;
    }
    if (purpose === 'sendWhatIsHere') break;
    const check = log.store.wantedChecks.get(segment);
    if (check?.isSuspected) return { kind: 'pending', readId: check.readId };
    const before = coldReads.findBefore(segment, offset);
    const positionBytes = startPosition(log, segment, offset, before);
    if (positionBytes < 0) return { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
    if (positionBytes >= segment.writtenBytes) {
      // Continue with the next segment if compaction has removed the end of this one, and not damage.
      const isExplained = soundness.isChecked && (soundness.hasGaps || soundness.isIrregular);
      if (isExplained || !log.isVerified) continue;
      return { kind: 'pending', readId: log.requestCheck(segment, true) };
    }
    const sizeBytes = coldSize(segment, positionBytes, sizeBytesMax, before);
    if (before !== undefined && isStuck(before, positionBytes, sizeBytes)) {
      // A batch that is cut off at the end of a segment is lost, but the next segment is still readable.
      const isTorn = isTornAt(segment, positionBytes, before);
      if (isTorn && i + 1 < log.segments.count) continue;
      return { kind: 'failed', errorCode: ErrorCode.CORRUPT_MESSAGE };
    }
    const done = purpose === 'send' && tryRead(log, segment, positionBytes, sizeBytes, offset);
    if (log.isOffline) return { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
    if (done) {
      // Retry the same segment, now that the data is cached.
      i--;
      continue;
    }
    const readId = coldReads.request(
      log,
      segment,
      positionBytes,
      sizeBytes,
      offset,
      log.store.nextId(),
    );
    return { kind: 'pending', readId };
  }
  return emptyRead(offset);
}

function onServed(
  log: LogState,
  kept: ColdRead,
  read: LogRead & { kind: 'data' },
  purpose: ReadPurpose,
): void {
  const { coldReads, readAhead } = log.store;
  coldReads.onServed(kept, read.firstOffset, read.nextOffset);
  if (purpose === 'keep' || read.sizeBytes === 0) return;
  const { file, writtenBytes } = kept.segment;
  const startBytes = kept.positionBytes + read.chunks[0]!.byteOffset - kept.buffer.byteOffset;
  readAhead?.onRead(file, startBytes, startBytes + read.sizeBytes, writtenBytes);
}

function tryRead(
  log: LogState,
  segment: Segment,
  positionBytes: number,
  sizeBytes: number,
  offset: number,
): boolean {
  let isDone = false;
  log.store.attempt(log.logDirectory, `reading ${segment.file.path}`, () => {
    isDone = log.store.coldReads.tryRead(log, segment, positionBytes, sizeBytes, offset);
  });
  return isDone;
}

/** Returns the file position from which to read `offset`, or -1 if the index could not be read. */
function startPosition(
  log: LogState,
  segment: Segment,
  offset: number,
  before: ColdRead | undefined,
): number {
  let indexed = -1;
  log.store.attempt(log.logDirectory, `reading ${segment.pathOf(INDEX_SUFFIX)}`, () => {
    indexed = segment.offsetIndex.lookUp(offset);
  });
  if (indexed < 0) return indexed;
  let positionBytes = Math.max(indexed, before ? before.positionBytes + before.wholeBytes : 0);
  for (const { endBytes, endOffset } of segment.soundness.damage) {
    if (endOffset <= offset) positionBytes = Math.max(positionBytes, endBytes);
  }
  return segment.skipDamage(positionBytes);
}

/** Whether an earlier read at this position, of at least this size, found no complete batch. */
function isStuck(before: ColdRead, positionBytes: number, sizeBytes: number): boolean {
  return (
    before.positionBytes === positionBytes &&
    before.wholeBytes === 0 &&
    before.sizeBytes >= sizeBytes
  );
}

/**
 * Returns whether the segment file ends in the middle of the batch at `positionBytes`, as Kafka's FileLogInputStream
 * checks.
 */
function isTornAt(segment: Segment, positionBytes: number, before: ColdRead): boolean {
  const leftBytes = segment.writtenBytes - positionBytes;
  return leftBytes < HEADER_SIZE_BYTES || before.cutBatchBytes > leftBytes;
}

function coldSize(
  segment: Segment,
  positionBytes: number,
  sizeBytesMax: number,
  before: ColdRead | undefined,
): number {
  let sizeBytes = Math.max(COLD_READ_BYTES_MIN, Math.min(sizeBytesMax, COLD_READ_BYTES_MAX));
  // The previous read ended within a large batch, so read that batch in full.
  if (before !== undefined && before.positionBytes + before.wholeBytes === positionBytes) {
    sizeBytes = Math.max(sizeBytes, before.cutBatchBytes);
  }
  return Math.min(sizeBytes, soundEndBytes(segment, positionBytes) - positionBytes);
}

function sliceBatches(
  log: LogState,
  read: ColdRead,
  offset: number,
  sizeBytesMax: number,
  endOffset: number,
  atLeastOne: boolean,
): LogRead {
  const buffer = read.buffer;
  let start = 0;
  while (start < read.wholeBytes && lastOffset(buffer, start) < offset) {
    start += batchSizeBytes(buffer, start);
  }
  let end = start;
  let nextOffset = offset;
  while (end < read.wholeBytes) {
    const last = lastOffset(buffer, end);
    const sizeBytes = batchSizeBytes(buffer, end);
    if (last >= endOffset) break;
    if (end - start + sizeBytes > sizeBytesMax && !(end === start && atLeastOne)) break;
    nextOffset = Math.max(nextOffset, last + 1);
    end += sizeBytes;
  }
  if (end === start) {
    // A batch that extends past the log end offset has a corrupt header, so waiting would not help.
    const isDamaged = start < read.wholeBytes && lastOffset(buffer, start) >= log.logEndOffset;
    if (isDamaged) return { kind: 'failed', errorCode: ErrorCode.CORRUPT_MESSAGE };
    return emptyRead(offset);
  }
  const chunks = [buffer.subarray(start, end)];
  return { kind: 'data', chunks, sizeBytes: end - start, firstOffset: offset, nextOffset };
}
