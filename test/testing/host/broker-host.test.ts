/** Tests that the brokers of a host are independent, and the HTTP API that creates and removes them. */

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import type { Broker } from '../../../src/broker/broker.ts';
import { SharedLimit } from '../../../src/broker/runtime/memory/memory-disk-limit.ts';
import { serveHost } from '../../../src/cli/host/serve-host.ts';
import { BrokerHost } from '../../../src/testing/host/broker-host.ts';
import { callApi, tokenOf } from '../../console/api-client.ts';
import { accepts } from '../../support/accepts.js';
import { waitUntil } from '../../support/progress.ts';
import { unshareServiceThreads } from '../../support/service-threads.ts';
import { TcpClient } from '../../support/tcp-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const MIB = 1024 * 1024;
let host: BrokerHost;
let server: Awaited<ReturnType<typeof serveHost>>;

beforeAll(unshareServiceThreads);
beforeEach(async () => {
  host = new BrokerHost(new SharedLimit(() => 4 * MIB));
  server = await serveHost(host);
});
afterEach(() => server.close());

async function call(url: string, body?: unknown, method = body === undefined ? 'GET' : 'POST') {
  const headers = body === undefined ? {} : { 'content-type': 'application/json' };
  const response = await fetch(url, { method, headers, body: JSON.stringify(body) });
  return { status: response.status, ...JSON.parse((await response.text()) || '{}') };
}

function post(args: string[], env?: object) {
  return request(`${server.url}/brokers`, { method: 'POST' })
    .on('error', () => {})
    .end(JSON.stringify({ args, env }));
}

const create = (...args: string[]) => createWith(args);

async function createWith(args: string[], env?: object) {
  const [response] = await once(post(args, env), 'response');
  const lines = createInterface({ input: response })[Symbol.asyncIterator]();
  const addresses = JSON.parse((await lines.next()).value);
  expect(response.statusCode, addresses.error).toBe(201);
  return {
    ...addresses,
    port: Number(addresses.bootstrapServers.split(':').at(-1)),
    api: (path: string, body?: unknown) => call(`${addresses.adminUrl}/testing/${path}`, body),
    remove: () => call(`${server.url}/brokers/${addresses.id}`, undefined, 'DELETE'),
    disconnect: () => response.destroy(),
    /** Resolves when the host has ended the response. */
    log: async () => {
      let text = '';
      for await (const line of lines) text += `${JSON.parse(line).msg}\n`;
      return text;
    },
  };
}

async function topicsAt(port: number) {
  const client = await TcpClient.open(port);
  const { topics } = await client.request('Metadata', 12, { topics: null });
  await client.close();
  return topics.map(({ name }) => name);
}

it('each hosted broker has its own topics, clock, faults, requests and log', async () => {
  const [first, second] = await Promise.all([
    create('--topic=orders', '--override=num.partitons=3'),
    create('--topic=bills'),
  ]);
  expect(await topicsAt(first.port)).toEqual(['orders']);
  await first.api('time', { set: '2100-01-01T00:00:00Z' });
  await first.api('faults', { api: 'Metadata', connection: 'close' });
  await expect(topicsAt(first.port)).rejects.toThrow('closed');
  expect((await second.api('requests')).items).toEqual([]);
  expect(await topicsAt(second.port)).toEqual(['bills']);
  expect((await first.api('time')).now).toMatch(/^2100/);
  expect((await second.api('time')).now).not.toMatch(/^2100/);
  await host.close();
  expect(await first.log()).toContain('unknown config num.partitons');
  expect(await second.log()).toBe('');
});

it('a removed cluster has freed its ports when the host responds', async () => {
  const cluster = await create('--brokers=3', '--topic=orders', '--log-level=info', '-o', 'a.b=1');
  expect((await cluster.api('brokers')).items).toHaveLength(3);
  expect(await cluster.remove()).toEqual({ status: 204 });
  for (const address of [...cluster.bootstrapServers.split(','), new URL(cluster.adminUrl).host]) {
    expect(await accepts(address)).toBe(false);
  }
  expect(await topicsAt((await create(`--port=${cluster.port}`)).port)).toEqual([]);
  expect(await cluster.log()).toMatch(/odradek.*unknown config a\.b/is);
  expect(await cluster.remove()).toEqual({ status: 404, error: 'there is no broker 1' });
});

