/** Tests which of the generated files of `odradek compose` stay in the cache. */
import { existsSync, mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  openWorkDirectory,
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
  const [recent, named, other] = [write('a'), aged(write('b')), `${aged(write('c'))}.bak`];
  writeFileSync(other, '');
  aged(other);
  const notes = join(directory, 'notes.yaml');
  writeFileSync(notes, '');
  aged(notes);
  await pruneGeneratedFiles(directory, async () => `/shop/compose.yaml,${named}\n`);
  expect(readdirSync(directory).sort()).toEqual(
    [recent, named, other, notes].map((it) => basename(it)).sort(),
  );
});

it('uses a temporary directory if the cache cannot be written, and removes it', () => {
  const file = join(temporaryDirectory('cache'), 'file');
  writeFileSync(file, '');
  const { path, close } = openWorkDirectory({ ODRADEK_CACHE: file });
  const generated = writeGeneratedFile(path, 'shop', 'a');
  close();
  expect([existsSync(generated), existsSync(path)]).toEqual([false, false]);
});

it('deletes nothing if the containers cannot be listed', async () => {
  const directory = temporaryDirectory('cache');
  const path = aged(writeGeneratedFile(directory, 'shop', 'a'));
  await pruneGeneratedFiles(directory, () => Promise.reject(new Error('no daemon')));
  expect(readdirSync(directory)).toEqual([basename(path)]);
});

it('uses a folder that Docker from Snap can read', () => {
  const home = temporaryDirectory();
  vi.stubEnv('HOME', home);
  onTestFinished(() => void vi.unstubAllEnvs());
  const PATH = join(home, 'snap', 'bin');
  mkdirSync(PATH, { recursive: true });
  const pathOf = (): string => openWorkDirectory({ PATH, ODRADEK_CACHE: join(home, '.a') }).path;
  expect(pathOf()).toBe(join(home, '.a', 'compose'));
  writeFileSync(join(PATH, 'docker'), '');
  expect(pathOf()).toBe(join(home, 'snap/docker/common/odradek/compose'));
});
