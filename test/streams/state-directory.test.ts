/** Tests which files of a state directory are removed, and when. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { StateDirectory } from '../../src/streams/runtime/state-directory.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

let top: string;
let state: StateDirectory;

beforeEach(() => {
  top = temporaryDirectory();
  state = new StateDirectory(top);
});

afterEach(() => {
  state.close();
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

function write(...names: string[]): void {
  for (const name of names) {
    fs.mkdirSync(dirname(join(top, name)), { recursive: true });
    fs.writeFileSync(join(top, name), name);
  }
}

const listing = (folder: string): string[] => fs.readdirSync(join(top, folder)).sort();

it('a task removes only the runs that its manifest lacks, and its deletion only its own files', () => {
  const others = ['1.run.bak', 'dry.run', 'my1.run'];
  write(
    ...['1.run', '12.run', 'manifest', 'manifest.new', ...others].map((it) => `tasks/0_1/${it}`),
  );
  write('tasks/0_10/1.run');
  expect([...state.open('0_1').openOnly([12]).keys()]).toEqual([12]);
  expect(listing('tasks/0_1')).toEqual(['12.run', 'manifest', 'manifest.new', ...others].sort());
  state.delete('0_1');
  expect([listing('tasks/0_1'), listing('tasks/0_10')]).toEqual([others, ['1.run']]);
});

it('the deletion of a linked task removes only the link', () => {
  write('backup/manifest', 'backup/1.run');
  fs.symlinkSync(join(top, 'backup'), join(top, 'tasks/0_0'), 'junction');
  state.delete('0_0');
  expect([listing('tasks'), listing('backup')]).toEqual([[], ['1.run', 'manifest']]);
});

it('a manifest is durable before it replaces the last one, and the LMDB file goes last', () => {
  write('data.mdb');
  const steps: string[] = [];
  vi.spyOn(fs, 'fsyncSync').mockImplementation(() => {
    const hasLmdb = fs.existsSync(join(top, 'data.mdb'));
    steps.push(`${listing('tasks/0_0')}${hasLmdb ? '' : ' without LMDB'}`);
  });
  syncBuiltinESMExports();
  state.takeLmdbFile(() => {
    state.open('0_0').writeManifest('new');
    return true;
  });
  const directories = process.platform === 'win32' ? [] : Array(3).fill('manifest');
  expect([steps, listing('.')]).toEqual([['manifest.new', ...directories], ['tasks']]);
});

it('the LMDB file stays if its import fails', () => {
  write('data.mdb');
  const failing = () => {
    throw new Error('the disk is full');
  };
  expect(() => state.takeLmdbFile(failing)).toThrow('the disk is full');
  expect(listing('.')).toEqual(['data.mdb', 'tasks']);
});

it('a removed run frees its descriptor once, and a late read reaches no other file', () => {
  const file = state.open('0_0').create(1);
  const [closeSync, readSync] = [vi.spyOn(fs, 'closeSync'), vi.spyOn(fs, 'readSync')];
  readSync.mockReturnValue(0);
  syncBuiltinESMExports();
  file.remove();
  state.close();
  file.read(0, 1);
  expect([closeSync.mock.calls.length, readSync.mock.calls[0]![0]]).toEqual([1, -1]);
});

it('closing the directory frees the descriptors of all tasks', () => {
  for (const task of ['0_0', '0_1']) state.open(task).create(1);
  const closeSync = vi.spyOn(fs, 'closeSync');
  syncBuiltinESMExports();
  state.close();
  expect(closeSync).toHaveBeenCalledTimes(2);
});

it('a run has each byte after short writes', () => {
  const file = state.open('0_0').create(1);
  const { writeSync } = fs;
  const writeTwo = (fd: number, bytes: Buffer, at: number, length: number, position: number) =>
    writeSync(fd, bytes, at, Math.min(length, 2), position);
  vi.spyOn(fs, 'writeSync').mockImplementation(writeTwo as never);
  syncBuiltinESMExports();
  for (const text of ['abcde', 'fgh']) file.append(Buffer.from(text));
  expect(fs.readFileSync(join(top, 'tasks/0_0/1.run'), 'utf8')).toBe('abcdefgh');
});
