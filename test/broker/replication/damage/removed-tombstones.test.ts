/** A follower copies a compacted log again only if its leader cannot rule out that it has missed a tombstone or a marker. */
import { describe, expect, it, vi } from 'vitest';
import { DIRECTORY as DIRECTORY_ENTRIES, flushOf } from '../../../../src/broker/log/tasks/task.ts';
import { ConfigResourceType } from '../../../../src/protocol/config/resource-type.ts';
import { RecordBatchBuilder } from '../../../../src/protocol/records/record-batch-builder.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import {
  CLEANING,
  COMPACTED,
  copyCount,
  offsetsBelow,
  outliveTombstones,
  withDeletedKey,
} from './compacted-cluster.ts';
import { DamageCluster, DIRECTORY } from './damage-cluster.ts';

const FILE = `${DIRECTORY}/tombstones.deleted`;
const VALUE = Buffer.alloc(30, 'v');

/** Broker 3 is stopped, and has the key `changed` at offset 1 and `kept` at 3. */
function withStoppedFollower(configs = {}, before = (_: DamageCluster): void => {}): DamageCluster {
  const cluster = new DamageCluster(3, CLEANING, { ...COMPACTED, ...configs });
  cluster.append(-1, 'changed');
  cluster.append(-1, 'kept');
  before(cluster);
  cluster.awaitInSync();
  cluster.stopCleanly(3);
  cluster.awaitInSync();
  return cluster;
}

function restartOthers(
  cluster: DamageCluster,
  nodeIds: number[],
  how: 'graceful' | 'power',
  meanwhile = (_: number): void => {},
): void {
  for (const nodeId of nodeIds) {
    if (how === 'graceful') cluster.stopCleanly(nodeId);
    else cluster.kill(nodeId, 'power');
    meanwhile(nodeId);
  }
  for (const nodeId of nodeIds) cluster.restart(nodeId);
}

function turnOffCompaction(cluster: DamageCluster, nodeId: number): void {
  const configs = [{ name: 'cleanup.policy', value: 'delete', configOperation: 0 }];
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: 't', configs }];
  requestNode(cluster, nodeId, 'IncrementalAlterConfigs', 1, { resources });
  cluster.runUntil(() => !cluster.log(nodeId).config.cleanupCompact, 'the new policy');
}

/** Makes the leader's Fetch responses those of Apache Kafka. */
function stateNothing(cluster: DamageCluster, nodeId: number): void {
  vi.spyOn(cluster.log(nodeId), 'compaction', 'get').mockReturnValue('never');
}

function expectRejoin(cluster: DamageCluster, nodeId: number, copies: number): void {
  cluster.restart(nodeId);
  cluster.awaitInSync();
  expect(copyCount(cluster, nodeId)).toBe(copies);
  outliveTombstones(cluster);
  expect(offsetsBelow(cluster, nodeId, 4)).toEqual([3]);
  expect(cluster.findings(nodeId)).toEqual([]);
}

describe('a follower that restarts while its leader cleans rejoins without a copy', () => {
  it('if keys were only updated', () => {
    const cluster = withStoppedFollower();
    cluster.append(-1, 'changed');
    outliveTombstones(cluster);
    expectRejoin(cluster, 3, 0);
  });

  it('if the leader still has the tombstones and markers', () => {
    const cluster = withStoppedFollower({ 'delete.retention.ms': '86400000' }, (it) =>
      it.append(7, 'kept'),
    );
    cluster.end(7, false);
    cluster.append(-1, 'changed', true);
    outliveTombstones(cluster);
    expectRejoin(cluster, 3, 0);
  });

  it('if the cleaner has yet to swap in the segment without the tombstone', () => {
    const cluster = withStoppedFollower();
    cluster.append(-1, 'changed', true);
    const log = cluster.log(1);
    const { tombstones } = log.missing;
    const extend = tombstones.extendForCleaner.bind(tombstones);
    let isPaused = false;
    const spy = vi.spyOn(tombstones, 'extendForCleaner').mockImplementation(function* (...args) {
      yield* extend(...args);
      isPaused = args[1] > 0;
      while (isPaused) yield flushOf(log, DIRECTORY_ENTRIES);
    });
    for (let round = 0; !isPaused; round++) {
      expect(round).toBeLessThan(20);
      cluster.append(-1, 'other');
      log.roll(cluster.clock.wallMs);
      cluster.runFor(1000);
    }
    cluster.restart(3);
    cluster.awaitInSync();
    expect(copyCount(cluster, 3)).toBe(0);
    expect(offsetsBelow(cluster, 3, 6)).toContain(5);
    spy.mockRestore();
    isPaused = false;
    cluster.runUntil(() => tombstones.endOffset === 6, 'the swap');
  });

  it('if the removed tombstone is its own last record', () => {
    const cluster = withStoppedFollower({}, (it) => it.append(-1, 'changed', true));
    outliveTombstones(cluster);
    expect(offsetsBelow(cluster, 1, 6)).toEqual([3]);
    expectRejoin(cluster, 3, 0);
  });

  it('if a later value has superseded the tombstone', () => {
    const cluster = withStoppedFollower();
    cluster.append(-1, 'changed', true);
    cluster.append(-1, 'changed');
    outliveTombstones(cluster);
    expectRejoin(cluster, 3, 0);
  });

  it.each(['graceful', 'power'] as const)('after a restart of the others (%s)', (how) => {
    const cluster = withStoppedFollower();
    cluster.append(-1, 'changed');
    outliveTombstones(cluster);
    restartOthers(cluster, [1, 2], how);
    expectRejoin(cluster, 3, 0);
  });

  it('if the others restart before their first cleaning', () => {
    const cluster = withStoppedFollower();
    cluster.append(-1, 'changed');
    cluster.awaitInSync();
    restartOthers(cluster, [2, 1], 'graceful');
    cluster.awaitInSync();
    outliveTombstones(cluster);
    expectRejoin(cluster, 3, 0);
  });
});

