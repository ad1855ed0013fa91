/** One log through the manager: reads, rolling, retention, deletion, failures. */

import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { randomUuid, ZERO_UUID } from '../../../src/base/uuid.ts';
import { formatLines, parseLines } from '../../../src/broker/log/checkpoints.ts';
import { defaultCleanerOptions } from '../../../src/broker/log/cleaner/log-cleaner.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import { defaultLogConfig, type LogConfig } from '../../../src/broker/log/log-config.ts';
import type { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import { lastOffset } from '../../../src/protocol/records/record-batch.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import {
  batchOf,
  cleanUp,
  deleteDue,
  newManager,
  openLog,
  ROOT,
  readData,
  readValues,
  settle,
  smallConfig,
  WALL_MS,
} from './store.ts';

function fill(log: Log, manager: LogManager, count: number, stepMs = 0): void {
  for (let i = 0; i < count; i++) {
    const timestamp = WALL_MS + i * stepMs;
    log.appendAsLeader(batchOf([`value-${i}-${'x'.repeat(100)}`], {}, timestamp), 0, timestamp);
    if (i % 3 === 0) manager.writeQueued();
  }
  manager.writeQueued();
  log.requestFlush();
}

function newLog(config: LogConfig): { disk: MemoryDisk; manager: LogManager; log: Log } {
  const disk = new MemoryDisk();
  const { manager } = newManager(disk, {}, config);
  return { disk, manager, log: openLog(manager, config) };
}

const names = (disk: MemoryDisk): string[] => disk.list(`${ROOT}/topic-0`).map(({ name }) => name);

describe('reading', () => {
  it('a read returns only written, complete batches, and at least one if requested', () => {
    const { disk, manager, log } = newLog(defaultLogConfig);
    log.appendAsLeader(batchOf(['a', 'b', 'c']), 0, WALL_MS);
    log.appendAsLeader(batchOf(['d']), 0, WALL_MS);
    expect(log.read(0, 1000, 4, true)).toMatchObject({ kind: 'data', sizeBytes: 0 });
    manager.writeQueued();
    expect(log.writtenEndOffset).toBe(4);
    const whole = readData(disk, manager, log, 1, 1000);
    expect(whole).toMatchObject({ firstOffset: 1, nextOffset: 4 });
    expect(lastOffset(whole.chunks[0]!, 0)).toBe(2);
    expect(log.read(1, 1, 4, true)).toMatchObject({ nextOffset: 3 });
    expect(log.read(1, 1, 4, false)).toMatchObject({ sizeBytes: 0, nextOffset: 1 });
    // A read ends before the batch that reaches the end offset.
    expect(log.read(0, 1000, 2, true)).toMatchObject({ sizeBytes: 0 });
    expect(log.read(0, 1000, 3, true)).toMatchObject({ nextOffset: 3 });
    expect(log.read(4, 1000, 4, true)).toMatchObject({ kind: 'data', sizeBytes: 0 });
    expect(log.read(5, 1000, 9, true)).toEqual({ kind: 'outOfRange' });
    expect(log.read(-1, 1000, 9, true)).toEqual({ kind: 'outOfRange' });
  });

  it('a read finds an offset among many small batches in the tail, and returns adjacent ones as one chunk', () => {
    const { manager, log } = newLog(defaultLogConfig);
    for (let i = 0; i < 3000; i++) log.appendAsLeader(batchOf([`${i}`]), 0, WALL_MS);
    manager.writeQueued();
    for (const offset of [0, 1, 300, 1499, 2998, 2999]) {
      const read = log.read(offset, 40_000, 3000, true);
      if (read.kind !== 'data') throw new Error(read.kind);
      expect(read.chunks).toHaveLength(1);
      expect(lastOffset(read.chunks[0]!, 0)).toBe(offset);
      expect(read.chunks[0]!.length).toBe(read.sizeBytes);
    }
    const all = log.read(0, 1e9, 3000, true);
    expect(all).toMatchObject({ nextOffset: 3000, sizeBytes: log.sizeBytes });
  });

  it('reads batches of any size from disk when the tail no longer has them', () => {
    const { disk, manager, log } = newLog(smallConfig({ segmentBytes: 1024 * 1024 }));
    const sizes = [10, 300_000, 20, 70_000, 5, 5];
    for (const size of sizes) log.appendAsLeader(batchOf(['y'.repeat(size)]), 0, WALL_MS);
    manager.writeQueued();
    log.tail.clear();
    const first = log.read(0, 100, 6, true);
    expect(first.kind).toBe('pending');
    expect(log.read(0, 100, 6, true)).toEqual(first);
    manager.writeQueued();
    manager.onCompletions(disk.takeCompletions());
    expect(manager.takeCompletedReads()).toEqual([
      { log, readId: (first as { readId: number }).readId },
    ]);
    for (let offset = 0; offset < sizes.length; offset++) {
      const read = readData(disk, manager, log, offset, 1);
      expect(read.nextOffset).toBe(offset + 1);
      expect(read.sizeBytes).toBeGreaterThan(sizes[offset]!);
    }
    expect(readData(disk, manager, log, 4, 1_000_000)).toMatchObject({ nextOffset: 6 });
  });

  it('the log never modifies bytes that a read has returned', () => {
    const disk = new MemoryDisk();
    const { manager } = newManager(disk, { tailBytesMax: 1 });
    const log = openLog(manager);
    log.appendAsLeader(batchOf(['z'.repeat(50_000)]), 0, WALL_MS);
    manager.writeQueued();
    const read = readData(disk, manager, log, 0, 1);
    const before = Buffer.concat(read.chunks);
    for (let i = 0; i < 200; i++) {
      log.appendAsLeader(batchOf(['w'.repeat(50_000)]), 0, WALL_MS);
      manager.writeQueued();
    }
    expect(Buffer.concat(read.chunks).equals(before)).toBe(true);
    expect(log.read(0, 1, 1, true).kind).toBe('pending');
  });
});

