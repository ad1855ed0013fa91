/**
 * Calls every operation of the testing API on a broker with a schema registry and on a cluster. Ajv checks each
 * response, and each accepted request, against the OpenAPI document.
 */

import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';
import { Kafka, logLevel } from 'kafkajs';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  it,
  type RunnerTask,
} from 'vitest';
import type { Broker } from '../../src/start/library/broker-options.ts';
import type { TestLaunch } from '../../src/testing/http/test-launch.ts';
import { startSharedBroker } from '../../src/testing/library/shared-broker.ts';
import { launchWithApi } from './launch-with-api.ts';

type Content = { readonly content?: Record<string, { readonly schema: object }> };
type Operation = {
  readonly operationId: string;
  readonly requestBody?: Content;
  readonly responses: Record<string, Content>;
};
type Item = { readonly [field: string]: unknown };
type Body = Item & { readonly id: number; readonly error: string; readonly items: Item[] };
type Answer = { readonly status: number; readonly text: string; readonly body: Body };

const WAIT = 'timeoutMs=60000';
const ajv = new Ajv2020({ strict: false, validateFormats: false });
const validatorBySchema = new Map<string, ValidateFunction>();
const succeeded = new Set<string>();
let paths: Record<string, Record<string, Operation>>;
let components: object;
let broker: Broker;
let adminUrl: string;

beforeAll(async () => {
  broker = await startSharedBroker({ schemaRegistry: true });
  adminUrl = broker.adminUrl!;
  const text = await (await fetch(`${adminUrl}/testing/openapi.json`)).text();
  // Closing every object makes a field that the document lacks an error.
  const close = (_name: string, it: Item) =>
    it?.['type'] === 'object' && it['properties'] ? { ...it, additionalProperties: false } : it;
  ({ paths, components } = JSON.parse(text, close));
});

afterAll(() => broker.stop());

beforeEach(() => {
  adminUrl = broker.adminUrl!;
});

function check(content: Content, json: string): void {
  const { schema } = content.content!['application/json']!;
  const text = JSON.stringify(schema);
  const validate = validatorBySchema.get(text) ?? ajv.compile({ ...schema, components });
  validatorBySchema.set(text, validate);
  expect(validate(JSON.parse(json)) ? null : validate.errors).toBeNull();
}

/** Sends a request, always with a JSON content type, as many HTTP clients do even without a body. */
async function ask(route: string, body?: object | string): Promise<Answer> {
  const [method = '', path = ''] = route.split(' ');
  const sent = typeof body === 'object' ? JSON.stringify(body) : (body ?? null);
  const headers = { 'content-type': 'application/json' };
  const url = new URL(`${adminUrl}/testing/${path}`);
  const response = await fetch(url, { method, headers, body: sent });
  const { status } = response;
  const text = await response.text();
  const matches = (it: string) =>
    new RegExp(`^${it.replace(/\{\w+\}/g, '[^/]+')}$`).test(url.pathname);
  const operation = paths[Object.keys(paths).find(matches)!]![method.toLowerCase()]!;
  expect(Object.keys(operation.responses), text).toContain(String(status));
  const documented = operation.responses[status]!;
  const type = response.headers.get('content-type')?.split(';')[0];
  expect(Object.keys(documented.content ?? {})).toEqual(type === undefined ? [] : [type]);
  if (type === 'application/json') check(documented, text);
  if (response.ok) succeeded.add(operation.operationId);
  if (response.ok && sent !== null && !sent.includes('"offset"'))
    check(operation.requestBody!, sent);
  return { status, text, body: type === 'application/json' ? JSON.parse(text) : null };
}

async function ok(route: string, body?: object | string): Promise<Body> {
  const answer = await ask(route, body);
  expect(answer.status, answer.text).toBeLessThan(300);
  return answer.body;
}

async function refusal(route: string, body?: object | string): Promise<string> {
  const {
    status,
    body: { error },
  } = await ask(route, body);
  return `${status} ${error}`;
}