describe('a follower that has missed a removed tombstone copies the log', () => {
  it.each(['graceful', 'power'] as const)('after a restart of the others (%s)', (how) => {
    const cluster = withDeletedKey();
    restartOthers(cluster, [3, 2], how);
    expectRejoin(cluster, 1, 1);
  });

  it('if another release has loaded their logs, and thereby removed the file', () => {
    const cluster = withDeletedKey();
    restartOthers(cluster, [3, 2], 'graceful', (nodeId) => cluster.disk(nodeId).remove(FILE));
    expectRejoin(cluster, 1, 1);
  });

  it('if the file is damaged', () => {
    const cluster = withDeletedKey();
    restartOthers(cluster, [3, 2], 'graceful', (nodeId) => {
      const text = String(cluster.disk(nodeId).readFile(FILE));
      expect(text).toContain('\n6\n');
      cluster.disk(nodeId).writeFileAtomic(FILE, Buffer.from(text.replace('\n6\n', '\n4\n')), true);
    });
    expectRejoin(cluster, 1, 1);
  });

  it('from a leader that states nothing, like Apache Kafka', () => {
    const cluster = withDeletedKey();
    stateNothing(cluster, 2);
    expectRejoin(cluster, 1, 1);
  });

  it.each([true, false])(
    'from a leader that has itself copied the log (its source stated the offset: %s)',
    (isStated) => {
      const cluster = new DamageCluster(5, CLEANING, COMPACTED);
      cluster.stopCleanly(1);
      cluster.awaitInSync();
      cluster.append(-1, 'gone');
      cluster.append(-1, 'kept');
      cluster.awaitInSync();
      cluster.stopCleanly(3);
      cluster.append(-1, 'gone', true);
      outliveTombstones(cluster);
      if (!isStated) stateNothing(cluster, 2);
      cluster.restart(1);
      cluster.awaitInSync();
      cluster.electPreferred();
      expectRejoin(cluster, 3, 1);
    },
  );
});

it('a follower copies the log if its next offset held a marker that is removed', () => {
  const cluster = withStoppedFollower({}, (it) => it.append(7, 'kept'));
  cluster.end(7, false);
  cluster.append(7, 'changed');
  cluster.end(7, true);
  outliveTombstones(cluster);
  expectRejoin(cluster, 3, 1);
});

it('a follower copies the log from a leader that has lost a tombstone through a repair', () => {
  const cluster = new DamageCluster(3, CLEANING, COMPACTED);
  cluster.stopCleanly(1);
  cluster.restart(1, { 'log.cleaner.threads': '0' });
  cluster.awaitInSync();
  for (const key of ['gone', 'kept']) cluster.append(-1, key);
  cluster.awaitInSync();
  cluster.stopCleanly(3);
  cluster.append(-1, 'gone', true);
  outliveTombstones(cluster);
  cluster.flipAt(1, 5);
  cluster.log(1).requestCheck(cluster.log(1).segments.first, true);
  cluster.runUntil(() => cluster.node(1).sim.linesWith('Repaired').length > 0, 'the repair');
  cluster.electPreferred();
  cluster.restart(3);
  cluster.awaitInSync();
  expect(offsetsBelow(cluster, 3, 6)).toEqual([3]);
});

it('a leader that accepts an offset gap no longer states that it has the tombstones there', () => {
  const log = withStoppedFollower().log(1);
  log.missing.recordLost([{ startOffset: 0, endOffset: 2 }]);
  log.acceptGaps();
  expect(log.missing.tombstones.endOffset).toBe(2);
});

it('a log without other replicas gets no file of removed tombstones', () => {
  const cluster = new DamageCluster(1, CLEANING, COMPACTED);
  cluster.append(-1, 'gone', true);
  outliveTombstones(cluster);
  cluster.stopCleanly(1);
  expect(cluster.disk(1).exists(FILE)).toBe(false);
});

