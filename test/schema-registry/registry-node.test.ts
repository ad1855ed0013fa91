/**
 * Tests registries that share one `_schemas` topic: leader election, replay of the topic, startup and authentication.
 */
import { request } from 'node:http';
import { afterEach, expect, it } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import { type Broker, type StartBrokerOptions, startBroker } from '../../src/index.ts';
import type { SchemaRegistry } from '../../src/schema-registry/start/standalone-registry.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { sendRequest, startRegistry } from './registry-client.ts';

const closing: (() => Promise<unknown>)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

async function open(options: StartBrokerOptions = {}): Promise<Broker> {
  const broker = await startBroker({ port: 0, ...options });
  closing.push(() => broker.stop());
  return broker;
}

async function serve(...args: Parameters<typeof startRegistry>): Promise<SchemaRegistry> {
  const registry = await startRegistry(...args);
  closing.push(() => registry.close());
  return registry;
}

/** Writes records directly to `_schemas`, as another registry would. */
async function write(broker: Broker, entries: readonly (readonly [string, string | null])[]) {
  const client = new Client({ bootstrapServers: broker.bootstrapServers });
  const topic = await client.getTopic('_schemas', true);
  const producer = new Producer(client);
  producer.setTopic(topic);
  for (const [key, value] of entries) {
    const bytes = { key: Buffer.from(key), value: value === null ? null : Buffer.from(value) };
    producer.append('_schemas', { ...bytes, headers: [], timestampMs: 0, partition: 0 });
  }
  await producer.flush();
  await client.close();
}

it('forwards writes to the leader, whichever of two registries receives them', async () => {
  const broker = await open();
  const [first, second] = await Promise.all([
    serve(broker.bootstrapServers, { joinsElectionAtStartup: true }),
    serve(broker.bootstrapServers, { joinsElectionAtStartup: true }),
  ]);
  const registered = await Promise.all(
    [first, second, first, second].map((registry, at) => {
      return sendRequest(registry, `POST /subjects/s${at}/versions`, {
        schema: `{"type":"enum","name":"E${at}","symbols":["A"]}`,
      });
    }),
  );
  const ids = registered.map(({ body }) => (body as { id: number }).id);
  expect(ids.sort()).toEqual([1, 2, 3, 4]);
  const broken = await sendRequest(second, 'POST /subjects/s0/versions', { schema: '{' });
  expect(broken).toMatchObject({ status: 422, body: { error_code: 42201 } });
  // Each registry reads its own writes immediately.
  for (const [registry, compatibilityLevel] of [
    [first, 'NONE'],
    [second, 'FULL'],
  ] as const) {
    await sendRequest(registry, 'PUT /config', { compatibility: compatibilityLevel });
    expect((await sendRequest(registry, 'GET /config')).body).toEqual({ compatibilityLevel });
  }
  // A registry also finds the schemas that were registered through the other one.
  for (const id of ids)
    expect((await sendRequest(second, `GET /schemas/ids/${id}`)).status).toBe(200);
});

it('forwards a write whose request target is an absolute URL', async () => {
  const broker = await open();
  const registries = [
    await serve(broker.bootstrapServers, { joinsElectionAtStartup: true }),
    await serve(broker.bootstrapServers, { joinsElectionAtStartup: true }),
  ];
  const statuses = registries.map(({ url }, at) => {
    const path = `${url}/subjects/s${at}/versions`;
    return new Promise((resolve, reject) => {
      const headers = { 'content-type': 'application/json' };
      const asked = request(url, { method: 'POST', path, headers }, (answer) => {
        answer.resume();
        resolve(answer.statusCode);
      });
      asked.on('error', reject);
      asked.end(JSON.stringify({ schema: '"int"' }));
    });
  });
  expect(await Promise.all(statuses)).toEqual([200, 200]);
});

