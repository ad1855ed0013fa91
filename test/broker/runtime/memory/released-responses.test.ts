import { expect, it } from 'vitest';
import { MemoryPressure, memoryLimits } from '../../../../src/broker/connections/memory-limits.ts';
import { KafkaConfig } from '../../../../src/broker/core/config/kafka-config.ts';
import { MemoryBudget } from '../../../../src/broker/runtime/memory/memory-budget.ts';
import { nodeProperties } from '../../../../src/start/node-properties.ts';

it("a sent response frees its buffer, and wakes the broker if that ends the memory's exhaustion", () => {
  const sizeBytes = 64 * 1024;
  const limits = memoryLimits(new KafkaConfig(nodeProperties({ memory: true })));
  let wakeCount = 0;
  const budget = new MemoryBudget({ ...limits, responseBytes: 2 * sizeBytes }, () => wakeCount++);
  const receiver = { writtenBytes: 0, isController: false, evict() {} };
  const responses = [Buffer.alloc(sizeBytes), Buffer.alloc(sizeBytes)];
  for (const bytes of responses) budget.holdResponse(receiver, [bytes]);
  expect(budget.pressure()).toBe(MemoryPressure.exhausted);
  for (const bytes of responses) {
    expect(budget.holds(bytes.buffer)).toBe(true);
    budget.releaseResponse(receiver, [bytes]);
    expect([budget.holds(bytes.buffer), wakeCount]).toEqual([false, 1]);
  }
});
