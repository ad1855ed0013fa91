/** Tests that a broker in the test's process keeps running under fake timers, and lets the process exit. */
import { createServer } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type Broker, startBroker, startCluster } from '../../src/index.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { batchesOf, batchOf, fetchRequest, produceRequest } from '../simulator/topics.ts';
import { createTopicOverTcp } from '../support/create-topic.ts';
import { TcpClient } from '../support/tcp-client.ts';

/** A date that is older than the retention of any topic. */
const LONG_AGO = new Date('1999-12-31T23:59:59Z');

afterEach(() => {
  vi.useRealTimers();
});

async function produceAndFetch({ listeners }: Broker): Promise<void> {
  const client = await TcpClient.open(listeners[0]!.port);
  await createTopicOverTcp(client, 'orders');
  await client.request('Produce', 9, produceRequest('orders', 0, batchOf(['first'])));
  const fetched = await client.request('Fetch', 12, fetchRequest('orders', 0, 0));
  const [batch] = batchesOf(fetched.responses[0]!.partitions[0]!);
  expect(batch!.records.map(({ value }) => String(value))).toEqual(['first']);
  // A fetch at the log end offset is parked until the broker's timer for `maxWaitMs` fires.
  const atEnd = { ...fetchRequest('orders', 0, 1), maxWaitMs: 20, minBytes: 1 };
  expect((await client.request('Fetch', 12, atEnd)).responses[0]!.partitions[0]!.errorCode).toBe(0);
  await client.close();
}

describe('with fake timers', () => {
  it('a running broker keeps serving under fake timers, and shuts down', async () => {
    const broker = await startBroker({ port: 0 });
    vi.useFakeTimers({ now: LONG_AGO });
    await produceAndFetch(broker);
    await broker.stop();
  });

  it('a broker starts under fake timers, with its admin server', async () => {
    vi.useFakeTimers({ now: LONG_AGO });
    const broker = await startBroker({ port: 0, adminPort: 0 });
    await produceAndFetch(broker);
    const metrics = await fetch(`${broker.adminUrl}/metrics?partitions=true`);
    expect(await metrics.text()).toContain('kafka_server_brokertopicmetrics_messagesin_total 1');
    await broker.stop();
  });

  it('real-time.ts uses the real clock even if it is loaded after the timers were faked', async () => {
    const startedMs = Date.now();
    vi.useFakeTimers({ now: LONG_AGO });
    vi.resetModules();
    const time = await import('../../src/platform/real-time.ts');
    expect(time.wallMs()).toBeGreaterThanOrEqual(startedMs);
    const before = time.nowMs();
    await new Promise((resolve) => time.setTimeout(resolve, 2));
    expect(time.nowMs()).toBeGreaterThan(before);
  });
});

describe('what keeps the process alive', () => {
  /** Sockets that earlier tests closed may take a moment to be released. */
  beforeEach(() => vi.waitFor(() => expect(held()).toEqual([]), { timeout: 60_000 }));

  const held = (): string[] => {
    return process.getActiveResourcesInfo().filter((name) => name.startsWith('TCP'));
  };

  it('with unref, neither a broker nor its connections keep the process alive', async () => {
    const broker = await startBroker({ port: 0, adminPort: 0, unref: true });
    expect(held()).toEqual([]);
    const client = await TcpClient.open(broker.listeners[0]!.port);
    client.socket.unref();
    await client.request('ApiVersions', 0, {});
    expect(held()).toEqual([]);
    await client.close();
    await broker.stop();
  });

  it('with unref, no socket of a cluster keeps the process alive', async () => {
    const cluster = await startCluster({ brokers: 3, unref: true });
    expect(held()).toEqual([]);
    await cluster.stop();
  });

  it('with unref, a test broker keeps the process alive only during a pending call', async () => {
    const timers = (): number => {
      return process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
    };
    const records = [{ value: 'a' }];
    const kafka = await startTestBroker({ unref: true, topics: { orders: { records } } });
    const before = await kafka.snapshot();
    for (const use of [
      () => kafka.produce('orders', { value: 'b' }),
      () => kafka.records('orders', { count: 2 }),
      () => kafka.group('billing').reset({ topics: ['orders'] }),
      () => kafka.time.advance('1s'),
      () => kafka.restore(before),
    ]) {
      // Unrelated timers start and end during the test, so the baseline is measured for each call.
      const idleTimers = timers();
      const used = use();
      expect(timers()).toBeGreaterThan(idleTimers);
      await used;
      expect(held()).toEqual([]);
    }
    await kafka.stop();
  });

  it('without unref, a broker keeps the process alive', async () => {
    const broker = await startBroker({ port: 0 });
    // The broker also listens on `::1`, if the machine has it.
    expect(new Set(held())).toEqual(new Set(['TCPServerWrap']));
    await broker.stop();
  });
});

it('the error for a port in use says how to get a free port', async () => {
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
  const { port } = other.address() as { port: number };
  const why = 'the port is in use: is another broker running?';
  await expect(startBroker({ port })).rejects.toThrow(`${why} Set port: 0 to use any free port`);
  await expect(startBroker({ port: 0, adminPort: port })).rejects.toThrow(
    `${why} Set adminPort: 0 to use any free port`,
  );
  other.close();
});
