/**
 * Sends the batches of a producer's queues to their leaders, and retries, splits or fails them.
 *
 * `pump` sends every request that can be sent now, and runs again after each response, timer or new batch. A partition
 * recovers from a failure only when none of its batches is in flight. The error of its oldest batch decides between a
 * retry, a split and a failure, because later batches usually failed only from the sequence gap that it left.
 *
 * A producer that abandons a batch bumps its epoch (KIP-360). Without idempotence, a request whose response was lost is
 * not repeated.
 */
import { clearTimeout, nowMs, setImmediate, setTimeout } from '../../platform/real-time.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { produce } from '../../protocol/generated/produce.ts';
import { NO_SEQUENCE } from '../../protocol/records/record-batch.ts';
import type { Client } from '../client.ts';
import type { Connection } from '../connection.ts';
import { KafkaError, RefusedError } from '../kafka-error.ts';
import { RETRY_BACKOFF_MS, RetryBudget } from '../retries.ts';
import type { BufferUsage, PartitionQueue } from './partition-queue.ts';
import {
  applyResponse,
  type OutgoingBatch,
  retriableProduceError,
  topicDataOf,
} from './produce-request.ts';
import type { ProducerBatch } from './producer-batch.ts';
import { IdempotentIdentity } from './producer-identity.ts';
import type { ProducerMetadata } from './producer-metadata.ts';
import { type ProducerOptions, RefusedRecordsError } from './producer-types.ts';
import type { Transactions } from './transactions.ts';

/** `max.in.flight.requests.per.connection`: a leader remembers the last five batches of a producer. */
const IN_FLIGHT_MAX = 5;
/** A request takes no further batch once it has this size. */
const REQUEST_BYTES = 4 * 1024 * 1024;
const BUFFER_BYTES = 16 * 1024 * 1024;
const TIMEOUT_MS = 30_000;
const REPORT_RETRIES_AFTER_MS = 1000;
/**
 * The errors which mean that the leader's state for this producer id is missing or does not match the batch. The leader
 * did not write the batch.
 */
const PRODUCER_RESET_ERRORS: readonly (number | null)[] = [
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.INVALID_PRODUCER_EPOCH,
];

/** The errors for a batch that exceeds the topic's `max.message.bytes` or `segment.bytes`. */
const BATCH_SIZE_ERRORS: readonly (number | null)[] = [
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
];

/**
 * The state of requests to one leader. `isConnecting` is true while a request waits for its connection or producer id,
 * so that the next one does not overtake it.
 */
type Leader = { inFlightCount: number; isConnecting: boolean };

type Request = { readonly outgoing: OutgoingBatch[]; sizeBytes: number };

export class Sender {
  readonly usage: BufferUsage = { sizeBytes: 0 };
  /** The queues that hold records, least recently served first. */
  readonly active: Set<PartitionQueue> = new Set();
  /**
   * The error that has stopped the sender, or null. While it is set, nothing is sent, and every batch that is not in
   * flight fails with it.
   */
  failure: { readonly error: unknown } | null = null;
  private readonly client: Client;
  private readonly options: ProducerOptions;
  private readonly metadata: ProducerMetadata;
  private readonly transactions: Transactions | null;
  private readonly idempotence: IdempotentIdentity;
  private readonly onProgress: () => void;
  private readonly bufferBytes: number;
  private readonly leaderById: Map<number, Leader> = new Map();
  private readonly loadingTopics: Set<string> = new Set();
  private isPumpScheduled = false;
  private timer: NodeJS.Timeout | null = null;
  private hasReportedTrouble = false;

  /** `onProgress` is called whenever records may have been acknowledged or failed. */
  constructor(
    client: Client,
    options: ProducerOptions,
    metadata: ProducerMetadata,
    transactions: Transactions | null,
    onProgress: () => void,
  ) {
    const { acks = -1, isIdempotent = true, bufferBytes = BUFFER_BYTES } = options;
    this.client = client;
    this.options = options;
    this.metadata = metadata;
    this.transactions = transactions;
    this.idempotence = new IdempotentIdentity(client, acks === -1 && isIdempotent);
    this.onProgress = onProgress;
    this.bufferBytes = bufferBytes;
  }

  get isBufferFull(): boolean {
    return this.usage.sizeBytes > this.bufferBytes;
  }

  /**
   * Schedules `pump`, which sends the ready batches, for the next event loop iteration, so that records added until
   * then share batches.
   */
  schedulePump(): void {
    if (this.isPumpScheduled) return;
    this.isPumpScheduled = true;
    setImmediate(() => {
      this.isPumpScheduled = false;
      this.pump();
    });
  }

