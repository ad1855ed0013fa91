/** A value without a schema is written as JSON, unless that would lose a part of it. */
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { encodeRecord } from '../../src/testing/topics/records.ts';

const write = (value: object): string => String(encodeRecord({ value }, 0, 0).value);

it.each<[object, string]>([
  [{ prices: new Map([['a', 1]]) }, 'in prices: instead of a Map, pass Object.fromEntries(map)'],
  [[{ id: 1n, tags: runInNewContext('new Set([1])') }], 'in tags: instead of a Set, pass [...set]'],
  [{ user: Promise.resolve() }, 'in user: await the Promise first'],
  [{ total: Number.NaN }, 'in total: JSON has no NaN'],
  [{ limits: [1, -Infinity] }, 'in 1: JSON has no -Infinity'],
  [{ at: new Date('soon') }, 'in at: JSON has no invalid Date'],
  [{ cause: new Error('no price') }, 'in cause: JSON has no Error'],
  [{ image: new ArrayBuffer(1) }, 'in image: JSON has no ArrayBuffer'],
  [{ toJSON: () => new Map([['a', 1]]) }, 'instead of a Map'],
  [new URLSearchParams('a=1'), 'JSON has no URLSearchParams'],
])('refuses %o', (value, message) => {
  expect(() => write(value)).toThrow(message);
});

it('writes nulls, empty objects, omitted members and objects with their own JSON', () => {
  class Tags extends Set<string> {
    toJSON = (): string[] => [...this];
  }
  const value = {
    none: null,
    empty: [{}, [], Object.create(null), new (class Marker {})(), new Uint8Array(0)],
    omitted: undefined,
    method: () => {},
    own: [new Tags(['a']), new Date(0), new URL('https://a.example'), Buffer.of(1), Object(1)],
  };
  expect(write(value)).toBe(JSON.stringify(value));
  expect(write({ id: 2n ** 63n, none: null })).toBe('{"id":9223372036854775808,"none":null}');
});
