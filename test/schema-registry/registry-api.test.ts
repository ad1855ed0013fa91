/** Tests the schema registry's HTTP API against a broker: every resource, and the errors for invalid requests. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../src/index.ts';
import type { SchemaRegistry } from '../../src/schema-registry/start/standalone-registry.ts';
import { JSON_TYPE, type RegistryResponse, sendRequest, startRegistry } from './registry-client.ts';

const ORDER = '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}';
const NEWER = ORDER.replace('}]}', '},{"name":"note","type":"string","default":""}]}');
const BROKEN = ORDER.replace('}]}', '},{"name":"note","type":"string"}]}');

let broker: Broker;
let registry: SchemaRegistry;

beforeEach(async () => {
  broker = await startBroker({ port: 0 });
  registry = await startRegistry(broker.bootstrapServers);
});

afterEach(async () => {
  await registry.close();
  await broker.stop();
});

const call = (what: string, body?: unknown, headers = {}): Promise<RegistryResponse> =>
  sendRequest(registry, what, body, headers);

/** Sends a request that must succeed, and returns the response body. */
async function bodyOf(what: string, body?: unknown): Promise<unknown> {
  const answered = await call(what, body);
  expect(answered).toMatchObject({ status: 200, type: JSON_TYPE });
  return answered.body;
}

async function errorOf(what: string, body?: unknown): Promise<string> {
  const answered = await call(what, body);
  const { error_code, message } = answered.body as { error_code: number; message: string };
  return `${answered.status} ${error_code} ${message}`;
}

it('registers a schema, and returns it', async () => {
  const path = '/subjects/orders-value';
  expect(await bodyOf(`POST ${path}/versions`, { schema: ORDER })).toMatchObject({
    id: 1,
    version: 1,
  });
  expect(await bodyOf(`POST ${path}/versions`, { schema: NEWER })).toMatchObject({
    id: 2,
    version: 2,
  });
  expect(await bodyOf('GET /schemas/ids/1')).toMatchObject({ schemaType: 'AVRO', schema: ORDER });
  expect(await bodyOf('GET /schemas/ids/1/schema')).toEqual(JSON.parse(ORDER));
  expect(await bodyOf('GET /schemas/ids/2/versions')).toEqual([
    { subject: 'orders-value', version: 2 },
  ]);
  expect(await bodyOf('GET /schemas/ids/2/subjects')).toEqual(['orders-value']);
  expect(await bodyOf(`GET ${path}/versions`)).toEqual([1, 2]);
  const latest = (await bodyOf(`GET ${path}/versions/latest`)) as { guid: string };
  expect(latest).toMatchObject({ subject: 'orders-value', version: 2, id: 2, schema: NEWER });
  expect(await bodyOf(`GET /schemas/guids/${latest.guid}`)).toMatchObject({ schema: NEWER });
  expect(await bodyOf(`GET /schemas/guids/${latest.guid}/ids`)).toEqual([{ context: '.', id: 2 }]);
  expect(await bodyOf(`POST ${path}`, { schema: ORDER })).toMatchObject({ version: 1, id: 1 });
  expect(await bodyOf('GET /subjects')).toEqual(['orders-value']);
  expect(await bodyOf('GET /schemas?latestOnly=True')).toMatchObject([{ version: 2 }]);
  expect(await bodyOf('GET /schemas/types')).toEqual(['JSON', 'PROTOBUF', 'AVRO']);
});

it('includes the schema in a registration response only if the registry changed it', async () => {
  const path = 'POST /subjects/inheriting/versions';
  const metadata = { properties: { owner: 'shop' } };
  const guid = expect.any(String);
  const first = await bodyOf(path, { schema: '"int"', metadata });
  expect(first).toEqual({ id: expect.any(Number), version: 1, guid });
  expect(await bodyOf(path, { schema: '"long"' })).toMatchObject({
    version: 2,
    schema: '"long"',
    metadata,
  });
});

