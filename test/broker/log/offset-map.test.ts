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
