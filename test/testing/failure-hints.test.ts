/** The possible causes in a failure report, with the real KafkaJS, and ordinary programs for which it has none. */

import { createRequire } from 'node:module';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { KAFKA_INITIAL_DELAY_MS } from '../../src/broker/core/hints/client-events.ts';
import { Hints } from '../../src/broker/core/hints/hints.ts';
import { possibleCauses } from '../../src/broker/core/hints/possible-causes.ts';
import { ApiKey } from '../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { startTestBroker, startTestCluster, type TestBroker } from '../../src/testing/index.ts';
import { openShared, startSharedBroker } from '../../src/testing/library/shared-broker.ts';

const { programs, kafkaAt, send, subscribed, consume } = createRequire(import.meta.url)(
  '../cli/run/hint-programs.cjs',
);

type Options = NonNullable<Parameters<typeof startTestBroker>[0]>;

const HOST = '127.0.0.1';
const IMMEDIATE: Options = { config: { 'odradek.auto.create.immediate': true } };
const ORDERS: Options = { topics: { orders: {} } };
const SKIPPED =
  'group billing (client shop) started at the end of orders-0 and skipped offsets 0 to 1, which were written during ' +
  'this run. Wait until the group is ready before producing, or use fromBeginning: true';

async function start(options: Options = {}): Promise<TestBroker> {
  const kafka = await startTestBroker(options);
  onTestFinished(() => kafka.stop());
  return kafka;
}

/** Some programs leave their consumers running. KafkaJS would reconnect them to the next broker that gets the port. */
async function runProgram(name: string, { bootstrapServers }: TestBroker): Promise<void> {
  const client = kafkaAt(bootstrapServers);
  const newConsumer = client.consumer.bind(client);
  client.consumer = (options: object) => {
    const consumer = newConsumer(options);
    onTestFinished(() => consumer.disconnect());
    return consumer;
  };
  await programs[name](client);
}

function causesIn(report: string): string[] {
  return report.split('\nPossible causes:\n  ')[1]?.split('\n  ') ?? [];
}

async function causesOf(name: string, options: Options = {}): Promise<string[]> {
  const kafka = await start(options);
  await runProgram(name, kafka).catch((error: Error) => {
    if (name !== 'invalidConfig') throw error;
  });
  return causesIn(kafka.report());
}

it('names the error of a subscriber, although a producer with its client id has since used the topic', async () => {
  expect(await causesOf('failedSubscriberThenProducer')).toEqual([
    'client shop requested topic orders, which did not exist: create the topic first, for example with the option "topics". ' +
      'For a suite that was written for ZooKeeper or Redpanda, set odradek.auto.create.immediate=true in the option "config"',
  ]);
  for (const advised of [ORDERS, IMMEDIATE])
    expect(await causesOf('failedSubscriberThenProducer', advised)).toEqual([]);
});

it.each<[string, Options, object, boolean]>([
  ['the request has created the topic', {}, {}, true],
  ['the broker creates no topics', { config: { 'auto.create.topics.enable': false } }, {}, false],
  ['the client creates no topics', {}, { allowAutoTopicCreation: false }, false],
])(
  'a failed wait names immediate creation only if it helps: %s',
  async (_, options, own, helps) => {
    const kafka = await start({ ...options, topics: { bills: {} } });
    const consumer = kafkaAt(kafka.bootstrapServers).consumer({ groupId: 'billing', ...own });
    await consumer.connect();
    await expect(consumer.subscribe({ topic: 'orders' })).rejects.toThrow('does not host');
    await consumer.disconnect();
    await kafka.produce('orders', []).catch(() => {});
    const { message } = await kafka.records('bills', { count: 1, timeoutMs: 1 }).catch((it) => it);
    expect(message).toContain('requested topic orders');
    expect(message.includes('odradek.auto.create.immediate=true')).toBe(helps);
  },
);

