/** Identifies records by their content, so that a retry can be compared with its first attempt. */
import { crc32c } from '../../base/crc32c.ts';
import { ProtocolError } from '../protocol-error.ts';
import { hasWholeBatch } from './record-batch.ts';
import { decompressedBytesMaxFor, RecordCursor } from './record-cursor.ts';

/**
 * Returns a checksum of the key, value and headers of each record in a batch. Timestamps are left out, because some
 * clients renew them for a retry. A malformed batch counts as one record.
 */
export function recordDigests(batch: Buffer): number[] {
  if (!hasWholeBatch(batch, 0, batch.length)) return [crc32c(batch, 0, batch.length)];
  const cursor = new RecordCursor();
  const digests: number[] = [];
  try {
    cursor.reset(batch, 0, decompressedBytesMaxFor(batch.length));
    while (cursor.next()) {
      const { bytes, keyStart, keySizeBytes, recordEnd } = cursor;
      digests.push(crc32c(bytes, keyStart, recordEnd) ^ keySizeBytes);
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return [crc32c(batch, 0, batch.length)];
  }
  return digests;
}
