/**
 * Validates offset commits and fetches for a streams group (StreamsGroup.validateOffsetCommit, validateOffsetFetch). A
 * member needs a valid member epoch. A client that is not a member may commit only while the group is empty.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { hasLongMetadata } from '../consumer/consumer-offsets.ts';
import type {
  OffsetCommitCommand,
  OffsetFetchCommand,
  TxnOffsetCommitCommand,
} from '../group-command.ts';
import type { Decision } from '../group-state.ts';
import type { StreamsGroupView, StreamsMember } from './streams-hard.ts';

/** The first version of OffsetCommit that can return STALE_MEMBER_EPOCH. */
const FIRST_VERSION_WITH_STALE_EPOCH = 9;

export function findStreamsCommitError(
  d: Decision,
  group: StreamsGroupView,
  command: OffsetCommitCommand,
): ErrorCode {
  const { generationIdOrMemberEpoch: memberEpoch, memberId, apiVersion, topics } = command;
  if (memberEpoch < 0 && group.memberById.size === 0) return ErrorCode.NONE;
  const member = group.memberById.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (apiVersion < FIRST_VERSION_WITH_STALE_EPOCH) return ErrorCode.UNSUPPORTED_VERSION;
  const mayCommit = isValidCommitEpoch(d, group, member, memberEpoch, topics);
  return mayCommit ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH;
}

/** Validates a TxnOffsetCommit. A stale member epoch returns ILLEGAL_GENERATION, the error that producers expect. */
export function findStreamsTxnCommitError(
  d: Decision,
  group: StreamsGroupView,
  command: TxnOffsetCommitCommand,
): ErrorCode {
  const { generationId: memberEpoch, memberId, groupInstanceId, topics } = command;
  if (memberEpoch < 0 && group.memberById.size === 0) return ErrorCode.NONE;
  if (memberEpoch < 0 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
  const member = group.memberById.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  const mayCommit = isValidCommitEpoch(d, group, member, memberEpoch, topics);
  return mayCommit ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
}

/**
 * Returns true if the member may commit with this epoch. An older epoch is valid for tasks that were assigned to the
 * member in that epoch or earlier (KIP-1251).
 */
function isValidCommitEpoch(
  d: Decision,
  group: StreamsGroupView,
  member: StreamsMember,
  memberEpoch: number,
  topics: OffsetCommitCommand['topics'],
): boolean {
  if (memberEpoch >= member.memberEpoch) return memberEpoch === member.memberEpoch;
  const subtopologyByTopic = sourceTopics(group);
  return topics.every(({ name, partitions }) => {
    const subtopologyId = subtopologyByTopic.get(name) ?? '';
    const epochs = [member.assigned, member.pendingRevocation].map((it) =>
      it.active.get(subtopologyId),
    );
    return partitions.every((partition) => {
      // Skip the epoch check for a partition whose commit fails anyway, with its own error or with oversized metadata.
      if (partition.errorCode !== ErrorCode.NONE || hasLongMetadata(d, partition)) return true;
      const { partitionIndex: task } = partition;
      return (epochs[0]?.get(task) ?? epochs[1]?.get(task) ?? Infinity) <= memberEpoch;
    });
  });
}

/** Maps each source topic to the id of the subtopology that reads it. */
function sourceTopics({ topology }: StreamsGroupView): ReadonlyMap<string, string> {
  const subtopologyByTopic: Map<string, string> = new Map();
  for (const subtopology of topology?.subtopologies ?? []) {
    const { subtopologyId, repartitionSourceTopics } = subtopology;
    for (const topic of subtopology.sourceTopics) subtopologyByTopic.set(topic, subtopologyId);
    for (const { name } of repartitionSourceTopics) subtopologyByTopic.set(name, subtopologyId);
  }
  return subtopologyByTopic;
}

/** Returns the source topics of the group, or none if the group is empty. */
export function streamsTopicNames(group: StreamsGroupView): ReadonlySet<string> {
  return new Set(group.memberById.size === 0 ? [] : sourceTopics(group).keys());
}

export function findStreamsFetchError(
  group: StreamsGroupView,
  { memberId, memberEpoch }: OffsetFetchCommand,
): ErrorCode {
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
  const member = memberId === null ? undefined : group.memberById.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return memberEpoch === member.memberEpoch ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH;
}
