/** The last entry of a closed segment's offset index records its end, however the segment came to be. */
import { describe, expect, it, vi } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { withFile } from '../../../../src/broker/log/disk.ts';
import type { LogConfig } from '../../../../src/broker/log/log-config.ts';
import { SegmentRepair } from '../../../../src/broker/log/repair/segment-repair.ts';
import { verifySegmentSync } from '../../../../src/broker/log/soundness/verify-segment.ts';
import { batchPositions, flipBits } from '../../../simulator/file-damage.ts';
import { SimDisk } from '../../../simulator/sim-disk.ts';
import { batchOf, newManager, openLog, settle, smallConfig, WALL_MS } from '../store.ts';

const STEM = '/data/topic-0/00000000000000000000';

/** A follower of a compacted topic whose records have no timestamps, so that the time index proves nothing. */
class Replica {
  readonly disk = new SimDisk(new Prng(1), { writeLaterProbability: 0, delayMax: 0 });
  config = smallConfig({ cleanupCompact: true, indexIntervalBytes: 4096 });
  run = newManager(this.disk, {}, this.config);

  get log() {
    return openLog(this.run.manager, this.config);
  }

  configure(changes: Partial<LogConfig>): this {
    this.config = { ...this.config, ...changes };
    this.log.updateConfig(this.config);
    return this;
  }

  copy(...offsets: number[]): this {
    for (const baseOffset of offsets) {
      this.log.appendAsFollower(
        batchOf(['v'], { baseOffset, partitionLeaderEpoch: 0 }, -1),
        WALL_MS,
      );
      this.log.writes.run();
    }
    return this;
  }

  /** Begins a new segment with this offset, and starts no flush. */
  rollWith(offset: number): this {
    return this.configure({ segmentBytes: 100 }).copy(offset).configure({ segmentBytes: 4096 });
  }

  truncate(offset: number): this {
    this.log.truncateTo(offset, WALL_MS);
    this.log.writes.run();
    return this;
  }

  restart(how: 'clean' | 'process', whileDown?: () => void): this {
    if (how === 'clean') {
      settle(this.disk, this.run.manager);
      this.run.manager.closeCleanly();
    } else this.disk.crash(how);
    whileDown?.();
    this.run = newManager(this.disk, {}, this.config);
    return this;
  }

  cut(suffix: string, sizeBytes: number): void {
    withFile(this.disk, STEM + suffix, false, (file) => this.disk.truncate(file, sizeBytes));
  }

  readonly cutLastBatch = (): void =>
    this.cut('.log', batchPositions(this.disk.readFile(`${STEM}.log`)!).at(-1)!);

  /** Checks every segment as the scrubber does, and returns the first offset of each damaged range. */
  scrub(): number[] {
    for (const segment of this.log.segments.all) verifySegmentSync(this.log, segment);
    return this.log.damage.map(({ range }) => range.startOffset);
  }

  expectSilence(): void {
    expect(this.scrub()).toEqual([]);
    expect(this.run.logger.lines).toEqual([]);
  }
}

const closed = (): Replica => new Replica().copy(0, 1, 2, 6).rollWith(7).restart('clean');

describe.each<[string, number, () => Replica]>([
  ['was rolled', 2, () => new Replica().copy(0, 1, 2).rollWith(3)],
  ['has one batch', 0, () => new Replica().copy(0).rollWith(1)],
  ['ends before a gap', 3, () => new Replica().copy(0, 2, 4).rollWith(9)],
  [
    'was rolled just after a restart',
    2,
    () => new Replica().copy(0, 1, 2).restart('clean').rollWith(3),
  ],
  ['was recovered', 2, () => new Replica().copy(0, 1, 2).rollWith(3).restart('process')],
  ['was truncated', 1, () => closed().truncate(2).rollWith(2)],
  ['was truncated and extended', 3, () => closed().truncate(2).copy(2, 3).rollWith(4)],
  ['was truncated into a gap', 2, () => closed().truncate(5).rollWith(9)],
  [
    'was truncated in its compacted part',
    1,
    () => {
      const replica = closed();
      replica.log.missing.expect(0, 7);
      return replica.truncate(2).rollWith(9);
    },
  ],
  [
    'is older than the policy',
    2,
    () =>
      new Replica()
        .configure({ cleanupCompact: false })
        .copy(0, 1, 2)
        .rollWith(3)
        .configure({ cleanupCompact: true }),
  ],
])('a segment that %s', (_, lostOffset, create) => {
  it.each(['clean', 'process'] as const)('is sound after a restart (%s)', (how) => {
    create().restart(how).expectSilence();
  });

  it('is damaged without its last batch', () => {
    const replica = create();
    replica.restart('clean', replica.cutLastBatch);
    expect(replica.log.damage).toHaveLength(1);
    expect(replica.scrub()).toEqual([lostOffset]);
    expect(replica.restart('clean').scrub()).toEqual([lostOffset]);
  });

  it('is damaged without its .log file', () => {
    const replica = create();
    expect(replica.restart('clean', () => replica.disk.remove(`${STEM}.log`)).scrub()).toEqual([0]);
  });
});

