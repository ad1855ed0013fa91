/** Fetch from follower (KIP-392): the leader redirects consumers to a follower in their rack. */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { ResponseOf } from '../../simulator/messages.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { rackOf, SimCluster } from '../../simulator/sim-cluster.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';

const LEADER = 1;
const FOLLOWER = 2;
/** The last Fetch version without a rack ID. */
const FETCH_WITHOUT_RACK = 10;

type Answer = ResponseOf<'Fetch'>['responses'][number]['partitions'][number];

class Bench {
  readonly cluster: SimCluster = new SimCluster({ selectsNearReplicas: true });

  constructor() {
    const { cluster } = this;
    cluster.start();
    createSimClusterTopic(cluster, LEADER, 't', { replicas: [[LEADER, FOLLOWER]] });
    cluster.runUntil(
      () => [LEADER, FOLLOWER].every((nodeId) => this.partitionAt(nodeId)?.leaderId === LEADER),
      'both replicas',
    );
    this.produce('a');
    this.waitForFollower(1);
  }

  produce(value: string): void {
    const request = produceRequest('t', 0, batchOf([value]));
    const reply = requestNode(this.cluster, LEADER, 'Produce', PRODUCE_BY_NAME, request);
    expect(reply.responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
  }

  waitForFollower(highWatermark: number): void {
    const { cluster } = this;
    cluster.runUntil(
      () => this.partitionAt(FOLLOWER)?.highWatermark === highWatermark,
      `the follower to know of ${highWatermark} records`,
    );
  }

  partitionAt(nodeId: number) {
    return this.cluster.node(nodeId).sim.broker.partitions.find('t', 0);
  }

  fetch(nodeId: number, fetchOffset: number, rackId: string, version = FETCH_BY_NAME): Answer {
    const request = fetchRequest('t', 0, fetchOffset, { rackId });
    return requestNode(this.cluster, nodeId, 'Fetch', version, request).responses[0]!
      .partitions[0]!;
  }
}

describe('the leader', () => {
  it('redirects a consumer to the follower in its rack, and returns no records', () => {
    const bench = new Bench();
    const answer = bench.fetch(LEADER, 0, rackOf(FOLLOWER));
    expect(answer).toMatchObject({ errorCode: 0, preferredReadReplica: FOLLOWER });
    expect(valuesOf(answer)).toEqual([]);
    expect(valuesOf(bench.fetch(FOLLOWER, 0, rackOf(FOLLOWER)))).toEqual(['a']);
  });

  it('serves consumers in its own rack, in a rack without a replica, or without a rack', () => {
    const bench = new Bench();
    for (const rackId of [rackOf(LEADER), rackOf(3), 'elsewhere', '']) {
      const answer = bench.fetch(LEADER, 0, rackId);
      expect(answer.preferredReadReplica, rackId).toBe(-1);
      expect(valuesOf(answer), rackId).toEqual(['a']);
    }
  });

  it('does not redirect to a follower that lacks the offset or is not in the ISR', () => {
    const bench = new Bench();
    bench.cluster.kill(FOLLOWER);
    bench.cluster.runUntil(() => bench.partitionAt(LEADER)?.isrCount === 1, 'a smaller set');
    bench.produce('b');
    for (const offset of [0, 1]) {
      expect(bench.fetch(LEADER, offset, rackOf(FOLLOWER)).preferredReadReplica).toBe(-1);
    }
  });
});

describe('a follower', () => {
  it('serves consumers that support follower fetching, and sends older ones to the leader', () => {
    const bench = new Bench();
    expect(valuesOf(bench.fetch(FOLLOWER, 0, ''))).toEqual(['a']);
    const refused = bench.fetch(FOLLOWER, 0, '', FETCH_WITHOUT_RACK);
    expect(refused.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  it('returns OFFSET_OUT_OF_RANGE for an offset that it has not replicated yet', () => {
    const bench = new Bench();
    expect(bench.fetch(FOLLOWER, 5, '').errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  });

  it('completes a waiting fetch as soon as it learns the new high watermark', () => {
    const bench = new Bench();
    const { cluster } = bench;
    const consumer = cluster.node(FOLLOWER).sim.connect();
    consumer.send('Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 1, { maxWaitMs: 60_000 }));
    cluster.runFor(100);
    expect(consumer.replies).toEqual([]);
    const beforeMs = cluster.clock.nowMs;
    bench.produce('b');
    cluster.runUntil(() => consumer.replies.length > 0, 'the record');
    expect(cluster.clock.nowMs - beforeMs).toBeLessThan(1000);
    expect(valuesOf(consumer.takeReply('Fetch').responses[0]!.partitions[0]!)).toEqual(['b']);
  });

  it('fails a waiting fetch with FENCED_LEADER_EPOCH when the leader changes', () => {
    const bench = new Bench();
    const { cluster } = bench;
    const consumer = cluster.node(FOLLOWER).sim.connect();
    const request = fetchRequest('t', 0, 1, { maxWaitMs: 60_000 });
    request.topics![0]!.partitions![0]!.currentLeaderEpoch = 0;
    consumer.send('Fetch', FETCH_BY_NAME, request);
    cluster.runFor(100);
    cluster.kill(LEADER);
    cluster.runUntil(() => consumer.replies.length > 0, 'an answer');
    const [answer] = consumer.takeReply('Fetch').responses[0]!.partitions;
    expect(answer!.errorCode).toBe(ErrorCode.FENCED_LEADER_EPOCH);
  });
});
