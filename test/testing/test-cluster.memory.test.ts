/** The memory of a test cluster. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { startTestCluster } from '../../src/testing/index.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;
const MEGABYTE_BYTES = 1e6;

it('releases its data at shutdown even if the test keeps a reference', async () => {
  const heldBytes = (): number => {
    collectGarbage();
    return process.memoryUsage().arrayBuffers;
  };
  const before = heldBytes();
  const cluster = await startTestCluster({ brokers: 1 });
  const value = 'x'.repeat(0.9 * MEGABYTE_BYTES);
  for (let i = 0; i < 64; i++) await cluster.produce('orders', { value });
  expect(heldBytes()).toBeGreaterThan(before + 32 * MEGABYTE_BYTES);
  await cluster.stop();
  await expect.poll(heldBytes).toBeLessThan(before + 8 * MEGABYTE_BYTES);
  const stopped = 'the cluster has stopped';
  await expect(cluster.snapshot()).rejects.toThrow(stopped);
  await expect(cluster.brokers[0]!.restart()).rejects.toThrow(stopped);
  await expect(cluster.time.advance('1d')).rejects.toThrow(stopped);
  expect(() => cluster.partition([1])).toThrow(stopped);
  await expect(cluster.records('orders')).rejects.toThrow(stopped);
  expect(() => cluster.faults.add({ delayMs: 1 })).toThrow(stopped);
});
