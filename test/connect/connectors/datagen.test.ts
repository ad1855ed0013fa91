import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { compileGenerator } from '../../../src/connect/connectors/datagen/generator.ts';
import plugins from '../../../src/connect/connectors/datagen/index.ts';
import { QUICKSTARTS } from '../../../src/connect/connectors/datagen/quickstarts.ts';
import { checkPluginVersion } from '../../../src/connect/core/plugin-version.ts';
import {
  type Schema,
  type Struct,
  type Value,
  validateValue,
} from '../../../src/connect/data/data.ts';
import type { SourcePlugin } from '../../../src/connect/data/plugin.ts';
import { broker, valuesIn, worker } from '../worker/tasks/task-fixture.ts';
import { testContext } from './sinks/sink-harness.ts';

const datagen = plugins[0] as SourcePlugin;
const recordOf = (type: unknown) =>
  JSON.stringify({ type: 'record', name: 'r', fields: [{ name: 'f', type }] });
const annotated = (type: string, properties: object, others = {}) => ({
  type,
  'arg.properties': properties,
  ...others,
});

/** Generates values of one type, and checks each against its schema. */
function sample(type: unknown, count = 200): Value[] {
  const { schema, generate } = compileGenerator(recordOf(type));
  const random = new Prng(1);
  return Array.from({ length: count }, (_, at) => {
    const value = generate(random, at);
    validateValue(schema, value);
    return (value as Struct).get('f');
  });
}

it('a stored connector that pins connector.plugin.version=0.1.0 still finds the plug-in', () => {
  expect(checkPluginVersion(datagen, '0.1.0')).toBeUndefined();
});

/** The key, record names, fields and types of each schema that Confluent's connector 0.7 publishes. */
const PUBLISHED = readFileSync('test/fixtures/connect/datagen-quickstarts.tsv', 'utf8')
  .trimEnd()
  .split('\n')
  .slice(1)
  .map((line) => line.split('\t'));
const AVRO_NAMES: Record<string, string> = {
  int32: 'int',
  int64: 'long',
  float64: 'double',
  Timestamp: 'timestamp-millis',
  Date: 'date',
  Decimal: 'decimal',
};

function shapeOf(schema: Schema): string {
  if (schema.type === 'struct')
    return `${schema.name}{${schema.fields.map((it) => `${it.name}:${shapeOf(it.schema)}`).join(' ')}}`;
  if (schema.type === 'array' || schema.type === 'map')
    return `${schema.type}<${shapeOf(schema.values)}>`;
  return AVRO_NAMES[schema.name?.split('.').at(-1) ?? schema.type] ?? schema.type;
}

describe('the generator', () => {
  it('the quickstarts have the keys, fields and types of the published ones', () => {
    const ours = Object.entries(QUICKSTARTS).map(([name, { keyField, schema }]) => [
      name,
      keyField,
      shapeOf(compileGenerator(JSON.stringify(schema)).schema),
    ]);
    expect(ours.sort()).toEqual(PUBLISHED.sort());
  });

  it('generates decimals within their range, from a schema with comments', () => {
    const type = annotated(
      'bytes',
      { range: { min: 0.1, max: 0.13 } },
      { logicalType: 'decimal', precision: 4, scale: 2 },
    );
    expect(new Set(sample(type).map(String))).toEqual(new Set(['0.10', '0.11', '0.12']));
    expect(compileGenerator(`// a comment\n${recordOf(type)}`).schema.type).toBe('struct');
  });

  it.each(Object.keys(QUICKSTARTS))('datagen generates valid %s', (name) => {
    expect(sample(QUICKSTARTS[name]!.schema, 20)).toHaveLength(20);
  });

  it.each([
    [annotated('int', { range: { min: -1, max: 2 } }), [-1, 0, 1]],
    [annotated('long', { options: [5, 6] }), [5n, 6n]],
    [annotated('string', { regex: '(a|b)[01]', prefix: '<' }), ['<a0', '<a1', '<b0', '<b1']],
    [annotated('boolean', { odds: 1 }), [true]],
    [
      ['null', annotated('string', { options: ['x'] })],
      [null, 'x'],
    ],
    [{ type: 'enum', name: 'e', symbols: ['A', 'B'] }, ['A', 'B']],
  ])('generates exactly the values of %j', (type, values) => {
    expect(new Set(sample(type))).toEqual(new Set<unknown>(values));
  });

  it.each([
    ['[a-zA-Z]*', { min: 5, max: 8 }, [5, 6, 7]],
    ['User_\\d+', 40, [40]],
    ['^[a-z]+@(x|[a-z]{9})\\.(com|de)$', { min: 6, max: 9 }, [6, 7, 8]],
    ['(ab)+', { min: 3, max: 8 }, [4, 6]],
    ['(abc|de)+(f?)*', 31, [31]],
    ['(a*b?){1000000}', { max: 3 }, [0, 1, 2]],
    ['[a-z]{5}', 10, [5]],
  ])(
    'generates matches of %s with the length %j, or the nearest one',
    (regex, length, expected) => {
      const values = sample(annotated('string', { regex, length })) as string[];
      const pattern = new RegExp(`^(?:${regex.replace('{1000000}', '*')})$`);
      expect(values.filter((it) => !pattern.test(it))).toEqual([]);
      expect(new Set(values.map((it) => it.length))).toEqual(new Set(expected));
    },
  );

  it('the generator iterates, wraps around, and converts logical types', () => {
    expect(
      sample(annotated('int', { iteration: { start: 1, step: 2, restart: 7, initial: 3 } }), 4),
    ).toEqual([3, 5, 1, 3]);
    expect(
      sample(
        annotated(
          'long',
          { iteration: { start: 1000, step: 5 } },
          { logicalType: 'timestamp-millis' },
        ),
        2,
      ),
    ).toEqual([new Date(1000), new Date(1005)]);
    expect(sample(annotated('long', { iteration: { start: -2 } }), 3)).toEqual([-2n, -1n, 0n]);
  });

  it('generates collections, and types without annotations', () => {
    expect(
      sample(annotated('array', { length: 2 }, { items: annotated('int', { options: [7] }) }), 1),
    ).toEqual([[7, 7]]);
    const map = annotated(
      'map',
      { length: 1, keys: { options: ['k'] } },
      { values: annotated('int', { options: [7] }) },
    );
    expect(sample(map, 1)).toEqual([new Map([['k', 7]])]);
    for (const type of ['int', 'long', 'float', 'double', 'string', 'bytes'])
      expect(new Set(sample(type, 5)).size).toBe(5);
    expect(
      sample(['null', { type: 'record', name: 'inner', fields: [{ name: 'a', type: 'int' }] }]),
    ).toContain(null);
  });
});

