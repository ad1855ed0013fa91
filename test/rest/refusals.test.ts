/** What the REST proxy refuses, and that a refusal skips no record. The registry runs in this thread. */
import { beforeAll, expect, it } from 'vitest';
import { type RestServer, startRestServer } from '../../src/rest/rest-server.ts';
import { RegistrySchemas } from '../../src/rest/schemas/registry-schemas.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import { startRegistry } from '../schema-registry/registry-client.ts';
import { send } from '../services/all-services.ts';

let kafka: TestBroker;
let startProxy: () => Promise<RestServer>;
let url: string;
let records: string;

async function call(route: string, body?: object, headers: Record<string, string> = {}) {
  const { text } = await send(url, route, headers, body);
  return text === '' ? {} : JSON.parse(text);
}

/** Returns the path of a consumer at the start of a topic. */
async function consumerOf(topic: string, format: string, proxy = url): Promise<string> {
  await send(
    proxy,
    `POST /consumers/${topic}`,
    {},
    { name: 'c', format, 'auto.offset.reset': 'earliest' },
  );
  await send(
    proxy,
    `POST /consumers/${topic}/instances/c/assignments`,
    {},
    {
      partitions: [{ topic, partition: 0 }],
    },
  );
  return `/consumers/${topic}/instances/c`;
}

beforeAll(async () => {
  kafka = await startTestBroker({
    topics: { t: {}, mixed: {}, typed: {}, last: {} },
    timeoutMs: 60_000,
  });
  const registry = await startRegistry(kafka.bootstrapServers);
  startProxy = () =>
    startRestServer({
      ...{ host: '127.0.0.1', port: 0, logIn: false, certificate: null, onFailure() {} },
      client: { bootstrapServers: kafka.bootstrapServers },
      openSchemas: async () => new RegistrySchemas(registry),
    });
  const server = await startProxy();
  url = server.url;
  records = `POST /v3/clusters/${(await call('GET /v3/clusters')).data[0].cluster_id}/topics/t/records`;
  await consumerOf('t', 'binary');
  return () => Promise.all([server.close(), registry.close()]).finally(() => kafka.stop());
});

it('a consumer stops before a record that is not in its format, and commits nothing beyond it', async () => {
  await kafka.produce(
    'mixed',
    ['1', '{', '3'].map((value) => ({ value })),
  );
  const consumer = await consumerOf('mixed', 'json');
  const read = () => call(`GET ${consumer}/records?timeout=60000`);
  const partition = { topic: 'mixed', partition: 0 };
  expect(await read()).toMatchObject([{ value: 1 }]);
  for (let attempt = 0; attempt < 2; attempt++)
    expect((await read()).message).toContain('offset 1');
  await call(`POST ${consumer}/offsets`);
  expect(await call(`GET ${consumer}/offsets`, { partitions: [partition] })).toMatchObject({
    offsets: [{ offset: 1 }],
  });
  await call(`POST ${consumer}/positions/beginning`, { partitions: [partition] });
  expect(await read()).toMatchObject([{ value: 1 }]);
  await call(`POST ${consumer}/positions`, { offsets: [{ ...partition, offset: 2 }] });
  expect(await read()).toMatchObject([{ value: 3 }]);
});

it('keys and values keep their own schemas, however a request selects them', async () => {
  const avro = { 'content-type': 'application/vnd.kafka.avro.v2+json' };
  const produce = (schemas: object, value: unknown) =>
    call('POST /topics/typed', { ...schemas, records: [{ key: 'k', value }] }, avro);
  const ids = { key_schema_id: 1, value_schema_id: 2 };
  expect(await produce({ key_schema: '"string"', value_schema: '"int"' }, 1)).toMatchObject(ids);
  await produce(ids, null);
  const failures = [
    await produce(ids, 'text'),
    await produce({ key_schema_id: 1 }, 1),
    await produce({ ...ids, value_schema_id: 9 }, 1),
  ];
  expect(failures.map((it) => it.error_code)).toEqual([42203, 42202, 42207]);
  for (const [selection, version] of [
    [{}, 1],
    [{ type: 'AVRO', schema: '"long"' }, 2],
    [{ schema_id: 2 }, 1],
    [{ schema_version: 1 }, 1],
  ] as const)
    expect(
      await call(records.replace('/t/', '/typed/'), {
        key: { data: 'k' },
        value: { ...selection, data: 2 },
      }),
    ).toMatchObject({
      value: { type: 'AVRO', subject: 'typed-value', schema_version: version, size: 6 },
    });
  const read = await call(`GET ${await consumerOf('typed', 'avro')}/records?timeout=60000`);
  expect(read).toMatchObject([1, null, 2, 2, 2, 2].map((value) => ({ key: 'k', value })));
});

