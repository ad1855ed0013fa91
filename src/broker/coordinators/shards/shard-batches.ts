/**
 * Encodes a shard's records into batches for its log, and decodes records and transaction markers when the shard loads.
 * The format is that of Apache Kafka's coordinators.
 */

import { CompressionType } from '../../../protocol/compression/compression.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  ControlRecordType,
  decodeControlRecordKey,
} from '../../../protocol/records/control-record.ts';
import {
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  hasWholeBatch,
  isControlBatch,
  isTransactional,
  lastOffset,
  NO_PRODUCER_ID,
  producerId,
} from '../../../protocol/records/record-batch.ts';
import {
  RecordBatchBuilder,
  type RecordBatchOptions,
} from '../../../protocol/records/record-batch-builder.ts';
import { RecordCursor } from '../../../protocol/records/record-cursor.ts';
import type { EncodedRecord } from '../../core/outbox.ts';
import { requireIntactBatches } from '../../log/soundness/loaded-batches.ts';

/**
 * The batch options, by compression type. Apache Kafka's coordinators write base sequence 0 even without a producer.
 * The objects are shared: most batches have one record, and allocating options for each doubles the time to build it.
 */
const BATCH_OPTIONS: readonly RecordBatchOptions[] = Object.values(CompressionType).map(
  (compressionType) => ({ baseSequence: 0, compressionType }),
);
const BATCH_BYTES_MAX = 512 * 1024;

export type ShardProducer = { readonly producerId: number; readonly producerEpoch: number };

/**
 * Encodes records into batches. Returns RECORD_LIST_TOO_LARGE if a record exceeds `maxMessageBytes` or the total
 * exceeds `segmentBytes`.
 */
export function buildBatches(
  records: readonly EncodedRecord[],
  producer: ShardProducer | null,
  limits: { readonly maxMessageBytes: number; readonly segmentBytes: number },
  wallMs: number,
  compressionType: CompressionType = CompressionType.NONE,
): Buffer | typeof ErrorCode.RECORD_LIST_TOO_LARGE {
  const { maxMessageBytes, segmentBytes } = limits;
  const batchBytesMax = Math.min(BATCH_BYTES_MAX, maxMessageBytes);
  const batches: Buffer[] = [];
  const own = BATCH_OPTIONS[compressionType]!;
  const options = producer === null ? own : { isTransactional: true, ...own, ...producer };
  let builder = new RecordBatchBuilder(options);
  for (const { key, value } of records) {
    const sizeBytes = builder.sizeOfRecordBytes(wallMs, key, value);
    if (HEADER_SIZE_BYTES + sizeBytes > maxMessageBytes) return ErrorCode.RECORD_LIST_TOO_LARGE;
    if (builder.recordCount > 0 && builder.sizeBytes + sizeBytes > batchBytesMax) {
      batches.push(builder.build());
      builder = new RecordBatchBuilder(options);
    }
    builder.append(wallMs, key, value);
  }
  batches.push(builder.build());
  const bytes = batches.length === 1 ? batches[0]! : Buffer.concat(batches);
  return bytes.length > segmentBytes ? ErrorCode.RECORD_LIST_TOO_LARGE : bytes;
}

/** Receives the records and markers of a log. The buffers are views of the log's bytes. */
export interface RecordReader {
  load(key: Buffer, value: Buffer | null, producerId: number, recordOffset: number): void;
  loadMarker(producerId: number, committed: boolean, recordOffset: number): void;
}

/**
 * Passes the records of all complete batches to `reader`, starting at `fromOffset`. Returns the next offset to read.
 *
 * @throws {DamagedBatchError} Before it has passed any record.
 */
export function readBatches(bytes: Buffer, fromOffset: number, reader: RecordReader): number {
  requireIntactBatches(bytes);
  let nextOffset = fromOffset;
  let position = 0;
  while (hasWholeBatch(bytes, position, bytes.length)) {
    readBatch(bytes, position, nextOffset, reader);
    nextOffset = Math.max(nextOffset, lastOffset(bytes, position) + 1);
    position += batchSizeBytes(bytes, position);
  }
  return nextOffset;
}

function readBatch(
  bytes: Buffer,
  position: number,
  fromOffset: number,
  reader: RecordReader,
): void {
  const batchProducerId = isTransactional(bytes, position)
    ? producerId(bytes, position)
    : NO_PRODUCER_ID;
  const isControl = isControlBatch(bytes, position);
  const cursor = new RecordCursor();
  cursor.reset(bytes, position);
  while (cursor.next()) {
    if (cursor.offset < fromOffset) continue;
    const key = cursor.key();
    if (isControl) {
      const type = decodeControlRecordKey(key);
      if (type === ControlRecordType.COMMIT || type === ControlRecordType.ABORT) {
        reader.loadMarker(batchProducerId, type === ControlRecordType.COMMIT, cursor.offset);
      }
    } else if (key !== null) {
      reader.load(key, cursor.value(), batchProducerId, cursor.offset);
    }
  }
}
