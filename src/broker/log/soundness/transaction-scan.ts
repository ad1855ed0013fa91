/** Derives the aborted transactions of a segment from its batches, which the caller passes in order. */
import {
  baseOffset,
  hasProducerId,
  isControlBatch,
  isTransactional,
  producerId,
} from '../../../protocol/records/record-batch.ts';
import { readEndTxnMarker } from '../producers/end-txn-marker.ts';
import type { AbortedTransaction, TransactionIndex } from '../segments/transaction-index.ts';

export class TransactionScan {
  hasTransactions = false;
  private readonly index: TransactionIndex;
  /** The first offset of each producer's open transaction, in offset order. */
  private readonly open: Map<number, number> = new Map();
  private readonly stored: TransactionIndex | null;

  /**
   * `open` are the transactions that began before the segment. The aborted ones are appended to `index`. If `open` may be
   * incomplete, the lower last stable offsets of `stored` are kept, which is always safe.
   */
  constructor(
    open: readonly AbortedTransaction[],
    index: TransactionIndex,
    stored: TransactionIndex | null,
  ) {
    this.index = index;
    this.stored = stored;
    for (const it of [...open].sort((a, b) => a.firstOffset - b.firstOffset)) {
      this.open.set(it.producerId, it.firstOffset);
    }
  }

  /** The first offset of the oldest open transaction, or Infinity. */
  get firstOpenOffset(): number {
    return this.open.values().next().value ?? Infinity;
  }

  see(buffer: Buffer, at: number): void {
    if (!isTransactional(buffer, at) || !hasProducerId(buffer, at)) return;
    this.hasTransactions = true;
    const id = producerId(buffer, at);
    const offset = baseOffset(buffer, at);
    const firstOffset = this.open.get(id);
    if (!isControlBatch(buffer, at)) {
      if (firstOffset === undefined) this.open.set(id, offset);
      return;
    }
    if (firstOffset === undefined) return;
    // Compaction empties a marker only after it has removed the transaction's records.
    this.open.delete(id);
    if (readEndTxnMarker(buffer, at)?.isAbort !== true) return;
    const { stored } = this;
    const entry = stored?.ceilingEntry(offset) ?? 0;
    const storedOffset =
      stored && entry < stored.count ? stored.entryAt(entry).lastStableOffset : Infinity;
    const lastStableOffset = Math.min(this.firstOpenOffset, offset + 1, storedOffset);
    this.index.append({ producerId: id, firstOffset, lastOffset: offset, lastStableOffset });
  }
}
