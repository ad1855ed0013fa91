/**
 * The election state that a replica must persist: its epoch, and its vote in that epoch. It is stored in the
 * `quorum-state` file (FileQuorumStateStore) as the JSON of QuorumStateData. The data version equals `kraft.version`, 0
 * or 1. `origin`, `joinState` and `lost` are Odradek's own keys, which Apache Kafka ignores.
 */

import { isUuid, type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import type { Origin } from './history/replica-stamp.ts';
import { hasVotersInLog } from './voters/voter-set.ts';

/**
 * The progress of a controller that started with an empty disk. `catchingUp`: it may be a voter that has lost its log
 * (`empty-voter.ts`). `new` and `replacing`: it is not a voter, but its node id may be (`voter-replacement.ts`).
 */
export type JoinState = (typeof JOIN_STATES)[number];
const JOIN_STATES = ['catchingUp', 'new', 'replacing'] as const;

export type ElectionState = {
  /** The leader of the epoch, or -1 if this node knows of none. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The node that this node voted for in the epoch, or -1 if it has not voted. */
  readonly votedId: number;
  /** The directory id of the node voted for. It is the zero UUID if unknown, which is always the case in version 0. */
  readonly votedDirectoryId: Uuid;
  /** The committed origin of the metadata history, once it is known. */
  readonly origin?: Origin | undefined;
  readonly joinState?: JoinState | undefined;
  /** What a replica that is catching up has lost to a damaged file. With `votes`, its log counts as complete. */
  readonly lost?: 'records' | 'votes' | undefined;
};

export const NO_ELECTION: ElectionState = {
  leaderId: -1,
  leaderEpoch: 0,
  votedId: -1,
  votedDirectoryId: ZERO_UUID,
};

/** Parses a `quorum-state` file. Returns null if it is not valid data of version 0 or 1. */
export function decodeElectionState(text: string): ElectionState | null {
  let json: Record<string, unknown> | null;
  try {
    json = JSON.parse(text) as Record<string, unknown> | null;
  } catch {
    return null;
  }
  if (json === null) return null;
  const {
    leaderId,
    leaderEpoch,
    votedId,
    votedDirectoryId = ZERO_UUID,
    origin,
    joinState,
    lost,
  } = json as Partial<ElectionState>;
  if (json['data_version'] !== 0 && json['data_version'] !== 1) return null;
  if (!isInt(leaderId) || !isInt(leaderEpoch) || !isInt(votedId)) return null;
  if (origin !== undefined && !(isInt(origin?.epoch) && isInt(origin.timestampMs))) return null;
  if (joinState !== undefined && !JOIN_STATES.includes(joinState)) return null;
  if (lost !== undefined && lost !== 'records' && lost !== 'votes') return null;
  const isDirectory = typeof votedDirectoryId === 'string' && isUuid(votedDirectoryId);
  return isDirectory
    ? { leaderId, leaderEpoch, votedId, votedDirectoryId, origin, joinState, lost }
    : null;
}

function isInt(value: unknown): value is number {
  return Number.isInteger(value);
}

/** Returns the content of a `quorum-state` file. `voterIds` is written only in version 0. */
export function encodeElectionState(
  state: ElectionState,
  kraftVersion: number,
  voterIds: readonly number[],
): string {
  const { leaderId, leaderEpoch, votedId, votedDirectoryId, origin, joinState, lost } = state;
  const own = { origin, joinState, lost };
  const currentVoters = voterIds.map((voterId) => ({ voterId }));
  return JSON.stringify(
    hasVotersInLog(kraftVersion)
      ? { leaderId, leaderEpoch, votedId, votedDirectoryId, data_version: 1, ...own }
      : // `clusterId` and `appliedOffset` are obsolete fields that are no longer filled in or read.
        {
          clusterId: '',
          leaderId,
          leaderEpoch,
          votedId,
          appliedOffset: 0,
          currentVoters,
          data_version: 0,
          ...own,
        },
  );
}
