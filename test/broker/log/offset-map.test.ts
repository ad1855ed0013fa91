import { serialize } from 'node:v8';
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { KeyHash } from '../../../src/broker/log/cleaner/key-hash.ts';
import { MAP_ENTRY_BYTES, OffsetMap } from '../../../src/broker/log/cleaner/offset-map.ts';

it('the offset map identifies the latest record of each key, also before its start offset and without status bits', () => {
  const prng = new Prng(5);
  for (const endOffset of [1100, 2 ** 40]) {
    const map = new OffsetMap(10_000, new KeyHash(1, 2), 100, endOffset);
    const newest = new Map<string, number>();
    const records = Array.from({ length: 900 }, (_, i) => {
      return { offset: 100 + i, key: `key-${prng.below(200)}` };
    });
    for (const { offset, key } of records) {
      const bytes = Buffer.from(key);
      map.put(bytes, 0, bytes.length, offset);
      newest.set(key, offset);
    }
    const older = records.map(({ offset, key }) => ({ offset: offset - 100, key }));
    const unknown = [{ offset: 7, key: 'another' }];
    for (const { offset, key } of [...records, ...older.slice(0, 100), ...unknown]) {
      const bytes = Buffer.from(key);
      const isNewest = offset >= (newest.get(key) ?? -1);
      expect(map.isNewest(bytes, 0, bytes.length, offset)).toBe(isNewest);
    }
  }
});

it.each([1, 1.2, 1.4])(
  'the offset map stays close to its memory limit of %d MB when it is full',
  (megabytes) => {
    const bufferBytes = megabytes * 2 ** 20;
    const map = new OffsetMap((0.9 * bufferBytes) / MAP_ENTRY_BYTES, new KeyHash(1, 2), 0, 0);
    const key = Buffer.alloc(4);
    for (let offset = 0; !map.isFull; offset++) {
      key.writeInt32BE(offset);
      map.put(key, 0, key.length, offset);
    }
    expect(serialize(map).length).toBeLessThan(1.2 * bufferBytes);
  },
);

/** The test vectors of the reference implementation, for the key 00 01 … 07 and the messages 00 01 … of each length. */
it.each([
  [0, '218d1f59b9b83cc8'],
  [1, 'be552412f8387315'],
  [3, 'ce0f1a45f7060679'],
  [4, 'd5e78a175be52ea1'],
  [11, 'ae26333994ddcd48'],
])('the key hash of %i bytes begins with HalfSipHash-2-4', (sizeBytes, expected) => {
  const hash = new KeyHash(0x03020100, 0x07060504);
  const bytes = Buffer.from(Array.from({ length: 20 }, (_, i) => i - 1));
  hash.hash(bytes, 1, sizeBytes);
  const words = Buffer.alloc(8);
  words.writeInt32LE(hash.a);
  words.writeInt32LE(hash.b, 4);
  expect(words.toString('hex')).toBe(expected);
  expect(new Set([hash.a, hash.b, hash.c, hash.d]).size).toBe(4);
});
