/** The checks neither reject a sound log, nor read a whole segment of it in one tick. */
import { expect, it, vi } from 'vitest';
import type { LogConfig } from '../../../../src/broker/log/log-config.ts';
import { MemoryDisk } from '../../../../src/broker/runtime/disk/memory-disk.ts';
import {
  setBaseOffset,
  setPartitionLeaderEpoch,
} from '../../../../src/protocol/records/record-batch.ts';
import { batchPositions, flipBits } from '../../../simulator/file-damage.ts';
import {
  batchOf,
  newManager,
  openLog,
  readValues,
  settle,
  smallConfig,
  WALL_MS,
} from '../store.ts';

const FIRST = '/data/topic-0/00000000000000000000.log';
const GAP_FILE = '/data/topic-0/offset-gap-checkpoint';
const LARGE = smallConfig({ segmentBytes: 1 << 30, indexIntervalBytes: 4096 });
const COMPACTED = { ...LARGE, cleanupCompact: true };

/** Returns the files of a follower that has copied 200 batches of 1 kB, `step` offsets apart, and has shut down cleanly. */
function copied(config: LogConfig, step: number): MemoryDisk {
  const disk = new MemoryDisk();
  const { manager } = newManager(disk, {}, config);
  const log = openLog(manager, config);
  for (let i = 0; i < 200; i++) {
    const batch = batchOf(['x'.repeat(1000)], {}, WALL_MS + i);
    setBaseOffset(batch, 0, i * step);
    setPartitionLeaderEpoch(batch, 0, 0);
    log.appendAsFollower(batch, WALL_MS);
  }
  settle(disk, manager);
  manager.closeCleanly();
  return disk;
}

function reopen(disk: MemoryDisk, config: LogConfig) {
  const { manager } = newManager(disk, {}, config);
  return { manager, log: openLog(manager, config) };
}

function countReadBytes(disk: MemoryDisk): () => number {
  const { mock } = vi.spyOn(disk, 'readSync');
  return () => mock.results.reduce((sum, { value }) => sum + value, 0);
}

it("Apache Kafka's copy of a topic that is no longer compacted has no damage between its segments", () => {
  const config = smallConfig({ segmentBytes: 50_000 });
  const disk = copied(config, 3);
  disk.remove(GAP_FILE);
  const { manager, log } = reopen(disk, config);
  expect(readValues(disk, manager, log).size).toBe(200);
  expect(log.damage).toEqual([]);
});

it('a truncation after a restart replays the producers from their snapshot, not from the start of the segment', () => {
  const disk = copied(LARGE, 1);
  const { manager, log } = reopen(disk, LARGE);
  log.appendAsLeader(batchOf(['kept']), 0, WALL_MS);
  log.appendAsLeader(batchOf(['truncated']), 0, WALL_MS);
  settle(disk, manager);
  const readBytes = countReadBytes(disk);
  log.truncateTo(201, WALL_MS);
  expect(log.logEndOffset).toBe(201);
  expect(readBytes()).toBeLessThan(50_000);
});

it('a search by time does not verify a compacted segment because of its gaps', () => {
  const disk = copied(COMPACTED, 3);
  const { log } = reopen(disk, COMPACTED);
  const readBytes = countReadBytes(disk);
  expect(log.findOffsetByTimestamp(WALL_MS + 100)).toMatchObject({ offset: 300 });
  expect(log.findOffsetByTimestamp(WALL_MS + 1)).toMatchObject({ offset: 3 });
  expect(readBytes()).toBeLessThan(100_000);
});

it('a search by time in a compacted segment does not return a damaged base offset', () => {
  const config = { ...COMPACTED, indexIntervalBytes: 1 << 20 };
  const disk = copied(config, 3);
  flipBits(disk, FIRST, batchPositions(disk.readFile(FIRST)!)[1]! + 7, 0x10);
  expect(() => reopen(disk, config).log.findOffsetByTimestamp(WALL_MS + 1)).toThrow(FIRST);
});
