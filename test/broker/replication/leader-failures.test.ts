/** What a follower does when its leader fails or responds with errors. The test plays the leader. */
import { describe, expect, it } from 'vitest';
import type { PeerRequest } from '../../../src/broker/peers/peer-connection.ts';
import type { PeerFailure } from '../../../src/broker/peers/peers.ts';
import type { FollowerTag } from '../../../src/broker/replication/follower-requests.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { FetchRequest } from '../../../src/protocol/generated/fetch.ts';
import { batchOf } from '../../simulator/topics.ts';
import { ReplicaCluster } from './replica-cluster.ts';

const BACKOFF_MS = 200;
const NO_DIVERGENCE = { epoch: -1, endOffset: -1 };

/** Broker 2 follows broker 1, and has the record `a`. Its next Fetch is in flight. */
class Bench {
  readonly cluster = new ReplicaCluster(
    [1, 2],
    {},
    { 'replica.fetch.backoff.ms': `${BACKOFF_MS}` },
  );
  readonly sim = this.cluster.node(2).sim;
  private readonly held: PeerRequest<FollowerTag>[] = [];

  constructor() {
    const { peers } = this.sim.broker;
    const send = peers.send.bind(peers);
    this.cluster.write(1, 'a');
    peers.send = (request, nowMs) => {
      if (request.tag.kind.startsWith('follower')) this.held.push(request as never);
      else send(request, nowMs);
    };
    this.cluster.runUntil(() => this.isInFlight, 'the next fetch');
  }

  /** Ends the request in flight. Returns the next one, and whether it has waited for the backoff. */
  respond(response: object | PeerFailure, waitMs = 2 * BACKOFF_MS) {
    const { cluster, held } = this;
    const { tag } = held.shift()!;
    const outcome =
      typeof response === 'string'
        ? ({ kind: 'failed', tag, reason: response } as const)
        : ({ kind: 'replied', tag, response, frame: Buffer.alloc(0) } as const);
    const { follower } = this.sim.broker;
    if (tag.kind === 'follower') follower.onFetched(tag.leaderId, outcome);
    else follower.onRange(tag.rangeAsk, outcome);
    const startMs = cluster.clock.nowMs;
    cluster.runUntil(() => held.length > 0 || cluster.clock.nowMs > startMs + waitMs, 'a request');
    const next = held[0]?.tag.kind;
    const position = next === 'follower' && (held[0]!.request as FetchRequest).topics[0];
    const fetchOffset = position ? position.partitions[0]!.fetchOffset : undefined;
    return { next, fetchOffset, hasWaited: cluster.clock.nowMs - startMs >= BACKOFF_MS };
  }

  respondToFetch(fields: object) {
    const offsets = { highWatermark: 1, logStartOffset: 0, divergingEpoch: NO_DIVERGENCE };
    const partitions = [{ partitionIndex: 0, errorCode: 0, records: null, ...offsets, ...fields }];
    const responses = [{ topicId: this.cluster.replica(2)!.topicId, partitions }];
    return this.respond({ errorCode: 0, sessionId: 0, responses });
  }

  respondWithOffset(offset: number, errorCode: number = ErrorCode.NONE) {
    return this.respond({ topics: [{ partitions: [{ errorCode, offset }] }] });
  }

  get isInFlight(): boolean {
    return this.held.length > 0;
  }

  /** Returns the causes that the follower has logged. */
  get logged(): string {
    return this.sim.lines
      .filter(({ message }) => /cannot (replicate|append)/.test(message))
      .map(({ fields }) => (fields as { error: string }).error)
      .join();
  }
}

const RETRY = { next: 'follower', fetchOffset: 1, hasWaited: true };
const recordsAt = (baseOffset: number): Buffer =>
  batchOf(['b'], { baseOffset, partitionLeaderEpoch: 0 });

it.each<[object | PeerFailure, string, boolean]>([
  ['disconnected', '', true],
  ['timedOut', 'timedOut', true],
  [{ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED }, 'CLUSTER_AUTHORIZATION_FAILED', true],
  [{ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND }, '', false],
  [{ errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH }, '', false],
])('a full Fetch follows %j; the log has %j; backoff: %s', (response, logged, hasWaited) => {
  const bench = new Bench();
  expect(bench.respond(response)).toEqual({ ...RETRY, hasWaited });
  expect(bench.logged).toBe(logged);
});

it('a partition is fetched again after a backoff if its response cannot be used', () => {
  const bench = new Bench();
  for (const fields of [
    { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER },
    { errorCode: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE },
    { records: recordsAt(0), highWatermark: 2 },
    { records: recordsAt(1).subarray(0, 65), highWatermark: 2 },
  ])
    expect(bench.respondToFetch(fields)).toEqual(RETRY);
  expect(bench.logged).toMatch(
    /^OFFSET_MOVED_TO_TIERED_STORAGE, but .*,OFFSET_OUT_OF_RANGE,CORRUPT_MESSAGE$/,
  );
  expect(bench.respondToFetch({ records: recordsAt(1), highWatermark: 0 })).toEqual({
    next: 'follower',
    fetchOffset: 2,
    hasWaited: false,
  });
  expect(bench.cluster.stored(2)).toBe('ab');
  expect(bench.cluster.log(2).highWatermark).toBe(1);
  expect(bench.respondToFetch({ errorCode: ErrorCode.FENCED_LEADER_EPOCH }).next).toBeUndefined();
});

describe('after OFFSET_OUT_OF_RANGE', () => {
  function outOfRange(bench: Bench): Bench {
    const { next } = bench.respondToFetch({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
    expect(next).toBe('followerRange');
    return bench;
  }

  it("the log is kept unless the leader's range proves that it must restart", () => {
    const bench = new Bench();
    expect(outOfRange(bench).respond('timedOut')).toEqual(RETRY);
    expect(outOfRange(bench).respondWithOffset(-1, ErrorCode.KAFKA_STORAGE_ERROR)).toEqual(RETRY);
    expect(bench.logged).toBe('KAFKA_STORAGE_ERROR');
    outOfRange(bench).respondWithOffset(1);
    expect(bench.respondWithOffset(1)).toEqual(RETRY);
    expect(bench.cluster.stored(2)).toBe('a');
    outOfRange(bench).respondWithOffset(5);
    expect(bench.respondWithOffset(9)).toMatchObject({ fetchOffset: 5, hasWaited: false });
  });

  it('a range that was requested in an earlier leadership is ignored', () => {
    const bench = new Bench();
    outOfRange(bench).respondWithOffset(5);
    bench.cluster.stopCleanly(1);
    bench.cluster.runUntil(() => bench.cluster.replica(2)!.leaderId === 2, 'the new leader');
    expect(bench.respondWithOffset(9).next).toBeUndefined();
    expect(bench.cluster.stored(2)).toBe('a');
  });
});

it('a follower returns to its partition only if a bootstrap belongs to the current leadership', () => {
  const bench = new Bench();
  const { follower } = bench.sim.broker;
  const log = bench.cluster.log(2);
  log.setConfig({ ...log.config, remoteStorageEnable: true });
  const moved = { errorCode: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE };
  expect(bench.respondToFetch(moved).next).toBeUndefined();
  const [following] = follower.takeBootstraps();
  follower.resume({ ...following! }, { warning: 'of an earlier leadership' });
  follower.resume(following!, { warning: 'the store is down' });
  expect(bench.logged).toBe('the store is down');
  bench.cluster.runUntil(() => bench.isInFlight, 'the next fetch');
});
