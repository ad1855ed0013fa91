import { describe, it } from 'vitest';
import { seedsOf } from '../support/seeds.ts';
import { ClusterSimulation } from './cluster-simulation.ts';

describe('a cluster with faults and all kinds of clients', () => {
  it.each(seedsOf(1, 6))(
    'has no lost records, no duplicates and no hung clients, seed %i',
    (seed) => {
      new ClusterSimulation(seed).run();
    },
  );
});
