import { describe, expect, it } from 'vitest';
import { MemoryPressure } from '../../../../src/broker/connections/memory-limits.ts';
import { ResponseMemory } from '../../../../src/broker/runtime/memory/response-memory.ts';

const SIZE_BYTES = 64 * 1024;

function respond(memory: ResponseMemory, isController = false, sizeBytes = SIZE_BYTES) {
  const chunks = [Buffer.allocUnsafeSlow(sizeBytes)];
  const receiver = {
    writtenBytes: 0,
    isController,
    isEvicted: false,
    evict(): void {
      receiver.isEvicted = true;
      memory.release(receiver, chunks);
    },
  };
  memory.hold(receiver, chunks);
  return receiver;
}

describe('the memory for responses', () => {
  it('the pressure is high from a quarter of the limit', () => {
    const memory = new ResponseMemory(5 * SIZE_BYTES);
    const pressures = [1, 2, 3, 4, 5].map(() => respond(memory) && memory.pressure);
    const { none, high, exhausted } = MemoryPressure;
    expect(pressures).toEqual([none, high, high, high, exhausted]);
  });

  it('a buffer that several responses share is held, and counts once, until the last one is sent', () => {
    const memory = new ResponseMemory(8 * SIZE_BYTES);
    const records = Buffer.allocUnsafeSlow(SIZE_BYTES);
    const responses = [10, 20, 30].map((end) => ({
      receiver: { writtenBytes: 0, isController: false, evict() {} },
      chunks: [records.subarray(0, end)],
    }));
    for (const { receiver, chunks } of responses) memory.hold(receiver, chunks);
    for (const { receiver, chunks } of responses) {
      expect([memory.holds(records.buffer), memory.usedBytes]).toEqual([true, SIZE_BYTES]);
      memory.release(receiver, chunks);
    }
    expect([memory.holds(records.buffer), memory.usedBytes]).toEqual([false, 0]);
  });

  it('a response above the limit is contended only when another follows', () => {
    const memory = new ResponseMemory(4 * SIZE_BYTES);
    respond(memory, false, 10 * SIZE_BYTES);
    expect(memory.isContended).toBe(false);
    respond(memory);
    expect(memory.isContended).toBe(true);
  });

  it('the oldest stalled clients are closed until half is free, but no reader and no controller', () => {
    const memory = new ResponseMemory(8 * SIZE_BYTES);
    const receivers = Array.from({ length: 9 }, (_, i) => respond(memory, i === 0));
    const evicted = () => receivers.flatMap(({ isEvicted }, i) => (isEvicted ? [i] : []));
    for (let i = 0; i < 10; i++) {
      expect(evicted()).toEqual([]);
      if (i % 5 === 0) receivers[1]!.writtenBytes++;
      memory.evictStalled();
    }
    expect(evicted()).toEqual([2, 3, 4, 5, 6, 7]);
    expect(memory.isContended).toBe(false);
  });
});
