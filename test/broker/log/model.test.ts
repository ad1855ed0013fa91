/**
 * Compares random histories of one log, with thousands of steps, with the naive model in test/broker/log/crash, which keeps
 * all batches in arrays. Appends, truncations, compactions, retention, DeleteRecords, deletion, clean shutdowns,
 * process crashes and power losses occur in any order. A crash leaves one of the crash explorer's states, from which
 * the history continues.
 *
 * `SEED=n` runs one history; `SEEDS=n` runs more of them.
 */

import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { LogConfig } from '../../../src/broker/log/log-config.ts';
import { IS_SEED_GIVEN, seedsOf } from '../../support/seeds.ts';
import { byTier } from '../../support/tier.ts';
import { type CrashState, CrashStates } from './crash/crash-states.ts';
import { violation } from './crash/expectation.ts';
import { OPERATION_NAMES, type OperationName } from './crash/operations.ts';
import { type Image, RecordingDisk } from './crash/recording-disk.ts';
import { examineLog } from './crash/recovered-log.ts';
import { compactConfig, deleteConfig, Run } from './crash/workload.ts';
import { readData } from './store.ts';

/** The common operations, which are drawn more often. */
const OFTEN: readonly OperationName[] = [
  'append',
  'append',
  'append',
  'appendIdempotent',
  'appendIdempotent',
  'appendTransactional',
  'appendTransactional',
  'abort',
  'commit',
  'flush',
  'roll',
];

const LIVES = 12;

class RandomHistory {
  readonly trace: string[];
  steps: number;
  private readonly prng: Prng;
  private readonly config: LogConfig;
  private image: Image;
  private run: Run | null;

  constructor(seed: number) {
    this.trace = [];
    this.steps = 0;
    this.prng = new Prng(seed);
    const config = this.prng.chance(0.5) ? deleteConfig : compactConfig;
    this.config = {
      ...config,
      segmentBytes: 300 + this.prng.below(1500),
      indexIntervalBytes: this.prng.below(400),
    };
    this.image = new Map([['/data', null]]);
    this.run = null;
  }

  live(): void {
    const { prng } = this;
    const disk = new RecordingDisk(this.image, { writesLater: prng.chance(0.3) });
    const run = new Run(disk, this.config, this.run);
    this.run = run;
    this.compare(disk, run);
    for (let i = 5 + prng.below(25); i > 0; i--) {
      disk.isHeld = prng.chance(0.3);
      const names = prng.chance(0.6) ? OFTEN : OPERATION_NAMES;
      const name = names[prng.below(names.length)]!;
      this.trace.push(name);
      this.steps++;
      run.run(run.log === null ? 'recreateTopic' : name);
      if (prng.chance(0.4)) this.compare(disk, run);
    }
    this.crash(disk, run);
  }

  private crash(disk: RecordingDisk, run: Run): void {
    const { prng } = this;
    const states = new CrashStates(disk);
    const at = disk.operations.length;
    const kind = prng.chance(0.4) ? 'process' : 'power';
    const possible: CrashState[] = [
      ...(kind === 'process' ? states.processStatesAt(at) : states.statesAt(at, true)),
    ];
    const state = possible[prng.below(possible.length)]!;
    this.trace.push(`crash: ${kind}`);
    this.image = states.imageOf(state).make();
    run.expectCrash(kind);
  }

  /** Checks the files, the log's in-memory state and the results of reads against the model. */
  private compare(disk: RecordingDisk, run: Run): void {
    const { log } = run;
    if (log === null) return;
    run.finish();
    const found = examineLog(disk, log, run.deletedBelow);
    expect(found.problems.join('\n')).toBe('');
    expect(violation(found, run.promised, 'process') ?? '').toBe('');
    const shown = found.batches.filter((batch) => batch.lastOffset >= log.logStartOffset);
    const served: Buffer[] = [];
    for (let offset = log.logStartOffset; offset < log.logEndOffset; ) {
      const read = readData(disk, run.manager, log, offset, 1 + this.prng.below(600));
      if (read.sizeBytes === 0) break;
      served.push(...read.chunks);
      offset = read.nextOffset;
    }
    expect(Buffer.concat(served).equals(Buffer.concat(shown.map(({ bytes }) => bytes)))).toBe(true);
  }
}

describe('random histories against a naive model', () => {
  it('random histories satisfy the durability guarantees', () => {
    let steps = 0;
    for (const seed of seedsOf(8, 60)) {
      const history = new RandomHistory(seed);
      try {
        for (let life = 0; life < LIVES; life++) history.live();
      } catch (error) {
        const tail = history.trace.slice(-30).join('\n');
        throw new Error(`Again with SEED=${seed}, after:\n${tail}\n${(error as Error).stack}`);
      }
      steps += history.steps;
    }
    if (!IS_SEED_GIVEN) expect(steps).toBeGreaterThan(byTier(600, 5000));
  });

  it('an aborted transaction keeps its first offset when compaction removes its first batch', () => {
    const disk = new RecordingDisk(new Map([['/data', null]]), { writesLater: false });
    const run = new Run(disk, { ...compactConfig, segmentBytes: 2000 }, null);
    const names = [
      'appendIdempotent',
      'appendTransactional',
      'appendTransactional',
      'abort',
      'roll',
      'flush',
      'compact',
    ] as const;
    for (const name of names) run.run(name);
    const found = examineLog(disk, run.log!);
    expect(found.batches.map(({ firstOffset }) => firstOffset)).toEqual([0, 4, 6]);
    expect(run.log!.segments.first.txnIndex.entryAt(0)).toMatchObject({
      firstOffset: 2,
      lastOffset: 6,
    });
    expect(found.problems).toEqual([]);
  });

  it('a segment that rolls while it is being flushed keeps its indexes through a crash', () => {
    const disk = new RecordingDisk(new Map([['/data', null]]), { writesLater: false });
    const run = new Run(disk, { ...deleteConfig, segmentBytes: 2000 }, null);
    for (const name of ['append', 'stop', 'abort'] as const) run.run(name);
    disk.isHeld = true;
    for (const name of ['flush', 'roll'] as const) run.run(name);
    run.finish();
    for (const name of ['checkpoint', 'kill'] as const) run.run(name);
    expect(run.log!.recoveryPoint).toBe(run.log!.segments.active.baseOffset);
    expect(examineLog(disk, run.log!).problems).toEqual([]);
  });

  it.each<{ names: OperationName[] }>([
    { names: ['truncateFully'] },
    { names: ['append', 'append', 'deleteRecords', 'checkpoint'] },
  ])('a recreated topic starts at offset 0 after $names and a power loss', ({ names }) => {
    const disk = new RecordingDisk(new Map([['/data', null]]), { writesLater: false });
    const before = new Run(disk, deleteConfig, null);
    for (const name of names) before.run(name);
    expect(before.log!.logStartOffset).toBeGreaterThan(0);
    before.run('deleteTopic');
    const states = new CrashStates(disk);
    const offsets = new Set<string>();
    for (const state of states.statesAt(disk.operations.length, true)) {
      const restored = new RecordingDisk(states.imageOf(state).make(), { writesLater: false });
      const run = new Run(restored, deleteConfig, before);
      run.run('recreateTopic');
      offsets.add(`${run.log!.logStartOffset} to ${run.log!.logEndOffset}`);
    }
    expect([...offsets]).toEqual(['0 to 0']);
  });
});
