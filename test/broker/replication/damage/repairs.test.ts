/** How replicas repair damaged records from each other, and what readers get meanwhile. */

import { describe, expect, it, vi } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { FIRST_PAGE } from '../../../../src/broker/core/why/node-facts.ts';
import { explainAll } from '../../../../src/broker/core/why/subjects.ts';
import { verifySegmentSync } from '../../../../src/broker/log/soundness/verify-segment.ts';
import { reloadProducers } from '../../../../src/broker/log/truncation/log-truncation.ts';
import { repairFiles } from '../../../../src/broker/runtime/offline/repair-directory.ts';
import { factsPage } from '../../../../src/broker/server/diagnostics/node-facts.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { decodeBatches } from '../../../../src/protocol/records/decode-batch.ts';
import { RecordBatchBuilder } from '../../../../src/protocol/records/record-batch-builder.ts';
import { damageFile, flipBits, HEADER_FIELDS } from '../../../simulator/file-damage.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import type { SimDisk } from '../../../simulator/sim-disk.ts';
import { createSimClusterTopic } from '../../../support/create-topic.ts';
import { byTier } from '../../../support/tier.ts';
import { logFilesIn } from '../replica-cluster.ts';
import { DamageCluster, DIRECTORY, SCRUBBING } from './damage-cluster.ts';

function filled(
  nodes = 3,
  properties: Record<string, string> = SCRUBBING,
  seed = 1,
): DamageCluster {
  const cluster = new DamageCluster(nodes, properties, {}, seed);
  cluster.fill(6);
  return cluster;
}

