/** What becomes of a future log when its move is cancelled, overtaken by a truncation, or interrupted by a restart. */
import { describe, expect, it, vi } from 'vitest';
import { defaultLogConfig } from '../../../src/broker/log/log-config.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { batchOf, newManager, readValues, settle, WALL_MS } from './store.ts';

const TOPIC_ID = 'JTxoDPvCQMe9ycOsNF7YkA';
const OTHER_ID = 'AAAAAAAAAAAAAAAAAAAAKg';
const [ID_A, ID_B] = ['DbiJ9RDYQHGau7vWAV4VCA', 'I8CNKE4CTCKkDKb5s4OkAQ'];
const SEGMENT = '/a/t-0/00000000000000000000.log';

function open(disk: MemoryDisk) {
  const directories = [
    { path: '/a', directoryId: ID_A },
    { path: '/b', directoryId: ID_B },
  ];
  const { manager, logger } = newManager(disk, { directories });
  const openLog = (topicId = TOPIC_ID) =>
    manager.openLog('t', 0, topicId, defaultLogConfig, WALL_MS, '/a');
  const run = (): void => {
    for (let i = 0; i < 10; i++) {
      manager.beginTick(0, WALL_MS);
      settle(disk, manager);
    }
  };
  /** Returns the log's directory and values. */
  const content = (): string => {
    const log = manager.findLog('t', 0)!;
    return `${log.directory} ${[...readValues(disk, manager, log).values()].join('')}`;
  };
  const finishMove = (): void => {
    run();
    manager.moves.onAssigned(manager.findLog('t', 0)!, ID_B);
    run();
  };
  return { disk, manager, logger, openLog, run, content, finishMove };
}

/** Returns a log with the values x, y and z in `/a`, whose future log in `/b` has caught up. */
function caughtUp() {
  const disk = new MemoryDisk();
  for (const path of ['/a', '/b']) disk.makeDirectory(path);
  const store = open(disk);
  const { manager } = store;
  const log = store.openLog();
  for (const value of 'xyz') log.appendAsLeader(batchOf([value]), 0, WALL_MS);
  log.updateHighWatermark(3);
  manager.moves.moveLog(log, manager.directories[1]!);
  store.run();
  expect(manager.moves.takeCompleted()).toHaveLength(1);
  return { ...store, log };
}

/** Returns the suffixes of the partition's directories in `/b`. */
function copiesIn(disk: MemoryDisk): string[] {
  const names = disk.list('/b').map(({ name }) => name);
  return names.filter((name) => name.startsWith('t-0.')).map((name) => name.replace(/.*-/, ''));
}

