import { expect, it, vi } from 'vitest';
import { MetadataReader } from '../../../src/broker/tiering/metadata-reader.ts';
import { TieredBench } from './tiered-bench.ts';

it('startup fails for a missing segment only once it has read every event that could have deleted it', () => {
  const { sim, store } = new TieredBench().fill([[...'abc']]).untilTiered();
  sim.stop();
  for (const key of store.keysWith('.rsm-manifest')) store.objects.delete(key);
  using isCaughtUp = vi.spyOn(MetadataReader.prototype, 'isCaughtUp').mockReturnValue(false);
  sim.revive();
  sim.runFor(3000);
  isCaughtUp.mockRestore();
  expect(() => sim.runFor(3000)).toThrow('cannot be read');
});