it.each([false, true])(
  'a follower copies the log if compaction has been turned off since (leaders restart: %s)',
  (restarts) => {
    const cluster = withDeletedKey();
    turnOffCompaction(cluster, 2);
    if (restarts) restartOthers(cluster, [2, 3], 'graceful');
    cluster.restart(1);
    cluster.awaitInSync();
    expect(offsetsBelow(cluster, 1, 6)).toEqual([3]);
  },
);

it('a follower that knows of a former policy copies from a leader that states nothing', () => {
  const cluster = withDeletedKey();
  turnOffCompaction(cluster, 2);
  stateNothing(cluster, 2);
  cluster.restart(1);
  cluster.awaitInSync();
  expect(offsetsBelow(cluster, 1, 6)).toEqual([3]);
});

describe('after compaction has been turned off, and with a leader that states nothing', () => {
  it('a follower that has never compacted the log copies it', () => {
    const cluster = withDeletedKey();
    cluster.disk(1).remove(FILE);
    turnOffCompaction(cluster, 2);
    stateNothing(cluster, 2);
    cluster.restart(1);
    cluster.awaitInSync();
    expect(offsetsBelow(cluster, 1, 6)).toEqual([3]);
  });

  it('a follower of a log without gaps copies nothing', () => {
    const cluster = withStoppedFollower({ 'min.cleanable.dirty.ratio': '1' });
    turnOffCompaction(cluster, 1);
    for (let i = 0; i < 8; i++) cluster.append(-1, 'changed');
    stateNothing(cluster, 1);
    cluster.restart(3);
    cluster.awaitInSync();
    expect([copyCount(cluster, 3), cluster.findings(3)]).toEqual([0, []]);
  });
});

describe('a follower also copies from a leader that has only copied the compacted log', () => {
  /** Brokers 2 and 5 are stopped, and have the key `gone` at offset 0. */
  function withStoppedPair(append: (cluster: DamageCluster, key: string) => void): DamageCluster {
    const cluster = new DamageCluster(5, CLEANING, { ...COMPACTED, 'min.insync.replicas': '2' });
    for (const key of ['gone', 'kept']) append(cluster, key);
    for (const nodeId of [5, 2]) {
      cluster.awaitInSync();
      cluster.stopCleanly(nodeId);
    }
    cluster.awaitInSync();
    return cluster;
  }

  function withRemovedTombstone(): DamageCluster {
    const cluster = withStoppedPair((it, key) => it.append(-1, key));
    cluster.append(-1, 'gone', true);
    outliveTombstones(cluster);
    return cluster;
  }

  function offsetsCopiedFromSecond(cluster: DamageCluster): number[] {
    cluster.awaitInSync();
    cluster.stopCleanly(1);
    cluster.awaitInSync();
    expect(cluster.leaderId).toBe(2);
    cluster.restart(5);
    cluster.awaitInSync();
    return offsetsBelow(cluster, 5, 6);
  }

  it.each(['keeps running', 'graceful', 'power'] as const)('that leader: %s', (how) => {
    const cluster = withRemovedTombstone();
    turnOffCompaction(cluster, 1);
    cluster.restart(2);
    cluster.awaitInSync();
    if (how !== 'keeps running') restartOthers(cluster, [2], how);
    expect(offsetsCopiedFromSecond(cluster)).toEqual([3]);
  });

  it('from a source that states nothing', () => {
    const cluster = withRemovedTombstone();
    stateNothing(cluster, 1);
    cluster.restart(2);
    cluster.awaitInSync();
    turnOffCompaction(cluster, 1);
    expect(offsetsCopiedFromSecond(cluster)).toEqual([3]);
  });

  it('from a source that states nothing, after compaction has been turned off', () => {
    const cluster = withRemovedTombstone();
    for (const nodeId of [2, 5]) cluster.disk(nodeId).remove(FILE);
    turnOffCompaction(cluster, 1);
    stateNothing(cluster, 1);
    cluster.restart(2);
    expect(offsetsCopiedFromSecond(cluster)).toEqual([3]);
  });

  it('in which compaction has left a record of every batch', () => {
    let uniqueCount = 0;
    const append = (cluster: DamageCluster, key: string, value: Buffer | null = VALUE): void => {
      const builder = new RecordBatchBuilder({});
      const timestamp = cluster.timestampOf(cluster.log(cluster.leaderId).logEndOffset);
      builder.append(timestamp, Buffer.from(key), value);
      builder.append(timestamp, Buffer.from(`unique-${uniqueCount++}`), VALUE);
      cluster.write(builder.build());
    };
    const cluster = withStoppedPair(append);
    append(cluster, 'gone', null);
    for (let round = 0; round < 4; round++) {
      const { logEndOffset } = cluster.log(1);
      for (let i = 0; i < 8; i++) append(cluster, `filler-${uniqueCount}`);
      cluster.runUntil(() => cluster.log(1).cleanedEndOffset > logEndOffset, 'a compaction');
      cluster.runFor(200);
    }
    turnOffCompaction(cluster, 1);
    cluster.restart(2);
    expect(offsetsCopiedFromSecond(cluster)).toEqual([1, 2, 3, 5]);
  });
});
