/**
 * Recovers one segment after an unclean shutdown, or when its indexes are unusable (Kafka's LogSegment.recover). Indexes,
 * leader epochs and producer state are rebuilt from the sound batches. Unlike Kafka, recovery keeps the batches after an
 * invalid one:
 *
 * - What a power loss can have torn is removed. The batches after it become segments of their own, so that the missing
 *   offsets are an offset gap (`offset-gaps.ts`).
 * - Other damage stays in the segment, where readers get an error until a replica has supplied the records.
 */
import {
  baseOffset,
  batchSizeBytes,
  isTransactional,
  lastOffset,
  maxTimestamp,
  partitionLeaderEpoch,
  recordCount,
} from '../../../protocol/records/record-batch.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';
import { checkedSizeBytes } from '../batch-checks.ts';
import { CLEANED_SUFFIX } from '../file-names.ts';
import type { LeaderEpochs } from '../leader-epochs.ts';
import type { LogConfig } from '../log-config.ts';
import { ProducerAppend } from '../producers/producer-append.ts';
import type { ProducerState } from '../producers/producer-state.ts';
import { isOneBitOff } from '../scan/batch-frame.ts';
import { nextHeaderAt, type SegmentBounds } from '../scan/batch-order.ts';
import { WINDOW_BYTES } from '../scan/file-window.ts';
import { type Damage, SegmentScan, UNCONFIRMED_BYTES_MAX } from '../scan/segment-scan.ts';
import { Segment } from '../segments/segment.ts';
import type { LogStore } from '../state/log-store.ts';
import { runBlocking } from '../tasks/task.ts';
import { refuseOldFormat } from './log-end.ts';

export type RecoveryRequest = {
  readonly config: LogConfig;
  readonly directory: string;
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerState;
  /** The base offset of the next segment, or Infinity. */
  readonly endOffset: number;
  /** A power loss cannot have changed the records below this offset. */
  readonly flushedEndOffset: number;
  /** Whether everything from the first invalid batch on is removed. */
  readonly endsAtDamage: boolean;
  /** Returns whether the offsets after the last batch may be missing without damage. */
  readonly isGapExpected: SegmentBounds['isGapExpected'];
  readonly mayPrecedeLast: NonNullable<SegmentBounds['mayPrecedeLast']>;
  /** The log end offset that a clean shutdown has recorded, or 0. */
  readonly cleanEndOffset: number;
  /** The headers that a worker thread has validated. */
  readonly checked?: Buffer | undefined;
  readonly beforeCut: () => void;
};

export type RecoveredSegment = {
  /** The range at which the segment was truncated, or null. */
  readonly cut: Damage | null;
  /** The segments that hold the batches after the cut. They are not recovered yet. */
  readonly rest: readonly Segment[];
  readonly nextOffset: number;
};

export function recoverSegment(
  store: LogStore,
  segment: Segment,
  request: RecoveryRequest,
): RecoveredSegment {
  return new SegmentRecovery(store, segment, request).run();
}

