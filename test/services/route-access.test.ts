/** Calls every route of every service as an anonymous caller, a user without rights and a user with rights. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { FastifyInstance } from 'fastify';
import kafkajs from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { newLocalCertificate } from '../../src/platform/tls/local-certificate.ts';
import { openRestApp } from '../../src/rest/rest-routes.ts';
import { newRegistryApp } from '../../src/schema-registry/http/registry-app.ts';
import type { RegistryPort } from '../../src/schema-registry/http/registry-port.ts';
import { silentLogger } from '../schema-registry/registry-client.ts';
import { launchWithApi } from '../testing/launch-with-api.ts';
import { type AllServices, send, startAllServices } from './all-services.ts';
import {
  ACLS,
  type Authentication,
  allow,
  basic,
  headersOf,
  kafkaOf,
  ROOT,
  type Service,
  seed,
  violationsOf,
} from './route-calls.ts';
import { ROUTE_TABLE, SCHEMA } from './route-table.ts';

const JAAS =
  'org.apache.kafka.common.security.plain.PlainLoginModule required ' +
  'username="root" password="root-secret" user_root="root-secret" user_bob="bob-secret";';
const TLS = newLocalCertificate([], Date.now());
const KEYSTORE = {
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': TLS.key,
  'ssl.keystore.certificate.chain': TLS.certificate,
};

function twoListeners(clients: string, internal: string): Record<string, string> {
  return {
    ...ACLS,
    listeners: 'INTERNAL://127.0.0.1:0,CLIENTS://127.0.0.1:0',
    'listener.security.protocol.map': `CLIENTS:${clients},INTERNAL:${internal},CONTROLLER:PLAINTEXT`,
    'inter.broker.listener.name': 'INTERNAL',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    [`listener.name.${internal === 'PLAINTEXT' ? 'clients' : 'internal'}.plain.sasl.jaas.config`]:
      JAAS,
  };
}

type Setup = Authentication & {
  readonly start: () => Promise<AllServices>;
};

const FROM_USER_OPTION: Setup = {
  start: () =>
    startAllServices(
      ACLS,
      ['root', 'bob', 'dave', 'erin'].map((it) => `${it}:${it}-secret`),
    ),
  superUser: ROOT,
  authenticates: true,
};

const TWO_LISTENERS: Readonly<Record<string, Setup>> = {
  'SASL_SSL for clients, plaintext between brokers': {
    start: () =>
      startAllServices({
        ...twoListeners('SASL_SSL', 'PLAINTEXT'),
        ...KEYSTORE,
        'super.users': 'User:root;User:ANONYMOUS',
      }),
    superUser: {},
    authenticates: true,
  },
  'plaintext for clients, SASL between brokers': {
    start: () => startAllServices(twoListeners('PLAINTEXT', 'SASL_PLAINTEXT')),
    superUser: ROOT,
    authenticates: false,
  },
};

it.each(Object.entries({ 'users from --user': FROM_USER_OPTION, ...TWO_LISTENERS }))(
  'enforces the route access table with %s',
  async (_name, setup) => {
    await using services = await setup.start();
    expect(await violationsOf(services, setup, await seed(services, setup))).toEqual([]);
  },
);

// These tests share a broker, because each worker thread costs most of a second of CPU. Each has its own user.
describe('with one SASL listener from --user', () => {
  let services: AllServices;
  beforeAll(async () => {
    services = await FROM_USER_OPTION.start();
    await seed(services, FROM_USER_OPTION);
  });
  afterAll(() => services[Symbol.asyncDispose]());

  it("authorizes a schema change by the subject's topic, also through an alias and through REST", async () => {
    const admin = kafkaOf(services, ROOT).admin();
    const { WRITE, ALTER_CONFIGS } = kafkajs.AclOperationTypes;
    await admin.createTopics({ topics: [{ topic: 'own' }] });
    await admin.createAcls({
      acl: [WRITE, ALTER_CONFIGS].map((it) => allow('User:dave', 'TOPIC', 'own', it)),
    });
    await admin.disconnect();
    const { registry, rest } = services.urls;
    const asDave = async (route: string, body?: object) =>
      (await send(registry, route, basic('dave'), body)).status;
    expect(await asDave('POST /subjects/:.staging:own-key/versions', SCHEMA)).toBe(200);
    expect(await asDave('DELETE /subjects/:.staging:own-key')).toBe(403);
    expect(await asDave('PUT /config/:.staging:', { compatibility: 'NONE' })).toBe(403);
    expect(await asDave('PUT /config/own-key', { alias: 'orders-value' })).toBe(200);
    expect(await asDave('POST /subjects/own-key/versions', { schema: '"int"' })).toBe(403);

    const avro = { ...basic('dave'), 'content-type': 'application/vnd.kafka.avro.v2+json' };
    const records = { value_schema: '"int"', records: [{ value: 1 }] };
    expect((await send(rest, 'POST /topics/own', avro, records)).status).toBe(200);
    expect((await send(rest, 'POST /topics/foreign', avro, records)).status).toBe(403);
    expect((await send(registry, 'GET /subjects', basic('dave'))).text).not.toContain('foreign');
  });

  it("shows the console's shared copy of _schemas only to users who may read that topic", async () => {
    const kafka = kafkaOf(services, ROOT);
    const [admin, producer] = [kafka.admin(), kafka.producer()];
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: Buffer.from([0, 0, 0, 0, 1]) }] });
    await producer.disconnect();
    const describeOnly = allow(
      'User:erin',
      'TOPIC',
      '_schemas',
      kafkajs.AclOperationTypes.DESCRIBE,
    );
    await admin.createAcls({ acl: [describeOnly, allow('User:erin', 'TOPIC', 'orders')] });
    await admin.disconnect();
    const pagesOf = async (caller: string): Promise<string[]> => {
      const { console: headers } = await headersOf(services, caller);
      const get = (path: string) => send(services.urls.admin, `GET /console/api/${path}`, headers);
      return [(await get('schemas')).text, (await get('records?topic=orders')).text];
    };
    expect(await pagesOf('root')).toEqual(Array(2).fill(expect.stringContaining('orders-value')));
    const denied = expect.stringContaining('TOPIC_AUTHORIZATION_FAILED');
    const pages = await pagesOf('erin');
    expect(pages).toEqual([denied, denied]);
    expect(pages.join()).not.toContain('orders-value');
  });
});

/** Returns the routes of the fastify apps that `open` creates in this thread. */
async function routesOf(open: () => Promise<unknown>): Promise<string[]> {
  const routes: string[] = [];
  const onApp = (message: unknown): void => {
    (message as { fastify: FastifyInstance }).fastify.addHook('onRoute', ({ method, url }) => {
      if (method !== 'HEAD') routes.push(`${method} ${url}`);
    });
  };
  subscribe('fastify.initialization', onApp);
  await open().finally(() => unsubscribe('fastify.initialization', onApp));
  return routes.sort();
}

