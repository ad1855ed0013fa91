/**
 * Recovers one segment after an unclean shutdown, or when its indexes are unusable (Kafka's LogSegment.recover). Indexes,
 * leader epochs and producer state are rebuilt from the sound batches. For the holes, it
 * applies the verdicts of `scan/recovery-table.ts`.
 *
 * Unlike Kafka, it keeps the batches after a hole. If offsets 5 to 9 are lost, the file is cut after offset 4, and the rest
 * becomes a segment that begins at 10. `survey` changes no file and returns that cut, and `apply` performs it.
 */

import { assert } from '../../../base/assert.ts';
import {
  baseOffset,
  batchSizeBytes,
  isTransactional,
  lastOffset,
  maxTimestamp,
  partitionLeaderEpoch,
} from '../../../protocol/records/record-batch.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';
import { checkedSizeBytes } from '../batch-checks.ts';
import { CLEANED_SUFFIX } from '../file-names.ts';
import type { LeaderEpochs } from '../leader-epochs.ts';
import type { LogConfig } from '../log-config.ts';
import { ProducerAppend } from '../producers/producer-append.ts';
import type { ProducerState } from '../producers/producer-state.ts';
import { nextHeaderAt, type SegmentBounds } from '../scan/batch-order.ts';
import { WINDOW_BYTES } from '../scan/file-window.ts';
import type { Evidence, Hole, OffsetRange } from '../scan/hole.ts';
import { refuseOldFormat } from '../scan/legacy-message-format.ts';
import { SegmentScan } from '../scan/segment-scan.ts';
import { addEndEntry } from '../segments/end-entry.ts';
import { Segment } from '../segments/segment.ts';
import type { LogStore } from '../state/log-store.ts';
import { replayBatch } from '../state/producer-rebuild.ts';
import { runBlocking } from '../tasks/task.ts';
import { readSegmentEnd } from './log-end.ts';
import { planCut, type SegmentCut, type SegmentPart } from './segment-cut.ts';

type RecoveryRequest = {
  readonly config: LogConfig;
  readonly directory: string;
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerState;
  /** The base offset of the next segment, or Infinity. */
  readonly endOffset: number;
  readonly evidence: Evidence;
  /** Whether `epochs` was loaded from its file, and so is a second witness of the flushed batches' epochs. */
  readonly hasEpochFile: boolean;
  /** The segment before this one, whose last batch is a third witness. */
  readonly previous: Segment | undefined;
  /** The headers that a worker thread has validated. */
  readonly checked?: Buffer | undefined;
};

export type RecoveredSegment = {
  readonly assumed: readonly OffsetRange[];
  /** The segments that hold the batches after the cut. They are not recovered yet. */
  readonly rest: readonly Segment[];
  readonly nextOffset: number;
};

export class SegmentRecovery {
  readonly segment: Segment;
  readonly request: RecoveryRequest;
  readonly scan: SegmentScan;
  private readonly store: LogStore;
  private readonly append: ProducerAppend = new ProducerAppend();
  /** One entry for each damaged hole before the first removed one (`SegmentSoundness.setDamage`). */
  private readonly undecidedOffsets: number[] = [];
  private previousEpoch = -1;
  private phase: 'new' | 'surveyed' | 'applied' = 'new';

  constructor(store: LogStore, segment: Segment, request: RecoveryRequest) {
    this.store = store;
    this.segment = segment;
    this.request = request;
    const bounds: SegmentBounds = {
      baseOffset: segment.baseOffset,
      sizeBytes: segment.sizeBytes,
      endOffset: request.endOffset,
      epochAt: (offset) => request.epochs.epochForOffset(offset),
      areEpochsStale: true,
      doubtsEpochs: false,
      evidence: request.evidence,
    };
    // All segments share one read buffer, because allocating one for each of thousands costs as much as reading them.
    store.recoveryWindow ??= Buffer.allocUnsafeSlow(WINDOW_BYTES);
    const visit = (buffer: Buffer, at: number, positionBytes: number): void => {
      if (this.passDamage()) this.recoverBatch(buffer, at, positionBytes);
    };
    this.scan = new SegmentScan(segment.file, bounds, visit, store.recoveryWindow);
  }

