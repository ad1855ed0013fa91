/**
 * The event loop's record of the batches that it has offered to the summary thread. Their copies form a ring in the shared
 * memory. A summary is returned only for a batch that equals its copy, so neither a reused receive buffer nor a forged
 * CRC can give one batch the summary of another.
 */
import { RingQueue } from '../../../base/collections/ring-queue.ts';
import type { BatchSummary } from '../../../protocol/records/batch-summary.ts';
import { crc } from '../../../protocol/records/record-batch.ts';
import { SharedSlots, SLOT_COUNT, type SlotMemory } from './shared-slots.ts';

/** A batch is dropped after this time, because a request that fails before validation never takes its batches. */
const KEPT_MS = 500;
/** A full ring drops its oldest batch earlier, if this share of the batches has been taken ahead of it. */
const OVERTAKING_SHARE = 0.75;

type Offer = {
  readonly slot: number;
  readonly crc: number;
  readonly start: number;
  readonly atMs: number;
  isTaken: boolean;
};

export class SummaryQueue {
  private readonly slots: SharedSlots;
  private readonly sizeBytes: number;
  private readonly offers: RingQueue<Offer> = new RingQueue();
  /** The position after the newest copy. */
  private end = 0;
  private takenCount = 0;

  constructor(memory: SlotMemory) {
    this.slots = new SharedSlots(memory);
    this.sizeBytes = memory.bytes.byteLength;
  }

  /** Queues a copy of the batch, unless the ring is full. */
  offer(batch: Buffer, nowMs: number): void {
    this.dropFinished(batch.length, nowMs);
    const start = this.findRoom(batch.length);
    if (start < 0) return;
    const slot = this.slots.queue(batch, start);
    this.offers.push({ slot, crc: crc(batch, 0), start, atMs: nowMs, isTaken: false });
    this.end = start + batch.length;
  }

  /** Returns the batch's summary, or null. It blocks for up to `waitMs` if the thread is working on this batch. */
  take(batch: Buffer, waitMs: number): BatchSummary | null {
    const { offers, slots } = this;
    const wanted = crc(batch, 0);
    for (let i = 0; i < offers.size; i++) {
      const offer = offers.at(i)!;
      if (offer.isTaken || offer.crc !== wanted) continue;
      offer.isTaken = true;
      this.takenCount++;
      const summary = slots.collect(offer.slot, waitMs);
      return summary !== null && slots.batchOf(offer.slot).equals(batch) ? summary : null;
    }
    return null;
  }

  private dropFinished(neededBytes: number, nowMs: number): void {
    const { offers, slots } = this;
    while (offers.size > 0) {
      const { isTaken, atMs, slot } = offers.peek()!;
      const isOvertaken =
        this.takenCount >= OVERTAKING_SHARE * offers.size && this.findRoom(neededBytes) < 0;
      const isFinished = isTaken || isOvertaken || nowMs - atMs >= KEPT_MS;
      if (!isFinished || !slots.withdraw(slot)) return;
      if (isTaken) this.takenCount--;
      offers.shift();
    }
  }

  /** Returns the position for a copy, or -1. */
  private findRoom(sizeBytes: number): number {
    const { offers, end } = this;
    if (offers.size === SLOT_COUNT) return -1;
    if (offers.size === 0) return sizeBytes <= this.sizeBytes ? 0 : -1;
    const { start } = offers.peek()!;
    const hasWrapped = end <= start;
    if (end + sizeBytes <= (hasWrapped ? start : this.sizeBytes)) return end;
    return !hasWrapped && sizeBytes <= start ? 0 : -1;
  }
}
