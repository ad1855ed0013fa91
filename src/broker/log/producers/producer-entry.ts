/**
 * A partition's state for one producer (Kafka's ProducerStateEntry): its epoch, its last five batches, and its open
 * transaction, if any.
 *
 * Five is part of the protocol: an idempotent producer has at most five requests in flight, so every retry can be
 * recognized as a duplicate.
 */
import {
  incrementSequence,
  NO_PRODUCER_EPOCH,
  NO_SEQUENCE,
} from '../../../protocol/records/record-batch.ts';

const BATCHES_KEPT_MAX = 5;

export type BatchMetadata = {
  readonly lastSequence: number;
  readonly lastOffset: number;
  readonly offsetDelta: number;
  readonly timestamp: number;
};

function firstSequenceOf(batch: BatchMetadata): number {
  // Sequences wrap at 2^31 - 1, so the subtraction may go below zero.
  const first = batch.lastSequence - batch.offsetDelta;
  return first < 0 ? incrementSequence(0x7fff_ffff, first + 1) : first;
}

export class ProducerEntry {
  readonly producerId: number;
  producerEpoch: number = NO_PRODUCER_EPOCH;
  coordinatorEpoch = -1;
  lastTimestamp = -1;
  /** First offset of the open transaction, or -1 if none is open. */
  currentTxnFirstOffset = -1;
  /** The producer's last batches, oldest first. */
  batches: BatchMetadata[] = [];
  /** The last transaction that a marker of this epoch has ended. Snapshots do not store it. */
  previousTransaction: { readonly firstOffset: number; readonly endedAtMs: number } | null = null;
  /** The epoch in which this broker has aborted a transaction without its coordinator. Snapshots do not store it. */
  abortedEpoch: number | null = null;

  constructor(producerId: number) {
    this.producerId = producerId;
  }

  /** Returns a copy without the batches, in which an append in progress collects its changes. */
  copyWithoutBatches(): ProducerEntry {
    const copy = new ProducerEntry(this.producerId);
    copy.producerEpoch = this.producerEpoch;
    copy.coordinatorEpoch = this.coordinatorEpoch;
    copy.lastTimestamp = this.lastTimestamp;
    copy.currentTxnFirstOffset = this.currentTxnFirstOffset;
    return copy;
  }

  get isEmpty(): boolean {
    return this.batches.length === 0;
  }

  get lastSequence(): number {
    return this.batches.at(-1)?.lastSequence ?? NO_SEQUENCE;
  }

  get lastDataOffset(): number {
    return this.batches.at(-1)?.lastOffset ?? -1;
  }

  get lastOffsetDelta(): number {
    return this.batches.at(-1)?.offsetDelta ?? 0;
  }

  /** Whether the producer has written earlier batches in this epoch, which this entry has room for. */
  get mayLackBatches(): boolean {
    const [oldest] = this.batches;
    return (
      oldest !== undefined && this.batches.length < BATCHES_KEPT_MAX && firstSequenceOf(oldest) > 0
    );
  }

  addBatch(producerEpoch: number, batch: BatchMetadata): void {
    this.changeEpoch(producerEpoch);
    if (this.batches.length === BATCHES_KEPT_MAX) this.batches.shift();
    this.batches.push(batch);
    this.lastTimestamp = batch.timestamp;
  }

  /** Ends the open transaction when its marker is appended. The marker may bump the epoch (KIP-360, KIP-890). */
  endTransaction(producerEpoch: number, coordinatorEpoch: number, timestamp: number): void {
    this.changeEpoch(producerEpoch);
    this.coordinatorEpoch = coordinatorEpoch;
    if (this.currentTxnFirstOffset >= 0)
      this.previousTransaction = { firstOffset: this.currentTxnFirstOffset, endedAtMs: timestamp };
    this.currentTxnFirstOffset = -1;
    this.lastTimestamp = timestamp;
  }

  /** Merges the changes of a completed append into this entry. */
  update(next: ProducerEntry): void {
    this.changeEpoch(next.producerEpoch);
    for (const batch of next.batches) {
      if (this.batches.length === BATCHES_KEPT_MAX) this.batches.shift();
      this.batches.push(batch);
    }
    this.coordinatorEpoch = next.coordinatorEpoch;
    this.currentTxnFirstOffset = next.currentTxnFirstOffset;
    this.lastTimestamp = next.lastTimestamp;
    this.previousTransaction = next.previousTransaction ?? this.previousTransaction;
  }

  findDuplicate(
    producerEpoch: number,
    firstSequence: number,
    lastSequence: number,
  ): BatchMetadata | null {
    if (producerEpoch !== this.producerEpoch) return null;
    for (const batch of this.batches) {
      if (batch.lastSequence === lastSequence && firstSequenceOf(batch) === firstSequence) {
        return batch;
      }
    }
    return null;
  }

  /**
   * Returns whether a batch that ends with `lastSequence` could be a retry of a batch that this entry has not cached.
   * That is the case if the entry has at least one but fewer than five batches, and `lastSequence` precedes the oldest
   * of them, allowing for wraparound.
   */
  mayBeMissingBatch(lastSequence: number): boolean {
    const [oldest] = this.batches;
    if (oldest === undefined || this.batches.length === BATCHES_KEPT_MAX) return false;
    const distance = (firstSequenceOf(oldest) - lastSequence) & 0x7fff_ffff;
    return distance > 0 && distance < 0x4000_0000;
  }

  /** Prepends an older batch that was found in the log. */
  recallBatch(batch: BatchMetadata): void {
    const [oldest] = this.batches;
    if (oldest === undefined || batch.lastOffset >= oldest.lastOffset) return;
    if (this.batches.length < BATCHES_KEPT_MAX) this.batches.unshift(batch);
  }

  private changeEpoch(producerEpoch: number): void {
    if (this.producerEpoch === producerEpoch) return;
    this.batches.length = 0;
    this.previousTransaction = null;
    this.producerEpoch = producerEpoch;
  }
}
