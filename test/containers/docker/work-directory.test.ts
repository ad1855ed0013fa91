/** Tests which of the generated files of `odradek compose` stay in the cache. */
import { readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import {
  pruneGeneratedFiles,
  writeGeneratedFile,
} from '../../../src/containers/docker/work-directory.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

function aged(path: string): string {
  utimesSync(path, 1, 1);
  return path;
}

it('deletes only the old generated files that no container names', async () => {
  const directory = temporaryDirectory('cache');
  const write = (text: string): string => writeGeneratedFile(directory, 'shop', text);
  const [recent, named, other] = [write('a'), aged(write('b')), join(directory, 'notes.yaml')];
  aged(write('c'));
  writeFileSync(other, '');
  aged(other);
  await pruneGeneratedFiles(directory, async () => `/shop/compose.yaml,${named}\n`);
  expect(readdirSync(directory).sort()).toEqual(
    [recent, named, other].map((it) => basename(it)).sort(),
  );
});

it('deletes nothing if the containers cannot be listed', async () => {
  const directory = temporaryDirectory('cache');
  const path = aged(writeGeneratedFile(directory, 'shop', 'a'));
  await pruneGeneratedFiles(directory, () => Promise.reject(new Error('no daemon')));
  expect(readdirSync(directory)).toEqual([basename(path)]);
});
