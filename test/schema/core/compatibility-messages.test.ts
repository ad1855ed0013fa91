/** The explanations of a registry's compatibility messages. */
import { expect, it } from 'vitest';
import {
  explainMessages,
  explainRefusal,
  parseRefusal,
} from '../../../src/schema/core/compatibility-messages.ts';
import { incompatibleSchema } from '../../../src/schema/core/registry/registry-error.ts';
import {
  checkCompatibility,
  parseSchema,
  type SchemaType,
} from '../../../src/schema/core/schema.ts';

type Schema = string | object;

function explain(
  type: SchemaType,
  before: Schema,
  after: Schema,
  level: 'BACKWARD' | 'FULL' = 'BACKWARD',
): string[] {
  const parse = (it: Schema) =>
    parseSchema(type, typeof it === 'string' ? it : JSON.stringify(it), []);
  const [old, next] = [parse(before), parse(after)];
  return explainMessages(checkCompatibility(level, next, [old]), { old, next });
}

const record = (name: string, fields: object) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});
const order = (a: unknown) => record('Order', { a });
const colors = (...symbols: string[]) => ({ type: 'enum', name: 'Color', symbols });
const fixed = (size: number) => ({ type: 'fixed', name: 'Id', size });

it.each<[unknown, unknown, string]>([
  [
    ['null', 'string'],
    'string',
    'Order.a: the new schema cannot read null as string (TYPE_MISMATCH)',
  ],
  [
    ['null', 'int'],
    ['null', 'bytes'],
    'Order.a: the new schema cannot read int as [null, bytes] (MISSING_UNION_BRANCH)',
  ],
  [
    ['null', { type: 'array', items: 'long' }],
    ['null', { type: 'array', items: 'int' }],
    'Order.a: the new schema cannot read long as int',
  ],
  [
    ['null', record('Line', {})],
    ['null', record('Line', { sku: 'int' })],
    'Line.sku: the new schema has no default for this field',
  ],
  [
    colors('RED', 'BLUE'),
    colors('RED'),
    'Order.a: the new schema lacks the symbols [BLUE] of the enum Color',
  ],
  [fixed(4), fixed(8), 'Order.a: the new schema cannot read Id of 4 bytes as Id of 8 bytes'],
  [
    record('A', {}),
    record('B', {}),
    'Order.a: the new schema cannot read A as B, because it has no alias',
  ],
])('explains the Avro change from %j to %j', (before, after, reason) => {
  expect(explain('AVRO', order(before), order(after))).toEqual([expect.stringContaining(reason)]);
});

it('names the right Avro field once if its record is recursive, and is used in several places', () => {
  const schema = (zip: string) =>
    record('Order', {
      from: ['null', record('Address', { zip, next: ['null', 'Address'] })],
      to: 'Address',
    });
  expect(explain('AVRO', schema('int'), schema('string'), 'FULL')).toEqual([
    'Address.zip: the old schema cannot read string as int (TYPE_MISMATCH)',
    'Address.zip: the new schema cannot read int as string (TYPE_MISMATCH)',
  ]);
});

it('explains an Avro type that is reachable by 2^40 paths', () => {
  const schema = (leaf: string): object => {
    let type = record('R0', { leaf });
    for (let i = 1; i <= 40; i++)
      type = record(`R${i}`, { a: ['null', type], b: ['null', `R${i - 1}`] });
    return type;
  };
  expect(explain('AVRO', schema('long'), schema('int'))).toEqual([
    expect.stringMatching(/^R0.leaf: /),
  ]);
});

const object = (properties: object, rest: object = {}) => ({ type: 'object', properties, ...rest });
const TEXT = { type: 'string' };
const CLOSED = { additionalProperties: false };

