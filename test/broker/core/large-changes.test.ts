/** The work of a change to many topics grows with their number, not with its square. The tests count reads of a field. */
import { expect, it } from 'vitest';
import {
  finishDelta,
  newMetadataDelta,
  noteDeletedTopic,
} from '../../../src/broker/core/metadata/delta.ts';
import { addPartitions } from '../../../src/broker/core/transaction/add-partitions.ts';
import { TransactionStatus } from '../../../src/broker/core/transaction/transaction-hard.ts';

const NAMES = Array.from({ length: 500 }, (_, i) => `t${i}`);

function counted<Item extends object>(items: Item[]) {
  const reads = { count: 0 };
  const get = (target: Item, key: string | symbol) => {
    reads.count++;
    return Reflect.get(target, key);
  };
  return { reads, items: items.map((it) => new Proxy(it, { get })) };
}

it('deleting topics reads each changed partition of the delta once', () => {
  const { reads, items } = counted(NAMES.map((topicId) => ({ topicId, partitionIndex: 0 })));
  const delta = { ...newMetadataDelta(), changedPartitions: items };
  for (const name of NAMES.slice(1))
    noteDeletedTopic(delta, { topicId: name, name, partitionCount: 1 });
  expect(reads.count).toBeLessThanOrEqual(NAMES.length);
  finishDelta(delta);
  expect(reads.count).toBe(NAMES.length);
  expect(delta.changedPartitions).toEqual([{ topicId: 't0', partitionIndex: 0 }]);
});

it.each([false, true])(
  'AddPartitionsToTxn reads each topic of the transaction a few times (verifyOnly: %s)',
  (isVerifyOnly) => {
    const topics = NAMES.map((topic) => ({ topic, partitions: [0] }));
    const { reads, items } = counted(topics);
    const producer = { producerId: 1, producerEpoch: 0 };
    const metadata = { ...producer, status: TransactionStatus.ONGOING, topics: items };
    const decision = { hard: { metadataById: new Map([['x', metadata]]) }, out: { replies: [] } };
    addPartitions(
      decision as never,
      { ...producer, transactionalId: 'x', topics, isVerifyOnly } as never,
    );
    const results = NAMES.map((name) => ({ name, partitions: [{ errorCode: 0 }] }));
    expect(decision.out.replies).toMatchObject([{ response: { topics: results } }]);
    expect(reads.count).toBeLessThan(5 * NAMES.length);
  },
);
