/** Tests the console's schema pages, and records that carry a schema id. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type {
  RecordPage,
  RecordView,
  SchemaCheck,
  SchemaComparison,
  SubjectList,
  SubjectView,
} from '../../src/console/api-types.ts';
import { type Broker, startBroker } from '../../src/index.ts';
import { openDataCodec } from '../../src/schema/core/data/data-codec.ts';
import type { SchemaType } from '../../src/schema/core/parsed-schema.ts';
import { withSchemaId } from '../../src/schema/core/schema-id.ts';
import { userProperties } from '../../src/start/node-properties.ts';
import { runCommand } from '../cli/run-command.ts';
import { sendRequest as askRegistry } from '../schema-registry/registry-client.ts';
import { type ApiResponse, callApi, tokenOf } from './api-client.ts';
import { fillTopic, springHeaders } from './fill-topic.ts';

let broker: Broker;
let token: string;

beforeAll(async () => {
  broker = await startBroker({ port: 0, adminPort: 0, console: true, schemaRegistry: true });
  token = await tokenOf(broker);
});
afterAll(() => broker.stop());

function ask<T>(method: string, path: string, body?: object): Promise<ApiResponse<T>> {
  return callApi<T>(broker, method, path, { 'x-odradek-token': token }, body);
}

async function register(
  subject: string,
  schemaType: SchemaType,
  schema: string,
  references: readonly object[] = [],
): Promise<number> {
  const path = `POST /subjects/${encodeURIComponent(subject)}/versions`;
  const registry = { url: broker.schemaRegistryUrl! };
  const { status, body } = await askRegistry(registry, path, { schemaType, schema, references });
  expect([status, body]).toEqual([200, expect.anything()]);
  return (body as { readonly id: number }).id;
}

const ORDER = JSON.stringify({
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'total', type: 'double' },
  ],
});

async function produce(topic: string, key: Buffer, value: Buffer): Promise<void> {
  const hex = [key, value].map((it) => it.toString('hex')) as [string, string];
  const place = ['-b', broker.bootstrapServers];
  await runCommand(['produce', topic, '-e', 'hex', '-k', hex[0], hex[1], ...place]);
}

async function recordsOf(topic: string, query: Record<string, string> = {}): Promise<RecordView[]> {
  const path = `records?${new URLSearchParams({ topic, ...query })}`;
  return [...(await ask<RecordPage>('GET', path)).body.records];
}

it('decodes records to JSON with the schemas that they refer to', async () => {
  // A record shows one subject of its schema, so no other test may register this schema.
  const sale = ORDER.replace('Order', 'Sale');
  const avro = await register('sales-value', 'AVRO', sale);
  const money = 'syntax = "proto3"; message Money { int64 cents = 1; }';
  await register('money', 'PROTOBUF', money);
  const bill = 'syntax = "proto3"; import "money.proto"; message Bill { Money sum = 1; }';
  const reference = { name: 'money.proto', subject: 'money', version: 1 };
  const protobuf = await register('bills-value', 'PROTOBUF', bill, [reference]);
  const json = await register('sales-key', 'JSON', '{"type":"object"}');

  const key = withSchemaId(json, Buffer.from('{"customer": 3}'));
  const orderOf = (text: string): Buffer =>
    withSchemaId(avro, openDataCodec('AVRO', sale, []).encode(text));
  await produce('sales', key, orderOf('{"id":17,"total":49.5}'));
  await produce('sales', key, orderOf('{"id":9007199254740993,"total":5}'));
  const sum = openDataCodec('PROTOBUF', bill, [{ name: 'money.proto', text: money }]);
  await produce('sales', key, withSchemaId(protobuf, sum.encode('{"sum":{"cents":"12"}}')));

  const texts = (await recordsOf('sales')).map(({ value }) => value!.decoded);
  expect(texts).toEqual([
    {
      text: '{"sum":{"cents":"12"}}',
      isCut: false,
      note: `Protobuf, schema ${protobuf}`,
      subject: 'bills-value',
      message: 'Bill',
    },
    expect.objectContaining({ text: expect.stringContaining('"id":9007199254740993') }),
    expect.objectContaining({ note: `Avro, schema ${avro}`, subject: 'sales-value' }),
  ]);
  const offsets = async (query: Record<string, string>): Promise<number[]> =>
    (await recordsOf('sales', query)).map(({ offset }) => offset);
  expect(await offsets({ filter: 'value.total > 10' })).toEqual([0]);
  expect(await offsets({ filter: 'value.id == 9007199254740993' })).toEqual([1]);
  expect(await offsets({ filter: 'value.sum.cents == 12 && key.customer == 3' })).toEqual([2]);
  expect(await offsets({ search: '"id":17' })).toEqual([0]);

  // This schema is registered after the console has loaded the others.
  const late = await register('late-value', 'AVRO', '"string"');
  await produce('sales', key, withSchemaId(late, Buffer.from('\u0004hi')));
  expect((await recordsOf('sales'))[0]!.value!.decoded!.text).toBe('"hi"');
});

it('shows and filters Avro logical types in readable form', async () => {
  const fields = [
    { name: 'price', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } },
    { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' } },
  ];
  const schema = JSON.stringify({ type: 'record', name: 'Price', fields });
  const id = await register('prices-value', 'AVRO', schema);
  for (const json of ['{"price":"\\u0001","at":0}', '{"price":"09","at":946720800000}']) {
    const value = withSchemaId(id, openDataCodec('AVRO', schema, []).encode(json));
    await produce('prices', Buffer.from('k'), value);
  }
  for (const filter of [
    'value.price == 123.45',
    'value.price > 99',
    'value.at >= "2000-01-01"',
    'value.at == "2000-01-01T12:00:00+02:00"',
    'value.at == 946720800000',
  ]) {
    const texts = (await recordsOf('prices', { filter })).map(({ value }) => value!.decoded!.text);
    expect(texts, filter).toEqual(['{"price":123.45,"at":"2000-01-01T10:00:00.000Z"}']);
  }
});

it('reports why a record cannot be decoded, and shows its bytes', async () => {
  const id = await register('broken-value', 'AVRO', ORDER);
  const long = Buffer.alloc(8);
  long.writeBigInt64BE(1_766_000_000_000n);
  await produce('broken', long, withSchemaId(id, Buffer.from([2])));
  await produce('broken', Buffer.from('k'), withSchemaId(4711, Buffer.from([2])));
  const [unknown, short] = (await recordsOf('broken')) as [RecordView, RecordView];
  expect(unknown.value).toMatchObject({
    text: '000000126702',
    decoded: { text: null, note: 'schema 4711: not found in any schema registry of this cluster' },
  });
  expect(short.value!.decoded).toMatchObject({
    text: null,
    note: expect.stringMatching(/^Avro, schema \d+: .*ends too early/),
  });
  // The key is a timestamp that starts with a zero byte. It must not be mistaken for a schema id.
  expect(short.key).toEqual({
    text: long.toString('hex'),
    isHex: true,
    sizeBytes: 8,
    isCut: false,
  });
});

/** Registers a record with one long. Its value 8192 has the three bytes that make a key or value as large as a long. */
async function eightBytesOf(subject: string, name: string): Promise<Buffer> {
  const schema = JSON.stringify({ type: 'record', name, fields: [{ name: 'n', type: 'long' }] });
  return withSchemaId(await register(subject, 'AVRO', schema), Buffer.from('808001', 'hex'));
}

