import type { FetchedBatch } from '../../client/consumer/fetched-batch.ts';
import { RecordCursor } from '../../protocol/records/record-cursor.ts';
import { type InputRecord, NO_HEADERS } from '../core/message.ts';

/** Decompresses a batch when its first record is needed, and yields one record at a time. */
export function* recordsOf({ bytes, firstOffset }: FetchedBatch): Generator<InputRecord> {
  const cursor = new RecordCursor();
  cursor.reset(bytes, 0);
  while (cursor.next()) {
    const { offset, timestamp } = cursor;
    if (offset < firstOffset) continue;
    const headers = cursor.headerCount === 0 ? NO_HEADERS : cursor.headers();
    yield { offset, timestamp, key: cursor.key(), value: cursor.value(), headers };
  }
}
