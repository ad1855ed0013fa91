/**
 * Processes the leader id and epoch that requests and responses carry (KafkaRaftClient.maybeTransition and
 * maybeHandleCommonResponse). Other nodes are not trusted: a claim that contradicts what this node knows about its
 * epoch is logged and ignored.
 */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import { endpointsOfVoter } from './peers.ts';
import type { RaftEffect } from './raft-command.ts';
import type { NodeEndpoint } from './raft-message.ts';
import { currentVoters, knownLeaderEndpoints, knownLeaderId, type Raft } from './raft-state.ts';
import type { LeaderFields } from './responses.ts';
import { becomeFollower, becomeUnattached } from './transitions.ts';
import { findVoter, type VoterEndpoint } from './voters/voter-set.ts';

/** Returns false if the given leader contradicts what this node knows about the epoch. */
export function isConsistentLeader(raft: Raft, quorumEpoch: number, leaderId: number): boolean {
  if (quorumEpoch !== raft.quorumEpoch || leaderId === -1) {
    return leaderId !== raft.options.nodeId || quorumEpoch <= raft.quorumEpoch;
  }
  const known = knownLeaderId(raft);
  if (leaderId === raft.options.nodeId) return known === leaderId;
  // A replica with an empty log may have learned its leader from a node of another history.
  if (raft.log.endOffset === 0 && known !== raft.options.nodeId) return true;
  return known === -1 || known === leaderId;
}

/** Returns the leader's endpoints: `given` if there are any, otherwise those in the current voter set. */
export function endpointsOfLeader(
  raft: Raft,
  leaderId: number,
  given: readonly VoterEndpoint[],
): readonly VoterEndpoint[] {
  if (given.length > 0 || leaderId === -1) return given;
  const leader = findVoter(currentVoters(raft), leaderId);
  return leader === undefined ? [] : endpointsOfVoter(raft, leader);
}

/**
 * Applies a leader id and epoch that another node reported. This replica becomes a follower if the leader is new and
 * its endpoints are known. It becomes unattached if the epoch is newer but the leader or its endpoints are unknown.
 */
export function applyReportedLeader(
  raft: Raft,
  quorumEpoch: number,
  leaderId: number,
  given: readonly VoterEndpoint[],
  nowMs: number,
  out: RaftEffect[],
): void {
  if (quorumEpoch < raft.quorumEpoch || leaderId === raft.options.nodeId) return;
  const endpoints = endpointsOfLeader(raft, leaderId, given);
  if (quorumEpoch > raft.quorumEpoch) {
    if (leaderId !== -1 && endpoints.length > 0) {
      becomeFollower(raft, quorumEpoch, leaderId, endpoints, nowMs, out);
    } else {
      becomeUnattached(raft, quorumEpoch, leaderId, nowMs, out);
    }
    return;
  }
  if (leaderId === -1 || endpoints.length === 0) return;
  const isKnown = knownLeaderId(raft) === leaderId;
  if (isKnown && endpoints.length <= knownLeaderEndpoints(raft).length) return;
  becomeFollower(raft, quorumEpoch, leaderId, endpoints, nowMs, out);
}

/**
 * The result of `handleCommonResponse`. `'handled'`: the response needs no further processing. `'failed'`: the request
 * failed, and the caller should back off. `'use'`: the response is successful and current, and the caller must process
 * it.
 */
export type CommonOutcome = 'handled' | 'failed' | 'use';

export function handleCommonResponse(
  raft: Raft,
  response: LeaderFields,
  nowMs: number,
  out: RaftEffect[],
): CommonOutcome {
  const { errorCode, leaderEpoch } = response;
  const leaderId = Math.max(-1, response.leaderId);
  const { listenerName } = raft.options;
  // A response with a top-level error has no leader epoch to learn from, so the request has simply failed.
  if (errorCode !== ErrorCode.NONE && leaderEpoch < 0) return 'failed';
  if (errorCode === ErrorCode.BROKER_NOT_AVAILABLE) return 'failed';
  if (leaderEpoch < raft.quorumEpoch || errorCode === ErrorCode.UNKNOWN_LEADER_EPOCH) {
    return 'handled';
  }
  if (!isConsistentLeader(raft, leaderEpoch, leaderId)) {
    const message = `ignored a response with inconsistent leader ${leaderId} for epoch ${leaderEpoch}`;
    out.push({ kind: 'note', message });
    // An empty replica can pass on a leader of another history. Only a new epoch lets the voters agree again.
    if (raft.role.kind === 'prospective' && raft.log.endOffset > 0) {
      becomeUnattached(raft, raft.quorumEpoch + 1, -1, nowMs, out);
    }
    return 'failed';
  }
  const given = endpointsFromNodes(response.nodeEndpoints, leaderId, listenerName);
  const epochBefore = raft.quorumEpoch;
  applyReportedLeader(raft, leaderEpoch, leaderId, given, nowMs, out);
  if (leaderEpoch > epochBefore) return 'handled';
  if (
    errorCode === ErrorCode.FENCED_LEADER_EPOCH ||
    errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER
  ) {
    return 'handled';
  }
  if (errorCode === ErrorCode.INVALID_VOTER_KEY) {
    // The voter's directory id differs from the one in the voter set. The error will recur, so retry with a backoff.
    out.push({ kind: 'note', message: 'the directory id of a voter does not match the voter set' });
    return 'failed';
  }
  return errorCode === ErrorCode.NONE ? 'use' : 'failed';
}

function endpointsFromNodes(
  nodes: readonly NodeEndpoint[],
  leaderId: number,
  listenerName: string,
): VoterEndpoint[] {
  const node = nodes.find(({ nodeId }) => nodeId === leaderId);
  return node === undefined ? [] : [{ name: listenerName, host: node.host, port: node.port }];
}
