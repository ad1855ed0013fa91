/**
 * The unacknowledged batches of one partition, in order.
 *
 * Several batches may be in flight only while the leader's sequence check protects their order. That is the case after
 * the leader has acknowledged a batch with the current producer id and epoch, and until any batch fails. Before that,
 * the leader has no state for the producer and accepts any sequence number, so a second batch could overtake a rejected
 * first one.
 *
 * Retries are sent one at a time, so that each retried batch is still among the last five batches that the leader
 * remembers for deduplication.
 */
import { NO_SEQUENCE } from '../../protocol/records/record-batch.ts';
import { topicPartitionKey } from '../partition-offsets.ts';
import { type BatchFormat, formatFor, ProducerBatch, type Waiter } from './producer-batch.ts';
import type { Sequence } from './producer-identity.ts';
import type {
  Acknowledgement,
  Delivery,
  ProducerOptions,
  ProducerRecord,
} from './producer-types.ts';

/** The total size of the batches in all queues of one producer. The queues share this object. */
export type BufferUsage = { sizeBytes: number };

export class PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  /** `topic-partition`. */
  readonly name: string;
  /** The batches that take no more records, oldest first. */
  readonly sealed: ProducerBatch[] = [];
  /** The batch that takes new records, or null. `openedAtMs` is the time at which its first record was added. */
  open: ProducerBatch | null = null;
  openedAtMs = 0;
  batchBytesMax: number;
  /**
   * The partition's producer id and next sequence number. It is kept until the queue is empty, so that batches of
   * different producer ids are never in flight together.
   */
  sequence: Sequence | null = null;
  inFlightCount = 0;
  retryAtMs = 0;
  /** `addedCount` counts all records ever added. `settledCount` counts those that were acknowledged or have failed. */
  addedCount = 0;
  settledCount = 0;
  delivery: Delivery | null = null;
  private readonly format: BatchFormat;
  private readonly usage: BufferUsage;
  private readonly onAcknowledged: ProducerOptions['onAcknowledged'];
  private inFlightLeaderId = -1;
  private isSequenceKnownToLeader = false;

  constructor(
    topic: string,
    partition: number,
    format: BatchFormat,
    batchBytesMax: number,
    usage: BufferUsage,
    onAcknowledged: ProducerOptions['onAcknowledged'],
  ) {
    this.topic = topic;
    this.partition = partition;
    this.name = topicPartitionKey(this);
    this.format = format;
    this.batchBytesMax = batchBytesMax;
    this.usage = usage;
    this.onAcknowledged = onAcknowledged;
  }

  get isEmpty(): boolean {
    return this.open === null && this.sealed.length === 0;
  }

  /** Adds a record to the open batch, or to a new batch if it does not fit. Returns true if a new batch was started. */
  add(record: ProducerRecord, waiter: Waiter | undefined): boolean {
    const { open } = this;
    const sizeBefore = open?.sizeBytes ?? 0;
    if (open?.tryAdd(record, waiter, this.batchBytesMax) === true) {
      this.usage.sizeBytes += open.sizeBytes - sizeBefore;
      this.addedCount++;
      return false;
    }
    const batch = new ProducerBatch(formatFor(record, this.format));
    batch.tryAdd(record, waiter, this.batchBytesMax);
    this.seal();
    this.open = batch;
    this.usage.sizeBytes += batch.sizeBytes;
    this.addedCount++;
    return true;
  }

  seal(): void {
    if (this.open !== null) this.sealed.push(this.open);
    this.open = null;
  }

  /**
   * Marks the next unsent batch as in flight and returns it. Returns null if there is none, or if it must wait for the
   * batches in flight. With `includesOpen`, the batch that is still being filled may be sealed and taken.
   */
  takeNext(leaderId: number, includesOpen: boolean): ProducerBatch | null {
    if (this.inFlightCount > 0 && !this.canPipeline(leaderId)) return null;
    if (includesOpen && this.sealed.length === this.inFlightCount) this.seal();
    const batch = this.sealed[this.inFlightCount];
    if (batch === undefined) return null;
    batch.isInFlight = true;
    batch.attempts++;
    this.inFlightCount++;
    this.inFlightLeaderId = leaderId;
    return batch;
  }

  /**
   * Marks a batch as no longer in flight, and completes the acknowledged batches at the head of the queue. The caller
   * has set the batch's acknowledgement or failure.
   */
  endAttempt(batch: ProducerBatch): void {
    batch.isInFlight = false;
    this.inFlightCount--;
    this.completeAcknowledged();
  }

  /** Fails the oldest batch. */
  failHead(error: unknown): void {
    for (const waiter of this.removeHead().waiters.values()) waiter.reject(error);
    this.completeAcknowledged();
  }

  /**
   * Replaces the oldest batch with `parts`, the batches rebuilt from its records. Records that the rebuild left out are
   * counted as settled, so the caller must fail them.
   */
  replaceHead(parts: readonly ProducerBatch[]): void {
    this.removeHead();
    this.sealed.unshift(...parts);
    for (const { sizeBytes, recordCount } of parts) {
      this.usage.sizeBytes += sizeBytes;
      this.settledCount -= recordCount;
    }
    this.completeAcknowledged();
  }

  /**
   * Clears the sequence numbers of all batches, so that each gets new ones when it is next sent. Must not be called
   * while a batch is in flight.
   */
  clearSequence(): void {
    for (const batch of this.sealed) batch.baseSequence = NO_SEQUENCE;
    this.sequence = null;
    this.isSequenceKnownToLeader = false;
  }

  private canPipeline(leaderId: number): boolean {
    if (!this.isSequenceKnownToLeader || leaderId !== this.inFlightLeaderId) return false;
    for (let i = 0; i < this.inFlightCount; i++) {
      const { isInFlight, attempts } = this.sealed[i]!;
      if (!isInFlight || attempts > 1) return false;
    }
    return (this.sealed[this.inFlightCount]?.attempts ?? 0) === 0;
  }

  private completeAcknowledged(): void {
    while (this.sealed[0]?.acknowledgement != null && !this.sealed[0].isInFlight) {
      const batch = this.removeHead();
      this.isSequenceKnownToLeader = this.sequence !== null;
      this.complete(batch, batch.acknowledgement!);
    }
  }

  private complete(batch: ProducerBatch, { baseOffset, logAppendTimeMs }: Acknowledgement): void {
    const offsetOf = (index: number): number => (baseOffset < 0 ? -1 : baseOffset + index);
    this.delivery ??= { count: 0, firstOffset: baseOffset, lastOffset: -1 };
    this.delivery.count += batch.recordCount;
    this.delivery.lastOffset = offsetOf(batch.recordCount - 1);
    for (const [index, waiter] of batch.waiters) {
      const timestampMs = logAppendTimeMs < 0 ? waiter.timestampMs : logAppendTimeMs;
      waiter.resolve({ partition: this.partition, offset: offsetOf(index), timestampMs });
    }
    const { partition } = this;
    this.onAcknowledged?.({ partition, baseOffset, logAppendTimeMs, bytes: batch.bytes });
  }

  private removeHead(): ProducerBatch {
    const batch = this.sealed.shift()!;
    this.usage.sizeBytes -= batch.sizeBytes;
    this.settledCount += batch.recordCount;
    return batch;
  }
}
