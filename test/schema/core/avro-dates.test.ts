/** A JavaScript `Date` as the value of an Avro field. The expected bytes are those of Apache Avro's Python library. */
import { expect, it } from 'vitest';
import { openDataCodec } from '../../../src/schema/core/data/data-codec.ts';
import { NATURAL } from '../../../src/schema/core/data/view.ts';

const logical = (type: string, logicalType: string) => ({ type, logicalType });
const DATE = logical('int', 'date');
const MILLIS = logical('long', 'timestamp-millis');
const DAY = new Date('2026-01-31');
/** `new Date(2026, 0, 31)` in Berlin, and in New York. */
const [BERLIN, NEW_YORK] = [new Date('2026-01-31T00:00+01:00'), new Date('2026-01-31T00:00-05:00')];

function encode(type: unknown, a: unknown): string {
  const schema = JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'a', type }] });
  return openDataCodec('AVRO', schema, []).encodeValue({ a }, NATURAL).toString('hex');
}

it.each<[unknown, unknown, string]>([
  [DATE, DAY, '88c002'],
  [DATE, new Date('1969-12-31'), '01'],
  [DATE, new Date('0001-01-01'), 'f3e457'],
  // A hosted broker receives a `Date` as its JSON.
  [DATE, DAY.toJSON(), '88c002'],
  [['null', DATE], DAY, '0288c002'],
  [['null', DATE], { int: DAY }, '0288c002'],
  [['null', 'long', DATE], DAY, '0488c002'],
  [{ type: 'array', items: ['null', DATE] }, [DAY, null], '040288c0020000'],
  [{ type: 'map', values: DATE }, { k: DAY }, '02026b88c00200'],
  [logical('long', 'timestamp-micros'), BERLIN, '80f0ceecdde8a406'],
  [['null', 'string', MILLIS], BERLIN, '04808694928267'],
])('Avro %j stores %j', (type, value, hex) => {
  expect(encode(type, value)).toBe(hex);
});

it('a Date at midnight selects the same Avro branch as any other Date', () => {
  for (const value of [DAY, DAY.toJSON()]) {
    expect(encode([DATE, MILLIS], value)).toBe(encode([DATE, MILLIS], { long: DAY.getTime() }));
    expect(encode([DATE, 'string'], value)).toBe(
      encode([DATE, 'string'], { string: DAY.toJSON() }),
    );
  }
});

it('an Avro timestamp stores a Date after the year 9999', () => {
  expect(encode(MILLIS, new Date(8.64e15))).toBe(encode('long', 8.64e15));
});

it('a Date with a toJSON of its own is stored as what that returns', () => {
  const day = Object.assign(new Date(BERLIN), { toJSON: () => '2026-01-31' });
  expect(encode(DATE, day)).toBe(encode(DATE, DAY));
});

it.each<[unknown, unknown, string | RegExp]>([
  [
    DATE,
    BERLIN,
    'a: expected a date such as "2026-01-31", found a Date (2026-01-30T23:00:00.000Z), whose day depends on the time zone',
  ],
  [['null', DATE], NEW_YORK, 'found a Date (2026-01-31T05:00:00.000Z), whose day depends'],
  [DATE, new Date(-1), 'or a Date at midnight UTC'],
  [DATE, BERLIN.toJSON(), 'found "2026-01-30T23:00:00.000Z", whose day depends'],
  [DATE, '2026-01-31T00:00:00+01:00', 'whose day depends'],
  [DATE, '2026-02-30T00:00:00.000Z', /found "2026-02-30T00:00:00.000Z"$/],
  [{ type: 'array', items: DATE }, [DAY, BERLIN], /^a\[1\]: .* found a Date/],
  [['null', 'long', DATE], BERLIN, 'found a Date (2026-01-30T23:00:00.000Z), whose day depends'],
  [logical('int', 'time-millis'), new Date(5), /a Date .* time of day depends on the time zone/],
  [logical('long', 'time-micros'), DAY, /a Date .* time of day depends on the time zone/],
  [logical('long', 'local-timestamp-millis'), DAY, /a Date .* local time depends on the time zone/],
  [logical('long', 'timestamp-nanos'), new Date('3000-01-01'), /2262, found a Date \(3000-01-01T/],
  [logical('long', 'timestamp-nanos'), '3000-01-01T00:00:00Z', 'found "3000-01-01T00:00:00Z"'],
  ['long', DAY, 'a: expected the type long, found a Date (2026-01-31T00:00:00.000Z)'],
  [['int', 'boolean'], DAY, 'found a Date'],
  ['int', [DAY], 'found [a Date'],
  [{ type: 'fixed', name: 'F', size: 4 }, Buffer.from('abc'), 'expected 4 bytes, found 3 bytes'],
])('Avro %j refuses %j, and names what it was given', (type, value, message) => {
  expect(() => encode(type, value)).toThrow(message);
});

it('Protobuf refuses a Date for a number, and names the Date', () => {
  const codec = openDataCodec('PROTOBUF', 'syntax = "proto3"; message R { int64 a = 1; }', []);
  expect(() => codec.encodeValue({ a: DAY }, NATURAL)).toThrow(/^a: .* found a Date/);
});
