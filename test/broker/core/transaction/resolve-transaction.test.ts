import { expect, it } from 'vitest';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import {
  decodeReceipts,
  encodeReceipts,
  type MarkerReceipt,
  MarkerReceipts,
} from '../../../../src/broker/core/transaction/marker-receipts.ts';
import {
  type CoordinatedTransaction,
  type OpenTransaction,
  type Resolution,
  resolveTransaction,
} from '../../../../src/broker/core/transaction/resolve-transaction.ts';
import { TransactionStatus } from '../../../../src/broker/core/transaction/transaction-hard.ts';

const RANGE = { firstOffset: 10, lastOffset: 12, leaderEpoch: 3 };
const OPEN: OpenTransaction = { producerEpoch: 5, previous: null, currentLeaderEpoch: 5, ...RANGE };
const COMMITTED: MarkerReceipt = {
  producerId: 1,
  topicId: ZERO_UUID,
  partitionIndex: 0,
  isCommit: true,
  ...RANGE,
};
const EARLIER = { ...COMMITTED, firstOffset: 7, lastOffset: 8 };

type Status = keyof typeof TransactionStatus;

function state(status: Status, more: Partial<CoordinatedTransaction> = {}): CoordinatedTransaction {
  const usual = { producerEpoch: 5, hasPartition: true, bumpsEpoch: false, updatedAtMs: 100 };
  return { transactionalId: 'tx', status: TransactionStatus[status], ...usual, ...more };
}

it.each<[Status, Partial<CoordinatedTransaction>, Resolution]>([
  ['ONGOING', {}, 'continue'],
  ['ONGOING', { hasPartition: false }, 'abortInDoubt'],
  ['ONGOING', { producerEpoch: 6 }, 'abortInDoubt'],
  ['ONGOING', { producerEpoch: 4 }, 'abortInDoubt'],
  ['PREPARE_COMMIT', {}, 'awaitCommit'],
  ['PREPARE_COMMIT', { hasPartition: false }, 'abortInDoubt'],
  ['PREPARE_COMMIT', { producerEpoch: 6, bumpsEpoch: true }, 'awaitCommit'],
  ['PREPARE_COMMIT', { producerEpoch: 6, bumpsEpoch: null }, 'awaitCommit'],
  ['PREPARE_COMMIT', { bumpsEpoch: null }, 'awaitCommit'],
  ['PREPARE_COMMIT', { bumpsEpoch: true }, 'abortInDoubt'],
  ['PREPARE_COMMIT', { producerEpoch: 6 }, 'abortInDoubt'],
  ['PREPARE_COMMIT', { producerEpoch: 7, bumpsEpoch: true }, 'abortInDoubt'],
  ['PREPARE_ABORT', {}, 'awaitAbort'],
  ['PREPARE_ABORT', { producerEpoch: 6 }, 'awaitAbort'],
  ['PREPARE_ABORT', { bumpsEpoch: true }, 'abortInDoubt'],
  ['PREPARE_ABORT', { producerEpoch: 7 }, 'abortInDoubt'],
  ['PREPARE_EPOCH_FENCE', {}, 'awaitAbort'],
  ['COMPLETE_COMMIT', {}, 'abortInDoubt'],
  ['COMPLETE_COMMIT', { producerEpoch: 6, bumpsEpoch: true, hasPartition: false }, 'abortInDoubt'],
  ['COMPLETE_COMMIT', { producerEpoch: 6, bumpsEpoch: true }, 'commitUnconfirmed'],
  ['COMPLETE_COMMIT', { producerEpoch: 7, bumpsEpoch: true }, 'abortInDoubt'],
  ['COMPLETE_COMMIT', { producerEpoch: 6, bumpsEpoch: null }, 'abortInDoubt'],
  ['COMPLETE_ABORT', {}, 'abortInDoubt'],
  ['EMPTY', { producerEpoch: 6 }, 'abortInDoubt'],
  ['DEAD', {}, 'abortInDoubt'],
])('a transaction of epoch 5 without its receipt, and %s %o: %s', (status, more, resolution) => {
  for (const receipt of [null, EARLIER])
    expect(resolveTransaction(OPEN, { latest: state(status, more), receipt })).toBe(resolution);
});

