/** The Host and Origin guard, as one table for every service. */
import { hostname } from 'node:os';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { tokenOf } from '../console/api-client.ts';
import { type AllServices, send, startAllServices } from '../services/all-services.ts';

type Headers = Readonly<Record<string, string>>;

/** The headers that a browser sends over plain HTTP. */
const BROWSER: Headers = {
  'accept-language': 'en-US,en;q=0.5',
  'accept-encoding': 'gzip, deflate',
};
const PROGRAMS: Readonly<Record<string, Headers>> = {
  curl: { accept: '*/*' },
  prometheus: { accept: 'text/plain;version=0.0.4;q=0.2,*/*;q=0.1', 'accept-encoding': 'gzip' },
  requests: { accept: '*/*', 'accept-encoding': 'gzip, deflate' },
  node: { 'accept-language': '*', 'sec-fetch-mode': 'cors', 'accept-encoding': 'gzip, deflate' },
  deno: { 'accept-language': '*', 'accept-encoding': 'gzip,br' },
};
const TRUSTED_NAMES = [
  ...['127.0.0.1', '[::1]', 'LOCALHOST', 'kafka', 'kafka.default.svc.cluster.local'],
  ...['kafka.internal', hostname(), 'kafka.example.com'],
];
const FOREIGN_NAMES = [
  ...['page.example', 'localhost.example', '127.0.0.1.example'],
  ...['localhost@elsewhere.example', 'a b'],
];

/** Service, route, audience. */
const TARGETS = [
  ['admin', 'GET /metrics', 'api'],
  ['admin', 'GET /inspect/connections', 'api'],
  ['admin', 'GET /inspect/why', 'api'],
  ['registry', 'GET /subjects', 'api'],
  ['rest', 'GET /topics', 'api'],
  ['admin', 'GET /console/api/topics', 'local'],
  ['admin', 'GET /testing/requests', 'local'],
  ['admin', 'GET /%74esting/snapshots', 'local'],
  ['admin', 'GET /testing/groups/billing', 'local'],
] as const;

let services: AllServices;
let token: Headers;

beforeAll(async () => {
  services = await startAllServices({
    'advertised.listeners': 'PLAINTEXT://Kafka.example.com:9092',
  });
  token = { 'x-odradek-token': await tokenOf(services.broker) };
});
afterAll(() => services[Symbol.asyncDispose]());

it.each(TARGETS)('guards %s %s for the audience %s', async (service, route, audience) => {
  const check = async (headers: Headers, expected: number): Promise<void> => {
    const { status } = await send(services.urls[service], route, { ...token, ...headers });
    expect([headers, status]).toEqual([headers, expected]);
  };
  const onlyForApis = audience === 'api' ? 200 : 403;
  for (const name of TRUSTED_NAMES) await check({ ...BROWSER, host: `${name}:9644` }, 200);
  for (const name of FOREIGN_NAMES) await check({ ...BROWSER, host: `${name}:9644` }, 403);
  for (const headers of Object.values(PROGRAMS)) {
    await check({ ...headers, host: 'broker-1.prod.example.com' }, onlyForApis);
  }
  await check({ host: 'localhost:9644', origin: 'https://localhost:9644' }, 200);
  for (const origin of ['http://page.example', 'http://localhost:3000', 'null']) {
    await check({ host: 'localhost:9644', origin }, onlyForApis);
  }
});

it("guards the console's page, which holds the token, and leaves health checks open", async () => {
  const host = 'page.example:9644';
  expect((await send(services.urls.admin, 'GET /', { host })).status).toBe(403);
  const health = await send(services.urls.admin, 'GET /health/ready', { ...BROWSER, host });
  expect(health.status).toBe(200);
});
