import { describe, expect, it } from 'vitest';
import { joinSmall } from '../../../../src/broker/runtime/net/coalesce-chunks.ts';

const header = Buffer.from('header');

describe('a response for a socket', () => {
  it('is copied into one private buffer when it is small', () => {
    const kept = Buffer.allocUnsafeSlow(64 * 1024).fill('a');
    const joined = joinSmall([header, kept.subarray(0, 3), kept.subarray(7, 9)]);
    kept.fill('b');
    expect(Buffer.from(joined!).toString()).toBe('headeraaaaa');
  });

  it('is not copied when it is in one piece, or large', () => {
    expect(joinSmall([header])).toBe(header);
    expect(joinSmall([header, Buffer.alloc(4 * 1024)])).toBe(null);
  });
});