  pump(): void {
    const now = nowMs();
    const requestByLeader = new Map<number, Request>();
    let wakeAtMs = Infinity;
    for (const queue of this.active) {
      if (this.failure !== null) break;
      const lingersUntilMs = queue.openedAtMs + (this.options.lingerMs ?? 0);
      const includesOpen = now >= lingersUntilMs || this.isBufferFull;
      if (queue.open !== null && !includesOpen) wakeAtMs = Math.min(wakeAtMs, lingersUntilMs);
      if (now >= queue.retryAtMs) this.collect(queue, includesOpen, requestByLeader);
      if (now < queue.retryAtMs) wakeAtMs = Math.min(wakeAtMs, queue.retryAtMs);
    }
    for (const [leaderId, { outgoing }] of requestByLeader) void this.send(leaderId, outgoing);
    this.removeFinishedQueues();
    if (this.timer !== null) clearTimeout(this.timer);
    const hasTimer = wakeAtMs < Infinity && this.active.size > 0;
    this.timer = hasTimer ? setTimeout(() => this.pump(), Math.ceil(wakeAtMs - now)) : null;
    this.onProgress();
  }

  private removeFinishedQueues(): void {
    for (const queue of this.active) {
      if (this.failure !== null && queue.inFlightCount === 0) {
        queue.seal();
        if (queue.sealed.some(hasSequence)) this.restartSequence(queue, false);
        while (!queue.isEmpty) queue.failHead(this.failure.error);
      }
      if (!queue.isEmpty) continue;
      queue.clearSequence();
      queue.retryAtMs = 0;
      this.active.delete(queue);
    }
    if (this.active.size === 0) this.idempotence.release();
  }

  /** Adds the queue's next batch to the request for its leader. */
  private collect(
    queue: PartitionQueue,
    includesOpen: boolean,
    requestByLeader: Map<number, Request>,
  ): void {
    if (queue.sealed.length === 0 && (queue.open === null || !includesOpen)) return;
    const topic = this.metadata.fresh(queue.topic);
    if (topic === undefined) {
      void this.loadTopic(queue.topic);
      return;
    }
    const leaderId = topic.partitions[queue.partition]?.leaderId;
    if (leaderId === undefined || leaderId < 0) {
      this.failUnsent(queue, unroutableError(queue, leaderId !== undefined));
      return;
    }
    const { inFlightCount, isConnecting } = this.leaderOf(leaderId);
    const request = requestByLeader.get(leaderId) ?? { outgoing: [], sizeBytes: 0 };
    if (isConnecting || inFlightCount >= IN_FLIGHT_MAX || request.sizeBytes >= REQUEST_BYTES)
      return;
    const batch = queue.takeNext(leaderId, includesOpen);
    if (batch === null) return;
    request.outgoing.push({ queue, batch, topicId: topic.topicId });
    request.sizeBytes += batch.sizeBytes;
    requestByLeader.set(leaderId, request);
  }

  private leaderOf(leaderId: number): Leader {
    const leader = this.leaderById.get(leaderId) ?? { inFlightCount: 0, isConnecting: false };
    this.leaderById.set(leaderId, leader);
    return leader;
  }

  private async loadTopic(name: string): Promise<void> {
    if (this.loadingTopics.has(name)) return;
    this.loadingTopics.add(name);
    try {
      await this.metadata.load(name);
    } catch (error) {
      for (const queue of this.active) if (queue.topic === name) this.failUnsent(queue, error);
    }
    this.loadingTopics.delete(name);
    this.pump();
  }

  private async send(leaderId: number, outgoing: readonly OutgoingBatch[]): Promise<void> {
    const leader = this.leaderOf(leaderId);
    leader.inFlightCount++;
    leader.isConnecting = true;
    for (const { queue } of outgoing) {
      this.active.delete(queue);
      this.active.add(queue);
    }
    let connection: Connection | null = null;
    try {
      await this.assignSequences(outgoing);
      connection = await this.client.connectionTo(leaderId);
    } catch (error) {
      for (const { batch } of outgoing) batch.failure = { error };
    }
    leader.isConnecting = false;
    if (connection !== null) {
      this.schedulePump();
      await this.exchange(connection, outgoing);
    }
    leader.inFlightCount--;
    for (const { queue, batch } of outgoing) {
      queue.endAttempt(batch);
      if (queue.inFlightCount === 0 && queue.sealed[0]?.failure != null) this.recover(queue);
    }
    this.pump();
  }

  private async assignSequences(outgoing: readonly OutgoingBatch[]): Promise<void> {
    const starting = outgoing.map(({ queue }) => queue).filter(({ sequence }) => sequence === null);
    if (starting.length > 0) {
      const identity = await (this.transactions?.addPartitions(starting) ??
        this.idempotence.acquire());
      for (const queue of starting) queue.sequence = identity?.sequenceOf(queue.name) ?? null;
    }
    for (const { queue, batch } of outgoing) {
      if (queue.sequence !== null && !hasSequence(batch)) batch.assignSequence(queue.sequence);
    }
  }

