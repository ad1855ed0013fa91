/**
 * Writes transaction markers to the partitions that this broker leads, and reports when they are committed. Markers for
 * `__consumer_offsets` go through the group coordinator, which publishes or discards the transaction's offsets in the
 * same step.
 *
 * A tick writes a bounded number of markers. Each call of `write` queues a job, and jobs are served round robin, so
 * that one request with very many partitions does not delay other transactions.
 * Source: KafkaApis.handleWriteTxnMarkersRequest.
 */

import { RingQueue } from '../../../base/collections/ring-queue.ts';
import { takeAll } from '../../../base/collections/take-all.ts';
import { GROUP_METADATA_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { WriteTxnMarkersResponse } from '../../../protocol/generated/write-txn-markers.ts';
import { buildEndTxnMarkerBatch } from '../../../protocol/records/control-record.ts';
import {
  encodeReceipts,
  type MarkerReceipt,
  type TransactionRange,
} from '../../core/transaction/marker-receipts.ts';
import { markerTimestamp } from '../../core/transaction/prepare-times.ts';
import type { WriteMarkers } from '../../core/transaction/transaction-command.ts';
import type { Log } from '../../log/log.ts';
import type { ProducerEntry } from '../../log/producers/producer-entry.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { ResponseQueue } from '../../node/response-queue.ts';
import type { NotePlace } from '../../node/ticket-place.ts';
import type { Partition } from '../../replication/partition.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import type { GroupHost } from '../groups/group-host.ts';
import type { TransactionMarker } from '../shards/shard-host.ts';

/**
 * The markers that a transaction coordinator has requested, with the leader epoch in which it became the coordinator
 * (`firstEpoch`). A coordinator that loses and regains leadership uses that epoch to ignore earlier results: below
 * transaction version 2, the next transaction can have the same producer id and epoch.
 */
export type StartedMarkers = WriteMarkers & { readonly firstEpoch: number };

export type PartitionMarkerResult = { readonly partitionIndex: number; errorCode: number };

export type PendingWriteTxnMarkers = {
  readonly ticket: number;
  readonly response: WriteTxnMarkersResponse;
  /** The number of topics with unwritten markers, plus the number of markers that are not committed yet. */
  remaining: number;
  /** The receipts of the committed markers, if the sender has asked for them. */
  receipts?: MarkerReceipt[];
};

/** The recipient of the results for a topic's markers. */
export type MarkerOwner =
  /** A WriteTxnMarkers request. Results are added in the order of its partitions. */
  | {
      readonly kind: 'request';
      readonly pending: PendingWriteTxnMarkers;
      readonly answers: PartitionMarkerResult[];
    }
  /** The transaction coordinator of this broker. */
  | { readonly kind: 'transaction'; readonly send: StartedMarkers };

/** The result of one partition's marker, for the transaction coordinator of this broker. */
export type MarkerResult = {
  readonly send: StartedMarkers;
  readonly topic: string;
  readonly partitionIndex: number;
  readonly errorCode: ErrorCode;
  readonly receipt: MarkerReceipt | undefined;
};

/** Returns whether a marker must be retried later. With `mayBeManual`, an operator may have sent it. */
type HoldsMarker = (
  partition: Partition,
  marker: TransactionMarker,
  mayBeManual: boolean,
) => boolean;

type Job = {
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly marker: TransactionMarker;
  readonly owner: MarkerOwner;
  nextIndex: number;
  /** The partitions already handled. A request may list a partition several times, but it gets one marker. */
  readonly seen: Set<number> | null;
};

type Written = {
  readonly partition: Partition;
  /** The leader epoch of the append. If it changes, a later leader may have truncated the marker. */
  readonly leaderEpoch: number;
  readonly requiredOffset: number;
  /** The replication timeout. After it the outcome is reported as unknown, and the coordinator retries. */
  readonly deadlineMs: number;
  readonly job: Job;
  readonly receipt: MarkerReceipt;
  readonly answer: PartitionMarkerResult | null;
};

const MARKERS_PER_TICK = 1000;
/** The number of markers that are written for one `write` call (job) before the next queued job is served. */
const MARKERS_PER_TURN = 100;

export class MarkerWriter {
  private readonly node: NodeView;
  private readonly partitions: PartitionTable;
  private readonly groups: Pick<GroupHost, 'appendMarker'>;
  private readonly responses: ResponseQueue;
  private readonly holds: HoldsMarker;
  private readonly results: MarkerResult[];
  private readonly jobs: RingQueue<Job>;
  private written: Written[];
  private leftInTick: number;

  constructor(
    node: NodeView,
    partitions: PartitionTable,
    groups: Pick<GroupHost, 'appendMarker'>,
    responses: ResponseQueue,
    holds: HoldsMarker,
  ) {
    this.holds = holds;
    this.node = node;
    this.partitions = partitions;
    this.groups = groups;
    this.responses = responses;
    this.results = [];
    this.jobs = new RingQueue();
    this.written = [];
    this.leftInTick = MARKERS_PER_TICK;
  }

  nextDeadlineMs(nowMs: number): number {
    // Jobs remain only if this tick's limit was reached, so the next tick is due immediately.
    if (this.jobs.size > 0) return nowMs;
    // All markers have the same timeout, so the first expires first. After a config change, some may expire late.
    return this.written[0]?.deadlineMs ?? Infinity;
  }

  /**
   * Queues markers for a topic's partitions. A later `advance` reports each partition's result to `owner`: a
   * WriteTxnMarkers request, or this broker's transaction coordinator.
   */
  write(
    topic: string,
    partitions: readonly number[],
    marker: TransactionMarker,
    owner: MarkerOwner,
  ): void {
    const seen = owner.kind === 'request' ? new Set<number>() : null;
    this.jobs.push({ topic, partitions, marker, owner, nextIndex: 0, seen });
  }

  notePlaces(note: NotePlace): void {
    for (let i = 0; i < this.jobs.size; i++) notePlace(this.jobs.at(i)!, note);
    for (const { job } of this.written) notePlace(job, note);
  }

  beginTick(): void {
    this.leftInTick = MARKERS_PER_TICK;
  }

  /** Reports committed markers and writes queued ones. Returns whether it did either. */
  advance(): boolean {
    const hasReported = this.takeCommitted();
    let hasWritten = false;
    while (this.leftInTick > 0) {
      const job = this.jobs.shift();
      if (job === undefined) break;
      hasWritten = true;
      this.writeSome(job);
      if (job.nextIndex < job.partitions.length) this.jobs.push(job);
      else this.onAllWritten(job);
    }
    return hasReported || hasWritten;
  }

  /** Returns the results for this broker's coordinator since the last call. */
  takeResults(): readonly MarkerResult[] {
    return takeAll(this.results);
  }

  private takeCommitted(): boolean {
    if (this.written.length === 0) return false;
    const before = this.written;
    this.written = [];
    let hasReported = false;
    for (const one of before) {
      const outcome = this.outcomeOf(one);
      if (outcome === null) {
        this.written.push(one);
      } else {
        hasReported = true;
        const receipt = outcome === ErrorCode.NONE ? one.receipt : undefined;
        this.report(one.job, one.partition.partitionIndex, one.answer, outcome, receipt);
      }
    }
    return hasReported;
  }

  private writeSome(job: Job): void {
    const { partitions, seen } = job;
    const endIndex = Math.min(
      partitions.length,
      job.nextIndex + Math.min(MARKERS_PER_TURN, this.leftInTick),
    );
    this.leftInTick -= endIndex - job.nextIndex;
    for (; job.nextIndex < endIndex; job.nextIndex++) {
      const partitionIndex = partitions[job.nextIndex]!;
      if (seen?.has(partitionIndex)) continue;
      seen?.add(partitionIndex);
      this.writeOne(job, partitionIndex);
    }
  }

  private writeOne(job: Job, partitionIndex: number): void {
    const { owner, topic, marker } = job;
    let answer: PartitionMarkerResult | null = null;
    if (owner.kind === 'request') {
      answer = { partitionIndex, errorCode: ErrorCode.NONE };
      owner.answers.push(answer);
      owner.pending.remaining++;
    }
    const { partitions, node } = this;
    const partition = partitions.find(topic, partitionIndex);
    if (partition === undefined) {
      this.report(job, partitionIndex, answer, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      return;
    }
    // Only a coordinator asks for receipts.
    const mayBeManual = owner.kind === 'request' && owner.pending.receipts === undefined;
    let errorCode = partitions.checkLeader(partition);
    // Reject the marker below `min.insync.replicas`: it could not commit, and every retry would append another.
    if (
      errorCode === ErrorCode.NONE &&
      (partition.isUnderMinIsr || this.holds(partition, marker, mayBeManual))
    ) {
      errorCode = ErrorCode.NOT_ENOUGH_REPLICAS;
    }
    const receipt = errorCode === ErrorCode.NONE ? receiptFor(partition, marker) : null;
    if (receipt !== null) errorCode = this.append(partition, marker);
    if (receipt === null || errorCode !== ErrorCode.NONE) {
      this.report(job, partitionIndex, answer, errorCode);
      return;
    }
    const { leaderEpoch } = partition;
    const requiredOffset = partition.log!.logEndOffset;
    const deadlineMs = node.nowMs + node.config.int('request.timeout.ms');
    this.written.push({ partition, leaderEpoch, requiredOffset, deadlineMs, job, receipt, answer });
  }

  /** Appends a marker to a partition that this broker leads, without waiting for its commit. */
  append(partition: Partition, marker: TransactionMarker): ErrorCode {
    const { groups, partitions } = this;
    const { wallMs } = this.node;
    const { isCommit, coordinatorEpoch, producerId, producerEpoch } = marker;
    // A negative producer id or epoch is invalid. Kafka also returns UNKNOWN_SERVER_ERROR for such a marker.
    if (producerId < 0 || producerEpoch < 0) return ErrorCode.UNKNOWN_SERVER_ERROR;
    if (partition.topic === GROUP_METADATA_TOPIC_NAME) {
      return groups.appendMarker(partition.partitionIndex, marker, wallMs);
    }
    const batch = buildEndTxnMarkerBatch(
      isCommit,
      coordinatorEpoch,
      producerId,
      producerEpoch,
      markerTimestamp(marker.preparedAtMs, wallMs),
    );
    const { transactionVersion } = marker;
    return partitions.appendAsCoordinator(partition, batch, wallMs, transactionVersion).errorCode;
  }

  private report(
    job: Job,
    partitionIndex: number,
    answer: PartitionMarkerResult | null,
    errorCode: ErrorCode,
    receipt?: MarkerReceipt,
  ): void {
    const { owner, topic } = job;
    if (owner.kind === 'transaction') {
      this.results.push({ send: owner.send, topic, partitionIndex, errorCode, receipt });
      return;
    }
    answer!.errorCode = errorCode;
    if (receipt !== undefined) owner.pending.receipts?.push(receipt);
    this.countDown(owner.pending);
  }

  private onAllWritten({ owner }: Job): void {
    if (owner.kind === 'request') this.countDown(owner.pending);
  }

  private countDown(pending: PendingWriteTxnMarkers): void {
    pending.remaining--;
    if (pending.remaining > 0) return;
    if (pending.receipts !== undefined)
      pending.response.extension = encodeReceipts(pending.receipts);
    this.responses.put(pending.ticket, pending.response);
  }

  /** Returns a written marker's result, or null while it waits to be committed. */
  private outcomeOf({
    partition,
    leaderEpoch,
    requiredOffset,
    deadlineMs,
  }: Written): ErrorCode | null {
    const { log } = partition;
    if (partition.isDeleted || log === null) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const leaderError = this.partitions.checkLeader(partition);
    if (leaderError !== ErrorCode.NONE) return leaderError;
    if (partition.leaderEpoch !== leaderEpoch) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (log.highWatermark >= requiredOffset) return ErrorCode.NONE;
    return this.node.nowMs >= deadlineMs ? ErrorCode.REQUEST_TIMED_OUT : null;
  }
}

/**
 * Reports to request inspection that a WriteTxnMarkers request waits for its markers. Markers of the local coordinator
 * have no request to report, because EndTxn returns before they are written.
 */
function notePlace({ owner }: Job, note: NotePlace): void {
  if (owner.kind === 'request') note(owner.pending.ticket, { kind: 'transactionMarkers' });
}

/** Returns the position of a producer's open transaction. */
export function openRangeOf(log: Log, entry: ProducerEntry): TransactionRange {
  const { currentTxnFirstOffset: firstOffset, lastDataOffset: lastOffset } = entry;
  return { firstOffset, lastOffset, leaderEpoch: log.epochForOffset(lastOffset) };
}

/** Returns the receipt of a marker that is about to be appended. */
function receiptFor(
  partition: Partition,
  { producerId, isCommit }: TransactionMarker,
): MarkerReceipt {
  const { topicId, partitionIndex, leaderEpoch } = partition;
  const log = partition.log!;
  const entry = log.producers.find(producerId);
  const range =
    entry !== undefined && entry.currentTxnFirstOffset >= 0
      ? openRangeOf(log, entry)
      : { firstOffset: log.logEndOffset, lastOffset: log.logEndOffset, leaderEpoch };
  return { producerId, topicId, partitionIndex, isCommit, ...range };
}
