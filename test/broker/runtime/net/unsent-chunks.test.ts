import { describe, expect, it } from 'vitest';
import { UnsentChunks } from '../../../../src/broker/runtime/net/unsent-chunks.ts';

describe('tracking of unsent chunks', () => {
  it('unsent chunk tracking counts chunks per buffer until the last one is sent', () => {
    const counts = new Map<ArrayBufferLike, number>();
    const memory = Buffer.allocUnsafeSlow(64 * 1024);
    const [a, b] = [new UnsentChunks(counts), new UnsentChunks(counts)];
    const firstLeft = a.add([memory.subarray(0, 10), memory.subarray(10, 20)])!;
    const secondLeft = b.add([Buffer.allocUnsafeSlow(8), memory.subarray(20, 30)])!;
    firstLeft();
    expect(counts.get(memory.buffer)).toBe(1);
    secondLeft();
    expect(counts.size).toBe(0);
  });

  it('unsent chunk tracking releases all buffers when the socket closes, and ignores later callbacks', () => {
    const counts = new Map<ArrayBufferLike, number>();
    const leaving = new UnsentChunks(counts);
    const onLeft = leaving.add([Buffer.allocUnsafeSlow(64 * 1024)])!;
    leaving.add([Buffer.allocUnsafeSlow(64 * 1024)]);
    leaving.clear();
    expect(counts.size).toBe(0);
    onLeft();
    expect(counts.size).toBe(0);
  });

  it('unsent chunk tracking needs no callback for small responses', () => {
    const leaving = new UnsentChunks(new Map());
    expect(leaving.add([Buffer.allocUnsafeSlow(100)])).toBe(undefined);
  });
});
