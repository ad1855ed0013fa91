/** Finds the voters that do not count towards the quorum's majority, from the leader's DescribeQuorum result. */
import { ZERO_UUID } from '../../../base/uuid.ts';
import type { NodeFinding, QuorumFacts } from './node-facts.ts';

/** A healthy voter fetches at least every 500 ms. */
export const VOTER_SILENCE_MS = 5000;

export type VoterFinding = NodeFinding & { readonly nodeId: number };

/** The sentences contain no durations, so the leader logs each once, and they are the same from every source. */
export function voterFindings({ currentVoters, observers }: QuorumFacts): VoterFinding[] {
  // The leader lists itself with its current time, so the caller's clock does not matter.
  const nowMs = Math.max(...[...currentVoters, ...observers].map((it) => it.lastFetchTimestamp));
  // DescribeQuorum version 0 has no fetch times, so it says nothing about the voters.
  if (nowMs < 0) return [];
  const isFetching = (lastFetchMs: number): boolean =>
    lastFetchMs >= 0 && nowMs - lastFetchMs < VOTER_SILENCE_MS;
  return currentVoters.flatMap((voter): VoterFinding[] => {
    const { replicaId: nodeId, replicaDirectoryId: directoryId } = voter;
    const successor = observers.find(
      (it) =>
        it.replicaId === nodeId &&
        it.lastFetchTimestamp > voter.lastFetchTimestamp &&
        isFetching(it.lastFetchTimestamp),
    );
    const problem = `voter ${nodeId} does not count towards the quorum's majority`;
    if (successor !== undefined && directoryId !== ZERO_UUID) {
      const sentence =
        `${problem}: its disk was replaced, so it is an observer with directory id ${successor.replicaDirectoryId}; ` +
        `if this lasts, run odradek quorum remove-voter with directory id ${directoryId}, and then add-voter`;
      return [{ nodeId, cause: 'notVoter', sentence }];
    }
    if (isFetching(voter.lastFetchTimestamp)) return [];
    const sentence = `${problem}: it does not fetch the metadata log; start the node, or check the network`;
    return [{ nodeId, cause: 'voterMissing', sentence }];
  });
}