async function decodedIn(topic: string, part: 'key' | 'value'): Promise<unknown[]> {
  return (await recordsOf(topic, { limit: '1' })).map((it) => it[part]!.decoded?.text);
}

it.each([
  ['another-value', 'A', 'key', []],
  ['yet-another-value', 'B', 'value', []],
  ['longs-C-value', 'C', 'key', []],
  ['D', 'D', 'key', []],
  ['longs-E-E', 'E', 'key', []],
  ['F', 'F', 'value', [Buffer.from('0000000000000007', 'hex')]],
] as const)(
  'does not decode a long by the id of the subject %s',
  async (subject, name, part, older) => {
    const records = [...older, await eightBytesOf(subject, name)].map((it) => ({
      value: 'v',
      [part]: it,
    }));
    await fillTopic(broker, `longs-${name}`, 1, records);
    expect(await decodedIn(`longs-${name}`, part)).toEqual([undefined]);
  },
);

it.each([
  ['short-G-key', 'G', 'key', 'nothing'],
  ['H', 'H', 'value', 'nothing'],
  ['short-I-I', 'I', 'value', 'nothing'],
  ['J', 'J', 'key', 'a shorter one'],
  ['copied-value', 'K', 'value', 'a shorter one'],
  ['failed-value', 'L', 'value', 'a header'],
] as const)('decodes eight bytes with the subject %s', async (subject, name, part, beside) => {
  const bytes = await eightBytesOf(subject, name);
  const older =
    beside === 'a shorter one' ? [Buffer.concat([bytes.subarray(0, 5), Buffer.of(2)])] : [];
  const headers = beside === 'a header' ? springHeaders('failed', 0) : [];
  const records = [...older, bytes].map((it) => ({ value: 'v', headers, [part]: it }));
  await fillTopic(broker, `short-${name}`, 1, records);
  expect(await decodedIn(`short-${name}`, part)).toEqual(['{"n":8192}']);
});

