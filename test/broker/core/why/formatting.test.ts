import { expect, it } from 'vitest';
import {
  durationText,
  formatAgo,
  formatCount,
  formatList,
  formatName,
  numberText,
} from '../../../../src/broker/core/why/formatting.ts';

it('formats numbers with thousands separators', () => {
  expect([0, 999, 1204, 1_234_567].map(numberText)).toEqual(['0', '999', '1,204', '1,234,567']);
  expect(formatCount(1, 'record')).toBe('1 record');
  expect(formatCount(1204, 'record')).toBe('1,204 records');
});

it('formats durations with at most two units', () => {
  const times = [0, 449, 14_200, 59_600, 125_000, 3_600_000, 12_060_000, 273_600_000];
  expect(times.map(durationText)).toEqual([
    ...['0 s', '0.4 s', '14 s', '1 min', '2 min 5 s'],
    ...['1 h', '3 h 21 min', '3 d 4 h'],
  ]);
});

it('formats elapsed times', () => {
  expect([0, 499, 500, 14_200].map(formatAgo)).toEqual([
    'just now',
    'just now',
    '0.5 s ago',
    '14 s ago',
  ]);
});

it('abbreviates long lists', () => {
  const words = ['a', 'b', 'c', 'd', 'e'];
  expect([0, 1, 2, 3, 5].map((count) => formatList(words.slice(0, count)))).toEqual([
    ...['', 'a', 'a and b', 'a, b and c', 'a, b, c and 2 more'],
  ]);
});

it('quotes, escapes and truncates names', () => {
  expect(formatName('orders.eu-1')).toBe('orders.eu-1');
  expect(formatName('a b')).toBe('"a b"');
  expect(formatName('')).toBe('""');
  expect(formatName('x\u001b[2J\u202e')).not.toMatch(/\p{C}/u);
  expect(formatName('x'.repeat(5000)).length).toBeLessThan(110);
});
