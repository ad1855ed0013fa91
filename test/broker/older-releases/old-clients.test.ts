/** What old clients get beyond the comparison with Apache Kafka: limits, progress, clusters and diagnostics. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { decodeGroupRecord } from '../../../src/broker/core/group/group-record-codec.ts';
import { Client } from '../../../src/client/client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { startBroker } from '../../../src/index.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { FetchResponse } from '../../../src/protocol/generated/fetch.ts';
import { buildEndTxnMarkerBatch } from '../../../src/protocol/records/control-record.ts';
import { decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import { endOffsetOf } from '../../../src/protocol/records/end-offset.ts';
import { startTestBroker, startTestCluster } from '../../../src/testing/index.ts';
import { runCommand } from '../../cli/run-command.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { TcpClient } from '../../support/tcp-client.ts';
import { consumed, messageSet } from './message-sets.ts';

const MIB = 1024 * 1024;
const ONE = messageSet(0, [{ value: 'a' }]);

function creation(values: Record<string, string> = {}, name = 't') {
  const configs = Object.entries(values).map(([name, value]) => ({ name, value }));
  return { topics: [{ name, numPartitions: 3, replicationFactor: 1, configs }], timeoutMs: 30_000 };
}

function production(...sets: Buffer[]) {
  const partitionData = sets.map((records, index) => ({ index, records }));
  return { acks: 1, timeoutMs: 1000, topicData: [{ name: 't', partitionData }] };
}

function fetching(fetchOffset: number, partitionMaxBytes = MIB) {
  return { topics: [{ topic: 't', partitions: [{ fetchOffset, partitionMaxBytes }] }] };
}

function brokerWithTopic(properties: Record<string, string>, configs: Record<string, string> = {}) {
  const sim = new SimBroker({ properties: { 'odradek.kafka.version': '3.0', ...properties } });
  expect(sim.requestOnce('CreateTopics', 0, creation(configs)).topics[0]!.errorCode).toBe(
    ErrorCode.NONE,
  );
  return {
    sim,
    produce: (...sets: Buffer[]) =>
      sim
        .requestOnce('Produce', 2, production(...sets))
        .responses[0]!.partitionResponses.map((it) => it.errorCode),
    fetch: (offset: number) =>
      consumed(
        sim.requestOnce('Fetch', 2, fetching(offset)).responses[0]!.partitions[0]!
          .records as Buffer,
      ),
  };
}

async function connect(address: string): Promise<TcpClient> {
  const client = await TcpClient.open(Number(address.split(':')[1]), '127.0.0.1', 'billing');
  onTestFinished(() => client.close());
  return client;
}

it('the message sets of one request decompress to at most socket.request.max.bytes', () => {
  const { sim, produce } = brokerWithTopic({ 'socket.request.max.bytes': `${MIB}` });
  const set = messageSet(1, [{ value: Buffer.alloc(600_000) }], 1);
  expect(produce(set, set, ONE)).toEqual([
    ErrorCode.NONE,
    ErrorCode.MESSAGE_TOO_LARGE,
    ErrorCode.NONE,
  ]);
  expect(sim.linesWith('cannot convert records')).toHaveLength(1);
});

it('a message set with a truncated end is refused whole', () => {
  const { produce, fetch } = brokerWithTopic({});
  expect(produce(Buffer.concat([ONE, ONE.subarray(0, 20)]))).toEqual([ErrorCode.CORRUPT_MESSAGE]);
  expect(fetch(0)).toEqual([]);
});

it('an old fetch converts a large compressed batch in parts', () => {
  const { produce, fetch } = brokerWithTopic({});
  produce(messageSet(1, Array(6).fill({ value: Buffer.alloc(MIB) }), 3));
  expect([0, 4].map((at) => fetch(at).map((it) => it.offset))).toEqual([
    [0, 1, 2, 3],
    [4, 5],
  ]);
});

it("an old consumer gets a topic's log append time", () => {
  const { sim, produce, fetch } = brokerWithTopic(
    {},
    { 'message.timestamp.type': 'LogAppendTime' },
  );
  const beforeMs = sim.broker.wallMs;
  produce(ONE);
  expect(fetch(0)[0]!.attributes).toBe(8);
  expect(fetch(0)[0]!.timestamp).toBeGreaterThanOrEqual(beforeMs);
});

it.each([
  [{ 'log.segment.bytes': '100' }, {}],
  [{}, { 'segment.index.bytes': '0', 'flush.messages': '0', 'index.interval.bytes': '0' }],
])('the log works with the lowest values of Kafka 3.0: %o %o', (properties, configs) => {
  const { sim, produce, fetch } = brokerWithTopic(properties, configs);
  for (const offset of [0, 1, 2]) {
    expect(produce(ONE)).toEqual([ErrorCode.NONE]);
    expect(fetch(offset)).toMatchObject([{ offset }]);
  }
  expect(sim.broker.partitions.find('t', 0)!.log!.segments.count).toBe(3);
  expect(sim.linesWith('cannot apply')).toEqual([]);
});

it('an old consumer gets past a transaction marker, and test helpers see its records', async () => {
  await using kafka = await startTestBroker({
    kafkaVersion: '3.9',
    topics: { t: {} },
    timeoutMs: 30_000,
  });
  const client = new Client(kafka);
  onTestFinished(() => client.close());
  const producer = new Producer(client, { transactionalId: 'writer' });
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.send('t', {
    key: null,
    value: null,
    headers: [],
    timestampMs: Date.now(),
    partition: 0,
  });
  await producer.commitTransaction();
  await expect.poll(() => kafka.records('t')).toHaveLength(1);
  const [consumer, writer] = [
    await connect(kafka.bootstrapServers),
    await connect(kafka.bootstrapServers),
  ];
  const waiting = consumer.request('Fetch', 2, {
    ...fetching(1, 80),
    minBytes: 1,
    maxWaitMs: 30_000,
  });
  await expect.poll(() => kafka.requests({ api: 'Fetch', clientId: 'billing' })).toHaveLength(1);
  await writer.request('Produce', 0, production(messageSet(0, [{}, {}], 1)));
  const records = (await waiting).responses[0]!.partitions[0]!.records as Buffer;
  expect(consumed(records)).toMatchObject([{ offset: 2 }, { offset: 3 }]);
  expect(endOffsetOf(records)).toBe(4);
  expect(kafka.requests({ api: 'Produce', clientId: 'billing' })).toMatchObject([
    { recordCount: 2 },
  ]);
  kafka.faults.add({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER' });
  const { responses } = await writer.request('Produce', 0, production(ONE));
  expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

it('every broker of a cluster forwards CreateTopics 0', async () => {
  await using kafka = await startTestCluster({ kafkaVersion: '3.9', timeoutMs: 30_000 });
  for (const [i, address] of kafka.bootstrapServers.split(',').entries()) {
    const { topics } = await (await connect(address)).request(
      'CreateTopics',
      0,
      creation({}, `t${i}`),
    );
    expect(topics).toMatchObject([{ errorCode: ErrorCode.NONE }]);
  }
});

it('a topic with removed configs opens without the option, and can be changed', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'odradek-old-configs-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true, force: true }));
  {
    await using old = await startBroker({ port: 0, dataDir, kafkaVersion: '3.9' });
    const client = await connect(old.bootstrapServers);
    await client.request(
      'CreateTopics',
      0,
      creation({ 'segment.bytes': '100', 'message.format.version': '3.0' }),
    );
    for (let i = 0; i < 3; i++) await client.request('Produce', 0, production(ONE));
  }
  await using broker = await startBroker({ port: 0, dataDir });
  const { stdout } = await runCommand([
    'consume',
    't',
    '--from-beginning',
    '-x',
    '-b',
    broker.bootstrapServers,
  ]);
  expect(`${stdout}`).toBe('a\na\na\n');
  const resources = [
    { resourceType: 2, resourceName: 't', configs: [{ name: 'retention.ms', value: '-1' }] },
  ];
  const { responses } = await (await connect(broker.bootstrapServers)).request(
    'IncrementalAlterConfigs',
    1,
    { resources },
  );
  expect(responses).toMatchObject([{ errorCode: ErrorCode.NONE }]);
});

it('why names the option for a removed version, even after the client has reconnected', async () => {
  await using broker = await startBroker({ port: 0 });
  const refused = (await connect(broker.bootstrapServers)).request('Produce', 2, production(ONE));
  await expect(refused).rejects.toThrow('closed');
  const why = async (...name: string[]) =>
    `${(await runCommand(['why', ...name, '-b', broker.bootstrapServers])).stdout}`.replace(
      /\s+/g,
      ' ',
    );
  const advice = /billing from .*Produce version 2 .* --kafka-version 3\.9/;
  expect(await why('billing')).toMatch(advice);
  await (await connect(broker.bootstrapServers)).request('Metadata', 0, { topics: [] });
  expect(await why()).toMatch(advice);
});

// Apache Kafka 3.9 reports false for every config.
it('DescribeConfigs 0 marks the defaults', () => {
  const { sim } = brokerWithTopic({}, { 'segment.bytes': '100' });
  const resources = [
    { resourceType: 2, resourceName: 't', configurationKeys: ['segment.bytes', 'segment.ms'] },
  ];
  const { configs } = sim.requestOnce('DescribeConfigs', 0, { resources }).results[0]!;
  expect(configs.map((it) => it.isDefault)).toEqual([false, true]);
});

it.each([
  ['3.9', 3],
  ['4.0', 3],
  ['4.1', 4],
])('Kafka %s stores offsets in version %i, with the topic id', (release, version) => {
  const sim = new SimBroker({
    properties: { 'odradek.kafka.version': release, 'offsets.topic.num.partitions': '1' },
  });
  const { topicId } = sim.requestOnce('CreateTopics', 7, creation()).topics[0]!;
  sim.requestOnce('FindCoordinator', 0, { key: 'g' });
  sim.requestOnce('OffsetCommit', 2, {
    groupId: 'g',
    topics: [{ name: 't', partitions: [{ committedOffset: 7 }] }],
  });
  const topics = [{ topic: '__consumer_offsets', partitions: [{ partitionMaxBytes: MIB }] }];
  const { records } = sim.requestOnce('Fetch', 4, { topics }).responses[0]!.partitions[0]!;
  const { key, value } = decodeBatches(records as Buffer)
    .at(-1)!
    .records.at(-1)!;
  expect(value!.readInt16BE(0)).toBe(version);
  expect(decodeGroupRecord(key!, value, -1)).toMatchObject({ value: { offset: 7, topicId } });
});

it('a backlog in the first partition does not starve the others of an old fetch', () => {
  const { sim, produce } = brokerWithTopic({});
  produce(messageSet(1, [{ value: Buffer.alloc(4 * MIB) }], 3), ONE, ONE);
  const topics = [
    {
      topic: 't',
      partitions: [0, 1, 2].map((partition) => ({ partition, partitionMaxBytes: MIB })),
    },
  ];
  const served = new Set<number>();
  for (let i = 0; i < 5; i++) {
    const { partitions } = sim.requestOnce('Fetch', 2, { topics }).responses[0]!;
    expect(partitions.map((it) => it.partitionIndex)).toEqual([0, 1, 2]);
    for (const it of partitions)
      if ((it.records as Buffer).length > 0) served.add(it.partitionIndex);
  }
  expect(served).toEqual(new Set([0, 1, 2]));
});

it('an old fetch crosses a long run of markers in several ticks, even after its deadline', () => {
  const { sim, produce } = brokerWithTopic({});
  const { partitions, counters, wallMs } = sim.broker;
  const markers = Buffer.concat(Array(50_000).fill(buildEndTxnMarkerBatch(true, 0, 7, 0, wallMs)));
  partitions.find('t', 0)!.log!.appendAsLeader(markers, 0, wallMs, 'coordinator', 0);
  produce(ONE);
  const connection = sim.connect();
  connection.send('Fetch', 2, fetching(0, MIB / 8));
  const charged = [counters.decompressedBytes];
  sim.runUntil(() => {
    charged.push(counters.decompressedBytes);
    return connection.replies.length > 0;
  });
  expect(charged.at(-1)! - charged[0]!).toBeGreaterThan(3 * MIB);
  expect(Math.max(...charged.slice(1).map((it, i) => it - charged[i]!))).toBeLessThan(1.2 * MIB);
  const { responses } = connection.replies[0]!.body as FetchResponse;
  expect(consumed(responses[0]!.partitions[0]!.records as Buffer)).toMatchObject([
    { offset: 50_000 },
  ]);
});

it('AlterConfigs without the option removes a value that only the older release accepts', () => {
  const { sim } = brokerWithTopic({ 'odradek.kafka.version': '3.9' }, { 'segment.bytes': '100' });
  const segmentBytes = () => sim.broker.partitions.find('t', 0)!.config.segmentBytes;
  expect(segmentBytes()).toBe(100);
  sim.restart('clean', {});
  const resources = [{ resourceType: 2, resourceName: 't', configs: [] }];
  expect(sim.requestOnce('AlterConfigs', 2, { resources }).responses).toMatchObject([
    { errorCode: ErrorCode.NONE },
  ]);
  sim.restart('clean', { 'odradek.kafka.version': '3.9' });
  sim.requestOnce('Metadata', 1, { topics: null });
  expect(segmentBytes()).toBe(1024 * MIB);
});
