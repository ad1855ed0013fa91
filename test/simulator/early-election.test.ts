// The voter with the lowest id starts a pre-vote at startup, which must not delay or disturb a working quorum.
import { expect, it } from 'vitest';
import { NO_FAULTS, QuorumSimulation } from './quorum-simulation.ts';

const SEEDS = [1, 2, 3, 4];
/** Far below the election timeout. */
const SOON_MS = 300;

function started(seed: number) {
  const simulation = new QuorumSimulation(seed, { ...NO_FAULTS, delayMaxMs: 1, flushMaxMs: 0 });
  simulation.startAll();
  for (const node of simulation.nodes) node.decide({ kind: 'electEarly' });
  simulation.runFor(SOON_MS);
  return { simulation, first: simulation.nodes[0]! };
}

it.each(SEEDS)('elects the first leader without an election timeout (seed %i)', (seed) => {
  expect(started(seed).first.isLeader).toBe(true);
});

it.each(SEEDS)('rejoins the leader at once although another voter is down (seed %i)', (seed) => {
  const { simulation, first } = started(seed);
  first.crash();
  simulation.runFor(10_000);
  first.start();
  simulation.runFor(2000);
  const leader = simulation.leader!;
  expect(leader).not.toBe(first);
  const { quorumEpoch } = leader.raft!;
  simulation.nodes.find((node) => node !== first && node !== leader)!.crash();
  first.crash();
  first.start();
  first.decide({ kind: 'electEarly' });
  simulation.runFor(SOON_MS);
  expect(first.raft!.role).toMatchObject({ kind: 'follower', leaderId: leader.nodeId });
  expect(leader.raft).toMatchObject({ quorumEpoch, role: { kind: 'leader' } });
});
