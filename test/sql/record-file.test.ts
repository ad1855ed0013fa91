import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DuckDBInstance } from '@duckdb/node-api';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import type { FetchedRecord } from '../../src/client/consumer/fetched-batch.ts';
import { ANY, type ValueType } from '../../src/schema/core/data/value-type.ts';
import { RecordFile } from '../../src/sql/record-file.ts';
import { ShapeMatcher } from '../../src/sql/shape-matcher.ts';
import { topicViewSql } from '../../src/sql/topic-view.ts';
import type { ValueShape } from '../../src/sql/value-shape.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { byTier } from '../support/tier.ts';

const EMPTY = { topic: 't', partition: 0, offset: 0, timestamp: 0, key: null, value: null };

function write(
  records: readonly Partial<FetchedRecord>[],
  types: readonly (ValueType | undefined)[] = [],
) {
  const parts: Buffer[] = [];
  const file = new RecordFile((bytes) => parts.push(Buffer.from(bytes)), 'utf8');
  for (const [at, it] of records.entries())
    file.append({ ...EMPTY, headers: [], ...it } as FetchedRecord, types[at]);
  file.finish();
  return { file, bytes: Buffer.concat(parts) };
}

async function query(records: readonly Partial<FetchedRecord>[], sql: string) {
  const directory = temporaryDirectory("[a]'key=1");
  const instance = await DuckDBInstance.create();
  const connection = await instance.connect();
  onTestFinished(() => {
    connection.closeSync();
    instance.closeSync();
  });
  const { file, bytes } = write(records);
  const path = join(directory, 't.parquet');
  writeFileSync(path, bytes);
  await connection.run(topicViewSql('t', path, file.shape).sql);
  return (await connection.runAndReadAll(sql)).getRowsJson();
}

it('writes a file without records that DuckDB reads', async () => {
  expect(await query([], 'select count(*) from t')).toEqual([['0']]);
});

it('bounds the inferred types of maps of maps, and keeps the other columns', () => {
  const mapOf = (value: unknown, count: number) =>
    Object.fromEntries(Array.from({ length: count }, (_, n) => [`k${n}`, value]));
  const countShapes = ({ fields }: ValueShape): number =>
    [...fields.values()].reduce((sum, it) => sum + countShapes(it), 1);
  // The inner maps exist before the limit is reached, and grow afterwards.
  const values = [1, 500].map((count) => ({
    id: 1,
    maps: mapOf(mapOf(1, count), 100),
    [`after${count}`]: 1,
  }));
  const { shape } = write(values.map((it) => ({ value: Buffer.from(JSON.stringify(it)) }))).file;
  expect(countShapes(shape)).toBeLessThanOrEqual(21_000);
  expect([...shape.fields.keys()].sort()).toEqual(['after1', 'after500', 'id', 'maps']);
  expect(shape.fields.get('id')!.sqlType).toBe('BIGINT');
  expect(shape.fields.get('maps')!.fields.get('k99')!.sqlType).toBe('JSON');
});

it('keeps the values and NULLs of each row together across row groups', async () => {
  const records = Array.from({ length: 70_000 }, (_, n) => ({
    offset: 2 ** 40 + n,
    partition: n % 5,
    timestamp: n % 7 === 0 ? -1 : n,
    key: n % 3 === 0 ? null : Buffer.from(`ké${n}`),
    value:
      n % 11 === 0
        ? null
        : Buffer.from(`{"n":${n},"pad":"${n === 69_000 ? 'x'.repeat(5e6) : ''}"}`),
  }));
  const sql = `select count(*), count(distinct i) from (select *, "offset" - ${2 ** 40} as i from t)
    where partition = i % 5
      and epoch_ms(timestamp) is not distinct from if(i % 7 = 0, null, i)
      and key is not distinct from if(i % 3 = 0, null, 'ké' || i)
      and n is not distinct from if(i % 11 = 0, null, i)`;
  expect(await query(records, sql)).toEqual([['70000', '70000']]);
});

