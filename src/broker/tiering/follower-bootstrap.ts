/**
 * Starts a follower after the records that its leader has only in the remote tier (Kafka's TierStateMachine). The
 * follower copies none of them. It asks the leader where the log starts, where its local part starts, and which leader
 * epoch precedes that. The remote segment with this offset and epoch has the leader epochs and the producer state.
 */
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { type ListOffsetsResponse, listOffsets } from '../../protocol/generated/list-offsets.ts';
import {
  type OffsetForLeaderEpochResponse,
  offsetForLeaderEpoch,
} from '../../protocol/generated/offset-for-leader-epoch.ts';
import {
  EARLIEST_LOCAL_TIMESTAMP,
  EARLIEST_PENDING_UPLOAD_TIMESTAMP,
  EARLIEST_TIMESTAMP,
} from '../../protocol/list-offsets-timestamps.ts';
import { onLeaderError } from '../core/replica/follower.ts';
import type { Log } from '../log/log.ts';
import { findPeer } from '../node/metadata-view.ts';
import { offsetRequest } from '../peers/log-requests.ts';
import type { PeerApi } from '../peers/peer-connection.ts';
import type { PeerOutcome } from '../peers/peers.ts';
import type { FollowedPartition } from '../replication/follower-requests.ts';
import { PENDING, Unavailable } from './object-cache.ts';
import type { RemoteLog } from './remote-log.ts';
import type { TierHost } from './remote-tier.ts';
import type { SegmentAccess } from './segment-objects.ts';
import { readStateAfter } from './state-after-segment.ts';
import type { TierCounters } from './tier-metrics.ts';

type Bootstrap = {
  readonly id: number;
  readonly following: FollowedPartition;
  readonly remote: RemoteLog;
  waitsFor: 'logStart' | 'localStart' | 'epoch' | 'segment';
  logStartOffset: number;
  /** The first offset that the follower wants to copy, and the leader epoch of the record before it. */
  nextOffset: number;
  leaderEpoch: number;
  deadlineMs: number;
};

const LANE = 'tier-bootstrap';
/** How long a follower waits for the segment before it asks the leader again. */
const SEGMENT_TIMEOUT_MS = 10_000;

export class FollowerBootstraps {
  private readonly host: TierHost;
  private readonly access: SegmentAccess;
  private readonly counters: TierCounters;
  private readonly byId: Map<number, Bootstrap> = new Map();
  /** How often each log has restarted for the same offset. It does so again if the leader finds that it diverges. */
  private readonly restarts: WeakMap<Log, { nextOffset: number; count: number }> = new WeakMap();
  private lastId = 0;

  constructor(host: TierHost, access: SegmentAccess, counters: TierCounters) {
    this.host = host;
    this.access = access;
    this.counters = counters;
  }

  start(following: FollowedPartition, remote: RemoteLog): void {
    const unknown = { logStartOffset: -1, nextOffset: -1, leaderEpoch: -1, deadlineMs: Infinity };
    const bootstrap: Bootstrap = {
      id: ++this.lastId,
      following,
      remote,
      waitsFor: 'logStart',
      ...unknown,
    };
    this.byId.set(bootstrap.id, bootstrap);
    this.counters.add('bootstraps', remote, 1);
    this.askForOffset(bootstrap, EARLIEST_TIMESTAMP);
  }

  nextDeadlineMs(): number {
    let deadlineMs = Infinity;
    for (const bootstrap of this.byId.values())
      deadlineMs = Math.min(deadlineMs, bootstrap.deadlineMs);
    return deadlineMs;
  }

  /** Continues the bootstraps that wait for their segment. */
  advance(): void {
    for (const bootstrap of this.byId.values())
      if (bootstrap.waitsFor === 'segment') this.awaitSegment(bootstrap);
  }

  onOutcome(id: number, outcome: PeerOutcome<unknown>): void {
    const bootstrap = this.byId.get(id)!;
    if (outcome.kind === 'failed') {
      if (outcome.reason === 'disconnected') this.retryQuietly(bootstrap);
      else this.end(bootstrap, outcome.reason);
      return;
    }
    const answer = (outcome.response as ListOffsetsResponse | OffsetForLeaderEpochResponse)
      .topics[0]?.partitions[0];
    if (answer?.errorCode !== ErrorCode.NONE) {
      const errorCode = answer?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      if (onLeaderError(errorCode).kind === 'backOff') this.retryQuietly(bootstrap);
      else this.end(bootstrap, errorName(errorCode));
    } else if ('endOffset' in answer) {
      if (answer.endOffset >= bootstrap.nextOffset) bootstrap.leaderEpoch = answer.leaderEpoch;
      this.awaitSegment(bootstrap);
    } else if (bootstrap.waitsFor === 'logStart') {
      this.onLogStart(bootstrap, answer.offset);
    } else {
      this.onLocalStart(bootstrap, answer.offset, answer.leaderEpoch);
    }
  }

