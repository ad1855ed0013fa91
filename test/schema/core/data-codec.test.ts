// Encoding with a schema: the bytes match the specifications, and JSON round-trips unchanged.
import { describe, expect, it } from 'vitest';
import type { DataCodec } from '../../../src/schema/core/data/codec.ts';
import { openDataCodec } from '../../../src/schema/core/data/data-codec.ts';

const avro = (schema: unknown): DataCodec => openDataCodec('AVRO', JSON.stringify(schema), []);

const ORDER = {
  type: 'record',
  name: 'shop.Order',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'item', type: 'string' },
  ],
};

describe('Avro', () => {
  it('encodes Avro as the specification defines', () => {
    const codec = avro(ORDER);
    expect(codec.encode('{"id": 27, "item": "foo"}').toString('hex')).toBe('3606666f6f');
    expect(codec.recordName).toBe('shop.Order');
    const longs = avro({ type: 'array', items: 'long' });
    expect(longs.encode('[3, 27]').toString('hex')).toBe('04063600');
    // Two blocks; the first declares its size in bytes.
    expect(longs.decode(Buffer.from('0102060236' + '00', 'hex'))).toBe('[3,27]');
    const union = avro(['null', 'string']);
    expect(union.encode('null').toString('hex')).toBe('00');
    expect(union.encode('{"string": "a"}').toString('hex')).toBe('020261');
  });

  it.each([
    ['long', '9223372036854775807'],
    ['long', '-9223372036854775808'],
    ['int', '-2147483648'],
    ['boolean', 'true'],
    ['null', 'null'],
    ['float', '3.14'],
    ['float', '1.0'],
    ['double', '0.1'],
    ['double', '"NaN"'],
    ['double', '-1e+300'],
    ['string', '"ä€\\n"'],
    ['bytes', '"\\u0000ÿ"'],
    [{ type: 'fixed', name: 'F', size: 2 }, '"ab"'],
    [{ type: 'enum', name: 'E', symbols: ['A', 'B'] }, '"B"'],
    [{ type: 'map', values: 'int' }, '{"a":1,"b":2}'],
    [['null', ORDER], '{"shop.Order":{"id":1,"item":"x"}}'],
    [
      {
        type: 'record',
        name: 'List',
        fields: [{ name: 'next', type: ['null', 'List'], default: null }],
      },
      '{"next":{"List":{"next":null}}}',
    ],
  ])('Avro type %j round-trips %s', (schema, json) => {
    const codec = avro(schema);
    expect(codec.decode(codec.encode(json))).toBe(json);
  });

  it.each([
    ['{"id": 1.5, "item": "x"}', 'id: expected a whole number of 64 bits, found 1.5'],
    ['{"id": 1}', 'item is missing'],
    ['{"id": 1, "item": "x", "more": 1}', 'more is not a field of shop.Order'],
    ['[]', 'expected an object, found []'],
  ])('the Avro codec rejects %s', (json, message) => {
    expect(() => avro(ORDER).encode(json)).toThrow(message);
  });

  it('lists the branches of a union in its error', () => {
    expect(() => avro(['null', 'string']).encode('"a"')).toThrow(
      'expected null or {"string": …}, found "a"',
    );
  });

  it('rejects data of another schema, even with a huge item count', () => {
    expect(() => avro(ORDER).decode(Buffer.from('3606', 'hex'))).toThrow(
      'the record ends too early',
    );
    const nulls = avro({ type: 'array', items: 'null' });
    expect(() => nulls.decode(Buffer.from('feffffffffffffff7f', 'hex'))).toThrow(
      'more items than bytes',
    );
  });
});