it('a hosted broker ends when its creator disconnects, also during its startup', async () => {
  const broker = await create();
  broker.disconnect();
  await waitUntil(async () => !(await accepts(broker.bootstrapServers)), 'the port to close');
  const original = host.create.bind(host);
  const ended = new Promise((resolve) => {
    host.create = async (options) => {
      creating.destroy();
      const started = await original(options);
      resolve(started.ended);
      return started;
    };
  });
  const creating = post([]);
  expect(await ended).toBeNull();
});

it.each(['tick', 'onConnected', 'onFrame', 'onClosed'] as const)(
  'a failed assertion in %s ends only that hosted broker',
  async (method) => {
    const created = vi.spyOn(host, 'create');
    const [failing, other] = [await create(), await create('--topic=orders')];
    const { target, ended } = await created.mock.results[0]!.value;
    vi.spyOn(target.view.broker as Broker, method).mockImplementation(() => {
      throw new Error('a broken invariant');
    });
    await topicsAt(failing.port).catch(() => {});
    expect((await ended).message).toBe('a broken invariant');
    expect(await failing.log()).toBe('the broker is shutting down: a broken invariant\n');
    expect(await topicsAt(other.port)).toEqual(['orders']);
  },
);

it("a host's brokers share one memory limit, and a removed broker returns its part", async () => {
  const [first, second] = [await create(), await create()];
  const limit = async () => {
    const metrics = await (await fetch(`${second.adminUrl}/metrics`)).text();
    return Number(/^odradek_memory_data_limit_bytes (\S+)/m.exec(metrics)![1]);
  };
  const record = { value: 'x'.repeat(MIB / 2) };
  for (let count = 0; count < 5; count++) await first.api('records/orders', record);
  expect(await limit()).toBeLessThan(2 * MIB);
  await first.remove();
  expect(await limit()).toBe(4 * MIB);
});

it("the next hosted broker reuses the services' threads, but none of their state", async () => {
  const onWorker = vi.fn();
  onTestFinished(() => void process.off('worker', onWorker));
  for (const type of ['string', 'bytes']) {
    const broker = await create('--schema-registry', '--rest', '--console');
    expect(await (await fetch(`${broker.schemaRegistryUrl}/subjects`)).json()).toEqual([]);
    expect(await (await fetch(`${broker.restUrl}/topics`)).json()).not.toContain('orders');
    // A consumer instance that had outlasted its broker would cause a conflict.
    const consumer = await fetch(`${broker.restUrl}/consumers/billing`, {
      method: 'POST',
      headers: { 'content-type': 'application/vnd.kafka.v2+json' },
      body: '{"name": "first"}',
    });
    expect(consumer.status).toBe(200);
    const headers = { 'x-odradek-token': await tokenOf(broker) };
    const shown = await callApi(broker, 'GET', 'topics', headers);
    expect(shown.status).toBe(200);
    expect(JSON.stringify(shown.body)).not.toContain('orders');
    const topic = { name: 'orders', valueSchema: { schema: `"${type}"` } };
    expect(await broker.api('topics', topic)).toEqual({ status: 201, name: 'orders' });
    expect((await call(`${broker.schemaRegistryUrl}/schemas/ids/1`)).schema).toBe(`"${type}"`);
    await broker.remove();
    if (type === 'string') process.on('worker', onWorker);
  }
  expect(onWorker).not.toHaveBeenCalled();
});

