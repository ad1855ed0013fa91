/** `SEED=n` runs one seed. `SEEDS=n` sets the number of seeds. */

import { describe, expect, it } from 'vitest';
import { IS_SEED_GIVEN, runSeeds, seedsOf } from '../support/seeds.ts';
import { byTier } from '../support/tier.ts';
import { TRANSACTION_MUTATIONS } from './transaction-mutations.ts';
import { type TransactionCounts, TransactionSimulation } from './transaction-simulation.ts';

const SEEDS_PER_TEST = 50;
/** Some bugs appear only when the process crashes at a particular moment. */
const MANY_KILLS_PER_MILLE = 30;
/** Rare bugs need a crash within one particular tick, and any I/O change alters which seed has it. */
const MUTATION_SEEDS_MAX = 2000;

const seeds = seedsOf(5, 200);
const firstIndexes = [...seeds.keys()].filter((index) => index % SEEDS_PER_TEST === 0);

describe('simulated transactions', () => {
  it.each(firstIndexes)('simulated transactions show no anomaly, group %#', (index) => {
    const total: Partial<TransactionCounts> = {};
    const group = seeds.slice(index, index + SEEDS_PER_TEST);
    runSeeds(group, (seed) => {
      const simulation = new TransactionSimulation(seed);
      expect(simulation.run()).toEqual([]);
      for (const key of Object.keys(simulation.counts) as (keyof TransactionCounts)[]) {
        total[key] = (total[key] ?? 0) + simulation.counts[key];
      }
    });
    if (!IS_SEED_GIVEN) expectVariety(total, group.length);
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
  expect(total.sendfileBytes).toBeGreaterThan(seeds * 100);
}

describe('a deliberate bug', () => {
  const common = TRANSACTION_MUTATIONS.filter(({ isRare }) => isRare !== true);

  it.each(byTier(common, TRANSACTION_MUTATIONS))(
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