it('checks the compatibility of a schema', async () => {
  const path = 'POST /compatibility/subjects/checked/versions';
  expect(await bodyOf(path, { schema: ORDER })).toEqual({ is_compatible: true });
  await bodyOf('POST /subjects/checked/versions', { schema: ORDER });
  expect(await bodyOf(`${path}/latest`, { schema: NEWER })).toEqual({ is_compatible: true });
  expect(await bodyOf(path, { schema: BROKEN })).toEqual({ is_compatible: false });
  expect(await bodyOf(`${path}?verbose=true`, { schema: NEWER })).toEqual({
    is_compatible: true,
    messages: [],
  });
  const verbose = (await bodyOf(`${path}?verbose=true`, { schema: BROKEN })) as {
    messages: string[];
  };
  expect(verbose.messages.join()).toContain('READER_FIELD_MISSING_DEFAULT_VALUE');
  expect(await bodyOf(`${path}?verbose=true`, { schema: '{' })).toMatchObject({
    is_compatible: false,
  });
  expect(await errorOf(`${path}/7`, { schema: ORDER })).toBe('404 40402 Version 7 not found.');
  expect(await errorOf('POST /subjects/checked/versions', { schema: BROKEN })).toMatch(
    /^409 409 Schema being registered is incompatible with an earlier schema for subject "checked"/,
  );
});

it('stores configs and modes globally and per subject', async () => {
  expect(await bodyOf('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' });
  expect(await errorOf('GET /config/set')).toBe(
    "404 40408 Subject 'set' does not have subject-level compatibility configured",
  );
  expect(await bodyOf('PUT /config/set', { compatibility: 'full' })).toEqual({
    compatibility: 'FULL',
  });
  expect(await bodyOf('GET /config/set')).toEqual({ compatibilityLevel: 'FULL' });
  expect(await bodyOf('GET /config/other?defaultToGlobal=true')).toEqual({
    compatibilityLevel: 'BACKWARD',
  });
  expect(await bodyOf('DELETE /config/set')).toEqual({ compatibilityLevel: 'FULL' });
  expect(await errorOf('PUT /config', { compatibility: 'HALF' })).toMatch(
    /^422 42203 Invalid comp/,
  );
  expect(await errorOf('PUT /config', { validateRules: true })).toMatch(/^422 422 validateRules/);
  expect(await bodyOf('PUT /mode/set', { mode: 'READONLY' })).toEqual({ mode: 'READONLY' });
  expect(await errorOf('POST /subjects/set/versions', { schema: ORDER })).toBe(
    '422 42205 Subject set is in read-only mode',
  );
  expect(await bodyOf('DELETE /mode/set')).toEqual({ mode: 'READONLY' });
  expect(await bodyOf('GET /mode')).toEqual({ mode: 'READWRITE' });
});

it('accepts subjects with slashes, and contexts in the path', async () => {
  await bodyOf('POST /subjects/a%2Fb%20c/versions', { schema: ORDER });
  expect(await bodyOf('GET /subjects?subjectPrefix=a%2F')).toEqual(['a/b c']);
  await bodyOf('POST /contexts/.staging/subjects/x/versions', { schema: NEWER });
  expect(await bodyOf('GET /contexts/.staging/schemas/ids/1')).toMatchObject({ schema: NEWER });
  expect(await bodyOf('GET /contexts')).toEqual(['.', '.staging']);
  expect(await bodyOf('GET /subjects/:.staging:x/versions')).toEqual([1]);
});

it('returns a Protobuf descriptor for format=serialized', async () => {
  const schema = 'syntax = "proto3";\nmessage Order { int64 id = 1; }';
  const { id } = (await bodyOf('POST /subjects/proto/versions', {
    schemaType: 'PROTOBUF',
    schema,
  })) as { id: number };
  const { schema: text } = (await bodyOf(`GET /schemas/ids/${id}?format=serialized`)) as {
    schema: string;
  };
  expect(Buffer.from(text, 'base64').toString('latin1')).toContain('Order');
  const registered = { schemaType: 'PROTOBUF', schema: text };
  expect(await bodyOf('POST /subjects/proto/versions', registered)).toMatchObject({ id });
});

