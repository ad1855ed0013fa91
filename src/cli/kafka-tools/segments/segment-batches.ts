/** Reads a segment file one batch at a time. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import {
  HEADER_SIZE_BYTES,
  LOG_OVERHEAD_BYTES,
  MAGIC_POSITION,
} from '../../../protocol/records/record-batch.ts';

/** A batch, or the reason why the rest of the file cannot be read. It is truncated if the file ends within a batch. */
type SegmentPiece =
  | { readonly position: number; readonly bytes: Buffer }
  | { readonly position: number; readonly reason: string; readonly isTruncated: boolean };

export function* segmentBatches(path: string): Generator<SegmentPiece> {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    const prefix = Buffer.alloc(LOG_OVERHEAD_BYTES);
    let position = 0;
    while (position < size) {
      const sizeBytes =
        readSync(file, prefix, 0, LOG_OVERHEAD_BYTES, position) < LOG_OVERHEAD_BYTES
          ? 0
          : prefix.readInt32BE(8) + LOG_OVERHEAD_BYTES;
      if (sizeBytes < HEADER_SIZE_BYTES || position + sizeBytes > size) {
        const reason = `${size - position} bytes do not form a complete batch`;
        const isTruncated = sizeBytes >= HEADER_SIZE_BYTES || size - position <= MAGIC_POSITION + 1;
        yield { position, reason, isTruncated };
        return;
      }
      const bytes = Buffer.alloc(sizeBytes);
      readSync(file, bytes, 0, sizeBytes, position);
      yield { position, bytes };
      position += sizeBytes;
    }
  } finally {
    closeSync(file);
  }
}