  /** Sends the request and sets the outcome of every batch. */
  private async exchange(
    connection: Connection,
    outgoing: readonly OutgoingBatch[],
  ): Promise<void> {
    const { acks = -1, timeoutMs = TIMEOUT_MS, transactionalId = null } = this.options;
    const api = this.transactions?.produceApi ?? produce;
    try {
      const request = { transactionalId, acks, timeoutMs, topicData: topicDataOf(outgoing) };
      if (acks !== 0) applyResponse(outgoing, await connection.request(api, request));
      else {
        await connection.send(api, request);
        const acknowledgement = { baseOffset: -1, logAppendTimeMs: -1 };
        for (const { batch } of outgoing) batch.acknowledgement = acknowledgement;
      }
    } catch (error) {
      for (const { batch } of outgoing) {
        batch.mayBeWritten = true;
        // A batch without sequence numbers gets a non-retriable error, because a retry could write it twice.
        const isFinal = !hasSequence(batch) && error instanceof KafkaError;
        batch.failure = {
          error: isFinal ? new KafkaError(error.message, { cause: error }) : error,
        };
      }
    }
  }

  /** Counts a failure to find the leader as a failed attempt of the oldest batch. */
  private failUnsent(queue: PartitionQueue, error: unknown): void {
    if (queue.inFlightCount > 0) return;
    if (queue.sealed.length === 0) queue.seal();
    if (queue.sealed.length === 0) return;
    queue.sealed[0]!.failure = { error };
    this.recover(queue);
    // If the oldest batch failed permanently, no retry timer is set, so schedule a `pump` for the next batch.
    if (queue.retryAtMs <= nowMs()) this.schedulePump();
  }

  private recover(queue: PartitionQueue): void {
    const head = queue.sealed[0]!;
    const { error, recordErrors } = head.failure!;
    for (const batch of queue.sealed) batch.failure = null;
    const code = error instanceof RefusedRecordsError ? error.code : null;
    const isTransactional = this.transactions !== null;
    if (BATCH_SIZE_ERRORS.includes(code) && head.canShrink) this.shrink(queue, head);
    else if (PRODUCER_RESET_ERRORS.includes(code) && hasSequence(head) && !isTransactional) {
      this.restartSequence(queue, code === ErrorCode.INVALID_PRODUCER_EPOCH);
      this.retryOrFail(queue, head, retriableProduceError(queue.topic, code!));
    } else if (recordErrors?.size && !head.hasUnwatchedRecords && !isTransactional) {
      // Reject only the records that the broker named as invalid, and resend the rest of the batch.
      for (const [index, message] of recordErrors) {
        head.waiters.get(index)!.reject(new RefusedRecordsError(queue.name, code!, message));
      }
      this.restartSequence(queue, false);
      queue.replaceHead(head.rebuild(Infinity, recordErrors));
    } else this.retryOrFail(queue, head, error);
  }

  /** Replaces a batch that is too large for the topic with smaller batches, which reuse its sequence numbers. */
  private shrink(queue: PartitionQueue, head: ProducerBatch): void {
    const splits = head.recordCount > 1;
    if (splits) queue.batchBytesMax = Math.min(queue.batchBytesMax, Math.floor(head.sizeBytes / 2));
    if (queue.sequence !== null) queue.sequence.next = head.baseSequence;
    for (const batch of queue.sealed) batch.baseSequence = NO_SEQUENCE;
    queue.replaceHead(splits ? head.rebuild(queue.batchBytesMax) : head.recompress());
  }

  private retryOrFail(queue: PartitionQueue, head: ProducerBatch, error: unknown): void {
    head.retryBudget ??= new RetryBudget(this.client, this.options.retryMs);
    if (head.retryBudget.allowsRetry(error)) {
      this.metadata.expire(queue.topic);
      queue.retryAtMs = nowMs() + RETRY_BACKOFF_MS;
      if (head.retryBudget.spentMs >= REPORT_RETRIES_AFTER_MS && !this.hasReportedTrouble) {
        this.hasReportedTrouble = true;
        this.options.onTrouble?.(error as KafkaError);
      }
      return;
    }
    if (hasSequence(head)) this.restartSequence(queue, false);
    // If the oldest batch may have been written, also fail the later batches that may have been: resending them with
    // new sequence numbers could duplicate them.
    const lastInDoubt = head.mayBeWritten ? queue.sealed.findLastIndex((it) => it.mayBeWritten) : 0;
    for (const batch of queue.sealed.slice(0, lastInDoubt + 1)) {
      if (batch.acknowledgement !== null) continue;
      if (this.transactions !== null) this.failure ??= { error: this.transactions.fail(error) };
      else if (batch.hasUnwatchedRecords) this.failure ??= { error };
      queue.failHead(this.transactions === null ? error : this.failure!.error);
    }
  }

  /**
   * Resets a partition's sequence numbers in a new producer epoch. A transactional producer gets its new epoch from the
   * coordinator instead, when it aborts.
   */
  private restartSequence(queue: PartitionQueue, needsNewId: boolean): void {
    if (queue.sequence !== null && this.transactions === null) {
      this.idempotence.restart(queue.sequence, needsNewId);
    }
    queue.clearSequence();
  }
}

function hasSequence({ baseSequence }: ProducerBatch): boolean {
  return baseSequence !== NO_SEQUENCE;
}

function unroutableError({ topic, name }: PartitionQueue, exists: boolean): KafkaError {
  return exists
    ? retriableProduceError(topic, ErrorCode.LEADER_NOT_AVAILABLE)
    : new RefusedError(`${name} no longer exists`, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
}
