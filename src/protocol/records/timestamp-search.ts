/**
 * Searches one batch, compressed or not, for a record by timestamp. This is the last step of ListOffsets, after the
 * time index has located the batch (Kafka's `FileRecords.searchForTimestamp`).
 */
import { compressionType, maxTimestamp, NO_TIMESTAMP } from './record-batch.ts';
import { RecordCursor } from './record-cursor.ts';

export type TimestampAndOffset = { readonly timestamp: number; readonly offset: number };

/** Thrown if a search has to read a record of a compressed batch whose body is larger than `recordBytesMax`. */
export class RecordTooLarge extends Error {}

/** Returns the first record at or after `startOffset` whose timestamp is at least the target, or null. */
export function findRecordByTimestamp(
  buffer: Buffer,
  position: number,
  targetTimestamp: number,
  startOffset: number = 0,
  recordBytesMax: number | null = null,
): TimestampAndOffset | null {
  if (maxTimestamp(buffer, position) < targetTimestamp) return null;
  const cursor = new RecordCursor();
  cursor.reset(buffer, position);
  const isLimited = recordBytesMax !== null && compressionType(buffer, position) !== 0;
  while (cursor.next()) {
    if (isLimited && cursor.bodySizeBytes > recordBytesMax) throw new RecordTooLarge();
    if (cursor.timestamp >= targetTimestamp && cursor.offset >= startOffset) {
      return { timestamp: cursor.timestamp, offset: cursor.offset };
    }
  }
  return null;
}

/** Returns the offset of the first record with the batch's max timestamp, or null if there is none. */
export function findOffsetOfMaxTimestamp(
  buffer: Buffer,
  position: number,
  recordBytesMax: number | null = null,
): number | null {
  const latest = maxTimestamp(buffer, position);
  if (latest === NO_TIMESTAMP) return null;
  return findRecordByTimestamp(buffer, position, latest, 0, recordBytesMax)?.offset ?? null;
}
