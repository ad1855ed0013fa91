import { expect, it } from 'vitest';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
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

/** Returns a cluster whose leader has a record that awaits its commit, and cannot reach its follower. */
function withUncommittedRecord() {
  const controllerId = new ReplicaCluster([1]).findController()!.nodeId;
  const [leader, successor] = [1, 2, 3].filter((id) => id !== controllerId) as [number, number];
  const cluster = new ReplicaCluster([leader, successor]);
  cluster.write(leader, 'a');
  cluster.cuts.add(`${leader}:${successor}`);
  const { sim } = cluster.node(leader);
  sim.connect().sendAny('Produce', PRODUCE_BY_NAME, produceRequest('t', 0, batchOf(['x']), -1));
  cluster.runUntil(() => cluster.stored(leader) === 'ax', 'the append');
  return { cluster, leader };
}

it('a leader that shuts down under load truncates first, so that it sets nothing aside after its restart', () => {
  const { cluster, leader } = withUncommittedRecord();
  // Its first fetch from the successor follows the controller's approval, as it does after a backoff.
  const { follower, lifecycle } = cluster.node(leader).sim.broker;
  const { onDeadlines } = follower;
  follower.onDeadlines = (nowMs) => {
    if (lifecycle!.phase !== 'stopped') return;
    cluster.heal();
    onDeadlines.call(follower, nowMs);
  };
  cluster.stopCleanly(leader);
  expect(cluster.stored(leader)).toBe('a');
  cluster.restart(leader);
  cluster.runUntil(() => cluster.replica(leader)?.isrCount === 2, 'the full ISR');
  expect(cluster.setAside(leader)).toBe('');
});

it('a leader that cannot reach its successor still shuts down, and keeps its records', () => {
  const { cluster, leader } = withUncommittedRecord();
  cluster.stopCleanly(leader);
  expect(cluster.stored(leader)).toBe('ax');
});

it('a leader whose records are committed does not wait for its successor', () => {
  const cluster = new ReplicaCluster([1, 2]);
  cluster.write(1, 'a');
  const { broker } = cluster.node(1).sim;
  broker.follower.onDeadlines = () => {};
  broker.beginControlledShutdown();
  cluster.runUntil(() => broker.lifecycle!.phase === 'stopped', 'the approval');
  expect(broker.isControlledShutdownDone).toBe(true);
});
