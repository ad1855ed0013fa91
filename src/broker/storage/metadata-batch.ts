/**
 * Encodes and decodes the record batches of the metadata log and its snapshots. They are written uncompressed (as by
 * Kafka's quorum) with one timestamp per batch, and data records have no keys.
 */
import { ProtocolError } from '../../protocol/protocol-error.ts';
import {
  baseOffset,
  batchSizeBytes,
  isControlBatch,
  lastOffset,
  maxTimestamp,
  partitionLeaderEpoch,
} from '../../protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../protocol/records/record-batch-builder.ts';
import { RecordCursor } from '../../protocol/records/record-cursor.ts';
import type { MetadataRecord } from '../core/metadata/metadata-record.ts';
import { decodeMetadataRecord } from '../core/metadata/record-codec.ts';
import { decodeControlRecord, type OffsetControlRecord } from '../core/raft/control-record.ts';
import { findFrameFault } from '../log/scan/batch-frame.ts';

export type MetadataBatchRecord = { readonly key: Buffer | null; readonly value: Buffer };

export type MetadataBatchHeader = {
  readonly baseOffset: number;
  readonly leaderEpoch: number;
  readonly isControl: boolean;
  readonly wallMs: number;
};

export type MetadataBatch = {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly sizeBytes: number;
  readonly leaderEpoch: number;
  readonly maxTimestampMs: number;
  /** The metadata records. Empty in a control batch. */
  readonly records: readonly MetadataRecord[];
  /** The control records. Empty in a data batch. Unknown types are skipped, as in Kafka. */
  readonly controlRecords: readonly OffsetControlRecord[];
};

export function encodeMetadataBatch(
  header: MetadataBatchHeader,
  records: readonly MetadataBatchRecord[],
): Buffer {
  const builder = new RecordBatchBuilder({
    baseOffset: header.baseOffset,
    partitionLeaderEpoch: header.leaderEpoch,
    isControlBatch: header.isControl,
  });
  for (const { key, value } of records) builder.append(header.wallMs, key, value);
  return builder.build();
}

/**
 * Decodes the batch at a position. Returns null if it is incomplete or corrupt, and throws a `ProtocolError` for
 * invalid records.
 */
export function decodeMetadataBatch(buffer: Buffer, positionBytes: number): MetadataBatch | null {
  if (findFrameFault(buffer, positionBytes, buffer.length) !== null) return null;
  const sizeBytes = batchSizeBytes(buffer, positionBytes);
  const records: MetadataRecord[] = [];
  const controlRecords: OffsetControlRecord[] = [];
  const isControl = isControlBatch(buffer, positionBytes);
  const cursor = new RecordCursor();
  cursor.reset(buffer, positionBytes);
  while (cursor.next()) {
    const key = cursor.key();
    const value = cursor.value();
    if (value === null) throw new ProtocolError('a metadata record has no value');
    if (!isControl) {
      records.push(decodeMetadataRecord(value, 0, value.length));
      continue;
    }
    const control = key === null ? null : decodeControlRecord(key, value);
    if (control !== null) controlRecords.push({ offset: cursor.offset, control });
  }
  return {
    baseOffset: baseOffset(buffer, positionBytes),
    lastOffset: lastOffset(buffer, positionBytes),
    sizeBytes,
    leaderEpoch: partitionLeaderEpoch(buffer, positionBytes),
    maxTimestampMs: maxTimestamp(buffer, positionBytes),
    records,
    controlRecords,
  };
}
