/**
 * Commits, fetches and deletes group offsets (OffsetMetadataManager).
 *
 * A commit must come from a member of the current generation. While the group is empty, any client may commit with
 * generation -1.
 */
import { assert } from '../../../base/assert.ts';
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { OffsetCommitResponse } from '../../../protocol/generated/offset-commit.ts';
import type { OffsetDeleteResponse } from '../../../protocol/generated/offset-delete.ts';
import type {
  OffsetFetchResponseGroup,
  OffsetFetchResponsePartitions,
} from '../../../protocol/generated/offset-fetch.ts';
import { NO_PRODUCER_ID } from '../../../protocol/records/record-batch.ts';
import {
  isSubscribedToTopic,
  newClassicGroup,
  usesConsumerProtocol,
  validateMember,
} from './classic/classic-group.ts';
import { rescheduleSession } from './classic/rebalance.ts';
import { partitionEpochsOf } from './consumer/consumer-offsets.ts';
import { subscribedTopicNames } from './consumer/consumer-working-state.ts';
import { isOfAnotherTopic, isPurged, pushTombstone } from './deleted-topics.ts';
import type {
  OffsetCommitCommand,
  OffsetCommitPartition,
  OffsetDeleteCommand,
  OffsetFetchCommand,
} from './group-command.ts';
import { hasPendingOffset, pendingOffsetsOf, type StoredOffset } from './group-hard.ts';
import { hasGroup } from './group-kinds.ts';
import type { ClassicGroup, Decision } from './group-state.ts';
import {
  findModernCommitError,
  findModernFetchError,
  hasLongMetadata,
} from './modern/modern-offsets.ts';
import { streamsTopicNames, taskEpochsOf } from './streams/streams-offsets.ts';

export const INVALID_OFFSET = -1;

/** The first version of OffsetCommit that can return GROUP_ID_NOT_FOUND. */
const FIRST_VERSION_WITH_GROUP_NOT_FOUND = 9;
const DEFAULT_RETENTION_TIME_MS = -1;

export function commitOffsets(d: Decision, command: OffsetCommitCommand): void {
  const { groupId, retentionTimeMs } = command;
  // A commit without topics only waits for a quick restart. It must not create the group.
  const groupError = command.topics.length === 0 ? ErrorCode.NONE : validateCommit(d, command);
  const producer = { producerId: NO_PRODUCER_ID };
  const expireTimestampMs =
    retentionTimeMs === DEFAULT_RETENTION_TIME_MS ? null : d.wallMs + retentionTimeMs;
  const topics = command.topics.map(({ name: topic, topicId, partitions }) => ({
    name: topic,
    topicId,
    partitions: partitions.map((partition) => ({
      partitionIndex: partition.partitionIndex,
      errorCode:
        findCommitError(partition, groupError) ??
        commitPartition(d, { groupId, topic, topicId, partition, producer, expireTimestampMs }),
    })),
  }));
  const response: OffsetCommitResponse = { throttleTimeMs: 0, topics };
  d.out.replies.push({ ticket: command.ticket, response });
}

/** Returns the partition's own error, otherwise the group's error, or undefined if there is neither. */
export function findCommitError(
  partition: OffsetCommitPartition,
  groupError: ErrorCode,
): ErrorCode | undefined {
  if (partition.errorCode !== ErrorCode.NONE) return partition.errorCode;
  return groupError === ErrorCode.NONE ? undefined : groupError;
}

function validateCommit(d: Decision, command: OffsetCommitCommand): ErrorCode {
  const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch: generationId } = command;
  const consumerGroup = d.hard.consumerGroupById.get(groupId);
  if (consumerGroup !== undefined) {
    return findModernCommitError(d, consumerGroup, command, (it) => partitionEpochsOf(d, it));
  }
  const streamsGroup = d.hard.streamsGroupById.get(groupId);
  if (streamsGroup !== undefined) {
    return findModernCommitError(d, streamsGroup, command, (it) => taskEpochsOf(streamsGroup, it));
  }
  if (d.hard.shareGroupById.has(groupId)) return ErrorCode.GROUP_ID_NOT_FOUND;
  let group = d.soft.groupById.get(groupId);
  if (group === undefined) {
    if (generationId >= 0) {
      return command.apiVersion >= FIRST_VERSION_WITH_GROUP_NOT_FOUND
        ? ErrorCode.GROUP_ID_NOT_FOUND
        : ErrorCode.ILLEGAL_GENERATION;
    }
    // The group is unknown and the commit has no generation (manual assignment or an admin client): create an empty
    // group.
    group = newClassicGroup(groupId, d.wallMs);
    d.soft.groupById.set(groupId, group);
  }
  if (generationId < 0 && group.state === 'Empty') return ErrorCode.NONE;
  if (generationId < 0 && memberId === '' && groupInstanceId === null) {
    return group.state === 'Empty' ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
  }
  const errorCode = validateMember(group, memberId, groupInstanceId);
  if (errorCode !== ErrorCode.NONE) return errorCode;
  if (generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION;
  // Reject commits between JoinGroup and SyncGroup: the generation is current, but the member has no assignment yet.
  if (group.state === 'CompletingRebalance') return ErrorCode.REBALANCE_IN_PROGRESS;
  // A commit also counts as a heartbeat.
  rescheduleSession(d, group.memberById.get(memberId)!);
  return ErrorCode.NONE;
}