  /** Replays the batches before the cut, and returns the cut, or null if the segment needs none. */
  survey(): SegmentCut | null {
    const { store, segment, scan } = this;
    assert(this.phase === 'new', 'the batches of a segment are replayed once');
    this.phase = 'surveyed';
    segment.resetIndexes();
    const checked = this.request.checked ?? EMPTY_BYTES;
    for (let at = 0; at < checked.length; ) {
      const nextAt = at + checkedSizeBytes(checked, at);
      const next = nextAt < checked.length ? nextHeaderAt(checked, nextAt) : null;
      if (!scan.offer(checked, at, next)) break;
      at = nextAt;
    }
    const holes = runBlocking(store, scan.run());
    refuseOldFormat(segment.file.path, holes);
    this.passDamage();
    const removed = holes.filter((it) => !this.isKept(it));
    return planCut(removed, segment.sizeBytes);
  }

  apply(cut: SegmentCut | null): RecoveredSegment {
    const { store, segment, scan, undecidedOffsets } = this;
    assert(this.phase === 'surveyed', 'a cut is applied once, after the survey');
    this.phase = 'applied';
    const firstRemoved = cut?.holes[0];
    assert(firstRemoved === scan.holes[undecidedOffsets.length], 'the replay has ended at the cut');
    // Damage without a known end stands for one offset, so that readers get an error there.
    const kept = scan.holes
      .slice(0, undecidedOffsets.length)
      .map((it) => (it.endOffset < Infinity ? it : { ...it, endOffset: it.startOffset + 1 }));
    const rest = cut?.removesBytes ? this.remove(cut) : [];
    store.recoveredBytes += segment.sizeBytes;
    segment.onRecovered();
    const { endOffset, evidence, config } = this.request;
    const isClosed = endOffset < Infinity || rest.length > 0;
    if (isClosed && evidence.log === 'partition') addEndEntry(segment, config);
    const { soundness } = segment;
    soundness.onRecovered(scan.order.hasGaps, kept, undecidedOffsets);
    if (kept.length === 0)
      soundness.trust(0, segment.sizeBytes, store.nowMs, store.options.trustMs);
    const nextOffset =
      firstRemoved?.startOffset ?? Math.max(scan.order.nextOffset, kept.at(-1)?.endOffset ?? 0);
    assert(nextOffset >= segment.baseOffset, 'a segment does not end before it begins');
    return { assumed: scan.assumed, rest, nextOffset };
  }

  /** Notes the open transactions at each new damage. Returns false once the scan is past a hole that will be removed. */
  private passDamage(): boolean {
    const { undecidedOffsets, scan } = this;
    while (undecidedOffsets.length < scan.holes.length) {
      if (!this.isKept(scan.holes[undecidedOffsets.length]!)) return false;
      const { firstUndecidedOffset } = this.request.producers;
      undecidedOffsets.push(firstUndecidedOffset < 0 ? Infinity : firstUndecidedOffset);
    }
    return true;
  }

  /** Bytes before the batch at the base offset are left to a repair, because the rest would need the name of this file. */
  private isKept({ verdict, endOffset }: Hole): boolean {
    return verdict === 'damaged' || (verdict !== 'end' && endOffset === this.segment.baseOffset);
  }

  /** Truncates the file at the first hole, after it has copied the parts between the holes to segments of their own. */
  private remove({ holes, parts }: SegmentCut): Segment[] {
    const { store, segment } = this;
    const { startBytes } = holes[0]!;
    // The last part is copied first, so that after a crash each file ends where the next one begins.
    const rest = parts.toReversed().map((part) => this.copy(part));
    const handle = store.files.use(segment.file);
    store.disk.truncate(handle, startBytes);
    // Without this fsync, the truncated bytes could reappear after newly appended ones.
    store.disk.flushSync(handle);
    segment.onFileCut(startBytes);
    return rest.reverse();
  }

