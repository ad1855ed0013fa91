/**
 * The producers of one partition and their transactions (Kafka's ProducerStateManager). This state deduplicates retried
 * appends (KIP-98) and determines the last stable offset.
 *
 * The state is derived from the log up to `mapEndOffset`; snapshot files only avoid reading the log. An open
 * transaction is unstable from its first offset. A completed one stays unstable until its marker is below the high
 * watermark.
 */
import type { ProducerEntry } from './producer-entry.ts';
import { ProducerVerification } from './producer-verification.ts';

export type TransactionState = {
  readonly producerId: number;
  readonly firstOffset: number;
  /** The marker's offset, -1 while the transaction is open. */
  lastOffset: number;
};

export type CompletedTransaction = {
  readonly producerId: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly isAborted: boolean;
};

/**
 * Maximum number of bytes of one log that are scanned, after a producer snapshot is loaded, for batches that producers
 * may retry (`duplicate-search.ts`). Reading this much takes a fraction of a second.
 */
const RECALL_BYTES_MAX = 64 * 1024 * 1024;

export class ProducerState {
  /** `producer.id.expiration.ms`, updated when the config changes. */
  expirationMs: number;
  /** End offset (exclusive) of the part of the log that this state covers. */
  mapEndOffset = 0;
  /** Offset of the newest producer snapshot. A new snapshot is written only if `mapEndOffset` is beyond it. */
  lastSnapshotOffset = 0;
  /**
   * Offset down to which the log has been scanned for producers' recent batches (`duplicate-search.ts`). Below it, only
   * the last batch of each producer is known, from the snapshot.
   */
  recalledFromOffset = 0;
  /** Bytes of this log that may still be scanned for batches that producers may retry (`duplicate-search.ts`). */
  recallBytesLeft = 0;
  private readonly producers: Map<number, ProducerEntry> = new Map();
  /**
   * Transactions that are being verified with the coordinator (KIP-890), by producer id. This map, `ongoing` and
   * `unreplicated` are null until needed, because most partitions have no transactions and an empty map takes 200
   * bytes.
   */
  private verifications: Map<number, ProducerVerification> | null = null;
  /** Open transactions by first offset. Appends come in offset order, so insertion order is offset order. */
  private ongoing: Map<number, TransactionState> | null = null;
  private unreplicated: Map<number, TransactionState> | null = null;
  private firstUnstable = -1;

  constructor(expirationMs: number) {
    this.expirationMs = expirationMs;
  }

  /**
   * First offset of the oldest transaction that is open or whose marker is not yet replicated, or -1 if there is none.
   */
  get firstUnstableOffset(): number {
    return this.firstUnstable;
  }

  /** The first offset of the oldest open transaction; -1 when none is open. */
  get firstUndecidedOffset(): number {
    return this.ongoing?.keys().next().value ?? -1;
  }

  get isEmpty(): boolean {
    return this.producers.size === 0 && (this.unreplicated?.size ?? 0) === 0;
  }

  find(producerId: number): ProducerEntry | undefined {
    return this.producers.get(producerId);
  }

  get count(): number {
    return this.producers.size;
  }

  /** Returns all producer entries, for DescribeProducers and snapshots. */
  activeProducers(): IterableIterator<ProducerEntry> {
    return this.producers.values();
  }

  hasOngoingTransaction(producerId: number, producerEpoch: number): boolean {
    const entry = this.producers.get(producerId);
    return (
      entry !== undefined &&
      entry.currentTxnFirstOffset >= 0 &&
      entry.producerEpoch === producerEpoch
    );
  }

  /** Returns whether the partition has a batch or a marker of this producer with a later epoch. */
  isFenced(producerId: number, producerEpoch: number): boolean {
    const entry = this.producers.get(producerId);
    return entry !== undefined && producerEpoch < entry.producerEpoch;
  }

  /**
   * Starts or joins the verification of a producer's transaction (KIP-890). Returns null if none is needed, because the
   * transaction is already open on this partition or the producer is fenced.
   */
  startVerification(
    producerId: number,
    producerEpoch: number,
    baseSequence: number,
    hasEpochPerTransaction: boolean,
    wallMs: number,
  ): ProducerVerification | null {
    if (this.isFenced(producerId, producerEpoch)) return null;
    if (this.hasOngoingTransaction(producerId, producerEpoch)) return null;
    this.verifications ??= new Map();
    let verification = this.verifications.get(producerId);
    if (verification === undefined) {
      verification = new ProducerVerification(
        wallMs,
        hasEpochPerTransaction,
        producerEpoch,
        baseSequence,
      );
      this.verifications.set(producerId, verification);
    }
    verification.seeBatch(producerEpoch, baseSequence);
    return verification;
  }

  /**
   * Whether the producer may append transactionally. Either its transaction is open on this partition, or the
   * coordinator has confirmed `verification` and no marker has ended it meanwhile.
   */
  isInTransaction(
    producerId: number,
    producerEpoch: number,
    verification: ProducerVerification | undefined,
  ): boolean {
    if (this.hasOngoingTransaction(producerId, producerEpoch)) return true;
    // Under transaction version 2, the write itself would reopen the aborted transaction, and its rest could commit.
    if (
      verification?.hasEpochPerTransaction &&
      this.find(producerId)?.abortedEpoch === producerEpoch
    )
      return false;
    return verification !== undefined && this.findVerification(producerId) === verification;
  }

