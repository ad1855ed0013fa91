import { afterEach, beforeAll, expect, it } from 'vitest';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { layOut, memberProperties } from '../../src/start/cluster-properties.ts';
import { nodeProperties } from '../../src/start/node-properties.ts';
import { startTestBroker, startTestCluster } from '../../src/testing/index.ts';
import { buildProgram, killAll, Odradek } from '../cli/program-process.ts';
import { freePorts } from '../support/free-port.js';
import { TcpClient } from '../support/tcp-client.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const HOST = '127.0.0.1';

beforeAll(buildProgram);
afterEach(killAll);

async function autoCreate(address: string): Promise<number> {
  const client = await TcpClient.open(Number(address.split(':')[1]));
  const request = { topics: [{ name: 'new' }], allowAutoTopicCreation: true };
  const { topics } = await client.request('Metadata', 12, request);
  client.socket.destroy();
  return topics[0]!.errorCode;
}

it('strict mode leaves timeouts and replication at the defaults of Apache Kafka, unless they are set', () => {
  const given = new Map([
    ['odradek.strict', ' TRUE'],
    ['broker.session.timeout.ms', '7000'],
  ]);
  const layout = layOut(HOST, 'MkU3OEVBNTcwNTJENDM2Qg', 3, [1, 2, 3, 4, 5, 6]);
  const member = memberProperties(layout, layout.members[0]!, given);
  for (const properties of [nodeProperties({ overrides: given }), member]) {
    const tuned = [...properties.keys()].filter((key) => /\.ms$|^default\.|^min\./.test(key));
    expect(tuned).toEqual(['broker.session.timeout.ms']);
  }
});

it.each([
  [{}, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  [{ strict: false }, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  [{ config: { 'odradek.strict': false } }, ErrorCode.NONE],
  [{ strict: true, config: { 'odradek.auto.create.immediate': true } }, ErrorCode.NONE],
])(
  'a test broker with %j gives error %i to the request that creates a topic',
  async (options, code) => {
    await using kafka = await startTestBroker(options);
    expect(await autoCreate(kafka.bootstrapServers)).toBe(code);
  },
);

it.each([
  ['', '', ErrorCode.NONE],
  ['', 'true', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  ['--testing', '', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
])('odradek start %s with CI=%s gives error %i to that request', async (flag, CI, code) => {
  const args = ['start', '--memory', '--port=0', ...(flag ? [flag] : [])];
  const [address] = await new Odradek(args, {
    env: { ...process.env, CI, GITHUB_ACTIONS: '' },
  }).serving();
  expect(await autoCreate(address!)).toBe(code);
});

it('the helpers of a strict test broker work', async () => {
  await using kafka = await startTestBroker({ strict: true, timeoutMs: 30_000 });
  expect(await autoCreate(kafka.bootstrapServers)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  await kafka.produce('other', { value: 'a' });
  expect(await kafka.records('other')).toMatchObject([{ value: 'a' }]);
});

it('a test cluster listens on its ports, where 0 is a free port', async () => {
  const [first, third] = await freePorts(2);
  await using kafka = await startTestCluster({ ports: [first!, 0, third!], strict: true });
  expect(kafka.bootstrapServers).toMatch(
    new RegExp(`^${HOST}:${first},${HOST}:[1-9]\\d+,${HOST}:${third}$`),
  );
  expect(await autoCreate(`${HOST}:${third}`)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  await expect(startTestCluster({ ports: [0, first!] })).rejects.toThrow(`${first}`);
});

it('a test cluster counts from 0 with node.id=0, and so do its saved snapshots', async () => {
  const saved = temporaryDirectory();
  const options = { brokers: 2, timeoutMs: 30_000 };
  const topics = { orders: { records: [{ value: 'a' }] } };
  await using kafka = await startTestCluster({ ...options, topics, config: { 'node.id': 0 } });
  await (await kafka.snapshot()).save(saved);
  await using copy = await startTestCluster({ ...options, from: saved });
  expect(copy.brokers.map(({ nodeId }) => nodeId)).toEqual([0, 1]);
  expect(await copy.records('orders')).toMatchObject([{ value: 'a' }]);
  await expect(startTestCluster({ ...options, dataDir: saved })).rejects.toThrow('with node.id=0');
});

it.each([
  [{ brokers: 3, ports: [0] }, 'ports must have one port for each broker: expected 3, got 1'],
  [{ ports: [20_000, 20_000] }, 'ports has 20000 twice'],
  [{ ports: [70_000] }, 'ports must have whole numbers from 0 to 65535, got 70000'],
  [{ ports: 9092 as never }, 'ports must be an array of numbers, got 9092'],
])('a test cluster rejects %j', async (options, message) => {
  await expect(startTestCluster(options)).rejects.toThrow(message);
});

it('odradek start --testing takes --ports and --strict', async () => {
  const ports = await freePorts(3);
  const args = ['start', '--testing', '--memory', '--strict', `--ports=${ports}`];
  const addresses = await new Odradek(args).serving();
  expect(addresses).toEqual(ports.map((port) => `${HOST}:${port}`));
  expect(await autoCreate(addresses[1]!)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
});
