/** The REST proxy's schema caches save requests to the registry, and are bounded in bytes. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { SchemaReference } from '../../src/rest/schema-port.ts';
import { RegistrySchemas } from '../../src/rest/schemas/registry-schemas.ts';
import type { RegisteredSchema } from '../../src/schema/core/registered-schema.ts';
import { SchemaCache } from '../../src/schema/schema-cache.ts';
import { SchemaChecks } from '../../src/schema/schema-checks.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function heapBytes(): number {
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

/** Starts a registry that has `schema` under every id and subject, and records the paths of its requests. */
async function openSchemas(schema = '"string"') {
  const paths: string[] = [];
  const registry = createServer((request, response) => {
    paths.push(request.url!);
    request.resume().on('end', () => {
      response.end(JSON.stringify({ subject: 'orders-value', id: 1, version: 1, schema }));
    });
  });
  await new Promise<void>((resolve) => registry.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void registry.close());
  const { port } = registry.address() as AddressInfo;
  const count = (path: string): number => paths.filter((each) => each === path).length;
  const cache = new SchemaCache<RegisteredSchema>({ checks: new SchemaChecks({ now: () => 0 }) });
  return { schemas: new RegistrySchemas({ url: `http://127.0.0.1:${port}` }, cache), count };
}

function reference(topic: string, schema: string): SchemaReference {
  const unset = { subject: null, subjectNameStrategy: null, schemaId: null, schemaVersion: null };
  return { topic, isKey: false, format: 'avro', schema, ...unset };
}

const withDoc = (doc: string): string => JSON.stringify({ type: 'string', doc });

it('does not retain the schema texts of requests', async () => {
  const { schemas } = await openSchemas();
  const find = (doc: string) => schemas.find(reference('orders', withDoc(doc)));
  await find('the first request loads the modules');
  const before = heapBytes();
  for (let i = 0; i < 30; i++) await find(`${i}${'x'.repeat(1_000_000)}`);
  // Connections release their send buffers asynchronously.
  await vi.waitFor(() => expect(heapBytes() - before).toBeLessThan(10_000_000), 60_000);
});

it.each([
  ['keeps small schemas', 100, 1],
  ['evicts large schemas', 600_000, 2],
])('%s that it has loaded by id', async (_, chars, loads) => {
  const { schemas, count } = await openSchemas(withDoc('x'.repeat(chars)));
  for (const id of [1, 1, 2, 3, 4, 5, 1]) {
    expect(
      await schemas.decode('avro', { schemaId: id, payload: Buffer.from([2, 0x61]) }, 't-value'),
    ).toBe('"a"');
  }
  expect(count('/schemas/ids/1?subject=t-value')).toBe(loads);
});

it('looks up a schema once, and again after more than a thousand other lookups', async () => {
  const { schemas, count } = await openSchemas();
  const find = (topic: string) => schemas.find(reference(topic, '"string"'));
  await Promise.all([find('first'), find('first')]);
  await find('first');
  expect(count('/subjects/first-value')).toBe(1);
  for (let i = 0; i < 1100; i++) await find(`other-${i}`);
  await find('first');
  expect(count('/subjects/first-value')).toBe(2);
});