  findVerification(producerId: number): ProducerVerification | undefined {
    return this.verifications?.get(producerId);
  }

  endVerification(producerId: number): void {
    this.verifications?.delete(producerId);
  }

  /** Merges a producer's changes from a completed append into the state. */
  update(next: ProducerEntry): void {
    const current = this.producers.get(next.producerId);
    if (current === undefined) this.producers.set(next.producerId, next);
    else current.update(next);
  }

  /** Tracks an open transaction. Transactions must be started in the order of their first offsets. */
  startTransaction(transaction: TransactionState): void {
    this.ongoing ??= new Map();
    this.ongoing.set(transaction.firstOffset, transaction);
    this.findFirstUnstable();
  }

  /**
   * Returns the last stable offset right after this transaction's marker. Transactions that started later in the same
   * append do not count, so a follower indexes the same value as its leader.
   */
  lastStableOffsetAfter({ firstOffset, lastOffset }: CompletedTransaction): number {
    for (const openOffset of this.ongoing?.keys() ?? []) {
      if (openOffset !== firstOffset) return Math.min(openOffset, lastOffset + 1);
    }
    return lastOffset + 1;
  }

  completeTransaction(completed: CompletedTransaction): void {
    const txn = this.ongoing?.get(completed.firstOffset);
    if (txn === undefined) return;
    this.ongoing?.delete(completed.firstOffset);
    txn.lastOffset = completed.lastOffset;
    this.unreplicated ??= new Map();
    this.unreplicated.set(completed.firstOffset, txn);
    this.findFirstUnstable();
  }

  onHighWatermark(highWatermark: number): void {
    if (this.unreplicated === null || this.unreplicated.size === 0) return;
    for (const [firstOffset, txn] of this.unreplicated) {
      if (txn.lastOffset < highWatermark) this.unreplicated.delete(firstOffset);
    }
    this.findFirstUnstable();
  }

  onLogStartOffset(logStartOffset: number, newestSnapshotOffset: number): void {
    this.onHighWatermark(logStartOffset);
    if (this.mapEndOffset < logStartOffset) this.mapEndOffset = logStartOffset;
    // If the log has no producers and no producer snapshot, act as if a snapshot existed at the log start offset. That
    // avoids writing an empty snapshot there.
    const isSaved = newestSnapshotOffset >= 0 || !this.isEmpty;
    this.lastSnapshotOffset = isSaved ? newestSnapshotOffset : logStartOffset;
  }

  /** Clears the state. The caller then loads a snapshot or replays the log from `offset`. */
  reset(offset: number): void {
    this.producers.clear();
    this.ongoing = null;
    this.unreplicated = null;
    this.firstUnstable = -1;
    this.mapEndOffset = offset;
    this.lastSnapshotOffset = offset;
    this.recallBytesLeft = 0;
  }

  loadSnapshot(entries: readonly ProducerEntry[], offset: number, wallMs: number): void {
    this.reset(offset);
    this.recalledFromOffset = offset;
    this.recallBytesLeft = RECALL_BYTES_MAX;
    const open: ProducerEntry[] = [];
    for (const entry of entries) {
      if (this.isExpired(entry, wallMs)) continue;
      this.producers.set(entry.producerId, entry);
      if (entry.currentTxnFirstOffset >= 0) open.push(entry);
    }
    open.sort((a, b) => a.currentTxnFirstOffset - b.currentTxnFirstOffset);
    for (const { producerId, currentTxnFirstOffset: firstOffset } of open) {
      this.ongoing ??= new Map();
      this.ongoing.set(firstOffset, { producerId, firstOffset, lastOffset: -1 });
    }
    this.findFirstUnstable();
  }

  /** Removes expired producers and verifications. A producer with an open transaction never expires. */
  removeExpired(wallMs: number, lastWriteMs?: (entry: ProducerEntry) => number): void {
    for (const entry of this.producers.values()) {
      if (this.isExpired(entry, wallMs, lastWriteMs?.(entry)))
        this.producers.delete(entry.producerId);
    }
    if (this.verifications === null) return;
    for (const [producerId, { startedAtMs }] of this.verifications) {
      if (wallMs - startedAtMs >= this.expirationMs) this.verifications.delete(producerId);
    }
  }

  private isExpired(
    entry: ProducerEntry,
    wallMs: number,
    lastWriteMs: number = entry.lastTimestamp,
  ): boolean {
    return entry.currentTxnFirstOffset < 0 && wallMs - lastWriteMs >= this.expirationMs;
  }

  private findFirstUnstable(): void {
    let first = this.firstUndecidedOffset;
    for (const firstOffset of this.unreplicated?.keys() ?? []) {
      if (first < 0 || firstOffset < first) first = firstOffset;
    }
    this.firstUnstable = first;
  }
}
