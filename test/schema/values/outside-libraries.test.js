// The codecs write the bytes and read the values that avsc and protobufjs do, for random values of random schemas.
import { createRequire } from 'node:module';
import avsc from 'avsc';
import protobuf from 'protobufjs';
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { openDataCodec } from '../../../src/schema/core/data/data-codec.ts';
import { NATURAL } from '../../../src/schema/core/data/view.ts';
import { seedsOf } from '../../support/seeds.ts';
import { comparable, fromJsonText, randomCase, toJavaScript, toJsonText } from './random-values.js';

const require = createRequire(import.meta.url);
const protoJson = require('protobufjs/ext/protojson');
const SEEDS = seedsOf(10, 100);
const hex = (bytes) => Buffer.from(bytes).toString('hex');

/** avsc's longs as `bigint`s. */
const LONG = avsc.types.LongType.__with({
  fromBuffer: (bytes) => bytes.readBigInt64LE(),
  toBuffer: (value) => Buffer.from(BigInt64Array.of(value).buffer),
  fromJSON: BigInt,
  toJSON: String,
  isValid: (value) => typeof value === 'bigint',
  compare: (a, b) => Number(a > b) - Number(a < b),
});

function avscType(schema) {
  const typeHook = (it) => (it === 'long' || it.type === 'long' ? LONG : undefined);
  return avsc.Type.forSchema(JSON.parse(schema), { wrapUnions: true, typeHook });
}

function protobufType(schema, name) {
  const { root, imports = [] } = protobuf.parse(schema);
  for (const file of imports) root.addJSON(protobuf.common.get(file).nested);
  return root.resolveAll().lookupType(name);
}

/** Spells JSON as other programs do: with spaces, and with escapes for all that is not ASCII. */
function respelled(json) {
  const escaped = (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return json
    .replace(/"(?:[^"\\]|\\.)*"|[,:[\]{}]/g, (it) => (it.length === 1 ? ` ${it}\n` : it))
    .replace(/[\u0080-\uffff]/g, escaped);
}

/** Returns the bytes for a value as text, as respelled text with reversed fields, and as a JavaScript value. */
function encodings(codec, value) {
  const reversed = Object.fromEntries(Object.entries(value).reverse());
  return [
    codec.encode(toJsonText(value), NATURAL),
    codec.encode(Buffer.from(respelled(toJsonText(reversed))), NATURAL),
    codec.encodeValue(toJavaScript(value), NATURAL),
  ];
}

const quotingBigInts = (value) =>
  JSON.stringify(value, (_, it) => (typeof it === 'bigint' ? String(it) : it));

