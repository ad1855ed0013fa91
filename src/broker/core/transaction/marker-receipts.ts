/**
 * A partition leader returns a receipt for each transaction marker, which names the records that the marker has decided. The
 * coordinator stores the receipts in a tagged field of the CompleteCommit or CompleteAbort record, which Apache Kafka skips.
 *
 * Nothing else identifies a transaction whose marker is lost: the coordinator's state describes only the latest one, and below
 * transaction version 2, consecutive transactions share a producer epoch.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../protocol/wire-writer.ts';

export type ProducerPartition = {
  readonly producerId: number;
  readonly topicId: Uuid;
  readonly partitionIndex: number;
};

/** The position of a transaction's records in one partition. */
export type TransactionRange = {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** The leader epoch of `lastOffset`, or -1 if it is unknown. A later epoch can assign lost offsets again. */
  readonly leaderEpoch: number;
};

/** If the marker has found no open transaction, the range is the marker itself. */
export type MarkerReceipt = ProducerPartition & TransactionRange & { readonly isCommit: boolean };

export const RECEIPT_BYTES = 49;
/** A shard remembers at least this many receipts, and at most twice as many. */
const GENERATION_SIZE = 5000;

/** The latest receipt of each producer and partition. A missing receipt proves nothing. */
export class MarkerReceipts {
  private newer: Map<string, MarkerReceipt> = new Map();
  private older: Map<string, MarkerReceipt> | null = null;

  add(receipt: MarkerReceipt): void {
    this.newer.set(receiptKey(receipt), receipt);
    if (this.newer.size < GENERATION_SIZE) return;
    this.older = this.newer;
    this.newer = new Map();
  }

  find(subject: ProducerPartition): MarkerReceipt | undefined {
    const key = receiptKey(subject);
    return this.newer.get(key) ?? this.older?.get(key);
  }
}

function receiptKey({ producerId, topicId, partitionIndex }: ProducerPartition): string {
  return `${producerId} ${topicId} ${partitionIndex}`;
}

export function encodeReceipts(receipts: readonly MarkerReceipt[]): Buffer {
  const w = new WireWriter(4 + receipts.length * RECEIPT_BYTES);
  w.arrayCount(receipts.length);
  for (const receipt of receipts) {
    w.int64(receipt.producerId);
    w.uuid(receipt.topicId);
    w.int32(receipt.partitionIndex);
    w.int64(receipt.firstOffset);
    w.int64(receipt.lastOffset);
    w.int32(receipt.leaderEpoch);
    w.bool(receipt.isCommit);
  }
  return w.toBuffer();
}

/** Returns no receipts for malformed bytes, and ignores what follows the receipts. */
export function decodeReceipts(bytes: Buffer | undefined): MarkerReceipt[] {
  if (bytes === undefined || bytes.length < 4) return [];
  const r = new WireReader(bytes);
  const count = r.int32();
  if (count * RECEIPT_BYTES > r.remaining) return [];
  const receipts: MarkerReceipt[] = [];
  while (receipts.length < count) {
    receipts.push({
      producerId: r.int64(),
      topicId: r.uuid(),
      partitionIndex: r.int32(),
      firstOffset: r.int64(),
      lastOffset: r.int64(),
      leaderEpoch: r.int32(),
      isCommit: r.bool(),
    });
  }
  return receipts;
}