describe('records', () => {
  it('preserves numeric precision in initial, produced and read records', async () => {
    const value = '{"id":9007199254740993,"price":10.0,"2":1e400,"1":[-0.10]}';
    await ok('POST topics', `{"name": "exact", "records": [{"value": ${value}}]}`);
    await ok(`POST records/exact?${WAIT}`, `{"value": ${value.replaceAll(',', ',\n ')}}`);
    await ok(`POST records/exact?${WAIT}`, `[{"value": ${value}}]`);
    const { text, body } = await ask(`GET records/exact?${WAIT}`);
    expect(body.items.map((it) => atob(it['valueBase64'] as string))).toEqual(Array(3).fill(value));
    expect(text.split(`"value":${value}`)).toHaveLength(4);
  });

  it('keeps an edit to the last digit of a record that was read, but ignores client-side rounding', async () => {
    const [id, edited] = ['1234567890123456789', '1234567890123456790'];
    await ok(`POST records/edited?${WAIT}`, `{"value": {"id": ${id}}}`);
    const { text, body } = await ask(`GET records/edited?${WAIT}`);
    const exact = text.slice(text.indexOf('['), text.lastIndexOf(']') + 1);
    for (const posted of [exact, body.items, exact.replace(id, edited)]) {
      await ok(`POST records/edited?${WAIT}`, posted);
    }
    const { items } = await ok(`GET records/edited?${WAIT}`);
    const stored = items.map((it) => atob(it['valueBase64'] as string));
    expect(stored).toEqual([id, id, id, edited].map((it) => `{"id":${it}}`));
  });

  it('carries bytes in both directions, and produces records as they were read', async () => {
    const headers = { text: 'a', bytes: [{ base64: 'AP8=' }, null] };
    await ok(`POST records/bytes?${WAIT}`, { keyBase64: 'AAE=', valueBase64: '/wA=', headers });
    const [first] = (await ok(`GET records/bytes?${WAIT}`)).items;
    const stored = { keyBase64: 'AAE=', valueBase64: '/wA=', headers };
    expect(first).toMatchObject({ ...stored, key: { base64: 'AAE=' }, value: { base64: '/wA=' } });
    await ok(`POST records/bytes?${WAIT}`, [
      first,
      { ...first, value: 'edited' },
      { valueBase64: null },
    ]);
    expect((await ok(`GET records/bytes?${WAIT}`)).items.slice(1)).toMatchObject([
      stored,
      { keyBase64: 'AAE=', value: 'edited' },
      { key: null, keyBase64: null, value: null, valueBase64: null },
    ]);
  });

  it.each([
    [{ valueBase64: 'not base64!' }, '400 valueBase64 must be base64'],
    [{ value: 'a', valueBase64: 'Yg==' }, '400 a record has both value and valueBase64'],
    [{ value: 1 }, '400 the value of a record must be an object, text, bytes or null, not number'],
    [{ key: 1, value: 'a' }, '400 the key of a record must be text, bytes or null, not number'],
  ])('rejects %j', async (record, message) => {
    expect(await refusal(`POST records/bytes?${WAIT}`, record)).toContain(message);
  });

  it('applies the schemas of the topic to its records', async () => {
    const schema = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] };
    const topic = { name: 'avro', keySchema: { schema: '"int"' }, valueSchema: { schema } };
    await ok(`POST topics?${WAIT}`, { ...topic, records: [{ key: 1, value: { id: 2 } }] });
    await ok(`POST records/avro?${WAIT}`, '{"value": {"id": 9007199254740993}}');
    const { text, body } = await ask(`GET records/avro?${WAIT}`);
    expect(text).toContain('"value":{"id":9007199254740993}');
    expect(body.items[0]).toMatchObject({
      key: 1,
      keySchemaId: 1,
      value: { id: 2 },
      valueSchemaId: 2,
    });
    const [raw] = (await ok(`GET records/avro?schema=false&${WAIT}`)).items;
    expect(raw!['value']).toEqual({ base64: Buffer.from([0, 0, 0, 0, 2, 4]).toString('base64') });
    expect(await refusal(`POST records/avro?${WAIT}`, { value: { id: 'x' } })).toMatch(
      /^400 the value does not match the schema of avro-value: id/,
    );
    await ok('POST topics', { name: 'plain' });
    expect(await refusal(`POST records/plain?schema=true&${WAIT}`, { value: {} })).toBe(
      '400 the schema registry has no subject plain-value or plain-key',
    );
  });
});

