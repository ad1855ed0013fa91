/** Tests `odradek/hosted` against a host in this process. The suite `install` runs its setup in Vitest and Jest. */
import { existsSync } from 'node:fs';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { serveHost } from '../../../src/cli/host/serve-host.ts';
import { TestingClient } from '../../../src/testing/api/testing-client.ts';
import { BrokerHost } from '../../../src/testing/host/broker-host.ts';
import {
  type HostedBrokerOptions,
  startHostedBroker,
  vitestBroker,
  WaitError,
} from '../../../src/testing/hosted/index.ts';
import { startTestBroker } from '../../../src/testing/library/test-broker.ts';

let server: Awaited<ReturnType<typeof serveHost>>;

beforeAll(async () => {
  server = await serveHost(new BrokerHost());
  process.env['ODRADEK_HOSTS'] = server.url;
});
afterAll(async () => {
  delete process.env['ODRADEK_HOSTS'];
  await server.close();
});

async function start(options: HostedBrokerOptions = {}) {
  const kafka = await startHostedBroker({ timeoutMs: 60_000, ...options });
  onTestFinished(kafka.stop);
  return kafka;
}

it('a hosted broker stores and returns the same records as one in the process', async () => {
  const binary = Buffer.from([0, 255, 1]);
  const values = ['', 'é\n"', '{"a": 1.0}', '12', null, binary, [], { base64: 'AP8B' }];
  const records = [...values, { id: 2n ** 63n, at: new Date(0), small: 1e-7 }].map((value, at) => ({
    value,
    key: [binary.subarray(1), 'key', null][at % 3],
    headers: { text: 'a', twice: [binary, null] },
    timestamp: new Date(Date.now() + at),
  }));
  const topics = { orders: { records } };
  const local = await startTestBroker({ topics, timeoutMs: 60_000 });
  onTestFinished(local.stop);
  const hosted = await start({ topics });
  for (const kafka of [local, hosted]) await kafka.produce('orders', records[0]!);
  for (const options of [{ count: 10 }, { decode: async (bytes: Uint8Array) => [...bytes] }]) {
    expect(await hosted.records('orders', options)).toEqual(await local.records('orders', options));
  }
  for (const value of [
    new Map([[1, 2]]),
    { total: Number.NaN },
    { at: new Date(Number.NaN) },
    new Int32Array(1),
    new Date(0),
    new Date(Number.NaN),
    () => {},
  ]) {
    await expect(hosted.produce('orders', { value })).rejects.toThrow(TypeError);
  }
  await expect(hosted.records('orders', { cuont: 1 } as object)).rejects.toThrow('cuont');
  await expect(hosted.records('orders', { count: 11, timeoutMs: 1 })).rejects.toThrow(WaitError);
});

it("a hosted broker's faults, requests, groups, audit and clock follow a real client", async () => {
  const kafka = await start({ topics: { orders: { partitions: 2 } } });
  const brokers = [kafka.bootstrapServers];
  const client = new Kafka({ brokers, logLevel: logLevel.NOTHING });
  const consumer = client.consumer({ groupId: 'bill/ing', maxWaitTimeInMs: 50 });
  onTestFinished(() => consumer.disconnect());
  const fault = await kafka.faults.add({ api: 'JoinGroup', delayMs: 1, times: 1 });
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({ eachMessage: async () => {} });
  await fault.hit();
  expect(await fault.hits()).toBe(1);
  const group = kafka.group('bill/ing');
  expect(await group.ready()).toMatchObject([{ assignment: { orders: [0, 1] } }]);
  await kafka.produce('orders', { value: 'a', partition: 0 });
  await group.caughtUp();
  await consumer.disconnect();
  expect(await kafka.requests({ api: 'LeaveGroup' })).toHaveLength(1);
  expect((await kafka.audit({ accept: [] })).losses).toEqual([]);
  await group.reset({ to: new Date(0) });
  expect(await group.offsets()).toContainEqual({
    topic: 'orders',
    partition: 0,
    offset: 0,
    end: 1,
  });
  await kafka.time.freeze();
  await kafka.time.set(new Date('2100-01-01'));
  await kafka.time.advance('1d');
  expect(await kafka.time.now()).toEqual(new Date('2100-01-02'));
  await expect(kafka.faults.add({ api: 'Fecth' as never, delayMs: 1 })).rejects.toThrow('Fetch');
  await kafka.stop();
  await expect(kafka.records('orders')).rejects.toThrow('the broker has stopped');
});

it('the Vitest fixture prints why its hosted broker has failed', async () => {
  const print = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => print.mockRestore());
  await vitestBroker()({ task: { result: { state: 'fail' } } }, async (kafka) => {
    await kafka.faults.add({ disk: 'failing' });
    await expect(kafka.produce('orders', { value: 'a' })).rejects.toThrow();
  });
  expect(print.mock.calls.join()).toMatch(/does not respond.*the broker is shutting down/s);
});