describe('a move that has caught up', () => {
  it('waits for the metadata, and is reported again if the controller has not taken it', () => {
    const { manager, log, run, content, finishMove } = caughtUp();
    manager.moves.onAssigned(log, ID_A);
    run();
    expect(content()).toBe('/a/t-0 xyz');
    expect(manager.moves.takeCompleted()).toEqual([]);
    manager.moves.onNotAssigned();
    run();
    expect(manager.moves.takeCompleted()).toHaveLength(1);
    finishMove();
    expect(content()).toBe('/b/t-0 xyz');
  });

  it('keeps the mark of a log that must be copied again', () => {
    const { disk, log, finishMove } = caughtUp();
    log.missing.setNeedsCopy(true);
    finishMove();
    const { directory, missing } = open(disk).openLog();
    expect([directory, missing.needsCopy]).toEqual(['/b/t-0', true]);
  });

  it('keeps the offset up to which the log lacks tombstones', () => {
    const { manager, log, finishMove } = caughtUp();
    log.missing.tombstones.extendTo(2);
    finishMove();
    const { directory, missing } = manager.findLog('t', 0)!;
    expect([directory, missing.tombstones.endOffset]).toEqual(['/b/t-0', 2]);
  });

  it('lets the cleaner have the log again when it is cancelled', () => {
    const { disk, manager, log, run } = caughtUp();
    log.updateConfig({ ...log.config, cleanupCompact: true });
    log.roll(WALL_MS);
    run();
    manager.advance(15_000, WALL_MS);
    expect(log.isBeingRewritten).toBe(false);
    manager.moves.moveLog(log, log.logDirectory);
    expect(copiesIn(disk)).toEqual(['delete']);
    manager.advance(30_000, WALL_MS);
    // The cleaner's search waits for the first checkpoint of the log start offsets.
    while (manager.housekeeping.isBusy) {
      run();
      manager.advance(30_000, WALL_MS);
    }
    expect(log.isBeingRewritten).toBe(true);
  });

  it('follows a truncation and new records at the same offsets', () => {
    const { log, content, finishMove } = caughtUp();
    log.truncateTo(1, WALL_MS);
    for (const value of 'pq') log.appendAsLeader(batchOf([value]), 1, WALL_MS);
    finishMove();
    expect(content()).toBe('/b/t-0 xpq');
  });

  it('follows a new log start offset', () => {
    const { log, content, finishMove } = caughtUp();
    log.deleteRecordsBefore(2);
    finishMove();
    expect(content()).toBe('/b/t-0 z');
  });

  it('ends with an error if the log cannot be read', () => {
    const { manager, log, logger, content, finishMove } = caughtUp();
    log.appendAsLeader(batchOf(['p']), 0, WALL_MS);
    vi.spyOn(log, 'read').mockReturnValueOnce({ kind: 'outOfRange' });
    finishMove();
    expect(manager.moves.find(log)).toBeUndefined();
    expect(logger.lines).toContainEqual(expect.stringMatching(/^error .a.t-0 was not moved/));
    expect(content()).toBe('/a/t-0 xyzp');
  });

  it.each(['/a', '/b'])('keeps the records if a rename in %s fails', (path) => {
    const { disk, manager, finishMove } = caughtUp();
    const rename = disk.rename.bind(disk);
    disk.rename = (from, to) => {
      if (from.startsWith(`${path}/t-0`)) throw Object.assign(new Error('EIO'), { code: 'EIO' });
      rename(from, to);
    };
    finishMove();
    expect(manager.directories.filter(({ error }) => error !== null)).toMatchObject([{ path }]);
    disk.rename = rename;
    const again = open(disk);
    again.manager.moves.promote('t', 0, TOPIC_ID, ID_B);
    again.openLog();
    again.finishMove();
    expect(again.content()).toBe('/b/t-0 xyz');
  });
});

describe('a future log that is found at startup', () => {
  it('is set aside, and the move starts over, if it has records that the log has lost', () => {
    const { disk } = caughtUp();
    const firstBatch = disk.readFile(SEGMENT)!.subarray(0, batchOf(['x']).length);
    disk.writeFileAtomic(SEGMENT, firstBatch, true);
    const { openLog, content, finishMove, logger } = open(disk);
    openLog().appendAsLeader(batchOf(['p', 'q']), 1, WALL_MS);
    finishMove();
    expect(content()).toBe('/b/t-0 xpq');
    expect(copiesIn(disk)).toEqual(['stray']);
    expect(logger.lines).toContainEqual(expect.stringContaining('move left offsets 0 to 2 of t-0'));
  });

  it.each([
    ['replaces a missing log if the metadata assigns its directory', TOPIC_ID, ID_B, true],
    ['is set aside if the metadata assigns another directory', TOPIC_ID, ID_A, false],
    ['is set aside if it belongs to another topic id', OTHER_ID, ID_B, false],
  ])('%s', (_, topicId, directoryId, isPromoted) => {
    const { disk } = caughtUp();
    disk.rename('/a/t-0', '/gone');
    const { manager, openLog, content } = open(disk);
    manager.moves.promote('t', 0, topicId, directoryId);
    openLog(topicId);
    manager.moves.removeUnclaimed(manager.directories);
    expect(content()).toBe(isPromoted ? '/b/t-0 xyz' : '/a/t-0 ');
    expect(copiesIn(disk)).toEqual(isPromoted ? [] : ['stray']);
  });
});
