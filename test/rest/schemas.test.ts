/**
 * Tests Avro, JSON Schema and Protobuf records against a real registry, with the examples of Confluent's API reference.
 */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { decodeEmbedded } from '../../src/rest/embedded-format.ts';
import type { SchemaFormat, SchemaPort } from '../../src/rest/schema-port.ts';
import { RegistrySchemas } from '../../src/rest/schemas/registry-schemas.ts';
import { unframe } from '../../src/schema/core/schema-id.ts';
import { sendRequest } from '../schema-registry/registry-client.ts';
import { RestProxy, type RestResponse } from './rest-proxy.ts';

const AVRO = '{"type": "record", "name": "User", "fields": [{"name": "name", "type": "string"}]}';
const SCHEMAS: { readonly [format in SchemaFormat]: string } = {
  avro: AVRO,
  jsonschema: '{"type": "object", "properties": {"name": {"type": "string"}}}',
  protobuf: 'syntax="proto3"; message User { string name = 1; }',
};

let proxy: RestProxy;
let root = '';
const warnings: string[] = [];

beforeAll(async () => {
  const warn = (message: string) => warnings.push(message);
  proxy = await RestProxy.start({}, (url) => new RegistrySchemas({ url, warn }));
  root = `/v3/clusters/${(await proxy.cluster()).clusterId}/topics`;
});
afterAll(() => proxy.stop());

function produce(topic: string, format: SchemaFormat, body: object): Promise<RestResponse> {
  const type = `application/vnd.kafka.${format}.v2+json`;
  return proxy.request('POST', `/topics/${topic}`, body, { 'content-type': type });
}

describe.each(['avro', 'jsonschema', 'protobuf'] as const)('%s', (format) => {
  const records = [{ value: { name: 'testUser' } }];

  it('produces through API v2, first with the schema, then with its id', async () => {
    const topic = `${format}-v2`;
    const first = await produce(topic, format, { value_schema: SCHEMAS[format], records });
    expect(first).toMatchObject({ status: 200, body: { key_schema_id: null } });
    const id = first.body.value_schema_id;
    expect(id).toBeGreaterThan(0);
    const second = await produce(topic, format, { value_schema_id: id, records });
    expect(second.body).toMatchObject({ offsets: [{ offset: 1 }], value_schema_id: id });
  });

  it('consumes the records that were produced with a schema', async () => {
    const topic = `${format}-consumed`;
    await produce(topic, format, {
      value_schema: SCHEMAS[format],
      records: [...records, ...records],
    });
    const { body } = await proxy.request('POST', `/consumers/${format}`, {
      format,
      'auto.offset.reset': 'earliest',
    });
    const instance = `/consumers/${format}/instances/${body.instance_id}`;
    await proxy.request('POST', `${instance}/subscription`, { topics: [topic] });
    const type = `application/vnd.kafka.${format}.v2+json`;
    const read = await proxy.request('GET', `${instance}/records?timeout=20000`, undefined, {
      accept: type,
    });
    const place = { topic, key: null, partition: 0 };
    expect(read).toEqual({
      status: 200,
      type,
      body: [0, 1].map((offset) => ({ ...place, value: { name: 'testUser' }, offset })),
    });
    await proxy.request('DELETE', instance);
  });

  it('produces through API v3 with a schema, an id, a version, or the latest version', async () => {
    const topic = `${format}-v3`;
    await proxy.request('POST', root, { topic_name: topic });
    const data = { name: 'testUser' };
    const type = format.toUpperCase();
    const subject = `${topic}-value`;
    const send = async (value: object): Promise<object> => {
      return (await proxy.request('POST', `${root}/${topic}/records`, { value })).body;
    };
    const written = await send({ type, schema: SCHEMAS[format], data });
    const { schema_id: id } = (written as { value: { schema_id: number } }).value;
    const told = { error_code: 200, value: { type, subject, schema_id: id, schema_version: 1 } };
    expect(written).toMatchObject(told);
    expect(await send({ schema_id: id, data })).toMatchObject(told);
    expect(await send({ schema_version: 1, data })).toMatchObject(told);
    expect(await send({ subject, data })).toMatchObject(told);
  });
});

it('decodes a record after its schema and the referenced schemas were deleted', async () => {
  const registry = { url: proxy.broker.schemaRegistryUrl! };
  const item = '{"type": "record", "name": "Item", "fields": [{"name": "sku", "type": "string"}]}';
  await sendRequest(registry, 'POST /subjects/item/versions', { schema: item });
  const { body } = await sendRequest(registry, 'POST /subjects/order/versions', {
    schema: '{"type": "record", "name": "Order", "fields": [{"name": "item", "type": "Item"}]}',
    references: [{ name: 'Item', subject: 'item', version: 1 }],
  });
  const { id: schemaId } = body as { readonly id: number };
  const schema = { format: 'avro', subject: 'order', schemaId, schemaVersion: 1 } as const;
  const json = '{"item":{"sku":"a"}}';
  const bytes = await new RegistrySchemas(registry).encode(schema, json);
  for (const subject of ['order', 'item']) {
    expect(await sendRequest(registry, `DELETE /subjects/${subject}`)).toMatchObject({ body: [1] });
  }
  expect(await new RegistrySchemas(registry).decode('avro', unframe(bytes)!, schema.subject)).toBe(
    json,
  );
});