describe('Avro', () => {
  it.each(SEEDS)('has the bytes and values of avsc (SEED=%i)', (seed) => {
    const { schema, samples } = randomCase('AVRO', new Prng(seed), 10);
    const [codec, type] = [openDataCodec('AVRO', schema, []), avscType(schema)];
    for (const { natural, encoded } of samples) {
      const bytes = type.toBuffer(type.fromString(quotingBigInts(toJavaScript(encoded))));
      for (const ours of [codec.encode(toJsonText(encoded)), ...encodings(codec, natural)])
        expect(hex(ours)).toBe(hex(bytes));
      const theirs = fromJsonText(type.toString(type.fromBuffer(bytes)));
      expect(comparable(fromJsonText(codec.decode(bytes)))).toEqual(comparable(theirs));
      expect(comparable(fromJsonText(codec.decode(bytes, NATURAL)))).toEqual(comparable(natural));
      expect(comparable(codec.decodeValue(bytes, NATURAL, codec))).toEqual(comparable(natural));
    }
  });

  it('keeps awkward names and defaults as data', () => {
    const text = '"\\${`é\u2028\n';
    const fields = [
      { name: '__proto__', type: { type: 'map', values: 'int' } },
      { name: 'constructor', type: 'string', default: text },
      { name: 'toJSON', type: { type: 'enum', name: 'E', symbols: ['toString', '__proto__'] } },
    ];
    const codec = openDataCodec('AVRO', JSON.stringify({ type: 'record', name: 'R', fields }), []);
    const map = `{"2":1,"1":2,"__proto__":3,${JSON.stringify(text)}:4}`;
    const bytes = codec.encode(`{"toJSON":"__proto__","__proto__":${map}}`, NATURAL);
    const json = `{"__proto__":${map},"constructor":${JSON.stringify(text)},"toJSON":"__proto__"}`;
    expect(codec.decode(bytes)).toBe(json);
    const value = codec.decodeValue(bytes, NATURAL, codec);
    expect(JSON.stringify(value)).toBe(JSON.stringify(JSON.parse(json)));
    expect(JSON.parse(codec.decode(codec.encodeValue(value, NATURAL)))).toEqual(JSON.parse(json));
  });

  it.each(SEEDS)('reads and prints JSON as JavaScript does (SEED=%i)', (seed) => {
    const random = new Prng(seed);
    const values = ['string', 'double'];
    const schema = JSON.stringify({ type: 'map', values: { type: 'array', items: values } });
    const [codec, type] = [
      openDataCodec('AVRO', schema, []),
      avsc.parse(schema, { wrapUnions: false }),
    ];
    const pieces = [
      ...'"\\,:[]{}-.e0 \tu',
      '\\u00e9',
      '\\ud83d',
      '\\ude00',
      '\\n',
      'é',
      '😀',
      '"kk0"',
      '9',
    ];
    const number = () => (random.below(2 ** 31) - 2 ** 30) / 10 ** random.below(25);
    const text = () =>
      random.bytes(random.below(100)).toString(random.chance(0.5) ? 'latin1' : 'utf8');
    for (let round = 0; round < 200; round++) {
      // One edit cannot turn these keys into integers, which JavaScript would move to the front. The codec keeps their order.
      const json = [
        ...JSON.stringify({ kk0: [number(), text()], kk1: [], [`kk${text()}`]: [number()] }),
      ];
      json.splice(random.below(json.length), random.below(2), pieces[random.below(pieces.length)]);
      const attempt = (encode) => {
        try {
          return hex(encode(json.join('')));
        } catch {
          return null;
        }
      };
      const checked = (name, it) => {
        const isExact = typeof it === 'number' ? Number.isFinite(it) : String(it).isWellFormed();
        if (!name.isWellFormed() || !isExact) throw new Error('Avro cannot hold the value');
        return it;
      };
      const bytes = attempt((it) => type.toBuffer(JSON.parse(it, checked)));
      expect(
        attempt((it) => codec.encode(it, NATURAL)),
        json.join(''),
      ).toBe(bytes);
      if (bytes === null) continue;
      const printed = codec.decode(Buffer.from(bytes, 'hex'));
      const unwrapped = JSON.parse(printed, (_, it) => it.string ?? it.double ?? it);
      expect(unwrapped).toEqual(JSON.parse(json.join('')));
    }
  });

  it('replaces malformed UTF-8 as Node does', () => {
    const codec = openDataCodec('AVRO', '"string"', []);
    const random = new Prng(1);
    const edges = Buffer.from(
      '0a 7f 80 8f 90 9f a0 bf c1 c2 df e0 e1 ed ef f0 f1 f4 f5'.replaceAll(' ', ''),
      'hex',
    );
    const differing = Array.from({ length: 20_000 }, () =>
      random.bytes(1 + random.below(4)).map((it) => edges[it % edges.length]),
    ).filter((bytes) => {
      const json = codec.decodeToUtf8(Buffer.of(2 * bytes.length, ...bytes), NATURAL);
      return !json.equals(Buffer.from(JSON.stringify(bytes.toString())));
    });
    expect(differing.map(hex)).toEqual([]);
  });

  it('lets a toJSON method encode while it is being encoded', () => {
    const codec = openDataCodec('AVRO', '{"type":"array","items":"string"}', []);
    const inner = { toJSON: () => hex(codec.encodeValue(['x'], NATURAL)) };
    expect(codec.decode(codec.encodeValue(['a', inner, 'b'], NATURAL))).toBe(
      '["a","02027800","b"]',
    );
  });
});