it('the route access table has a row for every route', async () => {
  await using services = await startAllServices();
  const host = '127.0.0.1';
  const client = { bootstrapServers: services.broker.bootstrapServers };
  const rest = { client, host, logIn: false, certificate: null, openSchemas: null, onFailure() {} };
  const opens = {
    // The admin server relays only routes that it knows, so these include those of its workers.
    admin: () => send(services.urls.admin, 'GET /health/live'),
    rest: async () => (await openRestApp(rest)).close(),
    registry: async () =>
      newRegistryApp({} as RegistryPort, { host, logger: silentLogger }).close(),
  };
  for (const [service, open] of Object.entries(opens)) {
    const rows = ROUTE_TABLE[service as Service].map(([route]) => route);
    expect(await routesOf(open)).toEqual(rows.sort());
  }
});

it('warns at startup when ACLs do not apply to the registry', async () => {
  const config = { ...ACLS, 'odradek.schema.registry.acls': 'false' };
  await using services = await startAllServices(config, ['root:root-secret', 'bob:bob-secret']);
  expect(services.log).toContainEqual(
    expect.stringContaining('set odradek.schema.registry.acls=true'),
  );
  const registered = await send(
    services.urls.registry,
    'POST /subjects/a/versions',
    basic('bob'),
    SCHEMA,
  );
  expect(registered.status).toBe(200);
});

const MUTUAL_TLS = {
  ...KEYSTORE,
  'ssl.client.auth': 'required',
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': TLS.ca,
};

const ONLY_CERTIFICATES = { ...twoListeners('SSL', 'PLAINTEXT'), ...MUTUAL_TLS };

it.each([
  ['schema registry', 'schemaRegistry'],
  ['REST proxy', 'rest'],
] as const)(
  'the %s fails startup if all client listeners require a certificate',
  async (title, kind) => {
    const overrides = new Map(Object.entries(ONLY_CERTIFICATES));
    await expect(launchWithApi({ overrides, services: [{ kind, port: 0 }] })).rejects.toThrow(
      `the ${title} cannot start: no client listener accepts passwords or anonymous clients`,
    );
  },
);

it('the admin server starts beside such listeners, and serves no records', async () => {
  const overrides = new Map(Object.entries(ONLY_CERTIFICATES));
  const launch = await launchWithApi({ overrides, adminPort: 0 });
  onTestFinished(() => launch.stop());
  const text = expect.stringContaining("cannot present its caller's certificate");
  const sent = await send(launch.addresses.adminUrl!, 'GET /testing/records/a');
  expect(sent).toEqual({ status: 400, text });
});

it('fails startup if there is no plaintext listener either', async () => {
  const config = { ...twoListeners('SSL', 'SSL'), ...MUTUAL_TLS };
  await expect(startAllServices(config)).rejects.toThrow('process needs a plaintext listener');
});
