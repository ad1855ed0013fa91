/** Reads that would let a wrong test pass fail instead, in the test's process and over HTTP. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { serveHost } from '../../src/cli/host/serve-host.ts';
import { Client } from '../../src/client/client.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import { BrokerHost } from '../../src/testing/host/broker-host.ts';
import { startHostedBroker } from '../../src/testing/hosted/index.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import { openShared, startSharedBroker } from '../../src/testing/library/shared-broker.ts';

const schema = { type: 'record', name: 'Invoice', fields: [{ name: 'due', type: 'int' }] };
const PLAIN = '{"due":3}';
const AVRO = { valueSchema: { schema } };
const OPTIONS = {
  schemaRegistry: true,
  timeoutMs: 60_000,
  topics: {
    invoices: { ...AVRO, records: [{ value: { due: 1 } }] },
    invalid: { ...AVRO, records: [{ value: Buffer.from('seeded') }] },
    keyed: { keySchema: { schema: '"string"' } },
    bills: {},
    orders: {},
    'orders-eu': {},
  },
};

type Kafka = Pick<TestBroker, 'bootstrapServers' | 'produce' | 'records' | 'group'>;
type Opened = { kafka: Kafka; stop(): Promise<void> };

async function own(): Promise<Opened> {
  const kafka = await startTestBroker(OPTIONS);
  return { kafka, stop: () => kafka.stop() };
}

async function hosted(): Promise<Opened> {
  const server = await serveHost(new BrokerHost());
  vi.stubEnv('ODRADEK_HOSTS', server.url);
  const kafka = await startHostedBroker(OPTIONS).finally(() => vi.unstubAllEnvs());
  return { kafka, stop: () => kafka.stop().then(() => server.close()) };
}

async function shared(): Promise<Opened> {
  const { timeoutMs, ...options } = OPTIONS;
  const broker = await startSharedBroker(options);
  const kafka = await openShared(JSON.parse(JSON.stringify(broker.address)), { timeoutMs });
  return { kafka, stop: () => kafka.close().then(() => broker.stop()) };
}

let kafka: Kafka;

async function send(topic: string, value: string | null, key: string | null = null) {
  const client = new Client({ bootstrapServers: kafka.bootstrapServers, clientId: 'billing' });
  const bytesOf = (text: string | null) => (text === null ? null : Buffer.from(text));
  const parts = { key: bytesOf(key), value: bytesOf(value), headers: [] };
  await new Producer(client).send(topic, { ...parts, timestampMs: Date.now(), partition: 0 });
  await client.close();
}

const valuesOf = async (...args: Parameters<Kafka['records']>) =>
  (await kafka.records(...args)).map(({ value }) => value);

describe.each([
  ['a test broker', own],
  ['a hosted broker', hosted],
  ['a shared broker', shared],
])('%s', (_, open) => {
  let opened: Opened;
  beforeAll(async () => {
    opened = await open();
    kafka = opened.kafka;
  });
  afterAll(() => opened.stop());

  it('refuses plain JSON in a topic with a schema, and names the record and its producer', async () => {
    await send('invoices', PLAIN);
    const message = 'the value at offset 1 of invoices-0 has no schema id: client billing wrote it';
    for (const options of [{}, { schema: true }, { count: 3 }])
      await expect(kafka.records('invoices', options)).rejects.toThrow(message);
    expect(await valuesOf('invoices', { count: 1 })).toEqual([{ due: 1 }]);
    expect((await valuesOf('invoices', { schema: false }))[1]).toEqual({ due: 3 });
    expect((await valuesOf('invoices', { decode: String }))[1]).toBe(PLAIN);
  });

  it("reads tombstones and the test's own invalid records, but not a client's copy", async () => {
    await kafka.produce('invalid', { value: { due: 3 } }, { schema: false });
    await kafka.produce('invalid', { value: Buffer.from('garbage') });
    await send('invalid', null, 'k');
    expect(await valuesOf('invalid')).toEqual(['seeded', { due: 3 }, 'garbage', null]);
    await send('invalid', PLAIN);
    await expect(kafka.records('invalid')).rejects.toThrow('offset 4 of invalid-0');
  });

  it('expects a schema id only in the part that has a schema', async () => {
    await send('keyed', PLAIN);
    expect(await valuesOf('keyed')).toEqual([{ due: 3 }]);
    await send('keyed', PLAIN, 'k');
    await expect(kafka.records('keyed')).rejects.toThrow('the key at offset 1 of keyed-0');
  });

  it('refuses plain JSON in any topic that is read with schema: true', async () => {
    await send('bills', PLAIN);
    expect(await valuesOf('bills')).toEqual([{ due: 3 }]);
    await expect(kafka.records('bills', { schema: true })).rejects.toThrow('has no schema id');
  });

  it('refuses a misspelled topic, unless it waits for records', async () => {
    await expect(kafka.records('ordres')).rejects.toThrow(
      'topic ordres does not exist: did you mean orders? If not, create the topic',
    );
    const waiting = kafka.records('order', { count: 1 });
    await kafka.produce('order', { value: 'a' });
    expect(await waiting).toHaveLength(1);
  });

  it('reads a missing sibling, dead-letter or retry topic as empty', async () => {
    const warned = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    for (const end of ['-2', '-us', '.DLT', '-dlq', '-retry', '-retry-0'])
      expect(await kafka.records(`orders${end}`)).toEqual([]);
    warned.mockRestore();
  });

  it('refuses to call a misspelled group empty', async () => {
    await kafka.group('billing').reset({ topics: ['orders'] });
    const message = 'group biling does not exist: did you mean billing?';
    await expect(kafka.group('biling').offsets()).rejects.toThrow(message);
    await expect(kafka.group('biling').ready({ members: 0 })).rejects.toThrow(message);
    expect(await kafka.group('billing-2').offsets()).toEqual([]);
  });
});
