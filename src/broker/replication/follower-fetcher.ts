/**
 * Replicates the partitions that this broker follows (ReplicaFetcherThread). Each leader has one Fetch in flight, for
 * all of its partitions. core/replica/follower decides how each response is applied to the log.
 *
 * The cost of a round depends on the changes, not on the number of partitions: the fetch session sends only what has
 * changed, and only the partitions in `dirty` are examined.
 */
import { assert, unreachable } from '../../base/assert.ts';
import { DeadlineHeap, newDeadline } from '../../base/collections/deadline-heap.ts';
import { takeAll } from '../../base/collections/take-all.ts';
import { RateLimitedWarnings } from '../../base/rate-limited-warnings.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import type { FetchResponse, FetchResponsePartitionData } from '../../protocol/generated/fetch.ts';
import type { ListOffsetsResponse } from '../../protocol/generated/list-offsets.ts';
import { baseOffset, lastOffset } from '../../protocol/records/record-batch.ts';
import { EMPTY_BYTES } from '../../protocol/wire-reader.ts';
import { decodeCompactionFacts } from '../core/replica/compaction-facts.ts';
import { FetchSessionClient, isSessionError } from '../core/replica/fetch-session-client.ts';
import {
  type FetchPartitionRequest,
  type FollowerStep,
  onLeaderError,
  onLeaderRange,
} from '../core/replica/follower.ts';
import { CopyContinuity } from '../core/replica/tombstone-hold.ts';
import type { Log } from '../log/log.ts';
import type { LogManager } from '../log/manager/log-manager.ts';
import type { BrokerCounters } from '../node/broker-counters.ts';
import { findPeer } from '../node/metadata-view.ts';
import type { NodeView } from '../node/node-view.ts';
import type { PeerOutcome, PeerSender } from '../peers/peers.ts';
import type { ReplicationThrottle } from '../quotas/replication-throttle.ts';
import { batchesUpToEpoch, wholeBatches } from './fetched-batches.ts';
import {
  type FollowedPartition,
  FollowerRequests,
  type FollowerTag,
  type OffsetRangeRequest,
} from './follower-requests.ts';
import type { FollowerTruncations } from './follower-truncations.ts';
import type { Partition } from './partition.ts';
import type { PartitionTable } from './partition-table.ts';
import type { ProduceFetchPurgatory } from './produce-fetch-purgatory.ts';
import { FreshCopies } from './repair/fresh-copies.ts';
import { gapAction, type MissingRecords } from './repair/missing-records.ts';

/** The results of ListOffsets that let a gap repair begin. Unlike Fetch, it needs Describe on the topic. */
const SERVING_LEADER_CODES: readonly number[] = [
  ErrorCode.NONE,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
];

type AppendStep = Extract<FollowerStep, { kind: 'append' }>;

type Source = {
  readonly leaderId: number;
  readonly session: FetchSessionClient<Partition>;
  /** The partitions that are new, or whose fetch position may differ from the session's. */
  readonly dirty: Set<FollowedPartition>;
  /**
   * The followed partitions whose appended records may not be written (or fsynced, if required) yet. They delay the
   * next fetch.
   */
  readonly unsafe: Set<FollowedPartition>;
  /** The partitions that are left out of the session until their truncation or fsync has ended. */
  readonly paused: Set<FollowedPartition>;
  readonly delays: DeadlineHeap<Partition>;
  isInFlight: boolean;
  /** The end of the backoff after a failure. No request goes to this leader before it. */
  notBeforeMs: number;
  /** Whether there is nothing to fetch until something changes. */
  isIdle: boolean;
  /**
   * Whether the next fetch is delayed until the previously fetched records are on disk. The tick that follows the disk
   * write checks again.
   */
  waitsForWrites: boolean;
};

