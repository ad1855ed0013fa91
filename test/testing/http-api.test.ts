/** Tests the `/testing` HTTP API and `odradek testing`, which serve tests in other languages and shell scripts. */

import { once } from 'node:events';
import { get } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { BrokerProcess } from '../../src/broker/runtime/broker-process.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { runCommand } from '../cli/run-command.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../simulator/topics.ts';
import { createTopicOverTcp } from '../support/create-topic.ts';
import { POSTPONED_RETENTION } from '../support/retention.ts';
import { TcpClient } from '../support/tcp-client.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { brokerWithApi } from './launch-with-api.ts';

let broker: BrokerProcess;
let client: TcpClient;
let outside: Server;

beforeAll(async () => {
  // Simulates a container whose published port differs from its own. From inside, the advertised port is another
  // server.
  outside = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(outside, 'listening');
  const { port } = outside.address() as AddressInfo;
  const overrides = new Map<string, string>(Object.entries(POSTPONED_RETENTION)).set(
    'advertised.listeners',
    `PLAINTEXT://127.0.0.1:${port}`,
  );
  broker = await brokerWithApi({ overrides });
  client = await TcpClient.open(broker.listeners[0]!.port);
  await createTopicOverTcp(client, 'orders');
});

afterAll(async () => {
  await client.close();
  await broker.stop();
  outside.close();
});

beforeEach(async () => {
  await ask('DELETE', '/testing/faults');
  await ask('DELETE', '/testing/requests');
});

type Json = { readonly [field: string]: unknown };
type Listed = { readonly id: number; readonly [field: string]: unknown };

/** The fields of the response bodies that these tests read. */
type Body = {
  readonly id: number;
  readonly error: string;
  readonly items: readonly Listed[];
  readonly paths: Json & readonly string[];
  readonly components: { readonly schemas: Readonly<Record<string, { properties: Json }>> };
};

type Answer = { readonly status: number; readonly body: Body };

async function ask(method: string, path: string, body?: unknown): Promise<Answer> {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const response = await fetch(`${broker.adminUrl}${path}`, {
    method,
    ...(body === undefined ? {} : { body: text, headers: { 'content-type': 'application/json' } }),
  });
  const answer = await response.text();
  return { status: response.status, body: answer === '' ? null : JSON.parse(answer) };
}

async function produce(): Promise<number> {
  const request = produceRequest('orders', 0, batchOf(['a', 'b']));
  const { responses } = await client.request('Produce', PRODUCE_BY_NAME, request);
  return responses[0]!.partitionResponses[0]!.errorCode;
}

const FAULT = { api: 'Produce', topic: 'orders', error: 'NOT_LEADER_OR_FOLLOWER' };

describe('/testing/faults', () => {
  it('adds a fault, waits for it, and removes it', async () => {
    const added = await ask('POST', '/testing/faults', FAULT);
    expect(added).toMatchObject({ status: 201, body: { ...FAULT, hits: 0 } });
    const path = `/testing/faults/${added.body.id}`;
    const waiting = ask('GET', `${path}?hits=2&timeoutMs=60000`);
    expect([await produce(), await produce()]).toEqual([6, 6]);
    expect(await waiting).toMatchObject({ status: 200, body: { hits: 2 } });
    expect((await ask('DELETE', path)).status).toBe(204);
    expect(await produce()).toBe(ErrorCode.NONE);
    expect((await ask('GET', path)).body).toEqual({ error: `there is no fault ${added.body.id}` });
  });

  it('ends a wait with 404 when the fault is removed', async () => {
    const path = `/testing/faults/${(await ask('POST', '/testing/faults', FAULT)).body.id}`;
    const waiting = ask('GET', `${path}?hits=1&timeoutMs=60000`);
    await ask('GET', path);
    await ask('DELETE', path);
    expect((await waiting).status).toBe(404);
  });

  it('reports what clients have sent when a wait times out', async () => {
    const { id } = (await ask('POST', '/testing/faults', { api: 'Fetch', delayMs: 1 })).body;
    await produce();
    const late = await ask('GET', `/testing/faults/${id}?hits=1&timeoutMs=20`);
    expect(late.status).toBe(408);
    expect(late.body.error).toContain('clients have sent 1 Produce');
  });

  it('names the clients that the fault has spared when a wait times out', async () => {
    const { id } = (await ask('POST', '/testing/faults', FAULT)).body;
    await ask('POST', '/testing/records/orders', { value: 'a' });
    const late = await ask('GET', `/testing/faults/${id}?hits=1&timeoutMs=20`);
    expect(late.body.error).toContain("spared Odradek's own clients (odradek-testing)");
  });

  it.each<[string, unknown, number, string]>([
    [
      'a slip',
      { api: 'Produce', eror: 'X' },
      400,
      'a fault has no field eror: did you mean error?',
    ],
    ['no JSON', '{"api"', 400, 'JSON'],
    ['a list', [], 400, 'a fault must be an object with some of these fields: api'],
    ['too much', { clientId: 'x'.repeat(20_000) }, 413, 'too large'],
  ])('refuses %s', async (_, body, status, message) => {
    const answer = await ask('POST', '/testing/faults', body);
    expect(answer.status).toBe(status);
    expect(answer.body.error).toContain(message);
    expect((await ask('GET', '/testing/faults')).body.items).toEqual([]);
  });
});

