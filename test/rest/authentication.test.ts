/** Tests that the REST proxy leaves the authentication and authorization of its callers to the brokers. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../src/index.ts';
import { type RestServer, startRestServer } from '../../src/rest/rest-server.ts';

let broker: Broker;
let server: RestServer;

beforeAll(async () => {
  broker = await startBroker({
    port: 0,
    users: { admin: 'a-secret', bob: 'b-secret' },
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin',
    },
  });
  const properties = new Map([['security.protocol', 'SASL_PLAINTEXT']]);
  server = await startRestServer({
    client: { bootstrapServers: broker.bootstrapServers, properties },
    logIn: true,
    host: '127.0.0.1',
    port: 0,
    certificate: null,
    openSchemas: null,
    onFailure: (error) => {
      throw error;
    },
  });
});
afterAll(async () => {
  await server.close();
  await broker.stop();
});

async function ask(
  method: string,
  path: string,
  login: string | null,
  body?: object,
): Promise<{ readonly status: number; readonly body: object }> {
  const response = await fetch(`${server.url}${path}`, {
    method,
    headers: {
      ...(login !== null && { authorization: `Basic ${btoa(login)}` }),
      ...(body !== undefined && { 'content-type': 'application/vnd.kafka.v2+json' }),
    },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  return { status: response.status, body: text === '' ? {} : JSON.parse(text) };
}

it('requires credentials, and verifies them with the brokers', async () => {
  expect((await ask('GET', '/topics', null)).status).toBe(401);
  expect(await ask('GET', '/topics', 'admin:wrong')).toMatchObject({
    status: 401,
    body: { error_code: 401 },
  });
  expect((await ask('GET', '/topics', 'admin:a-secret')).status).toBe(200);
});

it('applies the ACLs of the brokers to each user', async () => {
  const records = { records: [{ value: 'YQ==' }] };
  expect((await ask('POST', '/topics/orders', 'admin:a-secret', records)).status).toBe(200);
  expect(await ask('POST', '/topics/orders', 'bob:b-secret', records)).toMatchObject({
    status: 403,
    body: { offsets: [{ partition: null, offset: null, error_code: 40301 }] },
  });
});

it('hides a consumer instance from other users, and from callers with a wrong password', async () => {
  const path = '/consumers/group/instances/one';
  await ask('POST', '/consumers/group', 'admin:a-secret', { name: 'one' });
  expect((await ask('GET', `${path}/subscription`, 'bob:b-secret')).status).toBe(404);
  expect((await ask('GET', `${path}/subscription`, 'admin:wrong')).status).toBe(401);
  expect((await ask('DELETE', path, 'admin:a-secret')).status).toBe(204);
});
