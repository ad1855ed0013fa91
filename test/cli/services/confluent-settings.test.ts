/** The services start from the settings of Confluent's images, in a container and outside one. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { type Broker, startBroker } from '../../../src/index.ts';
import { sendRequest } from '../../schema-registry/registry-client.ts';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const PAGE = 'http://ui.example.com';

let broker: Broker;

beforeAll(async () => {
  await buildProgram();
  broker = await startBroker({ port: 0 });
});
afterEach(killAll);
afterAll(() => broker.stop());

function run(args: string[], variables: Record<string, string>): Odradek {
  return new Odradek(args, { env: { ...process.env, ...variables } });
}

async function urlOf(program: Odradek, service: string): Promise<{ url: string }> {
  const pattern = new RegExp(`${service} on (http[^\\s,]+)`);
  await vi.waitFor(() => expect(program.output).toMatch(pattern), 120_000);
  return { url: pattern.exec(program.output)![1]! };
}

/** Runs the image's `curl`, and returns its exit code and output. */
function curl(...args: string[]): Promise<string> {
  const script = readFileSync(
    new URL('../../../docker/root/usr/local/bin/curl', import.meta.url),
    'utf8',
  );
  return promisify(execFile)(process.execPath, ['-e', script, '--', ...args]).then(
    ({ stdout }) => `0 ${stdout}`,
    ({ code, stdout }) => `${code} ${stdout}`,
  );
}

it('replaces cp-schema-registry and cp-kafka-rest', async () => {
  const registryProgram = run(['start', '--container'], {
    SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: `PLAINTEXT://${broker.bootstrapServers}`,
    SCHEMA_REGISTRY_LISTENERS: 'http://127.0.0.1:0',
    SCHEMA_REGISTRY_KAFKASTORE_TOPIC: 'schemas',
    SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: 'none',
    SCHEMA_REGISTRY_MODE_MUTABILITY: 'false',
    SCHEMA_REGISTRY_DEBUG: 'true',
  });
  const registry = await urlOf(registryProgram, 'schema registry');
  const restProgram = run(['start', '--container'], {
    KAFKA_REST_BOOTSTRAP_SERVERS: broker.bootstrapServers,
    KAFKA_REST_LISTENERS: 'http://127.0.0.1:0',
    KAFKA_REST_SCHEMA_REGISTRY_URL: registry.url,
    KAFKA_REST_CONSUMER_INSTANCE_TIMEOUT_MS: '1',
  });
  const rest = await urlOf(restProgram, 'REST proxy');
  const avro = { 'content-type': 'application/vnd.kafka.avro.v2+json' };
  for (const [type, value, id] of [
    ['int', 1, 1],
    ['string', 'a', 2],
  ] as const) {
    const produced = await sendRequest(
      rest,
      'POST /topics/orders',
      { value_schema: `"${type}"`, records: [{ value }] },
      avro,
    );
    expect(produced.body).toMatchObject({ value_schema_id: id });
  }
  const { body: topics } = await sendRequest(rest, 'GET /topics');
  expect(topics).toContain('schemas');
  expect(topics).not.toContain('_schemas');
  expect((await sendRequest(registry, 'PUT /mode', { mode: 'READONLY' })).body).toMatchObject({
    error_code: 42205,
  });
  // The name is free again once the idle instance has timed out.
  const create = () =>
    sendRequest(rest, 'POST /consumers/g', { name: 'one' }, { 'content-type': 'application/json' });
  expect((await create()).status).toBe(200);
  await vi.waitFor(async () => expect((await create()).status).toBe(200), {
    timeout: 60_000,
    interval: 200,
  });
  expect(await curl('-sf', `${registry.url}/config`)).toBe('0 {"compatibilityLevel":"NONE"}');
  expect(await curl('--fail', '-w', '%{http_code}', `${registry.url}/subjects/x/versions`)).toBe(
    '22 404',
  );
  expect(await Promise.all([restProgram.stop(), registryProgram.stop()])).toEqual([0, 0]);
  expect(registryProgram.output).toContain('Server started, listening for requests');
  expect(registryProgram.output).toContain('SCHEMA_REGISTRY_DEBUG is ignored');
});

it("applies the variables to services in the broker's process", async () => {
  const program = run(
    ['start', '--port', '0', '--memory', '--schema-registry', '0', '--rest', '0'],
    {
      SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: 'FULL',
      SCHEMA_REGISTRY_ACCESS_CONTROL_ALLOW_ORIGIN: PAGE,
      KAFKA_REST_ACCESS_CONTROL_ALLOW_ORIGIN: '*',
    },
  );
  const [registry, rest] = [
    await urlOf(program, 'schema registry'),
    await urlOf(program, 'REST proxy'),
  ];
  const config = await fetch(`${registry.url}/config`, { headers: { origin: PAGE } });
  expect(await config.json()).toEqual({ compatibilityLevel: 'FULL' });
  expect(config.headers.get('access-control-allow-origin')).toBe(PAGE);
  const topics = await fetch(`${rest.url}/topics`, { headers: { origin: PAGE } });
  expect(topics.headers.get('access-control-allow-origin')).toBe('*');
  expect(await program.stop()).toBe(0);
  expect(program.output).not.toMatch(/is ignored/);
});