it("Connect's process gets the variables of the request and a free port, and ends with its broker", async () => {
  const directory = temporaryDirectory();
  const [plugin, PID_FILE] = [join(directory, 'plugin.mjs'), join(directory, 'pid')];
  writeFileSync(
    plugin,
    `import { writeFileSync } from 'node:fs';
    export default (api) => api.defineTransform({ className: 'Same', create: () => (it) => it });
    writeFileSync(process.env.PID_FILE, String(process.pid));
    setInterval(() => {}, 1000);`,
  );
  const broker = await createWith([`--connect-plugin=${plugin}`], { PID_FILE });
  expect(new URL(broker.connectUrl).port).not.toBe('8083');
  expect(await call(`${server.url}/brokers/${broker.id}/connect`, {})).toEqual({
    status: 400,
    error: 'Connect is already running',
  });
  const probe = () => process.kill(Number(readFileSync(PID_FILE, 'utf8')), 0);
  expect(probe()).toBe(true);
  await broker.remove();
  expect(probe).toThrow('ESRCH');
});

it('a server that has had no request also closes its host', async () => {
  const unused = new BrokerHost();
  const close = vi.spyOn(unused, 'close');
  await (await serveHost(unused)).close();
  expect(close).toHaveBeenCalled();
});

it('a closed host ends its idle threads', async () => {
  const started = once(process, 'worker');
  const broker = await create();
  await broker.api('topics', { name: 'orders' });
  await broker.remove();
  const [thread] = await started;
  expect(thread.threadId).not.toBe(-1);
  await host.close();
  expect(thread.threadId).toBe(-1);
});

it.each([
  [{ args: ['--override=num.partitions=many'] }, 'num.partitions'],
  [{ args: ['--topic=a b'] }, 'creating topic a b'],
  [{ args: ['--topik=a'] }, "unknown option '--topik=a'"],
  [{ args: ['--help'] }, "unknown option '--help'"],
  [{ args: ['orders'] }, 'too many arguments'],
  [{ args: ['--data-dir=data'] }, '--data-dir requires a process of its own'],
  [{ args: ['--connect=missing.json'] }, 'missing.json'],
  [{ args: ['x'.repeat(4 * MIB)] }, 'the body exceeds'],
  [{ args: [1] }, 'the body must be JSON'],
  [{ env: { A: 1 } }, 'env must be an object whose values are strings'],
  [{ topics: [] }, 'the body must be JSON'],
  [null, 'the body must be JSON'],
])('a host refuses invalid request %#', async (body, message) => {
  const error = expect.stringContaining(message);
  expect(await call(`${server.url}/brokers`, body)).toEqual({ status: 400, error });
});

it('a host refuses a port that is in use, and a URL without its secret', async () => {
  const { port, id } = await create();
  expect((await call(`${server.url}/brokers`, { args: [`-p${port}`] })).error).toContain('in use');
  const { origin } = new URL(server.url);
  for (const base of [origin, `${origin}/${'0'.repeat(32)}`]) {
    expect((await call(`${base}/brokers/${id}`, undefined, 'DELETE')).status).toBe(404);
    expect((await call(`${base}/brokers`, {})).status).toBe(404);
  }
  expect(await topicsAt(port)).toEqual([]);
});

it("the variables of a request replace the host's own, for config providers and the services", async () => {
  vi.stubEnv('PARTITIONS', '9');
  onTestFinished(() => void vi.unstubAllEnvs());
  const args = [
    '--override=config.providers=env',
    '--override=config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    `--override=num.partitions=\${env:PARTITIONS}`,
    '--topic=orders',
  ];
  const partitionsOf = async ({ port }: { port: number }) => {
    const client = await TcpClient.open(port);
    const { topics } = await client.request('Metadata', 12, { topics: null });
    await client.close();
    return topics.find(({ name }) => name === 'orders')!.partitions.length;
  };
  expect(await partitionsOf(await createWith(args))).toBe(9);
  expect(await partitionsOf(await createWith([...args, '--brokers=2'], { PARTITIONS: '2' }))).toBe(
    2,
  );
  expect((await call(`${server.url}/brokers`, { args, env: {} })).error).toContain(
    'no value was found',
  );
  const env = { PARTITIONS: '3', SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: 'full' };
  const broker = await createWith([...args, '--schema-registry'], env);
  expect(await partitionsOf(broker)).toBe(3);
  expect((await call(`${broker.schemaRegistryUrl}/config`)).compatibilityLevel).toBe('FULL');
});