it("a proxy that shuts down commits its consumers' offsets", async () => {
  await kafka.produce('last', { value: '1' });
  const server = await startProxy();
  await send(
    server.url,
    `GET ${await consumerOf('last', 'json', server.url)}/records?timeout=60000`,
  );
  await server.close();
  const partitions = [{ topic: 'last', partition: 0 }];
  expect(
    await call(`GET ${await consumerOf('last', 'json')}/offsets`, { partitions }),
  ).toMatchObject({ offsets: [{ offset: 1 }] });
});

const CONSUMER = '/consumers/t/instances/c';

it.each<[string, object, number]>([
  ['/topics/t', {}, 422],
  ['/topics/t', { records: [{ value: '', partition: 1 }] }, 40402],
  ['/consumers/g', { format: 'xml' }, 422],
  ['/consumers/g', { 'auto.commit.enable': 'no' }, 42204],
  ['/consumers/g', { 'fetch.min.bytes': -2 }, 40001],
  ['/consumers/g', { 'fetch.min.bytes': 1.5 }, 422],
  ['/consumers/g', { 'consumer.request.timeout.ms': 300_001 }, 42204],
  [`${CONSUMER}/subscription`, { topics: ['t'], topic_pattern: 't' }, 422],
  [`${CONSUMER}/subscription`, { topic_pattern: '(' }, 422],
  [`${CONSUMER}/offsets`, { offsets: [{ topic: 't', partition: 0, offset: -1 }] }, 422],
  [`${CONSUMER}/offsets`, { offsets: [{ topic: 't', partition: 0 }] }, 422],
  [`${CONSUMER}/assignments`, { partitions: [{ topic: 't', partition: -1 }] }, 422],
  [`${CONSUMER}/positions`, { offsets: [{ topic: 't', partition: 1, offset: 0 }] }, 40903],
])('POST %s with %j fails with %i', async (path, body, code) => {
  expect(await call(`POST ${path}`, body)).toMatchObject({ error_code: code });
});

it.each<[object, number]>([
  [{ partition_id: -1 }, 40402],
  [{ timestamp: 'yesterday' }, 400],
  [{ timestamp: '2026-02-30T12:00:00Z' }, 400],
  [{ value: { type: 'XML' } }, 400],
  [{ value: { type: 'JSON', subject: 's' } }, 400],
  [{ value: { subject: 's', subject_name_strategy: 'TOPIC_NAME' } }, 400],
  [{ value: { schema_id: 1, schema_version: 1 } }, 400],
  [{ value: { subject_name_strategy: 'OTHER' } }, 400],
])('the v3 record %j fails with %i', async (body, code) => {
  expect(await call(records, body)).toMatchObject({ error_code: code });
});

it('a missing topic has the same error code on every v2 route', async () => {
  for (const path of ['', '/partitions', '/partitions/0/offsets'])
    expect(await call(`GET /topics/missing${path}`)).toMatchObject({ error_code: 40401 });
  const partitions = [{ topic: 'missing', partition: 0 }];
  const consumer = await consumerOf('missing', 'json');
  expect([
    await call(`POST ${consumer}/positions/end`, { partitions }),
    await call(`POST ${consumer}/offsets`, { offsets: [{ ...partitions[0], offset: 0 }] }),
  ]).toMatchObject([{ error_code: 40401 }, { error_code: 40401 }]);
});

it('an unknown media type is refused in both directions', async () => {
  expect(await call('POST /topics/t', {}, { 'content-type': 'text/xml' })).toMatchObject({
    error_code: 415,
  });
  expect(await call(`GET ${CONSUMER}/records`, undefined, { accept: 'text/xml' })).toMatchObject({
    error_code: 406,
  });
});
