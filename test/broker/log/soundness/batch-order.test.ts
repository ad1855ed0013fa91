import { expect, it } from 'vitest';
import { BatchOrder } from '../../../../src/broker/log/scan/batch-order.ts';
import { ONLY_BYTES } from '../../../../src/broker/log/scan/hole.ts';
import { batchOf } from '../store.ts';

it.each([
  [4, 4, false],
  [3, 4, true],
  [3, -1, false],
  [-1, 4, false],
])('a batch of epoch %i contradicts the cached epoch %i: %s', (epoch, cached, isWrong) => {
  const order = new BatchOrder({
    baseOffset: 0,
    sizeBytes: 1000,
    endOffset: Infinity,
    epochAt: () => cached,
    doubtsEpochs: false,
    evidence: ONLY_BYTES,
  });
  order.accept(batchOf(['a'], { baseOffset: 0, partitionLeaderEpoch: epoch }), 0);
  order.accept(batchOf(['b'], { baseOffset: 1, partitionLeaderEpoch: cached }), 0);
  expect(order).toMatchObject({ hasWrongEpochs: isWrong, hasGaps: false, nextOffset: 2 });
});
