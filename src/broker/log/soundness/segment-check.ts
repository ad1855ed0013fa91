/**
 * Decides whether a segment of a loaded log is sound: its batches, and its three indexes against them. The check changes
 * nothing, except that it rebuilds an unusable producer snapshot. It covers the bytes that were written when it began.
 */

import { assert } from '../../../base/assert.ts';
import {
  baseOffset,
  batchSizeBytes,
  lastOffset,
  maxTimestamp,
  partitionLeaderEpoch,
} from '../../../protocol/records/record-batch.ts';
import type { EpochEntry } from '../checkpoints.ts';
import { INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX } from '../file-names.ts';
import { parseProducerSnapshot } from '../producers/producer-snapshot.ts';
import type { SegmentBounds } from '../scan/batch-order.ts';
import { type Hole, ONLY_BYTES } from '../scan/hole.ts';
import { SegmentScan } from '../scan/segment-scan.ts';
import { addEndEntry } from '../segments/end-entry.ts';
import { Segment } from '../segments/segment.ts';
import {
  ABORTED_ENTRY_BYTES,
  type AbortedTransaction,
  type TransactionIndex,
} from '../segments/transaction-index.ts';
import { mayBeCompacted } from '../state/compaction-history.ts';
import type { LogState } from '../state/log-state.ts';
import { producersAt } from '../state/producer-rebuild.ts';
import { runBlocking, type Task } from '../tasks/task.ts';
import { indexedOffsets, OffsetIndexCheck, TimeIndexCheck } from './index-checks.ts';
import { TransactionScan } from './transaction-scan.ts';

export type IndexFault = { readonly suffix: string; readonly reason: string };

export type SegmentReport = {
  readonly bounds: SegmentBounds;
  readonly damage: readonly Hole[];
  /** The wrong indexes. They are not judged if the segment has damage. */
  readonly indexFaults: readonly IndexFault[];
  /** A segment without files that holds the indexes of the sound batches. */
  readonly rebuilt: Segment;
  /** Whether the transaction index differs from the rebuilt one. After compaction it may, without being wrong. */
  readonly hasOtherAborts: boolean;
  /** Whether a reader has asked for the check, and the offset index has entries that stand for several batches. */
  readonly needsExactIndex: boolean;
  /** The epochs of the sound batches, if the leader epoch cache contradicts them. */
  readonly epochs: readonly EpochEntry[] | null;
  readonly hasGaps: boolean;
  readonly hasTransactions: boolean;
  /** The first offset of the oldest transaction that is open at the end, or Infinity. */
  readonly firstOpenOffset: number;
  /** The same at the start of each damaged range, which may have held its marker. */
  readonly undecidedOffsets: readonly number[];
};

/** Returns the offset at which the written part of a segment ends. */
export function endOffsetOf(log: LogState, segment: Segment): number {
  const { segments, writtenEndOffset } = log;
  const next = segments.after(segment);
  const isWritten = next !== undefined && segment.writtenBytes === segment.sizeBytes;
  return isWritten ? next.baseOffset : Math.max(writtenEndOffset, segment.baseOffset);
}

export function boundsOf(log: LogState, segment: Segment): SegmentBounds {
  const isClosed = segment !== log.segments.active;
  const endOffset = endOffsetOf(log, segment);
  return {
    baseOffset: segment.baseOffset,
    sizeBytes: segment.writtenBytes,
    endOffset,
    epochAt: (offset) => log.epochs.epochForOffset(offset),
    doubtsEpochs: log.hasPeers,
    evidence: {
      ...ONLY_BYTES,
      // If compaction has removed offsets 5 to 9, a truncation to 7 leaves the log end offset beyond the last batch.
      excuseFor: (range, hasGaps) =>
        isClosed || range.endOffset < endOffset
          ? log.missing.excuseFor(log, range, hasGaps)
          : 'deleted',
      // Until the segment is flushed, its index files may still describe what recovery has removed.
      // They stay valid for the damage that startup has found by them.
      isIndexed: (range) =>
        (segment.isFlushedWhole || segment.soundness.damageAt(range.startOffset) !== undefined) &&
        segment.indexesRecordsIn(range),
      indexedOffsetOf: indexedOffsets(segment),
    },
  };
}

