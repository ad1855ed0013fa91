/** Malformed receipts decode as none, so a broker that starts on a released directory does not show that it can read them. */
import { expect, it } from 'vitest';
import { decodeTransactionRecord } from '../../../../src/broker/core/transaction/transaction-record-codec.ts';
import { decodeBatches } from '../../../../src/protocol/records/decode-batch.ts';
import { archivedFiles } from '../../log/golden.ts';

it.each(['4edff11', '652c000', 'c30f6d4', 'c2acb79', '6defb8e'])(
  'the marker receipts that %s stored describe the transactions in its partition',
  (commit) => {
    const files = archivedFiles(`odradek-${commit}-after-kill.tar.gz`, 'data/');
    const batchesOf = (name: string) => decodeBatches(files.get(`${name}/${'0'.repeat(20)}.log`)!);
    const topicId = /topic_id: (\S+)/.exec(String(files.get('txn-0/partition.metadata')))![1];
    const receipts = batchesOf('__transaction_state-20')
      .flatMap(({ records }) => records)
      .flatMap(({ key, value }) => decodeTransactionRecord(key!, value)?.receipts ?? []);
    // Each range ends before one of the seven markers in txn-0.
    const ranges = [
      [0, 4, true],
      [6, 10, false],
      [12, 16, true],
      [18, 22, false],
      [24, 28, true],
      [30, 34, false],
      [36, 36, false],
    ];
    const common = { producerId: 8, topicId, partitionIndex: 0, leaderEpoch: 0 };
    expect(receipts.filter((it) => it.topicId === topicId)).toEqual(
      ranges.map(([firstOffset, lastOffset, isCommit]) => ({
        ...common,
        firstOffset,
        lastOffset,
        isCommit,
      })),
    );
  },
);
