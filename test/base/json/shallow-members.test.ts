/** The short cuts for JSON agree with the engine's own functions. */
import { expect, it } from 'vitest';
import { jsonMembers } from '../../../src/base/json/json-members.ts';
import { quoteJson } from '../../../src/base/json/quote-json.ts';
import { shallowMembers } from '../../../src/base/json/shallow-members.ts';
import { Prng } from '../../../src/base/prng.ts';
import { seedsOf } from '../../support/seeds.ts';

const SCALARS = [
  '0',
  '-1.50',
  '1E+400',
  '9007199254740993',
  'true',
  'null',
  '""',
  '"é}\\"\\u00e9\\\\"',
];
const DAMAGE = ['', ...'{}[],:"\\0.e-u \t\n\0\u00a0'];

function randomObject(prng: Prng): string {
  const space = (): string => (prng.chance(0.2) ? ' \t' : '');
  const list = (min: number, make: () => string): string =>
    Array.from({ length: min + prng.below(3) }, () => space() + make() + space()).join();
  const object = (min: number, levels: number): string =>
    `{${list(min, () => `"k\\n${prng.below(3)}"${space()}:${space()}${value(levels)}`)}}`;
  const value = (levels: number): string => {
    if (levels === 0 || prng.chance(0.5)) return SCALARS[prng.below(SCALARS.length)]!;
    return prng.chance(0.5) ? object(0, levels - 1) : `[${list(0, () => value(levels - 1))}]`;
  };
  return object(1, 4);
}

it.each(seedsOf(1, 20))('shallowMembers accepts only what JSON.parse does (seed %i)', (seed) => {
  const prng = new Prng(seed);
  for (let round = 0; round < 3000; round++) {
    const json = randomObject(prng);
    expect(shallowMembers(json), json).toEqual(jsonMembers(json));
    const at = prng.below(json.length + 1);
    const damaged =
      json.slice(0, at) + DAMAGE[prng.below(DAMAGE.length)] + json.slice(at + prng.below(2));
    const members = shallowMembers(damaged);
    if (members === null) continue;
    expect(() => JSON.parse(damaged), damaged).not.toThrow();
    expect(members).toEqual(jsonMembers(damaged));
  }
});

it('shallowMembers leaves deep and long objects to its caller', () => {
  expect(shallowMembers('{"a":[[[[[1]]]]]}')).toBeNull();
  expect(shallowMembers(`{"a":[${'1,'.repeat(100_000)}1]}`)).toBeNull();
});

it('quoteJson writes every code unit as JSON.stringify does', () => {
  const texts = Array.from({ length: 0x10000 }, (_, code) => `a${String.fromCharCode(code)}`);
  expect([...texts, '😀'].filter((it) => quoteJson(it) !== JSON.stringify(it))).toEqual([]);
});
