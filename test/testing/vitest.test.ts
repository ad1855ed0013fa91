/** Tests `odradek/vitest`: its fixtures, the broker that test files share, and the report of a failed test. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, test as base, beforeAll, describe, expect, expectTypeOf, it, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { reportText } from '../../src/testing/faults/failure-report.ts';
import type { SentRequest } from '../../src/testing/faults/types.ts';
import { openRecording } from '../../src/testing/library/recording.ts';
import { openShared, type SharedAddress } from '../../src/testing/library/shared-broker.ts';
import { ownBroker, ownTopics, type TestBroker } from '../../src/testing/vitest/index.ts';
import { setup, sharedBroker } from '../../src/testing/vitest/setup.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const test = base.extend({
  kafka: ownBroker({ topics: { orders: { records: [{ value: { total: 3 } }] } } }),
});

describe('a broker for each test', () => {
  for (const run of ['first', 'second']) {
    test(`the ${run} test sees only the initial records`, async ({ kafka }) => {
      expect((await kafka.records('orders')).map(({ value }) => value.total)).toEqual([3]);
      await kafka.produce('orders', { value: { total: 4 } });
    });
  }

  it('keeps the fixture usable for the last hooks of a test, and releases it later', async () => {
    const handed: TestBroker[] = [];
    const fixture = ownBroker();
    for (let i = 0; i < 25; i++) {
      await fixture({ task: {} }, async (kafka) => {
        handed.push(kafka);
      });
    }
    expect(handed.at(-1)!.report()).toContain('Clients have sent nothing.');
    expect(Reflect.ownKeys(handed[0]!)).toEqual([]);
  });

  it('keeps a recording only when the test has failed', async () => {
    const print = vi.spyOn(console, 'error').mockImplementation(() => {});
    const record = temporaryDirectory();
    for (const state of ['pass', 'fail']) {
      const task = { id: `1_${state}`, name: 'an order, billed', result: { state } };
      await ownBroker({ record })({ task }, async (kafka) =>
        kafka.produce('orders', { value: 'a' }),
      );
    }
    const printed = print.mock.calls.flat().join();
    print.mockRestore();
    expect(readdirSync(record)).toEqual(['an-order-billed-1_fail']);
    expect(printed).toContain(`odradek replay ${join(record, 'an-order-billed-1_fail')}`);
    const recording = openRecording(join(record, 'an-order-billed-1_fail'));
    expect(() => recording.run({ ticks: 3 } as object)).toThrow('run has no option ticks');
    expect(() => recording.run({ until: '12:00' as never })).toThrow('or a Date, not 12:00');
    expect(recording.run()).toEqual({ kind: 'end' });
  });

  it('keeps the recording of each failed attempt', async () => {
    const print = vi.spyOn(console, 'error').mockImplementation(() => {});
    const record = temporaryDirectory();
    // Imitates vitest with `repeats: 2`: the state stays `fail` after the first failure, and errors accumulate.
    const result = { state: 'run', errors: [] as unknown[], retryCount: 0, repeatCount: 0 };
    for (const error of [null, new Error('now and then'), null]) {
      await ownBroker({ record })({ task: { id: '1', name: 'flaky', result } }, async () => {
        if (error === null) return;
        result.errors.push(error);
        result.state = 'fail';
      });
      result.repeatCount++;
    }
    const printed = print.mock.calls.flat();
    print.mockRestore();
    expect(readdirSync(record)).toEqual(['flaky-1.2']);
    expect(printed).toEqual([expect.stringContaining('odradek replay')]);
  });

  it('the broker fixture can also be scoped to a file, without a test context', async () => {
    const seen: string[] = [];
    await ownBroker()({}, async ({ bootstrapServers }) => {
      seen.push(bootstrapServers);
    });
    expect(seen).toHaveLength(1);
    const recorded = ownBroker({ record: 'recordings' })({}, async () => {});
    await expect(recorded).rejects.toThrow('record requires a broker per test');
    const named = ownBroker()({ task: {} }, { onCleanup() {} } as never);
    await expect(named).rejects.toThrow('test.extend({ kafka: ownBroker() })');
  });

  it('prints the client requests only when the test has failed', async () => {
    const print = vi.spyOn(console, 'error').mockImplementation(() => {});
    for (const state of ['pass', 'fail']) {
      await ownBroker()({ task: { result: { state } } }, async (kafka) => {
        const client = new Client({ ...kafka, clientId: 'billing' });
        await client.fetchMetadata(['bills']);
        await client.close();
      });
    }
    const printed = print.mock.calls.flat();
    print.mockRestore();
    expect(printed).toEqual([
      expect.stringMatching(
        /Metadata v\d+ from billing, returned UNKNOWN_TOPIC_OR_PARTITION: bills\n/,
      ),
    ]);
  });
});

describe('one broker for all files', () => {
  let address: SharedAddress;
  let stop: () => Promise<void>;

  beforeAll(async () => {
    const provide = (_key: string, value: SharedAddress): void => {
      address = value;
    };
    stop = await setup({ provide });
  });

  afterAll(() => stop());

  it('gives the topics of each test unique names, and deletes them after the test', async () => {
    const options = { topics: { orders: { partitions: 2, records: [{ value: 'a' }] } } };
    const [one, other] = [await openShared(address, options), await openShared(address, options)];
    await one.produce(one.name('orders'), { value: 'b' });
    await one.produce(one.name('bills'), { value: 'c' });
    const orders = await one.records(one.name('orders'));
    expect(orders).toHaveLength(2);
    expectTypeOf(one.name('orders')).toEqualTypeOf<string>();
    expect(() => one.name(undefined as never)).toThrow('must be a string, not undefined');
    expect(await other.records(other.name('orders'))).toHaveLength(1);
    await one.close();
    const client = new Client(address);
    const { topics } = await client.fetchMetadata(null);
    await client.close();
    expect(topics.map(({ name }) => name)).toEqual([other.name('orders')]);
    await other.close();
  });

  it('reports only the requests for the topics of the test', async () => {
    const [one, other] = [await openShared(address, {}), await openShared(address, {})];
    const client = new Client({ ...address, clientId: 'billing' });
    await client.fetchMetadata([one.name('orders'), one.name('bills')]);
    await client.close();
    expect(await one.report()).toContain(`: ${one.name('orders')}, ${one.name('bills')}\n`);
    expect(await other.report()).toBe('Clients have sent nothing.\nNo pending requests.');
    await one.close();
    await other.close();
  });

  it('reports that the request log is unavailable instead of throwing', async () => {
    // The request for the report fails, because the Kafka port does not speak HTTP.
    const adminUrl = `http://${address.bootstrapServers}`;
    const one = await openShared({ ...address, adminUrl }, {});
    expect(await one.report()).toMatch(/^Cannot fetch the request log from the broker: ./);
    await one.close();
  });

  it('names the missing globalSetup if there is no shared broker', async () => {
    const opened = ownTopics()({ task: {} }, async () => {});
    await expect(opened).rejects.toThrow("globalSetup: 'odradek/vitest/setup'");
  });

  it('refuses an unsupported option', async () => {
    const options = { brokers: 3 } as object;
    await expect(sharedBroker(options)({ provide() {} })).rejects.toThrow('no option brokers');
  });
});

it('a failure report stays short, however many requests clients have sent', () => {
  const request = { version: 1, clientId: 'a', software: '', principal: '', broker: 1 } as const;
  const requests = Array.from({ length: 1000 }, (_, i): SentRequest => {
    const topics = [{ topic: `${i % 50}${'x'.repeat(249)}`, partitions: [0] }];
    const named = { topics, groups: [], transactionalId: null };
    return { ...request, ...named, api: 'Fetch', timestamp: i };
  });
  const place = { kind: 'parkedFetch', partitions: [{ topic: 'a', partition: 0, fetchOffset: 5 }] };
  const waiting = Array.from({ length: 30 }, () => ({
    api: 'Fetch',
    clientId: 'a',
    ageMs: 7.4,
    place,
  }));
  const lines = reportText(requests, waiting).split('\n');
  expect(lines).toHaveLength(44);
  expect(lines[1]).toBe('  … and 30 more');
  expect(lines[21]).toMatch(/^ {2}00:00:00\.999 Fetch v1 from a: 49x+… \(the last of 20\)$/);
  expect(lines[23]).toBe('  Fetch, for 7 ms: parkedFetch, a-0@5');
  expect(lines[43]).toBe('  … and 10 more');
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThan(200);
});
