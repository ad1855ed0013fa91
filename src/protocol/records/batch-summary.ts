/**
 * What validation needs to know about the records of a compressed batch. A summary depends only on the batch's bytes,
 * so another thread can compute it before the topic and the time of the append are known.
 */
import { CompressionError } from '../compression/compression-error.ts';
import { SCRATCH_BYTES_MAX } from '../compression/scratch.ts';
import { ProtocolError } from '../protocol-error.ts';
import { NO_TIMESTAMP, TimestampType, timestampType } from './record-batch.ts';
import type { RecordCursor } from './record-cursor.ts';

export type BatchSummary = {
  readonly decompressedBytes: number;
  readonly keylessCount: number;
  readonly minTimestamp: number;
  /** This field and the next are defined as in `ValidationResult`. */
  readonly maxTimestamp: number;
  readonly offsetOfMaxTimestamp: number;
};

export interface SummarySource {
  /** Returns what `summarizeBatch` returns for exactly these bytes, or null if that is not known. */
  take(batch: Buffer): BatchSummary | null;
}

/**
 * Decompresses a batch and reads all its records. Returns null unless they are well-formed, have create times and the
 * offset deltas 0, 1, 2, ..., and fit into reusable memory. Only `validateBatch` decides about such other batches.
 */
export function summarizeBatch(batch: Buffer, cursor: RecordCursor): BatchSummary | null {
  if (timestampType(batch, 0) !== TimestampType.CREATE_TIME) return null;
  try {
    cursor.reset(batch, 0, SCRATCH_BYTES_MAX);
    return cursor.scratch?.blockDefect ? null : summarizeRecords(cursor);
  } catch (error) {
    if (error instanceof CompressionError || error instanceof ProtocolError) return null;
    throw error;
  } finally {
    cursor.clear();
  }
}

function summarizeRecords(cursor: RecordCursor): BatchSummary | null {
  let keylessCount = 0;
  let minTimestamp = Infinity;
  let maxTimestamp = NO_TIMESTAMP;
  let offsetOfMaxTimestamp = -1;
  for (let index = 0; cursor.next(); index++) {
    const { timestamp } = cursor;
    if (cursor.offsetDelta !== index) return null;
    if (cursor.keySizeBytes < 0) keylessCount++;
    if (timestamp < minTimestamp) minTimestamp = timestamp;
    if (timestamp > maxTimestamp) {
      maxTimestamp = timestamp;
      offsetOfMaxTimestamp = index;
    }
  }
  const decompressedBytes = cursor.bytes.length;
  return { decompressedBytes, keylessCount, minTimestamp, maxTimestamp, offsetOfMaxTimestamp };
}
