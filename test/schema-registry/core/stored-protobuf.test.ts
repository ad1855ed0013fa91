/** Protobuf schemas that another printer wrote to `_schemas` still load and are found, even if protoc rejects them. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { openDataCodec } from '../../../src/schema/core/data/data-codec.ts';
import { guidOf } from '../../../src/schema/core/registry/schema-contents.ts';
import { serializeProtobufSchema } from '../../../src/schema/core/schema.ts';
import { testCompatibility } from '../../../src/schema-registry/core/compatibility.ts';
import { inFormat } from '../../../src/schema-registry/core/parsed-schemas.ts';
import {
  findRegistered,
  lookUpSchema,
  recordOf,
} from '../../../src/schema-registry/core/register.ts';
import { captureError, draft, TestRegistry } from './test-registry.ts';

type Stored = { name: string; registered: string; stored: string; normalized: string };

const PROTOBUF = { schemaType: 'PROTOBUF' } as const;
const fixture = new URL('../../fixtures/protoc/stored-by-f5cf254.jsonl', import.meta.url);
const CASES = readFileSync(fixture, 'utf8')
  .trim()
  .split('\n')
  .map((line): Stored => JSON.parse(line));
const named = (name: string): Stored => CASES.find((it) => it.name === name)!;

function registryWith(schema: string) {
  const registry = new TestRegistry();
  const contents = { ...PROTOBUF, schema, references: [], metadata: null, ruleSet: null };
  const place = { subject: 'a', version: 1, id: 7, guid: guidOf(contents) };
  const version = { ...contents, ...place, md5: null, isDeleted: false, timestampMs: null };
  registry.write(recordOf(version));
  const lookUp = (text: string, isNormalized = false): number | undefined => {
    const registration = { subject: 'a', draft: draft(text, PROTOBUF), isNormalized };
    return lookUpSchema(registry.state, registry.schemas, registration, false)?.id;
  };
  return { registry, version, lookUp };
}

describe('a schema that release f5cf254 stored', () => {
  it.each(CASES)(
    'finds, serializes and compares a legacy Protobuf schema: $name',
    ({ name, registered, stored, normalized }) => {
      const { registry, version, lookUp } = registryWith(stored);
      expect([lookUp(registered), lookUp(stored)]).toEqual([7, 7]);
      expect(registryWith(normalized).lookUp(registered, true)).toBe(7);
      expect(inFormat(registry.state, version, 'serialized').schema).toMatch(/^[\w+/]+=*$/);
      const again = registry.register('a', registered, PROTOBUF);
      expect(again.id).toBe(name === 'a descriptor with a tag' ? 8 : 7);
      const unrelated = 'syntax = "proto3"; package other;';
      expect(captureError(() => registry.register('a', unrelated, PROTOBUF))).toContain(
        'PACKAGE_CHANGED',
      );
    },
  );

  it('a legacy schema regains its lost tag when its descriptor is registered again', () => {
    const { registered, stored } = named('a descriptor with a tag');
    const { registry, lookUp } = registryWith(stored);
    expect(registry.register('a', registered, PROTOBUF).schema).toContain('{ tags: "PII" }');
    expect(lookUp(registered)).toBe(8);
  });

  it.each(['is read-only', 'has a later version'])(
    'a legacy schema keeps its id without the tag if the subject %s',
    (condition) => {
      const { registered, stored } = named('a descriptor with a tag');
      const { registry } = registryWith(stored);
      if (condition === 'is read-only') {
        registry.submit({ kind: 'setMode', subject: 'a', mode: 'READONLY', isForced: false });
      } else {
        registry.register('a', `${stored}message Later {}`, PROTOBUF);
        expect(registry.register('a', registered, PROTOBUF).id).toBe(7);
      }
      const request = { subject: 'a', draft: draft(registered, PROTOBUF), isNormalized: false };
      expect(findRegistered(registry.state, registry.schemas, request)?.id).toBe(7);
    },
  );

  it('a legacy schema passes a compatibility check although it is invalid as a new schema', () => {
    const { registered, stored } = named('a misspelled well-known type');
    const { state, schemas } = registryWith(stored).registry;
    const check = (subject: string) =>
      testCompatibility(state, schemas, subject, draft(registered, PROTOBUF), null, false);
    expect(check('a')).toEqual([]);
    expect(captureError(() => check('b'))).toMatch(/^42201 /);
  });

  it('reads data without the name of an enum value whose number was lost', () => {
    const { stored } = named('a negative hexadecimal enum value');
    const codec = openDataCodec('PROTOBUF', stored, []);
    expect(codec.decode(codec.encode('{"e":-1}'))).toBe('{"e":-1}');
    expect(() => codec.encode('{"e":"M"}')).toThrow(
      expect.objectContaining({ name: 'InvalidRecordError' }),
    );
    expect(captureError(() => new TestRegistry().register('a', stored, PROTOBUF))).toContain(
      '"NaN"',
    );
    const descriptor = Buffer.from(serializeProtobufSchema(stored, []), 'base64');
    expect(['Z', 'M'].map((name) => descriptor.includes(`\n\x01${name}`))).toEqual([true, false]);
  });

  it('an invalid legacy schema is rejected when it is registered as a new schema', () => {
    const { registered, stored } = named('a misspelled well-known type');
    const { registry } = registryWith(stored);
    expect(captureError(() => registry.register('b', registered, PROTOBUF))).toMatch(
      /^42201 .*"google.protobuf.TimeStamp" is not defined/,
    );
    expect(() => openDataCodec('PROTOBUF', stored, [])).toThrow(
      expect.objectContaining({
        name: 'InvalidSchemaError',
        message: expect.stringContaining('TimeStamp'),
      }),
    );
  });

  it('a legacy schema still encodes and decodes its data', () => {
    const codec = openDataCodec('PROTOBUF', named('built-in types without imports').stored, []);
    expect(codec.decode(codec.encode('{"at":"2026-01-01T00:00:00Z","n":"MAY"}'))).toBe(
      '{"at":"2026-01-01T00:00:00Z","n":"MAY"}',
    );
  });
});

it('finds a schema that was stored with an option over several lines', () => {
  const person = (meta: string): string =>
    `syntax = "proto3";\n\nmessage Person {\n  string ssn = 1 [(confluent.field_meta) = ${meta}];\n}\n`;
  const { registry, lookUp } = registryWith(person('{\n    tags: [\n      "PII"\n    ]\n  }'));
  expect(registry.register('a', person('{tags: ["PII"]}'), PROTOBUF).id).toBe(7);
  expect(lookUp(person('{tags: ["PUBLIC"]}'))).toBeUndefined();
});

it.each([
  '(confluent.field_meta).tags = "PII"',
  '(confluent.field_meta) = { tags: ["PII"] }',
  '(confluent.field_meta) = { params: [{ key: "scale", value: "2" }], tags: "PII" }',
])('finds a normalized schema by its descriptor: %s', (option) => {
  const text = `syntax = "proto3"; import "confluent/meta.proto"; message A { string a = 1 [${option}]; }`;
  const registry = new TestRegistry();
  const register = (schema: string): number => {
    const request = { subject: 'a', draft: draft(schema, PROTOBUF), isNormalized: true };
    return registry.submit({ kind: 'register', ...request }).version;
  };
  expect(register(text)).toBe(1);
  expect(register(serializeProtobufSchema(text, []))).toBe(1);
  expect(register(serializeProtobufSchema(text.replace('PII', 'PUBLIC'), []))).toBe(2);
});
