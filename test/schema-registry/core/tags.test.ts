/** Inline tags: changed by a registration or by the tags API, and propagated to the next version. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { SchemaVersion } from '../../../src/schema/core/registry/entities.ts';
import { readTagRequest } from '../../../src/schema-registry/core/read-requests.ts';
import { tagsOfVersion } from '../../../src/schema-registry/core/tags.ts';
import { captureError, record, TestRegistry } from './test-registry.ts';

let registry: TestRegistry;

beforeEach(() => {
  registry = new TestRegistry();
});

afterEach(() => registry.checkLog());

function tagged(entityPath: string, entityType = 'sr_field', tags = ['PII']): object[] {
  return [{ schemaEntity: { entityPath, entityType }, tags }];
}

function changeTags(body: object): SchemaVersion {
  return registry.submit({
    kind: 'tag',
    subject: 'a',
    version: 'latest',
    request: readTagRequest(body),
  });
}

function tagsOf(version: SchemaVersion): string[] {
  return tagsOfVersion(registry.state, version).map(
    (it) => `${it.entityType} ${it.entityPath} ${it.tags}`,
  );
}

const CARD = record('Card', { name: 'number', type: 'string' });
const AVRO_ORDER = record('shop.Order', {
  name: 'cards',
  type: ['null', { type: 'array', items: CARD }],
});
const JSON_CARD = { type: 'object', properties: { number: { type: 'string' } } };
const JSON_ORDER = {
  type: 'object',
  properties: {
    'a.b': { type: 'string' },
    cards: { type: 'array', items: JSON_CARD },
    backup: { oneOf: [JSON_CARD, { type: 'null' }] },
  },
  definitions: { Card: JSON_CARD },
};
const PROTOBUF_ORDER =
  'syntax = "proto3"; package shop; message Order { message Card { string number = 1; } } enum State { NEW = 0; DONE = 1; }';

describe.each([
  ['PROTOBUF', PROTOBUF_ORDER, 'sr_record', 'Order'],
  ['PROTOBUF', PROTOBUF_ORDER, 'sr_field', 'Order.Card.number'],
  ['AVRO', AVRO_ORDER, 'sr_record', 'shop.Order'],
  ['AVRO', AVRO_ORDER, 'sr_field', 'shop.Card.number'],
  ['JSON', JSON_ORDER, 'sr_record', 'object'],
  ['JSON', JSON_ORDER, 'sr_field', 'object.a.b'],
  ['JSON', JSON_ORDER, 'sr_field', 'object.cards.array.object.number'],
  ['JSON', JSON_ORDER, 'sr_field', 'object.backup.oneof.1.object.number'],
  ['JSON', JSON_ORDER, 'sr_record', 'object.definitions.Card.object'],
])('%s', (schemaType, schema, entityType, path) => {
  it(`adds, propagates and removes a tag of ${entityType} ${path}`, () => {
    const first = registry.register('a', schema, { schemaType });
    const second = changeTags({ newVersion: 2, tagsToAdd: tagged(path, entityType) });
    expect(second).toMatchObject({
      version: 2,
      metadata: { properties: { 'confluent:version': '2' } },
    });
    expect(tagsOf(second)).toEqual([`${entityType} ${path} PII`]);
    const propagated = registry.register('a', schema, { schemaType, propagateSchemaTags: true });
    expect(propagated.schema).toBe(second.schema);
    const third = changeTags({ tagsToRemove: tagged(path, entityType) });
    expect(third.version).toBe(3);
    expect(tagsOf(third)).toEqual([]);
    expect(third.schema).toContain(first.schema.slice(-20));
  });
});

it('writes tags where Confluent serializers read them', () => {
  const { schema } = registry.register('a', CARD, { schemaTagsToAdd: tagged('Card.number') });
  expect(JSON.parse(schema).fields).toEqual([
    { name: 'number', type: 'string', 'confluent:tags': ['PII'] },
  ]);
});

it("accepts Confluent's other spellings of a path", () => {
  const avro = registry.register('a', CARD, { schemaTagsToAdd: tagged('.Card.number') });
  expect(tagsOf(avro)).toEqual(['sr_field Card.number PII']);
  const schemaTagsToAdd = tagged('anyof.1.object.number');
  const nullable = { ...JSON_CARD, type: ['null', 'object'] };
  const json = registry.register('b', nullable, { schemaType: 'JSON', schemaTagsToAdd });
  expect(tagsOf(json)).toEqual(['sr_field object.number PII']);
});

it('merges and removes rules', () => {
  const rule = (name: string): object => ({ name, type: 'CEL', mode: 'WRITE' });
  registry.register('a', CARD, { ruleSet: { domainRules: [rule('one'), rule('two')] } });
  const { ruleSet } = changeTags({
    rulesToMerge: { domainRules: [rule('three')] },
    rulesToRemove: ['one'],
  });
  expect(ruleSet?.domainRules?.map(({ name }) => name)).toEqual(['two', 'three']);
  expect(changeTags({ rulesToRemove: ['two', 'three'] }).ruleSet).toEqual({});
});

it('rejects an unknown path, a stale version number, and conflicting rule fields', () => {
  expect(captureError(() => changeTags({}))).toMatch(/^40401 /);
  registry.register('a', CARD);
  expect(captureError(() => changeTags({ tagsToAdd: tagged('Card.pin') }))).toBe(
    "42201 No matching path 'Card.pin' found in the schema",
  );
  expect(captureError(() => changeTags({ newVersion: 1 }))).toMatch(
    /^42201 Version is not one more/,
  );
  expect(captureError(() => changeTags({ ruleSet: {}, rulesToRemove: ['x'] }))).toMatch(/^42210 /);
});
