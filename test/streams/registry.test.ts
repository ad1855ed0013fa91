import { expect, it, onTestFinished, vi } from 'vitest';
import { RegistryClient } from '../../src/schema/registry-client.ts';
import type { InternalCodec } from '../../src/streams/core/codec.ts';
import { bytes, json, schemaRegistry, streams, text, topic } from '../../src/streams/index.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { IS_FULL_TIER } from '../support/tier.ts';

const id = { name: 'id', type: 'long' };
const note = { name: 'note', type: ['null', 'string'], default: null };
const avro = (...fields: object[]) => ({
  schema: JSON.stringify({ type: 'record', name: 'Order', fields }),
});
const proto = (fields: string) => ({
  type: 'PROTOBUF' as const,
  schema: `syntax = "proto3"; message Order { ${fields} }`,
});
const hex = (data: Uint8Array): string => Buffer.from(data).toString('hex');

async function startRegistry() {
  const kafka = await startTestBroker({
    schemaRegistry: true,
    timeoutMs: 120_000,
    topics: { orders: {}, out: {}, failed: {} },
  });
  onTestFinished(() => kafka.stop());
  return { kafka, registry: schemaRegistry({ url: kafka.schemaRegistryUrl! }) };
}

it("writes Confluent's wire format, and resolves other schema versions to its own", async () => {
  const { registry } = await startRegistry();
  const avro1 = await registry.codec('a', avro(id));
  const avro2 = await registry.codec('a', avro(id, note));
  expect(hex(avro2.encode({ id: 1, note: 'x' }))).toBe('000000000202020278');
  expect(avro2.decode(Buffer.from(avro1.encode({ id: 7 })))).toEqual({ id: 7, note: null });
  expect(
    (await registry.codec('a', { version: 1 })).decode(
      Buffer.from(avro2.encode({ id: 7, note: 'x' })),
    ),
  ).toEqual({ id: 7 });
  expect(() => avro1.encode({ id: 'seven' })).toThrow(/id/);
  expect(() => avro1.decode(Buffer.from('00000000018280808080808020', 'hex'))).toThrow(
    /cannot represent 9007199254740993/,
  );

  const proto1 = await registry.codec('p', proto('int32 id = 1;'));
  const proto2 = await registry.codec('p', proto('int32 id = 1; string note = 2;'));
  expect(hex(proto1.encode({ id: 5 }))).toBe('0000000003000805');
  expect(proto2.decode(Buffer.from(proto1.encode({ id: 5 })))).toEqual({ id: 5, note: '' });

  const numbers = await registry.codec('j', { type: 'JSON', schema: '{"type":"number"}' });
  expect(numbers.decode(Buffer.from(numbers.encode(1.5)))).toBe(1.5);
  expect(() => numbers.encode('text')).toThrow();
  await expect(registry.codec('absent')).rejects.toThrow(/cannot load subject "absent"/);
});

it('loads a schema that was registered after startup, and treats an unknown one as a bad record', async () => {
  const { kafka, registry } = await startRegistry();
  const app = streams('app', { onError: { deadLetter: 'failed' } });
  app
    .stream(topic('orders', { key: text, value: await registry.codec('orders-value', avro(id)) }))
    .to(topic('out', { key: text, value: json() }));
  const logger = { info: () => {}, warn: () => {} };
  const running = await app.start({ bootstrapServers: kafka.bootstrapServers, logger });
  onTestFinished(() => running.close());
  const newer = await registry.codec('orders-value', avro(id, note));
  const unknown = Buffer.from('000000006302', 'hex');
  await kafka.produce(
    'orders',
    [unknown, Buffer.from(newer.encode({ id: 1, note: 'x' }))].map((value) => ({
      key: 'k',
      value,
    })),
  );
  expect(await kafka.records('out', { count: 1 })).toMatchObject([{ value: { id: 1 } }]);
  expect(await kafka.records('failed', { count: 1, decode: hex })).toMatchObject([
    { value: hex(unknown) },
  ]);

  const test = app.test();
  await test.send(topic('orders', { value: bytes }), [
    { value: Buffer.from('000000006402', 'hex') },
  ]);
  expect(test.skipped[0]?.message).toMatch(/schema 100 cannot be used/);
});

if (IS_FULL_TIER) {
  it('decodes records of more than 10,000 valid schema ids', async () => {
    const { registry } = await startRegistry();
    const codec = (await registry.codec('a', avro(id))) as InternalCodec;
    const load = vi.spyOn(RegistryClient.prototype, 'load');
    onTestFinished(() => load.mockRestore());
    load.mockResolvedValue({ stored: avro(id), references: [] } as never);
    const record = Buffer.from(codec.encode({ id: 7 }));
    for (let schemaId = 2; schemaId <= 10_002; schemaId++) {
      record.writeInt32BE(schemaId, 1);
      await codec.prepare!(record);
    }
    expect(codec.decode(record)).toEqual({ id: 7 });
  });
}
