/** Codecs return the value that they were given, or refuse it. The registry here is the one in memory. */
import { describe, expect, it } from 'vitest';
import { DEFAULT_VALUE_CODEC } from '../../src/streams/api/json.ts';
import { type InternalCodec, storedValueCodec } from '../../src/streams/core/codec.ts';
import {
  type Codec,
  json,
  type RegistryCodecOptions,
  type StandardSchema,
  schemaRegistry,
  streams,
  text,
  timeWindowed,
  topic,
} from '../../src/streams/index.ts';

const registry = schemaRegistry({ url: 'mock://exact-values' });
const ID = 1212092628029698049n;
const decimal = (precision: number, scale: number) => ({
  type: 'bytes',
  logicalType: 'decimal',
  precision,
  scale,
});
const logical = (type: string, logicalType: string) => ({ type, logicalType });
const record = (...fields: object[]) => ({ type: 'record', name: 'R', fields });
const avro = (type: unknown, options: RegistryCodecOptions = {}) =>
  registry.codec('s', { schema: JSON.stringify(record({ name: 'a', type })), ...options });
const proto = (type: string) =>
  registry.codec('s', {
    type: 'PROTOBUF',
    schema: `syntax = "proto3"; ${['timestamp', 'duration', 'wrappers', 'struct', 'any'].map((it) => `import "google/protobuf/${it}.proto";`).join('')}
      message R { ${type} a = 1; } message Id { int64 value = 1; }`,
  });
const through = (writer: Codec<unknown>, a: unknown, reader = writer) =>
  (reader.decode(Buffer.from(writer.encode({ a }))) as { a: unknown }).a;

describe('an Avro codec', () => {
  it('writes the bytes of the decimal that a string spells', async () => {
    const codec = await avro(decimal(9, 2));
    expect(Buffer.from(codec.encode({ a: '19.99' })).toString('hex', 5)).toBe('0407cf');
  });

  it.each<[unknown, unknown, unknown]>([
    [decimal(9, 2), '19.99', '19.99'],
    [decimal(9, 2), 19.9, '19.90'],
    [decimal(9, 2), Buffer.from([7, 0xcf]), '19.99'],
    [
      ['null', decimal(38, 10)],
      '-1234567890123456789012345678.0123456789',
      '-1234567890123456789012345678.0123456789',
    ],
    ['long', ID, ID],
    ['long', 5n, 5],
    ['long', 1.767e18, 1767000000000000000n],
    ['double', Number.NaN, Number.NaN],
    [['null', 'double'], -Infinity, -Infinity],
    ['double', -0, -0],
    ['bytes', Buffer.from([255]), 'ÿ'],
    [logical('long', 'timestamp-millis'), new Date(5), 5],
    [logical('int', 'date'), '1970-01-03', 2],
    [{ type: 'map', values: 'int' }, new Map([['__proto__', 1]]), JSON.parse('{"__proto__":1}')],
    [['int', 'string'], 'x', { string: 'x' }],
  ])('reads back the value %# as it was meant', async (type, given, read) => {
    expect(through(await avro(type), given)).toEqual(read);
  });

  it.each<[unknown, unknown, string]>([
    [decimal(9, 2), 0.1 + 0.2, 'a: the number 0.30000000000000004 may not be exact'],
    [decimal(9, 2), '19.999', 'a: expected a decimal with precision 9 and scale 2'],
    [decimal(9, 2), '\x07Ï', 'a: expected a decimal'],
    ['long', Number(ID), 'use a bigint'],
    ['long', 2n ** 63n, 'a whole number of 64 bits'],
    [['null', logical('long', 'timestamp-millis')], new Date(Number.NaN), 'the Date is invalid'],
    [{ type: 'map', values: 'int' }, new Set([1]), 'a Set cannot be encoded'],
  ])('refuses the value %#', async (type, given, message) => {
    const codec = await avro(type);
    expect(() => codec.encode({ a: given })).toThrow(message);
  });

  it('writes the default of an omitted field, and refuses a misspelled one', async () => {
    const codec = await avro({ ...record({ name: 'n', type: 'int', default: 3 }), name: 'Inner' });
    expect(through(codec, {})).toEqual({ n: 3 });
    expect(() => through(codec, { m: 4 })).toThrow('a.m is not a field of Inner');
  });

  it('decodes times as text on request', async () => {
    const codec = await avro(logical('long', 'timestamp-nanos'), { times: 'text' });
    expect(through(codec, ID)).toBe('2008-05-29T20:23:48.029698049Z');
  });

  it.each<[unknown, unknown, unknown, unknown]>([
    ['int', ['null', 'string', 'long'], 7, { long: 7 }],
    [['int', 'string'], 'double', 7, 7],
    [decimal(9, 2), decimal(9, 4), '1.50', '1.50'],
    [logical('long', 'timestamp-millis'), logical('long', 'timestamp-micros'), 5, 5000],
    ['string', 'bytes', 'é', 'Ã©'],
  ])('resolves %j to %j', async (written, wanted, given, read) => {
    expect(through(await avro(written), given, await avro(wanted))).toEqual(read);
  });

  it('refuses data that its schema cannot hold', async () => {
    const [nullable, plain] = [await avro(['null', 'int']), await avro('int')];
    expect(() => through(nullable, null, plain)).toThrow('null cannot be read as int');
  });
});

