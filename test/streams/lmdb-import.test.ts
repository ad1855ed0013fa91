/** The import of a file that the package `lmdb` 3.5.9 wrote: three tasks, each with two commits. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { DamagedStateError } from '../../src/streams/core/errors.ts';
import { importLmdb } from '../../src/streams/core/storage/lmdb-import.ts';
import type { StoredFile } from '../../src/streams/core/storage/medium.ts';
import { MemoryEngine } from '../../src/streams/core/storage/memory-engine.ts';
import { type Engine, scan } from '../../src/streams/core/stores/engine.ts';

const FILE = gunzipSync(readFileSync(new URL('../fixtures/streams/data.mdb.gz', import.meta.url)));
const TASKS = ['0_0', '0_1', 'global'];

const fileOf = (bytes: Buffer) =>
  ({ sizeBytes: bytes.length, read: (at, size) => bytes.subarray(at, at + size) }) as StoredFile;

function expectWhole(engine: Engine, id: string): void {
  const storage = engine.open(id);
  const rows = (table: string) => Object.fromEntries(scan(storage.table(table), '', null));
  expect(storage.checkpoints).toEqual(new Map([['log-0', { offset: 2, topicId: id }]]));
  expect(rows('z/rows')).toEqual({ k: id });
  expect(rows('a/rows')).toEqual({
    '': 'empty key',
    '\0\xff': '',
    large: id.repeat(9000),
    [`${'k'.repeat(2500)}a`]: 'a',
    [`${'k'.repeat(2500)}b`]: 'b',
    ...Object.fromEntries(Array.from({ length: 300 }, (_, at) => [`key-${at}`, `${id} ${at}`])),
  });
}

it("an LMDB file replaces the tasks' state, with long keys, large values and checkpoints", () => {
  const engine = new MemoryEngine();
  engine.open('0_1').commit(new Map([['a/rows', new Map([['stale', 'row']])]]), new Map());
  importLmdb(fileOf(FILE), engine);
  expect(engine.taskIds().sort()).toEqual(TASKS);
  for (const id of TASKS) expectWhole(engine, id);
});

it('a truncated LMDB file is reported, and leaves no task with a part of its state', () => {
  for (const size of [0, 100, 4096, 8192, FILE.length >> 1]) {
    const engine = new MemoryEngine();
    expect(() => importLmdb(fileOf(FILE.subarray(0, size)), engine)).toThrow(/truncated/);
    for (const id of engine.taskIds()) expectWhole(engine, id);
  }
});

it('an LMDB file with a page of zeros is reported, unless that page is unused or inside a value', () => {
  const prng = new Prng(1);
  const outcomes = Array.from({ length: 20 }, () => {
    const at = 4096 * prng.below(FILE.length / 4096);
    const engine = new MemoryEngine();
    try {
      importLmdb(fileOf(Buffer.from(FILE).fill(0, at, at + 4096)), engine);
      return engine.taskIds().length;
    } catch (error) {
      return error instanceof DamagedStateError ? 'reported' : error;
    }
  });
  expect(new Set(outcomes)).toEqual(new Set(['reported', TASKS.length]));
});
