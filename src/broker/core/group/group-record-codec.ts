/**
 * Encodes and decodes the records of `__consumer_offsets` in Apache Kafka's format (GroupCoordinatorRecordSerde): a key
 * starts with its type and a value with its version, both int16.
 *
 * Records are written with the versions that Kafka 4.3.1 writes, and all older versions can be read. Record types from
 * later releases are ignored.
 */
import { assert } from '../../../base/assert.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import {
  readGroupMetadataKey,
  readGroupMetadataValue,
  readOffsetCommitKey,
  readOffsetCommitValue,
  writeGroupMetadataKey,
  writeGroupMetadataValue,
  writeOffsetCommitKey,
  writeOffsetCommitValue,
} from '../../../protocol/generated/classic-group-records.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../protocol/wire-writer.ts';
import type { EncodedRecord } from '../outbox.ts';
import { decodeConsumerRecord, encodeConsumerValue } from './consumer/consumer-record-codec.ts';
import {
  type CommittedOffset,
  type GroupMetadata,
  type GroupRecord,
  isConsumerRecord,
  isShareRecord,
  isStreamsRecord,
} from './group-hard.ts';
import { encodeModernKey } from './modern/modern-record-codec.ts';
import { decodeShareRecord, encodeShareValue } from './share/share-record-codec.ts';
import { decodeStreamsRecord, encodeStreamsValue } from './streams/streams-record-codec.ts';

const KEY_TYPE_LEGACY_OFFSET_COMMIT = 0;
const KEY_TYPE_OFFSET_COMMIT = 1;
const KEY_TYPE_GROUP_METADATA = 2;

const GROUP_METADATA_VERSION = 3;
const GROUP_METADATA_VERSION_MAX = 4;
const OFFSET_COMMIT_VERSION = 4;
const OFFSET_COMMIT_VERSION_MAX = 4;
/**
 * The only OffsetCommitValue version with an expiry timestamp. It is written when an old client requests a retention
 * time. It has no field for the topic id and no tagged fields, so the id follows its last field. Apache Kafka ignores
 * those bytes and keeps the expiry, which a tagged field in version 4 would hide from it.
 */
const OFFSET_COMMIT_VERSION_WITH_EXPIRY = 1;
/**
 * The version that Kafka wrote before 4.1, and the last one that lag monitors of that time, such as Burrow 1.2, can parse.
 * The topic id follows its last field too.
 */
const OFFSET_COMMIT_VERSION_UNTAGGED = 3;
const UUID_BYTES = 16;

export function encodeGroupRecord(
  record: GroupRecord,
  writesUntaggedOffsets: boolean = false,
): EncodedRecord {
  assert(
    record.kind !== 'transactionEnded',
    'a transaction marker must be written as a control record',
  );
  if (isConsumerRecord(record)) {
    return { key: encodeModernKey(record), value: encodeConsumerValue(record) };
  }
  if (isShareRecord(record)) {
    return { key: encodeModernKey(record), value: encodeShareValue(record) };
  }
  if (isStreamsRecord(record)) {
    return { key: encodeModernKey(record), value: encodeStreamsValue(record) };
  }
  const key = new WireWriter(256);
  if (record.kind === 'groupMetadata') {
    key.int16(KEY_TYPE_GROUP_METADATA);
    writeGroupMetadataKey(key, { group: record.groupId }, 0);
    const value = record.value === null ? null : encodeMetadata(record.value);
    return { key: key.toBuffer(), value };
  }
  key.int16(KEY_TYPE_OFFSET_COMMIT);
  const { groupId, topic, partition } = record;
  writeOffsetCommitKey(key, { group: groupId, topic, partition }, 0);
  const value = record.value === null ? null : encodeOffset(record.value, writesUntaggedOffsets);
  return { key: key.toBuffer(), value };
}

function encodeMetadata(metadata: GroupMetadata): Buffer {
  const w = new WireWriter(1024);
  w.int16(GROUP_METADATA_VERSION);
  const value = {
    protocolType: metadata.protocolType ?? '',
    generation: metadata.generationId,
    protocol: metadata.protocolName,
    leader: metadata.leaderId,
    currentStateTimestamp: metadata.currentStateTimestampMs,
    members: metadata.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: member.sessionTimeoutMs,
      subscription: member.subscription,
      assignment: member.assignment,
    })),
  };
  writeGroupMetadataValue(w, value, GROUP_METADATA_VERSION);
  return w.toBuffer();
}