describe('a repair', () => {
  it('a removed file is written again, also if its first records are deleted', () => {
    const cluster = filled(1, SCRUBBING);
    const whole = cluster.bytesOf(1);
    const topics = [{ name: 't', partitions: [{ offset: 2 }] }];
    cluster.node(1).sim.requestOnce('DeleteRecords', 2, { topics });
    cluster.disk(1).remove(cluster.log(1).segments.first.file.path);
    cluster.scrub(1);
    cluster.awaitRepairs(1);
    expect(cluster.bytesOf(1)).toBe(whole);
  });

  it('replicas that are damaged in different places repair each other without a truncation or an election', () => {
    const cluster = filled();
    const whole = cluster.bytesOf(1);
    const damaged: [number, number][] = [
      [1, 2],
      [1, 14],
      [2, 2],
      [2, 26],
      [3, 14],
      [3, 26],
    ];
    for (const [nodeId, offset] of damaged) cluster.flipAt(nodeId, offset);
    for (const nodeId of [1, 2, 3]) cluster.scrub(nodeId);
    for (const nodeId of [1, 2, 3]) {
      cluster.awaitRepairs(nodeId);
      expect(cluster.bytesOf(nodeId)).toBe(whole);
      expect(cluster.log(nodeId).layoutVersion).toBe(0);
      expect(cluster.node(nodeId).sim.broker.repairs.repairedRangeCount).toBe(2);
    }
    expect(cluster.log(1).latestEpoch).toBe(0);
  });

  it('without a good copy, only the damaged offsets fail, and a finding names them until a replica returns', () => {
    const cluster = filled();
    cluster.stopCleanly(3);
    const path = cluster.flipAt(1, 2);
    cluster.flipAt(2, 2);
    cluster.flipAt(1, 14);
    const { values, failed } = cluster.consume(1);
    expect(failed).toEqual([2, 3]);
    expect(values).toEqual(new Map([...cluster.expected()].filter(([it]) => !failed.includes(it))));
    cluster.runFor(1000);
    expect(cluster.findings(1).filter((it) => it.startsWith('recordsDamaged'))).toEqual([
      expect.stringMatching(`${path}, offsets 2 to 3 .* broker 2 returns \\w+, broker 3 is down`),
    ]);
    expect(cluster.leaderId).toBe(1);
    cluster.fill(1);
    cluster.restart(3);
    cluster.awaitRepairs(1);
    cluster.expectComplete(1);
  });

  it('a follower that lacks the only, damaged copy of a batch rejoins once the operator has given it up', () => {
    const cluster = new DamageCluster(3);
    for (const nodeId of [2, 3]) cluster.kill(nodeId, 'power');
    cluster.append();
    cluster.runFor(50);
    cluster.kill(1);
    cluster.flipAt(1, 0);
    for (const nodeId of [1, 2, 3]) cluster.restart(nodeId);
    cluster.start().runUntil(() => cluster.leaderId === 1, 'the election of the longest log');
    cluster.append();
    cluster.runFor(10_000);
    expect(cluster.log(2).logEndOffset).toBe(0);
    expect(cluster.findings(1)).toContainEqual(
      expect.stringMatching(
        /offsets 0 to 1 .* broker 2 has no good copy, broker 3 has no good copy/,
      ),
    );
    const [finding] = cluster.node(1).sim.broker.findings.values();
    expect(finding!.records!.onlyCopy).toEqual({ logDirectory: '/data', firstOffset: 0 });
    cluster.stopCleanly(1);
    repairFiles(cluster.disk(1), '/data');
    cluster.restart(1);
    cluster.start().awaitInSync();
    expect([...cluster.consume(2).values.keys()]).toEqual([2, 3]);
    expect(cluster.findings(1)).toEqual([
      expect.stringMatching(/^recordsMissing: .* without offsets 0 to 1/),
    ]);
  });

  it("a broker's facts have the scrubber's progress, and the damage that it has found", () => {
    const cluster = filled(1);
    const { broker } = cluster.node(1).sim;
    const factsOf = () => factsPage(broker, FIRST_PAGE, broker.nowMs, broker.wallMs);
    cluster.flipAt(1, 2);
    cluster.runUntil(() => (factsOf().scrub?.ratio ?? 0) > 0, 'a pass in progress');
    cluster.scrub(1);
    expect(factsOf().scrub).toEqual({ ratio: null, endedAgoMs: 0 });
    expect(factsOf().findings).toMatchObject([{ cause: 'recordsDamaged', topic: 't' }]);
  });

  it('a broker that has repaired its log is not reported as a stalled consumer', () => {
    const cluster = filled(2);
    cluster.flipAt(2, 2);
    cluster.scrub(2);
    cluster.awaitRepairs(2);
    cluster.runFor(6000);
    const { broker } = cluster.node(1).sim;
    const nodes = [factsPage(broker, FIRST_PAGE, broker.nowMs, broker.wallMs)];
    expect(explainAll({ nodes, missing: [] })).toContainEqual(
      expect.objectContaining({ name: 'odradek-2-repair', reasons: [] }),
    );
  });

  it('a transaction whose marker is damaged is not shown to a read_committed consumer', () => {
    const cluster = new DamageCluster(1);
    cluster.append(7);
    cluster.end(7, false);
    cluster.append();
    cluster.awaitInSync();
    cluster.kill(1);
    cluster.flipAt(1, 2, 65);
    cluster.restart(1);
    cluster.start();
    cluster.end(7, true);
    cluster.awaitInSync();
    expect(cluster.fetchFrom(1, 0, 1).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
  });

  it('an aborted batch that is damaged on disk is not shown from memory to a read_committed consumer', () => {
    const cluster = new DamageCluster(1);
    cluster.append(7);
    cluster.end(7, false);
    cluster.awaitInSync();
    const log = cluster.log(1);
    flipBits(cluster.disk(1), log.segments.active.file.path, 70, 1);
    verifySegmentSync(log, log.segments.active);
    expect(cluster.consume(1, true)).toEqual({ values: new Map(), failed: [0, 1] });
  });

  it('a read_committed consumer gets the cached records before a damaged batch', () => {
    const cluster = new DamageCluster(1);
    cluster.append(7);
    cluster.end(7, true);
    cluster.awaitInSync();
    const log = cluster.log(1);
    const { active } = log.segments;
    const soundBytes = active.sizeBytes;
    cluster.append(7);
    cluster.end(7, false);
    cluster.awaitInSync();
    flipBits(cluster.disk(1), active.file.path, soundBytes + 70, 1);
    verifySegmentSync(log, active);
    expect(cluster.consume(1, true)).toEqual({ values: cluster.expected(true), failed: [3, 4] });
  });

  it("a later segment's wrong transaction index hides no committed record", () => {
    const cluster = new DamageCluster(1);
    for (const isCommit of [true, false]) {
      cluster.append(7);
      cluster.end(7, isCommit);
      cluster.log(1).roll(cluster.clock.wallMs);
    }
    cluster.awaitInSync();
    cluster.stopCleanly(1);
    // The aborted transaction now begins at offset 0 instead of 3.
    flipBits(cluster.disk(1), `${DIRECTORY}/00000000000000000003.txnindex`, 17, 3);
    cluster.restart(1);
    cluster.start().awaitInSync();
    cluster.expectComplete(1);
  });

  it("a replica that catches up does not copy the leader's damaged base offset", () => {
    const cluster = new DamageCluster(3);
    cluster.stopCleanly(3);
    cluster.fill(6);
    cluster.flipAt(1, 14, 7, 0x01);
    cluster.restart(3);
    cluster.start().awaitInSync();
    expect(cluster.bytesOf(3)).toBe(cluster.bytesOf(2));
    expect(cluster.bytesOf(1)).toBe(cluster.bytesOf(2));
  });

  it.each([
    ['the latest release', {}],
    ['a release without directory ids', { 'odradek.kafka.version': '3.6' }],
  ])(
    'in %s, a leader whose uncommitted records are damaged yields to an in-sync follower, and rejoins the ISR',
    (_, properties) => {
      const cluster = filled(3, properties);
      const { logEndOffset } = cluster.log(1);
      cluster.partitionOneWay(1, true);
      cluster.partition([1]);
      cluster.append();
      cluster.append();
      cluster.runFor(50);
      cluster.flipAt(1, logEndOffset + 2);
      cluster.heal();
      cluster.runUntil(() => cluster.leaderId > 1, 'another leader');
      cluster.awaitInSync();
      expect(cluster.log(1).logEndOffset).toBe(logEndOffset + 2);
      expect(cluster.bytesOf(1)).toBe(cluster.bytesOf(2));
      cluster.awaitRepairs(1);
    },
  );

  it('without directory ids, a damaged leader is not fenced if that would start an unclean election elsewhere', () => {
    const cluster = filled(3, { 'odradek.kafka.version': '3.6' });
    const configs = { 'unclean.leader.election.enable': 'true' };
    createSimClusterTopic(cluster, 1, 'unclean', { replicas: [[1, 2]], configs });
    const find = (topic: string) => cluster.node(1).sim.broker.partitions.find(topic, 0)!;
    cluster.kill(2);
    cluster.runUntil(() => find('unclean').isrCount === 1, 'a single in-sync replica');
    const { leaderEpoch } = find('unclean');
    const { logEndOffset } = cluster.log(1);
    cluster.partitionOneWay(1, true);
    cluster.partition([1]);
    cluster.append();
    cluster.append();
    cluster.runFor(50);
    cluster.flipAt(1, logEndOffset + 2);
    cluster.heal();
    cluster.runUntil(() => find('t').isrCount === 1, 'a smaller ISR');
    expect(find('unclean')).toMatchObject({ leaderId: 1, leaderEpoch });
    expect(cluster.node(1).sim.linesWith('Keeping the leadership')).not.toEqual([]);
  });

  it('a repair keeps the producer state of later batches that are still damaged', () => {
    const cluster = filled(2, { 'odradek.read.trust.ms': '0', ...SCRUBBING });
    cluster.stopCleanly(2);
    cluster.restart(2);
    cluster.start().awaitInSync();
    const log = cluster.log(2);
    log.roll(log.store.wallMs);
    const { logEndOffset } = log;
    cluster.append(9);
    cluster.awaitInSync();
    for (const nodeId of [1, 2]) cluster.flipAt(nodeId, logEndOffset);
    cluster.flipAt(2, logEndOffset - 2);
    for (const segment of log.segments.all) verifySegmentSync(log, segment);
    cluster.runUntil(() => cluster.node(2).sim.broker.repairs.repairedRangeCount > 0, 'a repair');
    expect(log.damage).toHaveLength(1);
    expect(log.producers.find(9)?.lastDataOffset).toBe(logEndOffset + 1);
  });

  it('the producer state after a repair ignores a damaged header that no check has found yet', () => {
    const cluster = filled(3, { 'odradek.read.trust.ms': '0' });
    cluster.stopCleanly(2);
    cluster.restart(2);
    cluster.awaitInSync();
    const log = cluster.log(2);
    log.roll(log.store.wallMs);
    const { logEndOffset } = log;
    cluster.append(9);
    cluster.awaitInSync();
    const [epochAt] = HEADER_FIELDS.producerEpoch;
    cluster.flipAt(2, logEndOffset, epochAt + 1, 4);
    cluster.flipAt(2, logEndOffset - 2);
    cluster.fetchFrom(2, logEndOffset - 2);
    cluster.awaitRepairs(2);
    expect(log.producers.find(9)?.producerEpoch).toBe(0);
  });

  it('a power loss at any step of a repair leaves a log that is repaired afterwards', () => {
    for (let changeCount = 0; ; changeCount += byTier(4, 1)) {
      const cluster = filled(3, SCRUBBING, changeCount + 1);
      const whole = cluster.bytesOf(3);
      cluster.flipAt(3, 14);
      (cluster.disk(3) as SimDisk).stopAfter(changeCount);
      const { broker } = cluster.node(3).sim;
      cluster.fetchFrom(3, 14);
      const isStopped = (): boolean => (cluster.disk(3) as SimDisk).isStopped;
      try {
        cluster.runUntil(() => isStopped() || broker.repairs.repairedRangeCount > 0, 'the repair');
      } catch (error) {
        // The node halts, because its metadata log is on the same disk.
        if (!isStopped()) throw error;
      }
      const wasInterrupted = isStopped();
      cluster.kill(3, 'power');
      cluster.restart(3);
      cluster.start().awaitInSync();
      cluster.expectComplete(3);
      expect(cluster.bytesOf(3), `after ${changeCount} changes`).toBe(whole);
      if (wasInterrupted) continue;
      expect(changeCount).toBeGreaterThan(8);
      return;
    }
  });
});

describe('the retry of a damaged batch that the producer state has skipped', () => {
  const HELD = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
  const DUPLICATE = { errorCode: ErrorCode.NONE, baseOffset: 0 };
  const STORED_AGAIN = { errorCode: ErrorCode.NONE, baseOffset: 3 };
  const warningsOf = (cluster: DamageCluster) => cluster.node(1).sim.linesWith('stored twice');

  function produce(cluster: DamageCluster, baseSequence = 0) {
    const builder = new RecordBatchBuilder({ producerId: 9, producerEpoch: 0, baseSequence });
    builder.append(cluster.clock.wallMs, null, Buffer.alloc(30));
    const topicData = [{ name: 't', partitionData: [{ records: builder.build() }] }];
    const { responses } = requestNode(cluster, 1, 'Produce', 9, { acks: 1, topicData });
    return responses[0]!.partitionResponses[0]!;
  }

  function skipped(damagedIds: number[], stoppedIds: number[] = []): DamageCluster {
    const cluster = new DamageCluster(3, { 'odradek.read.trust.ms': '0' });
    produce(cluster);
    cluster.append();
    cluster.awaitInSync();
    for (const nodeId of stoppedIds) cluster.stopCleanly(nodeId);
    for (const nodeId of damagedIds) cluster.flipAt(nodeId, 0);
    reloadProducers(cluster.log(1), cluster.clock.wallMs);
    expect(produce(cluster)).toMatchObject(HELD);
    cluster.runFor(5000);
    return cluster;
  }

  it('is a duplicate after the repair', () => {
    const cluster = skipped([1]);
    expect(produce(cluster)).toMatchObject(DUPLICATE);
    expect(warningsOf(cluster)).toEqual([]);
  });

  it('is stored again, after a warning, if no replica has a good copy', () => {
    const cluster = skipped([1, 2, 3]);
    expect(produce(cluster)).toMatchObject(STORED_AGAIN);
    expect(warningsOf(cluster)).toHaveLength(1);
  });

  it('waits a minute for a replica that is down', () => {
    const cluster = skipped([1, 2], [3]);
    expect(produce(cluster)).toMatchObject(HELD);
    cluster.runFor(60_000);
    expect(produce(cluster)).toMatchObject(STORED_AGAIN);
  });

  it('waits for a replica that has the batch, but has yet to learn of its commit', () => {
    const cluster = skipped([1, 2], [3]);
    // As after a crash, whose checkpoint is older than the commit.
    cluster.disk(3).remove('/data/replication-offset-checkpoint');
    cluster.restart(3);
    const fetches = vi.spyOn(cluster.node(3).sim.broker.follower, 'onFetched').mockReturnValue();
    cluster.runFor(20_000);
    expect(cluster.log(3)).toMatchObject({ highWatermark: 0, logEndOffset: 3 });
    expect(produce(cluster)).toMatchObject(HELD);
    fetches.mockRestore();
    cluster.stopCleanly(3);
    cluster.restart(3);
    cluster.start().awaitRepairs(1);
    expect(produce(cluster)).toMatchObject(DUPLICATE);
    expect(warningsOf(cluster)).toEqual([]);
  });

  it.each([0, 1])(
    'waits for the repair if the search for sequence %i passes the damage',
    (sequence) => {
      const cluster = new DamageCluster(3, { 'odradek.read.trust.ms': '0' });
      for (const it of [0, 1, 2]) produce(cluster, it);
      const log = cluster.log(1);
      log.roll(cluster.clock.wallMs);
      cluster.append();
      cluster.awaitInSync();
      for (const nodeId of [2, 3]) cluster.stopCleanly(nodeId);
      // The snapshot has only the producer's last batch.
      reloadProducers(log, cluster.clock.wallMs);
      cluster.flipAt(1, sequence, HEADER_FIELDS.producerId[0]);
      verifySegmentSync(log, log.segments.first);
      expect(produce(cluster, sequence)).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
      expect(produce(cluster, sequence)).toMatchObject(HELD);
      for (const nodeId of [2, 3]) cluster.restart(nodeId);
      cluster.start().awaitRepairs(1);
      expect(produce(cluster, sequence)).toMatchObject({ ...DUPLICATE, baseOffset: sequence });
    },
  );

  it('waits until a replica that returns has supplied every damaged segment', () => {
    const cluster = new DamageCluster(3, { 'odradek.read.trust.ms': '0' });
    cluster.append();
    cluster.log(1).roll(cluster.clock.wallMs);
    produce(cluster);
    cluster.append();
    cluster.awaitInSync();
    cluster.stopCleanly(3);
    for (const nodeId of [1, 2]) for (const offset of [0, 2]) cluster.flipAt(nodeId, offset);
    cluster.log(1).snapshots.removeOutside(-1, 0);
    reloadProducers(cluster.log(1), cluster.clock.wallMs);
    cluster.runFor(5000);
    cluster.restart(3);
    cluster.start().awaitRepairs(1);
    expect(warningsOf(cluster)).toEqual([]);
  });

  it.each(['damaged', 'restored'])('is a duplicate after a restart with the %s file', (state) => {
    const cluster = skipped([1, 2], [3]);
    // Startup reads only the last segment.
    cluster.fill(6);
    cluster.stopCleanly(1);
    expect(cluster.disk(1).exists(`${DIRECTORY}/skipped-damage`)).toBe(true);
    if (state === 'restored') cluster.flipAt(1, 0);
    for (const nodeId of [1, 3]) cluster.restart(nodeId);
    cluster.start().awaitInSync();
    cluster.electPreferred();
    cluster.runFor(5000);
    expect(produce(cluster)).toMatchObject(DUPLICATE);
    expect(cluster.disk(1).exists(`${DIRECTORY}/skipped-damage`)).toBe(false);
  });
});

describe('a repair of a compacted log', () => {
  const configs = {
    'cleanup.policy': 'compact',
    'delete.retention.ms': '0',
    'min.cleanable.dirty.ratio': '0',
  };

  /** Returns the keys that a consumer of this replica's files would end up with. */
  function liveKeys(cluster: DamageCluster, nodeId: number): string[] {
    const disk = cluster.disk(nodeId);
    const keys = new Set<string>();
    for (const { records } of logFilesIn(disk, DIRECTORY).flatMap((it) =>
      decodeBatches(disk.readFile(it)!),
    )) {
      for (const { key, value } of records) {
        if (value === null) keys.delete(String(key));
        else keys.add(String(key));
      }
    }
    return [...keys].sort();
  }

  it('a lost tombstone that the other replicas have already removed does not revive its key', () => {
    const cluster = new DamageCluster(
      3,
      { 'log.cleaner.backoff.ms': '100', ...SCRUBBING },
      configs,
    );
    cluster.stopCleanly(3);
    cluster.restart(3, { 'log.cleaner.threads': '0' });
    cluster.start().awaitInSync();
    const appendOthers = (from: number): void => {
      for (let i = from; i < from + 20; i++) cluster.append(-1, `other ${i}`);
      cluster.awaitInSync();
    };
    cluster.append(-1, 'deleted');
    appendOthers(0);
    const tombstoneOffset = cluster.log(1).logEndOffset;
    cluster.append(-1, 'deleted', true);
    for (
      let from = 20;
      [1, 2].some((id) => Buffer.from(cluster.bytesOf(id), 'base64').includes('deleted'));
      from += 20
    ) {
      appendOthers(from);
      cluster.runFor(500);
    }
    cluster.flipAt(3, tombstoneOffset);
    cluster.scrub(3);
    cluster.awaitRepairs(3);
    cluster.runFor(100);
    expect(cluster.node(3).sim.broker.repairs.repairedRangeCount).toBe(1);
    expect(liveKeys(cluster, 3)).not.toContain('deleted');
    expect(liveKeys(cluster, 3)).toEqual(liveKeys(cluster, 1));
  });

  it('a deleted key does not return after the log has been replaced with a less compacted one', () => {
    const hour = { ...configs, 'delete.retention.ms': '3600000' };
    const cluster = new DamageCluster(2, { 'log.cleaner.backoff.ms': '100', ...SCRUBBING }, hour);
    cluster.stopCleanly(2);
    cluster.restart(2, { 'log.cleaner.threads': '0' });
    cluster.start().awaitInSync();
    cluster.append(-1, 'deleted');
    const keptOffset = cluster.log(1).logEndOffset;
    cluster.append(-1, 'kept');
    cluster.append(-1, 'deleted', true);
    for (let i = 0; i < 30; i++) cluster.append(-1, `other ${i}`);
    cluster.awaitInSync();
    const hasValue = (): boolean =>
      Buffer.from(cluster.bytesOf(1), 'base64').includes(cluster.produced.get(0)!.value);
    cluster.runUntil(() => !hasValue() && !cluster.log(1).isBeingRewritten, 'the first cleaning');
    cluster.flipAt(1, keptOffset);
    cluster.scrub(1);
    cluster.awaitRepairs(1);
    for (let i = 30; i < 60; i++) cluster.append(-1, `other ${i}`);
    cluster.runFor(1000);
    // The cleaner removes the tombstone later, whether or not the value is still there.
    expect(hasValue()).toBe(false);
    expect(liveKeys(cluster, 1)).toEqual(liveKeys(cluster, 2));
  });

  it.each([false, true])(
    'a batch that has moved within a gap stays damaged until its own repair (no copy: %s)',
    (hasNoCopy) => {
      const properties = { 'log.cleaner.backoff.ms': '100', ...SCRUBBING };
      const cluster = new DamageCluster(2, properties, { ...configs, 'index.interval.bytes': '1' });
      for (let i = 0; i < 30; i++) cluster.append(-1, i % 2 === 0 ? `key ${i}` : 'replaced');
      cluster.awaitInSync();
      cluster.runFor(2000);
      const { values } = cluster.consume(1);
      expect([values.has(13), values.has(15)]).toEqual([true, false]);
      if (hasNoCopy) cluster.flipAt(2, 12);
      for (const offset of [4, 12]) cluster.flipAt(1, offset, 7, 2);
      cluster.scrub(1);
      cluster.runFor(2000);
      if (hasNoCopy) expect(cluster.consume(1).failed).toContain(13);
      else expect(cluster.consume(1)).toEqual({ values, failed: [] });
    },
  );

  it('a response without records is not taken for a range that compaction has emptied', () => {
    const cluster = new DamageCluster(2, SCRUBBING, configs);
    for (let i = 0; i < 5; i++) cluster.append(-1, `key ${i}`);
    cluster.awaitInSync();
    const whole = cluster.bytesOf(1);
    const empty = {
      kind: 'data' as const,
      chunks: [],
      sizeBytes: 0,
      firstOffset: 0,
      nextOffset: 0,
    };
    const busy = vi.spyOn(cluster.log(2), 'readToSend').mockReturnValue(empty);
    cluster.flipAt(1, 2);
    cluster.scrub(1);
    cluster.runUntil(() => busy.mock.calls.length > 0, 'a fetch of the repair');
    cluster.runFor(200);
    busy.mockRestore();
    cluster.awaitRepairs(1);
    expect(cluster.bytesOf(1)).toBe(whole);
  });

  it('damage below the log start offset is dropped, so that it does not stop the cleaner', () => {
    const properties = { 'log.cleaner.backoff.ms': '100', ...SCRUBBING };
    const cluster = new DamageCluster(1, properties, configs);
    for (let i = 0; i < 5; i++) cluster.append(-1, 'key');
    cluster.awaitInSync();
    cluster.flipAt(1, 2, 10);
    cluster.log(1).moveLogStartOffset(6);
    cluster.scrub(1);
    for (let i = 0; i < 30; i++) cluster.append(-1, 'key');
    cluster.runFor(2000);
    expect(cluster.log(1).cleanedEndOffset).toBeGreaterThan(10);
    expect(cluster.log(1).segments.all.flatMap((it) => it.soundness.damage)).toEqual([]);
  });

  function stoppedBeforeCleaning(): DamageCluster {
    const cluster = new DamageCluster(1, { 'log.cleaner.threads': '0' }, configs);
    for (let i = 0; i < 60; i++) cluster.append(-1, `key ${i}`);
    cluster.stopCleanly(1);
    return cluster;
  }

  function findingsAfterCleaning(cluster: DamageCluster): string {
    const bytes = cluster.bytesOf(1);
    cluster.restart(1, { 'log.cleaner.threads': '1', 'log.cleaner.backoff.ms': '100' });
    cluster.start().runFor(1000);
    expect(cluster.bytesOf(1)).toBe(bytes);
    return cluster.findings(1).join();
  }

  it('the cleaner does not compact by a damaged base offset, and reports it', () => {
    const cluster = stoppedBeforeCleaning();
    const path = cluster.flipAt(1, 60, 7);
    expect(findingsAfterCleaning(cluster)).toContain(`${path}, offsets 60 to 61`);
  });

  it('a lost segment is not taken for the work of the cleaner', () => {
    const cluster = stoppedBeforeCleaning();
    const path = logFilesIn(cluster.disk(1), DIRECTORY)[1]!;
    damageFile(cluster.disk(1), path, 'remove', new Prng(1));
    expect(findingsAfterCleaning(cluster)).toContain(`${path}, offsets 26 to`);
    expect(cluster.fetchFrom(1, 26).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
  });
});
