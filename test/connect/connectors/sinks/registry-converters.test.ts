/** The registry converters on the embedded registry. The suite `registry-converters` compares them with Confluent's client. */
import { afterAll, describe, expect, it } from 'vitest';
import plugins from '../../../../src/connect/connectors/registry-converters/index.ts';
import { type Data, Narrow, NULL_DATA, Struct } from '../../../../src/connect/data/data.ts';
import { DataError, RetriableError } from '../../../../src/connect/data/errors.ts';
import { type ConverterPlugin, createConverter } from '../../../../src/connect/data/plugin.ts';
import { structSchema } from '../../../../src/connect/data/schemas.ts';
import { literalText } from '../../../../src/connect/data/text/value-text.ts';
import { RegistryClient } from '../../../../src/schema/registry-client.ts';
import { startTestBroker } from '../../../../src/testing/index.ts';
import { freePort } from '../../../support/free-port.js';
import { ORDER, order, schemaless } from './sink-harness.ts';

const kafka = await startTestBroker({ schemaRegistry: true, timeoutMs: 120_000 });
const registry = new RegistryClient({ url: kafka.schemaRegistryUrl!, loginHint: '' });
afterAll(() => kafka.stop());

function converter(
  name: string,
  settings: Record<string, string> = {},
  warn?: (it: string) => void,
) {
  const plugin = plugins.find(({ className }) =>
    className.endsWith(`.${name}Converter`),
  ) as ConverterPlugin;
  return createConverter(
    plugin,
    { 'schema.registry.url': kafka.schemaRegistryUrl!, ...settings },
    'value',
    warn,
  );
}

async function roundTrip(
  name: string,
  topic: string,
  data: Data,
  settings: Record<string, string> = {},
): Promise<Data> {
  return converter(name).decode(topic, await converter(name, settings).encode(topic, data));
}

const textOf = ({ schema, value }: Data) => literalText(schema, value);
const latest = async (subject: string) => (await registry.versionOf(subject, 'latest')).schema;

describe.each(['Avro', 'Protobuf', 'JsonSchema'])('%sConverter', (name) => {
  it('reads every type that it writes, and can write what it has read', async () => {
    const read = await roundTrip(name, name, order());
    expect(textOf(read)).toBe(textOf(order()));
    expect(read.schema).toMatchObject({
      version: 1,
      fields: ORDER.fields.map((field) => ({
        name: field.name,
        schema: { type: field.schema.type },
      })),
    });
    expect(textOf(await roundTrip(name, `${name}-copy`, read))).toBe(textOf(order()));
  });

  it('round-trips a struct named like its field, a repeated struct, and unnamed structs', async () => {
    const named = structSchema([['n', { type: 'int32' }]], { name: 'db.address' });
    const unnamed = structSchema([['s', { type: 'string' }]]);
    const schema = structSchema([
      ['address', named],
      ['before', named],
      ['other', unnamed],
    ]);
    const data = {
      schema,
      value: new Struct(schema, [
        new Struct(named, [1]),
        new Struct(named, [2]),
        new Struct(unnamed, ['x']),
      ]),
    };
    expect(textOf(await roundTrip(name, `${name}-nested`, data))).toBe(textOf(data));
  });

  it('keeps nulls', async () => {
    const data = order({ note: null, address: null });
    expect(
      textOf(await roundTrip(name, `${name}-nulls`, data, { 'optional.for.nullables': 'true' })),
    ).toBe(textOf(data));
    expect([converter(name).encode('t', NULL_DATA), converter(name).decode('t', null)]).toEqual([
      null,
      NULL_DATA,
    ]);
  });

  it('is synchronous once the schema is cached, and reports a truncated or foreign record', async () => {
    const own = converter(name);
    const bytes = (await own.encode(name, order()))!;
    await own.decode(name, bytes);
    expect(own.encode(name, order())).toEqual(bytes);
    expect(() => own.decode(name, bytes.subarray(0, -3))).toThrow(DataError);
    expect(() => own.decode(name, Buffer.from('{"id":1}'))).toThrow('Unknown magic byte');
  });
});

