import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import {
  newSlotMemory,
  SharedSlots,
  SLOT_COUNT,
} from '../../../../src/broker/runtime/summaries/shared-slots.ts';
import { SummaryQueue } from '../../../../src/broker/runtime/summaries/summary-queue.ts';
import { setCrc } from '../../../../src/protocol/records/record-batch.ts';
import { byTier } from '../../../support/tier.ts';

/** The queue reads only a batch's CRC, so a batch here is its id, repeated. */
function batchOf(id: number, sizeBytes = 64, crc = id): Buffer {
  const batch = Buffer.from(new Int32Array(sizeBytes / 4).fill(id).buffer);
  setCrc(batch, 0, crc);
  return batch;
}

function summaryOf(batch: Buffer) {
  const id = batch.readInt32LE(0);
  return {
    decompressedBytes: id,
    keylessCount: id + 1,
    minTimestamp: id + 2,
    maxTimestamp: id + 3,
    offsetOfMaxTimestamp: id + 4,
  };
}

function open(sizeBytes: number) {
  const memory = newSlotMemory(sizeBytes);
  const slots = new SharedSlots(memory);
  const finish = (slot: number) => slots.finish(slot, summaryOf(slots.batchOf(slot)));
  return { queue: new SummaryQueue(memory), slots, finish };
}

it('gives the thread the newest batch, and none that the event loop has taken', () => {
  const { queue, slots, finish } = open(1024);
  for (const id of [1, 2]) queue.offer(batchOf(id), 0);
  finish(slots.claim(0));
  expect(queue.take(batchOf(1), 0)).toBeNull();
  expect(slots.claim(0)).toBe(-1);
  expect(queue.take(batchOf(2), 0)).toEqual(summaryOf(batchOf(2)));
});

it('frees the memory of batches that are never taken', () => {
  const { queue, slots } = open(64);
  queue.offer(batchOf(1), 0);
  queue.offer(batchOf(2), 1000);
  expect(slots.batchOf(slots.claim(0)).equals(batchOf(2))).toBe(true);
});

it('does not let a batch that is never taken keep a full ring from moving on', () => {
  const { queue, slots, finish } = open(8 * 64);
  queue.offer(batchOf(0), 0);
  for (let id = 1; id <= 20; id++) {
    queue.offer(batchOf(id), 0);
    finish(slots.claim(0));
    expect(queue.take(batchOf(id), 0)).toEqual(summaryOf(batchOf(id)));
  }
});

it('does not reuse the slot of a thread that is stuck, nor wait for it', () => {
  const { queue, slots } = open(2 * SLOT_COUNT * 64);
  queue.offer(batchOf(0), 0);
  const slot = slots.claim(0);
  expect(queue.take(batchOf(0), 1)).toBeNull();
  for (let id = 1; id <= SLOT_COUNT; id++) queue.offer(batchOf(id), 1000 * id);
  expect(slots.batchOf(slot).equals(batchOf(0))).toBe(true);
});

it("returns only a batch's own summary, in any interleaving and with colliding CRCs", () => {
  let hitCount = 0;
  for (let seed = 1; seed <= byTier(4, 100); seed++) {
    const prng = new Prng(seed);
    const { queue, slots, finish } = open(256 * (1 + prng.below(8)));
    const waiting: Buffer[] = [];
    let running: { slot: number; bytes: Buffer } | null = null;
    for (let step = 1; step <= 4000; step++) {
      if (prng.chance(0.25)) {
        const batch = batchOf(step, 64 * (1 + prng.below(5)), prng.below(8));
        queue.offer(batch, step * 10);
        if (prng.chance(0.95)) waiting.push(batch);
      } else if (prng.chance(0.4) && waiting.length > 0) {
        const batch = waiting.splice(prng.below(waiting.length), 1)[0]!;
        const summary = queue.take(batch, 0);
        if (summary === null) continue;
        expect(summary, `seed ${seed}`).toEqual(summaryOf(batch));
        hitCount++;
      } else if (running === null) {
        const slot = slots.claim(0);
        if (slot >= 0) running = { slot, bytes: Buffer.from(slots.batchOf(slot)) };
      } else {
        expect(slots.batchOf(running.slot).equals(running.bytes), `seed ${seed}`).toBe(true);
        finish(running.slot);
        running = null;
      }
    }
  }
  expect(hitCount).toBeGreaterThan(300);
});
