import { describe, expect, it } from 'vitest';
import {
  isValidSubject,
  normalizeContext,
  normalizeSubject,
  parseSubject,
  resolveSubjectName,
} from '../../../src/schema/core/subject-name.ts';

describe('a subject and its context', () => {
  const cases: readonly (readonly [string, string, string, string])[] = [
    ['orders-value', '.', 'orders-value', 'orders-value'],
    [':.:orders', '.', 'orders', 'orders'],
    [':.staging:orders', '.staging', 'orders', ':.staging:orders'],
    [':.staging:', '.staging', '', ':.staging:'],
    [':.staging', '.staging', '', ':.staging:'],
    [':.a:b:c', '.a', 'b:c', ':.a:b:c'],
    [':orders', '.', ':orders', ':orders'],
    [':*:orders', '*', 'orders', ':*:orders'],
    ['', '.', '', ''],
  ];
  for (const [text, context, subject, normalized] of cases) {
    it(JSON.stringify(text), () => {
      expect(parseSubject(text)).toEqual({ context, subject });
      expect(normalizeSubject(text)).toBe(normalized);
    });
  }
});

it('resolves a referenced subject in the context of the referrer', () => {
  expect(resolveSubjectName('orders', 'item')).toBe('item');
  expect(resolveSubjectName(':.staging:orders', 'item')).toBe(':.staging:item');
  expect(resolveSubjectName(':.staging:orders', ':.other:item')).toBe(':.other:item');
});

it('accepts every spelling of a context', () => {
  for (const text of ['staging', '.staging', ':.staging:']) {
    expect(normalizeContext(text)).toBe('.staging');
  }
  expect(normalizeContext('a:b')).toBeNull();
});

it('rejects the name that Confluent reserves, and control characters', () => {
  expect(['orders', 'a/b', ''].map(isValidSubject)).toEqual([true, true, true]);
  expect(['__GLOBAL', ':.a:__GLOBAL', 'a\nb'].map(isValidSubject)).toEqual([false, false, false]);
});