it('finds the subject of a topic on the first page, however many others contain its name', async () => {
  for (const subject of ['a.visits-value', 'visits-value']) await register(subject, 'AVRO', ORDER);
  const { body } = await ask<SubjectList>('GET', 'schemas?search=visits-value&limit=1');
  expect(body).toMatchObject({ count: 2, subjects: [{ subject: 'visits-value' }] });
});

it('lists subjects, and shows their versions', async () => {
  await register('=cmd', 'AVRO', '"string"');
  await register('grown-value', 'AVRO', ORDER);
  const note = { name: 'note', type: ['null', 'string'], default: null };
  const order = JSON.parse(ORDER) as { readonly fields: readonly object[] };
  await register(
    'grown-value',
    'AVRO',
    JSON.stringify({ ...order, fields: [...order.fields, note] }),
  );
  const { body } = await ask<SubjectList>('GET', 'schemas?search=GROWN');
  expect(body).toEqual({
    count: 1,
    subjects: [
      {
        subject: 'grown-value',
        type: 'AVRO',
        id: expect.any(Number),
        version: 2,
        versions: 2,
        compatibility: 'BACKWARD',
      },
    ],
  });
  const { body: subject } = await ask<SubjectView>('GET', 'schema?name=grown-value');
  expect(subject.versions.map(({ version }) => version)).toEqual([2, 1]);
  expect(subject.versions[1]!.schema).toBe(ORDER);
  expect((await ask('GET', 'schema?name=nowhere')).status).toBe(404);
  expect((await ask('GET', `schema?${new URLSearchParams({ name: '=cmd' })}`)).status).toBe(200);
});

