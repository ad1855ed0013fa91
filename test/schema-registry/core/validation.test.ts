/** The config fields that decide which schemas are accepted, and lookups by resolved text. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { testCompatibility } from '../../../src/schema-registry/core/compatibility.ts';
import {
  findUnknownFields,
  readConfigUpdate,
  readDraft,
} from '../../../src/schema-registry/core/read-requests.ts';
import { lookUpSchema } from '../../../src/schema-registry/core/register.ts';
import { captureError, draft, record, TestRegistry } from './test-registry.ts';

let registry: TestRegistry;

beforeEach(() => {
  registry = new TestRegistry();
});

afterEach(() => registry.checkLog());

function configure(body: object): void {
  registry.submit({ kind: 'setConfig', subject: 'a', config: readConfigUpdate(body) });
}

function check(schema: object, more: object = {}): string[] {
  return testCompatibility(registry.state, registry.schemas, 'a', draft(schema, more), null, false);
}

describe('validateNewSchemas', () => {
  it.each([
    [
      record('R', { name: 'note', type: 'string', default: null }),
      'Invalid default for field note',
    ],
    [{ ...record('R'), namespace: 'db-1.orders' }, 'Namespace part "db-1" is invalid'],
    [record('R', { name: 'f', type: record('db.1st.Inner') }), 'Namespace part "1st" is invalid'],
  ])('validateNewSchemas determines whether %j is accepted', (schema, reason) => {
    expect(captureError(() => registry.register('a', schema))).toContain(
      `42201 Invalid schema of type AVRO, details: ${reason}`,
    );
    expect(captureError(() => check(schema))).toContain(reason);
    configure({ validateNewSchemas: false });
    expect(check(schema)).toEqual([]);
    expect(registry.register('a', schema)).toMatchObject({ version: 1, id: 1 });
    expect(captureError(() => registry.register('b', schema))).toContain(reason);
    // A producer can still register the stored schema at startup.
    configure({ validateNewSchemas: true });
    expect(registry.register('a', schema)).toMatchObject({ version: 1, id: 1 });
  });

  it('does not validate a schema that a new one references', () => {
    configure({ validateNewSchemas: false });
    registry.register('a', record('db-1.Item'));
    const references = [{ name: 'db-1.Item', subject: 'a', version: 1 }];
    const order = record('Order', { name: 'item', type: 'db-1.Item' });
    expect(registry.register('b', order, { references })).toMatchObject({ version: 1 });
  });
});

describe('an Avro schema with references', () => {
  const item = record('shop.Item', { name: 'sku', type: 'string' });
  const references = [{ name: 'shop.Item', subject: 'item', version: 1 }];
  const orderOf = (type: unknown): object => record('shop.Order', { name: 'item', type });
  const lookUp = (schema: object, more: object = {}) => {
    const registration = { subject: 'a', draft: draft(schema, more), isNormalized: false };
    return lookUpSchema(registry.state, registry.schemas, registration, false);
  };

  beforeEach(() => {
    registry.register('item', item);
    registry.register('a', orderOf('shop.Item'), { references });
  });

  it('finds an Avro schema with references by its resolved text, and creates no new version', () => {
    expect(lookUp(orderOf(item))).toMatchObject({ version: 1, id: 2, references });
    expect(registry.register('a', orderOf(item))).toMatchObject({ version: 1, id: 2 });
  });

  it('does not find an Avro schema with references by another definition, or with other metadata', () => {
    expect(lookUp(orderOf(record('shop.Item')))).toBeNull();
    expect(lookUp(orderOf(item), { metadata: { properties: { owner: 'x' } } })).toBeNull();
  });
});

describe('compatibilityPolicy', () => {
  const JSON_TYPE = { schemaType: 'JSON' };
  const object = (names: string[], required: string[] = []): object => {
    const properties = Object.fromEntries(names.map((name) => [name, { type: 'string' }]));
    return { type: 'object', properties, required };
  };

  it('an open object may gain an optional property only with compatibilityPolicy=LENIENT', () => {
    registry.register('a', object(['id']), JSON_TYPE);
    configure({ compatibility: 'FULL', compatibilityPolicy: 'STRICT' });
    expect(check(object(['id', 'note']), JSON_TYPE)[0]).toContain(
      'OPTIONAL_PROPERTY_ADDED_TO_OPEN',
    );
    configure({ compatibilityPolicy: 'lenient' });
    expect(check(object(['id', 'note']), JSON_TYPE)).toEqual([]);
    expect(check(object([]), JSON_TYPE)).toEqual([]);
    expect(check(object(['id', 'note'], ['note']), JSON_TYPE)[0]).toContain(
      'REQUIRED_PROPERTY_ADDED',
    );
    expect(check({ properties: { id: { type: 'number' } } }, JSON_TYPE)[0]).toContain(
      'TYPE_CHANGED',
    );
  });

  it('compatibilityPolicy applies within the alternatives of a oneOf', () => {
    const nullable = (schema: object): object => ({ oneOf: [{ type: 'null' }, schema] });
    registry.register('a', nullable(object(['id'])), JSON_TYPE);
    configure({ compatibilityPolicy: 'LENIENT' });
    expect(check(nullable(object(['id', 'note'])), JSON_TYPE)).toEqual([]);
  });
});

describe.each([
  ['AVRO', (name: string) => record('R', { name, type: 'string', default: '' })],
  ['JSON', (name: string) => ({ type: 'object', properties: { [name]: true } })],
])('validateFields for %s', (schemaType, schemaWith) => {
  const reserving = (names: string): object => {
    return { schemaType, metadata: { properties: { 'confluent:reserved': names } } };
  };

  it('rejects a field with a reserved name, and the removal of a reserved name', () => {
    registry.register('a', schemaWith('id'), reserving('old, ssn'));
    configure({ validateFields: true, compatibility: 'NONE' });
    const why = captureError(() => registry.register('a', schemaWith('ssn'), { schemaType }));
    expect(why).toMatch(/^409 .*conflicts with the reserved field ssn.*validateFields: 'true'/);
    expect(check(schemaWith('ssn'), { schemaType })[0]).toContain('reserved field ssn');
    expect(check(schemaWith('id'), reserving('ssn'))[0]).toContain('reserved field old removed');
    configure({ validateFields: false });
    expect(registry.register('a', schemaWith('ssn'), { schemaType })).toMatchObject({ version: 2 });
  });
});

describe('a request field without effect', () => {
  it.each([
    [{ validateRules: true }, '422 validateRules is not supported: clients evaluate the rules'],
    [
      { compatibilityPolicy: 'loose' },
      '42203 Invalid compatibility policy. Valid values are strict and lenient',
    ],
  ])('rejects a request field that has no effect: %j', (body, expected) => {
    expect(captureError(() => readConfigUpdate(body))).toBe(expected);
  });

  it('ignores an unknown field, and reports it with the nearest known name', () => {
    const body = {
      compatability: 'NONE',
      defaultRuleSet: { domainRules: [{ name: 'r', when: 1 }] },
    };
    expect(readConfigUpdate({ compatability: 'NONE' })).toEqual({});
    expect([...findUnknownFields('config', body)]).toEqual([
      '"compatability"; did you mean compatibility?',
      '"defaultRuleSet.domainRules.when"',
    ]);
  });

  it('does not report a field that is null, or was copied from a response', () => {
    const copied = { schema: '"int"', subject: 'a', guid: 'x', ts: 1, deleted: false, type: null };
    expect([...findUnknownFields('draft', copied)]).toEqual([]);
    expect(readDraft(copied)).toMatchObject({ schema: '"int"' });
    expect(readConfigUpdate({ compatibilityLevel: 'full' })).toEqual({
      compatibilityLevel: 'FULL',
    });
  });
});

describe('the request bodies of released clients', () => {
  const rule = { name: 'r', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true' };
  const javaRuleSet = { domainRules: [{ ...rule, disabled: false }], empty: false };
  const unsetInRule = { doc: null, tags: null, params: null, onSuccess: null, onFailure: null };

  it.each([
    ['Java', { ruleSet: javaRuleSet }],
    [
      '.NET',
      {
        references: [],
        schemaType: 'AVRO',
        metadata: { tags: null, properties: null, sensitive: null },
        ruleSet: { migrationRules: null, domainRules: [{ ...rule, ...unsetInRule }] },
      },
    ],
    ['Python and Go', { ruleSet: { domainRules: [rule], encodingRules: [], enableAt: 'ALL' } }],
    ['franz-go', { ruleSet: { domainRules: [{ ...rule, tags: null }] } }],
    [
      'JavaScript, copying an entry of /schemas',
      { ruleSet: javaRuleSet, subject: 'b', guid: 'x', ts: 1, aliases: [], associations: [] },
    ],
  ])("registers a schema from a released client's request body: %s", (_, fields) => {
    const { ruleSet } = new TestRegistry().register('a', '"int"', fields);
    expect(ruleSet?.domainRules).toEqual([{ ...rule, disabled: false }]);
    expect(ruleSet).not.toHaveProperty('empty');
  });

  it("updates a config from a released client's request body, and stores its fields", () => {
    const registry = new TestRegistry();
    const body = { aliasForDeks: 'b', validateRules: false, defaultRuleSet: javaRuleSet };
    registry.submit({ kind: 'setConfig', subject: 'a', config: readConfigUpdate(body) });
    expect(registry.state.configBySubject.get('a')).toMatchObject({
      aliasForDeks: 'b',
      defaultRuleSet: { domainRules: [rule] },
    });
  });
});
