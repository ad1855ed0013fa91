/** A replica that was behind while its leader's cleaner removed tombstones and markers must serve the leader's state. */
import { describe, expect, it, vi } from 'vitest';
import { byTier, SAMPLED } from '../../../support/tier.ts';
import {
  beginCopy,
  CLEANING,
  COMPACTED,
  directoriesOf,
  offsetsBelow,
  outliveTombstones,
  withDeletedKey,
} from './compacted-cluster.ts';
import { DamageCluster } from './damage-cluster.ts';

describe('a replica that was away for longer than delete.retention.ms', () => {
  it('does not serve a deleted key when it leads, and leaves no file or finding behind', () => {
    const cluster = withDeletedKey();
    cluster.restart(1);
    cluster.awaitInSync();
    cluster.electPreferred();
    expect(offsetsBelow(cluster, 1, 6)).toEqual([3]);
    cluster.runUntil(() => directoriesOf(cluster, 1).length === 1, 'the removal of the old log');
    expect(cluster.findings(1)).toEqual([]);
  });

  it("does not commit aborted records with their producer's next marker", () => {
    const cluster = new DamageCluster(3, CLEANING, COMPACTED);
    cluster.append(7, 'aborted');
    cluster.awaitInSync();
    // The leader stays, because a new one would abort this transaction, which no coordinator knows.
    cluster.stopCleanly(3);
    cluster.awaitInSync();
    cluster.end(7, false);
    cluster.append(7, 'committed');
    cluster.end(7, true);
    outliveTombstones(cluster);
    cluster.restart(3);
    cluster.awaitInSync();
    expect(offsetsBelow(cluster, 3, 6)).toEqual([4]);
  });

  it(`has its old log or the whole copy after a power loss at any step${SAMPLED}`, () => {
    const endOffsets = new Set<number>();
    for (let steps = 0; endOffsets.size < 2; steps += byTier(5, 1)) {
      const cluster = withDeletedKey(1 + steps);
      beginCopy(cluster);
      for (let i = 0; i < steps; i++) cluster.step();
      cluster.kill(1, 'power');
      cluster.restart(1);
      const { logEndOffset } = cluster.node(1).sim.broker.logs.findLog('t', 0)!;
      expect([4, cluster.log(2).logEndOffset]).toContain(logEndOffset);
      endOffsets.add(logEndOffset);
      cluster.awaitInSync();
      expect(offsetsBelow(cluster, 1, 6)).toEqual([3]);
    }
  });

  it("keeps its old log until the copy is whole, although the leader's high watermark is outdated", () => {
    const cluster = withDeletedKey();
    const { logEndOffset } = cluster.log(2);
    cluster.stopCleanly(3);
    cluster.stopCleanly(2);
    cluster.disk(2).remove('/data/replication-offset-checkpoint');
    cluster.restart(2);
    beginCopy(cluster);
    cluster.runUntil(() => cluster.log(1).logEndOffset > 4, 'the replacement');
    expect(cluster.log(1).flushedEndOffset).toBe(logEndOffset);
  });

  it('copies from the next leader if its leader stops', () => {
    const cluster = withDeletedKey();
    beginCopy(cluster);
    cluster.kill(2);
    cluster.awaitInSync();
    expect(offsetsBelow(cluster, 1, 6)).toEqual([3]);
  });

  it('keeps its log and stays out of the ISR until the disk has space for the copy', () => {
    const cluster = withDeletedKey();
    const space = vi.spyOn(cluster.disk(1), 'usableSpaceBytes').mockReturnValue(100);
    cluster.restart(1);
    cluster.runFor(5000);
    expect(cluster.log(1).logEndOffset).toBe(4);
    space.mockRestore();
    cluster.awaitInSync();
    expect(offsetsBelow(cluster, 1, 6)).toEqual([3]);
  });

  it('gets the tombstone of a key that is deleted during a slow copy', () => {
    const cluster = withDeletedKey();
    beginCopy(cluster);
    const { counters } = cluster.node(1).sim.broker;
    cluster.runUntil(() => counters.replicatedInBytes > 0, 'the copy of the first key');
    cluster.partition([1]);
    const tombstoneOffset = cluster.log(2).logEndOffset + 1;
    cluster.append(-1, 'kept', true);
    outliveTombstones(cluster);
    expect(cluster.consume(2).values.has(tombstoneOffset)).toBe(true);
    cluster.heal();
    cluster.awaitInSync();
    outliveTombstones(cluster);
    expect(offsetsBelow(cluster, 1, 6)).toEqual([]);
    expect(cluster.consume(2).values.has(tombstoneOffset)).toBe(false);
  });
});