describe('the tail in memory', () => {
  it('reads a small batch correctly when the large batch before it outlives its slab', () => {
    const mebibyte = 1024 * 1024;
    const disk = new MemoryDisk();
    const { manager } = newManager(disk, { tailBytesMax: 6 * mebibyte });
    const log = openLog(manager);
    const other = manager.openLog('other', 0, ZERO_UUID, defaultLogConfig, WALL_MS);
    const append = (to: Log, value: string): void => {
      to.appendAsLeader(batchOf([value]), 0, WALL_MS);
      manager.writeQueued();
    };
    const next = 'o'.repeat(70_000);
    append(other, next);
    for (const value of ['before', 'x'.repeat(1.5 * mebibyte), 'behind']) append(log, value);
    for (let i = 0; i < 100; i++) {
      append(other, next);
      const { chunks } = readData(disk, manager, log, 2, 1);
      const [batch] = decodeBatches(Buffer.concat(chunks));
      expect(batch?.records.map(({ value }) => String(value))).toEqual(['behind']);
    }
  });
});

describe('rolling', () => {
  it('a roll by size writes indexes and a snapshot, and advances the recovery point', () => {
    const config = smallConfig({ segmentBytes: 2000 });
    const { disk, manager, log } = newLog(config);
    fill(log, manager, 30);
    expect(log.segments.all.every((segment) => segment.sizeBytes <= 2000)).toBe(true);
    settle(disk, manager);
    expect(log.recoveryPoint).toBe(30);
    const base = String(log.segments.active.baseOffset).padStart(20, '0');
    expect(names(disk)).toContain(`${base}.snapshot`);
    expect(names(disk)).toContain('00000000000000000000.index');
    expect([...readValues(disk, manager, log).keys()].length).toBe(30);
  });

  it('the log rolls by record time, and rejects a batch that is larger than a segment', () => {
    const { manager, log } = newLog(smallConfig({ segmentBytes: 100_000, segmentMs: 1000 }));
    fill(log, manager, 21, 100);
    expect(log.segments.all.map((segment) => segment.baseOffset)).toEqual([0, 11]);
    const info = log.appendAsLeader(batchOf(['x'.repeat(200_000)]), 0, WALL_MS);
    expect(info.errorCode).toBe(ErrorCode.RECORD_LIST_TOO_LARGE);
  });

  it('the log gives a replicated batch that is larger than segment.bytes its own segment', () => {
    const { disk, manager, log } = newLog(smallConfig({ segmentBytes: 1000 }));
    const values = ['a', 'x'.repeat(2000), 'b'];
    values.forEach((value, baseOffset) => {
      const batch = batchOf([value], { baseOffset, partitionLeaderEpoch: 0 });
      expect(log.appendAsFollower(batch, WALL_MS).errorCode).toBe(ErrorCode.NONE);
    });
    expect(log.segments.all.map((segment) => segment.baseOffset)).toEqual([0, 1, 2]);
    settle(disk, manager);
    expect([...readValues(disk, manager, log).values()]).toEqual(values);
  });
});

