/** Committed offsets, and the calls that list, describe and delete groups of every kind. */
import { OLDER_KAFKA } from '../setups.ts';
import { anyGroup, groupOf, instanceId, memberEpoch, memberId } from './members.ts';
import type { Operation, Script } from './script.ts';

type Committer = {
  groupId: string;
  generationIdOrMemberEpoch: string | number;
  memberId: string;
  groupInstanceId?: string | null;
};

type Commit = {
  name: string;
  topicId: string;
  partitions: {
    partitionIndex: number;
    committedOffset: number;
    committedLeaderEpoch: number;
    committedMetadata: string | { repeat: number } | null;
  }[];
};

/** The members that commit in each profile. Null is a client outside the group. */
const COMMITTERS: Record<string, readonly (string | null)[]> = {
  classic: ['M0', 'M0', 'M1', null],
  consumer: ['C0', 'C0', 'C1', null],
  patterns: ['C0', 'C0', 'C1', null],
  streams: ['X0', 'X1', null],
  transactions: [null, null, null, 'M0', 'C0'],
};

/** One more than `offset.metadata.max.bytes`. */
const OVERSIZED_METADATA = { repeat: 4097 };

export function committer(s: Script): Committer {
  const member = s.pick(...(COMMITTERS[s.profile] ?? ['M0', 'C0', null, null]));
  const drawn = member === null ? s.group() : groupOf(s, member);
  // A commit creates the group without a name, which all sequences would share.
  const groupId = drawn === '' && !s.setup.isExclusive ? '~h' : drawn;
  if (member === null) return { groupId, generationIdOrMemberEpoch: -1, memberId: '' };
  return {
    groupId,
    generationIdOrMemberEpoch: memberEpoch(s, member),
    memberId: memberId(s, member),
    groupInstanceId: instanceId(s, member),
  };
}

export function commits(s: Script): Commit[] {
  return s.some(() => ({
    ...s.named(),
    partitions: s.some(() => ({
      partitionIndex: s.partition(),
      committedOffset: s.offset(),
      committedLeaderEpoch: s.leaderEpoch(),
      committedMetadata: s.sometimes('', null, 'note', 'note', s.mostly('x', OVERSIZED_METADATA)),
    })),
  }));
}

function fetchOffsets(s: Script): void {
  const v = s.version('OffsetFetch');
  const topics = () =>
    v >= 2 && s.chance(0.35)
      ? null
      : s.some(() => ({ ...s.named(), partitionIndexes: s.partitions() }));
  const groups = s.some(() => {
    const { groupId, memberId, generationIdOrMemberEpoch: memberEpoch } = committer(s);
    return {
      groupId,
      ...(memberId !== '' && s.chance(0.5) && { memberId, memberEpoch }),
      topics: topics(),
    };
  });
  // Kafka 3.9 does not respond to a request without groups.
  if (groups.length === 0 && s.setup.release === OLDER_KAFKA) return;
  s.add(
    'OffsetFetch',
    { groupId: s.group(), topics: topics(), groups, requireStable: s.chance(0.5) },
    { v },
  );
}

function statesFilter(s: Script): readonly string[] {
  const usual = s.pick(
    ['Stable'],
    ['stable', 'EMPTY'],
    ['Reconciling', 'PreparingRebalance'],
    ['NotReady'],
  );
  return s.sometimes([], usual, s.pick(['nonsense'], [' Empty '], ['not_ready']));
}

export const OFFSET_OPERATIONS: Record<string, Operation> = {
  OffsetCommit: (s) =>
    s.add('OffsetCommit', {
      ...committer(s),
      retentionTimeMs: s.sometimes(-1, 86_400_000),
      topics: commits(s),
    }),
  OffsetFetch: fetchOffsets,
  OffsetDelete: (s) =>
    s.add('OffsetDelete', {
      groupId: anyGroup(s),
      topics: s.some(() => ({
        name: s.topic(),
        partitions: s.some(() => ({ partitionIndex: s.partition() })),
      })),
    }),
  DescribeGroups: (s) =>
    s.add('DescribeGroups', {
      groups: s.some(() => anyGroup(s)),
      includeAuthorizedOperations: s.chance(0.3),
    }),
  ListGroups: (s) =>
    s.add('ListGroups', {
      statesFilter: statesFilter(s),
      typesFilter: s.sometimes([], ['classic'], ['Consumer'], ['share', 'streams'], ['nonsense']),
    }),
  DeleteGroups: (s) => s.add('DeleteGroups', { groupsNames: s.some(() => anyGroup(s)) }),
};
