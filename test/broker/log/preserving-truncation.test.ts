/** Whenever a truncation is interrupted, each of its records is still in the log or already set aside. */
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { PreservingTruncation } from '../../../src/broker/log/truncation/preserving-truncation.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { valuesIn } from '../replication/replica-cluster.ts';
import { batchOf, newManager, openLog, ROOT, readValues, settle, WALL_MS } from './store.ts';

const VALUES = [...'abcdefghijkl'];

/** Prepares the truncation of a log of three segments, each with two batches of two records. */
function prepare(offset: number, seed = 1, padding = '') {
  const options = { writeLaterProbability: 0, delayMax: 2, losesDirectoryChanges: true };
  const disk = new SimDisk(new Prng(seed), options);
  const { manager } = newManager(disk);
  const log = openLog(manager);
  for (let i = 0; i < VALUES.length; i += 2) {
    if (i % 4 === 0) log.roll(WALL_MS);
    log.appendAsLeader(batchOf([VALUES[i]! + padding, VALUES[i + 1]!]), 0, WALL_MS);
    settle(disk, manager);
  }
  const { logDirectory, topic, topicId, partition } = log;
  const origin = { logDirectory, topic, topicId, partition, atMs: WALL_MS, isCommitted: true };
  const truncation = new PreservingTruncation(log, offset, origin, Infinity);
  const lane = manager.store.runner.newLane().add(truncation.run(), truncation.scope);
  const step = (isWanted = true): void => {
    manager.onCompletions(disk.takeCompletions());
    truncation.isCancelled = !isWanted;
    lane.advance();
    manager.writeQueued();
  };
  const finish = (isWanted = true): void => {
    for (let i = 0; i < 1000 && !lane.isEmpty; i++) step(isWanted);
  };
  return { disk, manager, log, truncation, step, finish };
}

it.each([0, 2, 4, 10])(
  'a power loss at any step of a truncation to offset %i loses no record',
  (offset) => {
    for (let run = 0, isOver = false; !isOver; run++) {
      const { disk, manager, log, finish } = prepare(offset, run);
      log.requestFlush();
      settle(disk, manager);
      disk.stopAfter(Math.floor(run / 4));
      finish();
      isOver = !disk.isStopped;
      disk.crash('power');
      const restarted = newManager(disk).manager;
      const inLog = [...readValues(disk, restarted, openLog(restarted)).values()];
      expect([...new Set([...inLog, ...valuesIn(disk, ROOT)])], `run ${run}`).toEqual(VALUES);
      if (isOver) expect(inLog).toEqual(VALUES.slice(0, offset));
    }
  },
);

it('a full truncation renames the segments after it has fsynced them', () => {
  const { disk, truncation, finish } = prepare(0);
  finish();
  disk.crash('power');
  expect([truncation.copiedBytes, valuesIn(disk, ROOT)]).toEqual([0, VALUES]);
});

it('a truncation inside a batch sets aside the whole batch and leaves no offset gap', () => {
  const { disk, log, finish } = prepare(7);
  finish();
  expect([log.logEndOffset, valuesIn(disk, ROOT)]).toEqual([6, VALUES.slice(6)]);
});

it('a truncation copies a megabyte in each step', () => {
  const { disk, truncation, step, finish } = prepare(8, 1, ' '.repeat(700_000));
  step();
  expect(truncation.copiedBytes).toBe(1024 * 1024);
  finish();
  expect(valuesIn(disk, ROOT).map((value) => value.trim())).toEqual(VALUES.slice(8));
});

it('a truncation copies the segments that the system refuses to move', () => {
  const { disk, log, finish } = prepare(2);
  const rename = disk.rename.bind(disk);
  disk.rename = (from, to) => {
    if (from.startsWith(log.directory) && !to.startsWith(log.directory)) throw new Error('EBUSY');
    rename(from, to);
  };
  finish();
  expect([log.logEndOffset, valuesIn(disk, ROOT)]).toEqual([2, VALUES.slice(2)]);
});

it.each(['write', 'flush', 'cancellation'] as const)(
  'a truncation that ends at its %s leaves the log whole',
  (cause) => {
    const { disk, log, truncation, step, finish } = prepare(2);
    if (cause !== 'cancellation') disk.failNext(cause, 'ENOSPC');
    step();
    finish(cause !== 'cancellation');
    expect([truncation.outcome, valuesIn(disk, log.directory)]).toEqual(['abandoned', VALUES]);
    expect(log.isOffline).toBe(cause !== 'cancellation');
  },
);
