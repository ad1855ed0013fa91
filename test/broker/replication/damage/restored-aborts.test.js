/** A repair from a less compacted replica brings back aborted batches, whose marker lies beyond the replaced part. */
import { expect, it } from 'vitest';
import { CLEANING, COMPACTED } from './compacted-cluster.ts';
import { DamageCluster, DIRECTORY } from './damage-cluster.ts';

const NO_CLEANER = { 'log.cleaner.threads': '0' };

function restart(cluster, nodeId, properties, meanwhile = () => {}) {
  cluster.stopCleanly(nodeId);
  meanwhile();
  cluster.restart(nodeId, properties);
  cluster.awaitInSync();
}

/** Broker 1 has compacted the aborted tombstones at offsets 2 and 3, and its transaction index begins after them. */
function withCompactedAbort() {
  const configs = { ...COMPACTED, 'internal.segment.bytes': '100000' };
  const cluster = new DamageCluster(2, { ...CLEANING, ...NO_CLEANER }, configs);
  const roll = () => cluster.log(1).roll(cluster.clock.wallMs);
  cluster.append(-1, 'kept');
  cluster.append(7, 'kept', true);
  cluster.append(7, 'other');
  roll();
  cluster.end(7, false);
  cluster.awaitInSync();
  restart(cluster, 1, { 'log.cleaner.threads': '1' });
  cluster.runUntil(() => cluster.log(1).cleanedEndOffset === 6, 'the compaction');
  restart(cluster, 1, NO_CLEANER, () => {
    const disk = cluster.disk(1);
    for (const { name } of disk.list(DIRECTORY))
      if (/\.(?:snapshot|txnindex)$/.test(name)) disk.remove(`${DIRECTORY}/${name}`);
  });
  // Startup's precaution for the last two segments must not apply.
  for (const key of ['a', 'b']) {
    cluster.append(-1, key);
    cluster.awaitInSync();
    roll();
  }
  return cluster;
}

it.each(['keeps running', 'restarts'])('they stay aborted on a replica that %s', (how) => {
  const cluster = withCompactedAbort();
  const committedOffsets = () => [...cluster.consume(1, true).values.keys()].filter((it) => it < 7);
  expect(committedOffsets()).toEqual([1]);
  cluster.flipAt(1, 1);
  cluster.log(1).requestCheck(cluster.log(1).segments.first, true);
  cluster.runUntil(() => cluster.node(1).sim.linesWith('Repaired').length > 0, 'the repair');
  if (how === 'restarts') restart(cluster, 1, NO_CLEANER);
  expect(committedOffsets()).toEqual([0, 1]);
});
