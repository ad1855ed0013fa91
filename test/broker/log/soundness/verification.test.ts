/** What a log verifies before it relies on a file, and the scrubber. */

import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { formatLines, formatWithChecksum } from '../../../../src/broker/log/checkpoints.ts';
import type { Log } from '../../../../src/broker/log/log.ts';
import type { LogManager } from '../../../../src/broker/log/manager/log-manager.ts';
import type { LogManagerOptions } from '../../../../src/broker/log/manager/log-manager-options.ts';
import { formatProducerSnapshot } from '../../../../src/broker/log/producers/producer-snapshot.ts';
import { MemoryDisk } from '../../../../src/broker/runtime/disk/memory-disk.ts';
import { buildEndTxnMarkerBatch } from '../../../../src/protocol/records/control-record.ts';
import {
  setBaseOffset,
  setPartitionLeaderEpoch,
} from '../../../../src/protocol/records/record-batch.ts';
import { batchPositions, flipBits } from '../../../simulator/file-damage.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { SimDisk } from '../../../simulator/sim-disk.ts';
import { fetch } from '../../../simulator/topics.ts';
import { take } from '../../replication/damage/damage-cluster.ts';
import { archivedFiles } from '../golden.ts';
import {
  batchOf,
  cleanUp,
  newManager,
  openLog,
  readValues,
  settle,
  smallConfig,
  WALL_MS,
} from '../store.ts';

const config = smallConfig({ segmentBytes: 1000, indexIntervalBytes: 100 });
const FIRST = '/data/topic-0/00000000000000000000';

function written(batchCount: number, options: Partial<LogManagerOptions> = {}, logConfig = config) {
  const disk = new MemoryDisk();
  const { manager, logger } = newManager(disk, options, logConfig);
  const log = openLog(manager, logConfig);
  for (let i = 0; i < batchCount; i++)
    log.appendAsLeader(batchOf([`value ${i}`], {}, WALL_MS + i), 0, WALL_MS);
  settle(disk, manager);
  log.updateHighWatermark(log.logEndOffset);
  return { disk, manager, logger, log };
}

function reopen(disk: MemoryDisk, logConfig = config): { manager: LogManager; log: Log } {
  const { manager } = newManager(disk, {}, logConfig);
  return { manager, log: openLog(manager, logConfig) };
}

const positionOf = (disk: MemoryDisk, batch: number): number =>
  batchPositions(disk.readFile(`${FIRST}.log`)!)[batch]!;
const rangesOf = (log: Log): number[][] =>
  log.damage.map(({ range }) => [range.startOffset, range.endOffset]);

function withBatchesAt(offsets: number[]): MemoryDisk {
  const { disk } = written(offsets.length);
  const content = Buffer.from(disk.readFile(`${FIRST}.log`)!);
  for (const [i, at] of batchPositions(content).entries()) setBaseOffset(content, at, offsets[i]!);
  disk.writeFileAtomic(`${FIRST}.log`, content, true);
  return disk;
}

