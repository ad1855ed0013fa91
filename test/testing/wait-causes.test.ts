/** The error of a wait that has timed out ends with the possible causes, in this process and over HTTP. */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { remoteGroupInspector } from '../../src/testing/api/remote-inspection.ts';
import { TestingClient } from '../../src/testing/api/testing-client.ts';
import { reportOptionsFor } from '../../src/testing/faults/report-options.ts';
import { startTestBroker, startTestCluster, WaitError } from '../../src/testing/index.ts';
import { openShared, startSharedBroker } from '../../src/testing/library/shared-broker.ts';

const load = createRequire(import.meta.url);
const { programs, kafkaAt, send, subscribed, consume } = load('../cli/run/hint-programs.cjs');
const { mistakes } = load('../cli/run/recall-suite.cjs');

const SHORT = { timeoutMs: 100 };
const ONE = { count: 1, ...SHORT };

async function errorOf(waiting: Promise<unknown>): Promise<Error> {
  const error = await waiting.catch((it: unknown) => it);
  expect(error).toBeInstanceOf(WaitError);
  return error as Error;
}

function causesIn(text: string): string[] {
  return text.split('\nPossible causes:\n  ')[1]?.split('\n  ') ?? [];
}

/** Returns the group of each cause in the error of a wait. */
async function blamedBy(waiting: Promise<unknown>): Promise<string[]> {
  return causesIn((await errorOf(waiting)).message).map((it) => /^group (\S+)/.exec(it)![1]!);
}

async function loseRace(servers: string, name: string): Promise<void> {
  await send(kafkaAt(servers), name);
  await consume(kafkaAt(servers), { topic: name, groupId: name, fromBeginning: false });
}

it("names three causes: those of the wait's topic or group, and then the latest others", async () => {
  await using kafka = await startTestBroker();
  for (const name of 'abcd') await loseRace(kafka.bootstrapServers, name);
  expect(await blamedBy(kafka.records('bills', ONE))).toEqual([...'dcb']);
  expect(await blamedBy(kafka.records('a', { count: 3, ...SHORT }))).toEqual([...'adc']);
  expect(await blamedBy(kafka.group('b').ready(SHORT))).toEqual([...'bdc']);
  const fault = kafka.faults.add({ api: 'Produce', topic: 'a', error: 'INVALID_RECORD' });
  expect(await blamedBy(fault.hit(SHORT))).toEqual([...'adc']);
});

it('names no cause from before a restore', async () => {
  await using kafka = await startTestBroker();
  const empty = await kafka.snapshot();
  await loseRace(kafka.bootstrapServers, 'a');
  expect(await blamedBy(kafka.records('bills', ONE))).toEqual(['a']);
  await kafka.restore(empty);
  expect(await blamedBy(kafka.records('bills', ONE))).toEqual([]);
});

it('names the latest group that has never committed, which a report does not', async () => {
  await using kafka = await startTestBroker();
  for (const group of ['earlier', 'billing'])
    await programs.neverCommits(kafkaAt(kafka.bootstrapServers), group);
  expect(causesIn((await errorOf(kafka.records('bills', ONE))).message)).toEqual([
    'group billing received offset 0 of orders-0, and left without a commit',
  ]);
  expect(causesIn(kafka.report())).toEqual([]);
});

it('names a running group that has not committed a record, which a report does not', async () => {
  await using kafka = await startTestBroker({ topics: { orders: { records: [{ value: 'a' }] } } });
  const consumer = await subscribed(kafkaAt(kafka.bootstrapServers));
  await new Promise((resolve) =>
    consumer.run({ autoCommit: false, eachMessage: async () => resolve(null) }),
  );
  const causes = [(await errorOf(kafka.records('bills', ONE))).message, kafka.report()].map(
    causesIn,
  );
  await consumer.disconnect();
  expect(causes).toEqual([
    ['group billing received offset 0 of orders-0, and has not committed it'],
    [],
  ]);
});