it('retries when the leader of its topic changes', async () => {
  const kafka = await startTestBroker({ schemaRegistry: true });
  closing.push(() => kafka.stop());
  const error = 'NOT_LEADER_OR_FOLLOWER';
  const fault = kafka.faults.add({ api: 'ListOffsets', topic: '_schemas', error, times: 1 });
  const registry = { url: kafka.schemaRegistryUrl! };
  const added = await sendRequest(registry, 'POST /subjects/a/versions', { schema: '"int"' });
  expect([added.status, fault.hits]).toEqual([200, 1]);
});

it('continues from the records that another registry has written', async () => {
  const broker = await open();
  const schema = (subject: string, id: number, text: string) =>
    [
      `{"keytype":"SCHEMA","subject":"${subject}","version":1,"magic":1}`,
      JSON.stringify({ subject, version: 1, id, schema: text, deleted: false }),
    ] as const;
  const before = await serve(broker.bootstrapServers);
  await write(broker, [
    ['{"keytype":"CONFIG","subject":null,"magic":0}', '{"compatibilityLevel":"FULL"}'],
    ['{"keytype":"NOOP","magic":0}', null],
    ['no key of a registry', 'x'],
    schema('theirs', 40, '"int"'),
  ]);
  const added = await sendRequest(before, 'POST /subjects/ours/versions', { schema: '"long"' });
  expect(added.body).toMatchObject({ id: 41 });
  expect((await sendRequest(before, 'GET /schemas/ids/40')).body).toMatchObject({
    schema: '"int"',
  });
  expect((await sendRequest(before, 'GET /config')).body).toEqual({ compatibilityLevel: 'FULL' });
  await sendRequest(before, 'DELETE /config');
  const after = await serve(broker.bootstrapServers);
  expect((await sendRequest(after, 'GET /config')).body).toEqual({
    compatibilityLevel: 'BACKWARD',
  });
  expect((await sendRequest(after, 'GET /subjects')).body).toEqual(['ours', 'theirs']);
});

it('authenticates the users of the brokers', async () => {
  const broker = await open({ users: { alice: 'secret' } });
  const properties = new Map(Object.entries(broker.clientSettings().java));
  const client = { bootstrapServers: broker.bootstrapServers, properties };
  const registry = await serve('', { client });
  const as = (login: string) => ({
    authorization: `Basic ${Buffer.from(login).toString('base64')}`,
  });
  const statuses = [];
  for (const headers of [{}, as('alice:wrong'), as('mallory:secret'), as('alice:secret')]) {
    statuses.push((await sendRequest(registry, 'GET /subjects', undefined, headers)).status);
  }
  expect(statuses).toEqual([401, 401, 401, 200]);
});

it('fails startup on a wrong cleanup.policy or a port in use', async () => {
  const broker = await open();
  const client = new Client({ bootstrapServers: broker.bootstrapServers });
  await client.getTopic('_schemas', true);
  await client.close();
  await expect(startRegistry(broker.bootstrapServers)).rejects.toThrow(
    '_schemas has cleanup.policy=delete, which deletes schemas',
  );
  const other = await serve((await open()).bootstrapServers);
  const port = Number(new URL(other.url).port);
  await expect(startRegistry(broker.bootstrapServers, { port })).rejects.toThrow('port is in use');
});

it('runs in a test broker, and is restored with its snapshots', async () => {
  const broker = await startTestBroker({ schemaRegistry: true });
  closing.push(() => broker.stop());
  const registry = { url: broker.schemaRegistryUrl! };
  await sendRequest(registry, 'POST /subjects/a/versions', { schema: '"int"' });
  const snapshot = await broker.snapshot();
  await sendRequest(registry, 'POST /subjects/b/versions', { schema: '"long"' });
  await broker.restore(snapshot);
  const added = await sendRequest(registry, 'POST /subjects/c/versions', { schema: '"bytes"' });
  expect(added.body).toMatchObject({ id: 2 });
  expect((await sendRequest(registry, 'GET /subjects')).body).toEqual(['a', 'c']);
});