function encodeOffset(offset: CommittedOffset, isUntagged: boolean): Buffer {
  const usual = isUntagged ? OFFSET_COMMIT_VERSION_UNTAGGED : OFFSET_COMMIT_VERSION;
  const version = offset.expireTimestampMs === null ? usual : OFFSET_COMMIT_VERSION_WITH_EXPIRY;
  const w = new WireWriter(256);
  w.int16(version);
  const value = {
    offset: offset.offset,
    leaderEpoch: offset.leaderEpoch,
    metadata: offset.metadata,
    commitTimestamp: offset.commitTimestampMs,
    expireTimestamp: offset.expireTimestampMs ?? -1,
    topicId: offset.topicId,
  };
  writeOffsetCommitValue(w, value, version);
  if (version <= OFFSET_COMMIT_VERSION_UNTAGGED && offset.topicId !== ZERO_UUID)
    w.uuid(offset.topicId);
  return w.toBuffer();
}

/**
 * Decodes a record, or returns `undefined` for an unknown key type. `key` and `value` may be views of a log buffer, so
 * any bytes that the result keeps are copied.
 */
export function decodeGroupRecord(
  key: Buffer,
  value: Buffer | null,
  producerId: number,
): GroupRecord | undefined {
  const r = new WireReader(key);
  const keyType = r.int16();
  switch (keyType) {
    case KEY_TYPE_LEGACY_OFFSET_COMMIT:
    case KEY_TYPE_OFFSET_COMMIT: {
      const { group, topic, partition } = readOffsetCommitKey(r, 0);
      const offset = value === null ? null : decodeOffset(value);
      return { kind: 'offsetCommit', groupId: group, topic, partition, producerId, value: offset };
    }
    case KEY_TYPE_GROUP_METADATA: {
      const groupId = readGroupMetadataKey(r, 0).group;
      return {
        kind: 'groupMetadata',
        groupId,
        value: value === null ? null : decodeMetadata(value),
      };
    }
    default:
      return (
        decodeConsumerRecord(keyType, r, value) ??
        decodeShareRecord(keyType, r, value) ??
        decodeStreamsRecord(keyType, r, value)
      );
  }
}

function decodeOffset(bytes: Buffer): CommittedOffset {
  const r = new WireReader(bytes);
  const version = r.int16();
  if (version < 0 || version > OFFSET_COMMIT_VERSION_MAX) {
    throw new ProtocolError(`unknown offset commit record version ${version}`);
  }
  const value = readOffsetCommitValue(r, version);
  const hasTrailingId = version <= OFFSET_COMMIT_VERSION_UNTAGGED && r.remaining === UUID_BYTES;
  return {
    offset: value.offset,
    leaderEpoch: value.leaderEpoch,
    metadata: value.metadata,
    commitTimestampMs: value.commitTimestamp,
    expireTimestampMs: value.expireTimestamp === -1 ? null : value.expireTimestamp,
    topicId: hasTrailingId ? r.uuid() : (value.topicId ?? ZERO_UUID),
  };
}

function decodeMetadata(bytes: Buffer): GroupMetadata {
  const r = new WireReader(bytes);
  const version = r.int16();
  if (version < 0 || version > GROUP_METADATA_VERSION_MAX) {
    throw new ProtocolError(`unknown group metadata record version ${version}`);
  }
  const value = readGroupMetadataValue(r, version);
  return {
    protocolType: value.protocolType === '' ? null : value.protocolType,
    generationId: value.generation,
    protocolName: value.protocol,
    leaderId: value.leader,
    currentStateTimestampMs: value.currentStateTimestamp,
    members: value.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      // Version 0 has no rebalance timeout and uses the session timeout instead.
      rebalanceTimeoutMs:
        member.rebalanceTimeout === -1 ? member.sessionTimeout : member.rebalanceTimeout,
      sessionTimeoutMs: member.sessionTimeout,
      subscription: Buffer.from(member.subscription),
      assignment: Buffer.from(member.assignment),
    })),
  };
}
