/** Sends every example body of the OpenAPI document unchanged, so that a copied example is known to work. */
import { request } from 'node:http';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { RegistrySchemas } from '../../src/rest/schemas/registry-schemas.ts';
import { RestProxy } from './rest-proxy.ts';

type Operation = {
  readonly requestBody?: { readonly content: { readonly [type: string]: { example: object } } };
};
type Paths = { readonly [path: string]: { readonly [method: string]: Operation } };

const MAKE_TOPIC = '/v3/clusters/{cluster}/topics';

let proxy: RestProxy;

beforeAll(async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  proxy = await RestProxy.start(config, (url) => new RegistrySchemas({ url }));
});
afterAll(() => proxy.stop());

/** Sends a request with `node:http`, because `fetch` cannot send a body with GET. */
function send(method: string, path: string, type: string, body: object): Promise<string> {
  const text = JSON.stringify(body);
  const headers = { 'content-type': type, 'content-length': Buffer.byteLength(text) };
  return new Promise((resolve, reject) => {
    const asked = request(`${proxy.server.url}${path}`, { method, headers }, (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('end', () => resolve(`${response.statusCode} ${Buffer.concat(chunks)}`));
    });
    asked.on('error', reject).end(text);
  });
}

it('accepts every documented example body', async () => {
  const { clusterId } = await proxy.cluster();
  const paths = (await proxy.request('GET', '/openapi.json')).body.paths as Paths;
  const names = {
    cluster: clusterId,
    topic: 'orders',
    partition: '0',
    group: 'billing',
    instance: 'my_consumer',
    broker: '1',
    name: 'compression.type',
  };
  const pathOf = (path: string, others: object = {}): string => {
    const values: Record<string, string> = { ...names, ...others };
    return path.replace(/\{(\w+)\}/g, (_, name) => values[name]!);
  };
  const refused: string[] = [];
  const { [MAKE_TOPIC]: topics, ...others } = paths;
  for (const [path, methods] of Object.entries({ [MAKE_TOPIC]: topics!, ...others })) {
    // A subscription and a manual assignment are mutually exclusive.
    if (path.endsWith('/instances/{instance}/assignments')) {
      await proxy.request('DELETE', pathOf(path.replace('assignments', 'subscription')));
    }
    for (const [method, { requestBody }] of Object.entries(methods)) {
      for (const [type, { example }] of Object.entries(requestBody?.content ?? {})) {
        // Each format gets its own topic, because a subject holds schemas of one type only.
        const format = /^application\/vnd\.kafka\.(\w+)\.v2/.exec(type)?.[1];
        const place = pathOf(path, format === undefined ? {} : { topic: `orders-${format}` });
        const answer = await send(method.toUpperCase(), place, type, example);
        if (!/^2/.test(answer) || /"error_code":(?!200\b)\d/.test(answer)) {
          refused.push(`${method} ${path} ${type}: ${answer}`);
        }
      }
    }
  }
  expect(refused).toEqual([]);
});
