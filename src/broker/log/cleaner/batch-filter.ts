/**
 * Filters one batch during compaction (Kafka's Cleaner.cleanInto and MemoryRecords.filterTo). The batch is kept whole,
 * rebuilt with fewer records, reduced to its header, or dropped.
 *
 * An empty header is retained for a producer's last batch, to preserve its sequence and epoch, and for the last batch
 * of the round, to preserve the end offset. A tombstone, or a marker whose transaction has no records left, gets a
 * delete horizon when the cleaner first sees it and is removed after that time (KIP-534).
 *
 * Unlike in Kafka, a horizon that came from another replica's cleaner begins again. This log may still have the records that
 * the tombstone or marker decides, and a consumer that has just read them needs the whole time to reach it.
 */
import { crc32c } from '../../../base/crc32c.ts';
import type { CompressionType } from '../../../protocol/compression/compression.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import {
  baseOffset,
  baseSequence,
  baseTimestamp,
  batchSizeBytes,
  CRC_START,
  compressionType,
  crc,
  HEADER_SIZE_BYTES,
  hasDeleteHorizon,
  hasProducerId,
  isControlBatch,
  isTransactional,
  lastOffset,
  maxTimestamp,
  partitionLeaderEpoch,
  producerEpoch,
  producerId,
  recordCount,
  TimestampType,
  timestampType,
} from '../../../protocol/records/record-batch.ts';
import {
  buildEmptyBatch,
  RecordBatchBuilder,
  type RecordBatchOptions,
} from '../../../protocol/records/record-batch-builder.ts';
import { RecordCursor } from '../../../protocol/records/record-cursor.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';
import type { ProducerState } from '../producers/producer-state.ts';
import type { Task } from '../tasks/task.ts';
import type { CleanedTransactions } from './cleaned-transactions.ts';
import type { OffsetMap } from './offset-map.ts';
import type { SlicePacer } from './slice-pacer.ts';

export type FilterOptions = {
  readonly map: OffsetMap;
  /** The offsets of the records that stay although a later record has their key. */
  readonly pinnedOffsets: ReadonlySet<number>;
  readonly transactions: CleanedTransactions;
  readonly producers: ProducerState;
  /** Batches below this offset are fsynced and committed. A power loss or a truncation may remove later ones. */
  readonly durableEndOffset: number;
  /** The last offset of each producer's last data batch in the range of the offset map, by producer id. */
  readonly lastMappedOffsets: ReadonlyMap<number, number>;
  /** The first offset that this replica's cleaner has not processed before. */
  readonly firstDirtyOffset: number;
  /** End offset (exclusive) of the range that this compaction round may clean. */
  readonly endOffset: number;
  readonly wallMs: number;
  readonly deleteRetentionMs: number;
  /** Whether tombstones and markers stay although their delete horizon has passed. */
  readonly keepsTombstones: boolean;
  readonly decompressedBytesMax: number;
};

type Kept = { count: number; hasTombstone: boolean };

export class BatchFilter {
  /** The offset after the last marker that was removed, or tombstone that no later record supersedes. 0 if there is none. */
  removedEndOffset = 0;
  private readonly options: FilterOptions;
  private readonly pacer: SlicePacer;
  private readonly cursor: RecordCursor;
  /** Start position, in the cursor's bytes, of each record of the current batch that survives compaction. */
  private readonly keptStarts: number[] = [];
  /** Reusable buffer in which batches are rebuilt. */
  private room: Buffer = EMPTY_BYTES;

  constructor(options: FilterOptions, pacer: SlicePacer) {
    this.options = options;
    this.pacer = pacer;
    this.cursor = new RecordCursor();
  }

  /**
   * Returns the batch without the records that compaction removes, or null if the whole batch is dropped. The result
   * may be a view of `buffer` and is valid until the next call.
   */
  *filter(buffer: Buffer, at: number): Task<Buffer | null> {
    const { transactions, wallMs, deleteRetentionMs } = this.options;
    const isControl = isControlBatch(buffer, at);
    const hasHorizon = hasDeleteHorizon(buffer, at);
    const isInherited = hasHorizon && lastOffset(buffer, at) >= this.options.firstDirtyOffset;
    const horizonMs = hasHorizon && !isInherited ? baseTimestamp(buffer, at) : -1;
    const canDiscard = isControl
      ? transactions.onControlBatch(buffer, at)
      : transactions.onBatch(buffer, at);
    const isDiscarded = canDiscard && (!isControl || this.isDue(horizonMs));
    const mustStay = this.mustStay(buffer, at, isControl);
    if (isDiscarded && isControl) this.removedEndOffset = lastOffset(buffer, at) + 1;
    if (isDiscarded) return mustStay ? emptied(buffer, at) : null;
    const kept: Kept = { count: 0, hasTombstone: false };
    if (recordCount(buffer, at) > 0) yield* this.choose(buffer, at, isControl, horizonMs, kept);
    if (kept.count === 0) {
      this.cursor.clear();
      return mustStay ? emptied(buffer, at) : null;
    }
    const isMarkerOfNothing = canDiscard && isControl;
    // With the maximum `delete.retention.ms`, tombstones and transaction markers are kept forever and get no delete
    // horizon. Record timestamps are stored relative to the delete horizon, so the horizon must be a safe integer.
    const isForGood = wallMs + deleteRetentionMs > Number.MAX_SAFE_INTEGER;
    const needsHorizon = horizonMs < 0 && !isForGood && (kept.hasTombstone || isMarkerOfNothing);
    const sizeBytes = batchSizeBytes(buffer, at);
    if (kept.count === recordCount(buffer, at) && !needsHorizon && !isInherited) {
      this.cursor.clear();
      return buffer.subarray(at, at + sizeBytes);
    }
    // Verify the old CRC first, or the rebuilt batch would give corrupt bytes a valid CRC.
    if (crc32c(buffer, at + CRC_START, at + sizeBytes) !== crc(buffer, at)) {
      throw new ProtocolError(`the batch at offset ${baseOffset(buffer, at)} has a wrong CRC`);
    }
    const newHorizonMs = needsHorizon ? wallMs + deleteRetentionMs : horizonMs;
    const rebuilt = yield* this.rebuild(buffer, at, newHorizonMs, kept.count);
    this.cursor.clear();
    return rebuilt;
  }

