/**
 * Compares random histories on the simulated disk with a model. Written records survive a process crash, flushed
 * records survive a power loss, no other records are ever served, and producer state and leader epochs match the
 * surviving records.
 *
 * `SEED=n` runs one history; `SEEDS=n` runs more of them.
 */

import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import type { LogConfig } from '../../../src/broker/log/log-config.ts';
import type { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { seedsOf } from '../../support/seeds.ts';
import {
  batchOf,
  cleanUp,
  newManager,
  openLog,
  readValues,
  settle,
  smallConfig,
  WALL_MS,
} from './store.ts';

type ModelBatch = {
  readonly firstOffset: number;
  readonly values: readonly string[];
  readonly leaderEpoch: number;
  readonly producerId: number;
  readonly baseSequence: number;
};

class History {
  private readonly prng: Prng;
  private readonly disk: SimDisk;
  private readonly config: LogConfig;
  private manager: LogManager;
  private log: Log;
  private batches: ModelBatch[];
  private logStartOffset: number;
  private leaderEpoch: number;
  private nextValue: number;
  /** The histories before the truncations that are queued behind a write. A crash may restore one of them. */
  private untruncated: ModelBatch[][];
  private nowMs: number;
  /** The highest log start offset so far. A crash may restore an older one, but not the state that was dropped. */
  private deletedBelow: number;
  readonly trace: string[];

  constructor(seed: number) {
    this.prng = new Prng(seed);
    this.disk = new SimDisk(this.prng.split(), {
      writeLaterProbability: this.prng.chance(0.5) ? 0.3 : 0,
      delayMax: this.prng.below(4),
    });
    this.config = smallConfig({
      segmentBytes: 1024 + this.prng.below(4096),
      indexIntervalBytes: this.prng.below(600),
      fileDeleteDelayMs: this.prng.below(2) * 1000,
    });
    this.manager = newManager(this.disk, this.options(), this.config).manager;
    this.log = openLog(this.manager, this.config);
    this.batches = [];
    this.logStartOffset = 0;
    this.leaderEpoch = 1;
    this.nextValue = 0;
    this.untruncated = [];
    this.nowMs = 0;
    this.deletedBelow = 0;
    this.trace = [];
  }

  run(steps: number): void {
    for (let i = 0; i < steps; i++) this.step();
    settle(this.disk, this.manager);
    this.compare();
  }

  private options(): object {
    return {
      tailBytesMax: 1,
      openFilesMax: 2 + this.prng.below(4),
      checkpointIntervalMs: 50,
      highWatermarkCheckpointIntervalMs: 10,
      initialTaskDelayMs: 0,
    };
  }

  private get endOffset(): number {
    const last = this.batches.at(-1);
    return last === undefined ? this.logStartOffset : last.firstOffset + last.values.length;
  }

  private step(): void {
    const drawn = this.prng.below(100);
    if (drawn < 45) this.append();
    else if (drawn < 75) this.tick();
    else if (drawn < 80) this.log.requestFlush();
    else if (drawn < 84) this.retry();
    else if (drawn < 87) this.truncate();
    else if (drawn < 90) this.deleteRecords();
    else if (drawn < 94) {
      settle(this.disk, this.manager);
      this.compare();
    } else if (drawn < 96) this.stop();
    else this.crash();
  }

  private append(): void {
    const count = 1 + this.prng.below(4);
    const values: string[] = [];
    for (let i = 0; i < count; i++) {
      values.push(`v${this.nextValue++}-${'x'.repeat(this.prng.below(200))}`);
    }
    const producerId = this.prng.chance(0.6) ? 1 + this.prng.below(3) : -1;
    const baseSequence = producerId < 0 ? -1 : this.nextSequence(producerId);
    const options = producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence };
    const info = this.log.appendAsLeader(batchOf(values, options), this.leaderEpoch, WALL_MS);
    this.trace.push(`append ${count} at ${info.firstOffset} producer ${producerId}`);
    expect(info).toMatchObject({ errorCode: 0, isDuplicate: false, firstOffset: this.endOffset });
    const { leaderEpoch } = this;
    const firstOffset = info.firstOffset;
    this.batches.push({ firstOffset, values, leaderEpoch, producerId, baseSequence });
  }

  private nextSequence(producerId: number): number {
    const last = this.batches.findLast((batch) => batch.producerId === producerId);
    return last === undefined ? 0 : last.baseSequence + last.values.length;
  }

  /** Retries one of a producer's last five batches, which must return its original offset, even after a restart. */
  private retry(): void {
    const producerId = 1 + this.prng.below(3);
    const last = this.batches.filter((batch) => batch.producerId === producerId).slice(-5);
    const sent = last[this.prng.below(last.length)];
    // A producer whose records were all deleted may be forgotten.
    if (sent === undefined || sent.firstOffset < this.deletedBelow) return;
    const { baseSequence, values, firstOffset } = sent;
    this.trace.push(`retry producer ${producerId} of ${firstOffset}`);
    const batch = batchOf(values, { producerId, producerEpoch: 0, baseSequence });
    const info = this.log.appendAsLeader(batch, this.leaderEpoch, WALL_MS);
    expect(info).toMatchObject({ errorCode: 0, isDuplicate: true, firstOffset });
  }

  private tick(): void {
    this.nowMs += this.prng.below(30);
    this.manager.onCompletions(this.disk.takeCompletions());
    this.manager.writeQueued();
    this.log.updateHighWatermark(this.log.writtenEndOffset);
    this.manager.advance(this.nowMs, WALL_MS);
    if (!this.log.hasWriteInFlight) this.untruncated = [];
  }

  private truncate(): void {
    const kept = this.batches.length - this.prng.below(5);
    const cut = this.batches[Math.max(0, kept)];
    if (cut === undefined || cut.firstOffset < this.logStartOffset) return;
    this.trace.push(`truncate to ${cut.firstOffset}`);
    this.log.truncateTo(cut.firstOffset, WALL_MS);
    if (this.log.hasWriteInFlight) this.untruncated.push(this.batches);
    this.batches = this.batches.filter((batch) => batch.firstOffset < cut.firstOffset);
    this.leaderEpoch++;
    expect(this.log.logEndOffset).toBe(this.endOffset);
  }

  private deleteRecords(): void {
    const batch = this.batches[this.prng.below(Math.max(1, this.batches.length))];
    if (batch === undefined || batch.firstOffset > this.log.highWatermark) return;
    this.trace.push(`delete records before ${batch.firstOffset}`);
    expect(this.log.deleteRecordsBefore(batch.firstOffset)).toBe(0);
    this.logStartOffset = Math.max(this.logStartOffset, batch.firstOffset);
    this.deletedBelow = Math.max(this.deletedBelow, this.logStartOffset);
    if (this.prng.chance(0.5)) cleanUp(this.disk, this.manager, WALL_MS);
  }

  private stop(): void {
    this.trace.push('stop');
    settle(this.disk, this.manager);
    this.manager.closeCleanly(7);
    expect(this.disk.openCount).toBe(0);
    this.untruncated = [];
    if (this.prng.chance(0.5)) {
      this.trace.push('power off');
      this.disk.crash('power');
    }
    this.reopen();
    expect(this.log.logEndOffset).toBe(this.endOffset);
    expect(this.log.logStartOffset).toBe(this.logStartOffset);
    this.compare();
  }

  private crash(): void {
    const kind = this.prng.chance(0.5) ? 'process' : 'power';
    const { writtenEndOffset, flushedEndOffset } = this.log;
    const safeEndOffset = kind === 'process' ? writtenEndOffset : flushedEndOffset;
    this.trace.push(`crash ${kind}, safe end ${safeEndOffset}, log end ${this.endOffset}`);
    this.disk.crash(kind);
    this.reopen();
    const { logEndOffset } = this.log;
    this.trace.push(`found [${this.log.logStartOffset}, ${logEndOffset})`);
    expect(logEndOffset).toBeGreaterThanOrEqual(Math.max(safeEndOffset, this.log.logStartOffset));
    const { gapStartOffset } = this.log;
    this.batches = this.findSurvivingHistory();
    this.untruncated = [];
    this.keepOnly(logEndOffset);
    if (gapStartOffset >= 0) {
      expect(kind).toBe('power');
      expect(gapStartOffset).toBeGreaterThanOrEqual(safeEndOffset);
      this.repairGap();
    }
    this.compare();
  }

  /** The log must hold exactly the records of one history, except in the gaps that it reports. */
  private findSurvivingHistory(): ModelBatch[] {
    const { log } = this;
    const found = [...readValues(this.disk, this.manager, log)];
    const isHeld = (offset: number): boolean =>
      offset >= log.logStartOffset &&
      offset < log.logEndOffset &&
      !log.missing.lost.some((gap) => gap.startOffset <= offset && offset < gap.endOffset);
    const heldOf = (batches: readonly ModelBatch[]) =>
      batches
        .flatMap(({ firstOffset, values }) => values.map((it, i) => [firstOffset + i, it] as const))
        .filter(([offset]) => isHeld(offset));
    const histories = [this.batches, ...this.untruncated];
    const history = histories.find((it) => heldOf(it).join() === found.join()) ?? this.batches;
    expect(found).toEqual(heldOf(history));
    return history;
  }

  /** Checks that the gap is still known after another restart, and then copies the records as a follower does. */
  private repairGap(): void {
    const { gapStartOffset } = this.log;
    const gaps = this.log.missing.lost;
    if (this.prng.chance(0.5)) this.manager.closeCleanly(7);
    this.disk.crash('power');
    this.reopen();
    expect(this.log.missing.lost).toEqual(gaps);
    this.log.truncateTo(gapStartOffset, WALL_MS);
    for (const { firstOffset, values, leaderEpoch, producerId, baseSequence } of this.batches) {
      if (firstOffset < gapStartOffset) continue;
      const producer = producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence };
      const options = { baseOffset: firstOffset, partitionLeaderEpoch: leaderEpoch, ...producer };
      expect(this.log.appendAsFollower(batchOf(values, options), WALL_MS).errorCode).toBe(0);
    }
    settle(this.disk, this.manager);
    expect(this.log.missing.lost).toEqual([]);
  }

  private keepOnly(endOffset: number): void {
    this.batches = this.batches.filter((batch) => batch.firstOffset < endOffset);
    // The log start offset is durable only after a checkpoint, so a crash may restore an older one.
    this.logStartOffset = this.log.logStartOffset;
    if (this.batches.length > 0) expect(this.endOffset).toBe(endOffset);
  }

  private reopen(): void {
    const { manager, logger } = newManager(this.disk, this.options(), this.config);
    for (const line of logger.lines) this.trace.push(line);
    this.manager = manager;
    this.log = openLog(manager, this.config);
    this.nowMs = 0;
    this.leaderEpoch++;
    this.log.onLeaderEpoch(this.leaderEpoch);
  }

  private compare(): void {
    const { log } = this;
    const expected = new Map<number, string>();
    for (const { firstOffset, values, leaderEpoch } of this.batches) {
      values.forEach((value, i) => {
        if (firstOffset + i >= log.logStartOffset) expected.set(firstOffset + i, value);
      });
      // Epochs below the log start offset are dropped, even if a crash later restores an older start offset.
      if (firstOffset >= this.deletedBelow) {
        expect(log.epochForOffset(firstOffset), `epoch at ${firstOffset}`).toBe(leaderEpoch);
      }
    }
    const found = readValues(this.disk, this.manager, log);
    for (const offset of expected.keys()) {
      if (offset >= log.writtenEndOffset) expected.delete(offset);
    }
    expect([...found]).toEqual([...expected]);
  }
}

