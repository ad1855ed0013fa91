/** Random renames and removals under a virus scanner, with crashes, must look as they do on a disk without one. */
import { describe, expect, it, vi } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import type { Disk } from '../../../../src/broker/log/disk.ts';
import {
  type DeferringDisk,
  withPendingChanges,
} from '../../../../src/broker/runtime/disk/deferring-disk.ts';
import { nameOf } from '../../../../src/broker/runtime/disk/disk-paths.ts';
import { PendingChanges } from '../../../../src/broker/runtime/disk/pending-changes.ts';
import { isSharingViolation } from '../../../../src/platform/files/sharing-violation.ts';
import { mountDisk } from '../../../simulator/restricted-disk.ts';
import { SimDisk } from '../../../simulator/sim-disk.ts';
import { changesOf } from '../../log/store.ts';

const ROOT = '/data';
const DIRECTORIES = ['d', 'd2', 'f'].map((name) => `${ROOT}/${name}`);
const FILES = ['a', 'b', 'c'];
const JOURNAL = `${ROOT}/.pending-changes`;

function newDisk(): SimDisk {
  const disk = new SimDisk(new Prng(1), { writeLaterProbability: 0, delayMax: 0 });
  disk.makeDirectory(ROOT);
  return disk;
}

function contentsOf(disk: Disk, directory = ROOT): string[] {
  const lines = disk.list(directory).flatMap(({ name, isDirectory }) => {
    const path = `${directory}/${name}`;
    if (path === JOURNAL) return [];
    return isDirectory ? [path, ...contentsOf(disk, path)] : [`${path}=${disk.readFile(path)}`];
  });
  return lines.sort();
}

/** Returns an operation that is valid on `model`. */
function drawOperation(model: Disk, prng: Prng, content: Buffer): (disk: Disk) => void {
  const draw = (items: readonly string[]): string => items[prng.below(items.length)]!;
  const [directory, otherDirectory] = [draw(DIRECTORIES), draw(DIRECTORIES)];
  const [path, other] = [`${directory}/${draw(FILES)}`, `${directory}/${draw(FILES)}`];
  if (!model.exists(directory)) return (disk) => disk.makeDirectory(directory);
  const kind = prng.below(7);
  if (kind === 0 && !model.exists(otherDirectory))
    return (disk) => disk.rename(directory, otherDirectory);
  if (kind <= 1 && model.list(directory).length === 0)
    return (disk) => disk.removeDirectory(directory);
  if (!model.exists(path)) {
    return (disk) => {
      const file = disk.open(path, true);
      disk.writeSync(file, 0, content);
      disk.close(file);
    };
  }
  if (kind <= 3) return (disk) => disk.remove(path);
  if (kind === 4 && path !== other) return (disk) => disk.rename(path, other);
  if (kind === 5) return (disk) => move(disk, path, `${ROOT}/${nameOf(other)}`);
  return (disk) => disk.writeFileAtomic(path, content, true);
}

/** Moves a file to another directory as a truncation does, which copies a file that it cannot rename. */
function move(disk: Disk, from: string, to: string): void {
  try {
    disk.rename(from, to);
  } catch (error) {
    if (!isSharingViolation(error)) throw error;
    disk.writeFileAtomic(to, disk.readFile(from)!, true);
    disk.remove(from);
  }
}