it('reports the compatibility of two versions, and of a candidate schema', async () => {
  await register('changed-value', 'AVRO', ORDER);
  const without = ORDER.replace(',{"name":"total","type":"double"}', '');
  await register('changed-value', 'AVRO', without);
  const path = 'schema/comparison?name=changed-value&newer=2&older=1';
  const { body } = await ask<SchemaComparison>('GET', path);
  expect(body.newReadsOld).toEqual([]);
  expect(body.oldReadsNew).toEqual([expect.stringContaining('READER_FIELD_MISSING_DEFAULT_VALUE')]);

  const check = async (draft: object): Promise<ApiResponse<SchemaCheck & { error?: string }>> =>
    ask('POST', 'schema/check?name=changed-value', { type: 'AVRO', ...draft });
  expect((await check({ schema: without })).body.problems).toEqual([]);
  expect((await check({ schema: ORDER })).body.problems.length).toBeGreaterThan(0);
  expect(await check({ schema: '{"type":"recrod"}' })).toMatchObject({
    status: 400,
    body: { error: expect.stringContaining('recrod') },
  });
  const { body: after } = await ask<SubjectView>('GET', 'schema?name=changed-value');
  expect(after.versions.length).toBe(2);
  const bad: readonly (readonly [method: string, path: string, body?: object])[] = [
    ['GET', 'schema/comparison?name=changed-value&newer=2'],
    ['POST', 'schema/check?name=changed-value', { type: 'XML', schema: 'x' }],
    ['POST', 'schema/check?name=changed-value', { type: 'AVRO' }],
    ['POST', 'schema/check?name=changed-value', { type: 'AVRO', schema: '', references: [{}] }],
  ];
  for (const [method, asked, draft] of bad)
    expect((await ask(method, asked, draft)).status).toBe(400);
});

it('names the incompatible field in a comparison, a check and a refused registration', async () => {
  await register('explained-value', 'AVRO', ORDER);
  await register('explained-value', 'AVRO', ORDER.replace(',{"name":"total","type":"double"}', ''));
  const reason = (reader: string, writer: string): string =>
    `Order.total: the ${reader} schema has no default for this field, which the ${writer} schema lacks (READER_FIELD_MISSING_DEFAULT_VALUE)`;
  const path = 'schema/comparison?name=explained-value&newer=2&older=1';
  expect((await ask<SchemaComparison>('GET', path)).body.reasons).toEqual({
    newReadsOld: [],
    oldReadsNew: [reason('old', 'new')],
  });
  const draft = { type: 'AVRO', schema: ORDER.replace('"double"', '"float"') };
  const checked = await ask<SchemaCheck>('POST', 'schema/check?name=explained-value', draft);
  expect(checked.body.reasons).toEqual([reason('new', 'old')]);
  expect(await ask('POST', 'schema?name=explained-value', draft)).toMatchObject({
    status: 400,
    body: { error: expect.stringContaining(`version 2 (BACKWARD): ${reason('new', 'old')}`) },
  });
});

it('removes the schema header of a value that it serializes with a schema id', async () => {
  await register('headed-value', 'AVRO', ORDER);
  await runCommand(['topics', 'create', 'headed', '-b', broker.bootstrapServers]);
  const guid = { value: `01${'ab'.repeat(16)}`, isHex: true };
  const headers = ['__key_schema_id', '__value_schema_id'].map((key) => ({ key, ...guid }));
  const value = '{"id":1,"total":0.5}';
  await ask('POST', 'records', { topic: 'headed', value, headers, valueSubject: 'headed-value' });
  expect(await recordsOf('headed')).toMatchObject([
    { value: { decoded: { text: value } }, headers: [{ key: '__key_schema_id' }] },
  ]);
});

it('rejects text that is not a number for an Avro decimal', async () => {
  const decimal = { type: 'bytes', logicalType: 'decimal', precision: 20, scale: 2 };
  await register('quoted-value', 'AVRO', JSON.stringify(decimal));
  await runCommand(['topics', 'create', 'quoted', '-b', broker.bootstrapServers]);
  const record = { topic: 'quoted', key: 'k', headers: [], valueSubject: 'quoted-value' };
  const { status, body } = await ask<{ error: string }>('POST', 'records', {
    ...record,
    value: '"$12.50"',
  });
  expect([status, body.error]).toEqual([400, expect.stringContaining('expected a decimal')]);
});