it('writes statistics with which DuckDB skips no matching row', async () => {
  // Each padded row ends a row group.
  const pad = Buffer.alloc(4 * 1024 * 1024, 'x');
  const records = [
    { offset: 2 ** 32 + 1, timestamp: -1 },
    { offset: 5, timestamp: -1, value: pad },
    { offset: 9, timestamp: 7, key: Buffer.alloc(0), value: Buffer.alloc(0) },
    { offset: 2, timestamp: -1, value: pad },
    { offset: 3, timestamp: 8, key: Buffer.from('k'), value: Buffer.from('{}') },
  ];
  const conditions = ['"offset" > 4294967296', '"offset" < 3', 'timestamp is null', 'key is null'];
  const counts = [...conditions, 'key is not null', "key = ''", "value = ''"].map(
    (it) => `(select count(*)::integer from t where ${it})`,
  );
  expect(await query(records, `select ${counts}`)).toEqual([[1, 1, 3, 3, 2, 1, 1]]);
});

const valuesOf = (...texts: string[]) => texts.map((it) => ({ value: Buffer.from(it) }));

it.each([
  ['{"a":1.25,"a":1}', 'a', '1.25'],
  [String.raw` {"a" : "x", "\u0061" : 1} `, 'a', 'x'],
  ['{"a":12345678901234567.89,"a":1}', 'a', '12345678901234567.89'],
  ['{"a":null,"a":1}', 'a', null],
  ['{"a":{"x":1},"a":{"y":2}}', 'a.x', '1'],
  ['{"a":[{"x":1.25,"x":1}]}', 'a[1].x', '1.25'],
  ['{"__proto__":1.25,"__proto__":1}', '__proto__', '1.25'],
])('reads the first value of the repeated key in %s', async (json, field, expected) => {
  const rows = await query(valuesOf(json, json), `select (${field})::varchar from t`);
  expect(rows).toEqual([[expected], [expected]]);
});

it.each([
  ['600 levels', `${'['.repeat(600)}${']'.repeat(600)}`],
  ['a fraction with a million zeros', `0.${'0'.repeat(1e6)}1`],
  ['numbers and quotes in a string', String.raw`"\\\" 0.10000000000000000001 \\"`],
])('keeps the digits of a field beside %s', async (_name, other) => {
  const records = valuesOf(`{"other":${other},"a":12345678901234567.89}`);
  expect(await query(records, 'select a::varchar from t')).toEqual([['12345678901234567.89']]);
});

it('infers the same type in either order if a time has more than nine decimals', () => {
  const values = valuesOf('{"a":"2026-01-31T13:05:00"}', '{"a":"2026-01-31T13:05:00.0000000000"}');
  for (const records of [values, values.toReversed()]) {
    expect(write(records).file.shape.sqlType).toBe('STRUCT("a" VARCHAR)');
  }
});

it('keeps the digits of a field beside a string with ten million escapes', async () => {
  const records = valuesOf(`{"text":"${'\\n'.repeat(1e7)}","a":12345678901234567.89}`);
  expect(await query(records, 'select length(text), a::varchar from t')).toEqual([
    ['10000000', '12345678901234567.89'],
  ]);
});

it.each([
  '{"id":1234567890123456789,"total":-12.50,"ok":true,"none":null,"ratio":0.30000000000000004}',
  ' {\r\n\t"a" : [ { "b" : [ ] } , { "b" : [ 1 , null ] } ] , "c" : { } } ',
  String.raw`{"größe":"Zürich \"\\\n\u00e9 😀","a\"b":"","mixed":[1,{"x":["y"]}]}`,
  '{"day":"2026-01-31","local":"2026-01-31 13:05:00.120","utc":"2026-01-31T13:05:00+02:00"}',
])('does not parse a second value like %s', (json) => {
  const value = Buffer.from(json);
  expect(new ShapeMatcher(write([]).file.shape).matches(value)).toBe(false);
  expect(new ShapeMatcher(write([{ value }]).file.shape).matches(value)).toBe(true);
});