it('inlines Avro references for format=resolved', async () => {
  const item = { type: 'record', name: 'Item', namespace: 'shop', fields: [] };
  await bodyOf('POST /subjects/item/versions', { schema: JSON.stringify(item) });
  const fields = [
    { name: 'first', type: 'shop.Item' },
    { name: 'second', type: 'shop.Item' },
  ];
  await bodyOf('POST /subjects/basket/versions', {
    schema: JSON.stringify({ type: 'record', name: 'Basket', fields }),
    references: [{ name: 'shop.Item', subject: 'item', version: 1 }],
  });
  const { schema } = (await bodyOf('GET /subjects/basket/versions/1?format=resolved')) as {
    schema: string;
  };
  const [first, second] = fields;
  expect(JSON.parse(schema)).toEqual({
    type: 'record',
    name: 'Basket',
    fields: [{ ...first, type: item }, second],
  });
});

it('soft-deletes, then deletes permanently', async () => {
  await bodyOf('POST /subjects/gone/versions', { schema: ORDER });
  expect(await bodyOf('DELETE /subjects/gone/versions/1')).toBe(1);
  expect(await errorOf('GET /subjects/gone/versions')).toBe("404 40401 Subject 'gone' not found.");
  expect(await bodyOf('GET /subjects/gone/versions?deleted=true')).toEqual([1]);
  expect(await bodyOf('DELETE /subjects/gone?permanent=true')).toEqual([1]);
  expect(await errorOf('DELETE /subjects/gone')).toBe("404 40401 Subject 'gone' not found.");
});

describe('an invalid request is rejected', () => {
  for (const [what, body, refusal] of [
    ['GET /schemas/ids/999', undefined, '404 40403 Schema 999 not found'],
    ['GET /schemas/ids/one', undefined, '404 404 HTTP 404 Not Found'],
    [
      'GET /subjects/none/versions/0',
      undefined,
      /^422 42202 The specified version '0' is not a valid/,
    ],
    [
      'PUT /subjects/a/versions?x=1',
      {},
      '405 405 HTTP 405 Method Not Allowed: PUT /subjects/a/versions?x=1',
    ],
    ['GET /nothing', undefined, '404 404 HTTP 404 Not Found: GET /nothing'],
    ['POST /subjects/a/versions', '{', /^400 400 the body is not valid JSON: /],
    ['POST /subjects/a/versions', '', '400 400 the body must be an object, not null'],
    ['POST /subjects/a/versions', { schema: 5 }, '400 400 schema must be a string, not 5'],
    [
      'POST /subjects/a/versions',
      { schema: '{}', schemaType: 'XML' },
      /^422 42201 Invalid schema type/,
    ],
    ['POST /subjects/__GLOBAL/versions', { schema: ORDER }, /^422 42208 The specified subject/],
    ['GET /subjects?deleted=maybe', undefined, /^400 400 deleted must be true or false/],
  ] as const) {
    it(`${what} ${body === undefined ? '' : JSON.stringify(body)}`, async () => {
      const said = await errorOf(what, body);
      if (typeof refusal === 'string') expect(said).toBe(refusal);
      else expect(said).toMatch(refusal);
    });
  }

  it('rejects an oversized body, or an unsupported media type', async () => {
    const path = 'POST /subjects/a/versions';
    expect((await call(path, { schema: 'x'.repeat(9_000_000) })).status).toBe(413);
    const tooLarge = JSON.stringify({
      type: 'enum',
      name: 'E',
      symbols: ['A'],
      doc: 'x'.repeat(2e6),
    });
    expect(await errorOf(path, { schema: tooLarge })).toMatch(/^422 42209 /);
    const form = { 'content-type': 'application/x-www-form-urlencoded' };
    expect((await call(path, 'schema=1', form)).status).toBe(415);
    expect((await call('GET /subjects', undefined, { accept: 'text/html' })).status).toBe(406);
  });

  it('rejects deeply nested JSON', async () => {
    const body = `{"schema":${'['.repeat(20_000)}${']'.repeat(20_000)}}`;
    expect(await errorOf('POST /subjects/a/versions', body)).toMatch(/^400 400 the body is nested/);
  });

  it('rejects a schema that is too large for the topic, before parsing it', async () => {
    const path = 'POST /compatibility/subjects/a/versions';
    const invalid = { schema: 'x'.repeat(2_000_000) };
    expect(await errorOf(path, invalid)).toMatch(/^422 42209 /);
    expect(await bodyOf(path, { schema: `"int"${' '.repeat(2_000_000)}` })).toEqual({
      is_compatible: true,
    });
    const roomy = await startBroker({ port: 0, config: { 'message.max.bytes': 3_000_000 } });
    const other = await startRegistry(roomy.bootstrapServers);
    expect((await sendRequest(other, path, invalid)).body).toMatchObject({ error_code: 42201 });
    await other.close();
    await roomy.stop();
  });

  it('rejects a browser request without a content type', async () => {
    const post = async (headers: Record<string, string>): Promise<number> => {
      // For a Buffer body, `fetch` sets no Content-Type.
      const body = Buffer.from(JSON.stringify({ schema: ORDER }));
      const url = `${registry.url}/subjects/from-a-page/versions`;
      return (await fetch(url, { method: 'POST', headers, body })).status;
    };
    expect(await post({ origin: 'http://page.example' })).toBe(415);
    expect(await post({})).toBe(200);
  });
});