describe('a broker', () => {
  it('waits for a group, resets it, and reports its requests', async () => {
    await ok('DELETE audit');
    await ok('POST topics', { name: 'orders' });
    const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
    const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 });
    await consumer.subscribe({ topic: 'orders' });
    await consumer.run({ eachMessage: async () => {} });
    expect(await ok(`GET groups/billing?ready=true&${WAIT}`)).toMatchObject({
      members: [{ clientId: 'kafkajs', assignment: { orders: [0] } }],
    });
    expect((await ok('GET positions?group=billing'))['members']).toMatchObject([
      { withoutPosition: [] },
    ]);
    await ok('POST positions?group=billing');
    const { version } = await ok('GET changes?topic=orders');
    const changed = ok(`GET changes?topic=orders&since=${version}&${WAIT}`);
    await ok(`POST records/orders?${WAIT}`, { value: 'a' });
    expect((await changed)['version']).not.toBe(version);
    expect(await ok(`GET groups/billing?caughtUp=true&${WAIT}`)).toMatchObject({
      offsets: [{ offset: 1 }],
    });
    expect(await refusal('GET groups/biling?ready=true&timeoutMs=0')).toMatch(
      /^408 .*there is no such group \(existing groups: .*billing/,
    );
    await consumer.disconnect();
    await ok(`POST groups/billing/reset?${WAIT}`);
    expect(await ok(`GET groups/billing?${WAIT}`)).toMatchObject({ offsets: [{ offset: 0 }] });
    expect((await ok('GET report'))['report']).toMatch(/LeaveGroup v\d from kafkajs/);
    expect(await ok('POST causes', { group: 'billing' })).toEqual({ hints: expect.any(Array) });
    expect((await ok('GET requests')).items).not.toEqual([]);
    await ok('DELETE requests');
    expect(await ok('GET audit?accept=keySplit,offsetReset:a*')).toMatchObject({
      losses: [],
      fetchedRecords: 1,
    });
    expect(await refusal('GET audit?accept=loss')).toMatch(/^400 .*cannot accept .*KIND is one of/);
    await ok('DELETE audit');
    expect(await ok('GET audit')).toMatchObject({ fetchedRecords: 0 });
  });

  it('serves faults, time and snapshots', async () => {
    const fault = await ok('POST faults', { api: 'EndTxn', error: 'NOT_COORDINATOR' });
    expect((await ok('GET faults')).items).toEqual([await ok(`GET faults/${fault.id}`)]);
    await ok(`DELETE faults/${fault.id}`);
    expect(await refusal(`GET faults/${fault.id}`)).toMatch(/^404/);
    await ok('DELETE faults');
    expect(await refusal('POST chaos', { seed: 1, faults: ['write-1-5'] })).toMatch(
      /^400 seed 1 has no fault/,
    );
    await ok('POST chaos', { seed: 1, faults: [] });
    expect((await ok('GET chaos')).items).toEqual([]);
    await ok('POST chaos/traffic', { usual: [] });
    expect((await ok('GET chaos/traffic'))['writers']).toEqual([]);
    await ok('POST chaos/worker');
    expect(await ok('GET chaos/worker')).toEqual({ kill: 'none' });
    expect(await ok('POST time', { frozen: true })).toEqual(await ok('GET time'));
    const { id } = await ok('POST snapshots');
    expect((await ok('GET snapshots')).items).toMatchObject([{ id }]);
    const [manifest] = (await ok(`GET snapshots/${id}`))['files'] as Item[];
    const { text } = await ask(`GET snapshots/${id}/files?path=${manifest!['path']}`);
    expect(text).toHaveLength(manifest!['sizeBytes'] as number);
    await ok(`POST snapshots/${id}`);
    await ok(`DELETE snapshots/${id}`);
    await ok('POST power-cut');
    expect(await refusal('POST brokers/1/kill')).toMatch(/^400 this route requires a cluster/);
  });
});

