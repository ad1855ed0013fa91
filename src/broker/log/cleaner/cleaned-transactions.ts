/**
 * Tracks transactions while the cleaner reads a log in offset order (Kafka's CleanedTransactionMetadata). It determines
 * which batches are aborted and which markers have no records left. An aborted transaction that still has a batch is
 * added to the transaction index of the cleaned segment that contains its marker.
 */
import {
  hasProducerId,
  isTransactional,
  lastOffset,
  producerId,
  recordCount,
} from '../../../protocol/records/record-batch.ts';
import type { Log } from '../log.ts';
import { readEndTxnMarker } from '../producers/end-txn-marker.ts';
import type { AbortedEntry, TransactionIndex } from '../segments/transaction-index.ts';

type Aborted = { readonly entry: AbortedEntry; hasBatches: boolean };

export class CleanedTransactions {
  /**
   * The transaction index of the segment that the cleaner is writing. Aborted transactions that still have a batch are
   * added to it. Null while the offset map is being built.
   */
  index: TransactionIndex | null = null;
  private readonly ongoingCommitted: Set<number> = new Set();
  private readonly ongoingAborted: Map<number, Aborted> = new Map();
  /** Aborted transactions that the cleaner has not reached yet, in descending order of first offset. */
  private waiting: AbortedEntry[] = [];

  /**
   * Registers the aborted transactions that overlap the offsets that the cleaner reads next. Duplicates are allowed.
   */
  add(entries: readonly AbortedEntry[]): void {
    if (entries.length === 0) return;
    this.waiting = [...this.waiting, ...entries].sort((a, b) => b.firstOffset - a.firstOffset);
  }

  /** Tracks a data batch (not a control batch). Returns true if it belongs to an aborted transaction. */
  onBatch(buffer: Buffer, at: number): boolean {
    this.takeUpTo(lastOffset(buffer, at));
    if (!isTransactional(buffer, at)) return false;
    const id = producerId(buffer, at);
    const aborted = this.ongoingAborted.get(id);
    if (aborted === undefined) {
      this.ongoingCommitted.add(id);
      return false;
    }
    aborted.hasBatches = true;
    return true;
  }

  /**
   * Tracks a control batch. Returns true if its transaction has no records left, so the marker can be removed after its
   * delete horizon.
   */
  onControlBatch(buffer: Buffer, at: number): boolean {
    this.takeUpTo(lastOffset(buffer, at));
    // An earlier cleaning removed the marker and kept only the batch header.
    if (recordCount(buffer, at) === 0) return true;
    const marker = hasProducerId(buffer, at) ? readEndTxnMarker(buffer, at) : null;
    if (marker === null) return false;
    const id = producerId(buffer, at);
    if (!marker.isAbort) return !this.ongoingCommitted.delete(id);
    const aborted = this.ongoingAborted.get(id);
    this.ongoingAborted.delete(id);
    if (aborted === undefined || !aborted.hasBatches) return true;
    this.index?.append(aborted.entry);
    return false;
  }

  private takeUpTo(offset: number): void {
    for (;;) {
      const next = this.waiting.at(-1);
      if (next === undefined || next.firstOffset > offset) return;
      this.waiting.pop();
      if (!this.ongoingAborted.has(next.producerId)) {
        this.ongoingAborted.set(next.producerId, { entry: next, hasBatches: false });
      }
    }
  }
}

/** Returns the aborted transactions that overlap [startOffset, endOffset), with their full offset ranges. */
export function collectAborted(log: Log, startOffset: number, endOffset: number): AbortedEntry[] {
  const found: AbortedEntry[] = [];
  let i = Math.max(0, log.segments.floorIndex(startOffset));
  for (let segment = log.segments.at(i); segment; segment = log.segments.at(++i)) {
    const from = segment;
    if (from.txnIndex.collect(startOffset, endOffset, found)) break;
  }
  return found;
}
