import { describe, expect, it } from 'vitest';
import { IS_SEED_GIVEN, seedsOf } from '../support/seeds.ts';
import { ClusterSimulation } from './cluster-simulation.ts';

/** A quick seed with sendfile, in which a fault removes committed records from every replica. */
const QUICK_SEED = 61;

describe('a cluster with faults and all kinds of clients', () => {
  it.each(seedsOf(1, 12, QUICK_SEED))(
    'has no lost records, no duplicates and no hung clients, seed %i',
    (seed) => {
      const simulation = new ClusterSimulation(seed);
      simulation.run();
      // The fixed seeds must cover these paths, but a fresh seed may miss them.
      if (IS_SEED_GIVEN) return;
      expect(simulation.followerReads).toBeGreaterThan(0);
      const ports = simulation.cluster.nodes.flatMap(({ sim }) => sim.sendfile ?? []);
      if (ports.length === 0) return;
      expect(ports.some(({ sentBytes }) => sentBytes > 0)).toBe(true);
    },
  );
});