  private isDue(horizonMs: number): boolean {
    return horizonMs >= 0 && horizonMs <= this.options.wallMs && !this.options.keepsTombstones;
  }

  private mustStay(buffer: Buffer, at: number, isControl: boolean): boolean {
    const last = lastOffset(buffer, at);
    if (last + 1 === this.options.endOffset) return true;
    if (!hasProducerId(buffer, at)) return false;
    const producer = this.options.producers.find(producerId(buffer, at));
    if (producer === undefined) return false;
    if (producer.isEmpty) return isControl && producerEpoch(buffer, at) === producer.producerEpoch;
    // The producer may still retry its last five batches. After a restart, only their headers show that they are stored.
    const mayBeRetried = !isTransactional(buffer, at);
    if (mayBeRetried && producer.batches.some((it) => it.lastOffset === last)) return true;
    const { durableEndOffset, lastMappedOffsets } = this.options;
    if (producer.lastDataOffset < durableEndOffset) return last === producer.lastDataOffset;
    // The producer's newest batch may still be lost, which can make this batch its last one again.
    return !isControl && last >= (lastMappedOffsets.get(producer.producerId) ?? -1);
  }

  private *choose(
    buffer: Buffer,
    at: number,
    isControl: boolean,
    horizonMs: number,
    kept: Kept,
  ): Task {
    const { cursor, pacer } = this;
    const { decompressedBytesMax } = this.options;
    yield* pacer.open(cursor, buffer, at, decompressedBytesMax);
    const areTombstonesDue = this.isDue(horizonMs);
    while (cursor.next()) {
      if (isControl || this.isKept(areTombstonesDue)) {
        this.keptStarts[kept.count++] = cursor.recordStart;
        if (cursor.valueSizeBytes < 0) kept.hasTombstone = true;
      }
      if (pacer.isSpentAfter(cursor.recordEnd - cursor.recordStart)) yield 'slice';
    }
  }

  private isKept(areTombstonesDue: boolean): boolean {
    const { cursor } = this;
    const { map, pinnedOffsets } = this.options;
    if (cursor.offset > map.latestOffset || pinnedOffsets.has(cursor.offset)) return true;
    if (cursor.keySizeBytes < 0) return false;
    if (!map.isNewest(cursor.bytes, cursor.keyStart, cursor.keySizeBytes, cursor.offset))
      return false;
    if (cursor.valueSizeBytes >= 0 || !areTombstonesDue) return true;
    this.removedEndOffset = cursor.offset + 1;
    return false;
  }

  private *rebuild(buffer: Buffer, at: number, horizonMs: number, keptCount: number): Task<Buffer> {
    const { cursor, pacer } = this;
    const roomBytes = HEADER_SIZE_BYTES + cursor.bytes.length;
    if (this.room.length < roomBytes) this.room = Buffer.allocUnsafeSlow(roomBytes);
    const options = {
      compressionType: compressionType(buffer, at) as CompressionType,
      deleteHorizonMs: horizonMs < 0 ? null : horizonMs,
      ...optionsOf(buffer, at),
    };
    const builder = new RecordBatchBuilder(options, this.room);
    for (let i = 0; i < keptCount; i++) {
      cursor.returnTo(this.keptStarts[i]!);
      const { offset, timestamp } = cursor;
      const headers = cursor.headerCount === 0 ? [] : cursor.headers();
      builder.appendWithOffset(offset, timestamp, cursor.key(), cursor.value(), headers);
      if (pacer.isSpentAfter(cursor.recordEnd - cursor.recordStart)) yield 'slice';
    }
    if (compressionType(buffer, at) === 0) return builder.build(lastOffset(buffer, at));
    yield* pacer.beforeCodec(builder.sizeBytes);
    const rebuilt = builder.build(lastOffset(buffer, at));
    yield* pacer.afterCodec(builder.sizeBytes);
    return rebuilt;
  }
}

function optionsOf(buffer: Buffer, at: number): RecordBatchOptions {
  return {
    baseOffset: baseOffset(buffer, at),
    partitionLeaderEpoch: partitionLeaderEpoch(buffer, at),
    timestampType: timestampType(buffer, at),
    ...(timestampType(buffer, at) === TimestampType.LOG_APPEND_TIME
      ? { logAppendTimeMs: maxTimestamp(buffer, at) }
      : {}),
    producerId: producerId(buffer, at),
    producerEpoch: producerEpoch(buffer, at),
    baseSequence: baseSequence(buffer, at),
    isTransactional: isTransactional(buffer, at),
    isControlBatch: isControlBatch(buffer, at),
  };
}

function emptied(buffer: Buffer, at: number): Buffer {
  return buildEmptyBatch(optionsOf(buffer, at), lastOffset(buffer, at), maxTimestamp(buffer, at));
}
