import { describe, it } from 'vitest';
import { byTier } from '../support/tier.ts';
import { ClusterSimulation } from './cluster-simulation.ts';

const SEEDS = Number(process.env['SEEDS'] ?? byTier(1, 6));
const FIRST = Number(process.env['SEED'] ?? 1);

describe(`${SEEDS} seeds of a cluster with faults and all kinds of clients`, () => {
  for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
    it(`seed ${seed} has no lost records, no duplicates and no hung clients`, () => {
      new ClusterSimulation(seed).run();
    });
  }
});
