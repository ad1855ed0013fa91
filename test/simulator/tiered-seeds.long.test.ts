import { describe, it } from 'vitest';
import { seedsOf } from '../support/seeds.ts';
import { ClusterSimulation } from './cluster-simulation.ts';

describe('a tiered cluster with crashes and a failing object store', () => {
  it.each(seedsOf(1, 3))(
    'has no lost records, no duplicates and no hung clients, seed %i',
    (seed) => {
      new ClusterSimulation(seed, true).run();
    },
  );
});
