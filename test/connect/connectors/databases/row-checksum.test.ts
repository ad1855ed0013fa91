import { expect, it } from 'vitest';
import { crc32c } from '../../../../src/base/crc32c.ts';
import { checksumOf } from '../../../../src/connect/connectors/jdbc/source/row-checksum.ts';

it('gives a wide row the checksum that stored offsets have', () => {
  const texts = ['', '"\n\\', `a${'🍕'.repeat(200_000)}`, '\ud83c'.repeat(50_000)];
  const stored = Buffer.from(JSON.stringify(['7', null, 'ab'.repeat(100_000), ...texts]));
  const row = [7n, null, Buffer.alloc(100_000, 0xab), ...texts];
  expect(checksumOf(row)).toBe(crc32c(stored, 0, stored.length));
});
