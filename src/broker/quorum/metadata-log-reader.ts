/**
 * Reads the batches of the metadata log from its files, synchronously and in large chunks. It sees only written batches,
 * and blocks the node, so it is for startup and for single old batches.
 */

import {
  baseOffset,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  lastOffset,
  partitionLeaderEpoch,
} from '../../protocol/records/record-batch.ts';
import type { Log } from '../log/log.ts';
import { findFrameFault } from '../log/scan/batch-frame.ts';
import { findPositionSync, type Segment } from '../log/segments/segment.ts';
import { decodeMetadataBatch, type MetadataBatch } from '../storage/metadata-batch.ts';
import { StorageError } from '../storage/storage-format.ts';

/** Damage that a running node has found. A snapshot that contains the record at `offset` makes the file unnecessary. */
export type MetadataDamage = { readonly offset: number; readonly text: string };

const CHUNK_BYTES = 1024 * 1024;
/** The size of a read for one batch. The reader enlarges it for a batch that does not fit. */
export const BATCH_READ_BYTES: number = 16 * 1024;

/** Yields the batches from the one that contains `startOffset` to the last one that is written. */
export function* readMetadataLogSync(
  log: Log,
  startOffset: number,
  chunkBytes: number = CHUNK_BYTES,
): Generator<MetadataBatch> {
  let index = Math.max(0, log.segments.floorIndex(startOffset));
  for (let segment = log.segments.at(index); segment; segment = log.segments.at(++index)) {
    yield* readSegmentSync(log, segment, startOffset, chunkBytes);
  }
}

function* readSegmentSync(
  log: Log,
  segment: Segment,
  startOffset: number,
  chunkBytes: number,
): Generator<MetadataBatch> {
  let positionBytes = findPositionSync(segment, startOffset, null);
  let pieceBytes = chunkBytes;
  while (positionBytes < segment.writtenBytes) {
    const sizeBytes = Math.min(pieceBytes, segment.writtenBytes - positionBytes);
    // Each chunk gets a new buffer, because the records of an open metadata transaction are views of it.
    const piece = Buffer.allocUnsafeSlow(sizeBytes);
    const file = log.store.files.use(segment.file);
    const readBytes = log.store.disk.readSync(file, positionBytes, piece);
    if (readBytes !== sizeBytes) throw damaged(segment, positionBytes);
    let at = 0;
    for (;;) {
      if (at + HEADER_SIZE_BYTES > sizeBytes) break;
      const wholeBytes = batchSizeBytes(piece, at);
      if (at + wholeBytes > sizeBytes) break;
      const batch = decodeMetadataBatch(piece, at);
      if (batch === null || !hasCachedEpoch(log, piece, at))
        throw damaged(segment, positionBytes + at);
      at += wholeBytes;
      yield batch;
    }
    // If no complete batch fitted in the chunk, size the next read to hold the whole batch.
    if (at === 0) {
      if (sizeBytes < HEADER_SIZE_BYTES) throw damaged(segment, positionBytes);
      pieceBytes = batchSizeBytes(piece, 0);
      if (positionBytes + pieceBytes > segment.writtenBytes) throw damaged(segment, positionBytes);
    } else {
      pieceBytes = chunkBytes;
    }
    positionBytes += at;
  }
}

/** Checks the batches that a read from `offset` has returned, before another replica gets them. */
export function findReadDamage(
  log: Log,
  offset: number,
  chunks: readonly Buffer[],
): MetadataDamage | null {
  let nextOffset = offset;
  for (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += batchSizeBytes(chunk, at)) {
      const isSound =
        findFrameFault(chunk, at, chunk.length) === null &&
        // A faulty replica may ask for an offset inside a batch.
        (baseOffset(chunk, at) === nextOffset ||
          (nextOffset === offset && baseOffset(chunk, at) < offset)) &&
        hasCachedEpoch(log, chunk, at);
      if (!isSound) return damageAt(log, nextOffset);
      nextOffset = lastOffset(chunk, at) + 1;
    }
  }
  return nextOffset === offset && offset < log.writtenEndOffset ? damageAt(log, offset) : null;
}

/**
 * Compares the epochs that begin up to `endOffset` with their batches. Startup does not scan that part of the log, and a
 * wrong epoch would tell a follower to discard committed records.
 */
export function findEpochDamage(log: Log, endOffset: number): MetadataDamage | null {
  const starts = log.epochs.list().map(({ startOffset }) => startOffset);
  for (const offset of starts.flatMap((it) => [it - 1, it])) {
    if (offset < log.logStartOffset || offset >= endOffset) continue;
    try {
      const [batch] = readMetadataLogSync(log, offset, BATCH_READ_BYTES);
      if (batch?.leaderEpoch !== log.epochForOffset(offset)) return damageAt(log, offset);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      return damageAt(log, offset);
    }
  }
  return null;
}

function hasCachedEpoch(log: Log, buffer: Buffer, at: number): boolean {
  const cached = log.epochForOffset(baseOffset(buffer, at));
  return cached < 0 || cached === partitionLeaderEpoch(buffer, at);
}

function damageAt({ segments }: Log, offset: number): MetadataDamage {
  const { path } = segments.at(Math.max(0, segments.floorIndex(offset)))!.file;
  return { offset, text: `${path} or its leader epochs are damaged at offset ${offset}` };
}

/** Builds the error for a corrupt segment. Recovery has already truncated torn writes, so this is disk corruption. */
function damaged(segment: Segment, positionBytes: number): Error {
  return new StorageError(`${segment.file.path} is damaged at byte ${positionBytes}`);
}