export class FollowerFetcher {
  readonly truncations: FollowerTruncations;
  private readonly missing: MissingRecords;
  private readonly copies: FreshCopies;
  private readonly node: NodeView;
  private readonly partitions: PartitionTable;
  private readonly logs: LogManager;
  private readonly waiting: ProduceFetchPurgatory;
  private readonly requests: FollowerRequests;
  /** The replication throttle for the data that this broker fetches. */
  private readonly throttle: ReplicationThrottle;
  private readonly counters: BrokerCounters;
  private readonly warnings: RateLimitedWarnings;
  private readonly byPartition: Map<Partition, FollowedPartition>;
  private readonly sources: Map<number, Source>;
  private readonly bootstraps: FollowedPartition[] = [];

  constructor(
    node: NodeView,
    partitions: PartitionTable,
    logs: LogManager,
    waiting: ProduceFetchPurgatory,
    peers: PeerSender<FollowerTag>,
    throttle: ReplicationThrottle,
    counters: BrokerCounters,
    missing: MissingRecords,
  ) {
    this.node = node;
    this.partitions = partitions;
    this.logs = logs;
    this.waiting = waiting;
    this.requests = new FollowerRequests(node, peers);
    this.truncations = missing.truncations;
    this.missing = missing;
    this.copies = new FreshCopies(logs, partitions);
    this.throttle = throttle;
    this.counters = counters;
    this.warnings = new RateLimitedWarnings(node.logger);
    this.byPartition = new Map();
    this.sources = new Map();
  }

  /** Starts replicating a partition from its current leader. A leaderless partition is not fetched. */
  follow(partition: Partition): void {
    const { leaderId, leaderEpoch } = partition;
    const known = this.byPartition.get(partition);
    if (known?.leaderId === leaderId && known.leaderEpoch === leaderEpoch) {
      known.notBeforeMs = 0;
      this.mark(known);
      return;
    }
    this.forget(partition);
    if (leaderId < 0) return;
    const following: FollowedPartition = {
      partition,
      leaderId,
      leaderEpoch,
      notBeforeMs: 0,
      delay: newDeadline(partition),
      isRepositioning: false,
      leaderHighWatermark: Infinity,
      compaction: null,
      continuity: new CopyContinuity(),
    };
    this.byPartition.set(partition, following);
    this.getSource(leaderId).unsafe.add(following);
    this.mark(following);
  }

  forget(partition: Partition): void {
    const following = this.byPartition.get(partition);
    if (following === undefined) return;
    this.byPartition.delete(partition);
    const source = this.getSource(following.leaderId);
    source.dirty.delete(following);
    source.unsafe.delete(following);
    source.paused.delete(following);
    this.truncations.cancel(partition);
    this.copies.discard(following);
    source.delays.cancel(following.delay);
    source.session.forget(partition);
  }

  nextDeadlineMs(): number {
    if (this.logs.store.isClosing) return Infinity;
    let deadlineMs = this.copies.isDue ? 0 : this.truncations.nextDeadlineMs();
    for (const source of this.sources.values()) {
      if (source.isInFlight || source.waitsForWrites) continue;
      const dueAtMs = source.isIdle ? source.delays.nextDeadlineMs() : 0;
      deadlineMs = Math.min(deadlineMs, Math.max(dueAtMs, source.notBeforeMs));
    }
    return deadlineMs;
  }

  /** Advances truncations and copies. It runs before the tick's writes, which start their fsyncs and update future logs. */
  advanceTruncations(nowMs: number): void {
    for (const following of this.copies.advance()) {
      // A response that is in flight belongs to the copy.
      this.getSource(following.leaderId).session.forget(following.partition);
      this.mark(following);
    }
    if (this.truncations.nextDeadlineMs() > nowMs) return;
    for (const partition of this.truncations.advance(nowMs)) {
      this.fail(
        this.byPartition.get(partition)!,
        'the disk is too full to set aside the records to truncate: free some space, or lower odradek.set.aside.bytes',
      );
    }
  }

