/** Records as serializers write them. The bytes are those of the specifications. */
import { describe, expect, it } from 'vitest';
import { openDataCodec } from '../../../src/schema/core/data/data-codec.ts';
import { unframe } from '../../../src/schema/core/schema-id.ts';

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');

describe('Avro', () => {
  const read = (schema: object | string, bytes: string): string =>
    openDataCodec('AVRO', JSON.stringify(schema), []).decode(hex(bytes));
  const record = (type: unknown) => ({
    type: 'record',
    name: 'n.R',
    fields: [{ name: 'a', type }],
  });

  it.each<[object | string, string, string]>([
    ['null', '', 'null'],
    ['boolean', '01', 'true'],
    ['int', '7f', '-64'],
    ['int', '80 01', '64'],
    ['long', 'fe ff ff ff ff ff ff ff ff 01', '9223372036854775807'],
    ['long', 'ff ff ff ff ff ff ff ff ff 01', '-9223372036854775808'],
    ['float', 'cd cc cc 3d', '0.1'],
    // Java's `Float.MIN_VALUE`, and 2^-12, whose ninth digit is a tie.
    ['float', '01 00 00 00', '1.4e-45'],
    ['float', '00 00 80 39', '0.00024414062'],
    ['double', '00 00 00 00 00 00 f8 3f', '1.5'],
    ['double', '00 00 00 00 00 00 f0 7f', '"Infinity"'],
    ['string', '06 66 6f 6f', '"foo"'],
    [record('bytes'), '04 00 ff', '{"a":"\\u0000ÿ"}'],
    // Top-level bytes have no length prefix, as Confluent's serializers write them.
    ['bytes', '04 00 ff', '"\\u0004\\u0000ÿ"'],
    [{ type: 'fixed', name: 'F', size: 2 }, '41 42', '"AB"'],
    [{ type: 'enum', name: 'E', symbols: ['A', 'B'] }, '02', '"B"'],
    [{ type: 'array', items: 'long' }, '04 06 36 00', '[3,27]'],
    // A block that declares its size, followed by another block.
    [{ type: 'array', items: 'int' }, '03 04 02 04 02 06 00', '[1,2,3]'],
    [{ type: 'map', values: 'int' }, '02 02 61 02 00', '{"a":1}'],
    [['null', 'string'], '02 02 61', '{"string":"a"}'],
    [['null', 'string'], '00', 'null'],
    [record(['null', 'n.R']), '02 00', '{"a":{"n.R":{"a":null}}}'],
  ])('%j %s', (schema, bytes, json) => {
    expect(read(schema, bytes)).toBe(json);
  });

  it.each<[object | string, string, string]>([
    ['string', '06 66', 'the record ends too early'],
    ['int', '02 02', '1 trailing bytes'],
    ['string', '01', 'invalid length -1'],
    [['null', 'string'], '04', 'no such branch'],
    [{ type: 'array', items: 'null' }, 'fe ff ff ff 0f 00', 'more items than bytes'],
    // Sixty thousand nulls, twice.
    [
      { type: 'array', items: { type: 'array', items: 'null' } },
      '04 c0a907 00 c0a907 00 00',
      'more items than bytes',
    ],
    [record(['null', 'n.R']), '02'.repeat(200_000), 'the value is nested too deeply'],
  ])('%j rejects %.20s', (schema, bytes, reason) => {
    expect(() => read(schema, bytes)).toThrow(
      expect.objectContaining({
        name: 'InvalidRecordError',
        message: expect.stringContaining(reason),
      }),
    );
  });
});

describe('Protobuf', () => {
  const money = {
    name: 'money.proto',
    text: 'syntax = "proto3"; package m; message Money { int64 cents = 1; }',
  };
  const text = `syntax = "proto3"; package shop; import "money.proto"; import "google/protobuf/timestamp.proto";
    import "confluent/meta.proto";
    message Order {
      string id = 1; m.Money total = 2; google.protobuf.Timestamp at = 3; map<string, State> states = 4;
      message Line { int32 count = 1; }
    }
    message Other { bool is_other = 1; }
    enum State { NEW = 0; DONE = 1; }`;
  const read = (bytes: string): string =>
    openDataCodec('PROTOBUF', text, [money]).decode(hex(bytes));

  it('decodes to ProtoJSON, keeping the digits of large numbers', () => {
    const bytes =
      '00 0a 01 61 12 0a 08 ff ff ff ff ff ff ff ff 7f 1a 02 08 01 22 05 0a 01 78 10 01';
    expect(JSON.parse(read(bytes))).toEqual({
      id: 'a',
      total: { cents: '9223372036854775807' },
      at: '1970-01-01T00:00:01Z',
      states: { x: 'DONE' },
    });
  });

  it('selects the message by its indexes', () => {
    expect(read('02 02 08 01')).toBe('{"isOther":true}');
    expect(read('04 00 00 08 05')).toBe('{"count":5}');
    expect(() => read('02 08 08 01')).toThrow('the schema has no message at index 4');
    expect(() => read('')).toThrow('the Protobuf message indexes are missing or invalid');
    expect(() => read('fe ff ff 7f')).toThrow(
      'the Protobuf message indexes are missing or invalid',
    );
    expect(() => read('00 0a 05 61')).toThrow('not a valid shop.Order');
  });
});

it('JSON is validated and printed on one line', () => {
  const { decode: read } = openDataCodec('JSON', '{"type":"object"}', []);
  expect(read(Buffer.from('{ "a":\n 1.50 }'))).toBe('{"a":1.50}');
  expect(() => read(Buffer.from('{'))).toThrow('Invalid JSON');
});

it("reads the schema id from the record's prefix, or the GUID from a header", () => {
  expect(unframe(hex('00 00 00 01 02 61'), null)).toEqual({
    schemaId: 258,
    payload: Buffer.from('a'),
  });
  const guid = hex('01 00112233445566778899aabbccddeeff');
  expect(unframe(Buffer.from('a'), guid)).toEqual({
    schemaId: '00112233-4455-6677-8899-aabbccddeeff',
    payload: Buffer.from('a'),
  });
  // A Protobuf record has its message indexes in the header too.
  expect(unframe(hex('0801'), Buffer.concat([guid, hex('02 02')]))?.payload).toEqual(
    hex('0202 0801'),
  );
  expect(unframe(Buffer.from('plain text'), null)).toBeNull();
  expect(unframe(hex('00 00'), null)).toBeNull();
});
