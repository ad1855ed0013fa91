/** Tests that saving a snapshot removes and overwrites only its own files. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { MemoryDisk } from '../../src/broker/runtime/disk/memory-disk.ts';
import { findShortFile } from '../../src/broker/storage/saved-snapshot.ts';
import { downloadSnapshot } from '../../src/testing/api/download-snapshot.ts';
import { writeSnapshot } from '../../src/testing/snapshots/snapshot-writer.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

function fileOf(path: string, text: string, onRead = (): void => {}) {
  const content = () => {
    onRead();
    return [Buffer.from(text)];
  };
  return { path, sizeBytes: 1, content };
}

it.each(['t-0/0.log', 'broker-1/meta.properties'])(
  'a save that fails at %s removes its own files, but not one that has appeared meanwhile',
  async (path) => {
    const directory = temporaryDirectory();
    const addNotes = (): void => writeFileSync(join(directory, 'notes.txt'), '');
    const files = [fileOf('odradek-snapshot.json', 'a', addNotes), fileOf(path, 'too long')];
    await expect(writeSnapshot(directory, files)).rejects.toThrow('8 bytes instead of 1');
    expect(readdirSync(directory)).toEqual(['notes.txt']);
  },
);

it('of two concurrent saves into one directory, one fails and leaves the files of the other', async () => {
  const directory = temporaryDirectory();
  const saves = await Promise.allSettled(
    ['a', 'b'].map((it) => writeSnapshot(directory, [fileOf('t-0/0.log', it)])),
  );
  const saved = ['a', 'b'].filter((_, index) => saves[index]!.status === 'fulfilled');
  expect([readFileSync(join(directory, 't-0/0.log'), 'utf8')]).toEqual(saved);
});

it("the manifest is written first and meta.properties last, and each broker's folder gets a .gitignore", async () => {
  const directory = temporaryDirectory();
  const order: string[] = [];
  const names = ['odradek-snapshot.json', 't-0/0.log', 'meta.properties'];
  const files = names.map((it) => fileOf(`broker-1/${it}`, 'a', () => void order.push(it)));
  await writeSnapshot(directory, files.toReversed());
  expect(order).toEqual(names);
  expect(readFileSync(join(directory, 'broker-1/.gitignore'), 'utf8')).toBe('!*\n');
});

it('partitions whose names differ only in case are saved, unless one would overwrite the other', async () => {
  const [probe, directory] = [temporaryDirectory(), temporaryDirectory()];
  for (const name of ['a', 'A']) writeFileSync(join(probe, name), '');
  const files = [fileOf('t-0/0.log', 'a'), fileOf('T-0/0.log', 'b')];
  const outcome = await writeSnapshot(directory, files).then(() => 'saved', String);
  expect(outcome).toContain(readdirSync(probe).length === 2 ? 'saved' : 'differ only in case');
});

it('a corrupt manifest does not keep a broker from its directory', () => {
  const disk = new MemoryDisk();
  disk.makeDirectory('/data');
  disk.writeFileAtomic('/data/odradek-snapshot.json', Buffer.from('{"files":['), true);
  expect(findShortFile(disk, '/data')).toBeNull();
});

it.each(['../notes.txt', 't-0/../../notes.txt', '..\\notes.txt', '..', '.', ''])(
  'a download refuses the path %j, and changes no file',
  async (path) => {
    const top = temporaryDirectory();
    writeFileSync(join(top, 'notes.txt'), 'mine');
    const files = [path, 'odradek-snapshot.json'].map((it) => ({ path: it, sizeBytes: 1 }));
    const api = { call: async () => ({ files }), download: () => [Buffer.from('a')] };
    await expect(downloadSnapshot(api as never, 1, join(top, 'saved'))).rejects.toThrow(
      'invalid file path',
    );
    expect(readdirSync(top)).toEqual(['notes.txt']);
    expect(readFileSync(join(top, 'notes.txt'), 'utf8')).toBe('mine');
  },
);

it.each([
  [['meta.properties', 'odradek-snapshot.json'], 'odradek-snapshot.json', 'sent'],
  [
    ['broker-1/meta.properties', 'broker-1/odradek-snapshot.json'],
    'broker-1/odradek-snapshot.json',
    'sent',
  ],
])('a download of %j has the one manifest %s', async (paths, manifest, text) => {
  const directory = temporaryDirectory();
  const files = paths.map((path) => ({ path, sizeBytes: 4 }));
  const api = {
    call: async () => ({ files, takenAtMs: 7 }),
    download: () => [Buffer.from('sent')],
  };
  await downloadSnapshot(api as never, 1, directory);
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  expect(names.filter((it) => it.endsWith('.json'))).toEqual([join(manifest)]);
  expect(readFileSync(join(directory, manifest), 'utf8')).toContain(text);
});
