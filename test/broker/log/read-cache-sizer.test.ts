import { describe, expect, it } from 'vitest';
import {
  ALONE_BYTES_MAX,
  KeptWindow,
  OPEN_BYTES,
} from '../../../src/broker/log/reading/read-cache-sizer.ts';

describe('the cold read cache window', () => {
  it('opens for lagging readers, and closes when reads are no longer shared', () => {
    const window = new KeptWindow();
    expect(window.sizeBytes).toBeLessThan(OPEN_BYTES);
    window.onReadAgain();
    expect(window.sizeBytes).toBe(OPEN_BYTES);
    window.onRead(ALONE_BYTES_MAX);
    window.onShared();
    window.onRead(ALONE_BYTES_MAX);
    expect(window.sizeBytes).toBe(OPEN_BYTES);
    window.onRead(1);
    expect(window.sizeBytes).toBeLessThan(OPEN_BYTES);
  });
});