describe('retention', () => {
  it('retention by time deletes whole old segments, and removes their files after a delay', () => {
    const config = smallConfig({ segmentBytes: 2000, retentionMs: 10_000 });
    const { disk, manager, log } = newLog(config);
    fill(log, manager, 40, 1000);
    settle(disk, manager);
    log.updateHighWatermark(log.logEndOffset);
    cleanUp(disk, manager, WALL_MS + 39_000);
    expect(log.logStartOffset).toBeGreaterThan(15);
    expect(log.logStartOffset).toBeLessThanOrEqual(29);
    expect(names(disk).some((name) => name.endsWith('.log.deleted'))).toBe(true);
    manager.advance(59_999, WALL_MS);
    expect(names(disk).some((name) => name.endsWith('.deleted'))).toBe(true);
    deleteDue(disk, manager, 60_000);
    expect(names(disk).some((name) => name.endsWith('.deleted'))).toBe(false);
    cleanUp(disk, manager, WALL_MS * 2);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([40, 40]);
    settle(disk, manager);
    const again = openLog(newManager(disk, {}, config).manager, config);
    expect([again.logStartOffset, again.logEndOffset]).toEqual([40, 40]);
  });

  it('retention uses the age of the files if records have no timestamps', () => {
    const config = smallConfig({ segmentBytes: 400, retentionMs: 10_000 });
    const disk = new MemoryDisk();
    const { manager } = newManager(disk, {}, config);
    const log = openLog(manager, config);
    for (let i = 0; i < 6; i++) {
      log.appendAsLeader(batchOf(['x'.repeat(200)], {}, -1), 0, WALL_MS);
      manager.writeQueued();
    }
    settle(disk, manager);
    manager.closeCleanly();
    const list = disk.list.bind(disk);
    disk.list = (path) =>
      list(path).map((info) => {
        const isOld = info.name.endsWith('.log') && Number.parseInt(info.name, 10) < 2;
        return { ...info, modifiedAtMs: isOld ? WALL_MS - 10_001 : WALL_MS - 5000 };
      });
    const { manager: again } = newManager(disk, {}, config);
    const loaded = openLog(again, config);
    loaded.updateHighWatermark(loaded.logEndOffset);
    cleanUp(disk, again, WALL_MS);
    expect(loaded.logStartOffset).toBe(2);
  });

  it('retention by size applies only below the high watermark, and never to compacted topics', () => {
    const config = smallConfig({ segmentBytes: 2000, retentionBytes: 4000 });
    const { disk, manager, log } = newLog(config);
    fill(log, manager, 40);
    cleanUp(disk, manager, WALL_MS);
    expect(log.logStartOffset).toBe(0);
    log.updateHighWatermark(log.logEndOffset);
    // Nothing is deleted until the following data is flushed.
    cleanUp(disk, manager, WALL_MS);
    expect(log.logStartOffset).toBe(0);
    settle(disk, manager);
    log.updateConfig({ ...config, cleanupDelete: false, cleanupCompact: true });
    cleanUp(disk, manager, WALL_MS);
    expect(log.logStartOffset).toBe(0);
    log.updateConfig(config);
    cleanUp(disk, manager, WALL_MS);
    expect(log.sizeBytes).toBeGreaterThanOrEqual(4000);
    expect(log.sizeBytes).toBeLessThan(6000);
  });

  it.each([
    ['compact,delete', true, true, 15_000],
    ['compact,delete without a cleaner', true, false, 30_000],
    ['delete', false, true, 30_000],
  ])(
    'retention by time is also checked before each cleaner round for compacted logs: %s',
    (_policy, isCompact, isEnabled, dueMs) => {
      const config = smallConfig({ segmentBytes: 2000, retentionMs: 10_000 });
      const disk = new MemoryDisk();
      // The first check of all logs is after thirty seconds.
      const { manager } = newManager(
        disk,
        { cleaner: { ...defaultCleanerOptions, isEnabled, dedupeBufferBytes: 24_000 } },
        config,
      );
      const log = openLog(manager, config);
      fill(log, manager, 40, 1000);
      settle(disk, manager);
      log.updateHighWatermark(log.logEndOffset);
      log.updateConfig({ ...config, cleanupCompact: isCompact });
      manager.advance(dueMs - 1, WALL_MS + 39_000);
      expect(log.logStartOffset).toBe(0);
      manager.advance(dueMs, WALL_MS + 39_000);
      expect(log.logStartOffset).toBeGreaterThan(15);
      expect(log.logStartOffset).toBeLessThanOrEqual(29);
    },
  );

  it('retention follows DeleteRecords, whose start offset survives a restart', () => {
    const config = smallConfig({ segmentBytes: 2000 });
    const { disk, manager, log } = newLog(config);
    fill(log, manager, 40);
    settle(disk, manager);
    log.updateHighWatermark(30);
    expect(log.deleteRecordsBefore(31)).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    expect(log.deleteRecordsBefore(25)).toBe(ErrorCode.NONE);
    expect(log.read(24, 1, 40, true)).toEqual({ kind: 'outOfRange' });
    cleanUp(disk, manager, WALL_MS);
    expect(log.segments.first.baseOffset).toBeGreaterThan(10);
    settle(disk, manager);
    manager.closeCleanly();
    const again = openLog(newManager(disk, {}, config).manager, config);
    expect([again.logStartOffset, again.highWatermark]).toEqual([25, 30]);
  });
});

