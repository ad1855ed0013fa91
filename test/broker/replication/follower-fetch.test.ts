/**
 * Hand-written follower fetches, which determine the leader's high watermark. The real follower is down, but its broker
 * session has not expired.
 */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { PartialRequest, ResponseOf } from '../../simulator/messages.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import type { SimConnection } from '../../simulator/sim-net.ts';
import {
  batchOf,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';

const FETCH_BY_ID = 16;
const LEADER = 1;
const FOLLOWER = 2;
const OUTSIDER = 3;
const CONSUMER = -1;
/** The replica ID that old debugging tools send. */
const DEBUGGING_CONSUMER = -2;

type Asked = {
  readonly replicaId?: number;
  readonly replicaEpoch?: number;
  readonly fetchOffset?: number;
  readonly lastFetchedEpoch?: number;
};
type Answer = ResponseOf<'Fetch'>['responses'][number]['partitions'][number];

/** A partition with one record that only the leader has. */
class Bench {
  readonly cluster: SimCluster = new SimCluster();
  private readonly topicId: string;

  constructor() {
    const { cluster } = this;
    cluster.start();
    this.topicId = createSimClusterTopic(cluster, LEADER, 't', { replicas: [[LEADER, FOLLOWER]] });
    cluster.runUntil(() => this.follower?.logEndOffset === 0, 'the first fetch of the follower');
    cluster.kill(FOLLOWER);
    const produce = produceRequest('t', 0, batchOf(['a']), 1);
    requestNode(cluster, LEADER, 'Produce', PRODUCE_BY_NAME, produce);
    expect(this.log).toMatchObject({ logEndOffset: 1, highWatermark: 0 });
  }

  get log() {
    return this.findLeader()!.log!;
  }

  /** The leader's state for the follower. */
  get follower() {
    return this.findLeader()?.leader?.find(FOLLOWER);
  }

  get followerEpoch(): number {
    return this.cluster.node(LEADER).sim.broker.image.brokers.get(FOLLOWER)!.brokerEpoch;
  }

  request({
    replicaId = CONSUMER,
    replicaEpoch = -1,
    fetchOffset = 0,
    lastFetchedEpoch = -1,
  }: Asked): PartialRequest<'Fetch'> {
    const partition = { partition: 0, fetchOffset, lastFetchedEpoch, partitionMaxBytes: 1000 };
    return {
      ...fetchRequest('', 0, 0),
      replicaState: { replicaId, replicaEpoch },
      topics: [{ topicId: this.topicId, partitions: [partition] }],
    };
  }

  ask(asked: Asked, nodeId = LEADER): ResponseOf<'Fetch'> {
    return requestNode(this.cluster, nodeId, 'Fetch', FETCH_BY_ID, this.request(asked));
  }

  fetch(asked: Asked): Answer {
    return this.ask(asked).responses[0]!.partitions[0]!;
  }

  connect(): SimConnection {
    return this.cluster.node(LEADER).sim.connect();
  }

  private findLeader() {
    return this.cluster.node(LEADER).sim.broker.partitions.find('t', 0);
  }
}

describe('a follower fetch at the log end offset', () => {
  it('a follower fetch at the log end offset advances the high watermark', () => {
    const bench = new Bench();
    const { followerEpoch } = bench;
    const asked = { replicaId: FOLLOWER, replicaEpoch: followerEpoch, fetchOffset: 1 };
    expect(bench.fetch({ ...asked, lastFetchedEpoch: 0 }).errorCode).toBe(ErrorCode.NONE);
    expect(bench.log.highWatermark).toBe(1);
  });

  it('a follower fetch does not advance the high watermark when its last fetched epoch is unknown to the leader or ended earlier', () => {
    const bench = new Bench();
    const { followerEpoch } = bench;
    const asked = { replicaId: FOLLOWER, replicaEpoch: followerEpoch };
    const { log } = bench;
    const unknown = bench.fetch({ ...asked, fetchOffset: 1, lastFetchedEpoch: 7 });
    expect(unknown.errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    const further = bench.fetch({ ...asked, fetchOffset: 2, lastFetchedEpoch: 0 });
    expect(further).toMatchObject({ errorCode: 0, divergingEpoch: { epoch: 0, endOffset: 1 } });
    log.appendAsLeader(batchOf(['b']), 2, bench.cluster.clock.wallMs);
    const between = bench.fetch({ ...asked, fetchOffset: 1, lastFetchedEpoch: 1 });
    expect(between).toMatchObject({ errorCode: 0, divergingEpoch: { epoch: 0, endOffset: 1 } });
    expect(bench.follower!.logEndOffset).toBe(0);
    expect(log.highWatermark).toBe(0);
  });

  it('a follower fetch at the log end offset is rejected for a stale broker epoch, or from a broker that is not a replica', () => {
    const bench = new Bench();
    const { followerEpoch: replicaEpoch } = bench;
    const asked = { replicaId: FOLLOWER, fetchOffset: 1, lastFetchedEpoch: 0 };
    for (const stranger of [
      { ...asked, replicaEpoch: replicaEpoch - 1 },
      { ...asked, replicaId: OUTSIDER },
    ]) {
      expect(bench.fetch(stranger).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    expect(bench.follower!.logEndOffset).toBe(0);
    expect(bench.log.highWatermark).toBe(0);
  });

  it("a follower fetch at the log end offset leaves the follower's state unchanged when the offset is out of range", () => {
    const bench = new Bench();
    const { followerEpoch: replicaEpoch } = bench;
    const asked = { replicaId: FOLLOWER, replicaEpoch };
    expect(bench.fetch({ ...asked, fetchOffset: 5 }).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    expect(bench.log.highWatermark).toBe(0);
    bench.fetch({ ...asked, fetchOffset: 1, lastFetchedEpoch: 0 });
    bench.log.deleteRecordsBefore(1);
    expect(bench.fetch({ ...asked, fetchOffset: 0 }).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    expect(bench.follower!.logEndOffset).toBe(1);
    // The same applies when the logs diverge.
    for (const leaderEpoch of [0, 2]) {
      bench.log.appendAsLeader(batchOf(['b']), leaderEpoch, bench.cluster.clock.wallMs);
    }
    const parted = { ...asked, fetchOffset: 0, lastFetchedEpoch: 1 };
    expect(bench.fetch(parted).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  });
});

describe('an uncommitted record', () => {
  it('an uncommitted record is visible to followers but not to consumers', () => {
    const bench = new Bench();
    const { followerEpoch: replicaEpoch } = bench;
    expect(valuesOf(bench.fetch({ replicaId: CONSUMER }))).toEqual([]);
    expect(valuesOf(bench.fetch({ replicaId: DEBUGGING_CONSUMER }))).toEqual([]);
    expect(valuesOf(bench.fetch({ replicaId: FOLLOWER, replicaEpoch }))).toEqual(['a']);
  });

  it('an uncommitted record counts in the latest offset for a debugging consumer, which may also query a follower', () => {
    const { cluster } = new Bench();
    createSimClusterTopic(cluster, LEADER, 'u', { replicas: [[LEADER, OUTSIDER]] });
    const { partitions } = cluster.node(OUTSIDER).sim.broker;
    cluster.runUntil(() => (partitions.find('u', 0)?.log ?? null) !== null, 'the replica');
    const endOf = (name: string, nodeId: number, replicaId: number): object => {
      const asked = { partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1 };
      const request = { replicaId, topics: [{ name, partitions: [asked] }] };
      return requestNode(cluster, nodeId, 'ListOffsets', 7, request).topics[0]!.partitions[0]!;
    };
    expect(endOf('t', LEADER, CONSUMER)).toMatchObject({ errorCode: 0, offset: 0 });
    expect(endOf('t', LEADER, DEBUGGING_CONSUMER)).toMatchObject({ errorCode: 0, offset: 1 });
    const { NOT_LEADER_OR_FOLLOWER: errorCode } = ErrorCode;
    expect(endOf('u', OUTSIDER, CONSUMER)).toMatchObject({ errorCode });
    expect(endOf('u', OUTSIDER, DEBUGGING_CONSUMER)).toMatchObject({ errorCode: 0, offset: 0 });
  });

  it('an uncommitted record is delivered to a waiting consumer as soon as it is committed', () => {
    const bench = new Bench();
    const { cluster } = bench;
    const consumer = bench.connect();
    const poll = { ...bench.request({}), maxWaitMs: 60_000 };
    consumer.send('Fetch', FETCH_BY_ID, poll);
    cluster.runFor(100);
    expect(consumer.replies).toEqual([]);
    const { followerEpoch: replicaEpoch } = bench;
    const beforeMs = cluster.clock.nowMs;
    bench.fetch({ replicaId: FOLLOWER, replicaEpoch, fetchOffset: 1, lastFetchedEpoch: 0 });
    cluster.runUntil(() => consumer.replies.length > 0, 'the record');
    expect(cluster.clock.nowMs - beforeMs).toBeLessThan(1000);
    const { responses } = consumer.takeReply('Fetch');
    expect(valuesOf(responses[0]!.partitions[0]!)).toEqual(['a']);
  });
});

describe('a fetch sent to the wrong broker', () => {
  it('returns the current leader and its endpoint (KIP-951)', () => {
    const bench = new Bench();
    const { responses, nodeEndpoints } = bench.ask({}, OUTSIDER);
    expect(responses[0]!.partitions[0]).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      currentLeader: { leaderId: LEADER, leaderEpoch: 0 },
    });
    expect(nodeEndpoints).toContainEqual(expect.objectContaining({ nodeId: LEADER, port: 9092 }));
  });
});
