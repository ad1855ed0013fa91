/** Record batches as a leader returned them. Records are decompressed and decoded only on request. */
import { crc32c } from '../../base/crc32c.ts';
import type { FetchResponseAbortedTransaction } from '../../protocol/generated/fetch.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import {
  ControlRecordType,
  decodeControlRecordKey,
} from '../../protocol/records/control-record.ts';
import { type DecodedRecord, decodeBatch } from '../../protocol/records/decode-batch.ts';
import * as header from '../../protocol/records/record-batch.ts';
import { RecordCursor, type RecordHeader } from '../../protocol/records/record-cursor.ts';
import type { TopicPartition } from '../partition-offsets.ts';

export type FetchedRecord = DecodedRecord &
  TopicPartition & {
    readonly timestampType: header.TimestampType;
    /** Share groups only: how often the record has been delivered, including this time. */
    readonly deliveryCount?: number;
    /** The batch that contains the record. Records of a share group have none. */
    readonly batch?: BatchFacts;
  };

export type BatchFacts = Pick<
  FetchedBatch,
  'topicId' | 'producerId' | 'isTransactional' | 'compressionType'
> & {
  transaction?: TransactionLabel | undefined;
};

/** Why a transactional record is not committed. It is `undecided` while its transaction is open. */
export type TransactionLabel = 'aborted' | 'undecided';

const NO_HEADERS: readonly RecordHeader[] = [];

export class FetchedBatch {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** The whole batch in the v2 format, with a verified CRC. A `RecordCursor` reads it without allocating. */
  readonly bytes: Buffer;
  /**
   * The offset of the first record to deliver. The fetch position may lie inside the batch, so a reader of `bytes` must
   * skip earlier records.
   */
  readonly firstOffset: number;
  /** Set by `TransactionLabeller`, and by a consumer with `keepsHidden`. */
  transaction: TransactionLabel | undefined = undefined;

  constructor(source: TopicPartition, topicId: string, bytes: Buffer, position: number) {
    this.topic = source.topic;
    this.topicId = topicId;
    this.partition = source.partition;
    this.bytes = bytes;
    this.firstOffset = Math.max(position, header.baseOffset(bytes, 0));
  }

  /** The offset after the batch, which is the one to commit once all its records are processed. */
  get nextOffset(): number {
    return header.lastOffset(this.bytes, 0) + 1;
  }

  get leaderEpoch(): number {
    return header.partitionLeaderEpoch(this.bytes, 0);
  }

  get maxTimestamp(): number {
    return header.maxTimestamp(this.bytes, 0);
  }

  /** Whether compaction has removed some of the batch's records. */
  get hasGaps(): boolean {
    return header.recordCount(this.bytes, 0) <= header.lastOffsetDelta(this.bytes, 0);
  }

  get producerId(): number {
    return header.producerId(this.bytes, 0);
  }

  get isTransactional(): boolean {
    return header.isTransactional(this.bytes, 0);
  }

  /** Whether this is a control batch, which only a consumer with `keepsHidden` returns. */
  get isMarker(): boolean {
    return header.isControlBatch(this.bytes, 0);
  }

  get compressionType(): number {
    return header.compressionType(this.bytes, 0);
  }

  /**
   * Decodes the records from `firstOffset` on. Keys and values are views of the batch, not copies.
   *
   * @throws {ProtocolError} If the records are malformed.
   */
  records(): FetchedRecord[] {
    const read = this.reader();
    const records: FetchedRecord[] = [];
    for (let record = read(); record !== null; record = read()) records.push(record);
    return records;
  }

  /**
   * Decompresses the batch, and returns a function that decodes the next record, or returns null at the end.
   *
   * @throws {ProtocolError} If the records are malformed, or exceed `decompressedBytesMax`.
   */
  reader(decompressedBytesMax?: number): () => FetchedRecord | null {
    const { topic, partition, firstOffset } = this;
    const timestampType = header.timestampType(this.bytes, 0);
    const cursor = new RecordCursor();
    cursor.reset(this.bytes, 0, decompressedBytesMax);
    return () => {
      while (cursor.next()) {
        if (cursor.offset < firstOffset) continue;
        return {
          topic,
          partition,
          offset: cursor.offset,
          timestamp: cursor.timestamp,
          timestampType,
          key: cursor.key(),
          value: cursor.value(),
          headers: cursor.headerCount === 0 ? NO_HEADERS : cursor.headers(),
          batch: this,
        };
      }
      return null;
    };
  }
}

/**
 * Yields the whole batches of a partition's response, whose last batch may be cut off.
 *
 * @throws {ProtocolError} At the first batch with a wrong CRC, like `check.crcs` of Kafka's consumer.
 */
export function* intactBatches(bytes: Buffer): Generator<Buffer> {
  // Throw instead of refetching: a leader always sends the first batch whole, so a retry would return the same bytes.
  if (!header.hasWholeBatch(bytes, 0, bytes.length)) {
    throw new ProtocolError('the response contains no complete batch');
  }
  for (let start = 0; header.hasWholeBatch(bytes, start, bytes.length); ) {
    const end = start + header.batchSizeBytes(bytes, start);
    if (crc32c(bytes, start + header.CRC_START, end) !== header.crc(bytes, start)) {
      throw new ProtocolError(`the batch at offset ${header.baseOffset(bytes, start)} is corrupt`);
    }
    yield bytes.subarray(start, end);
    start = end;
  }
}

/**
 * Identifies the batches that a consumer must skip: control batches and batches of aborted transactions. It must be
 * given the batches of one partition's fetch response in offset order.
 */
export class BatchFilter {
  /** The aborted transactions whose first offset the filter has not reached yet, sorted by descending first offset. */
  private readonly pending: FetchResponseAbortedTransaction[];
  private readonly abortedProducerIds: Set<number> = new Set();

  /** @param aborted The aborted transactions listed in the fetch response. It is empty for `read_uncommitted`. */
  constructor(aborted: readonly FetchResponseAbortedTransaction[]) {
    this.pending = aborted.toSorted((a, b) => b.firstOffset - a.firstOffset);
  }

  /** Returns true for control batches and for the batches of aborted transactions. */
  shouldSkip(batch: Buffer): boolean {
    const lastOffset = header.lastOffset(batch, 0);
    while ((this.pending.at(-1)?.firstOffset ?? Infinity) <= lastOffset) {
      this.abortedProducerIds.add(this.pending.pop()!.producerId);
    }
    const producerId = header.producerId(batch, 0);
    if (!header.isControlBatch(batch, 0)) {
      return header.isTransactional(batch, 0) && this.abortedProducerIds.has(producerId);
    }
    // Compaction can leave a control batch without its marker.
    const [marker] = decodeBatch(batch).records;
    if (marker !== undefined && decodeControlRecordKey(marker.key) === ControlRecordType.ABORT) {
      this.abortedProducerIds.delete(producerId);
    }
    return true;
  }
}
