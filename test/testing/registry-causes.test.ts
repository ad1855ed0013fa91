/** The schema registry's refusals are possible causes. The requests are those that real serializers send. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { startTestBroker, startTestCluster } from '../../src/testing/index.ts';
import { openShared, startSharedBroker } from '../../src/testing/library/shared-broker.ts';
import { RegistryRecords } from '../../src/testing/topics/registry-records.ts';

const record = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'Order', fields });
const ID = { name: 'id', type: 'int' };
const V1 = record(ID);
const V2 = record(ID, { name: 'note', type: 'string', default: '' });
const INCOMPATIBLE = record(ID, { name: 'due', type: 'int' });
const ONE = { count: 1, timeoutMs: 50 };

type Registry = { readonly schemaRegistryUrl: string | null };

/** `line` is a method and a path. Returns the status. */
async function call(at: Registry, line: string, schema?: string, login?: string): Promise<number> {
  const [method, path] = line.split(' ') as [string, string];
  const response = await fetch(`${at.schemaRegistryUrl}${path}`, {
    method,
    headers: {
      'content-type': 'application/json',
      ...(login && { authorization: `Basic ${btoa(login)}` }),
    },
    ...(schema !== undefined && { body: JSON.stringify({ schema }) }),
  });
  await response.text();
  return response.status;
}

function causesIn(text: string): string[] {
  return text.split('\nPossible causes:\n  ')[1]?.split('\n  ') ?? [];
}

async function causesOf(waiting: Promise<unknown>): Promise<string[]> {
  return causesIn(await waiting.then(String, (it: Error) => it.message));
}

describe('a test broker', () => {
  const start = () =>
    startTestBroker({
      schemaRegistry: true,
      topics: { orders: { valueSchema: { schema: V1 } }, invoices: {} },
    });
  let kafka: Awaited<ReturnType<typeof start>>;
  let clean: Awaited<ReturnType<typeof kafka.snapshot>>;
  const helper = () => new RegistryRecords({ url: kafka.schemaRegistryUrl });
  const causes = () => causesIn(kafka.report());
  beforeAll(async () => {
    kafka = await start();
    clean = await kafka.snapshot();
  });
  beforeEach(() => kafka.restore(clean));
  afterAll(() => kafka.stop());

  it.each([
    [
      'POST /subjects/orders-value/versions',
      INCOMPATIBLE,
      /^the schema registry refused a schema for subject orders-value with HTTP 409: it is incompatible with version 1 \(BACKWARD\): .*'due'.* no default/,
    ],
    [
      'POST /subjects/a-value/versions',
      '{"type":"strng"}',
      /subject a-value with HTTP 422: .*strng/,
    ],
    [
      'GET /subjects/order-value/versions/latest',
      undefined,
      /^a client requested subject order-value, which the schema registry did not have. Did you mean orders-value\?$/,
    ],
    ['GET /subjects/orders/versions/latest', undefined, /Did you mean orders-value\?$/],
    [
      'POST /subjects/bills-value?normalize=false',
      V1,
      /bills-value, .*: register its schema first$/,
    ],
    ['POST /subjects/orders-value', V2, /matched no version of subject orders-value/],
    ['GET /subjects/orders-value/versions/7', undefined, /requested version 7 of subject orders-v/],
    ['GET /schemas/ids/99?subject=orders-value', undefined, /requested schema id 99, which/],
    ['GET /contexts/.eu/subjects/a/versions/1', undefined, /requested subject :\.eu:a, which/],
    [
      'POST /api/subjects/orders-value/versions',
      V1,
      /with HTTP 404 Not Found: POST \/api\/subjects/,
    ],
  ])('names the refusal of %s in a wait and in the report', async (line, schema, expected) => {
    expect(await call(kafka, line, schema)).toBeGreaterThan(400);
    const lines = [expect.stringMatching(expected)];
    expect(await causesOf(kafka.records('invoices', ONE))).toEqual(lines);
    expect(causes()).toEqual(lines);
    expect(causesIn(kafka.report({ newCausesOnly: true }))).toEqual([]);
  });

  it('omits the checks that fail before a registration, and those of a clean-up', async () => {
    for (const [line, schema] of [
      ['DELETE /subjects/new-value'],
      ['GET /config/new-value'],
      ['GET /mode/new-value'],
      ['POST /compatibility/subjects/new-value/versions/1', V1],
      ['GET /subjects/new-value/versions/latest'],
      ['POST /subjects/new-value', V1],
    ])
      expect(await call(kafka, line!, schema), line).toBe(404);
    expect(await call(kafka, 'POST /subjects/new-value/versions', V1)).toBe(200);
    expect(await call(kafka, 'POST /subjects/new-value', V2)).toBe(404);
    expect(await call(kafka, 'POST /subjects/new-value/versions', V2)).toBe(200);
    expect(causes()).toEqual([]);
  });

  it('names a refused registration without the lookup before it', async () => {
    await call(kafka, 'POST /subjects/orders-value', INCOMPATIBLE);
    await call(kafka, 'POST /subjects/orders-value/versions', INCOMPATIBLE);
    expect(causes()).toEqual([expect.stringContaining('HTTP 409')]);
  });

  it("keeps a refusal through other clients' successes, until the subject gets a version", async () => {
    const register = (schema: string) => call(kafka, 'POST /subjects/kept-value/versions', schema);
    expect([await register(V1), await register(INCOMPATIBLE)]).toEqual([200, 409]);
    await call(kafka, 'GET /subjects/kept-value/versions/9');
    expect(await register(V1)).toBe(200);
    expect(await call(kafka, 'GET /subjects/kept-value/versions/latest')).toBe(200);
    expect(causes()).toHaveLength(2);
    expect(await register(V2)).toBe(200);
    expect(causes()).toEqual([]);
  });

  it("keeps a lookup's refusal after a helper has registered the subject, until a retry succeeds", async () => {
    expect(await call(kafka, 'GET /subjects/late-value/versions/latest')).toBe(404);
    await helper().register('late', 'value', { schema: V1 });
    expect(causes()).toHaveLength(1);
    expect(await call(kafka, 'GET /subjects/late-value/versions/latest')).toBe(200);
    expect(causes()).toEqual([]);
  });

  it('suggests subjects from before and after an earlier refusal', async () => {
    await call(kafka, 'GET /subjects/absent/versions/1');
    await helper().register('payments', 'value', { schema: V1 });
    for (const typo of ['ordres', 'paymnets'])
      await call(kafka, `GET /subjects/${typo}-value/versions/1`);
    const suggestions = causes().map((it) => /Did you mean (.*)\?/.exec(it)?.[1]);
    expect(suggestions).toEqual(['payments-value', 'orders-value', undefined]);
  });

  it('omits the refusals of the test helpers', async () => {
    await kafka.produce('orders', [{ key: 'has no subject', value: { id: 1 } }]);
    await expect(helper().register('bad', 'value', { schema: '{' })).rejects.toThrow(
      'Invalid schema',
    );
    expect(causes()).toEqual([]);
  });

  it('gives many unknown ids one line', async () => {
    for (const id of [97, 98, 99]) await call(kafka, `GET /schemas/ids/${id}`);
    expect(causes()).toEqual([expect.stringContaining('schema id 99')]);
  });
});

