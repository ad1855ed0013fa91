import { describe, expect, it } from 'vitest';
import { coalesceSmallChunks } from '../../../../src/broker/runtime/net/coalesce-chunks.ts';

const header = Buffer.from('header');

describe('a response for a socket', () => {
  it('a small response is copied into one private buffer', () => {
    const kept = Buffer.allocUnsafeSlow(64 * 1024).fill('a');
    const joined = coalesceSmallChunks([header, kept.subarray(0, 3), kept.subarray(7, 9)]);
    kept.fill('b');
    expect(Buffer.from(joined!).toString()).toBe('headeraaaaa');
  });

  it('a response is not copied when it is a single chunk, or large', () => {
    expect(coalesceSmallChunks([header])).toBe(header);
    expect(coalesceSmallChunks([header, Buffer.alloc(4 * 1024)])).toBe(null);
  });
});