it('a replica that has missed no compaction fetches only the new records', () => {
  const cluster = new DamageCluster(3, CLEANING, COMPACTED);
  outliveTombstones(cluster);
  cluster.stopCleanly(3);
  const { appendedBytes } = cluster.log(1);
  cluster.append(-1, 'new');
  cluster.restart(3);
  cluster.awaitInSync();
  expect(cluster.node(3).sim.broker.counters.replicatedInBytes).toBe(
    cluster.log(1).appendedBytes - appendedBytes,
  );
});

it('an empty replica copies a compacted log once', () => {
  const cluster = new DamageCluster(3, CLEANING, COMPACTED);
  cluster.stopCleanly(3);
  outliveTombstones(cluster);
  cluster.restart(3);
  cluster.awaitInSync();
  expect(cluster.node(3).sim.broker.counters.replicatedInBytes).toBe(cluster.log(1).sizeBytes);
});

describe('a follower whose cleaner has relied on records that an unclean election removes', () => {
  /** All brokers have `keys`. Only broker 1, which is down, has overwritten `key`, and has compacted its log. */
  function afterUncleanElection(...keys: string[]): DamageCluster {
    const unclean = { ...COMPACTED, 'unclean.leader.election.enable': 'true' };
    const cluster = new DamageCluster(3, CLEANING, unclean);
    for (const key of keys) cluster.append(-1, key);
    cluster.awaitInSync();
    cluster.stopCleanly(3);
    cluster.stopCleanly(2);
    cluster.append(-1, 'key');
    outliveTombstones(cluster);
    cluster.kill(1);
    cluster.restart(2);
    cluster.restart(3);
    cluster.awaitInSync();
    return cluster;
  }

  it('gets back the older value', () => {
    const cluster = afterUncleanElection('key');
    cluster.restart(1);
    cluster.awaitInSync();
    cluster.electPreferred();
    expect(offsetsBelow(cluster, 1, 4)).toEqual([0, 1]);
  });

  it('has it back before it rejoins the ISR', () => {
    const cluster = afterUncleanElection('key');
    cluster.restart(1);
    const old = cluster.node(1).sim.broker.logs.findLog('t', 0);
    const partition = cluster.node(2).sim.broker.partitions.find('t', 0)!;
    cluster.runUntil(() => partition.isrCount === 3, 'the full ISR');
    expect(cluster.log(1) === old).toBe(false);
  });

  it('gets it back although it restarts between the truncation and the end of the copy', () => {
    const cluster = afterUncleanElection('key', 'last');
    cluster.restart(1);
    const isCopying = (): boolean => directoriesOf(cluster, 1).some((it) => it.endsWith('-delete'));
    cluster.runUntil(isCopying, 'the start of the copy');
    cluster.kill(1);
    cluster.restart(1);
    cluster.awaitInSync();
    cluster.electPreferred();
    expect(offsetsBelow(cluster, 1, 4)).toEqual([0, 1, 2, 3]);
  });

  it('reports the loss once if it has to lead before the end of the copy', () => {
    const cluster = new DamageCluster(1, CLEANING, COMPACTED);
    cluster.append(-1, 'key');
    cluster.log(1).missing.setNeedsCopy(true);
    for (const causes of [['recordsMissing'], []]) {
      cluster.stopCleanly(1);
      cluster.restart(1);
      cluster.awaitInSync();
      expect([...cluster.node(1).sim.broker.findings.values()].map(({ cause }) => cause)).toEqual(
        causes,
      );
    }
  });

  it('stays online if the new leader has no records', () => {
    const cluster = afterUncleanElection();
    cluster.restart(1);
    cluster.awaitInSync();
    cluster.runFor(2000);
    cluster.append(-1, 'new');
    cluster.awaitInSync();
    expect(offsetsBelow(cluster, 1, 4)).toEqual([0, 1]);
  });
});
