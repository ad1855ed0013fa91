/** The storage engine against a map, with merges, restarts, crashes and damaged files. */
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { DamagedStateError } from '../../src/streams/core/errors.ts';
import { LsmEngine } from '../../src/streams/core/storage/lsm-engine.ts';
import { MemoryEngine } from '../../src/streams/core/storage/memory-engine.ts';
import { scan, type TaskStorage, type Writes } from '../../src/streams/core/stores/engine.ts';
import { StateDirectory } from '../../src/streams/runtime/state-directory.ts';
import { byTier } from '../support/tier.ts';

type Rows = Map<string, string | null>;

function newDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), 'odradek-state-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

/** Opens a directory as a new process does. */
function openOnDisk(path: string): LsmEngine {
  const files = new StateDirectory(path);
  onTestFinished(() => files.close());
  return new LsmEngine(files);
}

const writesOf = (rows: Rows): Writes => new Map([['s/rows', rows]]);
const checkpointAt = (offset: number) => new Map([['changelog-0', { offset, topicId: 'id' }]]);
const rowsOf = (storage: TaskStorage) => [...scan(storage.table('s/rows'), '', null)];

describe.each(['memory', 'disk'])('in %s', (medium) => {
  it.each(byTier([1], [1, 2, 3, 4, 5, 6]))(
    'the engine reads like a map, with empty and long keys, seed %i',
    (seed) => {
      const prng = new Prng(seed);
      const path = newDirectory();
      const randomKey = (): string =>
        'k'.repeat(prng.chance(0.03) ? 3000 : 0) +
        Array.from({ length: prng.below(6) }, () => '\0k\x80\xff'[prng.below(4)]).join('');
      const randomRows = (): Rows =>
        new Map(
          Array.from({ length: prng.below(200) }, () => {
            const size = prng.chance(0.002) ? 70_000 : prng.below(70);
            return [
              randomKey(),
              prng.chance(0.3) ? null : String(prng.uint32()).repeat(size).slice(0, size),
            ];
          }),
        );
      let storage = (medium === 'disk' ? openOnDisk(path) : new MemoryEngine()).open('0_0');
      const models = new Map(['a/rows', 'b/rows'].map((name): [string, Rows] => [name, new Map()]));
      for (let round = 0; round < byTier(25, 120); round++) {
        const newWrites = (): Writes =>
          new Map([...models.keys()].map((name) => [name, randomRows()]));
        const [staged, writes] = [newWrites(), newWrites()];
        const isRolledBack = prng.chance(0.5);
        storage.stage(staged);
        if (isRolledBack) storage.rollBack();
        storage.commit(writes, checkpointAt(round));
        if (medium === 'disk' && prng.chance(0.2)) {
          storage.stage(newWrites());
          storage = openOnDisk(path).open('0_0');
        }
        expect(storage.checkpoints).toEqual(checkpointAt(round));
        for (const [name, model] of models) {
          for (const [key, value] of [
            ...(isRolledBack ? [] : staged.get(name)!),
            ...writes.get(name)!,
          ])
            model.set(key, value);
          const table = storage.table(name);
          const sorted = [...model]
            .filter(([, value]) => value !== null)
            .sort(([a], [b]) => (a < b ? -1 : 1));
          // Half of the rounds have no range reads, which selects the other merge policy.
          for (let read = 0; read < 60; read++) {
            const [from, to, limit] = [
              randomKey(),
              prng.chance(0.3) ? null : randomKey(),
              1 + prng.below(40),
            ];
            expect(table.get(from)).toBe(model.get(from) ?? undefined);
            if (round % 20 < 10 && read > 3) continue;
            const isReverse = prng.chance(0.5);
            const wanted = sorted.filter(([key]) => key >= from && (to === null || key < to));
            const page = table.page(from, to, limit, isReverse);
            expect(page.join()).toBe(
              (isReverse ? wanted.reverse() : wanted).slice(0, limit).join(),
            );
          }
        }
      }
    },
  );
});

