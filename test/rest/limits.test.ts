/** Tests the REST proxy's limits, and that a slow client does not block others. */
import { type ClientRequest, request } from 'node:http';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import { type Caller, Callers } from '../../src/rest/callers.ts';
import type { ConsumerSettings } from '../../src/rest/v2/consumer.ts';
import { Consumers } from '../../src/rest/v2/consumers.ts';
import { RestProxy, V2_BINARY } from './rest-proxy.ts';

describe('a proxy', () => {
  let proxy: RestProxy;
  let root = '';

  beforeAll(async () => {
    proxy = await RestProxy.start();
    root = `/v3/clusters/${(await proxy.cluster()).clusterId}`;
    await proxy.createTopic('orders', 1);
  });
  afterAll(() => proxy.stop());

  function open(path: string, headers: Record<string, string | number>): ClientRequest {
    const asked = request(`${proxy.server.url}${path}`, { method: 'POST', headers });
    // The proxy closes the connection eventually, which is not an error here.
    return asked.on('error', () => {});
  }

  it('rejects an oversized body without waiting for it', async () => {
    const headers = { 'content-type': V2_BINARY, 'content-length': 17 * 1024 * 1024 };
    const asked = open('/topics/orders', headers);
    asked.flushHeaders();
    const status = await new Promise((resolve) => {
      asked.on('response', ({ statusCode }) => resolve(statusCode));
    });
    expect(status).toBe(413);
    asked.destroy();
  });

  it('serves other clients while one stalls in its request body and one does not read its response', async () => {
    const half = open('/topics/orders', { 'content-type': V2_BINARY, 'content-length': 1000 });
    half.write('{"records": [');
    const deaf = open(`${root}/topics/orders/records`, { 'content-type': 'application/json' });
    const opened = new Promise((resolve) => {
      // The test never reads this response.
      deaf.on('response', resolve);
    });
    const record = JSON.stringify({ value: { type: 'STRING', data: 'x'.repeat(100) } });
    for (let i = 0; i < 100; i++) deaf.write(record.repeat(100));
    await opened;
    const { status } = await proxy.request(
      'POST',
      '/topics/orders',
      { records: [{ value: 'YQ==' }] },
      { 'content-type': V2_BINARY },
    );
    expect(status).toBe(200);
    half.destroy();
    deaf.destroy();
  });
});

describe('consumer instances', () => {
  const settings: ConsumerSettings = {
    format: 'binary',
    offsetReset: 'latest',
    isAutoCommitEnabled: true,
    minBytes: -1,
    requestTimeoutMs: 1000,
  };
  // These clients never connect.
  const newClient = (): Client => new Client({ bootstrapServers: '127.0.0.1:1' });
  const client = newClient();
  const caller: Caller = {
    schemas: null,
    user: '',
    client,
    producer: new Producer(client),
    newClient,
  };

  it('limits consumer instances to 1,000', async () => {
    const consumers = new Consumers();
    for (let i = 0; i < 1000; i++) consumers.create(caller, 'group', settings, `${i}`);
    expect(() => consumers.create(caller, 'group', settings)).toThrow('delete some first');
    await consumers.delete(caller, 'group', '7');
    consumers.create(caller, 'group', settings);
    await consumers.close();
  });

  it('expires idle consumer instances', async () => {
    const consumers = new Consumers(1);
    const name = consumers.create(caller, 'group', settings);
    const isThere = (): Promise<unknown> => consumers.use(caller, 'group', name, () => true);
    await vi.waitFor(() => expect(isThere()).rejects.toThrow('Consumer instance not found.'), {
      timeout: 60_000,
      // The interval is long because each check resets the instance's idle timeout.
      interval: 1500,
    });
    await consumers.close();
  });
});

it('maps every spelling of an Authorization header to the same caller', async () => {
  // These callers never connect to a broker.
  const callers = new Callers(
    { client: { bootstrapServers: '127.0.0.1:1' }, authenticates: true },
    null,
  );
  const callerOf = (scheme: string, login: string): Promise<Caller> => {
    return callers.use(`${scheme}${btoa(login)}`, (caller) => caller);
  };
  const alice = await callerOf('Basic ', 'alice:secret');
  for (let i = 1; i <= 1000; i++) {
    expect(await callerOf(`basic${' '.repeat(i)}`, 'alice:secret')).toBe(alice);
  }
  expect((await callerOf('Basic ', 'bob:secret')).user).toBe('bob');
  await callers.close();
});
