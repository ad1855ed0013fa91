import { expect, it } from 'vitest';
import { mayHaveLongInteger, parseWithBigInts } from '../../../src/base/json/exact-json.ts';

const PADDINGS = Array.from({ length: 34 }, (_, length) => ' '.repeat(length));

it.each(['9007199254740993', '-9007199254740993', '9223372036854775807'])(
  'parseWithBigInts keeps every digit of %s, at any position in the text',
  (digits) => {
    for (const padding of PADDINGS) {
      expect(parseWithBigInts(`${padding}${digits}`)).toBe(BigInt(digits));
      const afterOthers = `["1234567890123456789",123456789012345,${padding}${digits}]`;
      expect(parseWithBigInts(afterOthers)).toContain(BigInt(digits));
    }
  },
);

it.each(['123456789012345', '"1234567890123456"', '0.1234567890123456', '[12345678,12345678]'])(
  'mayHaveLongInteger is false for %s, at any position in the text',
  (json) => {
    expect(PADDINGS.filter((padding) => mayHaveLongInteger(padding + json))).toEqual([]);
  },
);
