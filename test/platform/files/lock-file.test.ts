import { readdirSync, renameSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkNotInUse } from '../../../src/platform/files/directory-lock.ts';
import { localHostIdentity, readLock, removeLock } from '../../../src/platform/files/lock-file.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

it.each<[string, (path: string) => void, string[]]>([
  ['nothing has changed', () => {}, []],
  ['its holder has written to it', (path) => writeFileSync(path, '1 1\nguarded\n'), ['.lock']],
  [
    'another broker has replaced it with the same text',
    (path) => {
      writeFileSync(`${path}.new`, '1 1\n');
      renameSync(`${path}.new`, path);
    },
    ['.lock'],
  ],
  [
    'another broker has taken it away',
    (path) => renameSync(path, `${path}.other`),
    ['.lock.other'],
  ],
])('a stale lock is removed only as it was found: %s', (_, change, expected) => {
  const directory = temporaryDirectory();
  const path = join(directory, '.lock');
  writeFileSync(path, '1 1\n');
  const stale = readLock(path)!;
  change(path);
  removeLock(path, stale);
  expect(readdirSync(directory)).toEqual(expected);
});

it('the lock of a broker in another container holds until that broker stops touching it', () => {
  const directory = temporaryDirectory();
  const path = join(directory, '.lock');
  writeFileSync(path, '');
  const { dev: device, ino: inode } = statSync(path);
  const place = { ...localHostIdentity(), pidNamespace: 'pid:[1]', device, inode };
  writeFileSync(path, `1 1\n${JSON.stringify(place)}\n`);
  expect(() => checkNotInUse(directory)).toThrow('a broker in another container');
  utimesSync(path, 1, 1);
  expect(() => checkNotInUse(directory)).not.toThrow();
});