it('changes tags, and finds them', async () => {
  await bodyOf('POST /subjects/tagged/versions', { schema: ORDER });
  const tags = [
    { schemaEntity: { entityPath: 'Order.id', entityType: 'sr_field' }, tags: ['PII'] },
  ];
  const changed = await bodyOf('POST /subjects/tagged/versions/latest/tags', {
    newVersion: 2,
    tagsToAdd: tags,
  });
  expect(changed).toMatchObject({
    version: 2,
    schema: expect.stringContaining('"confluent:tags":["PII"]'),
  });
  expect(await bodyOf('GET /subjects/tagged/versions/2?findTags=*')).toMatchObject({
    schemaTags: tags,
  });
  expect(await bodyOf('GET /subjects/tagged/versions/2?findTags=PHI')).toMatchObject({
    schemaTags: [],
  });
  const next = await bodyOf('POST /subjects/tagged/versions', {
    schema: NEWER,
    propagateSchemaTags: true,
  });
  expect(next).toMatchObject({ version: 3, schema: expect.stringMatching(/PII.*note/) });
});

it('responds to the association lookup of Confluent serializers', async () => {
  expect(
    await bodyOf('GET /associations/resources/-/orders?resourceType=topic&associationType=value'),
  ).toEqual([]);
});

it('applies the query parameters of lists and modes', async () => {
  const ruleSet = { domainRules: [{ name: 'mask', type: 'CEL_FIELD' }] };
  await bodyOf('POST /subjects/:.query:ruled/versions', { schema: ORDER, ruleSet });
  await bodyOf('POST /subjects/:.query:plain/versions', { schema: ORDER });
  await bodyOf('PUT /config/:.query:other', { alias: 'ruled' });
  expect(
    await bodyOf('GET /schemas?subjectPrefix=:.query:&ruleType=CEL_FIELD&aliases=true'),
  ).toMatchObject([{ subject: ':.query:ruled', aliases: [':.query:other'] }]);
  expect(await bodyOf('GET /contexts?contextPrefix=.qu')).toEqual(['.query']);
  for (const name of [':.query:', ':.query:plain'])
    await bodyOf(`PUT /mode/${name}`, { mode: 'READONLY' });
  await bodyOf('DELETE /mode/:.query:?recursive=true');
  expect(await errorOf('GET /mode/:.query:plain')).toMatch(/^404 40409 /);
});

it('serves its OpenAPI document and its metadata', async () => {
  const response = await fetch(`${registry.url}/openapi.json`);
  const { paths } = (await response.json()) as { paths: { [path: string]: object } };
  const operations = Object.values(paths).flatMap((path) => Object.values(path));
  expect(operations.length).toBeGreaterThan(30);
  expect(operations.filter(({ summary }) => summary === undefined)).toEqual([]);
  expect(await bodyOf('GET /v1/metadata/id')).toMatchObject({
    scope: { clusters: { 'schema-registry-cluster': 'schema-registry' } },
  });
});