it('produces records with the latest schema of a subject', async () => {
  const id = await register('written-value', 'AVRO', ORDER);
  const record = { topic: 'written', key: 'k', headers: [], valueSubject: 'written-value' };
  await runCommand(['topics', 'create', 'written', '-b', broker.bootstrapServers]);
  const value = '{"id":1,"total":0.5}';
  expect((await ask('POST', 'records', { ...record, value })).status).toBe(200);
  const [written] = await recordsOf('written');
  expect(written).toMatchObject({
    key: { text: 'k' },
    value: { decoded: { text: value, note: `Avro, schema ${id}` } },
  });
  const refused = await ask<{ error: string }>('POST', 'records', {
    ...record,
    value: '{"id":"x","total":1}',
  });
  expect([refused.status, refused.body.error]).toEqual([
    400,
    expect.stringContaining('does not match the schema of written-value: id'),
  ]);
  const nowhere = { ...record, value, valueSubject: 'nowhere' };
  expect((await ask('POST', 'records', nowhere)).status).toBe(400);
  expect((await recordsOf('written')).length).toBe(1);
});

it('shows the Protobuf message type of a record, and produces the requested type', async () => {
  const messages = 'message Order { string id = 1; } message Cancel { string id = 1; }';
  await register('mixed-value', 'PROTOBUF', `syntax = "proto3"; ${messages}`);
  await runCommand(['topics', 'create', 'mixed', '-b', broker.bootstrapServers]);
  const produceAs = (valueMessage?: string): Promise<ApiResponse<{ readonly error?: string }>> => {
    const record = { topic: 'mixed', value: '{"id":"a"}', headers: [] };
    return ask('POST', 'records', { ...record, valueSubject: 'mixed-value', valueMessage });
  };
  expect([await produceAs(), await produceAs('Cancel')]).toMatchObject([
    { status: 200 },
    { status: 200 },
  ]);
  const decoded = (await recordsOf('mixed')).map(({ value }) => value!.decoded!);
  expect(decoded.map(({ text, message }) => [text, message])).toEqual([
    ['{"id":"a"}', 'Cancel'],
    ['{"id":"a"}', 'Order'],
  ]);
  expect(await produceAs('Return')).toMatchObject({
    status: 400,
    body: { error: expect.stringContaining('no message Return') },
  });
});

it('decodes records with an external registry', async () => {
  const id = await register('elsewhere-value', 'AVRO', ORDER);
  const config = { 'odradek.console.registry': broker.schemaRegistryUrl! };
  await using other = await startBroker({ port: 0, adminPort: 0, console: true, config });
  const value = openDataCodec('AVRO', ORDER, []).encode('{"id":1,"total":2}');
  for (const bytes of [withSchemaId(id, value), withSchemaId(4711, value)]) {
    const words = ['produce', 'far', '-e', 'hex', bytes.toString('hex')];
    await runCommand([...words, '-b', other.bootstrapServers]);
  }
  const own = { 'x-odradek-token': await tokenOf(other) };
  const { body } = await callApi<RecordPage>(other, 'GET', 'records?topic=far', own);
  expect(body.records.map((it) => it.value!.decoded)).toEqual([
    expect.objectContaining({ text: null, note: expect.stringMatching(/^schema 4711: .+/) }),
    { text: '{"id":1,"total":2.0}', isCut: false, note: `Avro, schema ${id}`, subject: null },
  ]);
});

it('validates the --registry option', () => {
  const registry = 'http://127.0.0.1:8081';
  expect(() => userProperties({ registry })).toThrow('--registry requires --console');
  const given = userProperties({ registry, console: true });
  expect(given.get('odradek.console.registry')).toBe(registry);
  expect(() => userProperties({ registry: 'localhost:8081', console: true })).toThrow(
    'invalid schema registry URL "localhost:8081": expected http://host:port',
  );
});

it('does not offer the registry of another broker with the same config', async () => {
  const options = { port: 0, adminPort: 0, console: true };
  await using first = await startBroker({ ...options, schemaRegistry: true });
  await using second = await startBroker(options);
  const servicesOf = async ({ adminUrl }: Broker) => {
    const page = await (await fetch(adminUrl!)).text();
    return /name="odradek-features" content="([^"]*)"/.exec(page)![1];
  };
  expect(await servicesOf(first)).toContain('registry');
  expect(await servicesOf(second)).toBe('broker');
});