describe('Protobuf', () => {
  const message = (bytes) => Buffer.concat([Buffer.of(0), bytes]);
  /** protobufjs omits the fields that are zero or empty, so its own reading of the JSON is compared. */
  const expectSameValue = (type, json, bytes) =>
    expect(protoJson.toJson(type, protoJson.fromJsonString(type, json))).toEqual(
      protoJson.toJson(type, type.decode(bytes)),
    );

  it.each(SEEDS)('has the bytes and values of protobufjs (SEED=%i)', (seed) => {
    const { schema, samples } = randomCase('PROTOBUF', new Prng(seed), 10);
    const codec = openDataCodec('PROTOBUF', schema, []);
    const type = protobufType(schema, codec.recordName);
    let previous = Buffer.alloc(0);
    for (const { natural } of samples) {
      const theirs = protoJson.fromJsonString(type, quotingBigInts(toJavaScript(natural)));
      const bytes = type.encode(theirs).finish();
      for (const ours of encodings(codec, natural)) expect(hex(ours)).toBe(hex(message(bytes)));
      expect(comparable(JSON.parse(codec.decode(message(bytes))))).toEqual(comparable(natural));
      // Two messages in a row are one message with repeated and unordered fields.
      const merged = Buffer.concat([previous, bytes]);
      expectSameValue(type, codec.decode(message(merged)), merged);
      previous = bytes;
    }
  });

  const schema = `syntax = "proto2";
    import "google/protobuf/any.proto"; import "google/protobuf/struct.proto";
    message M {
      required int32 id = 1;
      optional E kind = 2;
      repeated sint32 loose = 3;
      repeated sfixed32 dense = 4 [packed = true];
      repeated group Part = 5 { optional string text = 1; }
      oneof choice { M inner = 6; string name = 7; }
      map<int64, E> by_id = 8;
      map<bool, M> by_flag = 9;
      optional google.protobuf.Any any = 10;
      optional google.protobuf.Value free = 11;
      optional double zero = 536870911;
      extensions 100 to 199;
    }
    enum E { A = 1; B = -2; }
    extend M { optional string extra = 100; }`;
  const codec = openDataCodec('PROTOBUF', schema, []);
  const type = protobufType(schema, 'M');

  it.each([
    '"kind":"B","loose":[-1,0],"dense":[-1,0]',
    `"part":[{},{"text":"${'é'.repeat(9000)}"}],"inner":{"id":1,"name":"${'x'.repeat(130)}"}`,
    '"byId":{"-9223372036854775808":"A"},"byFlag":{"true":{"id":2}}',
    '"any":{"id":3,"@type":"type.googleapis.com/M"}',
    '"free":{"a":[null,true,1.5,"x",{}]}',
    '"zero":-0',
    '"[extra]":"x"',
  ])('has the bytes of protobufjs for the other kinds of fields (%#)', (members) => {
    const json = `{"id":0,${members}}`;
    const bytes = message(type.encode(protoJson.fromJsonString(type, json)).finish());
    expect(hex(codec.encode(json))).toBe(hex(bytes));
    expect(JSON.parse(codec.decode(bytes))).toMatchObject(JSON.parse(json));
  });

  it.each([
    ['either form of a repeated number', '0800 1a020102 1803 2501000000'],
    ['the last field of a oneof', '0800 32020801 3a0178 32020802'],
    ['unknown fields and groups', 'a00101 0800 ab01 0801 ac01 b201017a'],
    ['a number that a closed enum lacks', '0800 1001 1005'],
    ['entries that lack a part or repeat a key', '0800 42021001 420408001001'],
  ])('reads %s as protobufjs does', (_, text) => {
    const bytes = Buffer.from(text.replaceAll(' ', ''), 'hex');
    expectSameValue(type, codec.decode(message(bytes)), bytes);
  });

  it.each([
    ['{}', 'id is missing'],
    ['{"id":1,"inner":{"id":1,"part":[{"text":5}]}}', 'inner.part[0].text: expected a string'],
    ['{"id":1,"byFlag":{"true":{"id":1,"x":1}}}', 'byFlag.true: not a valid M: key "x" is unknown'],
    ['{"id":1,"name":"","inner":{"id":1}}', 'name and inner are in the same oneof'],
    ['{"id":1,"by_id":{},"byId":{}}', 'byId is set twice'],
    ['{"id":1,"byId":{"1":"A","01":"A"}}', 'byId.01 is set twice'],
    ['{"id":1,"kind":0}', 'kind: expected one of A, B, found 0'],
    [`${'{"id":1,"inner":'.repeat(101)}null${'}'.repeat(101)}`, 'more than 100 messages deep'],
  ])('refuses invalid input with its path (%#)', (json, error) => {
    expect(() => codec.encode(json)).toThrow(error);
  });

  it.each([
    ['1001', 'the required field id is missing'],
    ['0d01000000', 'the field id has the wire type 5'],
    ['0800 3201 08 0801', 'a message ends too early'],
    ['0800 220101 1a020102', 'a packed field ends too early'],
    [`0800 ${'2b'.repeat(200)}`, 'it is nested more than 100 messages deep'],
  ])('refuses invalid bytes (%#)', (text, error) => {
    const bytes = message(Buffer.from(text.replaceAll(' ', ''), 'hex'));
    expect(() => codec.decode(bytes)).toThrow(`not a valid M: ${error}`);
  });

  it.each(['00 0a01ff', '00 12030a01ff'])('refuses the malformed UTF-8 in %s', (text) => {
    const fields = 'string a = 1; map<string, int32> b = 2;';
    const strict = openDataCodec('PROTOBUF', `syntax = "proto3"; message S { ${fields} }`, []);
    expect(() => strict.decode(Buffer.from(text.replace(' ', ''), 'hex'))).toThrow(
      'not valid UTF-8',
    );
    const json = '{"a":"\ufffd","b":{"\ufffd":0}}';
    expect(strict.decode(strict.encode(json))).toBe(json);
  });

  it('reads the value of another version only if its fields have kept their wire types', () => {
    const versionOf = (fields) =>
      openDataCodec('PROTOBUF', `syntax = "proto3"; message V { ${fields} }`, []);
    const reader = versionOf('int64 a = 1; double b = 2;');
    const read = (fields, value) => {
      const writer = versionOf(fields);
      return reader.decodeValue(writer.encodeValue(value, NATURAL), NATURAL, writer);
    };
    const value = { a: 1, b: -0, c: 'x' };
    expect(read('int32 a = 1; double b = 2; string c = 3;', value)).toEqual({ a: '1', b: -0 });
    expect(() => read('string a = 1;', { a: 'hi' })).toThrow('the field a has the wire type 2');
  });

  describe('bytes', () => {
    const raw = openDataCodec('PROTOBUF', 'syntax = "proto3"; message R { bytes a = 1; }', []);

    it.each(['h', 'hello', 'hell o', 'hello===', 'h=QQ=='])(
      'refuses %s, in which a character would be lost',
      (a) => expect(() => raw.encodeValue({ a }, NATURAL)).toThrow('a: expected base64'),
    );

    it.each([
      ['', ''],
      ['QQ', 'QQ=='],
      ['QUJD\nQQ==\n', 'QUJDQQ=='],
      ['-_8', '+/8='],
      ['QQ==Qg==', 'QUI='],
    ])('takes %j', (a, standard) => {
      expect(raw.decode(raw.encodeValue({ a }, NATURAL))).toBe(`{"a":"${standard}"}`);
    });
  });

  it('keeps awkward names as data', () => {
    const fields = String.raw`int32 a = 1 [json_name = "__proto__"]; map<string, int32> b = 2 [json_name = "\"é\\"];`;
    const odd = openDataCodec('PROTOBUF', `syntax = "proto3"; message Odd { ${fields} }`, []);
    const json = String.raw`{"__proto__":1,"\"é\\":{"__proto__":2,"constructor":3}}`;
    expect(odd.decode(odd.encode(json))).toBe(json);
    expect(JSON.stringify(odd.decodeValue(odd.encode(json), NATURAL, odd))).toBe(json);
    expect(odd.decode(odd.encodeValue(JSON.parse(json), NATURAL))).toBe(json);
  });
});
