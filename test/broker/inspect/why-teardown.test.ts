/** The report of a failed run blames a member that has disconnected only if another member had to wait for it. */
import { expect, it } from 'vitest';
import { withoutTeardown } from '../../../src/broker/core/why/findings.ts';
import type { SimBroker } from '../../simulator/sim-broker.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { subscription } from '../core/group/subscription-bytes.ts';
import { allExplanations, findCoordinator, NamedClient, start } from './named-client.ts';

const JOIN = {
  ...{ groupId: 'billing', sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 300_000 },
  ...{ memberId: '', protocolType: 'consumer' },
  protocols: [{ name: 'range', metadata: subscription(['orders']) }],
};

function startWithMember(): [SimBroker, NamedClient] {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'billing');
  const first = new NamedClient(sim, 'first');
  first.request('JoinGroup', 3, JOIN);
  return [sim, first];
}

function join(sim: SimBroker): NamedClient {
  const second = new NamedClient(sim, 'second');
  second.send('JoinGroup', 3, JOIN);
  sim.settle();
  return second;
}

/** Returns whether `odradek why` blames the first member, and whether a failed run does. */
function blames(sim: SimBroker): boolean[] {
  const all = allExplanations(sim);
  const group = sim.broker.groups.statusOf('billing', sim.clock.nowMs, sim.clock.wallMs)!;
  return [all, withoutTeardown(all, [group])].map((found) =>
    JSON.stringify(found).includes('disconnected without leaving the group'),
  );
}

it('does not blame members that have disconnected together', () => {
  const [sim, first] = startWithMember();
  const second = join(sim);
  sim.runFor(2500);
  for (const { connection } of [first, second]) connection.cut();
  sim.runFor(200);
  expect(blames(sim)).toEqual([true, false]);
});

it('blames a dead member that its successor has waited for, also after the successor has exited', () => {
  const [sim, first] = startWithMember();
  first.connection.cut();
  sim.runFor(100);
  const second = join(sim);
  sim.runFor(5000);
  expect(blames(sim)).toEqual([true, true]);
  second.connection.cut();
  sim.runFor(200);
  expect(blames(sim)).toEqual([true, true]);
});
