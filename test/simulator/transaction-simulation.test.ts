/** `SEED=n` runs one seed. `SEEDS=n` sets the number of seeds. */
import { describe, expect, it } from 'vitest';
import { byTier } from '../support/tier.ts';
import { TRANSACTION_MUTATIONS } from './transaction-mutations.ts';
import { type TransactionCounts, TransactionSimulation } from './transaction-simulation.ts';

const SEEDS = Number(process.env['SEEDS'] ?? byTier(10, 200));
const ONLY_SEED = process.env['SEED'];
const SEEDS_PER_TEST = 50;
/** Some bugs appear only when the process crashes at a particular moment. */
const MANY_KILLS_PER_MILLE = 30;
/** Rare bugs need a crash within one particular tick, and any I/O change alters which seed has it. */
const MUTATION_SEEDS_MAX = 2000;

const firstSeed = ONLY_SEED === undefined ? 1 : Number(ONLY_SEED);
const endSeed = ONLY_SEED === undefined ? SEEDS + 1 : firstSeed + 1;
const groups: (readonly [number, number])[] = [];
for (let seed = firstSeed; seed < endSeed; seed += SEEDS_PER_TEST) {
  groups.push([seed, Math.min(seed + SEEDS_PER_TEST, endSeed) - 1]);
}

describe('simulated transactions', () => {
  it.each(groups)('simulated transactions show no anomaly, seeds %i to %i', (first, last) => {
    const total: Partial<TransactionCounts> = {};
    for (let seed = first; seed <= last; seed++) {
      const simulation = new TransactionSimulation(seed);
      expect(simulation.run(), `seed ${seed}`).toEqual([]);
      for (const [key, count] of Object.entries(simulation.counts) as [
        keyof TransactionCounts,
        number,
      ][]) {
        total[key] = (total[key] ?? 0) + count;
      }
    }
    if (ONLY_SEED === undefined) expectVariety(total, last - first + 1);
  });
});

/** Checks that every kind of event occurred, because a run without events proves nothing. */
function expectVariety(total: Partial<TransactionCounts>, seeds: number): void {
  expect(total.committed).toBeGreaterThan(seeds * 5);
  expect(total.aborted).toBeGreaterThan(seeds * 2);
  expect(total.kills).toBeGreaterThan(seeds * 2);
  expect(total.reloads).toBeGreaterThan(seeds);
  expect(total.repeats).toBeGreaterThan(seeds * 10);
  expect(total.polled).toBeGreaterThan(seeds * 10);
}

describe('a deliberate bug', () => {
  it.each(byTier(TRANSACTION_MUTATIONS.slice(0, 3), TRANSACTION_MUTATIONS))(
    'the transaction simulation detects a deliberate bug: $bug',
    ({ bug, apply }) => {
      const undo = apply();
      try {
        for (let seed = 1; seed <= MUTATION_SEEDS_MAX; seed++) {
          const anomalies = new TransactionSimulation(seed, MANY_KILLS_PER_MILLE).run();
          if (anomalies.length === 0) continue;
          if (process.env['VERBOSE'] !== undefined) console.log(bug, seed, anomalies.slice(0, 3));
          return;
        }
      } finally {
        undo();
      }
      expect.fail(`${MUTATION_SEEDS_MAX} seeds have not found it`);
    },
  );
});