it('a segment is sound if another broker has compacted its end away, and indexed only the interval', () => {
  const replica = closed();
  const compact = (): void => {
    replica.cutLastBatch();
    replica.cut('.index', 0);
  };
  replica.restart('clean', compact).expectSilence();
});

it('a cut in the compacted part is damage although no checkpoint covers that part yet', () => {
  const replica = new Replica().copy(0, 1, 2).rollWith(3);
  settle(replica.disk, replica.run.manager);
  replica.log.missing.expect(0, 3);
  expect(replica.restart('process', replica.cutLastBatch).scrub()).toEqual([2]);
  expect(replica.restart('clean').scrub()).toEqual([2]);
});

it('an accepted loss does not become damage at the next crash', () => {
  const replica = new Replica().copy(0, 1).rollWith(2);
  settle(replica.disk, replica.run.manager);
  replica.restart('process', () => replica.cut('.log', 0));
  expect(replica.log.gapStartOffset).toBe(0);
  replica.log.acceptGaps();
  replica.restart('process').expectSilence();
});

it('a cut that a running broker has found before the flush is still known after a restart', () => {
  const replica = new Replica().copy(0, 1, 2).rollWith(3);
  replica.cutLastBatch();
  expect(replica.scrub()).toEqual([2]);
  expect(replica.restart('clean').scrub()).toEqual([2]);
});

it('the record does not grow an index beyond segment.index.bytes', () => {
  const replica = new Replica().configure({ indexIntervalBytes: 100 }).copy(0, 1, 2, 3, 4, 5, 6, 7);
  replica.configure({ segmentIndexBytes: 24 }).copy(8).restart('clean', replica.cutLastBatch);
  expect(replica.disk.readFile(`${STEM}.index`)).toHaveLength(24);
  expect(replica.scrub()).toEqual([7]);
});

it('the record costs a roll no blocking fsync, and survives a kill', () => {
  const replica = new Replica().copy(0, 1, 2).restart('clean');
  const flush = vi.spyOn(replica.disk, 'flushSync');
  replica.rollWith(3);
  expect(flush).not.toHaveBeenCalled();
  expect(replica.restart('process', replica.cutLastBatch).scrub()).toEqual([2]);
});

it('a repair that gets only an earlier range does not forget the missing end', () => {
  const replica = new Replica().copy(0, 1, 2, 3).rollWith(4);
  const { disk } = replica;
  const sound = Buffer.from(disk.readFile(`${STEM}.log`)!);
  flipBits(disk, `${STEM}.log`, batchPositions(sound)[1]! - 2, 1);
  expect(replica.restart('clean', replica.cutLastBatch).scrub()).toEqual([0, 3]);
  const { log } = replica;
  const repair = new SegmentRepair(log, log.segments.first);
  const lane = log.store.runner.newLane().add(
    repair.run(),
    log.scopeOf('repairing', () => false),
  );
  for (let i = 0; i < 100 && !lane.isEmpty; i++) {
    lane.advance();
    settle(disk, replica.run.manager);
    const { fetch } = repair;
    if (fetch?.isWaiting && !fetch.offer({ records: sound, isInSync: true })) fetch.giveUp();
  }
  expect(replica.restart('clean').scrub()).toEqual([3]);
});