  private onLogStart(bootstrap: Bootstrap, offset: number): void {
    bootstrap.logStartOffset = offset;
    bootstrap.waitsFor = 'localStart';
    // KIP-1023: an empty replica also skips the uploaded records that the leader still has locally.
    const skipsUploaded =
      this.host.node.config.boolean('follower.fetch.last.tiered.offset.enable') &&
      bootstrap.remote.log?.sizeBytes === 0;
    this.askForOffset(
      bootstrap,
      skipsUploaded ? EARLIEST_PENDING_UPLOAD_TIMESTAMP : EARLIEST_LOCAL_TIMESTAMP,
    );
  }

  private onLocalStart(bootstrap: Bootstrap, offset: number, leaderEpoch: number): void {
    bootstrap.nextOffset = offset;
    bootstrap.leaderEpoch = leaderEpoch;
    if (offset <= bootstrap.logStartOffset) {
      // Either the remote records were deleted meanwhile, or the leader is still loading their metadata.
      this.end(
        bootstrap,
        offset < 0 ? 'the leader does not know its last uploaded offset yet' : null,
      );
    } else if (leaderEpoch <= 0) {
      this.awaitSegment(bootstrap);
    } else {
      // The record before the offset belongs to an earlier epoch if that ends exactly at the offset.
      bootstrap.waitsFor = 'epoch';
      const { partition, leaderEpoch: currentLeaderEpoch } = bootstrap.following;
      const partitions = [
        { partition: partition.partitionIndex, currentLeaderEpoch, leaderEpoch: leaderEpoch - 1 },
      ];
      const request = {
        replicaId: this.host.node.nodeId,
        topics: [{ topic: partition.topic, partitions }],
      };
      this.ask(bootstrap, offsetForLeaderEpoch, request);
    }
  }

  private awaitSegment(bootstrap: Bootstrap): void {
    const { node, follower } = this.host;
    const { log } = bootstrap.remote;
    bootstrap.waitsFor = 'segment';
    bootstrap.deadlineMs = Math.min(bootstrap.deadlineMs, node.nowMs + SEGMENT_TIMEOUT_MS);
    const unavailable =
      log !== null && follower.isCurrent(bootstrap.following) ? this.restore(bootstrap, log) : null;
    if (unavailable === null || unavailable.error !== null) {
      this.end(bootstrap, unavailable?.error ?? null);
    } else if (node.nowMs >= bootstrap.deadlineMs) {
      this.end(
        bootstrap,
        `the remote segment that ends at offset ${bootstrap.nextOffset} is not available`,
      );
    }
  }

  /** Restarts the log after the remote segment. Returns null on success. */
  private restore(
    { remote, logStartOffset, nextOffset, leaderEpoch }: Bootstrap,
    log: Log,
  ): Unavailable | null {
    const earlier = this.restarts.get(log);
    const count = earlier?.nextOffset === nextOffset ? earlier.count : 0;
    const segment = remote.segments.findByEpoch(nextOffset - 1, leaderEpoch, count);
    const state = segment === undefined ? PENDING : readStateAfter(this.access, remote, segment);
    if (state instanceof Unavailable) return state;
    const { logger, wallMs } = this.host.node;
    this.restarts.set(log, { nextOffset, count: count + 1 });
    log.restartAfterRemote({ ...state, logStartOffset }, wallMs);
    logger.info('replicating from the end of a remote segment', {
      partition: remote.name,
      logStartOffset,
      offset: state.nextOffset,
    });
    return null;
  }

  private askForOffset(bootstrap: Bootstrap, timestamp: number): void {
    const { partition, leaderEpoch } = bootstrap.following;
    this.ask(
      bootstrap,
      listOffsets,
      offsetRequest(this.host.node.nodeId, partition, leaderEpoch, timestamp),
    );
  }

  private ask(bootstrap: Bootstrap, api: PeerApi, request: object): void {
    const { node, peers } = this.host;
    const address = findPeer(node, bootstrap.following.leaderId);
    if (address === undefined) {
      this.retryQuietly(bootstrap);
      return;
    }
    const tag = { kind: 'tier', purpose: 'bootstrap', id: bootstrap.id } as const;
    const timeoutMs = node.config.int('replica.socket.timeout.ms');
    peers.send({ address, role: 'broker', lane: LANE, api, request, timeoutMs, tag }, node.nowMs);
  }

  private end(bootstrap: Bootstrap, error: string | null): void {
    const warning = `starting after the remote records: ${error}`;
    this.resume(bootstrap, error === null ? null : { warning });
  }

  /** A leader that has changed or is down needs no warning, as in a Fetch: new metadata resolves both. */
  private retryQuietly(bootstrap: Bootstrap): void {
    this.resume(bootstrap, { warning: null });
  }

  private resume(
    { id, following, remote }: Bootstrap,
    failure: { warning: string | null } | null,
  ): void {
    this.byId.delete(id);
    if (failure !== null) this.counters.add('bootstrapErrors', remote, 1);
    this.host.follower.resume(following, failure);
  }
}
