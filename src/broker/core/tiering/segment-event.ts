/**
 * The records of `__remote_log_metadata` (KIP-405), each of which changes the state of one remote segment. A value is
 * framed like a record of the metadata log: the frame version, the type and the version, then the body.
 */

import type { Uuid } from '../../../base/uuid.ts';
import {
  readRemoteLogSegmentMetadataRecord,
  readRemoteLogSegmentMetadataUpdateRecord,
  readRemotePartitionDeleteMetadataRecord,
  writeRemoteLogSegmentMetadataRecord,
  writeRemoteLogSegmentMetadataUpdateRecord,
  writeRemotePartitionDeleteMetadataRecord,
} from '../../../protocol/generated/remote-log-records.ts';
import { murmur2 } from '../../../protocol/murmur2.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../protocol/wire-writer.ts';

/** Kafka's RemoteLogSegmentState, in the order of a segment's life. Only a segment in COPY_FINISHED is readable. */
export const SegmentState = {
  COPY_STARTED: 0,
  COPY_FINISHED: 1,
  DELETE_STARTED: 2,
  DELETE_FINISHED: 3,
} as const;
export type SegmentState = (typeof SegmentState)[keyof typeof SegmentState];

export type TopicIdPartition = {
  readonly name: string;
  readonly id: Uuid;
  readonly partition: number;
};

export type EpochStart = { readonly leaderEpoch: number; readonly startOffset: number };

export type RemoteSegment = {
  readonly owner: TopicIdPartition;
  /** Each upload has a new id, so segments that different leaders have uploaded can overlap. */
  readonly id: Uuid;
  readonly startOffset: number;
  /** The offset after the segment. Kafka's records have the last offset instead. */
  readonly endOffset: number;
  readonly maxTimestamp: number;
  readonly sizeBytes: number;
  /** The leader epochs of the segment's records, in ascending order. There is at least one. */
  readonly epochs: readonly EpochStart[];
  readonly isTxnIndexEmpty: boolean;
  /** The wall-clock time at which the upload started. */
  readonly startedAtMs: number;
  /** Bytes that the storage plug-in has attached. They can override the prefix of the objects' keys. */
  readonly customMetadata: Buffer | null;
  readonly state: SegmentState;
};

/** A segment in COPY_STARTED, which adds it, or the new state of an existing one. */
export type SegmentEvent =
  | (RemoteSegment & { readonly state: typeof SegmentState.COPY_STARTED })
  | (Pick<RemoteSegment, 'owner' | 'id' | 'customMetadata'> & {
      readonly state: Exclude<SegmentState, typeof SegmentState.COPY_STARTED>;
    });

/** A token for the claim on the tier (`ownership.ts`). The generation counts the takeovers, from 1. */
export type ClaimEvent = { readonly token: Uuid; readonly generation: number };

const CLAIM_NAME = '__odradek_tier_claim';
const FRAME_VERSION = 1;
const RecordType = { SEGMENT: 0, UPDATE: 1, PARTITION_DELETION: 2, SNAPSHOT: 3 } as const;
const FIRST_CHUNK_BYTES = 256;

function beginRecord(type: number): WireWriter {
  const w = new WireWriter(FIRST_CHUNK_BYTES);
  w.unsignedVarint(FRAME_VERSION);
  w.unsignedVarint(type);
  w.unsignedVarint(0);
  return w;
}

/**
 * Apache Kafka fails on a record of an unknown type, and skips the records of partitions that it does not host. A token
 * is therefore stored as the deletion of a partition that never existed.
 */
export function encodeClaimEvent(event: ClaimEvent, brokerId: number, wallMs: number): Buffer {
  const w = beginRecord(RecordType.PARTITION_DELETION);
  const topicIdPartition = { name: CLAIM_NAME, id: event.token, partition: event.generation };
  const record = {
    topicIdPartition,
    brokerId,
    eventTimestampMs: wallMs,
    remotePartitionDeleteState: 0,
  };
  writeRemotePartitionDeleteMetadataRecord(w, record, 0);
  return w.toBuffer();
}

/** Reads a value for which `decodeSegmentEvent` has returned null. Throws a `ProtocolError`. */
export function decodeClaimEvent(value: Buffer): ClaimEvent | null {
  const r = new WireReader(value);
  if (readType(r) !== RecordType.PARTITION_DELETION) return null;
  const { name, id, partition } = readRemotePartitionDeleteMetadataRecord(r, 0).topicIdPartition;
  return name === CLAIM_NAME ? { token: id, generation: partition } : null;
}

