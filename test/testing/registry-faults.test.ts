/** Faults that hit the HTTP requests of the built-in schema registry. */
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { TestingClient } from '../../src/testing/api/testing-client.ts';
import { type FaultOptions, startTestBroker, startTestCluster } from '../../src/testing/index.ts';
import { startSharedBroker } from '../../src/testing/library/shared-broker.ts';
import { runCommand } from '../cli/run-command.ts';

const SCHEMA = '"string"';
const REGISTER = 'POST /subjects/orders-value/versions';
const LATEST = 'GET /subjects/orders-value/versions/latest';

const start = () =>
  startTestBroker({
    schemaRegistry: true,
    topics: { orders: { valueSchema: { schema: SCHEMA } } },
    timeoutMs: 60_000,
  });
let kafka: Awaited<ReturnType<typeof start>>;
beforeAll(async () => {
  kafka = await start();
});
afterEach(() => kafka.faults.clear());
afterAll(() => kafka.stop());

function send(line: string, url: string | null = kafka.schemaRegistryUrl): Promise<Response> {
  const [method, path] = line.split(' ') as [string, string];
  const body = method === 'POST' ? JSON.stringify({ schema: SCHEMA }) : null;
  return fetch(`${url}${path}`, { method, body, headers: { 'content-type': 'application/json' } });
}

async function statusesOf(...lines: string[]): Promise<number[]> {
  const statuses: number[] = [];
  for (const line of lines) {
    const response = await send(line);
    await response.text();
    statuses.push(response.status);
  }
  return statuses;
}

it.each<[Partial<FaultOptions>, number[]]>([
  [{ registry: 'any' }, [503, 503, 503, 503, 503, 503]],
  [{ registry: 'register' }, [503, 200, 200, 200, 200, 200]],
  [{ registry: 'read' }, [200, 503, 503, 503, 503, 200]],
  [{ registry: 'any', subject: 'orders-value' }, [503, 503, 503, 503, 200, 200]],
  [{ registry: 'any', subject: 'orders-key' }, [200, 200, 200, 200, 200, 200]],
  [{ registry: 'read', nth: 2, times: 2 }, [200, 200, 503, 503, 200, 200]],
])('%j selects its requests', async (options, expected) => {
  const fault = kafka.faults.add({ ...options, status: 503 });
  const byId = ['GET /schemas/ids/1?subject=orders-value', 'GET /schemas/ids/1'];
  const lines = [REGISTER, 'POST /subjects/orders-value', LATEST, ...byId, 'GET /config'];
  expect(await statusesOf(...lines)).toEqual(expected);
  expect(fault.hits).toBe(expected.filter((it) => it === 503).length);
});

it('an injected status stores nothing, and neither it nor the lookup before it is a cause', async () => {
  kafka.faults.add({ registry: 'register', status: 429 });
  expect(await statusesOf('POST /subjects/new-value')).toEqual([404]);
  const response = await send('POST /subjects/new-value/versions');
  expect(await response.json()).toEqual({ error_code: 429, message: 'injected fault: HTTP 429' });
  expect(await (await send('GET /subjects')).json()).toEqual(['orders-value']);
  expect(kafka.report()).not.toContain('Possible causes');
});

it('a registry fault spares the helpers and Kafka requests, but not a command', async () => {
  const fault = kafka.faults.add({ registry: 'any', status: 500, delayMs: 1 });
  await kafka.produce('orders', [{ value: 'a' }]);
  expect(await kafka.records('orders')).toMatchObject([{ value: 'a' }]);
  await runCommand(['topics', 'list', '-b', kafka.bootstrapServers]);
  expect(fault.hits).toBe(0);
  const listing = runCommand(['schemas', 'list', '--registry', kafka.schemaRegistryUrl]);
  await expect(listing).rejects.toThrow('injected fault: HTTP 500');
});

it('a delayed request is served after its delay', async () => {
  const fault = kafka.faults.add({ registry: 'register', delayMs: 20 });
  expect(await (await send(REGISTER)).json()).toMatchObject({ id: 1 });
  expect(fault.hits).toBe(1);
});

it('a delay holds only its own request, and a cluster stops without waiting for it', async () => {
  await using cluster = await startTestCluster({ brokers: 1, schemaRegistry: true });
  const fault = cluster.faults.add({ registry: 'any', delayMs: 2 ** 40, times: 1 });
  const held = send('GET /subjects', cluster.schemaRegistryUrl).then(
    () => 'served',
    () => 'closed',
  );
  await fault.hit({ timeoutMs: 60_000 });
  expect((await send('GET /subjects', cluster.schemaRegistryUrl)).status).toBe(200);
  await cluster.stop();
  expect(await held).toBe('closed');
});

it('a wait for a hit names the requests that the fault has not hit', async () => {
  const fault = kafka.faults.add({ registry: 'register', status: 503 });
  await expect(fault.hit({ timeoutMs: 1 })).rejects.toThrow('caches its schemas');
  await statusesOf(LATEST);
  await expect(fault.hit({ timeoutMs: 1 })).rejects.toThrow(`it did not hit ${LATEST}`);
});

it.each<[FaultOptions, string]>([
  [{ registry: 'any' }, 'requires status or delayMs'],
  [{ registry: 'any', status: 200 }, 'status must be from 400 to 599, not 200'],
  [{ registry: 'any', status: 600 }, 'not 600'],
  [{ registry: 'any', status: 503, subject: '' }, 'subject must not be empty'],
  [{ registry: 'any', status: 503, topic: 'orders' }, 'does not support topic: valid fields are'],
  [{ registry: 'any', delayMs: 1, disk: 'slow' }, 'does not support disk'],
  [{ status: 503 }, 'status requires registry'],
  [{ api: 'Produce', delayMs: 1, subject: 'a' }, 'subject requires registry'],
])('the fault %j is refused', (options, message) => {
  expect(() => kafka.faults.add(options)).toThrow(message);
});

it('a registry fault requires the registry', async () => {
  await using plain = await startTestBroker();
  expect(() => plain.faults.add({ registry: 'any', status: 503 })).toThrow('--schema-registry');
});

it('the command line adds a registry fault, and the HTTP API counts its hits', async () => {
  await using broker = await startSharedBroker({ schemaRegistry: true });
  const { adminUrl } = broker.address;
  await runCommand([
    'testing',
    'faults',
    'add',
    'registry=read',
    'status=502',
    '--admin',
    adminUrl,
  ]);
  expect((await send(LATEST, broker.schemaRegistryUrl)).status).toBe(502);
  const { items } = await new TestingClient(adminUrl).call('GET /testing/faults');
  expect(items).toEqual([{ id: 1, registry: 'read', status: 502, hits: 1 }]);
});