describe('DeferringDisk', () => {
  it.each([1, 2, 3, 4, 5])(
    'DeferringDisk masks the sharing violations that a virus scanner causes (seed %i)',
    (seed) => {
      const prng = new Prng(seed);
      const [model, physical] = [newDisk(), newDisk()];
      const rules = { windowsRenames: true, scanProbability: 0.5, ignoresCase: seed % 2 === 0 };
      let disk = mountDisk(physical, rules, prng, [ROOT]);
      for (let step = 0; step < 400; step++) {
        const operation = drawOperation(model, prng, Buffer.from(`${step}`));
        operation(model);
        operation(disk);
        if (prng.chance(0.5)) disk.takeCompletions();
        if (prng.chance(0.05)) disk = mountDisk(physical, rules, prng, [ROOT]);
        expect(contentsOf(disk), `step ${step}`).toEqual(contentsOf(model));
      }
      expect(physical.exists(JOURNAL)).toBe(true);
      withPendingChanges(physical, [ROOT]).finish();
      expect(contentsOf(physical)).toEqual(contentsOf(model));
      expect(physical.exists(JOURNAL)).toBe(false);
    },
  );

  it('DeferringDisk does not restore a replaced file after its replacement has moved to another directory', () => {
    const physical = newDisk();
    const path = `${ROOT}/d/a`;
    physical.makeDirectory(`${ROOT}/d`);
    physical.writeFileAtomic(path, Buffer.from('damaged'), true);
    const disk = mountDisk(physical, { heldPaths: new Set([path]) }, new Prng(1), [ROOT]);
    disk.writeFileAtomic(path, Buffer.from('repaired'), true);
    move(disk, path, `${ROOT}/aside`);
    withPendingChanges(physical, [ROOT]).finish();
    expect(contentsOf(physical)).toEqual([`${ROOT}/aside=repaired`, `${ROOT}/d`]);
  });

  it('DeferringDisk ignores a journal entry that points outside the log directory', () => {
    const disk = newDisk();
    disk.writeFileAtomic(`${ROOT}/../other`, Buffer.from('kept'), true);
    disk.writeFileAtomic(JOURNAL, Buffer.from('[{"kind":"remove","path":"../other"}]\n'), true);
    withPendingChanges(disk, [ROOT]).finish();
    expect(disk.exists(`${ROOT}/../other`)).toBe(true);
  });

  it('DeferringDisk reads and extends a journal that has CRLF and a byte order mark', () => {
    const physical = newDisk();
    const heldPaths = new Set([`${ROOT}/a`, `${ROOT}/b`]);
    for (const path of heldPaths) physical.writeFileAtomic(path, Buffer.from('x'), true);
    physical.writeFileAtomic(
      JOURNAL,
      Buffer.from('\ufeff[{"kind":"remove","path":"a"}]\r\n'),
      true,
    );
    mountDisk(physical, { heldPaths }, new Prng(1), [ROOT]).remove(`${ROOT}/b`);
    withPendingChanges(physical, [ROOT]).finish();
    expect(contentsOf(physical)).toEqual([]);
  });

  it('DeferringDisk rejects further changes once the journal cannot be written', () => {
    const physical = newDisk();
    physical.writeFileAtomic(`${ROOT}/a`, Buffer.from('a'), true);
    const disk = mountDisk(physical, { heldPaths: new Set([`${ROOT}/a`]) }, new Prng(1), [ROOT]);
    physical.failNext('write', 'EIO');
    expect(() => disk.remove(`${ROOT}/a`)).toThrow('EIO');
    expect(() => disk.open(`${ROOT}/b`, true)).toThrow('EIO');
  });
});

describe('DeferringDisk.shutDown', () => {
  const CHECKPOINT = `${ROOT}/checkpoint`;

  function replaceHeldCheckpoint() {
    const physical = newDisk();
    physical.writeFileAtomic(CHECKPOINT, Buffer.from('old'), true);
    const heldPaths = new Set([CHECKPOINT]);
    const warn = vi.fn();
    const disk = mountDisk(physical, { heldPaths }, new Prng(1), [ROOT], { warn });
    disk.writeFileAtomic(CHECKPOINT, Buffer.from('new'), true);
    return { physical, disk, heldPaths, warn };
  }

  /** The clock of a mounted disk advances by 100 ms with each tick. */
  function passDeadline(disk: DeferringDisk): void {
    for (let tick = 0; tick < 20; tick++) disk.takeCompletions();
  }

  it('DeferringDisk.shutDown waits until another program has closed a file, and leaves no journal', async () => {
    const { physical, disk, heldPaths, warn } = replaceHeldCheckpoint();
    const shutdown = disk.shutDown();
    expect(physical.exists(JOURNAL)).toBe(true);
    heldPaths.clear();
    await shutdown;
    expect(physical.list(ROOT).map(({ name }) => name)).toEqual(['checkpoint']);
    expect(String(physical.readFile(CHECKPOINT))).toBe('new');
    expect(warn).not.toHaveBeenCalled();
  });

  it('DeferringDisk.shutDown warns when a change stays pending, and the next startup applies it', async () => {
    const { physical, disk, warn } = replaceHeldCheckpoint();
    const shutdown = disk.shutDown();
    passDeadline(disk);
    await shutdown;
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/pending-changes.*Apache Kafka/)]]);
    withPendingChanges(physical, [ROOT]).finish();
    expect(String(physical.readFile(CHECKPOINT))).toBe('new');
  });

  it('DeferringDisk.shutDown does not fail for a log directory whose journal cannot be read', async () => {
    const { physical } = replaceHeldCheckpoint();
    vi.spyOn(physical, 'readFile').mockImplementation(() => {
      throw new Error('EIO');
    });
    const disk = withPendingChanges(physical, [ROOT]);
    expect(() => disk.list(ROOT)).toThrow('EIO');
    await disk.shutDown();
    expect(physical.exists(JOURNAL)).toBe(true);
  });
});

