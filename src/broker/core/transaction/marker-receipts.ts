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

/** Stands for a receipt that may have been displaced. It precedes every record, so it decides no transaction. */
export const DISPLACED = {
  firstOffset: -1,
  lastOffset: -1,
  leaderEpoch: -1,
  isCommit: false,
} as const;

export const RECEIPT_BYTES = 49;
/** A shard remembers at least this many recent receipts, and at most twice as many. */
export const GENERATION_SIZE = 5000;
/** A shard also keeps each id's last completion, and drops the oldest one once the newer ones have this many receipts. */
const LAST_RECEIPTS_MAX = 10_000;

/** Receipts by producer id and partition. */
type Generation = Map<number, Map<string, MarkerReceipt>>;

/** The latest receipt of each producer and partition. A missing receipt proves nothing. */
export class MarkerReceipts {
  /** The `TransactionMetadata` of the CompleteCommit records that have no receipts, such as Apache Kafka's. */
  readonly unconfirmed: WeakSet<object> = new WeakSet();
  /** The receipts of each transactional id's last completion, oldest first. One busy id does not displace them. */
  private readonly lastById: Map<string, readonly MarkerReceipt[]> = new Map();
  private lastCount = 0;
  private newer: Generation = new Map();
  private older: Generation | null = null;
  private newerCount = 0;

  /** Whether the shard has had enough receipts to drop some, either from memory or by compaction. */
  get mayHaveDisplaced(): boolean {
    return this.older !== null;
  }

  /** Takes the receipts of one completion. */
  add(transactionalId: string, receipts: readonly MarkerReceipt[]): void {
    if (receipts.length === 0) return;
    for (const receipt of receipts) this.addToGeneration(receipt);
    this.forgetLast(transactionalId);
    this.lastById.set(transactionalId, receipts);
    this.lastCount += receipts.length;
    if (this.lastCount <= LAST_RECEIPTS_MAX) return;
    for (const [id, oldest] of this.lastById) {
      if (this.lastCount - oldest.length < LAST_RECEIPTS_MAX) break;
      this.forgetLast(id);
    }
  }

  /** `transactionalId` is undefined if no id has this producer now. */
  find(subject: ProducerPartition, transactionalId: string | undefined): MarkerReceipt | undefined {
    const { producerId, topicId, partitionIndex } = subject;
    const key = partitionKey(subject);
    const recent = this.newer.get(producerId)?.get(key) ?? this.older?.get(producerId)?.get(key);
    if (recent !== undefined || transactionalId === undefined) return recent;
    const isSought = (it: MarkerReceipt): boolean =>
      it.partitionIndex === partitionIndex &&
      it.topicId === topicId &&
      it.producerId === producerId;
    return this.lastById.get(transactionalId)?.find(isSought);
  }

  /** Removes the receipts of a transactional id that has expired. */
  forget(transactionalId: string, producerId: number): void {
    this.forgetLast(transactionalId);
    this.newerCount -= this.newer.get(producerId)?.size ?? 0;
    this.newer.delete(producerId);
    this.older?.delete(producerId);
  }

  private forgetLast(transactionalId: string): void {
    this.lastCount -= this.lastById.get(transactionalId)?.length ?? 0;
    this.lastById.delete(transactionalId);
  }

  private addToGeneration(receipt: MarkerReceipt): void {
    const own = this.newer.get(receipt.producerId) ?? new Map<string, MarkerReceipt>();
    const key = partitionKey(receipt);
    if (!own.has(key)) this.newerCount++;
    this.newer.set(receipt.producerId, own.set(key, receipt));
    if (this.newerCount < GENERATION_SIZE) return;
    this.older = this.newer;
    this.newer = new Map();
    this.newerCount = 0;
  }
}

export function partitionKey({ topicId, partitionIndex }: ProducerPartition): string {
  return `${topicId} ${partitionIndex}`;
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
