/**
 * Builds the records that a share group writes to its dead-letter queue (KIP-1191; ShareGroupDLQStateManager): one for
 * each archiving offset, with headers that identify the original record.
 */
import {
  baseOffset,
  batchSizeBytes,
  isControlBatch,
  lastOffset,
} from '../../../protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../../protocol/records/record-batch-builder.ts';
import { RecordCursor, type RecordHeader } from '../../../protocol/records/record-cursor.ts';
import type { InFlightRange, OffsetRange } from './deliveries.ts';

export type SourceRecord = {
  readonly offset: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
};

export type DeadLetterInput = {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  /** The archiving records, in ascending order. There is at least one. */
  readonly due: readonly InFlightRange[];
  readonly deliveryCountMax: number;
  /** The originals whose keys and values are copied, in ascending order, or null if the group does not copy records. */
  readonly originals: Iterator<SourceRecord> | null;
  /** The first offset that the batch must not include, because `originals` ends before it. */
  readonly endOffset: number;
  /** The dead-letter topic's limit for one batch. */
  readonly sizeBytesMax: number;
  readonly wallMs: number;
};

export type DeadLetterBatch = {
  readonly records: Buffer;
  /** The offsets that the batch has dead letters for. They are the first ones of `due`. */
  readonly ranges: readonly OffsetRange[];
  /** The offsets whose dead letters lack the key and value that the group copies, because they are deleted or too large. */
  readonly uncopiedOffsets: readonly number[];
};

/** A batch grows beyond this size only for a single large record. */
const BATCH_BYTES_MAX = 1024 * 1024;
const REJECTED = 'Offset rejected by client.';
const LIMIT_REACHED = 'Offset delivery count exceeded the threshold.';

/** Builds one batch with as many of the due dead letters as fit, and at least one. Throws what `originals` throws. */
export function buildDeadLetters(input: DeadLetterInput): DeadLetterBatch {
  const { due, originals, endOffset, sizeBytesMax, wallMs } = input;
  const builder = new RecordBatchBuilder();
  const ranges: OffsetRange[] = [];
  const uncopiedOffsets: number[] = [];
  let next = originals?.next();
  for (const run of due) {
    let offset = run.firstOffset;
    for (; offset <= run.lastOffset && offset < endOffset; offset++) {
      while (next?.done === false && next.value.offset < offset) next = originals!.next();
      let original = next?.done === false && next.value.offset === offset ? next.value : null;
      const headers = headersOf(input, run, offset);
      const { key = null, value = null } = original ?? {};
      const sizeBytes = builder.sizeBytes + builder.sizeOfRecordBytes(wallMs, key, value, headers);
      if (builder.recordCount > 0 && sizeBytes > Math.min(sizeBytesMax, BATCH_BYTES_MAX)) break;
      if (sizeBytes > sizeBytesMax) original = null;
      if (originals !== null && original === null) uncopiedOffsets.push(offset);
      builder.append(wallMs, original?.key ?? null, original?.value ?? null, headers);
    }
    if (offset > run.firstOffset)
      ranges.push({ firstOffset: run.firstOffset, lastOffset: offset - 1 });
    if (offset <= run.lastOffset) break;
  }
  return { records: builder.build(), ranges, uncopiedOffsets };
}

function headersOf(
  { groupId, topic, partition, deliveryCountMax }: DeadLetterInput,
  { deliveryCount, isRejected }: InFlightRange,
  offset: number,
): RecordHeader[] {
  // The cause is not persisted, so after a reload only the delivery count tells it.
  const message = isRejected || deliveryCount < deliveryCountMax ? REJECTED : LIMIT_REACHED;
  const fields = {
    topic,
    partition,
    offset,
    group: groupId,
    'delivery.count': deliveryCount,
    message,
  };
  return Object.entries(fields).map(([name, value]) => {
    return { key: `__dlq.errors.${name}`, value: Buffer.from(String(value)) };
  });
}

/**
 * Yields the data records of the batches in `chunks` that overlap `due`. A record's bytes are valid until the next one
 * is taken. Throws `ProtocolError` for a malformed batch.
 */
export function* originalsOf(
  chunks: readonly Buffer[],
  due: readonly OffsetRange[],
  decompressedBytesMax: number,
): Generator<SourceRecord> {
  const cursor = new RecordCursor();
  let at = 0;
  for (const chunk of chunks) {
    for (let start = 0; start < chunk.length; start += batchSizeBytes(chunk, start)) {
      while (at < due.length && due[at]!.lastOffset < baseOffset(chunk, start)) at++;
      if (at === due.length) return;
      if (due[at]!.firstOffset > lastOffset(chunk, start) || isControlBatch(chunk, start)) continue;
      cursor.reset(chunk, start, decompressedBytesMax);
      while (cursor.next())
        yield { offset: cursor.offset, key: cursor.key(), value: cursor.value() };
    }
  }
}