/** Checks a segment with blocking reads. Throws on an I/O error. */
export function checkSegmentSync(log: LogState, segment: Segment): SegmentReport {
  return runBlocking(log.store, checkSegment(log, segment));
}

/** The task reads the `.log` file in slices, and the indexes and the producer snapshot at once. A truncation must end it. */
export function* checkSegment(
  log: LogState,
  segment: Segment,
  bounds: SegmentBounds = boundsOf(log, segment),
): Task<SegmentReport> {
  const { store, config } = log;
  const rebuilt = new Segment(store.disk, store.files, log.directory, segment.baseOffset, 0, 0);
  rebuilt.startEmpty();
  const stored = new StoredIndexes(log, segment, bounds);
  const { open, isComplete } = openTransactionsAt(log, segment);
  const transactions = new TransactionScan(
    open,
    rebuilt.txnIndex,
    isComplete ? null : segment.txnIndex,
  );
  const undecidedOffsets: number[] = [];
  const epochs: EpochEntry[] = [];
  const noteDamage = (): void => {
    if (undecidedOffsets.length < scan.holes.length)
      undecidedOffsets.push(transactions.firstOpenOffset);
  };
  const visit = (batch: Buffer, at: number, positionBytes: number): void => {
    noteDamage();
    const [last, timestamp] = [lastOffset(batch, at), maxTimestamp(batch, at)];
    stored.offsets.see(last, positionBytes);
    stored.times.see(last, timestamp);
    rebuilt.indexBatch(config, last, timestamp, positionBytes, batchSizeBytes(batch, at));
    transactions.see(batch, at);
    const leaderEpoch = partitionLeaderEpoch(batch, at);
    if (leaderEpoch >= 0 && leaderEpoch !== epochs.at(-1)?.leaderEpoch)
      epochs.push({ leaderEpoch, startOffset: baseOffset(batch, at) });
  };
  const scan: SegmentScan = new SegmentScan(segment.file, bounds, visit);
  const damage = yield* scan.run();
  noteDamage();
  assert(undecidedOffsets.length === damage.length, 'a sound batch separates any two holes');
  rebuilt.onBecomeInactive();
  if (segment !== log.segments.active && log.isVerified) addEndEntry(rebuilt, config);
  const { hasGaps, hasWrongEpochs } = scan.order;
  const abortFault = stored.findAbortFault(rebuilt.txnIndex);
  // The cleaner keeps the index entry of an aborted transaction whose first records it has removed.
  const isExact = isComplete && !hasGaps && !mayBeCompacted(log, segment.baseOffset);
  return {
    bounds,
    damage,
    indexFaults: damage.length > 0 ? [] : stored.findFaults(isExact ? abortFault : null),
    rebuilt,
    hasOtherAborts: abortFault !== null,
    needsExactIndex:
      stored.offsets.isCoarse && store.wantedChecks.get(segment)?.isSuspected === true,
    epochs: hasWrongEpochs ? epochs : null,
    hasGaps,
    hasTransactions: transactions.hasTransactions,
    firstOpenOffset: isComplete ? transactions.firstOpenOffset : -1,
    undecidedOffsets,
  };
}

/** The indexes of a segment as the check begins. Those of the active segment may grow meanwhile. */
class StoredIndexes {
  readonly offsets: OffsetIndexCheck;
  readonly times: TimeIndexCheck;
  private readonly aborted: TransactionIndex;
  private readonly maxTimestamp: number;
  private readonly counts: { offsets: number; times: number; aborted: number };
  private readonly unordered: IndexFault[] = [];