  private copy({ baseOffset: offset, startBytes, endBytes }: SegmentPart): Segment {
    const { disk, files, recoveryWindow, wallMs } = this.store;
    const { directory, endOffset } = this.request;
    assert(this.segment.baseOffset < offset && offset < endOffset, 'a part replaces no segment');
    const copy = new Segment(disk, files, directory, offset, endBytes - startBytes, wallMs);
    if (this.scan.order.hasGaps) copy.soundness.noteGaps();
    copy.setFileSuffix(CLEANED_SUFFIX);
    try {
      for (let at = startBytes; at < endBytes; at += WINDOW_BYTES) {
        const bytes = recoveryWindow!.subarray(0, Math.min(WINDOW_BYTES, endBytes - at));
        disk.readSync(files.use(this.segment.file), at, bytes);
        disk.writeSync(files.use(copy.file), at - startBytes, bytes);
      }
      disk.flushSync(files.use(copy.file));
    } finally {
      files.close(copy.file);
    }
    copy.renameFiles('');
    disk.flushDirectorySync(directory);
    return copy;
  }

  private recoverBatch(buffer: Buffer, at: number, positionBytes: number): void {
    const { segment, append } = this;
    const { config, epochs, producers } = this.request;
    const sizeBytes = batchSizeBytes(buffer, at);
    const last = lastOffset(buffer, at);
    segment.indexBatch(config, last, maxTimestamp(buffer, at), positionBytes, sizeBytes);
    if (isTransactional(buffer, at)) segment.soundness.noteTransactions();
    const leaderEpoch = partitionLeaderEpoch(buffer, at);
    const isLast = positionBytes + sizeBytes === segment.sizeBytes;
    if (leaderEpoch >= 0 && !this.isOutvoted(leaderEpoch, last, isLast))
      epochs.onRecoveredBatch(leaderEpoch, baseOffset(buffer, at));
    this.previousEpoch = leaderEpoch;
    replayBatch(append, producers, buffer, at, segment.txnIndex);
  }

  /**
   * Returns whether the cache keeps its epoch against that of a flushed batch. Neither has a checksum, and a leader that had
   * adopted a wrong epoch would make its followers truncate. A later check of the segment repairs the batch.
   */
  private isOutvoted(leaderEpoch: number, offset: number, isLast: boolean): boolean {
    const { epochs, hasEpochFile, evidence } = this.request;
    if (!hasEpochFile || offset >= evidence.flushedEndOffset) return false;
    const cached = epochs.epochForOffset(offset);
    if (cached < 0 || cached === leaderEpoch) return false;
    // The cache says 3, 3, 5 and the batches 3, 9, 5: the batch is out of order.
    const cachedNext = epochs.epochForOffset(offset + 1);
    if (!isLast) return cached < cachedNext && cachedNext < leaderEpoch;
    // The cache says 3, 3 and the batches 3, 9. If the cache has a later entry for 9, its start offset is what is damaged.
    if (leaderEpoch > cached && epochs.list().some((it) => it.leaderEpoch === leaderEpoch))
      return false;
    // Damage to the text file can turn 3 into 9, but not into 19.
    return this.epochBefore() === cached || String(leaderEpoch).length !== String(cached).length;
  }

  /** Returns the epoch of the preceding batch, or -1. If that batch is damaged too, the cache speaks for it. */
  private epochBefore(): number {
    const { previous, epochs } = this.request;
    if (this.previousEpoch >= 0 || previous === undefined) return this.previousEpoch;
    const { isWhole, lastEpoch } = readSegmentEnd(previous);
    return isWhole && lastEpoch >= 0
      ? lastEpoch
      : epochs.epochForOffset(this.segment.baseOffset - 1);
  }
}