  /** Sends the due fetches. It runs at the end of the tick, so that the fetch offsets include this tick's writes. */
  onDeadlines(nowMs: number): void {
    // Shutdown waits until no I/O is pending, which a busy leader's records could postpone indefinitely.
    if (this.logs.store.isClosing) return;
    for (const source of this.sources.values()) {
      if (source.isInFlight || source.notBeforeMs > nowMs) continue;
      for (;;) {
        const due = source.delays.takeDue(nowMs);
        if (due === undefined) break;
        this.mark(this.byPartition.get(due.event)!);
      }
      for (const following of source.paused) if (!this.mustPause(following)) this.mark(following);
      if (!source.isIdle) this.fetch(source, nowMs);
    }
  }

  onFetched(leaderId: number, outcome: PeerOutcome<unknown>): void {
    const source = this.getSource(leaderId);
    source.isInFlight = false;
    source.isIdle = false;
    const response = outcome.kind === 'replied' ? (outcome.response as FetchResponse) : null;
    if (response === null) {
      // A leader that is down needs no warning here: the controller fences it.
      const isDown = outcome.kind === 'failed' && outcome.reason === 'disconnected';
      if (outcome.kind === 'failed' && !isDown) this.warn({ leaderId, error: outcome.reason });
      source.session.forceFullFetch();
      source.notBeforeMs = this.node.nowMs + this.backoffMs;
    } else if (source.session.onResponse(response.errorCode, response.sessionId)) {
      this.takeAnswers(source, response);
    } else if (!isSessionError(response.errorCode)) {
      this.warn({ leaderId, error: errorName(response.errorCode) });
      source.notBeforeMs = this.node.nowMs + this.backoffMs;
    }
  }

  private takeAnswers(source: Source, response: FetchResponse): void {
    const { partitions } = this;
    const facts = decodeCompactionFacts(response.extension ?? EMPTY_BYTES);
    const factsOf = new Map(
      facts.map((it) => [partitions.findById(it.topicId, it.partitionIndex), it]),
    );
    for (const topic of response.responses) {
      for (const answer of topic.partitions) {
        const partition = partitions.findById(topic.topicId, answer.partitionIndex);
        const following = partition && this.byPartition.get(partition);
        if (partition === undefined || following?.leaderId !== source.leaderId) continue;
        const asked = source.session.findRequested(partition);
        // A new leader epoch began while the request was in flight, so this result is stale.
        if (asked === undefined) continue;
        source.dirty.add(following);
        following.compaction = factsOf.get(partition) ?? null;
        this.take(following, asked, answer);
      }
    }
  }

  onRange({ following, startOffset }: OffsetRangeRequest, outcome: PeerOutcome<unknown>): void {
    following.isRepositioning = false;
    if (!this.isCurrent(following)) return;
    this.mark(following);
    const response = outcome.kind === 'replied' ? (outcome.response as ListOffsetsResponse) : null;
    const answer = response?.topics[0]?.partitions[0];
    const { partition } = following;
    const { log } = partition;
    if (answer === undefined || log === null) {
      this.backOff(following);
    } else if (
      gapAction(partition, SERVING_LEADER_CODES.includes(answer.errorCode)) === 'setAside'
    ) {
      this.missing.truncateToGap(partition, log);
    } else if (answer.errorCode !== ErrorCode.NONE) {
      this.step(following, log, onLeaderError(answer.errorCode), null);
    } else if (startOffset === null) {
      this.askRange(following, answer.offset);
    } else {
      const range = { startOffset, endOffset: answer.offset };
      this.step(following, log, onLeaderRange(log, range, following.leaderEpoch), null);
    }
  }

  /** Returns the partitions whose next records the leader has only in the remote tier. They wait for `resume`. */
  takeBootstraps(): readonly FollowedPartition[] {
    return takeAll(this.bootstraps);
  }