  constructor(log: LogState, segment: Segment, { sizeBytes, endOffset }: SegmentBounds) {
    const { offsetIndex, timeIndex, txnIndex } = segment;
    this.offsets = new OffsetIndexCheck(offsetIndex);
    this.times = new TimeIndexCheck(timeIndex);
    this.aborted = txnIndex;
    const isWritten = sizeBytes === segment.sizeBytes;
    const isClosed = isWritten && segment !== log.segments.active;
    // The index gets the largest timestamp only when the segment is closed.
    this.maxTimestamp = isClosed ? timeIndex.lastTimestamp : segment.maxTimestamp;
    const counts = { offsets: offsetIndex.count, times: timeIndex.count, aborted: txnIndex.count };
    this.counts = counts;
    if (!isWritten) {
      counts.offsets = offsetIndex.floorEntry(endOffset - 1) + 1;
      counts.aborted = txnIndex.ceilingEntry(endOffset);
      while (counts.times > 0 && timeIndex.offsetAt(counts.times - 1) >= endOffset) counts.times--;
    }
    // Loading an index drops its entries from the first one that is out of order.
    if (!segment.isFlushedWhole || !isClosed || sizeBytes === 0) return;
    const what = 'is missing or not greater than the previous entry';
    if (offsetIndex.entries.fileIsStale)
      this.unordered.push({
        suffix: INDEX_SUFFIX,
        reason: `index entry ${counts.offsets} ${what}`,
      });
    if (timeIndex.entries.fileIsStale) {
      const reason = `time index entry ${counts.times} ${what}`;
      this.unordered.push({ suffix: TIME_INDEX_SUFFIX, reason });
    }
  }

  findAbortFault(right: TransactionIndex): string | null {
    const { aborted, counts } = this;
    for (let i = 0; i < Math.max(counts.aborted, right.count); i++) {
      if (i >= counts.aborted) {
        const { firstOffset, lastOffset: last } = right.entryAt(i);
        return `the transaction index lacks the aborted transaction at offsets ${firstOffset} to ${last}`;
      }
      const [from, end] = [i * ABORTED_ENTRY_BYTES, (i + 1) * ABORTED_ENTRY_BYTES];
      if (
        i < right.count &&
        aborted.entries.buffer.compare(right.entries.buffer, from, end, from, end) === 0
      )
        continue;
      const { firstOffset, lastOffset: last } = (i < right.count ? right : aborted).entryAt(i);
      return `transaction index entry ${i}, for offsets ${firstOffset} to ${last}, does not match the log`;
    }
    return null;
  }

  findFaults(abortFault: string | null): IndexFault[] {
    const { counts } = this;
    const reasons: [string, string | null][] = [
      [INDEX_SUFFIX, this.offsets.findFault(counts.offsets)],
      [TIME_INDEX_SUFFIX, this.times.findFault(counts.times, this.maxTimestamp)],
      [TXN_INDEX_SUFFIX, abortFault],
    ];
    return reasons.flatMap(([suffix, reason]) => {
      const unordered = this.unordered.filter((fault) => fault.suffix === suffix);
      return unordered.length > 0 || reason === null ? unordered : [{ suffix, reason }];
    });
  }
}

/** Returns the transactions that are open where a segment begins, and whether they are all known. */
function openTransactionsAt(
  log: LogState,
  segment: Segment,
): { open: AbortedTransaction[]; isComplete: boolean } {
  const { baseOffset: offset, txnIndex } = segment;
  if (offset === 0 || log.isMetadataLog) return { open: [], isComplete: true };
  const content = log.store.disk.readFile(log.snapshots.pathOf(offset));
  const saved = content === null ? null : parseProducerSnapshot(content);
  const producers = saved ?? producersAt(log, offset, log.store.wallMs).activeProducers();
  const isComplete = (saved !== null && !log.lacksStartSnapshot) || log.localLogStartOffset === 0;
  const firstOffsets = new Map<number, number>();
  for (const { producerId, currentTxnFirstOffset } of producers) {
    if (currentTxnFirstOffset >= 0) firstOffsets.set(producerId, currentTxnFirstOffset);
  }
  // Only the index knows of the transactions that began in records that are gone.
  for (let i = 0; i < txnIndex.count && !isComplete; i++) {
    const { producerId, firstOffset } = txnIndex.entryAt(i);
    if (firstOffset < Math.min(offset, log.localLogStartOffset))
      firstOffsets.set(producerId, firstOffset);
  }
  const open = Array.from(firstOffsets, ([producerId, firstOffset]) => ({
    producerId,
    firstOffset,
  }));
  return { open, isComplete };
}
