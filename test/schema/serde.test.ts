/** How the serde loads and caches the schemas that records name. */
import { expect, it, vi } from 'vitest';
import { MemoryRegistry } from '../../src/schema/memory-registry.ts';
import { RegistryResponseError } from '../../src/schema/schema-source.ts';
import { Serde } from '../../src/schema/serde.ts';

async function open(...schemas: string[]) {
  const registry = new MemoryRegistry();
  for (const schema of schemas) await registry.register('s', { schema });
  return { serde: new Serde(registry), requests: vi.spyOn(registry, 'schemaOf') };
}

it('the serde returns a promise only until a schema is cached', async () => {
  const { serde, requests } = await open('"int"');
  expect(serde.cachedWriterOf(1, 's')).toBeUndefined();
  const schema = await serde.writerOf(1, 's');
  expect(schema).toMatchObject({ id: 1, type: 'AVRO' });
  expect(serde.writerOf(1, 's')).toBe(schema);
  expect(requests).toHaveBeenCalledOnce();
});

it('the serde remembers why a missing or invalid schema cannot be used', async () => {
  const { serde, requests } = await open('"integer"');
  const reasons = [
    await serde.writerOf(1, 's'),
    await serde.writerOf(2, 's'),
    await serde.writerOf(2 ** 31, 's'),
  ];
  expect(reasons).toEqual([
    expect.stringContaining('integer'),
    expect.stringContaining('not found'),
    'no schema has such an id',
  ]);
  expect([1, 2, 2 ** 31].map((id) => serde.writerOf(id, 's'))).toEqual(reasons);
  expect(requests).toHaveBeenCalledTimes(2);
});

it('the serde tells a reassigned id from a lost one, and from another format of its schema', async () => {
  const { serde, requests } = await open('"int"');
  const schema = await serde.byId(1, 's');
  const statusOf = () => serde.statusOf(schema, 's');
  requests.mockRejectedValueOnce(new RegistryResponseError('not found', 404, undefined));
  expect([await statusOf(), await statusOf()]).toEqual(['missing', 'same']);
  requests.mockResolvedValue({ schema: '{"type": "int"}' });
  const lookUp = vi.spyOn(serde.source, 'lookUp');
  const version = { ...schema.stored, subject: 's', version: 1 };
  lookUp.mockResolvedValueOnce({ ...version, id: 1 }).mockResolvedValueOnce({ ...version, id: 2 });
  expect([await statusOf(), await statusOf()]).toEqual(['same', 'changed']);
});

it('the serde does not blame a record for a failure of the registry', async () => {
  const { serde, requests } = await open('"int"');
  requests.mockRejectedValueOnce(new RegistryResponseError('overloaded', 503, undefined));
  await expect(serde.writerOf(1, 's')).rejects.toThrow('overloaded');
  expect(await serde.writerOf(1, 's')).toMatchObject({ id: 1 });
});
