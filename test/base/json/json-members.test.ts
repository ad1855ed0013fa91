/** JSON members keep their source text. */
import { expect, it } from 'vitest';
import { compactJson, jsonMembers } from '../../../src/base/json/json-members.ts';

it('jsonMembers preserves the source text of values, wherever a string ends', () => {
  const json = String.raw`{ "a\"": "x\\", "b" :[1.00, "]\\\""] , "c": {"d": "}"} }`;
  expect(jsonMembers(json)).toEqual([
    { name: 'a"', text: String.raw`"x\\"` },
    { name: 'b', text: String.raw`[1.00, "]\\\""]` },
    { name: 'c', text: '{"d": "}"}' },
  ]);
});

it('compactJson removes only the whitespace outside strings', () => {
  const json = String.raw` { "a b" : [ 1.00 ,	"c \\" , { } ] } `;
  expect(compactJson(json)).toBe(String.raw`{"a b":[1.00,"c \\",{}]}`);
});
