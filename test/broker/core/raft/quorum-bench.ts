/** A simulated quorum that has elected a leader, and the means to give one replica a message. */
import { decide } from '../../../../src/broker/core/raft/raft.ts';
import type { RaftCommand, RaftEffect } from '../../../../src/broker/core/raft/raft-command.ts';
import type { RaftRequest, RaftResponse } from '../../../../src/broker/core/raft/raft-message.ts';
import type { SimNode } from '../../../simulator/quorum-node.ts';
import { NO_FAULTS, QuorumSimulation } from '../../../simulator/quorum-simulation.ts';

export type Quorum = { simulation: QuorumSimulation; leader: SimNode; follower: SimNode };

/** A directory id that belongs to no voter. */
export const OTHER_DISK = 'AAAAAAAAAAAAAAAAAAAAKg';

export function quorum(setting: Partial<typeof NO_FAULTS> = {}): Quorum {
  const calm = { ...NO_FAULTS, delayMaxMs: 1, flushMaxMs: 0 };
  const simulation = new QuorumSimulation(1, { ...calm, ...setting });
  simulation.startAll();
  simulation.runFor(1000);
  const leader = simulation.leader!;
  const follower = simulation.nodes.find((node) => node !== leader)!;
  return { simulation, leader, follower };
}

export function ask(
  { simulation }: Quorum,
  node: SimNode,
  request: RaftRequest,
): RaftResponse | null {
  const heard: RaftResponse[] = [];
  simulation.request(node, request, (response) => heard.push(response));
  simulation.runFor(20);
  return heard[0] ?? null;
}

export const epochOf = (node: SimNode): number => node.raft!.quorumEpoch;

export const nowOf = ({ simulation }: Quorum, node: SimNode): number =>
  simulation.nowMs + node.clockOffsetMs;

/** Returns the effects of a command without executing them, so the simulation must not run afterwards. */
export function effectsOf(
  q: Quorum,
  node: SimNode,
  command: RaftCommand,
  afterMs = 0,
): RaftEffect[] {
  const out: RaftEffect[] = [];
  decide(node.raft!, command, nowOf(q, node) + afterMs, out);
  return out;
}

export function requestCommand(request: RaftRequest): RaftCommand {
  return { kind: 'request', ticket: -7, listenerName: 'CONTROLLER', request };
}

/** Returns the response to the request of `requestCommand`. */
export function replyIn(effects: readonly RaftEffect[]): RaftResponse | undefined {
  return effects.flatMap((it) => (it.kind === 'reply' && it.ticket === -7 ? it.response : []))[0];
}

/** Returns the response to the request that `node` has in flight to `peerId`. */
export function responseCommand(
  node: SimNode,
  peerId: number,
  response: RaftResponse,
): Extract<RaftCommand, { kind: 'response' }> {
  const { correlationId } = node.raft!.peers.get(peerId)!;
  return { kind: 'response', correlationId, response, batches: [], chunk: null };
}
