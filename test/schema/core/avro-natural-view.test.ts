/** Avro data as people read and write it: logical types and field defaults. */
import { describe, expect, it } from 'vitest';
import { openDataCodec } from '../../../src/schema/core/data/data-codec.ts';
import { NATURAL } from '../../../src/schema/core/data/view.ts';

const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields });
const open = (schema: object) => openDataCodec('AVRO', JSON.stringify(schema), []);
const withField = (type: unknown) => open(record('R', { name: 'a', type }));
const logical = (type: string, logicalType: string) => ({ type, logicalType });
const PRICE = { type: 'bytes', logicalType: 'decimal', precision: 5, scale: 2 };
const UUID = { type: 'fixed', name: 'Id', size: 16, logicalType: 'uuid' };

describe('logical types', () => {
  it.each<[unknown, string, string]>([
    [PRICE, '"09"', '123.45'],
    [PRICE, '"ÿ"', '-0.01'],
    [PRICE, '"\\u0000"', '0.00'],
    [{ ...PRICE, type: 'fixed', name: 'F', size: 3 }, '"ÿÿÿ"', '-0.01'],
    [{ ...PRICE, precision: 38, scale: undefined }, '"AAAAAAAAA"', '1203740476025595838785'],
    [['null', PRICE], '{"bytes":"09"}', '123.45'],
    [{ type: 'map', values: { type: 'array', items: PRICE } }, '{"k":["09"]}', '{"k":[123.45]}'],
    [UUID, '"0123456789abcdef"', '"30313233-3435-3637-3839-616263646566"'],
    [logical('int', 'date'), '19782', '"2024-02-29"'],
    [logical('int', 'date'), '-1', '"1969-12-31"'],
    [logical('int', 'time-millis'), '86399999', '"23:59:59.999"'],
    [logical('long', 'time-micros'), '1', '"00:00:00.000001"'],
    [logical('long', 'timestamp-millis'), '946720800000', '"2000-01-01T10:00:00.000Z"'],
    [logical('long', 'timestamp-micros'), '-1', '"1969-12-31T23:59:59.999999Z"'],
    [logical('long', 'timestamp-nanos'), '9223372036854775807', '"2262-04-11T23:47:16.854775807Z"'],
    [logical('long', 'local-timestamp-millis'), '946728000000', '"2000-01-01T12:00:00.000"'],
    [logical('long', 'local-timestamp-micros'), '1', '"1970-01-01T00:00:00.000001"'],
    [logical('long', 'local-timestamp-nanos'), '1', '"1970-01-01T00:00:00.000000001"'],
    [logical('bytes', 'big-decimal'), '"\\u000409\\u0006"', '12.345'],
    [
      { type: 'fixed', name: 'D', size: 12, logicalType: 'duration' },
      JSON.stringify('\x01\0\0\0\x02\0\0\0ÿÿÿÿ'),
      '{"months":1,"days":2,"milliseconds":4294967295}',
    ],
    // These have no natural form.
    [logical('long', 'timestamp-millis'), '9223372036854775807', '9223372036854775807'],
    [logical('int', 'time-millis'), '86400000', '86400000'],
    [logical('long', 'date'), '1', '1'],
    [{ ...PRICE, scale: 6 }, '"09"', '"09"'],
  ])('%j shows %s as %s, and reads that back', (type, encoded, readable) => {
    const codec = withField(type);
    const bytes = codec.encode(`{"a":${encoded}}`);
    expect(codec.decode(bytes)).toBe(`{"a":${encoded}}`);
    expect(codec.decode(bytes, NATURAL)).toBe(`{"a":${readable}}`);
    expect(codec.encode(`{"a":${readable}}`, NATURAL)).toEqual(bytes);
  });

  it.each<[object, string, string]>([
    [PRICE, '1.2e2', '120.00'],
    [PRICE, '1.500', '1.50'],
    [PRICE, '"19.99"', '19.99'],
    [logical('int', 'date'), '1', '"1970-01-02"'],
    [
      logical('long', 'timestamp-millis'),
      '"2000-01-01T12:00:00+02:00"',
      '"2000-01-01T10:00:00.000Z"',
    ],
  ])('%j as a whole schema accepts %s for %s', (type, given, shown) => {
    const codec = open(type);
    expect(codec.decode(codec.encode(given, NATURAL), NATURAL)).toBe(shown);
  });

  it.each<[object, string, string]>([
    [PRICE, '0.001', 'a decimal with precision 5 and scale 2'],
    [PRICE, '1000', 'a decimal'],
    [PRICE, '1e999999999', 'a decimal'],
    [PRICE, '"$3.00"', 'a decimal'],
    [PRICE, '"\\u0007Ï"', 'a decimal'],
    [PRICE, '""', 'a decimal'],
    [
      { ...PRICE, precision: undefined },
      '"19.99"',
      'bytes, because the decimal type needs a precision',
    ],
    [{ type: 'float' }, '1e39', 'a number in the range of the type'],
    [{ type: 'string' }, '"\\ud800"', 'a string without lone surrogates'],
    [UUID, '"0123456789abcdef"', 'a UUID'],
    [UUID, '"abc"', 'a UUID'],
    [logical('int', 'date'), '"2026-02-30"', 'a date'],
    [logical('long', 'timestamp-millis'), '"2026-01-01T00:00:00"', 'a timestamp'],
    [logical('long', 'timestamp-millis'), '"2026-01-01T00:00:00.0001Z"', 'a timestamp'],
  ])('%j rejects %s', (type, json, expected) => {
    expect(() => withField(type).encode(`{"a":${json}}`, NATURAL)).toThrow(
      `a: expected ${expected}`,
    );
  });

  it("reads a default in Avro's JSON encoding, in which a string is bytes", () => {
    const codec = open(record('R', { name: 'a', type: PRICE, default: '0' }));
    expect(codec.decode(codec.encode('{}', NATURAL), NATURAL)).toBe('{"a":0.48}');
  });
});

