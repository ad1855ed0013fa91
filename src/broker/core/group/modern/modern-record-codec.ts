/**
 * The common format of modern groups' records in `__consumer_offsets`, as Apache Kafka 4.3.1 writes them. A key is the
 * record type, the group id and, for some types, a member id or a regular expression. Every value has version 0.
 */
import { ProtocolError } from '../../../../protocol/protocol-error.ts';
import { WireReader } from '../../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../../protocol/wire-writer.ts';
import type { ConsumerRecord } from '../consumer/consumer-hard.ts';
import type { ShareRecord } from '../share/share-hard.ts';
import type { StreamsRecord } from '../streams/streams-hard.ts';
import type { ModernGroupType, RecordOfGroup, RecordOfMember, TargetEpoch } from './modern-hard.ts';

const VALUE_VERSION = 0;

export const KEY_TYPE_BY_KIND = {
  consumerGroup: 3,
  consumerPartitionMetadata: 4,
  consumerMember: 5,
  consumerTarget: 6,
  consumerTargetMember: 7,
  consumerCurrent: 8,
  shareMember: 10,
  shareGroup: 11,
  shareTarget: 12,
  shareTargetMember: 13,
  shareCurrent: 14,
  shareStates: 15,
  consumerRegex: 16,
  streamsGroup: 17,
  streamsMember: 19,
  streamsTarget: 20,
  streamsTargetMember: 21,
  streamsCurrent: 22,
  streamsTopology: 23,
} as const;

export function encodeModernKey(record: ConsumerRecord | ShareRecord | StreamsRecord): Buffer {
  const w = new WireWriter(128);
  w.int16(KEY_TYPE_BY_KIND[record.kind]);
  w.string(record.groupId);
  if ('memberId' in record) w.string(record.memberId);
  if (record.kind === 'consumerRegex') w.string(record.pattern);
  return w.toBuffer();
}

/** Decodes a record whose key is a group id. `key` is positioned after the record type. */
export function decodeOfGroup<Kind extends string, Value>(
  kind: Kind,
  key: WireReader,
  value: Buffer | null,
  read: (bytes: Buffer) => Value,
): RecordOfGroup<Kind, Value> {
  return { kind, groupId: key.string(), value: value && read(value) };
}

/** Decodes a record whose key is a group id and a member id. `key` is positioned after the record type. */
export function decodeOfMember<Kind extends string, Value>(
  kind: Kind,
  key: WireReader,
  value: Buffer | null,
  read: (bytes: Buffer) => Value,
): RecordOfMember<Kind, Value> {
  return { kind, groupId: key.string(), memberId: key.string(), value: value && read(value) };
}

/** Returns a writer for a value, with the version already written. */
export function valueWriter(): WireWriter {
  const w = new WireWriter(512);
  w.int16(VALUE_VERSION);
  return w;
}

/** Returns a reader that is positioned after the value's version. A value with a 64-bit hash needs `ExactWireReader`. */
export function valueReader(
  type: ModernGroupType,
  bytes: Buffer,
  Reader: new (bytes: Buffer) => WireReader = WireReader,
): WireReader {
  const r = new Reader(bytes);
  const version = r.int16();
  if (version === VALUE_VERSION) return r;
  throw new ProtocolError(`unknown ${type} group record version ${version}`);
}

/** Returns the hash for a generated writer, which accepts a bigint but recognizes a default only as the number 0. */
export function wireHash(metadataHash: bigint): number {
  return metadataHash === 0n ? 0 : (metadataHash as unknown as number);
}

type WireTargetEpoch = { assignmentEpoch: number; assignmentTimestamp: number };

export function wireTargetEpoch(epoch: TargetEpoch): WireTargetEpoch {
  const { assignmentEpoch, assignmentTimestampMs } = epoch;
  return { assignmentEpoch, assignmentTimestamp: assignmentTimestampMs };
}

export function readTargetEpoch(value: WireTargetEpoch): TargetEpoch {
  const { assignmentEpoch, assignmentTimestamp } = value;
  return { assignmentEpoch, assignmentTimestampMs: assignmentTimestamp };
}
