import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { BrokerProcess } from '../../src/broker/runtime/broker-process.ts';
import { Client } from '../../src/client/client.ts';
import { BEFORE_EACH_KEY, CLEANUPS_KEY, type Cleanup } from '../../src/testing/jest/cleanups.ts';
import { ownBroker, ownTopics, sharedBroker } from '../../src/testing/jest/index.ts';
import { openRecording } from '../../src/testing/library/recording.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

type Hook = () => Promise<void>;

/**
 * Simulates jest's runner and environment: `begin` runs the `beforeEach` hooks, and `end` runs the registered cleanups.
 */
function inJest(): { begin(): Promise<void>; end(hasFailed?: boolean): Promise<void> } {
  const hooks: Hook[] = [];
  const endings: Cleanup[] = [];
  vi.stubGlobal(BEFORE_EACH_KEY, (hook: Hook) => hooks.push(hook));
  Object.assign(globalThis, { [CLEANUPS_KEY]: endings });
  return {
    begin: async () => {
      for (const hook of hooks) await hook();
    },
    end: async (hasFailed = false) => {
      for (const end of endings.splice(0)) await end(hasFailed);
    },
  };
}

afterEach(() => {
  vi.unstubAllGlobals();
  vi.unstubAllEnvs();
  Reflect.deleteProperty(globalThis, CLEANUPS_KEY);
});

async function ask(bootstrapServers: string, topic: string): Promise<void> {
  const client = new Client({ bootstrapServers, clientId: 'billing' });
  await client.fetchMetadata([topic]);
  await client.close();
}

describe('a broker for each test', () => {
  it('the broker of a test starts with its initial topics, and stops when the test ends', async () => {
    const runner = inJest();
    const kafka = ownBroker({ topics: { orders: { records: [{ value: { total: 3 } }] } } });
    expect(() => kafka.bootstrapServers).toThrow('bootstrapServers is available only in a test');
    const addresses: string[] = [];
    for (let run = 0; run < 2; run++) {
      await runner.begin();
      addresses.push(kafka.bootstrapServers);
      expect((await kafka.records('orders')).map(({ value }) => value.total)).toEqual([3]);
      await kafka.produce('orders', { value: { total: 4 } });
      await runner.end();
    }
    for (const address of addresses) await expect(ask(address, 'orders')).rejects.toThrow();
  });

  it('prints the client requests only when the test has failed', async () => {
    const runner = inJest();
    const print = vi.spyOn(console, 'error').mockImplementation(() => {});
    const kafka = ownBroker();
    for (const hasFailed of [false, true]) {
      await runner.begin();
      await ask(kafka.bootstrapServers, 'bills');
      await runner.end(hasFailed);
    }
    const printed = print.mock.calls.flat();
    print.mockRestore();
    expect(printed).toEqual([
      expect.stringMatching(
        /Metadata v\d+ from billing, returned UNKNOWN_TOPIC_OR_PARTITION: bills\n/,
      ),
    ]);
  });

  it('keeps the recording of the first failed test', async () => {
    const runner = inJest();
    const print = vi.spyOn(console, 'error').mockImplementation(() => {});
    const directory = temporaryDirectory();
    const record = join(directory, 'run.odr');
    const kafka = ownBroker({ record });
    for (const [topic, hasFailed] of [
      ['a', false],
      ['b', true],
      ['c', true],
    ] as const) {
      await runner.begin();
      await ask(kafka.bootstrapServers, topic);
      await runner.end(hasFailed);
    }
    const printed = print.mock.calls.flat().join('\n');
    print.mockRestore();
    expect(printed.split(`odradek replay ${record}`)).toHaveLength(2);
    const recording = openRecording(record);
    recording.run();
    const asked = recording.requests({ api: 'Metadata', clientId: 'billing' });
    expect(asked.map(({ topics }) => topics[0]!.topic)).toEqual(['b']);
  });

  it('a broker is stopped, and not given to the next test, if it finishes startup after its test has ended', async () => {
    const runner = inJest();
    const kafka = ownBroker();
    const started = vi.spyOn(BrokerProcess.prototype, 'start');
    const late = runner.begin();
    await runner.end(true);
    await runner.begin();
    const address = kafka.bootstrapServers;
    await late;
    expect(kafka.bootstrapServers).toBe(address);
    await runner.end();
    const running = started.mock.contexts as BrokerProcess[];
    expect(running.map(({ isStopping }) => isStopping)).toEqual([true, true]);
    started.mockRestore();
  });

  it('names the missing jest setting if the environment is not configured', () => {
    expect(() => ownBroker()).toThrow("testEnvironment: 'odradek/jest/environment'");
  });
});

describe('one broker for all files', () => {
  it('the shared broker serves every run, and gives each test its own topics', async () => {
    vi.stubEnv('ODRADEK_SHARED_BROKER', undefined);
    const runner = inJest();
    const kafka = ownTopics({ topics: { orders: { records: [{ value: 'a' }] } } });
    await expect(runner.begin()).rejects.toThrow("globalSetup: 'odradek/jest/setup'");
    const setUp = sharedBroker();
    const seen = new Set<string>();
    for (let run = 0; run < 2; run++) {
      await setUp();
      await runner.begin();
      seen.add(kafka.bootstrapServers).add(kafka.name('orders'));
      expect(await kafka.records(kafka.name('orders'))).toHaveLength(1);
      await runner.end();
    }
    expect(seen.size).toBe(3);
  });
});
