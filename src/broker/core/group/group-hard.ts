/**
 * The hard state of one partition of `__consumer_offsets`, as replayed from its log.
 *
 * It holds the last metadata record of each classic group, the consumer groups (consumer-hard.ts), share groups
 * (share-hard.ts) and streams groups (streams-hard.ts), the committed offsets, and the pending offsets of open
 * transactions. `replay` is its only writer and accepts any legal compaction of the log: a tombstone for an unknown key
 * changes nothing, an offset may come before its group or without one, and a marker may end a transaction whose offsets
 * were compacted away.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import type { Uuid } from '../../../base/uuid.ts';
import { NO_PRODUCER_ID } from '../../../protocol/records/record-batch.ts';
import {
  type ConsumerGroup,
  type ConsumerGroupView,
  type ConsumerRecord,
  replayConsumer,
} from './consumer/consumer-hard.ts';
import {
  replayShare,
  type ShareGroup,
  type ShareGroupView,
  type ShareRecord,
} from './share/share-hard.ts';
import {
  replayStreams,
  type StreamsGroup,
  type StreamsGroupView,
  type StreamsRecord,
} from './streams/streams-hard.ts';

export type MemberMetadata = {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  readonly subscription: Buffer;
  readonly assignment: Buffer;
};

/** GroupMetadataValue: a classic group as of its last persisted generation. */
export type GroupMetadata = {
  readonly protocolType: string | null;
  readonly generationId: number;
  readonly protocolName: string | null;
  readonly leaderId: string | null;
  /** The time of the group's last state change, or -1 if the record's version has no such field. */
  readonly currentStateTimestampMs: number;
  readonly members: readonly MemberMetadata[];
};

/**
 * A committed offset, as stored in OffsetCommitValue. `expireTimestampMs` is null unless the request set its own
 * retention time.
 */
export type CommittedOffset = {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
  readonly commitTimestampMs: number;
  readonly expireTimestampMs: number | null;
  readonly topicId: Uuid;
};

export type GroupRecord =
  | ConsumerRecord
  | ShareRecord
  | StreamsRecord
  | {
      readonly kind: 'groupMetadata';
      readonly groupId: string;
      readonly value: GroupMetadata | null;
    }
  | {
      readonly kind: 'offsetCommit';
      readonly groupId: string;
      readonly topic: string;
      readonly partition: number;
      /** The producer id of the transaction that this commit belongs to, or `NO_PRODUCER_ID`. */
      readonly producerId: number;
      /** The producer epoch for the batch header. It is needed only for writing, not when the log is loaded. */
      readonly producerEpoch?: number;
      readonly value: CommittedOffset | null;
    }
  | {
      readonly kind: 'transactionEnded';
      readonly producerId: number;
      readonly committed: boolean;
    };

/** A committed offset, with the offset of its record in `__consumer_offsets`. */
export type StoredOffset = CommittedOffset & { readonly recordOffset: number };

export type OffsetsByPartition = Map<number, StoredOffset>;
export type OffsetsByTopic = Map<string, OffsetsByPartition>;

export type PendingOffset = {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  readonly value: StoredOffset;
};

export type GroupHard = {
  readonly metadataByGroup: Map<string, GroupMetadata>;
  readonly consumerGroupById: Map<string, ConsumerGroup>;
  readonly shareGroupById: Map<string, ShareGroup>;
  readonly streamsGroupById: Map<string, StreamsGroup>;
  /** The committed offsets by group id. Inner maps are removed when they become empty. */
  readonly offsetsByGroup: Map<string, OffsetsByTopic>;
  /** Offsets of open transactions, by producer id, then by `pendingKey`. */
  readonly pendingByProducer: Map<number, Map<string, PendingOffset>>;
  /** The same offsets by group id, `pendingKey` and producer id. Inner maps are removed when they become empty. */
  readonly pendingByGroup: Map<string, Map<string, Map<number, PendingOffset>>>;
};

export type OffsetsByTopicView = ReadonlyMap<string, ReadonlyMap<number, StoredOffset>>;

export type GroupHardView = {
  readonly metadataByGroup: ReadonlyMap<string, GroupMetadata>;
  readonly consumerGroupById: ReadonlyMap<string, ConsumerGroupView>;
  readonly shareGroupById: ReadonlyMap<string, ShareGroupView>;
  readonly streamsGroupById: ReadonlyMap<string, StreamsGroupView>;
  readonly offsetsByGroup: ReadonlyMap<string, OffsetsByTopicView>;
  readonly pendingByProducer: ReadonlyMap<number, ReadonlyMap<string, PendingOffset>>;
  readonly pendingByGroup: ReadonlyMap<
    string,
    ReadonlyMap<string, ReadonlyMap<number, PendingOffset>>
  >;
};

export function newGroupHard(): GroupHard {
  return {
    metadataByGroup: new Map(),
    consumerGroupById: new Map(),
    shareGroupById: new Map(),
    streamsGroupById: new Map(),
    offsetsByGroup: new Map(),
    pendingByProducer: new Map(),
    pendingByGroup: new Map(),
  };
}

export function isConsumerRecord(record: GroupRecord): record is ConsumerRecord {
  return record.kind.startsWith('consumer');
}

export function isShareRecord(record: GroupRecord): record is ShareRecord {
  return record.kind.startsWith('share');
}

export function isStreamsRecord(record: GroupRecord): record is StreamsRecord {
  return record.kind.startsWith('streams');
}

