/**
 * Validates offset commits and fetches for a consumer group (ConsumerGroup.validateOffsetCommit, validateOffsetFetch).
 * A member needs a valid member epoch. A client that is not a member may commit only while the group is empty.
 */
import { type Uuid, ZERO_UUID } from '../../../../base/uuid.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  OffsetCommitCommand,
  OffsetCommitPartition,
  OffsetFetchCommand,
  TxnOffsetCommitCommand,
} from '../group-command.ts';
import type { Decision } from '../group-state.ts';
import type { ConsumerGroupView, ConsumerMember } from './consumer-hard.ts';

/** The first version of OffsetCommit that can return STALE_MEMBER_EPOCH. */
const FIRST_VERSION_WITH_STALE_EPOCH = 9;

export function findConsumerCommitError(
  d: Decision,
  group: ConsumerGroupView,
  command: OffsetCommitCommand,
): ErrorCode {
  const { generationIdOrMemberEpoch: memberEpoch, memberId, apiVersion } = command;
  if (memberEpoch < 0 && group.memberById.size === 0) return ErrorCode.NONE;
  const member = group.memberById.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (member.classic === null && apiVersion < FIRST_VERSION_WITH_STALE_EPOCH) {
    return ErrorCode.UNSUPPORTED_VERSION;
  }
  return mayCommit(d, member, memberEpoch, command.topics) ? ErrorCode.NONE : staleError(member);
}

/**
 * Validates a TxnOffsetCommit and returns its error code. A request with neither a member id nor a member epoch is
 * accepted, because its producer epoch is checked elsewhere. A stale member epoch returns ILLEGAL_GENERATION, the error
 * that producers expect.
 */
export function findConsumerTxnCommitError(
  d: Decision,
  group: ConsumerGroupView,
  command: TxnOffsetCommitCommand,
): ErrorCode {
  const { generationId: memberEpoch, memberId, groupInstanceId } = command;
  if (memberEpoch < 0 && group.memberById.size === 0) return ErrorCode.NONE;
  if (memberEpoch < 0 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
  const member = group.memberById.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  const topics = command.topics.map((topic) => ({ ...topic, topicId: ZERO_UUID }));
  return mayCommit(d, member, memberEpoch, topics) ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
}

/**
 * Returns true if the member may commit these offsets with `memberEpoch`. Its current epoch is always valid. An older
 * epoch is valid if the member has owned every partition since that epoch or earlier (KIP-1251). Partitions whose
 * commit fails with another error are not checked.
 */
function mayCommit(
  d: Decision,
  member: ConsumerMember,
  memberEpoch: number,
  topics: OffsetCommitCommand['topics'],
): boolean {
  if (memberEpoch >= member.memberEpoch) return memberEpoch === member.memberEpoch;
  return topics.every(({ name, topicId, partitions }) => {
    const id = topicId === ZERO_UUID ? d.soft.cluster.findTopicByName(name)?.topicId : topicId;
    return partitions.every(
      (partition) =>
        partition.errorCode !== ErrorCode.NONE ||
        hasLongMetadata(d, partition) ||
        epochOf(member, id, partition.partitionIndex) <= memberEpoch,
    );
  });
}

function staleError(member: ConsumerMember): ErrorCode {
  return member.classic === null ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.ILLEGAL_GENERATION;
}

export function hasLongMetadata(
  { soft }: Decision,
  { committedMetadata }: OffsetCommitPartition,
): boolean {
  return (committedMetadata ?? '').length > soft.config.offsetMetadataMaxBytes;
}

/** Returns the epoch in which the partition was assigned to the member, or `Infinity` if the member does not own it. */
function epochOf(member: ConsumerMember, topicId: Uuid | undefined, partition: number): number {
  if (topicId === undefined) return Infinity;
  return (
    member.assigned.get(topicId)?.get(partition) ??
    member.pendingRevocation.get(topicId)?.get(partition) ??
    Infinity
  );
}

export function findConsumerFetchError(
  group: ConsumerGroupView,
  command: OffsetFetchCommand,
): ErrorCode {
  const { memberId, memberEpoch } = command;
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
  const member = memberId === null ? undefined : group.memberById.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return memberEpoch === member.memberEpoch ? ErrorCode.NONE : staleError(member);
}