it.each([
  [
    ApiKey.Metadata,
    ErrorCode.LEADER_NOT_AVAILABLE,
    /from Metadata for topic orders: There is no leader/,
  ],
  [
    ApiKey.Fetch,
    ErrorCode.OFFSET_OUT_OF_RANGE,
    /from Fetch for topic orders: the offset lies outside the log/,
  ],
  [
    ApiKey.Produce,
    ErrorCode.UNKNOWN_PRODUCER_ID,
    /UNKNOWN_PRODUCER_ID, from Produce for topic orders$/,
  ],
])(
  'explains an error of a partition, and does not repeat its name: API %i, error %i',
  (apiKey, errorCode, line) => {
    const hints = new Hints();
    hints.add({
      kind: 'error',
      clientId: 'shop',
      connection: '1',
      library: 'kafkajs',
      principal: 'User:ANONYMOUS',
      apiKey,
      errorCode,
      topic: 'orders',
      partition: 2,
      group: null,
      message: null,
      isRetriedHere: true,
      isOfConsumer: false,
      mayCreateTopics: false,
      wallMs: 0,
    });
    const causes = possibleCauses({
      hints: hints.findings(null),
      facts: null,
      includesAudit: false,
    });
    expect(causes.map(({ sentence }) => sentence)).toEqual([expect.stringMatching(line)]);
  },
);

it.each([
  ["a producer's success", ApiKey.Produce, 'User:a', 1],
  ["another principal's commit", ApiKey.OffsetCommit, 'User:b', 1],
  ['its own commit', ApiKey.OffsetCommit, 'User:a', 0],
])("counts a consumer's denial after %s with its client id", (_, apiKey, principal, count) => {
  const hints = new Hints();
  const sender = { clientId: 'rdkafka', library: 'librdkafka', group: null } as const;
  hints.add({
    ...sender,
    kind: 'error',
    connection: '1',
    principal: 'User:a',
    apiKey: ApiKey.Metadata,
    errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    topic: 'salaries',
    partition: null,
    message: null,
    isRetriedHere: false,
    isOfConsumer: true,
    mayCreateTopics: false,
    wallMs: 0,
  });
  hints.add({ ...sender, kind: 'success', connection: '2', principal, apiKey, topics: ['orders'] });
  expect(hints.findings(null).errors).toHaveLength(count);
});

it.each([
  ['a group', 'a write', true, 'written', 1],
  ['a group', 'a fetch', true, 'fetched', 0],
  ['a writer', 'its write', false, 'written', 0],
] as const)(
  "counts kafka-go's error for %s on a new topic after %s",
  (_, __, isOfConsumer, kind, count) => {
    const hints = new Hints();
    const sender = { clientId: '', library: 'kafka-go', connection: '1', principal: '' } as const;
    const metadata = { ...sender, apiKey: ApiKey.Metadata, group: null };
    hints.add({
      ...metadata,
      kind: 'error',
      errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      topic: 'orders',
      partition: null,
      message: null,
      isRetriedHere: false,
      isOfConsumer,
      mayCreateTopics: true,
      wallMs: 0,
    });
    hints.add({ ...metadata, kind: 'success', topics: ['orders'] });
    expect(hints.findings(null).errors).toHaveLength(1);
    const offsets = [{ topic: 'orders', partition: 0, offset: 0 }];
    hints.add({ ...sender, kind, offsets, isTransactional: false });
    expect(hints.findings(null).errors).toHaveLength(count);
  },
);

it("names an error with the broker's message", async () => {
  expect(await causesOf('invalidConfig')).toEqual([
    expect.stringMatching(
      /was INVALID_CONFIG, from CreateTopics for topic orders: .*retention\.ms/,
    ),
  ]);
});

it('names the records that a group has skipped, until a snapshot is restored', async () => {
  const kafka = await start();
  const empty = await kafka.snapshot();
  await programs.lostRace(kafkaAt(kafka.bootstrapServers));
  expect(causesIn(kafka.report())).toEqual([SKIPPED]);
  await kafka.restore(empty);
  expect(causesIn(kafka.report())).toEqual([]);
});

it('names the records that a group has skipped in a cluster', async () => {
  const cluster = await startTestCluster();
  onTestFinished(() => cluster.stop());
  await programs.lostRace(kafkaAt(cluster.bootstrapServers));
  expect(causesIn(cluster.report())).toEqual([SKIPPED]);
});

it('names a late second member, and none with the advised config', async () => {
  expect(await causesOf('twoMembers')).toEqual([
    expect.stringMatching(
      /^client shop joined the new group billing .*set group.initial.rebalance.delay.ms=3000 in the option "config"$/,
    ),
  ]);
  const config = { 'group.initial.rebalance.delay.ms': 3000 };
  expect(await causesOf('twoMembers', { config })).toEqual([]);
});