describe('/testing/requests', () => {
  it('lists the requests of clients, and filters them by topic and partition', async () => {
    await produce();
    await client.request('ListGroups', 4, {});
    const { items } = (await ask('GET', '/testing/requests?topic=orders&partition=0')).body;
    expect(items).toEqual([
      {
        api: 'Produce',
        version: PRODUCE_BY_NAME,
        clientId: 'conf',
        software: '',
        principal: 'User:ANONYMOUS',
        broker: 1,
        timestamp: expect.any(Number),
        topics: [{ topic: 'orders', partitions: [0] }],
        groups: [],
        transactionalId: null,
        errors: [],
        acks: -1,
        codec: 'none',
        recordCount: 2,
      },
    ]);
    expect((await ask('GET', '/testing/requests')).body.items).toHaveLength(2);
    const mistaken = await ask('GET', '/testing/requests?partition=x');
    expect(mistaken).toEqual({
      status: 400,
      body: { error: 'partition must be a whole number, not "x"' },
    });
  });
});

describe('topics, records, groups, time and snapshots', () => {
  it('fills a topic, waits for its records, and restores a snapshot', async () => {
    const records = [{ key: 'a', value: { total: 3 } }];
    const topic = { name: 'filled', partitions: 2, config: { 'max.message.bytes': 9999 }, records };
    expect((await ask('POST', '/testing/topics', topic)).status).toBe(201);
    const { id } = (await ask('POST', '/testing/snapshots')).body;
    const kept = (await ask('GET', '/testing/snapshots')).body.items;
    expect(kept).toEqual([{ id, timestamp: expect.any(Number) }]);
    const waiting = ask('GET', '/testing/records/filled?count=2&timeoutMs=60000');
    await ask('POST', '/testing/records/filled', { value: 'later', partition: 1 });
    const { items } = (await waiting).body;
    expect(items.map(({ key, value }) => [key, value])).toEqual([
      ['a', { total: 3 }],
      [null, 'later'],
    ]);
    expect((await ask('POST', `/testing/snapshots/${id}`)).status).toBe(204);
    expect((await ask('GET', '/testing/records/filled')).body.items).toHaveLength(1);
    expect((await ask('DELETE', `/testing/snapshots/${id}`)).status).toBe(204);
    expect((await ask('GET', '/testing/records/filled?count=0')).body.items).toEqual([]);
    const late = await ask('GET', '/testing/records/filled?count=5&timeoutMs=20');
    expect(late).toMatchObject({
      status: 408,
      body: { error: expect.stringContaining('total: 3') },
    });
  });

  it('does not create a topic whose initial records are invalid', async () => {
    const topic = { name: 'whole', records: [{ value: 'a' }, { valu: 'b' }] };
    expect(await ask('POST', '/testing/topics', topic)).toMatchObject({
      status: 400,
      body: { error: expect.stringContaining('a record has no field valu') },
    });
    const records = [{ value: 'a' }, { value: 'b' }];
    expect((await ask('POST', '/testing/topics', { ...topic, records })).status).toBe(201);
  });

  it('rejects an invalid time', async () => {
    for (const set of ['in day 5', '5', 'soon']) {
      const error = expect.stringContaining(`${set} is not a valid time`);
      expect(await ask('POST', '/testing/time', { set })).toMatchObject({
        status: 400,
        body: { error },
      });
    }
  });

  it('advances time, and reports the offsets of groups', async () => {
    const before = (await ask('GET', '/testing/time')).body as unknown as { now: string };
    const after = (await ask('POST', '/testing/time', { advance: '8d' }))
      .body as unknown as typeof before;
    expect(Date.parse(after.now) - Date.parse(before.now)).toBeGreaterThan(8 * 86_400_000 - 1);
    expect((await ask('GET', '/testing/groups/nobody')).body).toEqual({ offsets: [] });
    expect((await ask('GET', '/testing/groups/nobody?members=1&timeoutMs=20')).status).toBe(408);
  });

  it('rejects cross-origin requests from browsers', async () => {
    const headers = { origin: 'http://shop.example' };
    const url = `${broker.adminUrl}/testing/power-cut`;
    const answer = await fetch(url, { method: 'POST', headers });
    expect(answer.status).toBe(403);
    expect(await answer.text()).toContain('http://shop.example');
    expect(await produce()).toBe(ErrorCode.NONE);
  });

  it('rejects DNS rebinding and unknown query parameters', async () => {
    const { port } = new URL(broker.adminUrl!);
    const statusOf = (host: string, path = '/testing/requests'): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        const headers = { host: `${host}:${port}` };
        get({ host: '127.0.0.1', port, path, headers }, (answer) => {
          answer.resume();
          resolve(answer.statusCode);
        }).once('error', reject);
      });
    const hosts = ['127.0.0.1', '[::1]', 'localhost', 'kafka', 'kafka.internal', 'shop.example'];
    const statuses = await Promise.all(hosts.map((host) => statusOf(host)));
    expect(statuses).toEqual([200, 200, 200, 200, 200, 403]);
    // The guard also applies to a percent-encoded path.
    expect(await statusOf('shop.example', '/%74esting/requests')).toBe(403);
    for (const path of ['groups/billing?member=2', 'records/orders?partitions=1', 'time?set=1']) {
      const answer = await ask('GET', `/testing/${path}`);
      expect(answer.status).toBe(400);
      expect(answer.body.error).toMatch(/^unknown query parameter \w+/);
    }
  });

  it('returns at most 16 MiB of records, and serves a smaller count from a larger topic', async () => {
    const value = 'x'.repeat(900_000);
    await ask('POST', '/testing/topics', { name: 'large', partitions: 1 });
    for (let round = 0; round < 2; round++) {
      const records = Array.from({ length: 10 }, () => ({ value }));
      expect((await ask('POST', '/testing/records/large', records)).status).toBe(201);
    }
    const all = await ask('GET', '/testing/records/large');
    expect(all.status).toBe(400);
    expect(all.body.error).toMatch(/^large has more than 16 MiB/);
    expect((await ask('GET', '/testing/records/large?count=2')).body.items).toHaveLength(2);
  });

  it('reports the required content type', async () => {
    const url = `${broker.adminUrl}/testing/faults`;
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const answer = await fetch(url, { method: 'POST', headers, body: JSON.stringify(FAULT) });
    expect(answer.status).toBe(415);
    expect(await answer.text()).toContain('content-type must be application/json');
  });

  it('retries a produce request until timeoutMs', async () => {
    const error = 'NOT_ENOUGH_REPLICAS';
    await ask('POST', '/testing/faults', { api: 'Produce', clientId: 'odradek-testing', error });
    const answer = await ask('POST', '/testing/records/orders?timeoutMs=20', { value: 'a' });
    expect(answer.status).toBe(408);
    expect(answer.body.error).toMatch(/^waited 20 ms for records to be acknowledged: .*replicas/);
  });

  it('serves requests again after a power failure', async () => {
    expect((await ask('POST', '/testing/power-cut')).status).toBe(204);
    await client.closed;
    client = await TcpClient.open(broker.listeners[0]!.port);
    expect(await produce()).toBe(ErrorCode.NONE);
  });

  it.each<[string, string, unknown, string]>([
    ['a topic without a name', '/testing/topics', {}, 'name is required'],
    ['a record without a value', '/testing/records/orders', {}, 'a record requires a value'],
    ['no duration', '/testing/time', { advance: 'soon' }, 'soon is not a valid duration'],
    ['no time', '/testing/time', { set: 'soon' }, 'soon is not a valid time: use'],
    ['a slip', '/testing/time', { advance: 1, expireSession: true }, 'unknown field expireSession'],
    ['text for a flag', '/testing/time', { frozen: 'false' }, 'frozen must be true or false'],
    [
      'a flag for a time',
      '/testing/time',
      { set: true },
      'set must be a string or a number, not true',
    ],
    ['sessions that end at no time', '/testing/time', { expireSessions: true }, 'requires advance'],
    ['half partitions', '/testing/topics', { name: 'half', partitions: 1.5 }, 'must be an integer'],
    [
      'no list',
      '/testing/topics',
      { name: 'one', records: { value: 'a' } },
      'records must be an array',
    ],
    ['no partitions', '/testing/topics', { name: 'none', partitions: 0 }, 'partitions'],
    ['no change of time', '/testing/time', {}, 'must contain advance, set or frozen'],
  ])('rejects %s', async (_, path, body, message) => {
    const answer = await ask('POST', path, body);
    expect(answer.status).toBe(400);
    expect(answer.body.error).toContain(message);
  });
});