  /** Fetches a partition again after its bootstrap. A failure is reported if it has a `warning`. */
  resume(following: FollowedPartition, failure: { warning: string | null } | null): void {
    following.isRepositioning = false;
    if (!this.isCurrent(following)) return;
    if (failure?.warning) this.fail(following, failure.warning);
    else if (failure !== null) this.backOff(following);
    this.mark(following);
  }

  /** Returns whether the partition is still replicated from the same leader in the same leader epoch. */
  isCurrent(following: FollowedPartition): boolean {
    return this.byPartition.get(following.partition) === following;
  }

  /**
   * Whether this broker has uncommitted records from its leadership that it has yet to compare with its successor's log. After
   * a restart, it would no longer know that it can truncate them without setting them aside.
   */
  get isHandingOver(): boolean {
    for (const partition of this.partitions.values()) {
      const { log, leaderEpoch, ledEpoch, isrCount } = partition;
      if (log === null || log.isOffline || log.highWatermark >= log.logEndOffset) continue;
      // The controller's approval of a shutdown can arrive before the metadata that names the successor.
      if (leaderEpoch === ledEpoch && isrCount > 1) return true;
      if (leaderEpoch !== ledEpoch + 1) continue;
      const hasNoResponse = this.byPartition.get(partition)?.leaderHighWatermark === Infinity;
      if (hasNoResponse || this.truncations.isRunning(partition)) return true;
    }
    return false;
  }

  private get backoffMs(): number {
    return this.node.config.int('replica.fetch.backoff.ms');
  }

  private getSource(leaderId: number): Source {
    let source = this.sources.get(leaderId);
    if (source === undefined) {
      source = {
        leaderId,
        session: new FetchSessionClient(),
        dirty: new Set(),
        unsafe: new Set(),
        paused: new Set(),
        delays: new DeadlineHeap(),
        isInFlight: false,
        notBeforeMs: 0,
        isIdle: true,
        waitsForWrites: false,
      };
      this.sources.set(leaderId, source);
    }
    return source;
  }

  private mark(following: FollowedPartition): void {
    const source = this.getSource(following.leaderId);
    source.dirty.add(following);
    source.isIdle = false;
  }

  /**
   * Returns whether previously fetched records are not yet written (or fsynced, if required). The next fetch must then
   * wait, because its fetch offset tells the leader that all earlier records are stored here.
   */
  private hasUnsafe({ unsafe }: Source): boolean {
    const { partitions, logs } = this;
    if (logs.isBehind) return true;
    for (const following of unsafe) {
      const { log } = following.partition;
      const isUnsafe =
        log !== null && !log.isOffline && partitions.safeEndOffset(log) < log.logEndOffset;
      if (isUnsafe) return true;
      unsafe.delete(following);
    }
    return false;
  }

  private backOff(following: FollowedPartition): void {
    following.notBeforeMs = this.node.nowMs + this.backoffMs;
  }

  private bootstrap(following: FollowedPartition, log: Log): void {
    if (log.config.remoteStorageEnable) {
      following.isRepositioning = true;
      this.bootstraps.push(following);
    } else {
      this.fail(
        following,
        'OFFSET_MOVED_TO_TIERED_STORAGE, but this broker has no tiered storage for the topic',
      );
    }
  }

  private fail(following: FollowedPartition, error: string): void {
    const { partition, leaderId } = following;
    this.warn({ partition: `${partition.topic}-${partition.partitionIndex}`, leaderId, error });
    this.backOff(following);
  }

  private warn(fields: object): void {
    this.warnings.warn(this.node.nowMs, 'cannot replicate from the leader', fields);
  }

  private fetch(source: Source, nowMs: number): void {
    source.waitsForWrites = this.hasUnsafe(source);
    if (source.waitsForWrites) return;
    for (const following of source.dirty) this.update(source, following, nowMs);
    source.dirty.clear();
    // With no partition to fetch, abandon the fetch session. The leader evicts it once it is stale.
    if (source.session.size === 0) {
      source.session.forceFullFetch();
      source.isIdle = true;
      return;
    }
    const address = findPeer(this.node, source.leaderId);
    if (address === undefined) {
      source.notBeforeMs = nowMs + this.backoffMs;
      return;
    }
    source.isInFlight = true;
    this.requests.fetch(
      source.leaderId,
      address,
      source.session.takeRequest(),
      source.paused.size > 0,
    );
  }