it.each<[string, Options]>([
  ['sendFirst', {}],
  ['handledErrors', {}],
  ['waitForDeletion', {}],
  ['subscribeFirst', IMMEDIATE],
  ['wonRace', ORDERS],
  ['twoGroups', ORDERS],
  ['successiveMembers', ORDERS],
  ['twoMembersThenRecords', {}],
  ['secondMemberAfter', ORDERS],
  ['secondMemberAfterCommit', {}],
  ['twoMembersOfTwoTopics', {}],
  ['twoMembers', { config: { 'group.initial.rebalance.delay.ms': 0 } }],
])('names no cause for %s', async (name, options) => {
  expect(await causesOf(name, options)).toEqual([]);
});

it("names no cause for a member that joins after Apache Kafka's delay", async () => {
  const kafka = await start(ORDERS);
  const client = kafkaAt(kafka.bootstrapServers);
  const first = await subscribed(client);
  onTestFinished(() => first.disconnect());
  await first.run({ eachMessage: async () => {} });
  // Virtual time does not move the timers of groups.
  await sleep(KAFKA_INITIAL_DELAY_MS);
  await consume(client);
  expect(causesIn(kafka.report())).toEqual([]);
});

it.each([{}, { delayMs: 1 }])('does not name an injected error with %o', async (fault) => {
  const kafka = await start(ORDERS);
  kafka.faults.add({ api: 'Produce', error: 'INVALID_RECORD', ...fault });
  await expect(send(kafkaAt(kafka.bootstrapServers))).rejects.toThrow();
  expect(kafka.report()).toContain('returned INVALID_RECORD');
  expect(causesIn(kafka.report())).toEqual([]);
});

it('gives each test on a shared broker only the causes for its own names', async () => {
  const broker = await startSharedBroker({});
  onTestFinished(() => broker.stop());
  const [own, other] = [await openShared(broker.address, {}), await openShared(broker.address, {})];
  const client = kafkaAt(own.bootstrapServers);
  await send(client, own.name('orders'));
  await consume(client, { topic: own.name('orders'), fromBeginning: false });
  expect(causesIn(await own.report())).toEqual([expect.stringContaining('skipped offsets 0 to 1')]);
  expect(causesIn(await other.report())).toEqual([]);
  await Promise.all([own.close(), other.close()]);
});

it.each<[string, Options, (port: number) => Socket[], RegExp]>([
  [
    'plaintext for TLS',
    { tls: true, users: { shop: 'secret' } },
    (port) => [connect(port, HOST).end('\0\0\0\x0a\0\x12\0\0\0\0\0\x01\0\0')],
    /wrong version number; its clients need security.protocol=SASL_SSL;/,
  ],
  [
    'TLS for plaintext',
    {},
    (port) => [connectTls(port, HOST)],
    /; its clients need security.protocol=PLAINTEXT;/,
  ],
  [
    'an untrusted certificate',
    { tls: true },
    (port) => [connectTls(port, HOST)],
    /TLS handshake: [^;]*; the client has disconnected/,
  ],
  [
    'too large a request',
    {},
    (port) => [connect(port, HOST).end('\x7f\0\0\0')],
    /socket.request.max.bytes is \d+; the client has disconnected/,
  ],
  [
    'too many connections',
    { config: { 'max.connections.per.ip': 3 } },
    (port) => [1, 2, 3, 4].map(() => connect(port, HOST)),
    /max.connections.per.ip is reached; the client has disconnected/,
  ],
])('names the security protocol only if it is the mistake: %s', async (_, options, open, line) => {
  const kafka = await start(options);
  for (const socket of open(Number(kafka.bootstrapServers.split(':')[1]))) {
    socket.on('error', () => {}).resume();
    onTestFinished(() => void socket.destroy());
  }
  await expect.poll(() => kafka.report(), { timeout: 30_000 }).toContain('was rejected');
  expect(causesIn(kafka.report())).toEqual([expect.stringMatching(line)]);
});

it('names a late second member in a group whose offsets the test has set', async () => {
  const kafka = await start({ topics: { invoices: {} } });
  await kafka.group('billing').reset({ topics: ['invoices'] });
  await runProgram('twoMembers', kafka);
  expect(causesIn(kafka.report())).toEqual([expect.stringContaining('joined the new group')]);
});
