import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { describe, expect, it } from 'vitest';
import { type Address, Client, parseBootstrapServers } from '../../src/client/client.ts';
import { fetchCommittedOffsets } from '../../src/client/committed-offsets.ts';
import { Connection } from '../../src/client/connection.ts';
import { UnavailableError } from '../../src/client/kafka-error.ts';
import { partitionOfKey } from '../../src/client/producer/partitioner.ts';
import { startBroker } from '../../src/index.ts';
import { createTopics } from '../../src/protocol/generated/create-topics.ts';
import { listGroups } from '../../src/protocol/generated/list-groups.ts';
import { murmur2 } from '../../src/protocol/murmur2.ts';
import { startTestBroker } from '../../src/testing/index.ts';

describe('bootstrap servers', () => {
  const cases: readonly (readonly [string, object])[] = [
    ['localhost:9092', [{ host: 'localhost', port: 9092 }]],
    [
      'a, b:1',
      [
        { host: 'a', port: 9092 },
        { host: 'b', port: 1 },
      ],
    ],
    ['PLAINTEXT://localhost:9093', [{ host: 'localhost', port: 9093 }]],
    ['SASL_SSL://[::1]:9093', [{ host: '::1', port: 9093 }]],
    ['24100', [{ host: '127.0.0.1', port: 24100 }]],
    ['[::1]:9093', [{ host: '::1', port: 9093 }]],
    ['[fe80::1%eth0]', [{ host: 'fe80::1%eth0', port: 9092 }]],
  ];
  for (const [text, expected] of cases) {
    it(text, () => expect(parseBootstrapServers(text)).toEqual(expected));
  }
  for (const text of ['', 'a:b', 'a:0', 'a:70000', '::1:9092', 'PLAINTEXT://:1', '70000']) {
    it(`rejects the bootstrap servers ${JSON.stringify(text)}`, () => {
      expect(() => parseBootstrapServers(text)).toThrow('is not a valid broker address');
    });
  }
});

describe("keys map to the same partitions as in Kafka's Java client", () => {
  // From Kafka's own test of Utils.murmur2.
  const hashes: readonly (readonly [string, number])[] = [
    ['21', -973932308],
    ['foobar', -790332482],
    ['a-little-bit-long-string', -985981536],
    ['a-little-bit-longer-string', -1486304829],
    ['lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8', -58897971],
    ['abc', 479470107],
  ];
  for (const [key, hash] of hashes) {
    it(key, () => {
      expect(murmur2(Buffer.from(key))).toBe(hash);
      expect(partitionOfKey(Buffer.from(key), 7)).toBe((hash & 0x7fffffff) % 7);
    });
  }
});

it('shares one connection between concurrent requests, and opens none after close', async () => {
  const broker = await startBroker({ port: 0 });
  let connectionCount = 0;
  const door = createServer((outside) => {
    connectionCount++;
    const inside = connect(broker.listeners[0]!.port, '127.0.0.1');
    for (const socket of [outside, inside]) socket.on('error', () => {});
    outside.pipe(inside).pipe(outside);
  });
  await new Promise<void>((resolve) => door.listen(0, '127.0.0.1', resolve));
  const { port } = door.address() as AddressInfo;
  const client = new Client({ bootstrapServers: `127.0.0.1:${port}` });
  await Promise.all(Array.from({ length: 3 }, () => client.fetchMetadata([])));
  const whileOpen = connectionCount;
  await client.close();
  const late = await client.fetchMetadata([]).catch((error: Error) => error);
  const afterwards = connectionCount;
  door.close();
  await broker.stop();
  expect([whileOpen, afterwards]).toEqual([1, 1]);
  expect(late).toBeInstanceOf(UnavailableError);
});

it('times out on a server that never responds', async () => {
  const silent = createServer((socket) => socket.resume());
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
  const { port } = silent.address() as AddressInfo;
  const opening = Connection.open('127.0.0.1', port, {
    connect: () => connect(port, '127.0.0.1'),
    readyEvent: 'connect',
    problemOf: () => null,
    answerTimeoutMs: 50,
  });
  await expect(opening).rejects.toThrow(
    'has not responded for 0.05 s: check that it is a Kafka broker',
  );
  silent.close();
});

it('times out on a broker that stops responding, but waits for a request that may be delayed', async () => {
  await using kafka = await startTestBroker();
  const [{ host, port }] = parseBootstrapServers(kafka.bootstrapServers) as [Address];
  const connection = await Connection.open(host, port, {
    connect: () => connect(port, host),
    readyEvent: 'connect',
    problemOf: () => null,
    answerTimeoutMs: 200,
  });
  kafka.faults.add({ api: 'CreateTopics', delayMs: 500 });
  const request = { topics: [], timeoutMs: 10_000, validateOnly: false };
  expect((await connection.request(createTopics, request)).topics).toEqual([]);
  kafka.faults.add({ api: 'ListGroups', connection: 'silent' });
  const silent = connection.request(listGroups, { statesFilter: [], typesFilter: [] });
  await expect(silent).rejects.toThrow('has not responded for 0.2 s');
  expect(connection.isOpen).toBe(false);
});

it('retries when the connection to the group coordinator closes before the response', async () => {
  await using kafka = await startTestBroker();
  const client = new Client(kafka);
  const fault = kafka.faults.add({ api: 'OffsetFetch', connection: 'close', times: 1 });
  expect(await fetchCommittedOffsets(client, 'readers', null)).toEqual([]);
  expect(fault.hits).toBe(1);
  await client.close();
});

it('rejects pending requests when it is closed', async () => {
  await using kafka = await startTestBroker();
  const client = new Client(kafka);
  const fault = kafka.faults.add({ api: 'ListGroups', connection: 'silent' });
  const asked = client.request(listGroups, { statesFilter: [], typesFilter: [] });
  const refused = expect(asked).rejects.toThrow('is closed');
  await fault.hit({ timeoutMs: 60_000 });
  await client.close();
  await refused;
});

it('connects with any characters in its client id, and reports a rejected ApiVersions', async () => {
  await using kafka = await startTestBroker();
  const client = new Client({ ...kafka, clientId: 'Büro 3 / orders!' });
  expect((await client.fetchMetadata([])).brokers).toHaveLength(1);
  await client.close();
  kafka.faults.add({ api: 'ApiVersions', error: 'INVALID_REQUEST' });
  await expect(new Client(kafka).fetchMetadata([])).rejects.toThrow(
    'rejected the ApiVersions request: INVALID_REQUEST',
  );
});

it('closes immediately, even while connecting to an unresponsive server', async () => {
  const silent = createServer((socket) => socket.resume());
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
  const { port } = silent.address() as AddressInfo;
  const connected = once(silent, 'connection');
  const client = new Client({ bootstrapServers: `127.0.0.1:${port}` });
  const refused = expect(client.fetchMetadata([])).rejects.toThrow('the client is closed');
  await connected;
  await client.close();
  await refused;
  silent.close();
});

it('treats a connection that closes during the TLS handshake as retriable', async () => {
  const stopping = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => stopping.listen(0, '127.0.0.1', resolve));
  const { port } = stopping.address() as AddressInfo;
  const properties = new Map([['security.protocol', 'SSL']]);
  const client = new Client({ bootstrapServers: `127.0.0.1:${port}`, properties });
  const failure = await client.fetchMetadata([]).catch((error: Error) => error);
  stopping.close();
  expect(failure).toBeInstanceOf(UnavailableError);
  expect(String(failure)).toContain('not a TLS listener): the server closed the connection');
});
