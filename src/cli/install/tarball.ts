/**
 * Reads the files of an npm package. The package `tar` is not used: it would be bundled for links, permissions and
 * untrusted archives, whereas these tarballs have only regular files, and a checksum that was verified before.
 */
import { gunzipSync } from 'node:zlib';
import { assert } from '../../base/assert.ts';

const BLOCK_BYTES = 512;
const REGULAR_FILE = '0';
const PAX_HEADER = 'x';

/** Yields each file with its path below the archive's top folder. */
export function* filesOfTarball(tarball: Buffer): Generator<{ path: string; content: Buffer }> {
  const archive = gunzipSync(tarball);
  let longPath: string | undefined;
  for (let at = 0; at < archive.length && archive[at] !== 0; ) {
    const header = archive.subarray(at, at + BLOCK_BYTES);
    const field = (start: number, length: number): string =>
      header.toString('utf8', start, start + length).split('\0')[0]!;
    const [name, size, type, prefix] = [
      field(0, 100),
      field(124, 12),
      field(156, 1),
      field(345, 155),
    ];
    const content = archive.subarray(at + BLOCK_BYTES).subarray(0, Number.parseInt(size, 8));
    at += BLOCK_BYTES * (1 + Math.ceil(content.length / BLOCK_BYTES));
    const parts = (longPath ?? (prefix === '' ? name : `${prefix}/${name}`)).split('/').slice(1);
    longPath = type === PAX_HEADER ? /^\d+ path=(.*)$/m.exec(content.toString())?.[1] : undefined;
    if ((type || REGULAR_FILE) !== REGULAR_FILE) continue;
    assert(!parts.includes('..'), 'a file of a package lies outside it');
    yield { path: parts.join('/'), content };
  }
}