it.each<[object, object, string]>([
  [
    object({}),
    object({ b: TEXT }),
    'a.b: only the new schema declares this property, and the old schema allows any value',
  ],
  [
    object({ b: TEXT }),
    object({ b: TEXT }, { required: ['b'] }),
    'a.b: only the new schema requires this property',
  ],
  [object({ b: TEXT }, CLOSED), object({}, CLOSED), 'a.b: the new schema lacks this property'],
  [object({}), object({}, CLOSED), 'a: the new schema forbids additional properties'],
  [TEXT, { ...TEXT, maxLength: 5 }, 'a: only the new schema has the constraint maxLength'],
  [
    { ...TEXT, maxLength: 9 },
    { ...TEXT, maxLength: 5 },
    'a: maxLength is 5 in the new schema, and 9 in the old schema',
  ],
  [{ type: 'number' }, { type: 'integer' }, 'a: the new schema cannot read number as integer'],
  [
    { type: ['null', 'string'] },
    TEXT,
    'a: the new schema cannot read anyOf(null, string) as string',
  ],
  [{ enum: [1, 2] }, { enum: [1] }, 'a: the enum of the new schema lacks a value'],
  [
    { ...TEXT, pattern: 'x' },
    { ...TEXT, pattern: 'y' },
    "a: The value at path '#/properties/a/pattern' is different",
  ],
])('explains the JSON Schema change from %j to %j', (before, after, reason) => {
  expect(explain('JSON', object({ a: before }), object({ a: after }))).toEqual([
    expect.stringContaining(reason),
  ]);
});

it.each([
  [
    'message N { optional int32 a = 3; }',
    'message N { map<int32, int32> b = 3; }',
    'M.N.b (field 3): the new schema cannot read int32 as map',
  ],
  [
    'repeated int32 a = 1;',
    'optional int32 a = 1;',
    'M.a (field 1): this numeric field is optional in the new schema, and repeated in the old',
  ],
  ['', 'required int32 a = 2;', 'M.a (field 2): the new schema requires this field'],
  ['required int32 a = 2;', '', 'M.a (field 2): the new schema lacks this required field'],
  ['message N {}', '', 'M.N: the new schema lacks this message'],
  [
    'oneof o { int32 a = 1; int32 b = 2; }',
    'oneof o { int32 a = 1; }',
    'M.b (field 2): the new schema lacks this field in the oneof o',
  ],
  [
    'optional int32 a = 1; optional int32 b = 2;',
    'oneof o { int32 a = 1; int32 b = 2; }',
    'M.o: the new schema has fields in this oneof',
  ],
])('explains the Protobuf change from "%s" to "%s"', (before, after, reason) => {
  const file = (body: string): string => `syntax = "proto2"; package p; message M { ${body} }`;
  expect(explain('PROTOBUF', file(before), file(after))).toEqual([expect.stringContaining(reason)]);
});

it("keeps the registry's descriptions if the schemas are unavailable", () => {
  const messages = [
    `{errorType:'A', description:'The field 'c' has no default', additionalInfo:'c'}`,
    `{errorType:"B", description:"More at '#/a''}`,
    'Incompatible because of different schema type',
    '{oldSchemaVersion: 1}',
  ];
  expect(explainMessages(messages, null)).toEqual([
    "The field 'c' has no default (A)",
    "More at '#/a' (B)",
    'Incompatible because of different schema type',
  ]);
});

const SUMMARY = 'Schema being registered is incompatible with an earlier schema for subject "s"';

it.each([
  "{validateFields: 'false', compatibility: 'BACKWARD'}]; error code: 409",
  "{compatibility: 'BACKWARD'}]",
])("explains a refusal of Confluent's registry that ends in %s", (ending) => {
  const refusal = parseRefusal(
    `${SUMMARY}, details: [{errorType:'TYPE_MISMATCH', description:'The type (path '/') of a field in the new schema does not ` +
      "match with the old schema', additionalInfo:'reader type: BOOLEAN not compatible with writer type: INT'}, " +
      `{oldSchemaVersion: 1}, {oldSchema: '"int"'}, ${ending}`,
  )!;
  const schemas = {
    old: parseSchema('AVRO', '"int"', []),
    next: parseSchema('AVRO', '"boolean"', []),
  };
  expect(explainRefusal(refusal, schemas)).toBe(
    `${SUMMARY}, version 1 (BACKWARD): the new schema cannot read int as boolean (TYPE_MISMATCH)`,
  );
  expect(explainRefusal(refusal, null)).toContain(
    'reader type: BOOLEAN not compatible with writer type: INT',
  );
});

it('shortens a refusal, and takes no reason from the text of the old schema', () => {
  const { message } = incompatibleSchema('s', [
    ...Array.from({ length: 12 }, (_, i) => `{errorType:"E", description:"${i}"}`),
    `{oldSchema: '{"doc":"'}, {errorType:"X", description:"x"}"}'}`,
    "{validateFields: 'false', compatibility: 'FULL'}",
  ]);
  expect(explainRefusal(parseRefusal(message)!, null)).toMatch(
    /"s": 0 \(E\); .* 9 \(E\); and 2 more$/,
  );
  expect(parseRefusal(SUMMARY)).toBeNull();
});
