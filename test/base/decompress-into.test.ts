/**
 * `gunzipInto` and `zstdDecompressInto` use a private Node API. `npm run suite -- install` runs this file on the newest
 * Node, which has zstd.
 */
import { expect, it } from 'vitest';
import {
  gunzipInto,
  gzip,
  hasZstd,
  zstdCompress,
  zstdDecompressInto,
} from '../../src/base/zlib.ts';

it("Node's gzip decompresses into the caller's memory, also after input that it rejects", () => {
  const output = Buffer.alloc(1000);
  for (const text of ['first '.repeat(50), 'second', 'third']) {
    const packed = gzip(Buffer.from(text), 6);
    expect(output.toString('utf8', 0, gunzipInto(packed, output))).toBe(text);
    if (text === 'second') expect(gunzipInto(packed.subarray(0, -1), output)).toBe(0);
  }
});

it("detects Node's zstd exactly where Node includes the library", () => {
  expect(hasZstd()).toBe(process.versions['zstd'] !== undefined);
});

if (hasZstd()) {
  it("Node's zstd decompresses into the caller's memory, frame after frame", () => {
    const output = Buffer.alloc(1000);
    for (const text of ['first '.repeat(50), 'second']) {
      const sizeBytes = zstdDecompressInto(zstdCompress(Buffer.from(text), 3), output, Infinity);
      expect(output.toString('utf8', 0, sizeBytes)).toBe(text);
    }
  });
}