export function replay(hard: GroupHard, record: GroupRecord, recordOffset: number): void {
  if (isShareRecord(record)) {
    replayShare(hard.shareGroupById, record);
    return;
  }
  if (isStreamsRecord(record)) {
    replayStreams(hard.streamsGroupById, record);
    return;
  }
  switch (record.kind) {
    case 'groupMetadata':
      if (record.value === null) hard.metadataByGroup.delete(record.groupId);
      else hard.metadataByGroup.set(record.groupId, record.value);
      return;
    case 'offsetCommit': {
      const { groupId, topic, partition, producerId, value } = record;
      if (value === null) {
        removeOffset(hard, groupId, topic, partition);
        const key = pendingKey(groupId, topic, partition);
        for (const id of hard.pendingByGroup.get(groupId)?.get(key)?.keys() ?? []) {
          removePending(hard, id, groupId, key);
        }
      } else if (producerId === NO_PRODUCER_ID) {
        putOffset(hard, groupId, topic, partition, storedAt(value, recordOffset));
      } else {
        const stored = storedAt(value, recordOffset);
        putPending(hard, producerId, { groupId, topic, partition, value: stored });
      }
      return;
    }
    case 'transactionEnded':
      endTransaction(hard, record.producerId, record.committed);
      return;
    default:
      replayConsumer(hard.consumerGroupById, record);
  }
}

/**
 * Returns the map key of a pending transactional offset. The group id is prefixed with its length to avoid ambiguity.
 */
function pendingKey(groupId: string, topic: string, partition: number): string {
  return `${groupId.length}:${groupId}:${topic}:${partition}`;
}

function endTransaction(hard: GroupHard, producerId: number, committed: boolean): void {
  const pending = hard.pendingByProducer.get(producerId);
  if (pending === undefined) return;
  for (const [key, { groupId, topic, partition, value }] of pending) {
    removePending(hard, producerId, groupId, key);
    if (!committed) continue;
    const existing = hard.offsetsByGroup.get(groupId)?.get(topic)?.get(partition);
    // If another commit for this partition has a higher offset in `__consumer_offsets`, it wins over the transactional
    // one, even though the commit marker is later. Log offsets give the same order after compaction (KAFKA-17306).
    if (existing !== undefined && existing.recordOffset > value.recordOffset) continue;
    putOffset(hard, groupId, topic, partition, value);
  }
}

function putOffset(
  hard: GroupHard,
  groupId: string,
  topic: string,
  partition: number,
  value: StoredOffset,
): void {
  const byTopic = getOrMake(hard.offsetsByGroup, groupId, () => new Map());
  const byPartition = getOrMake(byTopic, topic, () => new Map());
  byPartition.set(partition, value);
}

function removeOffset(hard: GroupHard, groupId: string, topic: string, partition: number): void {
  const byTopic = hard.offsetsByGroup.get(groupId);
  const byPartition = byTopic?.get(topic);
  if (byTopic === undefined || byPartition === undefined) return;
  byPartition.delete(partition);
  if (byPartition.size === 0) byTopic.delete(topic);
  if (byTopic.size === 0) hard.offsetsByGroup.delete(groupId);
}

function putPending(hard: GroupHard, producerId: number, offset: PendingOffset): void {
  const key = pendingKey(offset.groupId, offset.topic, offset.partition);
  getOrMake(hard.pendingByProducer, producerId, () => new Map()).set(key, offset);
  const ofGroup = getOrMake(hard.pendingByGroup, offset.groupId, () => new Map());
  getOrMake(ofGroup, key, () => new Map()).set(producerId, offset);
}

function removePending(hard: GroupHard, producerId: number, groupId: string, key: string): void {
  const ofProducer = hard.pendingByProducer.get(producerId)!;
  ofProducer.delete(key);
  if (ofProducer.size === 0) hard.pendingByProducer.delete(producerId);
  const ofGroup = hard.pendingByGroup.get(groupId)!;
  const ofPartition = ofGroup.get(key)!;
  ofPartition.delete(producerId);
  if (ofPartition.size === 0) ofGroup.delete(key);
  if (ofGroup.size === 0) hard.pendingByGroup.delete(groupId);
}

/** Returns true if an open transaction has a pending offset for this group and partition. */
export function hasPendingOffset(
  hard: GroupHardView,
  groupId: string,
  topic: string,
  partition: number,
): boolean {
  if (hard.pendingByProducer.size === 0) return false;
  const key = pendingKey(groupId, topic, partition);
  return hard.pendingByGroup.get(groupId)?.has(key) === true;
}

/** Returns the offsets that open transactions have for this group and partition. */
export function pendingOffsetsAt(
  hard: GroupHardView,
  groupId: string,
  topic: string,
  partition: number,
): StoredOffset[] {
  if (hard.pendingByProducer.size === 0) return [];
  const key = pendingKey(groupId, topic, partition);
  return [...(hard.pendingByGroup.get(groupId)?.get(key)?.values() ?? [])].map((it) => it.value);
}

export function* pendingOffsetsOf(hard: GroupHardView, groupId: string): Iterable<PendingOffset> {
  for (const byProducer of hard.pendingByGroup.get(groupId)?.values() ?? [])
    yield* byProducer.values();
}

export function hasPendingOffsetsOf(hard: GroupHardView, groupId: string): boolean {
  return hard.pendingByGroup.has(groupId);
}

/**
 * Returns a copy of `value` with the log offset of its record. Fields are copied one by one, because an object spread
 * uses more memory per offset.
 */
function storedAt(value: CommittedOffset, recordOffset: number): StoredOffset {
  const { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId } = value;
  return {
    offset,
    leaderEpoch,
    metadata,
    commitTimestampMs,
    expireTimestampMs,
    topicId,
    recordOffset,
  };
}
