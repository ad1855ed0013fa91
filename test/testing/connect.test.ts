import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it } from 'vitest';
import { testConnector } from '../../src/testing/connect/test-connector.ts';
import { startTestBroker, startTestCluster } from '../../src/testing/index.ts';
import { openShared, startSharedBroker } from '../../src/testing/library/shared-broker.ts';

const timeoutMs = 120_000;
const generator = (iterations: number) => ({
  'connector.class': 'Datagen',
  'kafka.topic': 'orders',
  quickstart: 'orders',
  'max.interval': 0,
  iterations,
});
const keysOf = (records: readonly { key: unknown }[]) => records.map(({ key }) => key);
const worker = { 'key.converter': 'StringConverter', 'session.timeout.ms': 600_000 };

describe('Connect in a test broker', () => {
  it('creates no internal topic if its settings forbid it, and accepts a pin of the former version', async () => {
    const connect = { worker: { 'internal.topics.automatic.creation.enable': false } };
    await expect(startTestBroker({ timeoutMs, connect })).rejects.toThrow(
      /connect-\w+ does not exist, and internal.topics.automatic.creation.enable is false/,
    );
    const compacted = { config: { 'cleanup.policy': 'compact' } };
    const topics = {
      'connect-configs': compacted,
      'connect-offsets': compacted,
      'connect-status': compacted,
    };
    await using kafka = await startTestBroker({ timeoutMs, connect, topics });
    const pin = { 'key.converter': 'StringConverter', 'key.converter.plugin.version': '4.3.1' };
    await kafka.connector('orders').apply({ ...generator(1), ...pin });
    expect(keysOf(await kafka.records('orders', { count: 1 }))).toEqual(['0']);
  });

  it('runs connectors with TLS and users, reports failures, and rewinds with a snapshot', async () => {
    await using kafka = await startTestBroker({
      timeoutMs,
      tls: true,
      users: { alice: 'secret' },
      connect: { worker, connectors: [{ name: 'orders', config: generator(2) }] },
    });
    expect(kafka.connectUrl).toMatch(/^https:\/\/127\.0\.0\.1:\d+$/);
    const orders = kafka.connector('orders');
    expect(await orders.ready()).toMatchObject({ tasks: [{ id: 0, state: 'RUNNING' }] });
    await kafka.records('orders', { count: 2 });
    const before = await kafka.snapshot();
    await orders.apply(generator(3));
    await kafka.records('orders', { count: 3 });
    await kafka.restore(before);
    await orders.ready();
    expect(keysOf(await kafka.records('orders'))).toEqual(['0', '1']);
    await orders.apply(generator(4));
    expect(keysOf(await kafka.records('orders', { count: 4 }))).toEqual(['0', '1', '2', '3']);

    const broken = kafka.connector('broken');
    await expect(broken.ready({ timeoutMs: 0 })).rejects.toThrow(
      'waited 0 ms for connector broken to run',
    );
    await expect(broken.apply({ 'connector.class': 'FileStreamSource' })).rejects.toThrow(
      '"topic"',
    );
    await broken.apply({
      'connector.class': 'FileStreamSink',
      topics: 'orders',
      file: import.meta.dirname,
    });
    await expect(broken.ready()).rejects.toThrow(
      /task 0 has failed: .*Couldn't find or create file/s,
    );
    await broken.delete();
    expect(await broken.status()).toBeNull();
  });

  it('fails startup for an invalid connector or option, and is absent by default', async () => {
    await expect(
      startTestBroker({ connect: { connectors: [{ name: 'a', 'connector.class': 'Nothing' }] } }),
    ).rejects.toThrow(/connector a: .*matches Nothing/);
    await expect(startTestBroker({ connect: { connector: [] } as object })).rejects.toThrow(
      'connect has no option connector',
    );
    await using kafka = await startTestBroker();
    expect(kafka.connectUrl).toBeNull();
    expect(() => kafka.connector('a')).toThrow('set the connect option');
  });

  it("deletes a test's own connectors from a shared broker", async () => {
    await using shared = await startSharedBroker({
      connect: { connectors: [{ name: 'kept', config: generator(1) }] },
    });
    const kafka = await openShared({ ...shared, adminUrl: shared.adminUrl! }, { timeoutMs });
    const own = kafka.connector(kafka.name('own'));
    await own.apply(generator(1));
    await own.ready({ timeoutMs });
    await kafka.close();
    expect(await (await fetch(`${kafka.connectUrl}/connectors`)).json()).toEqual(['kept']);
  });

  it('keeps running in a cluster after its first broker has stopped', async () => {
    await using kafka = await startTestCluster({
      timeoutMs,
      topics: { orders: {} },
      connect: { worker: { ...worker, 'offset.storage.partitions': 1 } },
    });
    await kafka.brokers[0]!.stop();
    await kafka.connector('orders').apply(generator(2));
    await kafka.connector('orders').ready();
    expect(await kafka.records('orders', { count: 2 })).toHaveLength(2);
  });
});

it('times out requests to a Connect worker that does not respond', async () => {
  const server = createServer(() => {}).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const connector = testConnector({ url, login: null, ca: undefined }, 'orders', 1, async () => []);
  const calls = [connector.status(), connector.delete(), connector.apply({}, { timeoutMs: 1 })];
  await Promise.all(calls.map((call) => expect(call).rejects.toThrow('waited 1 ms for')));
  server.close().closeAllConnections();
});