describe('random histories', () => {
  it('random crash histories preserve written and flushed records', () => {
    for (const seed of seedsOf(10, 150)) {
      const history = new History(seed);
      try {
        history.run(250);
      } catch (error) {
        const tail = history.trace.slice(-25).join('\n');
        throw new Error(`SEED=${seed}\n${tail}\n${(error as Error).stack}`);
      }
    }
  });
});

it.each([
  ['in its first segment', 100_000],
  ['before its first segment', 100],
])(
  'a log that is truncated below its start, %s, keeps later records through a crash',
  (_, segmentBytes) => {
    const disk = new SimDisk(new Prng(1), { writeLaterProbability: 0, delayMax: 0 });
    const config = smallConfig({ segmentBytes });
    const { manager } = newManager(disk, {}, config);
    const log = openLog(manager, config);
    const append = (value: string, epoch: number): void => {
      log.appendAsLeader(batchOf([value]), epoch, WALL_MS);
      settle(disk, manager);
    };
    for (const value of ['a', 'b', 'c', 'd']) append(value, 0);
    log.updateHighWatermark(4);
    expect(log.deleteRecordsBefore(3)).toBe(0);
    cleanUp(disk, manager, WALL_MS);
    log.store.checkpoints.saveLogStart(log);
    log.truncateTo(1, WALL_MS);
    append('new', 1);
    disk.crash('process');
    const { manager: restarted } = newManager(disk, {}, config);
    expect([...readValues(disk, restarted, openLog(restarted, config))]).toEqual([[1, 'new']]);
  },
);

