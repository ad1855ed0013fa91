/** Tests which files the object store in a directory changes. */
import * as fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { DirectoryBackend } from '../../../src/broker/runtime/tiering/directory-backend.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

let top: string;
let store: DirectoryBackend;

beforeEach(async () => {
  top = temporaryDirectory();
  store = new DirectoryBackend(join(top, 'tier'), true, new AbortController().signal);
  await store.check();
});

const listing = (): string[] =>
  fs
    .readdirSync(top, { recursive: true })
    .map((it) => String(it).replaceAll('\\', '/'))
    .sort();

it('a deletion removes its object and the empty folders above it, but never the root', async () => {
  for (const key of ['t/0/a', 't/0/ab', 't/1/a']) await store.replace(key, Buffer.from(key));
  for (const key of ['t/0/a', 't/1/a', 't/1/a']) await store.delete(key);
  await expect(store.delete('t')).rejects.toThrow();
  expect(listing()).toEqual(['tier', 'tier/t', 'tier/t/0', 'tier/t/0/ab']);
  await store.delete('t/0/ab');
  expect(listing()).toEqual(['tier']);
});

it('a replacement is whole, and one that fails leaves no file', async () => {
  for (const text of ['longer', 'new']) await store.replace('t/a', Buffer.from(text));
  await expect(store.replace('t', Buffer.from('in place of a folder'))).rejects.toThrow();
  expect([String(await store.find('t/a')), listing()]).toEqual([
    'new',
    ['tier', 'tier/t', 'tier/t/a'],
  ]);
});

it.each(['../notes', '../tier2/a', 't/../../notes', '', '.'])(
  'the key "%s" changes nothing',
  async (key) => {
    fs.writeFileSync(join(top, 'notes'), '');
    await expect(store.delete(key)).rejects.toThrow('lies outside');
    await expect(store.replace(key, Buffer.from('a'))).rejects.toThrow('lies outside');
    expect(listing()).toEqual(['notes', 'tier']);
  },
);

it('a missing root, as of a volume that is not mounted, is an error and not an empty store', async () => {
  fs.rmdirSync(join(top, 'tier'));
  await expect(store.find('a')).rejects.toThrow('ENOENT');
  await expect(store.delete('a')).rejects.toThrow('ENOENT');
  await expect(store.replace('t/a', Buffer.from('a'))).rejects.toThrow('ENOENT');
  const unowned = new DirectoryBackend(join(top, 'tier'), false, new AbortController().signal);
  await expect(unowned.check()).rejects.toThrow('ENOENT');
  expect(listing()).toEqual([]);
});

it('each directory of a new root is fsynced in its parent', async () => {
  const open = vi.spyOn(fs.promises, 'open');
  syncBuiltinESMExports();
  onTestFinished(() => {
    open.mockRestore();
    syncBuiltinESMExports();
  });
  await new DirectoryBackend(join(top, 'a', 'b'), true, new AbortController().signal).check();
  const parents = process.platform === 'win32' ? [] : [join(top, 'a'), top];
  expect(open.mock.calls.flat()).toEqual(parents);
});
