/** A leader whose local log ends before the remote tier continues after the tier. */
import { describe, expect, it } from 'vitest';
import type { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { batchOf, produce } from '../../simulator/topics.ts';
import {
  endTransaction,
  initProducer,
  produceInTransaction,
  readCommitted,
  TRANSACTION_PROPERTIES,
} from '../../simulator/transactions.ts';
import { removePartition, SEGMENTS, TieredBench } from './tiered-bench.ts';

const tiered = (): TieredBench => new TieredBench().fill(SEGMENTS).untilTiered();
const produceOne = ({ sim }: TieredBench) => produce(sim, sim.connect(), 't', 0, batchOf(['new']));

/** Restarts without the partition's directory, or with the one from a backup. */
function loseDirectory({ sim }: TieredBench, backup?: MemoryDisk): void {
  sim.stop();
  removePartition(sim.disk);
  for (const { name } of backup?.list('/data/t-0') ?? []) {
    sim.disk.makeDirectory('/data/t-0');
    sim.disk.writeFileAtomic(`/data/t-0/${name}`, backup!.readFile(`/data/t-0/${name}`)!, true);
  }
  sim.revive();
  sim.runFor(100);
}

describe('a tiered partition that has lost its only directory', () => {
  it('continues after the remote records, and reports the loss for a day', () => {
    const bench = tiered();
    loseDirectory(bench);
    expect(produceOne(bench).baseOffset).toBe(5);
    expect(bench.findings('recordsMissing')).toEqual([
      expect.stringMatching(/t-0.* continues at offset 5/),
    ]);
    bench
      .fill([[]])
      .untilTiered()
      .sim.clock.advance(24 * 3_600_000);
    bench.sim.runFor(500);
    expect(bench.findings('recordsMissing')).toEqual([]);
    bench.sim.restart('process');
    expect(bench.values()).toEqual([...'abcde', 'new', 'last']);
    expect(bench.findings('recordsMissing')).toEqual([]);
  });

  it('continues after the remote records if an older directory is put back', () => {
    const bench = new TieredBench();
    bench.append('old');
    const backup = bench.backUp();
    loseDirectory(bench.fill(SEGMENTS).untilTiered(), backup);
    produceOne(bench);
    expect(bench.values()).toEqual(['old', ...'abcde', 'new']);
  });

  it('serves nothing while the store is down, and says so', () => {
    const bench = tiered();
    bench.store.failureProbability = 1;
    loseDirectory(bench);
    bench.sim.runFor(11_000);
    for (const { errorCode } of [produceOne(bench), bench.fetch(3)])
      expect(errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(bench.findings('recordsMissing')).toEqual([
      expect.stringContaining('does not serve it'),
    ]);
    bench.store.failureProbability = 0;
    bench.sim.runFor(1000);
    expect(produceOne(bench).baseOffset).toBe(5);
    expect(bench.findings('recordsMissing')).toEqual([expect.stringContaining('continues')]);
  });

  it('continues without the objects of its last segment if odradek.tier.verify is false', () => {
    const bench = new TieredBench({}, { 'odradek.tier.verify': 'false' })
      .fill(SEGMENTS)
      .untilTiered();
    bench.store.objects.delete(bench.store.keysWith('.rsm-manifest').at(-1)!);
    loseDirectory(bench);
    expect(produceOne(bench)).toMatchObject({ baseOffset: 5, logStartOffset: 0 });
  });

  it.each([2, 5])('reuses none of the %i offsets that were deleted from the tier', (offset) => {
    const bench = tiered();
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset }] }];
    bench.sim.requestOnce('DeleteRecords', 2, { topics, timeoutMs: 1000 });
    bench.sim.runFor(1000);
    loseDirectory(bench);
    expect(produceOne(bench)).toMatchObject({ baseOffset: 5, logStartOffset: offset });
  });

  it('aborts a transaction whose marker was lost, so that consumers get past it', () => {
    const bench = new TieredBench({}, TRANSACTION_PROPERTIES);
    const { sim } = bench;
    const connection = sim.connect();
    const producer = initProducer(sim, connection, 'x');
    produceInTransaction(sim, connection, producer, 't', 0, ['aborted']);
    bench.fill([['a']]);
    endTransaction(sim, connection, producer, false);
    loseDirectory(bench.untilTiered());
    produceOne(bench);
    expect(readCommitted(sim, sim.connect(), 't', 0)).toEqual(['a', 'new']);
    expect(bench.findings('recordsMissing')[0]).toMatch(
      /1 transaction\(s\) .*: producer \d+ at offsets \d+ to \d+\.$/,
    );
  });
});
