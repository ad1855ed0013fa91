/** Services run in worker threads: a failure of one reaches neither the broker nor another service. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { Worker } from 'node:worker_threads';
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import { callApi, tokenOf } from '../../console/api-client.ts';
import { unshareServiceThreads } from '../../support/service-threads.ts';
import { send, startAllServices } from '../all-services.ts';

const V2_JSON = { 'content-type': 'application/vnd.kafka.json.v2+json' };
const PATIENT = { timeout: 120_000 };

let workers: Worker[] = [];
const keep = (worker: Worker): void => void workers.push(worker);
beforeAll(unshareServiceThreads);
beforeEach(() => {
  workers = [];
  process.on('worker', keep);
});
afterEach(() => {
  process.off('worker', keep);
});

it('starts a thread at the first request of its service, and ends it with the broker', async () => {
  {
    await using services = await startAllServices();
    await tokenOf(services.broker);
    await send(services.urls.admin, 'GET /testing/time');
    expect(workers).toEqual([]);
    const both = [1, 2].map(() => send(services.urls.rest, 'GET /topics'));
    expect((await Promise.all(both)).map(({ text }) => text)).toEqual(['[]', '[]']);
    expect(workers.map(({ resourceLimits }) => resourceLimits!.maxOldGenerationSizeMb)).toEqual([
      512,
    ]);
  }
  expect(workers[0]!.threadId).toBe(-1);
});

it('returns 503 when a thread ends during a request; Kafka clients see no error, and the next request is served', async () => {
  await using services = await startAllServices();
  const { admin, registry } = services.urls;
  const brokers = [services.broker.bootstrapServers];
  const producer = new Kafka({
    brokers,
    logLevel: logLevel.NOTHING,
    retry: { retries: 0 },
  }).producer();
  await send(admin, 'POST /testing/topics', {}, { name: 'orders' });
  await send(registry, 'GET /subjects');
  await producer.connect();
  const produce = () => producer.send({ topic: 'orders', messages: [{ value: 'a' }] });
  await produce();

  const relayed = vi.spyOn(workers[0]!, 'postMessage');
  const waiting = send(admin, 'GET /testing/records/orders?count=3&timeoutMs=60000');
  await vi.waitFor(() => expect(relayed).toHaveBeenCalled(), PATIENT);
  await Promise.all([workers[0]!.terminate(), produce()]);
  const failure = 'the testing service failed and restarts at the next request';
  expect(await waiting).toEqual({ status: 503, text: expect.stringContaining(failure) });
  expect(services.log).toEqual([expect.stringContaining(failure)]);

  expect(await produce()).toMatchObject([{ errorCode: 0, baseOffset: '2' }]);
  await producer.disconnect();
  const next = await send(admin, 'GET /testing/records/orders?count=3');
  expect(JSON.parse(next.text).items).toHaveLength(3);
  expect((await send(registry, 'GET /subjects')).status).toBe(200);
  expect(workers).toHaveLength(3);
});

it("keeps the console's token and sessions, and the registry's schemas, across a restart", async () => {
  await using services = await startAllServices({}, ['alice:secret']);
  const { broker, urls } = services;
  const token = { 'x-odradek-token': await tokenOf(broker) };
  const login = { user: 'alice', password: 'secret' };
  const { body } = await callApi<{ session: string }>(broker, 'POST', 'login', token, login);
  const alice = { authorization: `Basic ${btoa('alice:secret')}` };
  const useBoth = async (subject: string, schema: string): Promise<unknown> => [
    (await callApi(broker, 'GET', 'topics', { ...token, 'x-odradek-session': body.session }))
      .status,
    (await send(urls.registry, `POST /subjects/${subject}/versions`, alice, { schema })).text,
  ];
  expect(await useBoth('a', '"int"')).toEqual([200, expect.stringContaining('"id":1')]);
  await Promise.all(workers.map((worker) => worker.terminate()));
  expect(await useBoth('b', '"long"')).toEqual([200, expect.stringContaining('"id":2')]);
});

it('a service worker relays large bodies, early responses and a duplex stream', async () => {
  await using services = await startAllServices();
  const { rest } = services.urls;
  const values = Array.from({ length: 8 }, (_, i) => `${i}é`.repeat(200_000));
  const records = values.map((value) => ({ value }));
  expect((await send(rest, 'POST /topics/large', V2_JSON, { records })).status).toBe(200);
  const read = await send(
    services.urls.admin,
    'GET /testing/records/large?count=8&timeoutMs=60000',
  );
  const items: { value: string }[] = JSON.parse(read.text).items;
  expect(items.map(({ value }, i) => JSON.parse(value) === values[i])).toEqual(
    values.map(() => true),
  );
  // The service refuses this one before it has read the body, and the connection is used again.
  const plain = { 'content-type': 'text/plain' };
  expect((await send(rest, 'POST /topics/large', plain, { records })).status).toBe(415);

  const [{ cluster_id: id }] = JSON.parse((await send(rest, 'GET /v3/clusters')).text).data;
  const stream = request(`${rest}/v3/clusters/${id}/topics/large/records`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
  });
  stream.write('{"value":{"type":"JSON","data":1}}');
  const [response] = (await once(stream, 'response')) as [IncomingMessage];
  expect(JSON.parse((await once(response, 'data'))[0])).toMatchObject({ offset: 8 });
  response.pause();
  stream.end('no JSON');
  expect(JSON.parse(String(await response.toArray()))).toMatchObject({ error_code: 400 });
});

it('a service worker follows the virtual time of a test broker', async () => {
  await using services = await startAllServices();
  const { admin } = services.urls;
  const now = Date.UTC(2100, 0, 1);
  await send(admin, 'POST /testing/time', {}, { frozen: true, set: now });
  const topic = { name: 'orders', records: [{ value: 'a' }] };
  expect(await send(admin, 'POST /testing/topics', {}, topic)).toMatchObject({ status: 201 });
  const { items } = JSON.parse((await send(admin, 'GET /testing/records/orders')).text);
  expect(items).toMatchObject([{ timestamp: now }]);
});

it('a service worker shows the schemas of a snapshot as soon as it is restored', async () => {
  await using broker = await startTestBroker({ schemaRegistry: true });
  const url = broker.schemaRegistryUrl!;
  const register = (subject: string, schema: string) =>
    send(url, `POST /subjects/${subject}/versions`, {}, { schema });
  await register('a', '"int"');
  const first = await broker.snapshot();
  await register('b', '"long"');
  const second = await broker.snapshot();
  await broker.restore(first);
  expect((await send(url, 'GET /subjects')).text).toBe('["a"]');
  await register('c', '"string"');
  // This log is as long as the present one, so its end offset does not reveal the change.
  await broker.restore(second);
  expect((await send(url, 'GET /subjects')).text).toBe('["a","b"]');
});
