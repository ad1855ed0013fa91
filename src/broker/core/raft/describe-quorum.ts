/** Read-only queries about the quorum: its leader, its voters, and the progress of each replica. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  DescribeQuorumResponseNode,
  DescribeQuorumResponsePartitionData,
  DescribeQuorumResponseReplicaState,
} from '../../../protocol/generated/describe-quorum.ts';
import {
  currentVoters,
  isVoter,
  knownLeaderEndpoints,
  knownLeaderId,
  localKey,
  type Raft,
  type ReplicaState,
} from './raft-state.ts';
import { isActiveObserver } from './replicas.ts';
import { lastVoterSet, voterSetBefore } from './voters/voter-history.ts';
import { hasVotersInLog, type VoterEndpoint, type VoterSet } from './voters/voter-set.ts';

export type LeaderAndEpoch = {
  /** The leader's node id, or -1 if it is unknown. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly endpoints: readonly VoterEndpoint[];
};

/** Returns the current leader and epoch. A leader that has resigned is reported as unknown. */
export function leaderOf(raft: Raft): LeaderAndEpoch {
  const leaderId = raft.role.kind === 'resigned' ? -1 : knownLeaderId(raft);
  const endpoints = leaderId === -1 ? [] : knownLeaderEndpoints(raft);
  return { leaderId, leaderEpoch: raft.quorumEpoch, endpoints };
}

/** Returns the epoch in which this node leads and may propose records, or -1 if it is not the leader. */
export function leaderEpochOf(raft: Raft): number {
  return raft.role.kind === 'leader' ? raft.quorumEpoch : -1;
}

/** Returns the voter set in effect just before `endOffset`, for the header of a snapshot that ends there. */
export function votersBefore(raft: Raft, endOffset: number): VoterSet {
  return voterSetBefore(raft.voterHistory, endOffset);
}

/** The status of this replica, in the terms of Kafka's raft-metrics. */
export type QuorumStatus = {
  /**
   * The replica's state: `leader`, `candidate`, `prospective`, `prospective-voted`, `unattached`, `unattached-voted`,
   * `follower` or `observer`.
   */
  readonly state: string;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The node that this replica voted for in this epoch, or -1 if it has not voted. */
  readonly votedId: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  readonly logEndEpoch: number;
  readonly voterCount: number;
  /** Values that only the leader knows, or null if this replica is not the leader. */
  readonly led: { readonly observerCount: number; readonly hasVoterChange: boolean } | null;
  /** True if static voters are configured but ignored, because the log defines the voters (`kraft.version` 1). */
  readonly ignoresStaticVoters: boolean;
};

export function quorumStatusOf(raft: Raft): QuorumStatus {
  const { role, votedKey, log, options } = raft;
  const { kraftVersion, offset, voters } = lastVoterSet(raft.voterHistory);
  const isDynamic = hasVotersInLog(kraftVersion);
  return {
    state: stateNameOf(raft),
    leaderId: leaderOf(raft).leaderId,
    leaderEpoch: raft.quorumEpoch,
    votedId: role.kind === 'leader' ? options.nodeId : (votedKey?.id ?? -1),
    highWatermark: raft.highWatermark,
    logEndOffset: log.endOffset,
    logEndEpoch: log.lastEpoch,
    voterCount: voters.length,
    led:
      role.kind !== 'leader'
        ? null
        : {
            observerCount: role.observerStates.size,
            hasVoterChange: isDynamic && offset >= Math.max(0, role.highWatermark),
          },
    ignoresStaticVoters: isDynamic && options.staticVoters.length > 0,
  };
}

function stateNameOf(raft: Raft): string {
  const { kind } = raft.role;
  switch (kind) {
    case 'follower':
      return isVoter(raft) ? 'follower' : 'observer';
    case 'prospective':
    case 'unattached':
      return raft.votedKey === null ? kind : `${kind}-voted`;
    case 'resigned':
      return 'unattached';
    default:
      return kind;
  }
}

export type QuorumDescription = {
  readonly partition: DescribeQuorumResponsePartitionData;
  readonly nodes: DescribeQuorumResponseNode[];
};

/** Builds the DescribeQuorum result. A replica that is not the leader returns NOT_LEADER_OR_FOLLOWER. */
export function describeQuorum(raft: Raft, nowMs: number, wallMs: number): QuorumDescription {
  const { role } = raft;
  const partition: DescribeQuorumResponsePartitionData = {
    partitionIndex: 0,
    errorCode: ErrorCode.NONE,
    errorMessage: '',
    leaderId: knownLeaderId(raft),
    leaderEpoch: raft.quorumEpoch,
    highWatermark: -1,
    currentVoters: [],
    observers: [],
  };
  if (role.kind !== 'leader') {
    const errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return { partition: { ...partition, errorCode }, nodes: [] };
  }
  const toWallMs = (atMs: number): number => (atMs < 0 ? -1 : wallMs - (nowMs - atMs));
  const print = (state: ReplicaState): DescribeQuorumResponseReplicaState => {
    const { key } = state;
    const isOwn = key.id === raft.options.nodeId && key.directoryId === localKey(raft).directoryId;
    return {
      replicaId: key.id,
      replicaDirectoryId: key.directoryId,
      logEndOffset: isOwn ? raft.log.endOffset : state.endOffset,
      lastFetchTimestamp: isOwn ? wallMs : toWallMs(state.lastFetchAtMs),
      lastCaughtUpTimestamp: isOwn ? wallMs : toWallMs(state.lastCaughtUpAtMs),
    };
  };
  // Take each voter's directory id from the voter set. With static voters it is the zero UUID, even for the leader.
  const voters = currentVoters(raft).map(({ voterId, voterDirectoryId }) => ({
    ...print(role.voterStates.get(voterId)!),
    replicaDirectoryId: voterDirectoryId,
  }));
  const nodes = currentVoters(raft).map(({ voterId, endpoints }) => ({
    nodeId: voterId,
    listeners: endpoints.map((endpoint) => ({ ...endpoint })),
  }));
  return {
    partition: {
      ...partition,
      highWatermark: role.highWatermark,
      currentVoters: voters,
      observers: [...role.observerStates.values()]
        .filter((state) => isActiveObserver(raft, state, nowMs))
        .map(print),
    },
    nodes,
  };
}

/** Returns when a voter or observer last fetched from this leader, or -1 if it has not or this replica is not the leader. */
export function lastFetchAtMsOf({ role }: Raft, nodeId: number): number {
  if (role.kind !== 'leader') return -1;
  const states = [...role.voterStates.values(), ...role.observerStates.values()];
  return Math.max(
    -1,
    ...states.filter(({ key }) => key.id === nodeId).map((it) => it.lastFetchAtMs),
  );
}