export function encodeSegmentEvent(event: SegmentEvent, brokerId: number, wallMs: number): Buffer {
  const isNew = event.state === SegmentState.COPY_STARTED;
  const w = beginRecord(isNew ? RecordType.SEGMENT : RecordType.UPDATE);
  const update = {
    remoteLogSegmentId: { topicIdPartition: event.owner, id: event.id },
    brokerId,
    eventTimestampMs: isNew ? event.startedAtMs : wallMs,
    customMetadata: event.customMetadata,
    remoteLogSegmentState: event.state,
  };
  if (!isNew) {
    writeRemoteLogSegmentMetadataUpdateRecord(w, update, 0);
    return w.toBuffer();
  }
  const record = {
    ...update,
    startOffset: event.startOffset,
    endOffset: event.endOffset - 1,
    maxTimestampMs: event.maxTimestamp,
    segmentLeaderEpochs: event.epochs.map(({ leaderEpoch, startOffset }) => ({
      leaderEpoch,
      offset: startOffset,
    })),
    segmentSizeInBytes: event.sizeBytes,
    txnIndexEmpty: event.isTxnIndexEmpty,
  };
  writeRemoteLogSegmentMetadataRecord(w, record, 0);
  return w.toBuffer();
}

/**
 * Returns null for a record that is not about a segment. The event shares no memory with `value`.
 *
 * @throws {ProtocolError}
 */
export function decodeSegmentEvent(value: Buffer): SegmentEvent | null {
  const r = new WireReader(value, 0, value.length, Number.POSITIVE_INFINITY);
  const type = readType(r);
  if (type === RecordType.SEGMENT) return readSegment(r);
  if (type !== RecordType.UPDATE) return null;
  const record = readRemoteLogSegmentMetadataUpdateRecord(r, 0);
  const { topicIdPartition: owner, id } = record.remoteLogSegmentId;
  const state = record.remoteLogSegmentState;
  const { COPY_FINISHED, DELETE_STARTED, DELETE_FINISHED } = SegmentState;
  if (state !== COPY_FINISHED && state !== DELETE_STARTED && state !== DELETE_FINISHED) {
    throw new ProtocolError(`segment ${id} cannot change to state ${state}`);
  }
  return { owner, id, state, customMetadata: copyOf(record.customMetadata) };
}

function readType(r: WireReader): number {
  const [frameVersion, type, version] = [
    r.unsignedVarint(),
    r.unsignedVarint(),
    r.unsignedVarint(),
  ];
  if (frameVersion !== FRAME_VERSION || type > RecordType.SNAPSHOT || version !== 0) {
    throw new ProtocolError(
      `unknown frame version ${frameVersion}, type ${type} or version ${version}`,
    );
  }
  return type;
}

function readSegment(r: WireReader): SegmentEvent {
  const record = readRemoteLogSegmentMetadataRecord(r, 0);
  const { topicIdPartition: owner, id } = record.remoteLogSegmentId;
  const { startOffset, segmentSizeInBytes: sizeBytes } = record;
  const epochs = record.segmentLeaderEpochs
    .map(({ leaderEpoch, offset }) => ({ leaderEpoch, startOffset: offset }))
    .sort((a, b) => a.leaderEpoch - b.leaderEpoch);
  if (startOffset < 0 || record.endOffset < startOffset || sizeBytes < 0 || epochs.length === 0) {
    throw new ProtocolError(`segment ${id} has an invalid range or size, or no leader epoch`);
  }
  // The name becomes part of the objects' keys.
  if (!/^[\w.-]+$/.test(owner.name))
    throw new ProtocolError(`segment ${id} has an invalid topic name`);
  return {
    owner,
    id,
    startOffset,
    endOffset: record.endOffset + 1,
    maxTimestamp: record.maxTimestampMs,
    sizeBytes,
    epochs,
    isTxnIndexEmpty: record.txnIndexEmpty,
    startedAtMs: record.eventTimestampMs,
    customMetadata: copyOf(record.customMetadata),
    state: SegmentState.COPY_STARTED,
  };
}

function copyOf(bytes: Buffer | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes);
}

/** Returns the partition of the metadata topic for a partition's events (RemoteLogMetadataTopicPartitioner). */
export function metadataPartitionOf({ id, partition }: TopicIdPartition, count: number): number {
  const bytes = Buffer.from(id, 'base64url');
  const hashOfLong = (at: number): number => bytes.readInt32BE(at) ^ bytes.readInt32BE(at + 4);
  // Java's Objects.hash(least significant bits, most significant bits, partition).
  let hash = 1;
  for (const part of [hashOfLong(8), hashOfLong(0), partition])
    hash = (Math.imul(hash, 31) + part) | 0;
  const key = Buffer.alloc(4);
  key.writeInt32BE(hash);
  return (murmur2(key) & 0x7fffffff) % count;
}