describe('recovery', () => {
  it.each<[number[], number, number, number[][]]>([
    [[0, 1, 5, 9, 10, 14], 15, 15, []],
    [[0, 1, 5, 6, 7, 8], 3, 9, []],
    [[0, 1, 20, 21], 4, 4, [[2, 4]]],
  ])(
    "Kafka's batches %j with the checkpoint %i end at %i, also after that checkpoint is lost",
    (offsets, checkpoint, endOffset, damage) => {
      const disk = withBatchesAt(offsets);
      const path = '/data/replication-offset-checkpoint';
      disk.writeFileAtomic(path, formatLines([`topic 0 ${checkpoint}`]), true);
      const { log } = reopen(disk);
      expect([log.logEndOffset, rangesOf(log)]).toEqual([endOffset, damage]);
      disk.remove(path);
      expect(reopen(disk).log.logEndOffset).toBe(endOffset);
    },
  );

  it('the producer snapshot of a clean shutdown confirms the gaps of the last batches', () => {
    const disk = withBatchesAt([0, 1, 5, 9]);
    disk.writeFileAtomic(`${FIRST.slice(0, -2)}10.snapshot`, formatProducerSnapshot([]), true);
    for (const { log } of [reopen(disk), reopen(disk)])
      expect([log.logEndOffset, rangesOf(log)]).toEqual([10, []]);
  });

  it('recovery keeps the batches after a flipped bit, and the damaged batch fails', () => {
    const { disk } = written(10);
    flipBits(disk, `${FIRST}.log`, positionOf(disk, 3) + 70, 1);
    const { manager, log } = reopen(disk);
    expect(rangesOf(log)).toEqual([[3, 4]]);
    expect([...readValues(disk, manager, log, 4).keys()]).toEqual([4, 5, 6, 7, 8, 9]);
    expect(() => readValues(disk, manager, log)).toThrow('read at 3: failed');
  });

  it.each([8, 9])(
    'recovery keeps the log end offset if batch %i of 10 has a flipped bit',
    (batch) => {
      const { disk } = written(10);
      flipBits(disk, `${FIRST}.log`, positionOf(disk, batch) + 70, 1);
      for (const { log } of [reopen(disk), reopen(disk)]) {
        expect([log.logEndOffset, rangesOf(log)]).toEqual([10, [[batch, batch + 1]]]);
      }
    },
  );

  it('recovery keeps the batches after the holes of a power loss, which become offset gaps', () => {
    const { disk } = written(10);
    const content = disk.readFile(`${FIRST}.log`)!;
    for (const batch of [2, 6])
      content.fill(0, positionOf(disk, batch) + 30, positionOf(disk, batch + 1));
    disk.writeFileAtomic(`${FIRST}.log`, content, true);
    const { manager, log } = reopen(disk);
    expect(log.missing.lost.map(({ startOffset }) => startOffset)).toEqual([2, 6]);
    expect([...readValues(disk, manager, log).keys()]).toEqual([0, 1, 3, 4, 5, 7, 8, 9]);
  });

  it('recovery removes a batch whose base offset a power loss has zeroed', () => {
    const { disk } = written(10);
    const content = disk.readFile(`${FIRST}.log`)!;
    content.fill(0, positionOf(disk, 6), positionOf(disk, 6) + 9);
    disk.writeFileAtomic(`${FIRST}.log`, content, true);
    const { manager, log } = reopen(disk);
    expect([...readValues(disk, manager, log).keys()]).toEqual([0, 1, 2, 3, 4, 5, 7, 8, 9]);
  });

  it('recovery tells a gap that a follower has copied from a damaged base offset of the last batch', () => {
    const { disk, manager, log } = written(4);
    const batch = batchOf(['after a gap']);
    setBaseOffset(batch, 0, 6);
    setPartitionLeaderEpoch(batch, 0, 0);
    log.appendAsFollower(batch, WALL_MS);
    settle(disk, manager);
    expect(reopen(disk).log.logEndOffset).toBe(7);
    const damaged = written(5).disk;
    flipBits(damaged, `${FIRST}.log`, positionOf(damaged, 4) + 7, 2);
    expect(rangesOf(reopen(damaged).log)).toEqual([[4, 5]]);
  });

  it.each([2, 4])(
    'any changed byte of unflushed batch %i of 5 is damage, unless it looks like a lost write',
    (batch) => {
      const prng = new Prng(batch);
      const sizeBytes = positionOf(written(2).disk, 1);
      for (let at = 0; at < sizeBytes; at++) {
        // A low leader epoch of the last batch is plausible, because the cache may be older than the batch.
        if (batch === 4 && (at === 14 || at === 15)) continue;
        for (const mask of [3, 24, 128 + prng.below(128)]) {
          const { disk } = written(5);
          flipBits(disk, `${FIRST}.log`, positionOf(disk, batch) + at, mask);
          for (const { log } of [reopen(disk), reopen(disk)])
            expect([log.logEndOffset, rangesOf(log)], `byte ${at} ^ ${mask}`).toEqual([
              5,
              [[batch, batch + 1]],
            ]);
        }
      }
    },
  );

  it.each<[string, number[][], number[]]>([
    [
      'the length and a record of one batch',
      [
        [2, 9],
        [2, 70],
      ],
      [2, 3],
    ],
    [
      'the last two batches',
      [
        [4, 70],
        [5, 70],
      ],
      [4, 6],
    ],
  ])('recovery removes nothing after damage to %s', (_what, places, range) => {
    const { disk } = written(6);
    for (const at of places.map(([batch, byte]) => positionOf(disk, batch!) + byte!))
      flipBits(disk, `${FIRST}.log`, at, 1);
    const { log } = reopen(disk);
    expect([log.logEndOffset, rangesOf(log)]).toEqual([6, [range]]);
  });

  it('recovery keeps a marker with two changed bytes, although it ends with zeros', () => {
    const { disk, manager, log } = written(1);
    log.appendAsLeader(buildEndTxnMarkerBatch(true, 0, 7, 0, WALL_MS), 0, WALL_MS, 'coordinator');
    settle(disk, manager);
    for (const at of [30, 40]) flipBits(disk, `${FIRST}.log`, positionOf(disk, 1) + at, 1);
    expect(rangesOf(reopen(disk).log)).toEqual([[1, 2]]);
  });

  it.each([formatWithChecksum, formatLines])(
    'a checkpoint beyond a moved last batch does not confirm it (%#)',
    (format) => {
      const { disk } = written(5);
      disk.writeFileAtomic('/data/replication-offset-checkpoint', format(['topic 0 40']), true);
      flipBits(disk, `${FIRST}.log`, positionOf(disk, 4) + 7, 24);
      expect(rangesOf(reopen(disk).log)).toEqual([[4, 5]]);
    },
  );

  it.each([7, 70])(
    'damage to byte %i of the batch before it does not excuse a moved last batch',
    (at) => {
      const { disk, manager } = written(10);
      manager.closeCleanly();
      disk.remove('/data/.kafka_cleanshutdown');
      flipBits(disk, `${FIRST}.log`, positionOf(disk, 8) + at, 32);
      flipBits(disk, `${FIRST}.log`, positionOf(disk, 9) + 7, 68);
      const { log } = reopen(disk);
      expect([log.logEndOffset, rangesOf(log)]).toEqual([10, [[8, 10]]]);
    },
  );

  it('a checkpoint refutes a moved last batch in a segment with other gaps', () => {
    const { disk, manager, log } = written(1);
    for (const baseOffset of [2, 3, 4])
      log.appendAsFollower(batchOf(['v'], { baseOffset, partitionLeaderEpoch: 0 }), WALL_MS);
    manager.closeCleanly();
    flipBits(disk, `${FIRST}.log`, positionOf(disk, 3) + 7, 24);
    expect(rangesOf(reopen(disk).log)).toEqual([[4, 5]]);
  });

  it("a removed segment in Apache Kafka's directory is damage, unless its neighbors are compacted", () => {
    const { disk, manager, log } = written(30);
    manager.closeCleanly();
    const { baseOffset } = log.segments.at(1)!;
    for (const suffix of ['.log', '.index', '.timeindex'])
      disk.remove(log.segments.at(1)!.pathOf(suffix));
    disk.writeFileAtomic(
      '/data/recovery-point-offset-checkpoint',
      formatLines(['topic 0 30']),
      true,
    );
    const opened = reopen(disk);
    expect(() => readValues(disk, opened.manager, opened.log)).toThrow(
      `read at ${baseOffset}: failed`,
    );
  });

  it('recovery keeps a sound batch between two writes that are torn at any byte', () => {
    for (let at = 0; at < positionOf(written(2).disk, 1) - 1; at++) {
      const { disk } = written(6);
      const content = disk.readFile(`${FIRST}.log`)!;
      for (const batch of [1, 3])
        content.fill(0, positionOf(disk, batch) + at, positionOf(disk, batch + 1));
      disk.writeFileAtomic(`${FIRST}.log`, content, true);
      const { manager, log } = reopen(disk);
      expect([...readValues(disk, manager, log).keys()], `byte ${at}`).toEqual([0, 2, 4, 5]);
    }
  });

  it('the rebuild of a missing index keeps the batches after a damaged one', () => {
    const { disk, manager } = written(30);
    manager.closeCleanly();
    flipBits(disk, `${FIRST}.log`, positionOf(disk, 3) + 9, 1);
    disk.remove(`${FIRST}.index`);
    const opened = reopen(disk);
    expect(rangesOf(opened.log)).toEqual([[3, 4]]);
    expect(readValues(disk, opened.manager, opened.log, 4).size).toBe(26);
  });
});

