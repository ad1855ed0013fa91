/**
 * The memory that the event loop shares with the summary thread: copies of batches, and a slot for each.
 *
 * A slot goes from idle to queued (event loop), and from there either back to idle (event loop) or through running to
 * summarized or idle (thread). Both sides leave queued with a compare-and-swap, so only one of them gets the batch. The
 * event loop writes neither the fields nor the bytes of a queued or running slot.
 */
import type { BatchSummary } from '../../../protocol/records/batch-summary.ts';

const IDLE = 0;
const QUEUED = 1;
const RUNNING = 2;
const SUMMARIZED = 3;
/** A power of two, so that the count of queued batches may wrap around. */
export const SLOT_COUNT = 512;
/** The index of that count, after the states. */
const COUNTER = SLOT_COUNT;
/** The start and end of a slot's bytes, followed by its summary. */
const FIELD_COUNT = 7;

export type SlotMemory = Readonly<Record<'states' | 'fields' | 'bytes', SharedArrayBuffer>>;

export function newSlotMemory(sizeBytes: number): SlotMemory {
  return {
    states: new SharedArrayBuffer((SLOT_COUNT + 1) * Int32Array.BYTES_PER_ELEMENT),
    fields: new SharedArrayBuffer(SLOT_COUNT * FIELD_COUNT * Float64Array.BYTES_PER_ELEMENT),
    bytes: new SharedArrayBuffer(sizeBytes),
  };
}

export class SharedSlots {
  private readonly states: Int32Array;
  private readonly fields: Float64Array;
  private readonly bytes: Buffer;

  constructor(memory: SlotMemory) {
    this.states = new Int32Array(memory.states);
    this.fields = new Float64Array(memory.fields);
    this.bytes = Buffer.from(memory.bytes);
  }

  batchOf(slot: number): Buffer {
    const at = slot * FIELD_COUNT;
    return this.bytes.subarray(this.fields[at], this.fields[at + 1]);
  }

  // --- the event loop's side ---

  /** Copies the batch to `start`, and returns its slot. Slots are used in rotation. */
  queue(batch: Buffer, start: number): number {
    const { states, fields } = this;
    const slot = Atomics.load(states, COUNTER) & (SLOT_COUNT - 1);
    // `fill` calls memcpy, whereas V8 copies unaligned shared memory byte by byte.
    this.bytes.fill(batch, start, start + batch.length);
    fields[slot * FIELD_COUNT] = start;
    fields[slot * FIELD_COUNT + 1] = start + batch.length;
    Atomics.store(states, slot, QUEUED);
    Atomics.add(states, COUNTER, 1);
    Atomics.notify(states, COUNTER);
    return slot;
  }

  /** Keeps the thread from starting on the slot. Returns false if the thread is working on it. */
  withdraw(slot: number): boolean {
    return Atomics.compareExchange(this.states, slot, QUEUED, IDLE) !== RUNNING;
  }

  /** Withdraws the slot, and returns its summary if it has one. It blocks for up to `waitMs` if the slot is running. */
  collect(slot: number, waitMs: number): BatchSummary | null {
    const { states, fields } = this;
    if (!this.withdraw(slot)) Atomics.wait(states, slot, RUNNING, waitMs);
    if (Atomics.load(states, slot) !== SUMMARIZED) return null;
    const at = slot * FIELD_COUNT;
    return {
      decompressedBytes: fields[at + 2]!,
      keylessCount: fields[at + 3]!,
      minTimestamp: fields[at + 4]!,
      maxTimestamp: fields[at + 5]!,
      offsetOfMaxTimestamp: fields[at + 6]!,
    };
  }

  // --- the thread's side ---

  /**
   * Starts on the newest queued slot and returns it, or returns -1 if none is queued within `waitMs`. The event loop
   * needs the oldest batch next, so the two rarely want the same one.
   */
  claim(waitMs: number): number {
    const { states } = this;
    for (;;) {
      const count = Atomics.load(states, COUNTER);
      for (let age = 1; age <= SLOT_COUNT; age++) {
        const slot = (count - age) & (SLOT_COUNT - 1);
        if (states[slot] !== QUEUED) continue;
        if (Atomics.compareExchange(states, slot, QUEUED, RUNNING) === QUEUED) return slot;
      }
      if (Atomics.wait(states, COUNTER, count, waitMs) === 'timed-out') return -1;
    }
  }

  finish(slot: number, summary: BatchSummary | null): void {
    const { states, fields } = this;
    if (summary !== null) {
      const at = slot * FIELD_COUNT;
      fields[at + 2] = summary.decompressedBytes;
      fields[at + 3] = summary.keylessCount;
      fields[at + 4] = summary.minTimestamp;
      fields[at + 5] = summary.maxTimestamp;
      fields[at + 6] = summary.offsetOfMaxTimestamp;
    }
    Atomics.store(states, slot, summary === null ? IDLE : SUMMARIZED);
    Atomics.notify(states, slot);
  }
}