it('names a poison record in a cluster, until the group has committed beyond it', async () => {
  await using kafka = await startTestCluster({ topics: { purchases: {} } });
  await mistakes.poisonRecord(kafkaAt(kafka.bootstrapServers));
  expect((await errorOf(kafka.group('loyalty').caughtUp({ timeoutMs: 500 }))).message).toMatch(
    /Why: loyalty has .*\nPossible causes:\n {2}group loyalty received offset 1 of purchases-0, and left without a commit$/,
  );
  await kafka.group('loyalty').reset({ to: 'latest', timeoutMs: 60_000 });
  expect(await blamedBy(kafka.records('bills', ONE))).toEqual([]);
});

it('does not take a topic for a typo if a consumer has received the records of the similar one', async () => {
  // KafkaJS reads a topic that its subscription has created only if it gets that topic at once.
  const config = { 'odradek.auto.create.immediate': true };
  await using kafka = await startTestBroker({ topics: { purchases: {} }, config });
  const client = kafkaAt(kafka.bootstrapServers);
  await mistakes.misspelledTopic(client);
  expect(await blamedBy(kafka.records('bills', ONE))).toEqual(['loyalty']);
  await consume(client, { topic: 'purchases' });
  expect(await blamedBy(kafka.records('bills', ONE))).not.toContain('loyalty');
});

it("leaves a wait's causes out of the report of the test that it has failed", async () => {
  await using kafka = await startTestBroker();
  for (const name of 'abcd') await loseRace(kafka.bootstrapServers, name);
  const error = await errorOf(kafka.records('bills', ONE));
  expect(causesIn(kafka.report(reportOptionsFor([error])))).toEqual([
    expect.stringMatching(/^group a /),
  ]);
  expect(reportOptionsFor([new Error('no bill', { cause: error })])).toEqual({
    newCausesOnly: true,
  });
  expect(causesIn(kafka.report(reportOptionsFor([new Error('another failure')])))).toHaveLength(4);
});

it("names only the causes with a test's own names on a shared broker", async () => {
  const broker = await startSharedBroker({});
  onTestFinished(() => broker.stop());
  const [own, other] = [await openShared(broker.address, {}), await openShared(broker.address, {})];
  await loseRace(own.bootstrapServers, own.name('a'));
  expect(await blamedBy(own.records(own.name('bills'), ONE))).toEqual([own.name('a')]);
  expect(await blamedBy(other.records(other.name('bills'), ONE))).toEqual([]);
  expect(causesIn(await own.report({ newCausesOnly: true }))).toEqual([]);
  await Promise.all([own.close(), other.close()]);
});

it('names the causes over HTTP, until the request log is cleared', async () => {
  const broker = await startSharedBroker({ topics: { purchases: {} } });
  onTestFinished(() => broker.stop());
  const errorAt = async (path: string): Promise<string> => {
    const response = await fetch(`${broker.adminUrl}/testing/${path}&timeoutMs=500`);
    expect(response.status).toBe(408);
    return ((await response.json()) as { error: string }).error;
  };
  await mistakes.poisonRecord(kafkaAt(broker.bootstrapServers));
  const causes = ['group loyalty received offset 1 of purchases-0, and left without a commit'];
  expect(causesIn(await errorAt('records/bills?count=1'))).toEqual(causes);
  const ofGroup = await errorAt('groups/loyalty?caughtUp=true');
  expect([ofGroup, causesIn(ofGroup)]).toEqual([expect.stringContaining('Why: loyalty'), causes]);
  await fetch(`${broker.adminUrl}/testing/requests`, { method: 'DELETE' });
  expect(causesIn(await errorAt('records/bills?count=1'))).toEqual([]);
});

it('does not wait for the causes of a broker that has stopped responding', async () => {
  const paused = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(paused, 'listening');
  const address = `127.0.0.1:${(paused.address() as AddressInfo).port}`;
  const client = new Client({ bootstrapServers: address });
  onTestFinished(() => client.close().finally(() => paused.close()));
  const inspector = remoteGroupInspector(new TestingClient(`http://${address}`), client, '');
  expect(await inspector.causes({})).toEqual([]);
});
