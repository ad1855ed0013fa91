/** The cleaner removes a batch only for a successor that a power loss cannot take back, and its gaps are not a loss. */
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { defaultCleanerOptions } from '../../../src/broker/log/cleaner/log-cleaner.ts';
import { unknownLogConfig } from '../../../src/broker/log/log-config.ts';
import { buildEndTxnMarkerBatch } from '../../../src/protocol/records/control-record.ts';
import { decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import type { RecordBatchOptions } from '../../../src/protocol/records/record-batch-builder.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { batchOf } from '../../simulator/topics.ts';
import { newManager, openLog, readValues, settle, smallConfig, WALL_MS } from './store.ts';

const config = smallConfig({ segmentBytes: 200, cleanupCompact: true, minCleanableDirtyRatio: 0 });
const cleaner = { ...defaultCleanerOptions, dedupeBufferBytes: 24_000, backoffMs: 1 };
const PRODUCER = { producerId: 7, producerEpoch: 0, baseSequence: 0 };

function compactedLog() {
  const disk = new SimDisk(new Prng(1), { writeLaterProbability: 0, delayMax: 0 });
  const { manager } = newManager(disk, { cleaner }, config);
  const log = openLog(manager, config);
  let nowMs = 0;
  const append = (batch: Buffer): void => {
    expect(log.appendAsLeader(batch, 0, WALL_MS, 'coordinator').errorCode).toBe(0);
    log.writes.run();
    log.updateHighWatermark(log.logEndOffset);
  };
  return {
    disk,
    manager,
    log,
    put: (value: string | null, options: RecordBatchOptions = {}) =>
      append(batchOf([{ key: 'k', value }], options, WALL_MS)),
    end: (isCommit: boolean) => append(buildEndTxnMarkerBatch(isCommit, 0, 7, 0, WALL_MS)),
    copy(baseOffset: number): void {
      log.appendAsFollower(
        batchOf(['v'], { baseOffset, partitionLeaderEpoch: 0 }, WALL_MS),
        WALL_MS,
      );
      settle(disk, manager);
    },
    /** Runs the cleaner, but starts no flush of the log. */
    clean(steps = 300): void {
      for (let i = 0; i < steps; i++) {
        manager.onCompletions(disk.takeCompletions());
        manager.advance(++nowMs, WALL_MS);
      }
    },
    values: () => [...readValues(disk, manager, log).values()],
    /** Loads the log as a broker does, which does not know the topic's config yet. */
    warningsAfterKill(): string[] {
      disk.crash('process');
      return newManager(disk, {}, unknownLogConfig).logger.lines;
    },
  };
}

it.each([
  { what: 'an overwritten value', value: 'new', isCommit: true, left: 'new' },
  { what: 'a deleted value', value: null, isCommit: true, left: 'null' },
  { what: 'an aborted value', value: 'new', isCommit: false, left: 'old' },
])('the cleaner keeps $what until the marker is fsynced', ({ value, isCommit, left }) => {
  const { disk, manager, log, put, end, clean, values } = compactedLog();
  put('old');
  put(value, { ...PRODUCER, isTransactional: true });
  end(isCommit);
  settle(disk, manager);
  clean();
  expect(log.recoveryPoint).toBe(2);
  expect(values()).toEqual(['old', String(value)]);
  settle(disk, manager);
  clean();
  expect(values()).toEqual([left]);
});

it('the cleaner does not trust the fsync of a marker that a truncation has replaced', () => {
  const { disk, manager, log, put, end, clean, values } = compactedLog();
  put('old');
  put('new', { ...PRODUCER, isTransactional: true });
  end(false);
  log.requestFlush();
  settle(disk, manager);
  log.truncateTo(2, WALL_MS);
  end(true);
  clean();
  expect(values()).toEqual(['old', 'new']);
});

it("the cleaner keeps the header of a producer's last fsynced batch", () => {
  const { disk, manager, log, put, clean } = compactedLog();
  put('a', PRODUCER);
  put('b');
  put('c', { ...PRODUCER, baseSequence: 1 });
  settle(disk, manager);
  clean();
  const batches = decodeBatches(disk.readFile(log.segments.first.file.path)!);
  expect(batches[0]).toMatchObject({ producerId: 7, records: [] });
});

it('compaction advances although the high watermark passes every flush before it starts', () => {
  const { manager, log, put, clean } = compactedLog();
  log.updateConfig({ ...config, segmentBytes: 4000 });
  for (let i = 0; i < 500; i++) {
    put(`v${i}`);
    manager.writeQueued();
    clean(1);
  }
  expect(log.cleanedEndOffset).toBeGreaterThan(300);
});

it.each(['offset-gap-checkpoint', 'cleaner-offset-checkpoint'])(
  'recovery does not report the gaps that the cleaner has left, even without %s',
  (name) => {
    const { disk, manager, log, put, clean, warningsAfterKill } = compactedLog();
    for (let i = 0; i < 9; i++) put(`v${i}`);
    settle(disk, manager);
    clean();
    expect(log.segments.first.sizeBytes).toBe(0);
    for (const path of [`/data/${name}`, `${log.directory}/${name}`]) {
      if (disk.exists(path)) disk.remove(path);
    }
    expect(warningsAfterKill()).toEqual([]);
  },
);

it('recovery tells the gaps that a follower has copied from a loss beside them', () => {
  const { disk, log, copy, warningsAfterKill } = compactedLog();
  for (const offset of [0, 3, 10, 13, 20]) copy(offset);
  expect(warningsAfterKill()).toEqual([]);
  disk.truncate(disk.open(log.segments.at(1)!.file.path, false), 0);
  expect(warningsAfterKill()).toEqual([expect.stringContaining('offsets 10 to 19 are missing')]);
});

it('recovery does not report a copied gap in which a truncation has ended a segment', () => {
  const { log, copy, warningsAfterKill } = compactedLog();
  for (const offset of [0, 5]) copy(offset);
  log.truncateTo(3, WALL_MS);
  log.roll(WALL_MS);
  copy(3);
  expect(warningsAfterKill()).toEqual([]);
});