it("registers the Avro schema of Confluent's converter", async () => {
  const schema = structSchema(
    [
      ['id', { type: 'int16' }],
      ['note', { type: 'string', optional: true, default: 'none' }],
    ],
    { name: 'db.t.Value' },
  );
  await converter('Avro').encode('shape', { schema, value: new Struct(schema, [1, null]) });
  expect(JSON.parse(await latest('shape-value'))).toEqual({
    ...{ type: 'record', name: 'Value', namespace: 'db.t', 'connect.name': 'db.t.Value' },
    fields: [
      { name: 'id', type: { type: 'int', 'connect.type': 'int16' } },
      {
        name: 'note',
        type: [{ type: 'string', 'connect.default': 'none' }, 'null'],
        default: 'none',
      },
    ],
  });
});

it('Avro carries schemaless data, raw bytes and scrubbed names', async () => {
  const loose = schemaless({ a: [1n, new Narrow('int32', 2), 1.5, 'x', null, true] });
  expect(await roundTrip('Avro', 'loose', loose)).toEqual(loose);
  expect(
    (await converter('Avro').encode('raw', {
      schema: { type: 'bytes' },
      value: Buffer.from('abc'),
    }))!.length,
  ).toBe(8);
  const schema = structSchema([['x y', { type: 'int32' }]]);
  const data = { schema, value: new Struct(schema, [1]) };
  await expect(roundTrip('Avro', 'names', data)).rejects.toThrow('scrub.invalid.names=true');
  expect(textOf(await roundTrip('Avro', 'names', data, { 'scrub.invalid.names': 'true' }))).toBe(
    '{"x_y":1}',
  );
});

it('uses the latest schema, or only a registered one, when auto-registration is disabled', async () => {
  const fields = [
    { name: 'extra', type: 'string', default: 'd' },
    { name: 'count', type: 'long' },
  ];
  await registry.request('POST', '/subjects/fixed-value/versions', {
    schema: JSON.stringify({ type: 'record', name: 'R', fields }),
  });
  const settings = { 'auto.register.schemas': 'false' };
  await expect(roundTrip('Avro', 'fixed', order(), settings)).rejects.toThrow(/not found/i);
  expect(
    textOf(
      await roundTrip('Avro', 'fixed', order(), { ...settings, 'use.latest.version': 'true' }),
    ),
  ).toBe('{"extra":"d","count":3}');
});

it('derives the subject from the subject name strategy', async () => {
  await converter('Avro', {
    'value.subject.name.strategy': 'io.confluent.kafka.serializers.subject.TopicRecordNameStrategy',
  }).encode('t', order());
  expect(await latest('t-shop.Order')).toContain('"Order"');
});

it('an unreachable registry is a retriable error, unless another URL responds', async () => {
  const closed = `http://127.0.0.1:${await freePort()}`;
  await expect(
    converter('Avro', { 'schema.registry.url': closed }).encode('t', order()),
  ).rejects.toThrow(RetriableError);
  const both = converter('Avro', { 'schema.registry.url': `${closed},${kafka.schemaRegistryUrl}` });
  expect(textOf(await both.decode('t', await both.encode('t', order())))).toBe(textOf(order()));
});

it('warns once for each schema whose Avro values are followed by more bytes', async () => {
  const warnings: string[] = [];
  const avro = converter('Avro', {}, (message) => warnings.push(message));
  const bytes = (await avro.encode('padded', order()))!;
  await avro.decode('padded', bytes);
  expect(warnings).toEqual([]);
  const padded = Buffer.concat([bytes, Buffer.of(1, 2, 3)]);
  for (let i = 0; i < 2; i++)
    expect(textOf(await avro.decode('padded', padded))).toBe(textOf(order()));
  const id = Buffer.from(bytes).readInt32BE(1);
  expect(warnings).toEqual([
    expect.stringMatching(`^The value of a record in padded has 3 bytes after .* schema ${id} `),
  ]);
});
