/** This file needs its own process, because `crc32c` looks for WebAssembly only at the first large input. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { crc32c, crc32cScript } from '../../src/base/crc32c.ts';
import { Prng } from '../../src/base/prng.ts';

it('a large input has the same CRC without WebAssembly', () => {
  vi.stubGlobal('WebAssembly', undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  const bytes = new Prng(4).bytes(40_000);
  expect(crc32c(bytes, 0, bytes.length)).toBe(crc32cScript(bytes, 0, bytes.length));
});
