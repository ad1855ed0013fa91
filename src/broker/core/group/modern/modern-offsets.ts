/**
 * Validates offset commits and fetches for consumer and streams groups (validateOffsetCommit and validateOffsetFetch in
 * Kafka's ConsumerGroup and StreamsGroup). A member needs a valid member epoch. A client that is not a member may
 * commit only while the group is empty. Share groups have no committed offsets.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  OffsetCommitCommand,
  OffsetCommitPartition,
  OffsetFetchCommand,
  TxnOffsetCommitCommand,
} from '../group-command.ts';
import type { Decision } from '../group-state.ts';
import type { MemberProgress, ModernGroupView } from './modern-hard.ts';

/** The first version of OffsetCommit that can return STALE_MEMBER_EPOCH. */
const FIRST_VERSION_WITH_STALE_EPOCH = 9;

/** A member of a consumer or streams group. `classic` is set for a member that uses the classic protocol. */
type CommittingMember = MemberProgress & { readonly classic?: object | null };

/** Returns the epoch in which a partition was assigned to one member, or undefined if the member does not own it. */
export type AssignmentEpochLookup = (
  topic: OffsetCommitCommand['topics'][number],
  partition: number,
) => number | undefined;

export function findModernCommitError<Member extends CommittingMember>(
  d: Decision,
  group: ModernGroupView<Member>,
  command: OffsetCommitCommand,
  epochsOf: (member: Member) => AssignmentEpochLookup,
): ErrorCode {
  const { generationIdOrMemberEpoch: memberEpoch, memberId, apiVersion, topics } = command;
  if (memberEpoch < 0 && group.memberById.size === 0) return ErrorCode.NONE;
  const member = group.memberById.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (!member.classic && apiVersion < FIRST_VERSION_WITH_STALE_EPOCH) {
    return ErrorCode.UNSUPPORTED_VERSION;
  }
  return mayCommit(d, member, memberEpoch, topics, epochsOf) ? ErrorCode.NONE : staleError(member);
}

/**
 * Validates a TxnOffsetCommit and returns its error code. A request with neither a member id nor a member epoch is
 * accepted, because its producer epoch is checked elsewhere.
 */
export function findModernTxnCommitError<Member extends CommittingMember>(
  d: Decision,
  group: ModernGroupView<Member>,
  command: TxnOffsetCommitCommand,
  epochsOf: (member: Member) => AssignmentEpochLookup,
): ErrorCode {
  const { generationId: memberEpoch, memberId, groupInstanceId, topics } = command;
  if (memberEpoch < 0 && group.memberById.size === 0) return ErrorCode.NONE;
  if (memberEpoch < 0 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
  const member = group.memberById.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return mayCommit(d, member, memberEpoch, topics, epochsOf) ? ErrorCode.NONE : staleError(member);
}

/**
 * Returns true if the member may commit these offsets with `memberEpoch`. Its current epoch is always valid. An older
 * epoch is valid if the member has owned every partition since that epoch or earlier (KIP-1251). Partitions whose
 * commit fails with another error are not checked.
 */
function mayCommit<Member extends CommittingMember>(
  d: Decision,
  member: Member,
  memberEpoch: number,
  topics: OffsetCommitCommand['topics'],
  epochsOf: (member: Member) => AssignmentEpochLookup,
): boolean {
  if (memberEpoch >= member.memberEpoch) return memberEpoch === member.memberEpoch;
  const epochOf = epochsOf(member);
  return topics.every((topic) =>
    topic.partitions.every(
      (partition) =>
        partition.errorCode !== ErrorCode.NONE ||
        hasLongMetadata(d, partition) ||
        (epochOf(topic, partition.partitionIndex) ?? Infinity) <= memberEpoch,
    ),
  );
}

function staleError(member: CommittingMember): ErrorCode {
  return member.classic ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH;
}

export function hasLongMetadata(
  { soft }: Decision,
  { committedMetadata }: OffsetCommitPartition,
): boolean {
  return (committedMetadata ?? '').length > soft.config.offsetMetadataMaxBytes;
}

export function findModernFetchError(
  group: ModernGroupView<CommittingMember>,
  { memberId, memberEpoch }: OffsetFetchCommand,
): ErrorCode {
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
  const member = memberId === null ? undefined : group.memberById.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return memberEpoch === member.memberEpoch ? ErrorCode.NONE : staleError(member);
}