export type OffsetToCommit = {
  readonly groupId: string;
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: OffsetCommitPartition;
  /** The producer whose transaction contains the commit. Its id is `NO_PRODUCER_ID` outside a transaction. */
  readonly producer: { readonly producerId: number; readonly producerEpoch?: number };
  readonly expireTimestampMs: number | null;
};

/** Returns whether an int64 of a request is stored as it was sent. The codec reads only `Long.MAX_VALUE` as 2^63. */
export function isExactOffset(offset: number): boolean {
  return Number.isSafeInteger(offset) || offset === 2 ** 63;
}

export function commitPartition(d: Decision, commit: OffsetToCommit): ErrorCode {
  const { groupId, topic, topicId, partition, producer, expireTimestampMs } = commit;
  assert(hasGroup(d, groupId), 'a committed offset belongs to a group');
  if (hasLongMetadata(d, partition)) return ErrorCode.OFFSET_METADATA_TOO_LARGE;
  if (!isExactOffset(partition.committedOffset)) return ErrorCode.INVALID_COMMIT_OFFSET_SIZE;
  const { commitTimestamp = -1 } = partition;
  d.out.records.push({
    kind: 'offsetCommit',
    groupId,
    topic,
    partition: partition.partitionIndex,
    ...producer,
    value: {
      offset: partition.committedOffset,
      leaderEpoch: partition.committedLeaderEpoch,
      metadata: partition.committedMetadata ?? '',
      commitTimestampMs: commitTimestamp === -1 ? d.wallMs : commitTimestamp,
      expireTimestampMs,
      topicId,
    },
  });
  return ErrorCode.NONE;
}

export function fetchOffsets(d: Decision, command: OffsetFetchCommand): void {
  const { groupId } = command;
  const groupError = findFetchError(d, command);
  if (groupError !== ErrorCode.NONE) {
    const response: OffsetFetchResponseGroup = { groupId, topics: [], errorCode: groupError };
    d.out.replies.push({ ticket: command.ticket, response });
    return;
  }
  const stored = hasGroup(d, groupId) ? d.hard.offsetsByGroup.get(groupId) : undefined;
  const topics: OffsetFetchResponseGroup['topics'] = [];
  if (command.topics === null) {
    for (const [name, byPartition] of stored ?? []) {
      const idNow = topicIdNow(d, name);
      const partitions = [...byPartition]
        .filter(([, offset]) => !isObsolete(d, name, offset, idNow))
        .map(([partition, offset]) => fetchOne(d, command, name, partition, offset, idNow));
      if (partitions.length > 0) topics.push({ name, topicId: ZERO_UUID, partitions });
    }
  } else {
    for (const { name, topicId, errorCode, partitionIndexes } of command.topics) {
      const byPartition = stored?.get(name);
      const wantedId = topicId === ZERO_UUID ? topicIdNow(d, name) : topicId;
      const partitions = partitionIndexes.map((partition) =>
        errorCode === ErrorCode.NONE
          ? fetchOne(d, command, name, partition, byPartition?.get(partition), wantedId)
          : noOffset(partition, errorCode),
      );
      topics.push({ name, topicId, partitions });
    }
  }
  const response: OffsetFetchResponseGroup = { groupId, topics, errorCode: ErrorCode.NONE };
  d.out.replies.push({ ticket: command.ticket, response });
}

function findFetchError({ hard }: Decision, command: OffsetFetchCommand): ErrorCode {
  const { groupId } = command;
  const group = hard.consumerGroupById.get(groupId) ?? hard.streamsGroupById.get(groupId);
  return group === undefined ? ErrorCode.NONE : findModernFetchError(group, command);
}

