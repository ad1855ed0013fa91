import { describe, expect, it } from 'vitest';
import {
  ReadCacheSizer,
  UNSHARED_BYTES_MAX,
} from '../../../src/broker/log/cache/read-cache-sizer.ts';

const READ_CACHE_BYTES_MAX = 24 * 1024 * 1024;

describe('the size of the cold read cache', () => {
  it('the cold read cache grows for lagging readers, and shrinks when reads are no longer shared', () => {
    const window = new ReadCacheSizer(READ_CACHE_BYTES_MAX);
    expect(window.sizeBytes).toBeLessThan(READ_CACHE_BYTES_MAX);
    window.onReadAgain();
    expect(window.sizeBytes).toBe(READ_CACHE_BYTES_MAX);
    window.onRead(UNSHARED_BYTES_MAX);
    window.onShared();
    window.onRead(UNSHARED_BYTES_MAX);
    expect(window.sizeBytes).toBe(READ_CACHE_BYTES_MAX);
    window.onRead(1);
    expect(window.sizeBytes).toBeLessThan(READ_CACHE_BYTES_MAX);
  });
});