  private update(
    { session, delays, paused }: Source,
    following: FollowedPartition,
    nowMs: number,
  ): void {
    if (this.isThrottled(following)) {
      following.notBeforeMs = Math.max(following.notBeforeMs, nowMs + this.backoffMs);
    }
    // For a log with an offset gap, the range request only shows that the leader is serving.
    const isDue = !following.isRepositioning && following.notBeforeMs <= nowMs;
    if (isDue && gapAction(following.partition, false) === 'wait') this.askRange(following, null);
    const { partition, notBeforeMs, isRepositioning, delay } = following;
    const log = this.copies.targetOf(following);
    const isDelayed = notBeforeMs > nowMs;
    if (isDelayed && notBeforeMs !== Infinity) delays.schedule(delay, notBeforeMs);
    else delays.cancel(delay);
    const isPaused = this.mustPause(following);
    if (isPaused) paused.add(following);
    else paused.delete(following);
    if (log === null || log.isOffline || isDelayed || isPaused || isRepositioning)
      session.forget(partition);
    else session.setPartition(partition, this.copies.requestFor(following, log));
  }

  /**
   * Returns whether the partition waits for its truncation, its copy, or an fsync that this method requests. A replica that a
   * reassignment adds is fsynced before each fetch that can bring it into the ISR, because that deletes the old replicas.
   */
  private mustPause(following: FollowedPartition): boolean {
    const { partition, leaderHighWatermark } = following;
    if (this.truncations.isRunning(partition) || this.copies.isComplete(following)) return true;
    const { log } = partition;
    if (!partition.isJoining || log === null || log.isOffline) return false;
    const isBehind = leaderHighWatermark !== Infinity && log.logEndOffset < leaderHighWatermark;
    if (isBehind || log.flushedEndOffset >= log.logEndOffset) return false;
    if (log.flush.isIdle) {
      log.requestFlush();
      this.logs.startFlushes();
    }
    return true;
  }

  /**
   * Returns whether the replication throttle delays this lagging replica (RemoteLeaderEndPoint.shouldFollowerThrottle).
   */
  private isThrottled({ partition, leaderHighWatermark }: FollowedPartition): boolean {
    const { throttle } = this;
    if (!throttle.isEnabled) return false;
    const isInSync = partition.log !== null && partition.log.logEndOffset >= leaderHighWatermark;
    return !isInSync && throttle.shouldThrottle(partition, this.node.nowMs);
  }

  private take(
    following: FollowedPartition,
    asked: FetchPartitionRequest,
    answer: FetchResponsePartitionData,
  ): void {
    const log = this.copies.targetOf(following);
    if (log === null) return;
    const { divergingEpoch, errorCode, highWatermark, logStartOffset } = answer;
    if (errorCode === ErrorCode.NONE) following.leaderHighWatermark = highWatermark;
    const step = this.copies.stepFor(following, log, asked, {
      errorCode,
      highWatermark,
      logStartOffset,
      divergingEpoch:
        divergingEpoch.epoch < 0
          ? null
          : { leaderEpoch: divergingEpoch.epoch, endOffset: divergingEpoch.endOffset },
    });
    if (step !== null) this.step(following, log, step, answer.records as Buffer | null);
  }

