import { expect, it } from 'vitest';
import { NeededReceipts } from '../../../../src/broker/core/transaction/needed-receipts.ts';
import {
  type TransactionMetadata,
  TransactionStatus,
} from '../../../../src/broker/core/transaction/transaction-hard.ts';
import { encodeTransactionRecord } from '../../../../src/broker/core/transaction/transaction-record-codec.ts';

type Entry = (Partial<TransactionMetadata> & { id?: string; partitions?: number[] }) | null;

const RECEIPT = {
  producerId: 7,
  topicId: 'c-_pKRjdRi-fTKtZNcl2iA',
  firstOffset: 0,
  lastOffset: 0,
  leaderEpoch: 0,
  isCommit: true,
};

const METADATA: TransactionMetadata = {
  producerId: 7,
  previousProducerId: 7,
  nextProducerId: -1,
  producerEpoch: 0,
  transactionTimeoutMs: 1000,
  status: TransactionStatus.COMPLETE_COMMIT,
  topics: [],
  lastUpdateTimestampMs: 0,
  startTimestampMs: 0,
  clientTransactionVersion: 0,
};

function logOf(entries: Entry[]): NeededReceipts {
  const needed = new NeededReceipts();
  for (const [offset, entry] of entries.entries()) {
    const record = {
      transactionalId: entry?.id ?? 'tx',
      value: entry && { ...METADATA, ...entry },
      receipts: (entry?.partitions ?? []).map((partitionIndex) => ({ ...RECEIPT, partitionIndex })),
    };
    const { key, value } = encodeTransactionRecord(record, 2);
    needed.add(offset, key, value);
  }
  return needed;
}

const first = { partitions: [0] };

it.each<[string, Entry[], number[]]>([
  ['the latest receipt of each partition', [first, { partitions: [0, 1] }, first, {}], [1, 2]],
  ['the receipts of each transactional id', [first, { ...first, id: 'other' }, {}], [0, 1]],
  ['a receipt of the previous epoch', [first, { producerEpoch: 1 }], [0]],
  ['no receipt of an earlier epoch', [first, { producerEpoch: 2 }], []],
  ['no receipt of an earlier producer id', [first, { producerId: 8 }], []],
  ['no receipt before a tombstone', [first, null, { partitions: [1] }], [2]],
  ['no receipt of transaction version 2', [{ ...first, clientTransactionVersion: 2 }, {}], []],
])('compaction keeps %s', (_, entries, offsets) => {
  expect([...logOf(entries).offsets()].sort()).toEqual(offsets);
});

it('a malformed record does not stop compaction', () => {
  const needed = logOf([first]);
  needed.add(1, Buffer.from([0, 0, 0, 9]), Buffer.from([0]));
  expect([...needed.offsets()]).toEqual([0]);
});

it('compaction keeps the records of only the latest 5,000 receipts', () => {
  const entries = Array.from({ length: 3000 }, (_, i) => ({ partitions: [2 * i, 2 * i + 1] }));
  const offsets = [...logOf(entries).offsets()];
  expect([offsets.length, Math.min(...offsets)]).toEqual([2500, 500]);
});

it("compaction keeps each id's last completion, however many receipts follow it", () => {
  const entries = Array.from({ length: 6000 }, (_, i) => ({ id: 'busy', partitions: [i] }));
  const offsets = logOf([first, { partitions: [1] }, {}, ...entries]).offsets();
  expect([offsets.has(0), offsets.has(1)]).toEqual([false, true]);
});
