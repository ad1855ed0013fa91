/**
 * Reads the batches of the metadata log from its files, synchronously and in large chunks. It sees only written batches,
 * and blocks the node, so it is for startup and for single old batches.
 */

import { batchSizeBytes, HEADER_SIZE_BYTES } from '../../protocol/records/record-batch.ts';
import type { Log } from '../log/log.ts';
import { findPositionSync, type Segment } from '../log/segments/segment.ts';
import { decodeMetadataBatch, type MetadataBatch } from '../storage/metadata-batch.ts';
import { StorageError } from '../storage/storage-format.ts';

const CHUNK_BYTES = 1024 * 1024;

/** Yields the batches from the one that contains `startOffset` to the end of the log. */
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
  while (positionBytes < segment.sizeBytes) {
    const sizeBytes = Math.min(pieceBytes, segment.sizeBytes - positionBytes);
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
      if (batch === null) throw damaged(segment, positionBytes + at);
      at += wholeBytes;
      yield batch;
    }
    // If no complete batch fitted in the chunk, size the next read to hold the whole batch.
    if (at === 0) {
      if (sizeBytes < HEADER_SIZE_BYTES) throw damaged(segment, positionBytes);
      pieceBytes = batchSizeBytes(piece, 0);
      if (positionBytes + pieceBytes > segment.sizeBytes) throw damaged(segment, positionBytes);
    } else {
      pieceBytes = chunkBytes;
    }
    positionBytes += at;
  }
}

/** Builds the error for a corrupt segment. Recovery has already truncated torn writes, so this is disk corruption. */
function damaged(segment: Segment, positionBytes: number): Error {
  return new StorageError(`${segment.file.path} is damaged at byte ${positionBytes}`);
}