describe('a Protobuf codec', () => {
  const any = (type: string, value: unknown) => ({ '@type': `type.googleapis.com/${type}`, value });

  it.each<[string, unknown, unknown]>([
    ['int64', -ID, `-${ID}`],
    ['uint64', 2n ** 64n - 1n, '18446744073709551615'],
    ['repeated sfixed64', [ID, 1], [`${ID}`, '1']],
    ['map<int64, sint64>', { [`${ID}`]: ID }, { [`${ID}`]: `${ID}` }],
    ['google.protobuf.Int64Value', ID, `${ID}`],
    ['google.protobuf.Timestamp', new Date(5), '1970-01-01T00:00:00.005Z'],
    ['google.protobuf.Duration', '-1.000000001s', '-1.000000001s'],
    ['google.protobuf.Struct', { b: [1.5, null] }, { b: [1.5, null] }],
    [
      'google.protobuf.Any',
      any('google.protobuf.Int64Value', ID),
      any('google.protobuf.Int64Value', `${ID}`),
    ],
    ['google.protobuf.Any', any('Id', ID), any('Id', `${ID}`)],
    ['double', Number.NaN, 'NaN'],
    ['bytes', Buffer.from([255]), '/w=='],
  ])('reads back a %s', async (type, given, read) => {
    expect(through(await proto(type), given)).toEqual(read);
  });

  it.each<[string, unknown]>([
    ['int64', Number(ID)],
    ['int64', ''],
    ['int64', 1.5],
    ['uint64', -1],
    ['int32', 2 ** 31],
    ['float', 1e39],
    ['string', '\ud800'],
    ['google.protobuf.Timestamp', '2026-02-30T00:00:00Z'],
    ['google.protobuf.Value', ID],
    ['google.protobuf.Duration', '1s500ms'],
    ['google.protobuf.Any', any('Id', Number(ID))],
    ['google.protobuf.Any', any('google.protobuf.Timestamp', '2026-02-30T00:00:00Z')],
  ])('refuses for a %s the value %s', async (type, given) => {
    const codec = await proto(type);
    expect(() => codec.encode({ a: given })).toThrow(/a(?:\.value)?: |field R\.a/);
  });
});

it('a JSON Schema codec keeps large integers, and checks formats', async () => {
  const open = (a: object) =>
    registry.codec('s', { type: 'JSON', schema: JSON.stringify({ properties: { a } }) });
  expect(through(await open({ type: 'integer' }), ID)).toBe(ID);
  expect(through(await open({ format: 'date-time' }), new Date(5))).toBe(
    '1970-01-01T00:00:00.005Z',
  );
  const [date, any] = [await open({ format: 'date' }), await open({})];
  expect(() => through(date, '2026-02-31')).toThrow(/date/);
  expect(() => through(any, Number.NaN)).toThrow('a: JSON cannot represent NaN');
});

