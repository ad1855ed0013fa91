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
  const digests = mapRecords(
    batch,
    (it) => crc32c(it.bytes, it.keyStart, it.recordEnd) ^ it.keySizeBytes,
  );
  return digests ?? [crc32c(batch, 0, batch.length)];
}

/** The checksums of a record's key and value. A null field has none. */
export type FieldDigests = { readonly key: number | null; readonly value: number | null };

/** Returns the checksums of each record in a batch, or none if the batch is malformed. */
export function fieldDigests(batch: Buffer): FieldDigests[] {
  const digest = (bytes: Buffer, start: number, size: number): number | null =>
    size < 0 ? null : crc32c(bytes, start, start + size);
  const digests = mapRecords(batch, (it) => ({
    key: digest(it.bytes, it.keyStart, it.keySizeBytes),
    value: digest(it.bytes, it.valueStart, it.valueSizeBytes),
  }));
  return digests ?? [];
}

/** Returns null if the batch is malformed. */
export function mapRecords<Result>(
  batch: Buffer,
  map: (record: RecordCursor) => Result,
): Result[] | null {
  if (!hasWholeBatch(batch, 0, batch.length)) return null;
  const cursor = new RecordCursor();
  const results: Result[] = [];
  try {
    cursor.reset(batch, 0, decompressedBytesMaxFor(batch.length));
    while (cursor.next()) results.push(map(cursor));
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return null;
  }
  return results;
}
