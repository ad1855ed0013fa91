import { describe, expect, it } from 'vitest';
import { UnsentChunks } from '../../../../src/broker/runtime/net/unsent-chunks.ts';
import { listenerContext } from './listener-context.ts';

const receiver = () => ({ writtenBytes: 0, isController: false, evict: () => {} });

describe('tracking of unsent chunks', () => {
  it('a large buffer counts once and in full until its last chunk is sent', () => {
    const { budget } = listenerContext({});
    const memory = Buffer.allocUnsafeSlow(64 * 1024);
    const [a, b] = [new UnsentChunks(budget, receiver()), new UnsentChunks(budget, receiver())];
    const firstLeft = a.add([memory.subarray(0, 10), memory.subarray(10, 20)]);
    const secondLeft = b.add([Buffer.allocUnsafeSlow(8), memory.subarray(20, 30)]);
    expect(budget.usage.responseBytes).toBe(memory.length + 8);
    firstLeft();
    expect(budget.holds(memory.buffer)).toBe(true);
    secondLeft();
    expect([budget.holds(memory.buffer), budget.usage.responseBytes]).toEqual([false, 0]);
  });

  it('all buffers are released when the socket closes, and later callbacks are ignored', () => {
    const { budget } = listenerContext({});
    const leaving = new UnsentChunks(budget, receiver());
    const onLeft = leaving.add([Buffer.allocUnsafeSlow(64 * 1024)]);
    leaving.add([Buffer.allocUnsafeSlow(64 * 1024)]);
    leaving.clear();
    expect(budget.usage.responseBytes).toBe(0);
    onLeft();
    expect(budget.usage.responseBytes).toBe(0);
  });
});
