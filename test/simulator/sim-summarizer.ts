/** The real summary queue, with a thread whose steps a seed determines. The ring is small, so that it wraps and fills. */
import { Prng } from '../../src/base/prng.ts';
import type { BatchSummarizer } from '../../src/broker/handlers/records/batch-summarizer.ts';
import { newSlotMemory, SharedSlots } from '../../src/broker/runtime/summaries/shared-slots.ts';
import { SummaryQueue } from '../../src/broker/runtime/summaries/summary-queue.ts';
import { type BatchSummary, summarizeBatch } from '../../src/protocol/records/batch-summary.ts';
import { RecordCursor } from '../../src/protocol/records/record-cursor.ts';

const RING_BYTES = 4096;

export class SimSummarizer implements BatchSummarizer {
  /** How often `take` has returned a summary. */
  hitCount = 0;
  private readonly prng: Prng;
  private shared: { queue: SummaryQueue; slots: SharedSlots } | null = null;
  private running: { slot: number; summary: BatchSummary | null } | null = null;
  private nowMs = 0;

  constructor(seed: number) {
    this.prng = new Prng(seed);
  }

  /** Like the real thread, this one starts after a compressed batch has been validated. */
  wants(): boolean {
    return this.shared !== null;
  }

  offer(batch: Buffer): void {
    this.nowMs += this.prng.below(100);
    this.runThread().offer(batch, this.nowMs);
  }

  take(batch: Buffer): BatchSummary | null {
    const summary = this.runThread().take(batch, 0);
    if (summary !== null) this.hitCount++;
    return summary;
  }

  private runThread(): SummaryQueue {
    if (this.shared === null) {
      const memory = newSlotMemory(RING_BYTES);
      this.shared = { queue: new SummaryQueue(memory), slots: new SharedSlots(memory) };
    }
    const { queue, slots } = this.shared;
    while (this.prng.chance(0.7)) {
      if (this.running === null) {
        const slot = slots.claim(0);
        if (slot < 0) break;
        const batch = Buffer.from(slots.batchOf(slot));
        this.running = { slot, summary: summarizeBatch(batch, new RecordCursor()) };
      } else {
        slots.finish(this.running.slot, this.running.summary);
        this.running = null;
      }
    }
    return queue;
  }
}