describe('the OpenAPI document', () => {
  it('the OpenAPI document lists every route and every field', async () => {
    const { paths, components } = (await ask('GET', '/testing/openapi.json')).body;
    const fieldsOf = (name: string): string[] => Object.keys(components.schemas[name]!.properties);
    const { paths: served } = (await ask('GET', '/testing')).body;
    const documented = Object.keys(paths).map((path) => path.replace(/\{(\w+)\}/g, ':$1'));
    const testing = served.filter((path) => path.startsWith('/testing'));
    expect([...documented, '/testing/openapi.json'].sort()).toEqual([...testing].sort());
    const added = (await ask('POST', '/testing/faults', FAULT)).body;
    expect(fieldsOf('Fault')).toEqual(expect.arrayContaining(Object.keys(added)));
    await produce();
    const [sent] = (await ask('GET', '/testing/requests')).body.items;
    expect(fieldsOf('SentRequest').sort()).toEqual(Object.keys(sent!).sort());
  });
});

describe('odradek testing', () => {
  const run = async (...words: string[]): Promise<string> => {
    const { stdout } = await runCommand(['testing', ...words, '--admin', broker.adminUrl!]);
    return stdout.toString();
  };

  it('adds, lists and removes faults, and shows requests', async () => {
    const added = await run('faults', 'add', 'api=Produce', 'error=CORRUPT_MESSAGE', 'times=1');
    expect(added).toMatch(/^added fault \d+\n$/);
    expect(await produce()).toBe(ErrorCode.CORRUPT_MESSAGE);
    expect(await run('faults', 'list')).toMatch(
      /^ID +HITS +FAULT\n *\d+ +1 +api=Produce error=CORRUPT_MESSAGE times=1\n$/,
    );
    await run('faults', 'remove', '--all');
    expect(JSON.parse(await run('faults', 'list', '--json'))).toEqual([]);
    expect(await run('requests', 'api=Produce')).toContain(
      'orders[0]  acks=-1 none 2 records CORRUPT_MESSAGE',
    );
  });

  it('reads flags and the fields of an event', async () => {
    const words = ['api=Fetch', 'hasRecords=true', 'nth=2', 'event=evict', '--json'];
    const added = JSON.parse(await run('faults', 'add', ...words));
    expect(added).toMatchObject({ hasRecords: true, nth: 2, event: 'evict', hits: 0 });
    await expect(run('faults', 'add', 'hasRecords=yes')).rejects.toThrow('must be true or false');
    await expect(run('faults', 'add', 'event=evict', 'group=none')).rejects.toThrow('no member');
  });

  it('reports invalid arguments', async () => {
    await expect(run('faults', 'add', 'api=Produce', 'eror=X')).rejects.toThrow(
      'did you mean error?',
    );
    await expect(run('faults', 'add', 'api=Produce')).rejects.toThrow('a fault requires one of');
    await expect(run('requests', 'api=Prodce')).rejects.toThrow('did you mean Produce?');
    await expect(run('faults', 'remove', '99')).rejects.toThrow('there is no fault 99');
  });

  it('warns about a repeated field of a fault', async () => {
    const words = ['testing', 'faults', 'add', 'topic=a', 'topic=b', 'delayMs=1'];
    const { stderr } = await runCommand([...words, '--admin', broker.adminUrl!]);
    await run('faults', 'remove', '--all');
    expect(stderr).toContain('topic=b replaces topic=a');
  });
});

describe('odradek snapshot', () => {
  it('saves a data directory that a test broker can start from', async () => {
    await ask('POST', '/testing/topics', { name: 'saved', records: [{ value: 'a' }] });
    const parent = temporaryDirectory();
    const directory = join(parent, 'orders');
    const words = ['snapshot', directory, '--admin', broker.adminUrl!];
    expect((await runCommand(words)).stdout.toString()).toMatch(/^saved \d+ files to .*orders\n$/);
    await expect(runCommand(words)).rejects.toThrow('is not empty');
    await using kafka = await startTestBroker({ from: directory });
    expect((await kafka.records('saved')).map(({ value }) => value)).toEqual(['a']);
    expect((await ask('GET', '/testing/snapshots/1')).status).toBe(404);
  });
});