it.each([
  { kind: 'rename', path: 'd/a', name: '../b' },
  { kind: 'rename', path: 'd/a', name: '..\\b' },
  { kind: 'rename', path: 'd/a', name: 7 },
  { kind: 'remove', path: 'd/../d/a' },
  { kind: 'remove', path: 'd/./a' },
  { kind: 'readFile', path: 'd/a' },
])('DeferringDisk ignores the invalid journal entry %j', (entry) => {
  const physical = newDisk();
  physical.makeDirectory(`${ROOT}/d`);
  physical.writeFileAtomic(`${ROOT}/d/a`, Buffer.from('kept'), true);
  physical.writeFileAtomic(JOURNAL, Buffer.from(`${JSON.stringify([entry])}\n`), true);
  const disk = withPendingChanges(physical, [ROOT]);
  disk.finish();
  for (const it of [disk, physical])
    expect(contentsOf(it)).toEqual([`${ROOT}/d`, `${ROOT}/d/a=kept`]);
});

it('DeferringDisk moves a file to another folder, and changes files outside its roots directly', () => {
  const physical = newDisk();
  const disk = withPendingChanges(physical, [ROOT]);
  for (const it of ['/other', `${ROOT}/d`]) disk.makeDirectory(it);
  for (const it of ['/other/a', '/other/b', `${ROOT}/a`, `${ROOT}/d/a`])
    disk.writeFileAtomic(it, Buffer.from(it), true);
  disk.rename('/other/a', '/other/c');
  disk.remove('/other/b');
  const held = mountDisk(physical, { heldPaths: new Set([`${ROOT}/d/a`]) }, new Prng(1), [ROOT]);
  // The journal could only record a rename within the folder.
  expect(() => held.rename(`${ROOT}/d/a`, `${ROOT}/b`)).toThrow();
  disk.rename(`${ROOT}/a`, `${ROOT}/d/b`);
  expect([...contentsOf(physical, '/other'), ...contentsOf(physical, `${ROOT}/d`)]).toEqual([
    '/other/c=/other/a',
    `${ROOT}/d/a=${ROOT}/d/a`,
    `${ROOT}/d/b=${ROOT}/a`,
  ]);
});

it('a pending change is durable, and a torn line of the journal is durably gone before the next', () => {
  const physical = newDisk();
  physical.writeFileAtomic(JOURNAL, Buffer.from('[{"kind":"rem'), true);
  const changes = changesOf(physical, (disk) =>
    new PendingChanges(disk, ROOT).record([{ kind: 'remove', path: `${ROOT}/a` }]),
  );
  expect(changes).toBe(`\
flushDirectorySync data
truncate .pending-changes
flushSync .pending-changes
writeSync .pending-changes
flushSync .pending-changes`);
});

it('DeferringDisk defers no removal that fails for another reason than an open file', () => {
  const physical = newDisk();
  physical.makeDirectory(`${ROOT}/d`);
  physical.writeFileAtomic(`${ROOT}/d/a`, Buffer.from('kept'), true);
  expect(() => withPendingChanges(physical, [ROOT]).removeDirectory(`${ROOT}/d`)).toThrow();
  expect(physical.exists(JOURNAL)).toBe(false);
});

it.each([true, false])(
  'a pending removal also hides a name in other case only if case is ignored: %s',
  (is) => {
    const physical = Object.assign(newDisk(), { ignoresCase: () => is });
    const changes = new PendingChanges(physical, ROOT);
    changes.record([{ kind: 'remove', path: `${ROOT}/a` }]);
    expect(changes.involves(`${ROOT}/A`)).toBe(is);
  },
);