describe('a check before use', () => {
  it('retention does not delete a segment by a damaged time index', () => {
    const { disk, manager } = written(30);
    manager.closeCleanly();
    disk.writeFileAtomic(
      `${FIRST}.timeindex`,
      disk.readFile(`${FIRST}.timeindex`)!.subarray(0, 12),
      true,
    );
    const opened = reopen(disk, { ...config, retentionMs: 1000 });
    for (let run = 0; run < 2; run++) {
      cleanUp(disk, opened.manager, WALL_MS + 1005);
      settle(disk, opened.manager);
    }
    expect(opened.log.logStartOffset).toBe(0);
    cleanUp(disk, opened.manager, WALL_MS + 1015);
    expect(opened.log.logStartOffset).toBeGreaterThan(0);
  });

  it.each([[[0, 1, 2, 3, 4, 3, 3]], [[1, 1, 4, 2, 2]]])(
    'the epochs %j of a metadata rollback are not damage',
    (epochs) => {
      const { disk, manager, log } = written(0);
      for (const epoch of epochs) log.appendAsLeader(batchOf(['value']), epoch, WALL_MS);
      settle(disk, manager);
      log.tail.clear();
      expect(readValues(disk, manager, log).size).toBe(epochs.length);
    },
  );

  it("a search by time finds the newest record although the active segment's time index has lost its end", () => {
    const { disk, manager } = written(10);
    manager.closeCleanly();
    disk.writeFileAtomic(
      `${FIRST}.timeindex`,
      disk.readFile(`${FIRST}.timeindex`)!.subarray(0, 12),
      true,
    );
    expect(reopen(disk).log.findOffsetByTimestamp(WALL_MS + 9)).toMatchObject({ offset: 9 });
  });

  it('a damaged base offset does not move the place of a truncation', () => {
    const { disk, manager, log } = written(10);
    flipBits(disk, `${FIRST}.log`, positionOf(disk, 5) + 7, 0x40);
    log.truncateTo(6, WALL_MS);
    settle(disk, manager);
    expect([log.logEndOffset, batchPositions(disk.readFile(`${FIRST}.log`)!).length]).toEqual([
      5, 5,
    ]);
  });

  it('a wrong transaction index that an earlier release wrote is rebuilt before the first read_committed fetch', () => {
    const disk = new SimDisk(new Prng(1), { writeLaterProbability: 0, delayMax: 0 });
    const files = archivedFiles('odradek-c0b0c03-wrong-txnindex.tar.gz', 'data/');
    for (const [name, content] of files) {
      disk.makeDirectory(`/data/${name}`.replace(/\/[^/]*$/, ''));
      disk.writeFileAtomic(`/data/${name}`, content, true);
    }
    const nodeId = /node\.id=(\d+)/.exec(String(files.get('meta.properties')))![1]!;
    const sim = new SimBroker({ disk, properties: { 'node.id': nodeId } });
    const connection = sim.connect();
    const values = new Map<number, string>();
    for (let offset = 0; offset < 600; ) {
      offset = take(
        fetch(sim, connection, 't', 0, offset, { isolationLevel: 1, maxBytes: 65_536 }),
        offset,
        values,
      );
    }
    const committed = Array.from({ length: 100 }, (_, i) => `committed-${i}`);
    expect([...values.values()].map((it) => it.trim())).toEqual(committed);
    expect(sim.linesWith('.txnindex is damaged')).toHaveLength(1);
  });
});

