/** Tests who gets into the Kafka listener and the HTTP ports of a container that replaces Redpanda. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Container } from '../../../src/containers/stack/container.ts';
import { sendHttpRequest } from '../../../src/http/http-request.ts';
import { newLocalCertificate } from '../../../src/platform/tls/local-certificate.ts';
import { accessAt, portOf, serve, TestStack } from './test-stack.ts';

const [KAFKA, ADMIN, REGISTRY, REST] = [9092, 9644, 8081, 8082];
const [OPEN_REGISTRY, MUTUAL_REGISTRY] = [18081, 28081];
const [ROOT, ANN] = ['root:secret', 'ann:a'];
const USERS = '/v1/security/users';
const { key, certificate, ca } = newLocalCertificate([], Date.now());
const TLS = { enabled: true, key_file: '/key', cert_file: '/cert' };
const CONFIG = {
  redpanda: { enable_sasl: true, superusers: ['root'], admin_api_require_auth: true },
  schema_registry: {
    schema_registry_api: [
      { name: 'closed', port: REGISTRY, authentication_method: 'http_basic' },
      { name: 'open', port: OPEN_REGISTRY },
      { name: 'mutual', port: MUTUAL_REGISTRY },
    ],
    schema_registry_api_tls: [
      { ...TLS, name: 'closed' },
      { ...TLS, name: 'mutual', require_client_auth: true, truststore_file: '/ca' },
    ],
  },
  pandaproxy: { pandaproxy_api: [{ port: REST, authentication_method: 'http_basic' }] },
};

const stack = new TestStack();
let redpanda: Container;

beforeAll(async () => {
  const files = {
    '/etc/redpanda/redpanda.yaml': JSON.stringify(CONFIG),
    ...{ '/key': key, '/cert': certificate, '/ca': ca },
  };
  const variables = { RP_BOOTSTRAP_USER: ROOT };
  redpanda = await serve(stack.add('redpanda', 'redpandadata/redpanda', variables, files));
  await setUser('POST', '', 'ann', 'a', 'SCRAM-SHA-512');
});
afterAll(() => stack[Symbol.asyncDispose]());

async function send(port: number, line: string, login: string, json?: object) {
  const [method = '', path] = line.split(' ');
  const scheme = port === REGISTRY || port === MUTUAL_REGISTRY ? 'https' : 'http';
  const url = new URL(`${scheme}://127.0.0.1:${portOf(redpanda, port)}${path}`);
  const headers = {
    ...(login && { authorization: `Basic ${btoa(login)}` }),
    ...(json && { 'content-type': 'application/vnd.kafka.json.v2+json' }),
  };
  const body = json === undefined ? null : Buffer.from(JSON.stringify(json));
  return sendHttpRequest(url, { method, headers, body, ca });
}

async function setUser(
  method: string,
  path: string,
  username: string,
  password: string,
  algorithm: string = 'SCRAM-SHA-256',
): Promise<number> {
  const user = { username, password, algorithm };
  return (await send(ADMIN, `${method} ${USERS}${path}`, ROOT, user)).status;
}

const kafkaAccess = (login?: string): Promise<string> => accessAt(portOf(redpanda, KAFKA), login);

it.each([
  ['SCRAM-SHA-256 root secret', 'allowed'],
  ['SCRAM-SHA-512 ann a', 'denied'],
  ['SCRAM-SHA-256 ann a', 'refused'],
  ['SCRAM-SHA-256 root a', 'refused'],
  [undefined, 'refused'],
])("on Redpanda's Kafka listener, the login %s is %s", async (login, access) => {
  expect(await kafkaAccess(login)).toBe(access);
});

it.each([
  [ADMIN, `GET ${USERS}`, [401, 401, 401, 403, 200]],
  [ADMIN, `DELETE ${USERS}/absent`, [401, 401, 401, 403, 200]],
  [ADMIN, `DELETE ${USERS}`, [401, 401, 401, 403, 404]],
  [ADMIN, 'GET /v1/cluster/health_overview', [401, 401, 401, 200, 200]],
  [ADMIN, 'GET /v1/status/ready', [200, 200, 200, 200, 200]],
  [ADMIN, 'GET /v1', [200, 200, 200, 200, 200]],
  [ADMIN, 'GET /metrics', [404, 404, 404, 404, 404]],
  [REGISTRY, 'GET /subjects', [401, 401, 401, 200, 200]],
  [REGISTRY, 'GET /subjects?/v1', [401, 401, 401, 200, 200]],
  [REGISTRY, 'GET /v1', [200, 200, 200, 200, 200]],
  [REGISTRY, 'POST /v1', [401, 401, 401, 405, 405]],
  [REGISTRY, 'GET /v1/status/ready', [401, 401, 401, 404, 404]],
  [REGISTRY, `GET ${USERS}`, [401, 401, 401, 404, 404]],
  [OPEN_REGISTRY, 'GET /subjects', [200, 200, 200, 200, 200]],
  [REST, 'GET /topics', [401, 401, 401, 200, 200]],
])(
  'on port %i, %s answers no login, an unknown user, a wrong password, a user and a superuser with %j',
  async (port, line, expected) => {
    const logins = ['', 'nobody:a', 'root:a', ANN, ROOT];
    const responses = await Promise.all(logins.map((it) => send(port, line, it)));
    expect(responses.map(({ status }) => status)).toEqual(expected);
    for (const { status, headers } of responses)
      expect(headers['www-authenticate']).toBe(
        status === 401 ? 'Basic realm="redpanda"' : undefined,
      );
  },
);

it('a port with require_client_auth admits no client without a certificate', async () => {
  await expect(send(MUTUAL_REGISTRY, 'GET /subjects', ROOT)).rejects.toThrow(
    /certificate required|ECONNRESET|EPIPE|socket hang up/,
  );
});

it("Redpanda's REST proxy has only the rights of its caller", async () => {
  const records = { records: [{ value: 1 }] };
  expect((await send(REST, 'POST /topics/orders', ROOT, records)).status).toBe(200);
  const topicsOf = async (login: string): Promise<unknown> =>
    JSON.parse(String((await send(REST, 'GET /topics', login)).body));
  expect(await topicsOf(ROOT)).toContain('orders');
  expect(await topicsOf(ANN)).toEqual([]);
});

it("only a user's current password is valid, and a creation does not replace it", async () => {
  const validLogins = async (): Promise<string[]> => {
    const logins = ['256 bob old', '256 bob new', '512 bob new'];
    const access = await Promise.all(logins.map((it) => kafkaAccess(`SCRAM-SHA-${it}`)));
    return logins.filter((_, at) => access[at] !== 'refused');
  };
  expect(await setUser('PUT', '/bob', 'bob', 'new')).toBe(400);
  expect(await setUser('POST', '', 'bob', '')).toBe(400);
  expect(await setUser('POST', '', '', 'old')).toBe(400);
  expect(await setUser('POST', '', 'bob', ['old'] as never)).toBe(400);
  expect(await setUser('POST', '', 'bob', 'old', 'PLAIN')).toBe(400);
  expect(await validLogins()).toEqual([]);
  expect(await setUser('POST', '', 'bob', 'old')).toBe(200);
  expect(await setUser('POST', '', 'bob', 'old')).toBe(200);
  expect(await setUser('POST', '', 'bob', 'new')).toBe(400);
  expect(await validLogins()).toEqual(['256 bob old']);
  expect(await setUser('PUT', '/bob', 'root', 'new', 'SCRAM-SHA-512')).toBe(200);
  expect(await validLogins()).toEqual(['512 bob new']);
  expect(await setUser('DELETE', '/bob', 'root', 'new', 'SCRAM-SHA-512')).toBe(200);
  expect(await validLogins()).toEqual([]);
  const names = JSON.parse(String((await send(ADMIN, `GET ${USERS}`, ROOT)).body));
  expect(names.sort()).toEqual(['ann', 'root']);
});