it("behind a link, a journal removes only a log's files", () => {
  const physical = Object.assign(newDisk(), { isLink: (path: string) => path === `${ROOT}/d` });
  physical.makeDirectory(`${ROOT}/d`);
  const names = ['my-quorum-state', 'quorum-state.tmp', 'partition.metadata'];
  for (const name of names) physical.writeFileAtomic(`${ROOT}/d/${name}`, Buffer.of(), true);
  const entries = [
    ...names.map((it) => ({ kind: 'remove', path: `d/${it}` })),
    { kind: 'rename', path: 'd/partition.metadata', name: 'my-quorum-state' },
  ];
  physical.writeFileAtomic(JOURNAL, Buffer.from(`${JSON.stringify(entries)}\n`), true);
  const pending = [...new PendingChanges(physical, ROOT).values()];
  expect(pending).toEqual(
    names.slice(1).map((it) => ({ kind: 'remove', path: `${ROOT}/d/${it}` })),
  );
});

it('a pending removal ends if its file disappears by itself', () => {
  const physical = newDisk();
  physical.writeFileAtomic(`${ROOT}/a`, Buffer.of(), true);
  const heldPaths = new Set([`${ROOT}/a`]);
  const disk = mountDisk(physical, { heldPaths }, new Prng(1), [ROOT]);
  disk.remove(`${ROOT}/a`);
  physical.remove(`${ROOT}/a`);
  disk.finish();
  expect(physical.list(ROOT)).toEqual([]);
});

it('a rename that was applied just before a crash keeps its file', () => {
  const physical = newDisk();
  physical.writeFileAtomic(`${ROOT}/b`, Buffer.from('moved'), true);
  const entries = [{ kind: 'rename', path: 'a', name: 'b' }];
  physical.writeFileAtomic(JOURNAL, Buffer.from(`${JSON.stringify(entries)}\n`), true);
  const disk = withPendingChanges(physical, [ROOT]);
  expect(contentsOf(disk)).toEqual([`${ROOT}/b=moved`]);
  disk.finish();
  expect(physical.exists(JOURNAL)).toBe(false);
});

it('the removal of a directory waits for a removed file that Windows still keeps in it', () => {
  const physical = newDisk();
  physical.makeDirectory(`${ROOT}/d`);
  const disk = withPendingChanges(physical, [ROOT]);
  vi.spyOn(physical, 'removeDirectory').mockImplementationOnce(() => {
    throw Object.assign(new Error(), { code: 'ENOTEMPTY' });
  });
  disk.removeDirectory(`${ROOT}/d`);
  expect(contentsOf(disk)).toEqual([]);
  disk.finish();
  expect(contentsOf(physical)).toEqual([]);
});

it('a directory is not renamed while the removal of one of its files is in flight', () => {
  const physical = newDisk();
  physical.makeDirectory(`${ROOT}/d`);
  physical.writeFileAtomic(`${ROOT}/d/a`, Buffer.of(), true);
  const heldPaths = new Set([`${ROOT}/d/a`]);
  const disk = mountDisk(physical, { heldPaths }, new Prng(1), [ROOT]);
  disk.rename(`${ROOT}/d`, `${ROOT}/f`);
  heldPaths.clear();
  const requestRemove = vi.spyOn(physical, 'requestRemove').mockImplementationOnce(() => {});
  disk.requestRemove(`${ROOT}/f/a`, 1);
  for (let tick = 0; tick < 20; tick++) disk.takeCompletions();
  physical.requestRemove(...requestRemove.mock.calls[0]!);
  for (let tick = 0; tick < 20; tick++) disk.takeCompletions();
  expect(contentsOf(physical)).toEqual([`${ROOT}/f`]);
});

it('a pending removal of a file is not applied beside its removal in flight', () => {
  const physical = newDisk();
  physical.writeFileAtomic(`${ROOT}/a`, Buffer.from('old'), true);
  const heldPaths = new Set([`${ROOT}/a`]);
  const disk = mountDisk(physical, { heldPaths }, new Prng(1), [ROOT]);
  disk.rename(`${ROOT}/a`, `${ROOT}/b`);
  heldPaths.clear();
  const requestRemove = vi.spyOn(physical, 'requestRemove').mockImplementationOnce(() => {});
  disk.requestRemove(`${ROOT}/b`, 1);
  for (let tick = 0; tick < 20; tick++) disk.takeCompletions();
  // The late removal would hit this file if it already had the name on disk.
  disk.writeFileAtomic(`${ROOT}/a`, Buffer.from('new'), true);
  physical.requestRemove(...requestRemove.mock.calls[0]!);
  for (let tick = 0; tick < 20; tick++) disk.takeCompletions();
  expect(contentsOf(physical)).toEqual([`${ROOT}/a=new`]);
});