it('merges take several commits, survive a crash in between, and reclaim the space of old values', () => {
  const path = newDirectory();
  const storage = openOnDisk(path).open('0_0');
  const runCount = (): number => readdirSync(join(path, 'tasks/0_0')).length - 1;
  const rowsFor = (round: number): Rows =>
    new Map(
      Array.from({ length: 50 }, (_, at) => [`${round % 16}-${at}`, String(round).padEnd(12_000)]),
    );
  for (let round = 0; round < 16; round++)
    storage.commit(writesOf(rowsFor(round)), checkpointAt(round));
  expect(runCount()).toBe(17);

  const copy = newDirectory();
  cpSync(path, copy, { recursive: true });
  expect(rowsOf(openOnDisk(copy).open('0_0'))).toHaveLength(800);
  expect(readdirSync(join(copy, 'tasks/0_0'))).toHaveLength(17);

  for (let idle = 0; idle < 3; idle++) storage.commit(new Map(), checkpointAt(15));
  expect([runCount(), rowsOf(storage).length]).toEqual([1, 800]);

  const inMemory = new MemoryEngine().open('0_0');
  for (let round = 0; round < 96; round++)
    inMemory.commit(writesOf(rowsFor(round)), checkpointAt(round));
  expect(inMemory.table('s/rows').sizeBytes).toBeLessThan(3 * 800 * 12_000);
});

it("a file manager's file among the tasks is not a task", () => {
  const path = newDirectory();
  openOnDisk(path).open('0_0').commit(new Map(), checkpointAt(1));
  writeFileSync(join(path, 'tasks/.DS_Store'), '');
  expect(openOnDisk(path).taskIds()).toEqual(['0_0']);
});

describe('damaged files', () => {
  function written(): { path: string; file: (name: string) => string } {
    const path = newDirectory();
    const files = new StateDirectory(path);
    new LsmEngine(files).open('0_0').commit(writesOf(new Map([['key', 'value']])), checkpointAt(1));
    // Windows may keep the name of a deleted file until it is closed.
    files.close();
    return { path, file: (name) => join(path, 'tasks/0_0', name) };
  }
  const flipByte = (file: string, at: number): void => {
    const bytes = readFileSync(file);
    bytes[at < 0 ? bytes.length + at : at]! ^= 1;
    writeFileSync(file, bytes);
  };

  it.each<[string, string, (file: string) => void]>([
    ['a truncated run', '0.run', (file) => truncateSync(file, 5)],
    ['a missing run', '0.run', (file) => rmSync(file)],
    ['a changed filter', '0.run', (file) => flipByte(file, -1)],
    ['an empty manifest', 'manifest', (file) => truncateSync(file, 0)],
    ['a changed manifest', 'manifest', (file) => flipByte(file, -5)],
  ])('%s is found when the task is opened', (_, name, damage) => {
    const { path, file } = written();
    damage(file(name));
    const engine = openOnDisk(path);
    expect(engine.open('0_0').damage).toMatch(/file 0|manifest/);
    engine.delete('0_0');
    expect([engine.open('0_0').damage, rowsOf(engine.open('0_0'))]).toEqual([null, []]);
  });

  it('a changed block is found when it is read, and the next process knows it', () => {
    const { path, file } = written();
    flipByte(file('0.run'), 6);
    expect(() => openOnDisk(path).open('0_0').table('s/rows').get('key')).toThrow(
      DamagedStateError,
    );
    expect(openOnDisk(path).open('0_0').damage).not.toBeNull();
  });
});

it('a retained table outlives merges and a rollback, and its files are deleted after its release', () => {
  const path = newDirectory();
  const storage = openOnDisk(path).open('0_0');
  storage.commit(writesOf(new Map([['a', 'old']])), checkpointAt(0));
  storage.stage(writesOf(new Map([['b', 'staged']])));
  const retained = storage.retain('s/rows', [['c', 'attached']]);
  const runFiles = () =>
    readdirSync(join(path, 'tasks', '0_0')).filter((it) => it.endsWith('.run'));
  const files = runFiles();
  storage.rollBack();
  for (let i = 1; i < 20; i++) storage.commit(writesOf(new Map([['a', 'new']])), checkpointAt(i));
  const rows = [retained.table, retained.attachment].flatMap((it) => [...scan(it, '', null)]);
  expect(Object.fromEntries(rows)).toEqual({ a: 'old', b: 'staged', c: 'attached' });
  expect(rowsOf(storage)).toEqual([['a', 'new']]);
  retained.release();
  storage.commit(new Map(), checkpointAt(20));
  expect(runFiles().filter((it) => files.includes(it))).toEqual([]);
});
