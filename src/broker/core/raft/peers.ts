/**
 * Tracks requests to other nodes (RequestManager): at most one in flight per node, with a backoff after a failure. A
 * response that is no longer expected, for example after a role change, is ignored.
 *
 * The node ids of bootstrap servers are unknown, so they get the placeholder ids -2, -3, and so on.
 */
import { assert } from '../../../base/assert.ts';
import type { RaftEffect } from './raft-command.ts';
import type { RaftRequest } from './raft-message.ts';
import { currentVoters, type Peer, type Raft } from './raft-state.ts';
import { endpointNamed, findVoter, type Voter, type VoterEndpoint } from './voters/voter-set.ts';

export type Destination = { readonly nodeId: number; readonly host: string; readonly port: number };

/**
 * Returns the endpoints at which this node reaches a voter. A voter that has moved updates its endpoints in the log, but
 * that needs a leader, so only the configuration can connect voters that have all moved.
 */
export function endpointsOfVoter({ options }: Raft, voter: Voter): readonly VoterEndpoint[] {
  if (options.usesStaticEndpoints !== true) return voter.endpoints;
  return (findVoter(options.staticVoters, voter.voterId) ?? voter).endpoints;
}

/** Returns the voter's address on the controller listener, or null if it has no endpoint for that listener. */
export function destinationOf(raft: Raft, voter: Voter): Destination | null {
  return destinationAt(raft, voter.voterId, endpointsOfVoter(raft, voter));
}

export function destinationAt(
  raft: Raft,
  nodeId: number,
  endpoints: readonly VoterEndpoint[],
): Destination | null {
  const endpoint = endpointNamed(endpoints, raft.options.listenerName);
  return endpoint === undefined ? null : { nodeId, host: endpoint.host, port: endpoint.port };
}

function bootstrapNodeId(index: number): number {
  return -2 - index;
}

function peerOf(raft: Raft, nodeId: number): Peer {
  let peer = raft.peers.get(nodeId);
  if (peer === undefined) {
    peer = { correlationId: -1, sentAtMs: 0, request: null, backoffEndMs: 0 };
    raft.peers.set(nodeId, peer);
  }
  return peer;
}

/** Returns the earliest time at which the next request may be sent to the node, which is never before `nowMs`. */
export function readyAtMs(raft: Raft, nodeId: number, nowMs: number): number {
  const peer = raft.peers.get(nodeId);
  if (peer === undefined) return nowMs;
  if (peer.correlationId !== -1) {
    const timeoutAtMs = peer.sentAtMs + raft.options.requestTimeoutMs;
    return Math.max(nowMs, timeoutAtMs);
  }
  return Math.max(nowMs, peer.backoffEndMs);
}

export function hasTimedOut(raft: Raft, nodeId: number, nowMs: number): boolean {
  const peer = raft.peers.get(nodeId);
  if (peer === undefined || peer.correlationId === -1) return false;
  return nowMs >= peer.sentAtMs + raft.options.requestTimeoutMs;
}

export function isBackingOff(raft: Raft, nodeId: number, nowMs: number): boolean {
  const peer = raft.peers.get(nodeId);
  return peer !== undefined && nowMs < peer.backoffEndMs;
}

/** Returns true if a request is in flight and has not timed out. A pre-vote is ignored: it need not delay a Fetch. */
export function hasRequestInFlight(raft: Raft, nowMs: number): boolean {
  for (const [nodeId, { request }] of raft.peers) {
    if (request !== null && request.kind !== 'Vote' && !hasTimedOut(raft, nodeId, nowMs))
      return true;
  }
  return false;
}

/** Sends the request if the node is ready. Returns its correlation id, or -1 if it was not sent. */
export function trySend(
  raft: Raft,
  destination: Destination,
  request: RaftRequest,
  nowMs: number,
  out: RaftEffect[],
): number {
  const { nodeId, host, port } = destination;
  assert(nodeId !== raft.options.nodeId, 'a replica must not send a request to itself');
  if (readyAtMs(raft, nodeId, nowMs) > nowMs) return -1;
  const peer = peerOf(raft, nodeId);
  const correlationId = raft.nextCorrelationId++;
  peer.correlationId = correlationId;
  peer.sentAtMs = nowMs;
  peer.request = request;
  peer.backoffEndMs = 0;
  out.push({ kind: 'send', correlationId, nodeId, host, port, request });
  return correlationId;
}

/** Sends the request if the node is ready. Returns the time at which to poll again for that node. */
export function sendOrWait(
  raft: Raft,
  destination: Destination,
  request: RaftRequest,
  nowMs: number,
  out: RaftEffect[],
): number {
  const isSent = trySend(raft, destination, request, nowMs, out) !== -1;
  return isSent
    ? nowMs + raft.options.requestTimeoutMs
    : readyAtMs(raft, destination.nodeId, nowMs);
}

/** Completes the in-flight request with this correlation id and returns it with its node, or null if there is none. */
export function completeInFlightRequest(
  raft: Raft,
  correlationId: number,
): { readonly nodeId: number; readonly request: RaftRequest } | null {
  for (const [nodeId, peer] of raft.peers) {
    if (peer.correlationId !== correlationId) continue;
    const { request } = peer;
    assert(request !== null);
    peer.correlationId = -1;
    peer.request = null;
    return { nodeId, request };
  }
  return null;
}

export function backOff(raft: Raft, nodeId: number, nowMs: number): void {
  peerOf(raft, nodeId).backoffEndMs = nowMs + raft.options.retryBackoffMs;
}

/** Discards all in-flight requests and backoffs, which are irrelevant after a change of role or epoch. */
export function resetPeers(raft: Raft): void {
  raft.peers.clear();
}

/**
 * Returns the bootstrap servers and the voters in the log. Including the voters lets the replica find a quorum that has
 * moved away from the configured servers.
 */
export function serversOf(raft: Raft): Destination[] {
  const servers: Destination[] = [];
  const add = (nodeId: number, host: string, port: number): void => {
    const isKnown = servers.some((it) => it.host === host && it.port === port);
    const isOwn = raft.options.listeners.some((it) => it.host === host && it.port === port);
    if (!isKnown && !isOwn) servers.push({ nodeId, host, port });
  };
  for (const [index, { host, port }] of raft.options.bootstrapServers.entries()) {
    add(bootstrapNodeId(index), host, port);
  }
  for (const voter of currentVoters(raft)) {
    const destination = destinationOf(raft, voter);
    const isOther = voter.voterId !== raft.options.nodeId;
    if (destination !== null && isOther) add(voter.voterId, destination.host, destination.port);
  }
  return servers;
}