function fetchOne(
  d: Decision,
  command: OffsetFetchCommand,
  topic: string,
  partition: number,
  stored: StoredOffset | undefined,
  topicId: Uuid,
): OffsetFetchResponsePartitions {
  if (command.requireStable && hasPendingOffset(d.hard, command.groupId, topic, partition)) {
    return noOffset(partition, ErrorCode.UNSTABLE_OFFSET_COMMIT);
  }
  if (stored === undefined || isObsolete(d, topic, stored, topicId)) {
    return noOffset(partition, ErrorCode.NONE);
  }
  return {
    partitionIndex: partition,
    committedOffset: stored.offset,
    committedLeaderEpoch: stored.leaderEpoch,
    metadata: stored.metadata,
    errorCode: ErrorCode.NONE,
  };
}

/** Returns whether the offset belongs to a deleted topic, and not to the one with this id. */
function isObsolete(d: Decision, topic: string, stored: StoredOffset, topicId: Uuid): boolean {
  return isOfAnotherTopic(stored.topicId, topicId) || isPurged(d.soft, topic, stored);
}

export function noOffset(
  partitionIndex: number,
  errorCode: ErrorCode,
): OffsetFetchResponsePartitions {
  return {
    partitionIndex,
    committedOffset: INVALID_OFFSET,
    committedLeaderEpoch: -1,
    metadata: '',
    errorCode,
  };
}

/**
 * Returns the id of the topic that currently has this name, or the zero UUID if there is none. Callers use it to filter
 * out offsets of a deleted topic with the same name, which remain if it was deleted while this coordinator was loading.
 */
function topicIdNow({ soft }: Decision, name: string): Uuid {
  return soft.cluster.findTopicByName(name)?.topicId ?? ZERO_UUID;
}

export function deleteOffsets(d: Decision, command: OffsetDeleteCommand): void {
  const { groupId, ticket } = command;
  const group = d.soft.groupById.get(groupId);
  const topicsRead = topicsReadBy(d, groupId);
  // A consumer or streams group need not be empty: offsets of topics that it does not subscribe to can be deleted.
  const errorCode = topicsRead === null ? validateOffsetDelete(group) : ErrorCode.NONE;
  if (errorCode !== ErrorCode.NONE) {
    const response: OffsetDeleteResponse = { errorCode, throttleTimeMs: 0, topics: [] };
    d.out.replies.push({ ticket, response });
    return;
  }
  const topics = command.topics.map((topic) => ({
    name: topic.name,
    partitions: topic.partitions.map((partition) => {
      const partitionIndex = partition.partitionIndex;
      if (partition.errorCode !== ErrorCode.NONE) {
        return { partitionIndex, errorCode: partition.errorCode };
      }
      const isSubscribed =
        topicsRead?.has(topic.name) ??
        (group !== undefined && isSubscribedToTopic(group, topic.name));
      if (isSubscribed) {
        return { partitionIndex, errorCode: ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC };
      }
      const stored = d.hard.offsetsByGroup.get(groupId)?.get(topic.name)?.has(partitionIndex);
      if (stored === true || hasPendingOffset(d.hard, groupId, topic.name, partitionIndex)) {
        pushTombstone(d, groupId, topic.name, partitionIndex);
      }
      return { partitionIndex, errorCode: ErrorCode.NONE };
    }),
  }));
  const response: OffsetDeleteResponse = { errorCode, throttleTimeMs: 0, topics };
  d.out.replies.push({ ticket, response });
}

/** Returns the subscribed topics of a consumer or streams group, or null for any other group. */
export function topicsReadBy({ hard }: Decision, groupId: string): ReadonlySet<string> | null {
  const consumerGroup = hard.consumerGroupById.get(groupId);
  if (consumerGroup !== undefined) return subscribedTopicNames(consumerGroup);
  const streamsGroup = hard.streamsGroupById.get(groupId);
  return streamsGroup === undefined ? null : streamsTopicNames(streamsGroup);
}

function validateOffsetDelete(group: ClassicGroup | undefined): ErrorCode {
  if (group === undefined) return ErrorCode.GROUP_ID_NOT_FOUND;
  // A group with the `consumer` protocol type need not be empty: the caller checks each topic against its
  // subscriptions.
  if (group.state === 'Empty' || usesConsumerProtocol(group)) return ErrorCode.NONE;
  return ErrorCode.NON_EMPTY_GROUP;
}

/** Emits tombstones for all committed and pending transactional offsets of a group. */
export function deleteAllOffsets(d: Decision, groupId: string): void {
  const stored = d.hard.offsetsByGroup.get(groupId);
  for (const [topic, byPartition] of stored ?? []) {
    for (const partition of byPartition.keys()) pushTombstone(d, groupId, topic, partition);
  }
  const seen: Set<string> = new Set();
  for (const { topic, partition } of pendingOffsetsOf(d.hard, groupId)) {
    const key = `${topic}:${partition}`;
    if (stored?.get(topic)?.has(partition) === true || seen.has(key)) continue;
    seen.add(key);
    pushTombstone(d, groupId, topic, partition);
  }
}
