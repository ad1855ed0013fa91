/** A time index without a positive timestamp is right if the records have none, and damaged otherwise. */
import { expect, it, vi } from 'vitest';
import { checkSegmentSync } from '../../../../src/broker/log/soundness/segment-check.ts';
import { MemoryDisk } from '../../../../src/broker/runtime/disk/memory-disk.ts';
import { batchOf, cleanUp, newManager, openLog, settle, smallConfig, WALL_MS } from '../store.ts';

const TIME_INDEX = '/data/topic-0/00000000000000000000.timeindex';
const RETENTION_MS = 1000;
const FUTURE_MS = WALL_MS + 100 * RETENTION_MS;
const config = smallConfig({
  segmentBytes: 1 << 20,
  segmentMs: Infinity,
  retentionMs: RETENTION_MS,
});

const repeated = (timestamp: number): number[] => new Array(20).fill(timestamp);

/** Returns the files of a closed and an active segment, each with one batch of 1 kB for each timestamp. */
function written(timestamps: readonly number[]): MemoryDisk {
  const disk = new MemoryDisk();
  const { manager, log } = start(disk);
  for (let i = 0; i < 2; i++) {
    log.roll(WALL_MS);
    for (const it of timestamps)
      log.appendAsLeader(batchOf(['x'.repeat(1000)], {}, it), 0, WALL_MS);
    settle(disk, manager);
  }
  log.updateHighWatermark(log.logEndOffset);
  manager.closeCleanly();
  return disk;
}

function start(disk: MemoryDisk) {
  const { manager, logger } = newManager(disk, {}, config);
  const log = openLog(manager, config);
  const expire = (): void => {
    for (let i = 0; i < 20; i++) {
      cleanUp(disk, manager, WALL_MS + 2 * RETENTION_MS);
      manager.advance(i, WALL_MS);
      settle(disk, manager);
    }
  };
  const warnings = (): string[] => logger.lines.filter((line) => /^(warn|error)/.test(line));
  return { manager, log, expire, warnings };
}

it.each([
  ['no timestamps', repeated(-1)],
  ['one batch without a timestamp', [-1]],
  ['timestamp 0', repeated(0)],
  ['timestamp 0 among none', [...repeated(-1), 0, ...repeated(-1)]],
  ['one timestamp among none', [...repeated(-1), WALL_MS, ...repeated(-1)]],
])('segments with %s load without a rebuild, pass their check, and expire', (_, timestamps) => {
  const disk = written(timestamps);
  const { mock } = vi.spyOn(disk, 'readSync');
  const clean = start(disk);
  expect(clean.warnings()).toEqual([]);
  expect(clean.manager.store.recoveredBytes).toBe(0);
  expect(mock.results.reduce((sum, { value }) => sum + value, 0)).toBeLessThan(5000);
  expect(clean.log.findOffsetByTimestamp(FUTURE_MS)).toBeNull();
  expect(clean.warnings()).toEqual([]);
  for (const segment of clean.log.segments.all)
    expect(checkSegmentSync(clean.log, segment)).toMatchObject({ damage: [], indexFaults: [] });
  const killed = start(disk);
  killed.expire();
  expect(killed.log.logStartOffset).toBe(2 * timestamps.length);
  expect(killed.warnings()).toEqual([]);
});

it.each([
  ['every batch', repeated(FUTURE_MS)],
  ['the first batch', [FUTURE_MS, ...repeated(-1)]],
  ['the last batch', [...repeated(-1), FUTURE_MS]],
  ['a batch among none', [...repeated(-1), FUTURE_MS, ...repeated(-1)]],
  ['a batch among zeros', [...repeated(0), FUTURE_MS, ...repeated(0)]],
])(
  'retention respects the timestamp of %s if the time index is empty or zeroed',
  (_, timestamps) => {
    for (const sizeBytes of [0, 12, 24]) {
      const disk = written(timestamps);
      disk.writeFileAtomic(TIME_INDEX, Buffer.alloc(sizeBytes), true);
      const { log, expire, warnings } = start(disk);
      expire();
      expect(log.logStartOffset).toBe(0);
      expect(log.segments.first.maxTimestamp).toBe(FUTURE_MS);
      expect(warnings()).toEqual([expect.stringContaining('rebuilding')]);
    }
  },
);

it.each(['findOffsetByTimestamp', 'findOffsetOfMaxTimestamp'] as const)(
  '%s finds the only timestamp of a segment whose time index is emptied',
  (search) => {
    const disk = written([...repeated(-1), WALL_MS, ...repeated(-1)]);
    disk.writeFileAtomic(TIME_INDEX, Buffer.of(), true);
    expect(start(disk).log[search](WALL_MS)?.offset).toBe(20);
  },
);

it('a closed segment with one batch and no timestamp can become active again without a warning', () => {
  const disk = written([-1]);
  for (const { name } of disk.list('/data/topic-0'))
    if (/^0+[12]\./.test(name)) disk.remove(`/data/topic-0/${name}`);
  disk.remove('/data/recovery-point-offset-checkpoint');
  const { manager, log } = start(disk);
  log.updateConfig({ ...config, indexIntervalBytes: 4096 });
  log.appendAsLeader(batchOf(['a'], {}, WALL_MS), 0, WALL_MS);
  settle(disk, manager);
  manager.closeCleanly();
  expect(start(disk).warnings()).toEqual([]);
});

it.each(['findOffsetByTimestamp', 'findOffsetOfMaxTimestamp'] as const)(
  '%s has no result until a segment that is too large for one tick is verified',
  (search) => {
    const disk = written([...repeated(-1), WALL_MS, ...repeated(-1)]);
    disk.writeFileAtomic(TIME_INDEX, Buffer.of(), true);
    const { manager, log } = start(disk);
    manager.store.untimedCheckBytesLeft = 0;
    expect(() => log[search](WALL_MS)).toThrow('is being verified');
    settle(disk, manager);
    manager.store.untimedCheckBytesLeft = 0;
    expect(log[search](WALL_MS)?.offset).toBe(20);
  },
);

it('a search does not wait for the segments after its result', () => {
  const disk = written(repeated(WALL_MS));
  const before = start(disk);
  before.log.roll(WALL_MS);
  for (const it of repeated(-1))
    before.log.appendAsLeader(batchOf(['x'.repeat(1000)], {}, it), 0, WALL_MS);
  settle(disk, before.manager);
  before.manager.closeCleanly();
  const { manager, log } = start(disk);
  manager.store.untimedCheckBytesLeft = 0;
  expect(log.findOffsetByTimestamp(WALL_MS)?.offset).toBe(0);
});