describe('Protobuf', () => {
  const text = `syntax = "proto3";
    package shop;
    import "money.proto";
    import "google/protobuf/timestamp.proto";
    message Order {
      int32 total_count = 1;
      Money price = 2;
      google.protobuf.Timestamp at = 3;
      map<string, int64> parts = 4;
      message Line { string item = 1; }
    }
    message Other { bool is_set = 1; }`;
  const money = 'syntax = "proto3"; package shop; message Money { string text = 1; }';
  const codec = openDataCodec('PROTOBUF', text, [{ name: 'money.proto', text: money }]);

  it('encodes Protobuf as the specification defines, after the message indexes', () => {
    expect(codec.recordName).toBe('shop.Order');
    expect(codec.encode('{"totalCount": 150}').toString('hex')).toBe('00089601');
    // Other has the index 1, and Line the indexes 0.0.
    expect(codec.decode(Buffer.from('02020801', 'hex'))).toBe('{"isSet":true}');
    expect(codec.decode(Buffer.from('0400000a0161', 'hex'))).toBe('{"item":"a"}');
  });

  it('writes the named message instead of the first', () => {
    const write = (name: string, json: string): string => {
      return openDataCodec('PROTOBUF', text, [{ name: 'money.proto', text: money }], name)
        .encode(json)
        .toString('hex');
    };
    expect(write('Other', '{"isSet": true}')).toBe('02020801');
    expect(write('shop.Order.Line', '{"item": "a"}')).toBe('0400000a0161');
    expect(write('Order', '{"totalCount": 150}')).toBe('00089601');
    expect(() => write('Line', '{}')).toThrow(
      'no message Line: expected one of shop.Order, shop.Order.',
    );
  });

  it('round-trips imported types', () => {
    const json =
      '{"totalCount":1,"price":{"text":"10.00"},"at":"2026-12-20T07:00:00Z","parts":{"a":"9007199254740993"}}';
    expect(codec.decode(codec.encode(json))).toBe(json);
  });

  it('keeps the digits of numbers, up to the precision of their type', () => {
    const large = openDataCodec(
      'PROTOBUF',
      `syntax = "proto3"; import "google/protobuf/struct.proto";
      message Large {
        int64 an_id = 1; repeated uint64 ids = 2; map<string, int64> by_name = 3; double share = 4;
        google.protobuf.Struct any = 5; map<string, google.protobuf.Value> more = 6; Large within = 7;
      }`,
      [],
    );
    const json = `{"an_id": 9007199254740993, "ids": [18446744073709551615], "byName": {"a": -9007199254740993},
      "share": 100000000000000000000, "any": {"a": [9007199254740992]}, "more": {"ids": 9007199254740992},
      "within": {"anId": 9223372036854775807}}`;
    expect(JSON.parse(large.decode(large.encode(json)))).toMatchObject({
      anId: '9007199254740993',
      ids: ['18446744073709551615'],
      byName: { a: '-9007199254740993' },
      share: 1e20,
      any: { a: [2 ** 53] },
      more: { ids: 2 ** 53 },
      within: { anId: '9223372036854775807' },
    });
    expect(() => large.encode('{"any": {"a": 9007199254740993}}')).toThrow(
      'any.a: expected a number that a double can hold',
    );
  });

  it('rejects Protobuf data that does not match the schema', () => {
    expect(() => codec.encode('{"count": 1}')).toThrow('count');
    expect(() => codec.decode(Buffer.from('0206', 'hex'))).toThrow(
      'the schema has no message at index 3',
    );
  });
});

it('JSON round-trips unchanged', () => {
  const codec = openDataCodec('JSON', '{"title": "Order", "type": "object"}', []);
  expect(codec.recordName).toBe('Order');
  expect(codec.encode('{"total": 10.00}').toString()).toBe('{"total":10.00}');
  expect(codec.decode(Buffer.from('{"total":10.00}'))).toBe('{"total":10.00}');
});

describe('the Protobuf message indexes of a message beside a map', () => {
  const LINE = 'message Line { string item = 1; }';
  const NOTE = 'message Note { string text = 1; }';
  const MAP = 'map<string, int64> parts = 1;';
  // Confluent's Java serializer registers the map of a generated class in this form.
  const ENTRY = `repeated PartsEntry parts = 1;
    message PartsEntry { option map_entry = true; string key = 1; int64 value = 2; }`;
  const open = (body: string, name: string | null = null): DataCodec =>
    openDataCodec('PROTOBUF', `syntax = "proto3"; message Order { ${body} }`, [], name);
  const nested = (index: number): Buffer => Buffer.from([4, 0, 2 * index, 0x0a, 1, 0x61]);

  it.each([
    ['a map field', MAP, 0],
    ['an explicit entry type', ENTRY, 1],
  ])('message indexes match those of the Java serializer with %s', (_, map, first) => {
    const body = `${map} ${LINE} ${NOTE}`;
    expect(open(body, 'Order.Line').encode('{"item":"a"}')).toEqual(nested(first));
    expect(open(body).decode(nested(first))).toBe('{"item":"a"}');
    expect(open(body).decode(nested(first + 1))).toBe('{"text":"a"}');
  });

  it('accepts message indexes that count the entry type of a map field, as the Python and Go serializers do', () => {
    expect(open(`${MAP} ${LINE}`).decode(nested(1))).toBe('{"item":"a"}');
    expect(() => open(`${MAP} ${LINE}`).decode(nested(2))).toThrow('has no message at index 0.2');
  });

  it('accepts message indexes that skip an explicit entry type, as the JavaScript serializer does', () => {
    expect(open(`${ENTRY} ${LINE}`).decode(nested(0))).toBe('{"item":"a"}');
  });
});