describe('unions', () => {
  const nested = { type: 'map', values: { type: 'map', values: 'int' } };

  it.each<[unknown, string, string]>([
    [['null', 'string'], '"hot"', '{"string":"hot"}'],
    [['null', 'string'], '{"string":"hot"}', '{"string":"hot"}'],
    [['null', { type: 'map', values: 'int' }], '{"map":1}', '{"map":{"map":1}}'],
    [['null', { type: 'map', values: 'int' }], '{"map":{"map":1}}', '{"map":{"map":1}}'],
    [['null', nested], '{"map":{}}', '{"map":{"map":{}}}'],
    [['int', 'string', 'bytes'], '"7"', '{"string":"7"}'],
    [['int', 'long'], '4294967296', '{"long":4294967296}'],
  ])('%j takes %s as %s', (type, given, encoded) => {
    const codec = withField(type);
    expect(codec.decode(codec.encode(`{"a":${given}}`, NATURAL))).toBe(`{"a":${encoded}}`);
  });

  const lent = record('Lent', { name: 'days', type: 'int' });
  const events = open([
    lent,
    record('Fined', { name: 'cents', type: 'int' }, { name: 'note', type: 'string', default: '' }),
    record('Named', { name: 'days', type: 'string' }),
    record('Held', { name: 'by', type: ['null', 'Lent', 'Fined'] }),
    'string',
  ]);

  // The bytes are those of fastavro 1.16.0.
  it.each([
    ['{"cents":70}', '028c0100'],
    ['{"cents":1,"note":"n"}', '0202026e'],
    ['{"days":3}', '0006'],
    ['{"days":"x"}', '040278'],
    ['{"by":{"cents":2}}', '06040400'],
  ])('%s takes the only record of a union that it fits', (given, hex) => {
    expect(Buffer.from(events.encode(given, NATURAL)).toString('hex')).toBe(hex);
  });

  it('an object that fits no record of a union takes its map', () => {
    const bytes = open([lent, { type: 'map', values: 'string' }]).encode('{"a":"b"}', NATURAL);
    expect(Buffer.from(bytes).toString('hex')).toBe('02020261026200');
  });

  it('an object that fits no record of a union, or two, is refused with the cause', () => {
    expect(() => events.encode('{"cents":"x"}', NATURAL)).toThrow(/cents: expected/);
    expect(() => events.encode('{"weeks":1}', NATURAL)).toThrow(/expected .*"Fined"/);
    const twins = open([lent, { ...lent, name: 'Kept' }, record('Other')]);
    expect(() => twins.encode('{"days":1}', NATURAL)).toThrow(
      /fits several branches: write \{"Lent": …\} or \{"Kept": …\}$/,
    );
  });

  it('nested unions of records with the same field names are not tried in all combinations', () => {
    const next = (...types: unknown[]) => ({ name: 'next', type: ['null', ...types] });
    const b = record('B', next('A', 'B'), { name: 'v', type: 'string' });
    const codec = open(record('A', next('A', b), { name: 'v', type: 'int' }));
    const text = `${'{"next":'.repeat(60)}null${',"v":1}'.repeat(60)}`;
    expect(codec.decode(codec.encode(text, NATURAL)).match(/"A"/g)).toHaveLength(59);
  });

  it('does not guess between two branches that fit', () => {
    expect(() => withField(['float', 'long']).encode('{"a":16777217}', NATURAL)).toThrow(
      'a: the value fits several branches: write {"float": …} or {"long": …}',
    );
  });
});

describe('field defaults', () => {
  const address = record('Address', { name: 'city', type: ['string', 'null'], default: 'Prague' });
  const codec = open(
    record(
      'Order',
      { name: 'id', type: 'int' },
      { name: 'note', type: ['null', 'string'], default: null },
      { name: 'to', type: { type: 'array', items: address }, default: [{}, { city: null }] },
    ),
  );
  const written = (json: string): string => codec.decode(codec.encode(json, NATURAL));

  it('Avro field defaults apply at every nesting level', () => {
    expect(written('{"id":1}')).toBe(
      '{"id":1,"note":null,"to":[{"city":{"string":"Prague"}},{"city":null}]}',
    );
    expect(written('{"id":1,"note":{"string":"x"},"to":[{}]}')).toBe(
      '{"id":1,"note":{"string":"x"},"to":[{"city":{"string":"Prague"}}]}',
    );
  });

  it('Avro field defaults mask neither a missing nor a misspelled field', () => {
    expect(() => written('{}')).toThrow('id is missing');
    expect(() => written('{"id":1,"nite":null}')).toThrow('nite is not a field of Order');
  });

  it("field defaults do not apply to Avro's JSON encoding, which the REST proxy accepts", () => {
    expect(() => codec.encode('{"id":1}')).toThrow('note is missing');
  });

  it('rejects Avro field defaults that expand without end', () => {
    const endless = open(record('Node', { name: 'next', type: 'Node', default: {} }));
    expect(() => endless.encode('{}', NATURAL)).toThrow('recursive or too large');
  });
});