it('a mock registry is shared by its URL, and resolves references', async () => {
  await registry.codec('inner', { schema: JSON.stringify(record({ name: 'n', type: 'int' })) });
  const same = schemaRegistry({ url: 'mock://exact-values' });
  const references = [{ name: 'R', subject: 'inner', version: 1 }];
  const codec = await same.codec('outer', { schema: '{"type":"array","items":"R"}', references });
  expect(codec.decode(Buffer.from(codec.encode([{ n: 1 }])))).toEqual([{ n: 1 }]);
  await expect(schemaRegistry({ url: 'mock://other' }).codec('inner')).rejects.toThrow(
    "Subject 'inner' not found",
  );
});

it('app.test() reads and stores any version that a mock registry has', async () => {
  const [amount, note] = [
    { name: 'amount', type: decimal(9, 2) },
    { name: 'note', type: 'string', default: '' },
  ];
  const open = (...fields: object[]) =>
    schemaRegistry({ url: 'mock://versions' }).codec('orders-value', {
      schema: JSON.stringify(record(...fields)),
    });
  const [older, newer] = [await open(amount), await open(amount, note)];
  const app = streams('app');
  const table = app.table(topic('in', { key: text, value: newer }), { name: 'orders' });
  table.toStream().to(topic('out', { key: text, value: newer }));
  const test = app.test();
  await test.send(topic('in', { key: text, value: older }), [
    { key: 'a', value: { amount: '19.99' } },
  ]);
  await test.crash();
  expect(test.store(table).get('a')).toEqual({ amount: '19.99', note: '' });
  expect(test.read(topic('out', { value: older }))[0]!.value).toEqual({ amount: '19.99' });
});

describe('the default value codec', () => {
  it('reads a large number that JSON.stringify has written as a number, and any other integer exactly', () => {
    const stored = Buffer.from(`{"sum":${JSON.stringify(3.5e18)},"id":${ID}}`);
    expect(DEFAULT_VALUE_CODEC.decode(stored)).toEqual({ sum: 3.5e18, id: ID });
  });

  it('keeps a bigint and a number with the same digits apart', () => {
    const a = [3.5e18, 3_500_000_000_000_000_000n];
    expect(through(DEFAULT_VALUE_CODEC, a)).toEqual(a);
  });
});

