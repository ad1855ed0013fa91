import { expect, it } from 'vitest';
import { NameMatcher } from '../../../src/testing/verdict/model/name-matcher.ts';

it.each([
  ['the same names in another order', 't-1,t-2', 't-2,t-1', false, [1, 0]],
  [
    'random names by their order',
    'in-9f3a,out-77,in-c01',
    'out-8,in-beef,in-5,out-8,in-6',
    false,
    [1, 0, 2, 1, -1],
  ],
  ['no other word of the same length', 'journal', 'parking', false, [-1]],
  ['random letters, if it is loose', 'orders,qwhzkxy', 'mmnopqr', true, [1]],
])('the matcher finds %s', (_, before, after, isLoose, expected) => {
  const matcher = new NameMatcher(before.split(','), isLoose);
  expect(after.split(',').map((it) => matcher.indexOf(it))).toEqual(expected);
});
