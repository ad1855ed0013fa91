import { expect, it } from 'vitest';
import { TransactionCore } from '../../../../src/broker/coordinators/transactions/transaction-shard.ts';
import type { MarkerReceipt } from '../../../../src/broker/core/transaction/marker-receipts.ts';
import {
  type TransactionMetadata,
  type TransactionRecord,
  TransactionStatus,
} from '../../../../src/broker/core/transaction/transaction-hard.ts';
import { decodeTransactionRecord } from '../../../../src/broker/core/transaction/transaction-record-codec.ts';
import type { TransactionConfig } from '../../../../src/broker/core/transaction/transaction-state.ts';

const { ONGOING, PREPARE_ABORT, PREPARE_COMMIT, COMPLETE_COMMIT } = TransactionStatus;

const receiptOf = (partitionIndex: number): MarkerReceipt => ({
  producerId: 7,
  topicId: 'c-_pKRjdRi-fTKtZNcl2iA',
  partitionIndex,
  firstOffset: 0,
  lastOffset: 0,
  leaderEpoch: 0,
  isCommit: true,
});

const recordOf = (changes: Partial<TransactionMetadata>): TransactionRecord => ({
  transactionalId: 'tx',
  value: {
    producerId: 7,
    previousProducerId: 7,
    nextProducerId: -1,
    producerEpoch: 0,
    transactionTimeoutMs: 1000,
    status: ONGOING,
    topics: [],
    lastUpdateTimestampMs: 0,
    startTimestampMs: 0,
    clientTransactionVersion: 0,
    ...changes,
  },
});

/** Returns a coordinator that has completed one transaction in each of these partitions. */
function coordinatorAfter(partitions: number[], batchBytesMax = Infinity): TransactionCore {
  const config = { transactionVersion: 2 } as TransactionConfig;
  const core = new TransactionCore(
    () => config,
    [],
    () => batchBytesMax,
  );
  for (const it of partitions)
    core.replay({ ...recordOf({ status: COMPLETE_COMMIT }), receipts: [receiptOf(it)] });
  return core;
}

function storedPartitions(core: TransactionCore, record: TransactionRecord): number[] {
  const { key, value } = core.encode(record);
  return (decodeTransactionRecord(key, value)!.receipts ?? []).map((it) => it.partitionIndex);
}

const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index);

it('a record repeats the latest 100 receipts, in an order that survives a reload', () => {
  const { key, value } = coordinatorAfter([...upTo(150), 3]).encode(recordOf({}));
  const reloaded = coordinatorAfter([]);
  reloaded.load(key, value);
  const completion = { ...recordOf({ status: COMPLETE_COMMIT }), receipts: [receiptOf(200)] };
  expect(storedPartitions(reloaded, completion)).toEqual([
    200,
    3,
    ...upTo(150).slice(52).reverse(),
  ]);
});

it('under transaction version 2, only an abort repeats receipts', () => {
  const stored = [ONGOING, PREPARE_COMMIT, COMPLETE_COMMIT, PREPARE_ABORT].map((status) =>
    storedPartitions(coordinatorAfter([0]), recordOf({ status, clientTransactionVersion: 2 })),
  );
  expect(stored).toEqual([[], [], [], [0]]);
});

it('repeated receipts do not make a record too large for the log', () => {
  const record = recordOf({ topics: [{ topic: 't', partitions: upTo(400) }] });
  expect(coordinatorAfter(upTo(100), 2000).encode(record).value!.length).toBeLessThan(2000);
});