class SegmentRecovery {
  private readonly store: LogStore;
  private readonly segment: Segment;
  private readonly request: RecoveryRequest;
  private readonly append: ProducerAppend = new ProducerAppend();
  private readonly scan: SegmentScan;
  private readonly kept: Damage[] = [];
  private readonly undecidedOffsets: number[] = [];
  private cut: Damage | null = null;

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
      isGapExpected: request.isGapExpected,
      mayPrecedeLast: request.mayPrecedeLast,
    };
    // All segments share one read buffer, because allocating one for each of thousands costs as much as reading them.
    store.recoveryWindow ??= Buffer.allocUnsafeSlow(WINDOW_BYTES);
    const visit = (buffer: Buffer, at: number, positionBytes: number): void => {
      if (this.scan.damage.length > this.kept.length) this.judgeDamage();
      if (this.cut === null) this.recoverBatch(buffer, at, positionBytes);
    };
    this.scan = new SegmentScan(segment.file, bounds, visit, store.recoveryWindow);
  }

  run(): RecoveredSegment {
    const { store, segment, scan, kept } = this;
    segment.resetIndexes();
    const checked = this.request.checked ?? EMPTY_BYTES;
    for (let at = 0; at < checked.length; ) {
      const nextAt = at + checkedSizeBytes(checked, at);
      const next = nextAt < checked.length ? nextHeaderAt(checked, nextAt) : null;
      if (!scan.offer(checked, at, next)) break;
      at = nextAt;
    }
    runBlocking(store, scan.run());
    for (const { startBytes } of scan.damage) refuseOldFormat(store, segment, startBytes);
    if (scan.damage.length > kept.length) this.judgeDamage();
    const { cut } = this;
    const rest = cut === null ? [] : this.cutAt(cut);
    store.recoveredBytes += segment.sizeBytes;
    // Append the largest timestamp to the time index, as a clean close of the segment would.
    segment.onBecomeInactive();
    segment.bytesSinceLastIndexEntry = 0;
    const { soundness } = segment;
    soundness.hasGaps = scan.order.hasGaps;
    if (kept.length > 0) {
      soundness.damage = kept;
      soundness.undecidedOffsets = this.undecidedOffsets;
      soundness.wasReplayedDamaged = true;
    } else {
      soundness.trust(0, segment.sizeBytes, store.nowMs, store.options.trustMs);
    }
    const nextOffset =
      cut?.startOffset ?? Math.max(scan.order.nextOffset, kept.at(-1)?.endOffset ?? 0);
    return { cut, rest, nextOffset };
  }

  private judgeDamage(): void {
    if (this.cut !== null) return;
    const found = this.scan.damage[this.kept.length]!;
    const endOffset = found.endOffset === Infinity ? this.findLogEnd(found) : found.endOffset;
    const damage = { ...found, endOffset };
    if (this.isRemoved(damage)) {
      this.cut = damage;
      return;
    }
    this.kept.push(damage);
    const { firstUndecidedOffset } = this.request.producers;
    this.undecidedOffsets.push(firstUndecidedOffset < 0 ? Infinity : firstUndecidedOffset);
  }

  /** Returns the offset at which damage at the end of the log ends, or Infinity if nothing tells. */
  private findLogEnd(damage: Damage): number {
    const { cleanEndOffset } = this.request;
    if (damage.startOffset < cleanEndOffset) return cleanEndOffset;
    const batch = this.readFlipped(damage);
    if (batch === null || baseOffset(batch, 0) !== damage.startOffset) return Infinity;
    // One flipped bit cannot change both fields.
    const endOffset = lastOffset(batch, 0) + 1;
    return endOffset === damage.startOffset + recordCount(batch, 0) ? endOffset : Infinity;
  }

  /** Returns the damaged bytes if they are one batch with one flipped bit, which a power loss does not cause. */
  private readFlipped({ startBytes, endBytes, startOffset }: Damage): Buffer | null {
    if (endBytes - startBytes > UNCONFIRMED_BYTES_MAX) return null;
    const bytes = Buffer.allocUnsafe(endBytes - startBytes);
    const isWhole = this.read(startBytes, bytes) === bytes.length;
    return isWhole && isOneBitOff(bytes, startOffset) ? bytes : null;
  }

  private isRemoved(damage: Damage): boolean {
    const { startOffset, endOffset } = damage;
    const { endsAtDamage, flushedEndOffset } = this.request;
    if (endsAtDamage || endOffset === Infinity) return true;
    // In the second case, the rest of the segment could not get a name of its own.
    if (startOffset < flushedEndOffset || endOffset === this.segment.baseOffset) return false;
    return startOffset === endOffset || this.readFlipped(damage) === null;
  }

  /** Truncates the file at `cut`, after it has copied the sound batches that follow. */
  private cutAt(cut: Damage): Segment[] {
    const { store, segment, request } = this;
    request.beforeCut();
    const later = this.scan.damage.slice(this.kept.length);
    const holes = request.endsAtDamage ? [] : later.filter((it) => this.isRemoved(it));
    const rest: Segment[] = [];
    // The last part is copied first, so that after a crash each file ends where the next one begins.
    let endBytes = segment.sizeBytes;
    for (const hole of holes.reverse()) {
      if (hole.endBytes < endBytes)
        rest.unshift(this.copy(hole.endOffset, hole.endBytes, endBytes));
      endBytes = hole.startBytes;
    }
    const handle = store.files.use(segment.file);
    store.disk.truncate(handle, cut.startBytes);
    // Without this fsync, the truncated bytes could reappear after newly appended ones.
    store.disk.flushSync(handle);
    segment.sizeBytes = cut.startBytes;
    segment.writtenBytes = cut.startBytes;
    return rest;
  }

  private copy(offset: number, startBytes: number, endBytes: number): Segment {
    const { disk, files, recoveryWindow, wallMs } = this.store;
    const { directory } = this.request;
    const copy = new Segment(disk, files, directory, offset, endBytes - startBytes, wallMs);
    copy.setFileSuffix(CLEANED_SUFFIX);
    try {
      for (let at = startBytes; at < endBytes; at += WINDOW_BYTES) {
        const bytes = recoveryWindow!.subarray(0, Math.min(WINDOW_BYTES, endBytes - at));
        this.read(at, bytes);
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
    if (isTransactional(buffer, at)) segment.soundness.hasTransactions = true;
    const leaderEpoch = partitionLeaderEpoch(buffer, at);
    const isLastFlushed =
      positionBytes + sizeBytes === segment.sizeBytes && last < this.request.flushedEndOffset;
    const isDoubted = isLastFlushed && isRaisedEpoch(leaderEpoch, epochs.epochForOffset(last));
    if (leaderEpoch >= 0 && !isDoubted)
      epochs.onRecoveredBatch(leaderEpoch, baseOffset(buffer, at));
    append.begin(producers, 'replication', 0);
    append.check(buffer, at, baseOffset(buffer, at));
    append.commit();
    for (const completed of append.completed) {
      if (completed.isAborted) {
        const lastStableOffset = producers.lastStableOffsetAfter(completed);
        segment.txnIndex.append({ lastStableOffset, ...completed });
      }
      producers.completeTransaction(completed);
    }
    producers.mapEndOffset = last + 1;
  }

  private read(positionBytes: number, target: Buffer): number {
    const { disk, files } = this.store;
    return disk.readSync(files.use(this.segment.file), positionBytes, target);
  }
}

/**
 * Returns whether one bit separates a batch's epoch from the cached one, and no digit of the checkpoint could. No later
 * batch contradicts a segment's last one, and a leader that had adopted its epoch would make its followers truncate.
 */
function isRaisedEpoch(leaderEpoch: number, cached: number): boolean {
  if (cached < 0 || !Number.isInteger(Math.log2(leaderEpoch - cached))) return false;
  const [text, cachedText] = [String(leaderEpoch), String(cached)];
  return (
    text.length !== cachedText.length ||
    [...text].filter((digit, i) => digit !== cachedText[i]).length > 1
  );
}
