/** A client that has finished is not stuck, although its errors still explain a failure. */
import { expect, it } from 'vitest';
import { Hints } from '../../../src/broker/core/hints/hints.ts';
import { possibleCauses } from '../../../src/broker/core/hints/possible-causes.ts';
import { currentFindings, failureFindings } from '../../../src/broker/core/why/findings.ts';
import { localFacts } from '../../../src/broker/inspect/why.ts';
import { startBroker } from '../../../src/index.ts';
import { runCommand } from '../../cli/run-command.ts';
import type { SimBroker } from '../../simulator/sim-broker.ts';
import { FETCH_BY_NAME, fetchRequest } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { waitUntil } from '../../support/progress.ts';
import {
  allExplanations,
  explanationsFor,
  findCoordinator,
  NamedClient,
  start,
  why,
} from './named-client.ts';

const findings = (sim: SimBroker, findingsOf = currentFindings): string[] =>
  findingsOf(allExplanations(sim)).map((it) => `${it.name} ${it.reasons.map((it) => it.cause)}`);

function askForTypo(client: NamedClient): NamedClient {
  client.request('Metadata', 12, { topics: [{ name: 'odrers' }], allowAutoTopicCreation: false });
  return client;
}

function disconnect(sim: SimBroker, client: NamedClient): void {
  client.connection.cut();
  sim.settle();
}

const runOnce = (sim: SimBroker, clientId: string): void =>
  disconnect(sim, askForTypo(new NamedClient(sim, clientId)));

it('says that nothing is stuck after topics describe with a typo', async () => {
  await using broker = await startBroker({ port: 0, adminPort: 0 });
  const servers = ['-b', broker.bootstrapServers];
  await expect(runCommand(['topics', 'describe', 'odrers', ...servers])).rejects.toThrow('odrers');
  await waitUntil(async () => {
    const response = await fetch(`${broker.adminUrl}/inspect/connections`);
    return ((await response.json()) as { connections: unknown[] }).connections.length === 0;
  });
  for (const source of [servers, ['--admin', broker.adminUrl!]])
    expect(String((await runCommand(['why', ...source])).stdout)).toBe('nothing is stuck\n');
});

it("keeps a finished client's error for its name, its topic and a failure report", () => {
  const sim = start();
  const client = askForTypo(new NamedClient(sim, 'shop'));
  expect(findings(sim)).toEqual(['shop noTopic']);
  disconnect(sim, client);
  expect(findings(sim)).toEqual([]);
  expect(findings(sim, failureFindings)).toEqual(['shop noTopic']);
  expect(why(sim, 'shop').sentence).toMatch(/odrers.*; the client has disconnected since$/);
  expect(explanationsFor(sim, 'odrers')).toMatchObject([{ reasons: [{ hasLeft: true }] }]);
});

it('does not blame a live consumer for a finished program with the same client id', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'billing');
  const consumer = new NamedClient(sim, 'rdkafka');
  consumer.heartbeat('billing', 0, ['orders']);
  consumer.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 0));
  runOnce(sim, 'rdkafka');
  expect(findings(sim)).toEqual([]);
  for (const name of ['billing', 'orders'])
    expect(explanationsFor(sim, name).flatMap(({ reasons }) => reasons)).toEqual([]);
  askForTypo(consumer);
  expect(findings(sim)).toEqual(['rdkafka noTopic']);
});

it.each([
  ['asks for a missing topic', 'shop noTopic', (sim: SimBroker) => runOnce(sim, 'shop')],
  [
    'is rejected',
    '10.0.0.7 turnedAway',
    (sim: SimBroker) => sim.broker.onTurnedAway('10.0.0.7', 'SSL', 'it does not use TLS'),
  ],
])('lists a client that reconnects and %s, until it stops', (_what, finding, attempt) => {
  const sim = start();
  const after = (pauseMs: number): string[] => {
    attempt(sim);
    sim.runFor(pauseMs);
    return findings(sim);
  };
  // The first three connections are those of one short-lived program.
  expect([10, 10, 1000, 2000].flatMap(after)).toEqual([]);
  expect([4000, 8000, 8000].flatMap(after)).toEqual([finding, finding, finding]);
  sim.runFor(17_000);
  expect(findings(sim)).toEqual([]);
  expect(findings(sim, failureFindings)).toEqual([finding]);
});

it("does not mistake repeated runs of Odradek's commands for retries", () => {
  const sim = start();
  for (let run = 0; run < 5; run++) {
    sim.runFor(2000);
    runOnce(sim, 'odradek-cli');
  }
  expect(findings(sim)).toEqual([]);
  askForTypo(new NamedClient(sim, 'odradek-cli'));
  expect(findings(sim)).toEqual(['odradek-cli noTopic']);
});

it('lists a denied client only while it is connected', () => {
  const sim = start({
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });
  const client = new NamedClient(sim, 'shop');
  sim.broker.connections.find(client.connection.connectionId)!.requester.principal = 'User:alice';
  askForTypo(client);
  expect(findings(sim)).toEqual(['shop denied']);
  disconnect(sim, client);
  expect(findings(sim)).toEqual([]);
  expect(findings(sim, failureFindings)).toEqual(['shop denied']);
});

it('lists a consumer that retried a record while it may be restarting, and no longer', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  const reader = new NamedClient(sim, 'reader');
  reader.produce('orders', 0, ['bad']);
  for (let i = 0; i < 4; i++) {
    reader.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 0));
    sim.runFor(1000);
  }
  disconnect(sim, reader);
  expect(findings(sim)).toEqual(['reader stuckRecord']);
  sim.runFor(3000);
  expect(findings(sim)).toEqual([]);
  expect(findings(sim, failureFindings)).toEqual(['reader stuckRecord']);
  expect(why(sim, 'reader').sentence).toMatch(
    /^client reader was stuck at offset 0 of orders-0: it has /,
  );
  const causes = (): string[] => {
    const clock = { nowMs: () => sim.clock.nowMs, wallMs: () => sim.clock.wallMs };
    const facts = { nodes: [...localFacts(sim.broker, clock)], missing: [] };
    return possibleCauses({ hints: new Hints().findings(facts), facts, includesAudit: false }).map(
      ({ cause }) => cause,
    );
  };
  expect(causes()).toEqual(['stuckRecord']);
  findCoordinator(sim, 'billing');
  new NamedClient(sim, 'successor').request('OffsetCommit', 8, {
    groupId: 'billing',
    generationIdOrMemberEpoch: -1,
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }],
  });
  expect(causes()).toEqual([]);
});

it("leaves a service's client and group out of a failure report, but not out of odradek why", () => {
  const sim = start({ properties: { 'group.initial.rebalance.delay.ms': '0' } });
  findCoordinator(sim, 'connect-cluster');
  askForTypo(new NamedClient(sim, 'odradek-schema-registry'));
  const join = {
    ...{ groupId: 'connect-cluster', sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 },
    ...{ protocolType: 'connect', protocols: [{ name: 'default', metadata: Buffer.alloc(0) }] },
  };
  new NamedClient(sim, 'connect-broker-1').request('JoinGroup', 3, join);
  new NamedClient(sim, 'connect-broker-2').send('JoinGroup', 3, join);
  sim.runFor(10_000);
  expect(findings(sim)).toEqual(['connect-cluster rebalance', 'odradek-schema-registry noTopic']);
  expect(findings(sim, failureFindings)).toEqual([]);
});