describe('the manager', () => {
  it('the log manager deletes a log by renaming it first, and makes a new one for a new topic id', () => {
    const { disk, manager, log } = newLog(defaultLogConfig);
    fill(log, manager, 3);
    manager.deleteLog(log);
    expect(manager.findLog('topic', 0)).toBeUndefined();
    expect(disk.list(ROOT).map(({ name }) => name)).toEqual([
      expect.stringMatching(/^topic-0\.[0-9a-f]{32}-delete$/),
    ]);
    const prng = new Prng(3);
    const first = manager.openLog('topic', 0, randomUuid(prng), defaultLogConfig, WALL_MS);
    fill(first, manager, 2);
    const second = manager.openLog('topic', 0, randomUuid(prng), defaultLogConfig, WALL_MS);
    expect(second).not.toBe(first);
    expect(second.logEndOffset).toBe(0);
    deleteDue(disk, manager, 60_000);
    expect(disk.list(ROOT).filter(({ name }) => name.endsWith('-delete'))).toEqual([]);
    expect(disk.list(ROOT).filter(({ name }) => name.endsWith('-stray')).length).toBe(1);
  });

  it('the log manager writes a checkpoint only when an offset has changed or a log was added or removed', () => {
    const disk = new MemoryDisk();
    const { manager } = newManager(disk, { highWatermarkCheckpointIntervalMs: 10 });
    const path = `${ROOT}/replication-offset-checkpoint`;
    let writes = 0;
    const writeFileAtomic = disk.writeFileAtomic.bind(disk);
    disk.writeFileAtomic = (...args) => {
      if (args[0] === path) writes++;
      writeFileAtomic(...args);
    };
    let nowMs = 0;
    const next = (): [number, string] => {
      nowMs += 10;
      manager.advance(nowMs, WALL_MS);
      return [writes, String(formatLines(parseLines(disk.readFile(path)!)!))];
    };
    expect(next()).toEqual([1, '0\n0\n']);
    expect(next()).toEqual([1, '0\n0\n']);
    const log = openLog(manager);
    expect(next()).toEqual([2, '0\n1\ntopic 0 0\n']);
    fill(log, manager, 3);
    log.updateHighWatermark(2);
    expect(next()).toEqual([3, '0\n1\ntopic 0 2\n']);
    expect(next()).toEqual([3, '0\n1\ntopic 0 2\n']);
    manager.deleteLog(log);
    expect(next()).toEqual([4, '0\n0\n']);
    expect(next()[0]).toBe(4);
  });

  it('the log manager applies the configured delete delay to directories left by an earlier run', () => {
    const disk = new MemoryDisk();
    disk.makeDirectory(ROOT);
    disk.makeDirectory(`${ROOT}/t-0.${'0'.repeat(32)}-delete`);
    const { manager } = newManager(disk, { fileDeleteDelayMs: 5000 });
    deleteDue(disk, manager, 4999);
    expect(disk.list(ROOT).some(({ name }) => name.endsWith('-delete'))).toBe(true);
    deleteDue(disk, manager, 5000);
    expect(disk.list(ROOT).some(({ name }) => name.endsWith('-delete'))).toBe(false);
  });

  it('the log manager counts the delay of a deletion from the tick that scheduled it', () => {
    const { disk, manager, log } = newLog(defaultLogConfig);
    manager.beginTick(500_000, WALL_MS);
    manager.deleteLog(log);
    manager.advance(559_999, WALL_MS);
    expect(disk.list(ROOT).some(({ name }) => name.endsWith('-delete'))).toBe(true);
    deleteDue(disk, manager, 560_000);
    expect(disk.list(ROOT).some(({ name }) => name.endsWith('-delete'))).toBe(false);
  });

  it('the log manager limits directory creation per tick, but creates a directory immediately for an append', () => {
    const { disk, manager } = newLog(defaultLogConfig);
    const topicId = randomUuid(new Prng(1));
    const open = (partition: number): Log =>
      manager.openLog('wide', partition, topicId, defaultLogConfig, WALL_MS);
    const made = (): string[] =>
      disk.list(ROOT).flatMap(({ name }) => (name.startsWith('wide-') ? [name] : []));
    for (let partition = 0; partition < 1000; partition++) open(partition);
    expect(made().length).toBeLessThan(200);
    fill(open(900), manager, 2);
    expect(made()).toContain('wide-900');
    manager.deleteLog(open(901));
    expect(made().filter((name) => name.startsWith('wide-901'))).toEqual([]);
    while (manager.isChangingDirectories) {
      const before = made().length;
      expect(manager.nextDeadlineMs()).toBe(0);
      manager.beginTick(0, WALL_MS);
      manager.advance(0, WALL_MS);
      expect(made().length - before).toBeLessThan(200);
    }
    expect(made().length).toBe(999);
    expect(manager.nextDeadlineMs()).toBeGreaterThan(0);
  });

  it('the log manager reloads an empty log from its directory alone', () => {
    const { disk, manager } = newLog(defaultLogConfig);
    const topicId = randomUuid(new Prng(1));
    manager.openLog('empty', 0, topicId, defaultLogConfig, WALL_MS);
    manager.closeCleanly();
    expect(disk.list(`${ROOT}/empty-0`).map(({ name }) => name)).toEqual(['partition.metadata']);
    const again = newManager(disk).manager;
    const log = again.findLog('empty', 0)!;
    expect([log.topicId, log.logStartOffset, log.logEndOffset]).toEqual([topicId, 0, 0]);
    // A clean shutdown does not flush an empty log: its first flush has to do that.
    expect([log.dirty.identity, log.dirty.directory]).toEqual([true, true]);
    // Neither a startup after a crash nor the following shutdown creates segment files.
    newManager(disk).manager.closeCleanly();
    expect(disk.list(`${ROOT}/empty-0`).map(({ name }) => name)).toEqual(['partition.metadata']);
    fill(log, again, 2);
    expect(newManager(disk).manager.findLog('empty', 0)!.logEndOffset).toBe(log.logEndOffset);
  });

  it('the log manager keeps the records of a log that has lost its topic id, and warns once', () => {
    const disk = new MemoryDisk();
    const topicId = randomUuid(new Prng(1));
    const restart = () => {
      const { manager, logger } = newManager(disk);
      const log = manager.openLog('t', 0, topicId, defaultLogConfig, WALL_MS);
      return { manager, log, warnings: logger.lines.filter((it) => it.includes('no topic id')) };
    };
    const first = restart();
    fill(first.log, first.manager, 2);
    disk.remove(`${ROOT}/t-0/partition.metadata`);
    const { log, warnings } = restart();
    expect([log.topicId, log.logEndOffset]).toEqual([topicId, first.log.logEndOffset]);
    expect(warnings).toEqual([expect.stringMatching(/^warn .*t-0 has records but no topic id/)]);
    expect(restart().warnings).toEqual([]);
  });

  it('the log manager reloads the start offset of a fully truncated log', () => {
    const { disk, log } = newLog(defaultLogConfig);
    for (const offset of [7, 9]) {
      log.truncateFullyAndStartAt(offset, WALL_MS);
      const found = newManager(disk).manager.findLog('topic', 0)!;
      expect([found.logStartOffset, found.logEndOffset]).toEqual([offset, offset]);
    }
  });

  it('the log manager creates new logs in the directory with the fewest logs', () => {
    const disk = new MemoryDisk();
    disk.makeDirectory('/a');
    disk.makeDirectory('/b');
    const directories = [
      { path: '/a', directoryId: 'a' },
      { path: '/b', directoryId: 'b' },
    ];
    const { manager } = newManager(disk, { directories });
    const id = randomUuid(new Prng(1));
    const where = [0, 1, 2, 3].map((partition) => {
      return manager.openLog('t', partition, id, defaultLogConfig, WALL_MS).logDirectory.path;
    });
    expect(where).toEqual(['/a', '/b', '/a', '/b']);
  });

  it.each([
    ['write', 'ENOSPC', /the disk is full/],
    ['flush', 'EIO', /EIO/],
    ['read', 'EIO', /EIO/],
  ] as const)(
    'the log manager takes a directory offline permanently when a %s fails',
    (operation, code, text) => {
      for (const writeLaterProbability of [0, 1]) {
        const disk = new SimDisk(new Prng(5), { writeLaterProbability, delayMax: 2 });
        const { manager, logger } = newManager(disk);
        const log = openLog(manager);
        log.appendAsLeader(batchOf(['a']), 0, WALL_MS);
        settle(disk, manager);
        log.tail.clear();
        disk.failNext(operation, code);
        if (operation === 'read') log.read(0, 100, 1, true);
        else log.appendAsLeader(batchOf(['b']), 0, WALL_MS);
        log.requestFlush();
        settle(disk, manager);
        expect(manager.takeFailedDirectories().map(({ path }) => path)).toEqual([ROOT]);
        expect(manager.directories[0]!.error).toMatch(text);
        expect(logger.lines.join('\n')).toMatch(text);
        const info = log.appendAsLeader(batchOf(['c']), 0, WALL_MS);
        expect(info.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
        expect(log.read(0, 100, 1, true)).toMatchObject({ kind: 'failed' });
        settle(disk, manager);
        manager.closeCleanly();
        expect(disk.exists(`${ROOT}/.kafka_cleanshutdown`)).toBe(false);
      }
    },
  );
});