describe('the scrubber', () => {
  it('the scrubber reads nothing for ten minutes, keeps to its rate, and finds damage that no reader has met', () => {
    const scrub = { bytesPerSecond: 1024 * 1024, intervalMs: 3_600_000 };
    const { disk, manager, log } = written(0, { scrub }, smallConfig({ segmentBytes: 1 << 30 }));
    for (let i = 0; i < 40; i++) log.appendAsLeader(batchOf(['x'.repeat(100_000)]), 0, WALL_MS);
    settle(disk, manager);
    flipBits(disk, `${FIRST}.log`, positionOf(disk, 30) + 500, 1);
    const { scrubber } = manager.soundness;
    const ratios: (number | null)[] = [];
    let nowMs = 0;
    for (
      ;
      scrubber.progress.passCount === 0;
      nowMs = Math.max(nowMs + 1, scrubber.nextDeadlineMs())
    ) {
      manager.advance(nowMs, WALL_MS);
      settle(disk, manager);
      const { readBytes, ratio } = scrubber.progress;
      const allowedBytes =
        nowMs < 600_000 ? 0 : ((nowMs - 600_000) / 1000 + 0.25) * scrub.bytesPerSecond;
      expect(readBytes).toBeLessThanOrEqual(allowedBytes);
      ratios.push(ratio);
    }
    expect(rangesOf(log)).toEqual([[30, 31]]);
    expect(ratios.some((it) => it !== null && it > 0.3 && it < 0.7)).toBe(true);
    expect(nowMs).toBe(600_000 + scrub.intervalMs);
  });
});