describe('an error', () => {
  const records = [{ value: { name: 1 } }];

  it.each([
    ['data that does not fit', { value_schema: AVRO, records }, 422, 42203, 'name: expected'],
    ['no schema', { records }, 422, 42202, 'does not include value schema'],
    ['a schema that is none', { value_schema: '{"type": "x"}', records }, 422, 42205, 'Invalid'],
    ['an id that nobody has', { value_schema_id: 999, records }, 422, 42207, 'schema 999'],
  ])('returns an error for %s', async (_, body, status, code, message) => {
    const answer = await produce('wrong', 'avro', body);
    expect([answer.status, answer.body.error_code]).toEqual([status, code]);
    expect(answer.body.message).toContain(message);
  });

  it('returns an error for data that does not match its JSON Schema', async () => {
    const value_schema = SCHEMAS.jsonschema;
    const answer = await produce('misfit', 'jsonschema', { value_schema, records });
    expect([answer.status, answer.body.error_code]).toEqual([422, 42203]);
    expect(answer.body.message).toContain('name: must be string');
  });

  it('returns an error for a schema that the registry rejects as incompatible', async () => {
    await produce('evolving', 'avro', { value_schema: '"int"', records: [{ value: 1 }] });
    const answer = await produce('evolving', 'avro', {
      value_schema: '"string"',
      records: [{ value: 'a' }],
    });
    expect([answer.status, answer.body.error_code]).toEqual([422, 42207]);
    expect(answer.body.message).toContain('incompatible with an earlier schema');
  });

  it('returns an error for a record without a schema id', async () => {
    await proxy.request('POST', '/topics/plain', { records: [{ value: 'YQ==' }] });
    await proxy.request('POST', '/consumers/plain', {
      name: 'a',
      format: 'avro',
      'auto.offset.reset': 'earliest',
    });
    const instance = '/consumers/plain/instances/a';
    await proxy.request('POST', `${instance}/subscription`, { topics: ['plain'] });
    const answer = await proxy.request('GET', `${instance}/records?timeout=20000`);
    expect(answer.body.message).toBe(
      'Kafka error: the value of a record does not begin with a schema id (plain-0, offset 0)',
    );
  });
});

it('writes the built-in Protobuf types of Google and Confluent', async () => {
  const schema = `syntax = "proto3"; import "google/type/money.proto"; import "confluent/type/decimal.proto";
    message Fee { google.type.Money sum = 1; confluent.type.Decimal rate = 2; }`;
  const records = [{ value: { sum: { units: 3 }, rate: { value: 'MDk=', scale: 2 } } }];
  const answer = await produce('fees', 'protobuf', { value_schema: schema, records });
  expect(answer).toMatchObject({ status: 200, body: { offsets: [{ offset: 0 }] } });
});

it('says that it is the key which has no schema id', async () => {
  const record = { topic: 't', key: Buffer.from('42'), value: null, headers: [] };
  await expect(decodeEmbedded('avro', record, 'key', {} as SchemaPort)).rejects.toThrow(
    'the key of a record does not begin with a schema id: the avro format applies to keys too',
  );
});

it('refuses the text of an Avro decimal if its bytes exceed the precision', async () => {
  const value_schema = '{"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}';
  const send = (value: unknown) => produce('price', 'avro', { value_schema, records: [{ value }] });
  for (const value of ['19.99', 19.99]) {
    expect((await send(value)).body.message).toContain(
      `scale 2 as a string of its bytes, which is Avro's JSON encoding, found ${JSON.stringify(value)}`,
    );
  }
  // These are the bytes of 123.45.
  expect((await send('09')).status).toBe(200);
});

describe('an Avro decimal whose bytes also spell a number', () => {
  const decimal = { type: 'bytes', logicalType: 'decimal', precision: 18, scale: 2 };
  const send = (topic: string, schema: object, values: unknown[]) =>
    produce(topic, 'avro', {
      value_schema: JSON.stringify(schema),
      records: values.map((value) => ({ value })),
    });
  beforeEach(() => {
    warnings.length = 0;
  });

  it('is stored as bytes, with one warning for its field', async () => {
    const fields = [{ name: 'sum', type: ['null', decimal] }];
    const values = ['19.99', '20.00'].map((bytes) => ({ sum: { bytes } }));
    expect((await send('sums', { type: 'record', name: 'Sum', fields }, values)).status).toBe(200);
    expect(warnings).toEqual([
      expect.stringMatching(/sums-value.* sum: "19.99" is encoded as 2114127281.21, because/),
    ]);
  });

  it('is the only kind of decimal that causes a warning', async () => {
    expect((await send('rates', decimal, ['\u0007Ï'])).status).toBe(200);
    expect(warnings).toEqual([]);
    await send('rates', decimal, ['12']);
    expect(warnings).toEqual([expect.stringContaining('"12" is encoded as 125.94')]);
    // The first warning may have been about valid data.
    await send('rates', decimal, ['13', '1.5']);
    expect(warnings.slice(1)).toEqual([expect.stringContaining('"1.5"')]);
  });
});

it.each([
  '{"value": {"type": "STRING", "data": "a"}, "value": {"type": "STRING", "data": "b"}}',
  '{"value": {"type": "STRING", "data": "a", "data": "b"}}',
  '{"headers": [{"name": "h", "value": "YQ==", "value": "Yg=="}]}',
])('refuses a v3 record that would lose a repeated field: %s', async (record) => {
  await produce('repeated', 'avro', { value_schema: '"int"', records: [{ value: 1 }] });
  const { body } = await proxy.request('POST', `${root}/repeated/records`, record);
  expect(body).toMatchObject({ message: expect.stringContaining('occurs more than once') });
});
