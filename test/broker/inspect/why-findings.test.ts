/** The findings of `odradek why` without a name, the detection of a retried record, and the pages of a broker's facts. */
import { expect, it } from 'vitest';
import { FIRST_PAGE } from '../../../src/broker/core/why/node-facts.ts';
import { currentFindings, explainAll, localFacts } from '../../../src/broker/inspect/why.ts';
import { factsPage } from '../../../src/broker/server/diagnostics/node-facts.ts';
import { EVERYTHING } from '../../../src/broker/server/diagnostics/visibility.ts';
import type { SimBroker } from '../../simulator/sim-broker.ts';
import { FETCH_BY_NAME, fetchRequest } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import {
  allExplanations,
  explanationsFor,
  findCoordinator,
  NamedClient,
  start,
  why,
} from './named-client.ts';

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

it('does not blame one record if a consumer repeats offsets in several partitions, and lists the oldest first', () => {
  const { sim, fetch } = startBilling();
  createSimTopic(sim, sim.connect(), 'refunds');
  new NamedClient(sim, 'writer').produce('refunds', 0, ['bad']);
  const second = new NamedClient(sim, 'reader');
  for (let i = 0; i < 8; i++) {
    second.request('Fetch', FETCH_BY_NAME, fetchRequest('refunds', 0, 0));
    if (i < 4) sim.runFor(1000);
    else fetch(0);
  }
  const { reasons } = explanationsFor(sim, 'reader')[0]!;
  expect(reasons.map(({ record }) => record?.topic)).toEqual(['refunds', 'orders']);
  for (const { sentence } of reasons)
    expect(sentence).toMatch(
      /on that record, or on one in 1 other partition that it also repeats$/,
    );
});

it('does not mistake repeated runs of a command for retries', () => {
  const { sim, fetch } = startBilling();
  for (let run = 0; run < 5; run++) fetch(0, new NamedClient(sim, 'kcat'));
  expect(why(sim, 'kcat').cause).toBe(null);
});

it('does not call a group idle or caught up if the caller may not describe its topic', () => {
  const { sim, fetch } = startBilling();
  fetch(0);
  const visibility = { ...EVERYTHING, topic: (name: string) => name !== 'orders' };
  const page = factsPage(sim.broker, FIRST_PAGE, sim.clock.nowMs, sim.clock.wallMs, visibility);
  expect(JSON.stringify(page)).not.toContain('orders');
  const sentences = explainAll({ nodes: [page], missing: [] }).map((it) => it.sentence);
  expect(sentences).toContain(
    'billing has 1 member; its progress in topics that you may not describe is unknown',
  );
  expect(sentences).toContain('reader is a consumer and is receiving records');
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