/** A field mostly keeps to one family, so that the shape settles and then meets a value just outside it. */
const FAMILIES = [
  '0 -0 7 -42 100 1.0 1.50 0.05 12.125 0.00000001 0.000000001 1e2 1E-2 01 1. .5 - 1e400',
  '999999999999999999 1000000000000000000 9223372036854775807 9223372036854775808 -9223372036854775809',
  '0.30000000000000004 0.10000000000000001 12345678901234567.89 1234567890123.5 12345678901234.5 1.5 3',
  String.raw`"" "a" "é" "\n" "\\" "\"" "\u0000" "\ud800" "\ud83d\ude00" "\x" "\u12" "1234567890123456"`,
  '"2026-01-31" "2024-02-29" "2026-02-29" "2026-04-31" "2026-13-01" "1500-01-01" "2026-01-31T13:05"',
  '"2026-01-31T13:05:00" "2026-01-31T24:00:01" "2026-01-31T13:05:60" "2026-01-31T13:05:00." "2026-01-31"',
  '"2026-01-31T13:05:00Z" "2026-01-31T13:05:00.0000001Z" "2026-01-31T13:05:00.50+02:00" "2026-01-31T13:05:00+25:00" "2300-01-01T00:00:00Z"',
  'true false null tru nul',
  '"7" "-42" "100" "9223372036854775807" "18446744073709551615" "1.25" "NaN" "13:05:00.000"',
].map((family) => family.split(' '));
const NAMES = ['"a"', '"A"', '"ab"', '"\\u0061"', '"é"', '""', '"__proto__"'];
const MARKS = Buffer.from('{}[]",:\\ \t\n\v\0-.0e\x80\xc3\xff', 'latin1');

function randomValues(random: Prng): Buffer[] {
  const pick = <Item>(items: ArrayLike<Item>): Item => items[random.below(items.length)]!;
  const newTemplate = (depth: number): (() => string) => {
    const family = pick(FAMILIES);
    if (depth > 0 && (depth > 2 || random.chance(0.7))) {
      const usual = pick(family);
      return () =>
        random.chance(0.7) ? usual : pick(random.chance(0.9) ? family : pick(FAMILIES));
    }
    const isList = depth > 0 && random.chance(0.5);
    const members = Array.from({ length: 1 + random.below(2) }, () => {
      const [name, value] = [isList ? '' : `${pick(NAMES)}:`, newTemplate(depth + 1)];
      return () => name + (random.chance(0.02) ? pick(['{}', '[]', '1']) : value());
    });
    return () => {
      const text = members.filter(() => random.chance(0.9)).map((member) => member());
      return isList ? `[${text}]` : `{${text}}`;
    };
  };
  const template = newTemplate(0);
  return Array.from({ length: 8 }, () => {
    const bytes = [...Buffer.from(template())];
    if (random.chance(0.2)) {
      const inserted = random.chance(0.7) ? [pick(MARKS)] : [];
      bytes.splice(random.below(bytes.length + 1), random.below(2), ...inserted);
    }
    return Buffer.from(bytes);
  });
}

const DECLARED: readonly ValueType[] = [
  ANY,
  ...(['integer', 'float', 'text', 'time', 'date', 'timestamp'] as const).map((kind) => ({ kind })),
  ...[null, 0, 2, 10].map((scale) => ({ kind: 'decimal', scale }) as const),
];

/** Returns a type that gives all scalars at one depth the same declared type. */
function randomType(random: Prng): ValueType {
  const items = random.chance(0.3) ? randomType(random) : DECLARED[random.below(DECLARED.length)]!;
  return { kind: 'map', items: () => items };
}

it('writes the same file and view whether values are matched or parsed', () => {
  for (let seed = 0; seed < byTier(500, 40_000); seed++) {
    const random = new Prng(seed);
    const records = randomValues(random).map((value) => ({ value }));
    // The versions of a schema may declare different types for a field.
    const versions = seed % 2 === 0 ? [] : [randomType(random), randomType(random)];
    const types = records.map(() => versions[random.chance(0.8) ? 0 : 1]);
    const outcome = () => {
      const { file, bytes } = write(records, types);
      return [topicViewSql('t', 't', file.shape).sql, file.notes(), bytes.toString('latin1')];
    };
    const matched = outcome();
    const declining = vi.spyOn(ShapeMatcher.prototype, 'matches').mockReturnValue(false);
    const parsed = outcome();
    declining.mockRestore();
    expect(matched, `seed ${seed}`).toEqual(parsed);
  }
});

it('does not parse a second value of a schema', () => {
  const value = Buffer.from('{"a":"12","b":"-3"}');
  const type: ValueType = { kind: 'map', items: () => ({ kind: 'integer' }) };
  const matcher = new ShapeMatcher(write([{ value }], [type]).file.shape);
  expect(matcher.matches(value, type)).toBe(true);
  expect(matcher.matches(value)).toBe(false);
});
