import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  bytes,
  type Codec,
  json,
  schemaRegistry,
  streams,
  text,
  topic,
} from '../../src/streams/index.ts';
import { startTestBroker } from '../../src/testing/index.ts';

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
  expect(avro1.decode(Buffer.from('00000000018280808080808020', 'hex'))).toEqual({
    id: 9007199254740993n,
  });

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

it('stops, whatever onError says, if the registry loses the schema that it writes', async () => {
  const { kafka, registry } = await startRegistry();
  const app = streams('app', { onError: { deadLetter: 'failed' } });
  app
    .stream(topic('orders', { key: text, value: json<{ id: number }>() }))
    .to(topic('out', { key: text, value: await registry.codec('out-value', avro(id)) }));
  const logger = { info: () => {}, warn: () => {} };
  const running = await app.start({ bootstrapServers: kafka.bootstrapServers, logger });
  onTestFinished(() => running.close().catch(() => {}));
  let failure = '';
  running.closed.catch((error: Error) => {
    failure = error.message;
  });
  for (const query of ['', '?permanent=true'])
    await fetch(`${kafka.schemaRegistryUrl}/subjects/out-value${query}`, { method: 'DELETE' });
  const send = () => kafka.produce('orders', { key: 'k', value: { id: 1 } }).then(() => failure);
  await expect
    .poll(send, { interval: 500, timeout: 60_000 })
    .toContain('the registry has no schema with the id 1 of subject "out-value"');
});

it('reads a schema GUID from a header, and does not pass the header on', async () => {
  const { kafka, registry } = await startRegistry();
  const value = await registry.codec('orders-value', avro(id));
  const response = await fetch(`${kafka.schemaRegistryUrl}/subjects/orders-value/versions/1`);
  const { guid } = (await response.json()) as { guid: string };
  const app = streams('app');
  const out = topic('out', { value });
  app.stream(topic('orders', { value })).to(out);
  const test = app.test();
  const trace = { key: 'trace', value: Buffer.from('t') };
  const header = {
    key: '__value_schema_id',
    value: Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex'),
  };
  await test.send(topic('orders', { value: bytes }), [
    { value: Buffer.from([14]), headers: [header, trace] },
  ]);
  expect(test.read(out)).toMatchObject([{ value: { id: 7 }, headers: [trace] }]);
});

it.each(['its changelog', 'a directory'])(
  'an old instance takes over state that a newer schema wrote, from %s',
  async (source) => {
    const { kafka, registry } = await startRegistry();
    const stateDir = mkdtempSync(join(tmpdir(), 'odradek-'));
    onTestFinished(() => rmSync(stateDir, { recursive: true }));
    const warnings: string[] = [];
    const run = async (value: Codec<{ id: number }>, count: number) => {
      const app = streams('app');
      app
        .stream(topic('orders', { key: text, value: text }))
        .groupByKey()
        .aggregate(
          () => ({ id: 0 }),
          (sum) => ({ id: sum.id + 1 }),
          { name: 'sums', value },
        )
        .toStream()
        .to(topic('out', { key: text, value: json() }));
      const running = await app.start({
        bootstrapServers: kafka.bootstrapServers,
        logger: { info: () => {}, warn: (message) => warnings.push(message) },
        commitInterval: '10ms',
        ...(source === 'a directory' && { stateDir }),
      });
      await kafka.produce('orders', { key: 'k', value: '' });
      const records = await kafka.records('out', { count });
      await running.close();
      return records.map((record) => record.value);
    };
    const old = await registry.codec<{ id: number }>('sums', avro(id));
    const newer = schemaRegistry({ url: kafka.schemaRegistryUrl! });
    await run(await newer.codec('sums', avro(id, note)), 1);
    expect(await run(old, 2)).toEqual([{ id: 1, note: null }, { id: 2 }]);
    // A restore loads the schema ahead. State on disk is not read before its use, which then costs a rollback.
    expect(warnings.some((it) => it.includes('schema 2 has not been loaded yet'))).toBe(
      source === 'a directory',
    );
  },
);
