/**
 * Runs every workload of one operation, or of two in the full tier, crashes it after every disk operation, and tries
 * every way of losing unflushed data. Each distinct recovered state must satisfy the log's durability guarantees (see
 * test/broker/log/crash).
 *
 * A seeded sample of workloads also runs under Windows' rename rules: `SEED` and `CRASH_RESTRICTED_WORKLOADS` widen it.
 *
 * To run workloads of three operations, which takes hours:
 * CRASH_OPERATIONS=3 npx vitest run --config config/build/vitest.config.ts test/broker/log/crash-explorer.test.ts
 */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { byTier, SAMPLED } from '../../support/tier.ts';
import { Explorer, MODES, type Mode, SETUP_NAMES, type SetupName } from './crash/explorer.ts';
import { MUTATIONS } from './crash/mutations.ts';
import { OPERATION_NAMES, type OperationName } from './crash/operations.ts';

const operationsMax = Number(process.env['CRASH_OPERATIONS'] ?? byTier(1, 2));
const seed = Number(process.env['SEED'] ?? 1);
const restrictedWorkloads = Number(process.env['CRASH_RESTRICTED_WORKLOADS'] ?? byTier(8, 42));

function* sequences(length: number): Generator<readonly OperationName[]> {
  if (length === 0) {
    yield [];
    return;
  }
  for (const before of sequences(length - 1)) {
    for (const name of OPERATION_NAMES) yield [...before, name];
  }
}

/** Explores each sequence in one mode. The full tier adds the other setups, and every mode for single operations. */
function exploreAll(explorer: Explorer, lengthMax: number): void {
  let count = 0;
  for (let length = 1; length <= lengthMax; length++) {
    for (const setup of byTier<readonly SetupName[]>(['filled'], SETUP_NAMES)) {
      for (const names of sequences(length)) {
        const modes: readonly Mode[] =
          length <= byTier(0, 1) ? MODES : [MODES[count++ % MODES.length]!];
        for (const mode of modes) explorer.explore(setup, mode, names);
        if (explorer.isDone) return;
      }
    }
  }
}

/** Truncates at every `stride`th step of a first cleaning, and of a second one that merges segments. */
function exploreTruncations(explorer: Explorer, stride: number): void {
  const batchIndex = 7;
  for (const before of [[], ['compact', 'append', 'roll', 'flush']] as const) {
    let steps = 0;
    while (explorer.exploreTruncationWhileCleaning(before, steps, batchIndex)) steps += stride;
  }
}

describe('crash explorer', () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });

  it('the crash explorer finds no lost, spurious or resurrected records', { timeout: 1e9 }, () => {
    const explorer = new Explorer();
    const { user: before } = process.cpuUsage();
    exploreAll(explorer, operationsMax);
    const { user } = process.cpuUsage();
    process.stdout.write(
      `crash explorer: ${explorer.workloads} workloads, ${explorer.distinct.size} distinct crash ` +
        `states of ${explorer.candidates + explorer.interrupted} made, ` +
        `${explorer.violations.length} violations, ${Math.round((user - before) / 1e6)} s of CPU\n`,
    );
    expect(explorer.violations).toEqual([]);
    expect(explorer.distinct.size).toBeGreaterThan(byTier(500, 50_000));
  });

  it('the crash explorer finds no violation under Windows file restrictions, with few descriptors', () => {
    const rules = {
      windowsRenames: true,
      scanProbability: 0.3,
      ignoresCase: true,
      openFilesMax: 8,
    };
    const explorer = new Explorer({ restricted: { rules, seed } });
    const prng = new Prng(seed);
    const draw = <Item>(items: readonly Item[]): Item => items[prng.below(items.length)]!;
    for (let count = 0; count < restrictedWorkloads; count++) {
      const last = OPERATION_NAMES[count % OPERATION_NAMES.length]!;
      explorer.explore(draw(SETUP_NAMES), draw(MODES), [draw(OPERATION_NAMES), last]);
    }
    expect(explorer.violations, `SEED=${seed}`).toEqual([]);
    expect(explorer.distinct.size).toBeGreaterThan(24 * restrictedWorkloads);
  });

  it(`no truncated record reappears while a cleaned segment is swapped in${SAMPLED}`, () => {
    const stride = byTier(3, 1);
    const explorer = new Explorer();
    exploreTruncations(explorer, stride);
    expect(explorer.violations).toEqual([]);
    expect(explorer.workloads).toBeGreaterThan(20 / stride);
  });

  for (const { name, workload, newDisk, patch } of MUTATIONS) {
    it(`the crash explorer finds the bug: ${name}`, () => {
      patch?.();
      const explorer = new Explorer({ violationsMax: 1, ...(newDisk && { newDisk }) });
      explorer.explore('filled', 'prompt', workload);
      exploreAll(explorer, 2);
      expect(explorer.violations.length).toBe(1);
    });
  }
});