describe('json()', () => {
  let validations = 0;
  const schemaOf = <T>(parse: (input: never) => T | undefined): StandardSchema<T> => ({
    '~standard': {
      validate(input) {
        validations++;
        const value = parse(input as never);
        return value === undefined ? { issues: [{ message: 'invalid' }] } : { value };
      },
    },
  });

  /** Sends values through a repartition topic and a store, which is restored before the last value. */
  async function reduced<T>(value: Codec<T>, inputs: readonly string[], reduce: (a: T, b: T) => T) {
    const app = streams('app');
    const table = app
      .stream(topic('in', { value }))
      .groupBy(() => 'k', { key: text })
      .reduce(reduce as never, { name: 'sum' });
    const test = app.test();
    for (const input of inputs) {
      await test.crash();
      await test.send(topic('in', { value: text }), [{ value: input }]);
    }
    return test.store(table).get('k');
  }

  it('keeps an integer above 2^53, unless it is told to round', async () => {
    expect(await reduced(json<bigint>(), [`${ID}`, `${ID}`], (a, b) => a + b)).toBe(2n * ID);
    expect(Buffer.from(json().encode({ id: ID, text: '\0#' })).toString()).toBe(
      `{"id":${ID},"text":"\\u0000#"}`,
    );
    expect(json(undefined, { largeIntegers: 'round' }).decode(Buffer.from(`${ID}`))).toBe(
      Number(ID),
    );
  });

  it('keeps a large number a number in a store', async () => {
    expect(await reduced(json<number>(), ['1e8', '1e8', '2'], (a, b) => a * b)).toBe(2e16);
  });

  it('applies a transform once, and never validates stores or repartition topics', async () => {
    const euros = json(schemaOf((cents: number) => cents / 100));
    validations = 0;
    expect(await reduced(euros, ['500', '1999'], (_, last) => last)).toBe(19.99);
    expect(validations).toBe(2);
    const atMostTen = json(schemaOf((n: number) => (n <= 10 ? n : undefined)));
    expect(await reduced(atMostTen, ['6', '6', '6'], (a, b) => a + b)).toBe(18);
  });

  it('applies a transform once in tables, and to keys', async () => {
    const euros = json(schemaOf((cents: number) => cents / 100));
    const app = streams('app');
    const tables = [
      app.table(topic('a', { key: euros, value: euros }), { name: 'a' }),
      app.globalTable(topic('b', { key: euros, value: euros })),
    ];
    const test = app.test();
    for (const name of ['a', 'b'])
      await test.send(topic(name, { key: text, value: text }), [{ key: '100', value: '1999' }]);
    for (const table of tables)
      expect([...test.store(table).entries()]).toMatchObject([{ key: 1, value: 19.99 }]);
  });

  it('restores the objects of a transform from a store, or refuses to store them', async () => {
    const sale = json(
      schemaOf((it: { at: string; cents: number }) => ({
        at: new Date(it.at),
        cents: it.cents / 100,
      })),
    );
    const input = '{"at":"2026-01-31T00:00:00Z","cents":1999}';
    expect(await reduced(sale, [input, input], (first) => first)).toEqual({
      at: new Date('2026-01-31'),
      cents: 19.99,
    });
    const epoch = json(
      schemaOf((ms: unknown) => (typeof ms === 'number' ? new Date(ms) : undefined)),
    );
    expect(await reduced(epoch, ['5', '6'], (first) => first)).toEqual(new Date(5));
    await expect(reduced(epoch, ['1e99'], (first) => first)).rejects.toThrow(
      'JSON cannot store a Date, and the schema does not restore it',
    );
    const set = json(schemaOf((items: number[]) => new Set(items)));
    await expect(reduced(set, ['[1]'], (first) => first)).rejects.toThrow('cannot store a Set');
  });

  it('stores the dates of a value that the schema would refuse as input', async () => {
    const sale = json(
      schemaOf(({ times, total, count }: { times: string[]; total: number; count: number }) =>
        Number.isInteger(total) && count <= 10
          ? { times: times.map((it) => new Date(it)), total: total / 100, count }
          : undefined,
      ),
    );
    const input = '{"times":["2026-01-31T00:00:00Z"],"total":1999,"count":6}';
    expect(
      await reduced(sale, [input, input, input], (a, b) => ({ ...a, count: a.count + b.count })),
    ).toEqual({ times: [new Date('2026-01-31')], total: 19.99, count: 18 });
  });

  it('reads stored JSON without a mark, and transforms nothing in it again', () => {
    const schema = schemaOf((it: { at: string; total: number }) => ({
      at: new Date(it.at),
      total: it.total / 100,
    }));
    const value = { at: new Date(5), total: 19.99 };
    const { decode } = storedValueCodec(json(schema) as InternalCodec);
    expect(decode(Buffer.from(JSON.stringify(value)))).toEqual(value);
  });

  it('validates the windowed keys of an input topic', () => {
    const keys = timeWindowed(json(schemaOf(() => undefined)), '1m');
    expect(() => keys.decode(Buffer.concat([Buffer.from('1'), Buffer.alloc(8)]))).toThrow(
      'does not match its schema',
    );
  });
});

describe('the schema of codec()', () => {
  const schema = record({ name: 'a', type: 'int' });

  it.each([
    ['parsed JSON', schema],
    ['the bytes of a file', Buffer.from(JSON.stringify(schema))],
  ])('may be %s', async (_, given) => {
    expect(through(await registry.codec('s', { schema: given }), 1)).toBe(1);
  });

  it.each([
    ['order.avsc', 'must be the content of a file, not its name'],
    ['// Orders\nsyntax = "proto3"; message R {}', 'add the option type: "PROTOBUF"'],
    [Promise.resolve('"int"'), 'but is a promise: add await'],
  ])('is refused with advice if it is %j', async (given, message) => {
    await expect(registry.codec('s', { schema: given })).rejects.toThrow(message);
  });
});
