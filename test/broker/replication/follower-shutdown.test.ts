import { expect, it } from 'vitest';
import { ReplicaCluster } from './replica-cluster.ts';

it('a broker that closes its logs stops replicating, so that its pending I/O ends', () => {
  const cluster = new ReplicaCluster([1, 2]);
  cluster.write(1, 'a');
  cluster.node(2).sim.broker.beginClose();
  // The fetch that is in flight may still return the first of these records.
  for (const value of 'bcd') {
    cluster.write(1, value, 1);
    cluster.runFor(100);
  }
  expect(cluster.stored(2)).toMatch(/^ab?$/);
});