it("a hosted broker's connectors start after its initial records, and their helpers report codes", async () => {
  const config = {
    'connector.class': 'Datagen',
    'kafka.topic': 'orders',
    quickstart: 'orders',
    'max.interval': 0,
    iterations: 1,
  };
  const kafka = await start({
    topics: { orders: { records: [{ value: 'first' }] } },
    users: { alice: 'secret' },
    tls: true,
    connect: {
      connectors: [{ name: 'source', config }],
      worker: { 'value.converter': 'org.apache.kafka.connect.storage.StringConverter' },
    },
  });
  const source = kafka.connector('source');
  expect(await source.ready()).toMatchObject({ connector: { state: 'RUNNING' } });
  expect(await kafka.records('orders', { count: 2 })).toMatchObject([
    { value: 'first' },
    { value: expect.stringContaining('orderid=') },
  ]);
  await expect(source.apply({ ...config, quickstart: 'none' })).rejects.toMatchObject({
    code: 'INVALID_REQUEST',
  });
  await expect(kafka.connector('other').ready({ timeoutMs: 1 })).rejects.toMatchObject({
    code: 'WAIT_TIMEOUT',
  });
  await source.delete();
  await expect.poll(source.status, { timeout: 60_000 }).toBeNull();
  await source.delete();
  await source.apply(config);
  expect(await source.ready()).toMatchObject({ name: 'source' });
  await kafka.stop();
  await expect(source.delete()).rejects.toMatchObject({ code: 'STOPPED' });
});

it('accepts a user name with an equals sign', async () => {
  const kafka = await start({ users: { 'CN=alice': 'secret' }, topics: ['orders'] });
  expect(await kafka.records('orders')).toEqual([]);
});

it('startHostedBroker names an invalid option, and a missing setup', async () => {
  await expect(start({ record: true } as object)).rejects.toThrow('has no option record');
  for (const [options, message] of [
    [{ users: {} }, 'at least one user'],
    [{ users: { 'a:b': 'c' } }, 'colon'],
    [{ users: { a: undefined } }, 'password of a'],
    [{ connect: 'yes' }, 'connect must be'],
    [{ connect: { plugin: [] } }, 'has no option plugin'],
    [{ rest: 'yes' }, 'rest must be'],
    [{ ports: [70_000] }, 'ports'],
    [{ from: null }, 'from must be'],
  ] as const) {
    await expect(start(options as object)).rejects.toThrow(message);
  }
  await expect(start({ config: { 'num.partitions': 0 } })).rejects.toThrow('num.partitions');
  await expect(start({ topics: { 'a:3': {} } })).rejects.toThrow('a:3');
  await expect(start({ timeoutMs: 60_001 })).rejects.toThrow('at most 60000');
  vi.stubEnv('ODRADEK_HOSTS', '');
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(start()).rejects.toThrow("add globalSetup: 'odradek/hosted/setup'");
});

it('startHostedBroker skips a host that has ended', async () => {
  const ended = await serveHost(new BrokerHost());
  await ended.close();
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const hosts of [`${ended.url},${server.url}`, `${server.url},${ended.url}`]) {
    vi.stubEnv('ODRADEK_HOSTS', hosts);
    expect(await (await start()).group('..').offsets()).toEqual([]);
  }
});

it('a hosted cluster keeps records with a schema while a broker is down', async () => {
  const schema = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] };
  const value = { id: 2n ** 60n + 1n };
  const topics = { orders: { valueSchema: { schema }, records: [{ value }] } };
  const kafka = await start({ brokers: 3, schemaRegistry: true, topics });
  await kafka.moveLeader('orders', 0, 2);
  await kafka.brokers[1]!.stop();
  expect(await kafka.records('orders', { count: 1 })).toMatchObject([{ value }]);
  await kafka.brokers[1]!.restart();
  await expect(kafka.partition([1], [9])).rejects.toThrow('9');
  await kafka.heal();
});

it('a hosted broker restores its own snapshots, and another one starts from them', async () => {
  const value = Buffer.from([0, 255, 13, 10, 13, 10]);
  const kafka = await start({ topics: { orders: { records: [{ value }] } } });
  const snapshot = await kafka.snapshot();
  await kafka.produce('orders', { value: 'later' });
  const copy = await start({ from: snapshot });
  await kafka.restore(snapshot);
  for (const it of [kafka, copy]) expect(await it.records('orders')).toMatchObject([{ value }]);
  // The copy's first snapshot has the same id.
  await expect(kafka.restore(await copy.snapshot())).rejects.toThrow('not taken of this broker');
  await snapshot.delete();
  await expect(kafka.restore(snapshot)).rejects.toMatchObject({ code: 'NOT_FOUND' });
  await kafka.stop();
  await expect(start({ from: snapshot })).rejects.toMatchObject({ code: 'STOPPED' });
});

it('a hosted broker serves the REST proxy and the console', async () => {
  const kafka = await start({ rest: true, console: true, topics: { orders: {} } });
  expect(await (await fetch(`${kafka.restUrl}/topics`)).json()).toEqual(['orders']);
  expect(await (await fetch(kafka.adminUrl)).text()).toContain('<html');
});

it('a client and the helpers reach a hosted cluster with users and TLS', async () => {
  const users = { alice: 'se:crét', bob: 'other' };
  const topics = {
    orders: { valueSchema: { schema: '"string"' }, records: [{ value: 'a' }] },
    bills: {},
  };
  const kafka = await start({ users, tls: true, ports: [0, 0], schemaRegistry: true, topics });
  expect(kafka.brokers).toHaveLength(2);
  const producer = new Kafka({
    ...kafka.clientSettings('bob').kafkajs,
    logLevel: logLevel.NOTHING,
  }).producer();
  await producer.connect();
  await producer.send({ topic: 'bills', messages: [{ value: 'b' }] });
  await producer.disconnect();
  expect((await kafka.requests({ api: 'Produce', topic: 'bills' }))[0]!.principal).toBe('User:bob');
  expect(await kafka.records('orders', { count: 1 })).toMatchObject([{ value: 'a' }]);
  await expect(
    new TestingClient(kafka.adminUrl).call('POST /testing/snapshots'),
  ).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  await kafka.stop();
  expect(existsSync(kafka.tls!.caFile)).toBe(false);
});