  private step(
    following: FollowedPartition,
    log: Log,
    step: FollowerStep,
    records: Buffer | null,
  ): void {
    const { node } = this;
    const { partition, leaderId, leaderEpoch } = following;
    assert(
      leaderId !== node.nodeId && leaderEpoch === partition.leaderEpoch,
      "only the current leader's responses may change a follower's log",
    );
    switch (step.kind) {
      case 'append':
        if (!this.append(following, log, step, records)) return;
        // Only raise the high watermark: the previous leader may have reported a higher one than the new leader.
        if (step.highWatermark > log.highWatermark) {
          log.updateHighWatermark(step.highWatermark);
          if (log === partition.log) this.waiting.onHighWatermark(partition, log.highWatermark);
        }
        if (step.logStartOffset > log.logStartOffset) {
          log.moveLogStartOffset(Math.min(step.logStartOffset, log.logEndOffset));
        }
        return;
      case 'truncate':
        this.truncations.begin(following, log, step.endOffset);
        return;
      case 'askRange':
        this.askRange(following, null);
        return;
      case 'restart':
        log.truncateFullyAndStartAt(step.startOffset, node.wallMs);
        return;
      case 'backOff':
        this.backOff(following);
        return;
      case 'fail':
        this.fail(following, errorName(step.errorCode));
        return;
      case 'bootstrap':
        this.bootstrap(following, log);
        return;
      case 'stop':
        following.notBeforeMs = Infinity;
        return;
      default:
        unreachable(step);
    }
  }

  /** Appends fetched records. Returns false if that failed and they must be fetched again. */
  private append(
    following: FollowedPartition,
    log: Log,
    step: AppendStep,
    records: Buffer | null,
  ): boolean {
    const hasRecords = records !== null && records.length > 0;
    const fetch = {
      fetchOffset: log.logEndOffset,
      isEmpty: log.logEndOffset <= log.logStartOffset,
      highWatermark: step.highWatermark,
      deleteRetentionMs: log.config.deleteRetentionMs,
    };
    following.continuity.onResponse(fetch, hasRecords, this.node.nowMs);
    const whole = wholeBatches(records ?? EMPTY_BYTES);
    const known = batchesUpToEpoch(whole, following.leaderEpoch);
    // Append nothing if every batch has a newer leader epoch than the follower knows. The next response reports the
    // change.
    if (whole.length > 0 && known.length === 0) return true;
    if (this.copies.isNeeded(following, log, known)) {
      const obstacle = this.copies.begin(following, step.logStartOffset);
      if (obstacle !== null) this.fail(following, obstacle);
      return false;
    }
    if (!hasRecords) return true;
    if (!this.copies.prepareAppend(following, log, known)) return false;
    const errorCode =
      known.length === 0 ? ErrorCode.CORRUPT_MESSAGE : this.appendBatches(log, known);
    if (errorCode === ErrorCode.NONE) {
      this.getSource(following.leaderId).unsafe.add(following);
      this.counters.replicatedInBytes += known.length;
      const { throttle } = this;
      if (throttle.isEnabled) {
        throttle.record(following.partition, known.length, this.node.nowMs);
      }
      return true;
    }
    // The disk's error has its own message.
    if (log.isOffline) return false;
    const { topic, partitionIndex } = following.partition;
    this.node.logger.error('cannot append a batch fetched from the leader', {
      partition: `${topic}-${partitionIndex}`,
      error: errorName(errorCode),
    });
    this.backOff(following);
    return false;
  }

  private appendBatches(log: Log, batches: Buffer): ErrorCode {
    const { wallMs } = this.node;
    const { logStartOffset, logEndOffset } = log;
    // After DeleteRecords, the leader's log can start inside a batch. The empty local log then restarts at the batch's
    // base offset.
    const startsInside =
      logEndOffset === logStartOffset &&
      baseOffset(batches, 0) < logEndOffset &&
      lastOffset(batches, 0) >= logEndOffset;
    if (startsInside) log.truncateFullyAndStartAt(baseOffset(batches, 0), wallMs);
    return log.appendAsFollower(batches, wallMs).errorCode;
  }

  private askRange(following: FollowedPartition, startOffset: number | null): void {
    if (this.requests.requestOffsetRange(following, startOffset)) following.isRepositioning = true;
    else this.backOff(following);
  }
}