it.each<[string, Partial<MarkerReceipt>, Resolution]>([
  ['its commit', {}, 'commit'],
  ['its abort', { isCommit: false }, 'abort'],
  ['its commit with more records', { lastOffset: 14 }, 'commitPartial'],
  ['its abort with more records', { lastOffset: 14, isCommit: false }, 'abort'],
  ['a later transaction', { firstOffset: 14, lastOffset: 14 }, 'abortInDoubt'],
  ['the same offsets under a later leader', { leaderEpoch: 4 }, 'abortInDoubt'],
  ['the same offsets under an earlier leader', { leaderEpoch: 2 }, 'continue'],
  ['lower offsets under a later leader', { ...EARLIER, leaderEpoch: 4 }, 'abortInDoubt'],
  ['lower offsets before a metadata rollback', { ...EARLIER, leaderEpoch: 5 }, 'continue'],
  ['only its first records', { lastOffset: 10 }, 'continue'],
])('a transaction in an ongoing epoch, and the receipt of %s', (_, more, resolution) => {
  const facts = { latest: state('ONGOING'), receipt: { ...COMMITTED, ...more } };
  expect(resolveTransaction(OPEN, facts)).toBe(resolution);
});

it('a receipt decides for an unknown producer, unless the leader epoch of the records is unknown', () => {
  const facts = { latest: null, receipt: COMMITTED };
  expect(resolveTransaction(OPEN, facts)).toBe('commit');
  expect(resolveTransaction({ ...OPEN, leaderEpoch: -1 }, facts)).toBe('abortInDoubt');
});

it.each([
  [99, null, 'awaitCommit'],
  [100, null, 'abortInDoubt'],
  [100, EARLIER, 'awaitCommit'],
])(
  'a commit that was prepared at 100, and a marker from %i (%#)',
  (endedAtMs, receipt, resolution) => {
    const open = { ...OPEN, previous: { firstOffset: 7, endedAtMs } };
    expect(resolveTransaction(open, { latest: state('PREPARE_COMMIT'), receipt })).toBe(resolution);
  },
);

it('truncated receipts decode as none', () => {
  const bytes = encodeReceipts([COMMITTED, EARLIER]);
  expect(decodeReceipts(bytes)).toEqual([COMMITTED, EARLIER]);
  for (let end = 0; end < bytes.length; end++)
    expect(decodeReceipts(bytes.subarray(0, end))).toEqual([]);
});

it('a shard forgets its oldest receipts', () => {
  const receipts = new MarkerReceipts();
  for (let producerId = 0; producerId < 10_000; producerId++)
    receipts.add('tx', [{ ...COMMITTED, producerId }]);
  expect(receipts.find(COMMITTED, 'tx')).toBeUndefined();
  expect(receipts.find({ ...COMMITTED, producerId: 5000 }, 'tx')).toBeDefined();
});

it("one busy id does not displace another's last completion, but its expiry removes it", () => {
  const receipts = new MarkerReceipts();
  receipts.add('quiet', [COMMITTED]);
  receipts.add('quiet', []);
  for (let producerId = 100; producerId < 20_000; producerId++)
    receipts.add('busy', [{ ...COMMITTED, producerId }]);
  expect(receipts.find(COMMITTED, 'quiet')).toBe(COMMITTED);
  for (const other of [{ producerId: 99 }, { partitionIndex: 99 }, { topicId: 'other' }])
    expect(receipts.find({ ...COMMITTED, ...other }, 'quiet')).toBeUndefined();
  receipts.forget('quiet', COMMITTED.producerId);
  expect(receipts.find(COMMITTED, 'quiet')).toBeUndefined();
});

it.each([
  [99, COMMITTED],
  [100, undefined],
])('a shard bounds the last completions: %i later ids with 100 receipts each', (ids, found) => {
  const receipts = new MarkerReceipts();
  const complete = (id: string, producerId: number): void =>
    receipts.add(
      id,
      Array.from({ length: 100 }, (_, i) => ({ ...COMMITTED, producerId, partitionIndex: i })),
    );
  complete('expired', 98);
  complete('repeated', 99);
  receipts.add('quiet', [COMMITTED]);
  receipts.forget('expired', 98);
  for (let i = 1; i < ids; i++) complete(`id-${i}`, 100 + i);
  for (let i = 0; i < 100; i++) complete('repeated', 1000 + i);
  expect(receipts.find(COMMITTED, 'quiet')).toBe(found);
});
