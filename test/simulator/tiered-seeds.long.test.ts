import { describe, it } from 'vitest';
import { ClusterSimulation } from './cluster-simulation.ts';

const SEEDS = Number(process.env['SEEDS'] ?? 3);
const FIRST = Number(process.env['SEED'] ?? 1);

describe(`${SEEDS} seeds of a tiered cluster with crashes and a failing object store`, () => {
  for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
    it(`seed ${seed} has no lost records, no duplicates and no hung clients`, () => {
      new ClusterSimulation(seed, true).run();
    });
  }
});
