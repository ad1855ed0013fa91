/** The check of `--expect-keys` and `--expect-values` against a broker. */
import { expect, it, onTestFinished } from 'vitest';
import { Client } from '../../../src/client/client.ts';
import type { TestBroker } from '../../../src/testing/index.ts';
import { RelationCheck } from '../../../src/testing/run/worker/relation-check.ts';
import { RawClient, startKafka } from '../../testing/audit/raw-clients.ts';

const ORDERS = [
  { key: 'a', value: '1' },
  { key: 'b', value: '2' },
];
const config = { 'cleanup.policy': 'compact', 'segment.ms': 1000, 'min.cleanable.dirty.ratio': 0 };

/** Starts a broker on which the worker's group has committed both orders. */
async function start(): Promise<TestBroker> {
  const kafka = await startKafka({ topics: { orders: {}, bills: { config } } });
  await kafka.produce('orders', ORDERS);
  await (await RawClient.open(kafka)).commit(2, 'worker');
  return kafka;
}

async function check(kafka: TestBroker, field: 'key' | 'value') {
  const client = new Client(kafka);
  onTestFinished(() => client.close());
  const relation = new RelationCheck(
    client,
    { field, input: 'orders', outputs: ['bills'] },
    new Set(['worker']),
  );
  await relation.update();
  return { losses: relation.losses(), gaps: relation.gaps(), unfinished: relation.unfinished() };
}

it("judges by the worker's group, not by an observer that lags", async () => {
  const kafka = await start();
  await (await RawClient.open(kafka)).commit(0, 'observer');
  await kafka.produce('bills', ORDERS[0]!);
  expect(await check(kafka, 'key')).toMatchObject({
    losses: [{ group: 'worker', offsets: [{ first: 1, last: 1 }] }],
    gaps: [],
    unfinished: null,
  });
});

it.each([
  ['value', '3', 1],
  ['key', null, 1],
  ['key', '3', 0],
] as const)(
  'reports no lost %s after compaction has replaced an output with %j',
  async (field, value, gapCount) => {
    const kafka = await start();
    await kafka.produce('bills', [...ORDERS, { key: 'b', value }]);
    // The rounds roll the segment, compact it, and remove its tombstone.
    for (const key of ['x', 'y', 'z']) {
      await kafka.time.advance('25h');
      await kafka.produce('bills', { key, value: key });
    }
    const gap = `--expect-${field}s skipped orders, because output records were deleted or compacted`;
    expect(await check(kafka, field)).toEqual({
      losses: [],
      gaps: Array(gapCount).fill(gap),
      unfinished: null,
    });
  },
);
