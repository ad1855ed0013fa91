/** `odradek schemas types`. The compiler checks the values of this file against the generated types. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { schemaRegistry } from '../../../src/streams/index.ts';
import { runCommand } from '../run-command.ts';
import type { Order } from './order.generated.ts';

const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const textOf = (name: string) => readFileSync(pathOf(name), 'utf8');
const IMPORT = ['--import', pathOf('address.avsc')];

async function types(file: string, ...words: string[]): Promise<string> {
  return (await runCommand(['schemas', 'types', pathOf(file), ...words])).stdout.toString();
}

it('prints the types of the values that a registry codec decodes', async () => {
  await expect(await types('order.avsc', ...IMPORT)).toMatchFileSnapshot('order.generated.ts');
  const registry = schemaRegistry({ url: 'mock://schema-types' });
  await registry.codec('address', { schema: textOf('address.avsc') });
  const codec = await registry.codec<Order>('order', {
    schema: textOf('order.avsc'),
    references: [{ name: 'crm.Address', subject: 'address', version: 1 }],
  });
  const first: Order = {
    id: 1212092628029698049n,
    total: '19.99',
    at: 1769903940000,
    token: '123e4567-e89b-12d3-a456-426614174000',
    term: { months: 1, days: 2, milliseconds: 3 },
    raw: 'ÿ',
    state: 'PAID',
    notes: ['hot', null],
    rates: { eur: 1.5 },
    target: { int: 7 },
    previous: null,
  };
  const order: Order = {
    ...first,
    id: 2,
    target: { 'shop.Address': { shelf: 1 } },
    previous: first,
  };
  expect(codec.decode(Buffer.from(codec.encode(order)))).toEqual(order);
});

it('prints times as strings with --times text', async () => {
  expect(await types('order.avsc', ...IMPORT, '--times', 'text')).toContain('  at: string;');
});

it('names a type that no imported file defines, and the generator for Protobuf', async () => {
  await expect(types('order.avsc')).rejects.toThrow(/order\.avsc: .*crm\.Address/);
  await expect(types('order.proto')).rejects.toThrow('protoc-gen-es');
});