describe('the connector', () => {
  it.each([
    [{}, 'Set exactly one of'],
    [{ quickstart: 'hats' }, 'no quickstart hats. Use one of orders'],
    [{ 'schema.filename': 'test' }, 'not a regular file'],
    [
      {
        'schema.string': recordOf(
          annotated(
            'array',
            { length: 100_000 },
            { items: annotated('string', { length: 100_000 }) },
          ),
        ),
      },
      'larger than 32 MiB',
    ],
    [{ quickstart: 'users', 'schema.keyfield': 'x' }, 'has no field x'],
    [{ 'schema.filename': 'no-such-file.avsc' }, 'ENOENT'],
    [{ 'schema.string': '"int"' }, 'must be a record'],
    [
      { 'schema.string': recordOf(annotated('int', { regex: 'a' })) },
      'field f: arg.properties.regex is not supported for int',
    ],
    [{ 'schema.string': recordOf(annotated('int', { options: ['a'] })) }, 'field f: Invalid value'],
    [
      { 'schema.string': recordOf(annotated('int', { range: { min: 2, max: 2 } })) },
      'must be less than',
    ],
    [
      { 'schema.string': recordOf(annotated('string', { regex: '(a{1000}){1000}' })) },
      'more than 100000 characters',
    ],
    [
      { 'schema.string': recordOf(annotated('string', { regex: '(a)\\1', length: 2 })) },
      'backreference',
    ],
    [{ 'schema.string': recordOf(['null', 'r']) }, 'recursive'],
    [{ 'schema.string': recordOf(['int', 'string']) }, 'exactly one type besides null'],
  ])('the datagen connector rejects %j', async (config, message) => {
    const problems = await datagen.validate!(
      datagen.config.parse({ 'kafka.topic': 't', ...config }),
    );
    expect(problems).toEqual([
      { key: expect.any(String), message: expect.stringContaining(message) },
    ]);
  });

  it('bounds a poll of wide records in bytes', async () => {
    const config = {
      'kafka.topic': 't',
      'max.interval': '0',
      'schema.string': recordOf(annotated('bytes', { length: 100_000 })),
    };
    const task = await datagen.create(datagen.config.parse(config), {
      ...testContext(),
      offset: async () => null,
    });
    expect(await task.poll()).toHaveLength(42);
  });

  it('continues a seeded sequence after a restart, and stops after its iterations', async () => {
    const kafka = await broker();
    const { start } = await worker(kafka);
    const config = (name: string, iterations: number, interval: number) => ({
      name,
      'connector.class': 'Datagen',
      'kafka.topic': name,
      quickstart: 'Orders',
      'random.seed': '7',
      'max.interval': String(interval),
      iterations: String(iterations),
      'value.converter': 'JsonConverter',
      'value.converter.schemas.enable': 'false',
    });
    start(config('whole', 6, 0));
    const first = start(config('parts', 2, 1));
    await kafka.records('parts', { count: 2 });
    await first.stop();
    start(config('parts', 6, 1));
    expect(await valuesIn(kafka, 'parts', 6)).toEqual(await valuesIn(kafka, 'whole', 6));
    expect((await kafka.records('parts')).at(-1)).toMatchObject({
      key: '5',
      value: {
        orderid: 5,
        itemid: expect.stringMatching(/^Item_\d+$/),
        address: { zipcode: expect.any(Number) },
      },
      headers: { 'task.generation': '1', 'task.id': '0', 'current.iteration': '5' },
    });
  });
});