it('recovery reports the offsets that an unflushed segment has lost at its end', () => {
  const disk = new SimDisk(new Prng(1), { writeLaterProbability: 0, delayMax: 0 });
  const config = smallConfig({ segmentBytes: 100 });
  const { manager } = newManager(disk, {}, config);
  const log = openLog(manager, config);
  for (const value of ['a', 'b', 'c']) {
    log.appendAsLeader(batchOf([value]), 0, WALL_MS);
    settle(disk, manager);
  }
  disk.truncate(disk.open(log.segments.at(1)!.file.path, false), 0);
  disk.crash('process');
  const { logger } = newManager(disk, {}, config);
  expect(logger.lines.join('\n')).toContain('offsets 1 to 1 are missing');
});

it('a checkpoint that recovery has not trusted does not count later records as flushed', () => {
  const disk = new SimDisk(new Prng(1), { writeLaterProbability: 0, delayMax: 0 });
  const config = smallConfig({});
  const start = () => {
    const { manager } = newManager(disk, {}, config);
    const log = openLog(manager, config);
    const append = (values: string[], epoch: number): void => {
      for (const value of values) log.appendAsLeader(batchOf([value]), epoch, WALL_MS);
      settle(disk, manager);
    };
    return { manager, log, append };
  };
  const first = start();
  first.append(['a', 'b', 'c'], 0);
  first.manager.closeCleanly(7);
  start();
  disk.writeFileAtomic(`${first.log.directory}/leader-epoch-checkpoint`, Buffer.alloc(0), true);
  disk.crash('power');
  const second = start();
  second.log.truncateTo(1, WALL_MS);
  second.append(['d', 'e'], 1);
  disk.crash('process');
  expect(start().log.flushedEndOffset).toBeLessThanOrEqual(1);
});
