/** Every sample value must be accepted when it is produced with its schema. */
import { expect, it } from 'vitest';
import { encodeBySubject } from '../../src/console/schemas/encode.ts';
import { textMatching } from '../../src/console/schemas/pattern-sample.ts';
import { sampleOfSubject } from '../../src/console/schemas/subjects.ts';
import { readRecord } from '../../src/schema/core/registry/registry-record.ts';
import { newRegistryState, replay } from '../../src/schema/core/registry/registry-state.ts';

function sampleOf(schemaType: string, schema: object | string): unknown {
  const state = newRegistryState();
  const key = { keytype: 'SCHEMA', subject: 's', version: 1 };
  const value = {
    id: 1,
    schemaType,
    schema: typeof schema === 'string' ? schema : JSON.stringify(schema),
  };
  replay(state, readRecord(JSON.stringify(key), JSON.stringify(value), 0)!);
  const { json } = sampleOfSubject(state, 's');
  encodeBySubject(state, 's', null, json);
  return JSON.parse(json);
}

it('builds an Avro sample with logical types, unions and a recursive field', () => {
  const types = {
    price: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 },
    at: { type: 'long', logicalType: 'timestamp-millis' },
    local: { type: 'long', logicalType: 'local-timestamp-micros' },
    day: { type: 'int', logicalType: 'date' },
    time: { type: 'int', logicalType: 'time-millis' },
    id: { type: 'string', logicalType: 'uuid' },
    hash: { type: 'fixed', name: 'Hash', size: 3 },
    state: { type: 'enum', name: 'State', symbols: ['NEW', 'PAID'] },
    note: ['null', 'string'],
    either: ['int', 'long'],
    tags: { type: 'map', values: { type: 'array', items: 'boolean' } },
    parent: ['null', 'Order'],
    children: { type: 'array', items: 'Order' },
  };
  const fields = Object.entries(types).map(([name, type]) => ({ name, type }));
  expect(sampleOf('AVRO', { type: 'record', name: 'Order', fields })).toMatchObject({
    at: '2026-01-31T12:00:00Z',
    state: 'NEW',
    note: 'text',
    either: { int: 0 },
    tags: { key: [false] },
    parent: null,
    children: [],
  });
});

it('builds a JSON Schema sample from examples, formats, bounds and references', () => {
  const properties = {
    sku: { type: 'string', examples: ['A-7'] },
    count: { type: 'integer', minimum: 1 },
    email: { type: ['null', 'string'], format: 'email' },
    lines: { type: 'array', items: { $ref: '#/definitions/line' } },
    parent: { $ref: '#' },
  };
  const definitions = {
    line: { oneOf: [{ type: 'null' }, { properties: { kind: { enum: ['a', 'b'] } } }] },
  };
  expect(sampleOf('JSON', { type: 'object', properties, definitions })).toEqual({
    sku: 'A-7',
    count: 1,
    email: 'ada@example.com',
    lines: [{ kind: 'a' }],
  });
});

it('builds a JSON Schema sample that matches its patterns, and gives up a huge one', () => {
  const patterns = ['^[A-Z]{3}-\\d+$', '^(eu|us)-[^-]+\\.json$'];
  const samples = patterns.map((pattern) => sampleOf('JSON', { type: 'string', pattern }));
  expect(samples[0]).toBe('AAA-0');
  expect(samples[1]).toMatch(new RegExp(patterns[1]!));
  expect(['((a{999}){999}){999}', '('].map(textMatching)).toEqual([null, null]);
});

it('builds a Protobuf sample with one field of a oneof, maps and well-known types', () => {
  const schema = `syntax = "proto3";
    import "google/protobuf/timestamp.proto"; import "google/protobuf/any.proto";
    message Order {
      enum State { NEW = 0; }
      int64 order_id = 1; State state = 2; repeated bytes parts = 3; map<int32, string> names = 4;
      oneof payment { string card = 5; string iban = 6; }
      google.protobuf.Timestamp at = 7; google.protobuf.Any extra = 8; Order parent = 9;
    }`;
  expect(sampleOf('PROTOBUF', schema)).toEqual({
    orderId: 0,
    state: 'NEW',
    parts: ['text'],
    names: { 0: 'text' },
    card: 'text',
    at: '2026-01-31T12:00:00Z',
  });
});
