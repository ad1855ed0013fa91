/** Steps for a `DamageCluster` whose topic is compacted while a replica is away. */
import { expect } from 'vitest';
import { DamageCluster } from './damage-cluster.ts';

export const CLEANING = {
  'log.cleaner.backoff.ms': '100',
  'log.cleaner.dedupe.buffer.size': '2000000',
  'log.segment.delete.delay.ms': '100',
  // A copy then takes many fetches.
  'replica.fetch.max.bytes': '300',
};
export const COMPACTED = {
  'cleanup.policy': 'compact',
  'delete.retention.ms': '100',
  'min.cleanable.dirty.ratio': '0.01',
  'internal.segment.bytes': '500',
};

/** Writes other keys until the leader's cleaner has run often enough to remove an abort marker. */
export function outliveTombstones(cluster: DamageCluster): void {
  const log = cluster.log(cluster.leaderId);
  for (let round = 0; round < 4; round++) {
    const { logEndOffset } = log;
    for (let i = 0; i < 8; i++) cluster.append(-1, `other ${i}`);
    cluster.runUntil(() => log.cleanedEndOffset > logEndOffset, 'a compaction');
    cluster.runFor(200);
  }
}

/** Broker 1 is stopped, and has the key `gone` at offset 1 and the key `kept` at 3. Broker 2 has no trace of `gone`. */
export function withDeletedKey(seed = 1): DamageCluster {
  const configs = { ...COMPACTED, 'min.insync.replicas': '2' };
  const cluster = new DamageCluster(3, CLEANING, configs, seed);
  cluster.append(-1, 'gone');
  cluster.append(-1, 'kept');
  cluster.awaitInSync();
  cluster.stopCleanly(1);
  cluster.awaitInSync();
  cluster.append(-1, 'gone', true);
  outliveTombstones(cluster);
  expect(offsetsBelow(cluster, 2, 6)).toEqual([3]);
  return cluster;
}

export function offsetsBelow(cluster: DamageCluster, nodeId: number, endOffset: number): number[] {
  return [...cluster.consume(nodeId, true).values.keys()].filter((it) => it < endOffset);
}

export function directoriesOf(cluster: DamageCluster, nodeId: number): string[] {
  const names = cluster.disk(nodeId).list('/data');
  return names.map(({ name }) => name).filter((name) => name.startsWith('t-0'));
}

export function beginCopy(cluster: DamageCluster): void {
  cluster.restart(1);
  cluster.runUntil(() => directoriesOf(cluster, 1).length > 1, 'the start of the copy');
}

/** Returns how often the node has begun to copy its log again. */
export function copyCount(cluster: DamageCluster, nodeId: number): number {
  return cluster.node(nodeId).sim.linesWith('Copying t-0 again').length;
}