describe('a broker with Connect', () => {
  it('waits for a connector', async () => {
    expect(await refusal('GET connectors/a')).toMatch(/^400 this route requires Connect/);
    const connectors = [
      { name: 'a', 'connector.class': 'Datagen', quickstart: 'users', 'kafka.topic': 'a' },
    ];
    await using connected = await startSharedBroker({ connect: { connectors } });
    adminUrl = connected.adminUrl!;
    expect(await ok(`GET connectors/a?ready=true&${WAIT}`)).toMatchObject({
      tasks: [{ state: 'RUNNING' }],
    });
    expect(await refusal('GET connectors/b')).toBe('404 there is no connector b');
    expect(await refusal('GET connectors/b?ready=true&timeoutMs=0')).toMatch(/^408 /);
  });
});

describe('a cluster', () => {
  let cluster: TestLaunch;
  beforeEach(async () => {
    const properties = new Map([['offsets.topic.num.partitions', '1']]);
    cluster = await launchWithApi({ cluster: { brokers: 3 }, overrides: properties });
    adminUrl = cluster.addresses.adminUrl!;
  });
  afterEach(() => cluster.stop());

  const running = async () => (await ok('GET brokers')).items.map((it) => it['isRunning']);
  const values = async () =>
    (await ok(`GET records/orders?${WAIT}`)).items.map((it) => it['value']);
  const lead = (nodeId: number) =>
    ok(`POST move-leader?${WAIT}`, { topic: 'orders', partition: 0, nodeId });
  const snapshotOfOrders = async () => {
    await ok('POST topics', { name: 'orders', records: [{ value: 'a' }] });
    return (await ok('POST snapshots')).id;
  };

  it('fails over after a kill and after a network partition, and restores a snapshot', async () => {
    const id = await snapshotOfOrders();
    await lead(1);
    await ok('POST brokers/1/kill');
    expect(await running()).toEqual([false, true, true]);
    await lead(2);
    await ok(`POST records/orders?${WAIT}`, { value: 'b' });
    await ok('POST brokers/1/restart');
    await ok('POST partition', { sides: [[2], [1, 3]] });
    await lead(3);
    await ok('POST heal');
    expect(await values()).toEqual(['a', 'b']);
    await ok(`POST snapshots/${id}`);
    expect(await values()).toEqual(['a']);
  });

  it('keeps its admin server without brokers, and restarts them one by one', async () => {
    const id = await snapshotOfOrders();
    await ok('POST brokers/3/stop');
    await ok('POST brokers/2/kill');
    expect(await refusal(`POST snapshots/${id}`)).toMatch(
      /^400 cannot restore .* without a majority/,
    );
    await ok('POST brokers/1/kill');
    expect(await refusal('GET records/orders?timeoutMs=0')).toMatch(/^408 waited 0 ms/);
    for (const nodeId of [1, 2, 3]) await ok(`POST brokers/${nodeId}/restart`);
    expect(await values()).toEqual(['a']);
  });

  it.each([
    ['brokers/4/kill', undefined, '404 there is no broker 4'],
    ['partition', { sides: [1, 2] }, '400 sides must be an array of arrays'],
    ['partition', { sides: [[9]] }, '400 there is no broker 9'],
    ['move-leader', { topic: 'orders' }, '400 topic (a string), partition and nodeId'],
    ['power-cut', undefined, '400 a power cut requires a single broker'],
    ['topics', { name: 'a', valueSchema: { schema: '"int"' } }, '400 schemas require the built-in'],
  ])('refuses %s with %j', async (path, body, message) => {
    expect(await refusal(`POST ${path}`, body)).toContain(message);
  });
});

const operationIds = (): string[] =>
  Object.values(paths).flatMap((it) => Object.values(it).map((op) => op.operationId));

it('each OpenAPI operation has a unique id', () => {
  expect([...new Set(operationIds())]).toEqual(operationIds());
});

const isSelected = (task: RunnerTask): boolean =>
  task.type === 'suite' ? task.tasks.every(isSelected) : task.mode === 'run';

// Together the tests must call every operation. A run that selects tests by name cannot check that.
// biome-ignore lint/correctness/noEmptyPattern: vitest requires a destructured first parameter.
afterAll(({}, file) => {
  if (file.tasks.every(isSelected)) expect([...succeeded].sort()).toEqual(operationIds().sort());
});