it('a cluster names a failed login, but no health check, answered challenge or password', async () => {
  const users = { shop: 'secret' };
  await using kafka = await startTestCluster({ brokers: 1, schemaRegistry: true, users });
  const register = (login?: string) => call(kafka, 'POST /subjects/a-value/versions', V1, login);
  expect(await call(kafka, 'GET /subjects')).toBe(401);
  expect(causesIn(kafka.report())).toEqual([]);
  expect(await register()).toBe(401);
  expect(causesIn(kafka.report())).toEqual([expect.stringContaining('sent no user name')]);
  expect(await register('shop:secret')).toBe(200);
  expect(await register('shop:hunter2')).toBe(401);
  expect(await call(kafka, 'GET /schemas/ids/1', undefined, 'shop:secret')).toBe(200);
  expect(causesIn(kafka.report())).toEqual([
    'the schema registry refused the login of user shop: the user name or password is wrong',
  ]);
  expect(await register('shop:secret')).toBe(200);
  expect(causesIn(kafka.report())).toEqual([]);
});

it('a shared broker tells a refusal over HTTP only to the test whose subject it concerns', async () => {
  await using broker = await startSharedBroker({ schemaRegistry: true });
  const open = () => openShared(broker.address, { topics: ['orders'] });
  const [own, other] = [await open(), await open()];
  try {
    await call(own, `GET /subjects/${own.name('orders')}-value/versions/latest`);
    const expected = [expect.stringContaining(`subject ${own.name('orders')}-value`)];
    expect(await causesOf(own.records(own.name('orders'), ONE))).toEqual(expected);
    expect(causesIn(await own.report())).toEqual(expected);
    expect(await causesOf(other.records(other.name('orders'), ONE))).toEqual([]);
  } finally {
    await Promise.all([own.close(), other.close()]);
  }
});
