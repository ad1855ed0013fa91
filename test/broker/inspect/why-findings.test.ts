/** The findings of `odradek why` without a name, the detection of a retried record, and the pages of a broker's facts. */
import { expect, it } from 'vitest';
import { currentFindings, localFacts } from '../../../src/broker/inspect/why.ts';
import type { SimBroker } from '../../simulator/sim-broker.ts';
import { FETCH_BY_NAME, fetchRequest } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { allExplanations, findCoordinator, NamedClient, start, why } from './named-client.ts';

const findings = (sim: SimBroker): string[] =>
  currentFindings(allExplanations(sim)).map(
    (it) => `${it.name} ${it.reasons.map(({ cause }) => cause)}`,
  );

function startBilling() {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'billing');
  const writer = new NamedClient(sim, 'writer');
  for (const value of ['a', 'b', 'c']) writer.produce('orders', 0, [value]);
  const reader = new NamedClient(sim, 'reader');
  const epoch = reader.heartbeat('billing', 0, ['orders']);
  const fetch = (offset: number, client = reader): void => {
    client.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, offset));
    sim.runFor(1000);
  };
  const commit = (committedOffset: number): void => {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }];
    const member = { groupId: 'billing', memberId: 'reader-id', generationIdOrMemberEpoch: epoch };
    reader.request('OffsetCommit', 9, { ...member, topics });
  };
  return { sim, fetch, commit };
}

it('lists a hung consumer once, and not again as a client', () => {
  const { sim, fetch } = startBilling();
  fetch(0);
  sim.runFor(6000);
  expect(why(sim, 'reader').cause).toBe('notAskedFor');
  expect(findings(sim)).toEqual(['billing notAskedFor']);
});

it('lists a misspelled topic for a minute, and then only under the name of its client', () => {
  const sim = start();
  new NamedClient(sim, 'typist').request('Metadata', 12, {
    topics: [{ name: 'odrers' }],
    allowAutoTopicCreation: false,
  });
  expect(findings(sim)).toEqual(['typist noTopic']);
  sim.runFor(61_000);
  expect(findings(sim)).toEqual([]);
  expect(why(sim, 'typist').cause).toBe('noTopic');
});

it('finds a group that prefetches and returns to its committed offset, until it commits a later one', () => {
  const { sim, fetch, commit } = startBilling();
  commit(1);
  for (const offset of [1, 2, 1, 2, 1, 2]) fetch(offset);
  expect(findings(sim)).toEqual([]);
  for (const offset of [1, 2]) fetch(offset);
  expect(currentFindings(allExplanations(sim))).toMatchObject([
    {
      name: 'billing',
      reasons: [{ cause: 'stuckRecord', record: { topic: 'orders', partition: 0, offset: 1 } }],
    },
  ]);
  expect(why(sim, 'billing').sentence).toMatch(
    /^billing is stuck at offset 1 of orders-0: reader has fetched that offset 4 times in 4 s/,
  );
  commit(2);
  expect(findings(sim)).toEqual([]);
});

it('finds a group that has never committed and retries its first record', () => {
  const { sim, fetch } = startBilling();
  for (const offset of [0, 0, 0, 0]) fetch(offset);
  expect(findings(sim)).toEqual(['billing stuckRecord']);
  fetch(1);
  expect(findings(sim)).toEqual([]);
});

it('does not mistake repeated runs of a command for retries', () => {
  const { sim, fetch } = startBilling();
  for (let run = 0; run < 5; run++) fetch(0, new NamedClient(sim, 'kcat'));
  expect(why(sim, 'kcat').cause).toBe(null);
});

it('splits the facts into pages that have each partition once', () => {
  const sim = start();
  const names = ['a', 'b', 'c', 'd'];
  for (const name of names) createSimTopic(sim, sim.connect(), name, 400);
  const pages = [
    ...localFacts(sim.broker, { nowMs: () => sim.clock.nowMs, wallMs: () => sim.clock.wallMs }),
  ];
  expect(pages.map(({ topics }) => topics.map(({ name }) => name))).toEqual([
    ['a', 'b', 'c'],
    ['d'],
  ]);
  expect(pages.map(({ clients }) => clients.length > 0)).toEqual([true, false]);
});
