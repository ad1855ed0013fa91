/** A recording contains nothing of a connector's config, and can still be replayed. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Replay } from '../../../src/broker/recorder/replay.ts';
import { Client } from '../../../src/client/client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { CompressionType } from '../../../src/protocol/compression/compression.ts';
import { startTestBroker, startTestCluster } from '../../../src/testing/index.ts';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const timeoutMs = 120_000;
const SECRET = 'passw0rd';
const COMPACTED = { config: { 'cleanup.policy': 'compact' } };
const config = (owner: 'connector' | 'task', padding = 0) =>
  JSON.stringify({
    properties: {
      url: `jdbc:mysql://a:${SECRET}@b`,
      note: 'x'.repeat(padding),
      [`${owner}.class`]: 'Jdbc',
    },
  });
const RECORDS = [
  { key: 'commit-orders', value: '{"tasks":1}' },
  { key: 'connector-orders', value: config('connector') },
  { key: 'task-orders-0', value: config('task', 100_000) },
  { key: 'session-key', value: `{"key":"${SECRET}","algorithm":"HmacSHA256"}` },
  { key: 'status-task-orders-0', value: `{"state":"FAILED","trace":"cannot open a:${SECRET}@b"}` },
];

function expectHarmless(path: string, ending = 'end'): void {
  expect(readFileSync(path).includes(SECRET), `a secret in ${path}`).toBe(false);
  const replay = new Replay(path);
  while (replay.step());
  expect(replay.ending).toEqual({ kind: ending });
}

async function send(
  { bootstrapServers }: { bootstrapServers: string },
  topic: string,
  records: readonly { key: string; value: string; partition?: number }[],
  compressionType: CompressionType = CompressionType.NONE,
): Promise<void> {
  const client = new Client({ bootstrapServers });
  const bytes = records.map(({ key, value, partition = 0 }) => ({
    key: Buffer.from(key),
    value: Buffer.from(value),
    partition,
    timestampMs: Date.now(),
    headers: [],
  }));
  const producer = new Producer(client, { compressionType, lingerMs: 5 });
  await Promise.all(bytes.map((it) => producer.send(topic, it))).finally(() => client.close());
}

function watchWarnings() {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  return () => warn.mock.calls.map(([it]) => String(it));
}

it('omits the passwords of a connector that a worker stores, and that it reads after a restart', async () => {
  const directory = temporaryDirectory();
  const warnings = watchWarnings();
  const file = join(directory, 'in.txt');
  writeFileSync(file, 'an ordinary line\n');
  const source = { 'connector.class': 'FileStreamSource', file, topic: 'lines' };
  const secrets = { 'connection.password': SECRET, 'any.url': `https://a:${SECRET}@b` };
  for (const name of ['first', 'second']) {
    const options = { dataDir: join(directory, 'data'), record: join(directory, name) };
    await using kafka = await startTestBroker({ ...options, timeoutMs, connect: true });
    if (name === 'first') await kafka.connector('lines').apply({ ...source, ...secrets });
    await kafka.connector('lines').ready();
    await kafka.records('lines', { count: 1 });
    const stored = await fetch(`${kafka.connectUrl}/connectors/lines/config`);
    expect(await stored.json()).toMatchObject(secrets);
  }
  for (const name of ['first', 'second']) {
    expectHarmless(join(directory, name));
    expect(readFileSync(join(directory, name)).includes('an ordinary line')).toBe(true);
  }
  expect(warnings()).toEqual([]);
});

it('omits the secrets in any topic, also from followers and under injected faults', async () => {
  const directory = temporaryDirectory();
  {
    const topics = { own: { ...COMPACTED, replicationFactor: 2 } };
    const record = join(directory, 'run');
    await using kafka = await startTestCluster({ brokers: 2, timeoutMs, topics, record });
    kafka.faults.add({ api: 'Produce', topic: 'own', error: 'NOT_ENOUGH_REPLICAS', times: 1 });
    await send(kafka, 'own', RECORDS);
    kafka.faults.add({ api: 'Fetch', topic: 'own', delayMs: 1, when: 'after' });
    for (const it of RECORDS) await send(kafka, 'own', [it]);
    const read = await kafka.records('own', { count: 2 * RECORDS.length, decode: String });
    expect(read).toMatchObject([...RECORDS, ...RECORDS]);
  }
  expect(readdirSync(directory)).toHaveLength(2);
  for (const name of readdirSync(directory)) expectHarmless(join(directory, name));
});

it('omits the secrets of a request that a fault rejects in part', async () => {
  const record = join(temporaryDirectory(), 'run');
  {
    const topics = { own: { ...COMPACTED, partitions: 2 } };
    await using kafka = await startTestBroker({ timeoutMs, topics, record });
    const error = 'NOT_ENOUGH_REPLICAS';
    const fault = kafka.faults.add({ api: 'Produce', topic: 'own', partition: 0, error, times: 1 });
    await send(
      kafka,
      'own',
      [0, 1].map((partition) => ({ ...RECORDS[1]!, partition })),
    );
    await fault.hit();
  }
  expectHarmless(record);
});

it('omits the secrets in a restored snapshot', async () => {
  const record = join(temporaryDirectory(), 'run');
  {
    await using kafka = await startTestBroker({ timeoutMs, topics: { own: COMPACTED }, record });
    await send(kafka, 'own', RECORDS);
    await kafka.restore(await kafka.snapshot());
    await send(kafka, 'own', RECORDS);
    expect(await kafka.records('own', { decode: String })).toMatchObject([...RECORDS, ...RECORDS]);
  }
  expectHarmless(record);
});

it('omits the secrets in the data from before the recording, which the broker compacts', async () => {
  const directory = temporaryDirectory();
  const dataDir = join(directory, 'data');
  const topics = {
    own: { config: { ...COMPACTED.config, 'segment.ms': 1, 'min.cleanable.dirty.ratio': 0 } },
  };
  {
    const idle = { 'log.cleaner.backoff.ms': 3_600_000 };
    await using kafka = await startTestBroker({ timeoutMs, dataDir, topics, config: idle });
    for (let round = 0; round < 4; round++) await send(kafka, 'own', RECORDS);
    expect(await kafka.records('own')).toHaveLength(4 * RECORDS.length);
  }
  const record = join(directory, 'run');
  {
    const eager = { 'log.cleaner.backoff.ms': 20 };
    await using kafka = await startTestBroker({ timeoutMs, dataDir, record, config: eager });
    await waitUntil(async () => (await kafka.records('own')).length < 4 * RECORDS.length);
  }
  expectHarmless(record);
});

it.each([
  ['the worker', CompressionType.SNAPPY, {}],
  ['the broker', CompressionType.NONE, { 'compression.type': 'gzip' }],
])('stops before a config that %s compresses, and says so', async (_, codec, own) => {
  const directory = temporaryDirectory();
  const warnings = watchWarnings();
  const topics = { own: { config: { ...COMPACTED.config, ...own } } };
  for (const name of ['produced', 'stored']) {
    const options = { dataDir: join(directory, 'data'), record: join(directory, name) };
    await using kafka = await startTestBroker({
      ...options,
      timeoutMs,
      ...(name === 'produced' && { topics }),
    });
    if (name === 'produced') await send(kafka, 'own', RECORDS, codec);
    expect(await kafka.records('own', { decode: String })).toMatchObject(RECORDS);
  }
  for (const name of ['produced', 'stored']) expectHarmless(join(directory, name), 'cut');
  const message = expect.stringMatching(/recording has stopped.*compression\.type/);
  expect(warnings()).toEqual([message, message]);
});

it("keeps an application's records whose keys resemble Connect's, also if they are compressed", async () => {
  const record = join(temporaryDirectory(), 'run');
  const warnings = watchWarnings();
  const records = [
    { key: 'task-1', value: '{"properties":{"title":"feed the cat"}}' },
    { key: 'commit-1', value: '{"signature":{"algorithm":"HmacSHA256"}}' },
    { key: 'task-1', value: '{"title":"water the plants"}' },
  ];
  {
    await using kafka = await startTestBroker({ timeoutMs, topics: { own: COMPACTED }, record });
    await send(kafka, 'own', records);
    for (const { key, value } of records)
      await send(kafka, 'own', [{ key, value: value.padEnd(1000) }], CompressionType.GZIP);
  }
  expectHarmless(record);
  for (const { value } of records) expect(readFileSync(record).includes(value), value).toBe(true);
  expect(warnings()).toEqual([]);
});
