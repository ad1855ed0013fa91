/**
 * The voters of the metadata quorum, as defined by the latest KRaftVersion and Voters control records in the snapshot
 * and the log (KIP-853). With `kraft.version` 0 there are no such records, and `controller.quorum.voters` defines the
 * voters.
 */
import { type Uuid, ZERO_UUID } from '../../../../base/uuid.ts';
import type { VotersRecord } from '../../../../protocol/generated/control-records.ts';

export type VoterEndpoint = { readonly name: string; readonly host: string; readonly port: number };

export type Voter = {
  readonly voterId: number;
  readonly voterDirectoryId: Uuid;
  readonly endpoints: readonly VoterEndpoint[];
  readonly kRaftVersionFeature: {
    readonly minSupportedVersion: number;
    readonly maxSupportedVersion: number;
  };
};

/**
 * Identifies a replica by node id and directory id, so a node with a replaced disk is a different replica.
 * `directoryId` is the zero UUID if it is unknown.
 */
export type ReplicaKey = { readonly id: number; readonly directoryId: Uuid };

export type VoterSet = {
  readonly kraftVersion: number;
  readonly voters: readonly Voter[];
  /**
   * The offset at which the log or a snapshot defines this set, or -1 if it is static or only in the bootstrap
   * snapshot.
   */
  readonly offset: number;
};

/** The range of `kraft.version` that this node supports. */
export const SUPPORTED_KRAFT_VERSIONS: Voter['kRaftVersionFeature'] = {
  minSupportedVersion: 0,
  maxSupportedVersion: 1,
};
/** The range of `kraft.version` assumed for a voter that has not reported which versions it supports. */
export const DEFAULT_KRAFT_VERSIONS: Voter['kRaftVersionFeature'] = {
  minSupportedVersion: 0,
  maxSupportedVersion: 0,
};

/** Returns true if the voters are stored in the log and can change (KRaftVersion.isReconfigSupported). */
export function hasVotersInLog(kraftVersion: number): boolean {
  return kraftVersion > 0;
}

export function votersFromRecord(record: VotersRecord): Voter[] {
  return record.voters.map((voter) => ({ ...voter }));
}

export function votersRecord(voters: readonly Voter[]): VotersRecord {
  return {
    version: 0,
    voters: voters.map((voter) => ({
      voterId: voter.voterId,
      voterDirectoryId: voter.voterDirectoryId,
      endpoints: voter.endpoints.map((endpoint) => ({ ...endpoint })),
      kRaftVersionFeature: { ...voter.kRaftVersionFeature },
    })),
  };
}

export function findVoter(voters: readonly Voter[], voterId: number): Voter | undefined {
  return voters.find((voter) => voter.voterId === voterId);
}

/**
 * Returns true if the replica is a voter. A voter without a directory id (`kraft.version` 0) matches by node id alone.
 */
export function isVoterIn(voters: readonly Voter[], replica: ReplicaKey): boolean {
  const voter = findVoter(voters, replica.id);
  if (voter === undefined) return false;
  return voter.voterDirectoryId === ZERO_UUID || voter.voterDirectoryId === replica.directoryId;
}

/** Returns the voters with `voter` added or replaced, sorted by id so that every replica writes the same record. */
export function withVoter(voters: readonly Voter[], voter: Voter): Voter[] {
  const others = voters.filter(({ voterId }) => voterId !== voter.voterId);
  return [...others, voter].sort((a, b) => a.voterId - b.voterId);
}

export function withoutVoter(voters: readonly Voter[], voterId: number): Voter[] {
  return voters.filter((voter) => voter.voterId !== voterId);
}

export function endpointNamed(
  endpoints: readonly VoterEndpoint[],
  listenerName: string,
): VoterEndpoint | undefined {
  return endpoints.find(({ name }) => name === listenerName);
}

/** Returns true if both have the same id, directory id, supported versions and endpoints. */
export function isSameVoter(a: Voter, b: Voter): boolean {
  return (
    a.voterId === b.voterId &&
    a.voterDirectoryId === b.voterDirectoryId &&
    a.kRaftVersionFeature.minSupportedVersion === b.kRaftVersionFeature.minSupportedVersion &&
    a.kRaftVersionFeature.maxSupportedVersion === b.kRaftVersionFeature.maxSupportedVersion &&
    a.endpoints.length === b.endpoints.length &&
    a.endpoints.every((endpoint) => {
      const other = endpointNamed(b.endpoints, endpoint.name);
      return other !== undefined && other.host === endpoint.host && other.port === endpoint.port;
    })
  );
}

export function printReplica(replica: ReplicaKey): string {
  return replica.directoryId === ZERO_UUID
    ? `${replica.id}`
    : `${replica.id}@${replica.directoryId}`;
}
