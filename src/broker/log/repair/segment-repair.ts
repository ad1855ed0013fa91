/**
 * Repairs a damaged segment with batches from other replicas. It writes a new file with the sound bytes and the fetched
 * ones, verifies it, and only then replaces the segment. Until that rename is durable, a crash leaves the old file and a
 * `.cleaned` file, which startup removes.
 *
 * Replicas of a compacted log differ, and a range of one cannot be mixed into another: the other replica may have removed a
 * tombstone or an abort marker whose records this log still has, or the reverse. Such a range is therefore taken only if it
 * has the size of the damaged bytes, or if neither log has compacted it. Otherwise the whole compacted part of the log is
 * replaced with one replica's version.
 */

import { assert } from '../../../base/assert.ts';
import {
  discardCleaned,
  flushCleaned,
  newCleanedSegment,
  swapIn,
} from '../cleaner/segment-swap.ts';
import { SlicePacer } from '../cleaner/slice-pacer.ts';
import { spareSpaceBytes } from '../disk-space.ts';
import { INDEX_SUFFIX } from '../file-names.ts';
import type { Log } from '../log.ts';
import { WINDOW_BYTES } from '../scan/file-window.ts';
import { type Evidence, type Hole, ONLY_BYTES } from '../scan/hole.ts';
import type { Segment } from '../segments/segment.ts';
import { RELATIVE_OFFSET_MAX } from '../segments/segment-state.ts';
import { addLostSegment } from '../soundness/lost-start.ts';
import {
  boundsOf,
  checkSegment,
  endOffsetOf,
  type SegmentReport,
} from '../soundness/segment-check.ts';
import { applyReport } from '../soundness/verify-segment.ts';
import { compactedEndOffset, mayBeCompacted } from '../state/compaction-history.ts';
import { flushOf, type Task } from '../tasks/task.ts';
import { reloadProducers } from '../truncation/log-truncation.ts';
import { deleteSegment } from '../writing/log-deletion.ts';
import { RangeFetch } from './range-fetch.ts';

/** Positions in a segment are 32-bit integers. */
const SEGMENT_BYTES_MAX = 0x7fff_ffff;

export class SegmentRepair {
  readonly log: Log;
  readonly segment: Segment;
  /** The range that the repair is fetching, or null. Its owner must supply it while it `isWaiting`. */
  fetch: RangeFetch | null = null;
  /** The ranges that the log has again. */
  repaired: readonly Hole[] = [];
  /** Why a range stays damaged although a replica may have it, or null. */
  obstacle: string | null = null;
  private isReplaced = false;
  /** The position in the old file up to which the new one is complete. */
  private copiedBytes = 0;
  private hasOtherVersion = false;
  private movesTransactions = false;

  constructor(log: Log, segment: Segment) {
    this.log = log;
    this.segment = segment;
  }

  get isStale(): boolean {
    return this.segment.file.isRetired && !this.isReplaced;
  }

  *run(): Task {
    const { log, segment } = this;
    log.beginRewrite();
    try {
      yield* this.close(segment);
      yield* this.writeNew([segment], (copy) => this.replaceRanges(copy));
      this.alignLostStart();
      if (!this.hasOtherVersion || segment.file.isRetired) return;
      const group = this.compactedSegments();
      yield* this.close(group.at(-1)!);
      yield* this.writeNew(group, (copy) => this.replaceAll(copy, group));
    } finally {
      log.endRewrite();
    }
  }

  /** A lost first segment begins at the log start offset. After DeleteRecords that can be inside a batch, which must fit in. */
  private alignLostStart(): void {
    const { log, segment } = this;
    const offset = this.fetch?.startBatchOffset ?? -1;
    if (offset < 0 || segment.sizeBytes > 0 || segment !== log.segments.first) return;
    deleteSegment(log, segment, 0);
    log.store.disk.flushDirectorySync(log.directory);
    addLostSegment(log, offset);
  }

  private hasSpace(neededBytes: number): boolean {
    const { store, logDirectory } = this.log;
    if (spareSpaceBytes(store.disk, logDirectory.path) >= neededBytes) return true;
    this.obstacle = `the repair needs ${neededBytes} bytes of free space beyond the reserve for appends`;
    return false;
  }

  private *close(segment: Segment): Task {
    const { log } = this;
    if (segment === log.segments.active) log.roll(log.store.wallMs);
    yield () => segment.writtenBytes >= segment.sizeBytes;
  }

  /** Runs `fill` on a new segment, and removes that segment unless `fill` has put it into the log. */
  private *writeNew(old: readonly Segment[], fill: (copy: Segment) => Task): Task {
    const { log } = this;
    const { store, logDirectory } = log;
    assert(!this.isReplaced, 'a repair replaces its segment once');
    if (!this.hasSpace(2 * old.reduce((sum, it) => sum + it.sizeBytes, 0))) return;
    const copy = newCleanedSegment(log, old[0]!.baseOffset, old.at(-1)!.createdAtMs);
    copy.onModified(old.at(-1)!.modifiedAtMs);
    try {
      yield* fill(copy);
    } finally {
      if (!this.isReplaced) store.files.retire(copy.file);
      if (!log.isOffline) {
        store.attempt(logDirectory, `repairing ${log.directory}`, () => {
          if (this.isReplaced) log.endSwap();
          else discardCleaned(log, copy);
        });
      }
      log.setSwap(null);
    }
  }

  private *replaceRanges(copy: Segment): Task {
    const { log, segment } = this;
    const { damage } = segment.soundness;
    const repaired: Hole[] = [];
    for (const range of damage) if (yield* this.replaceRange(copy, range)) repaired.push(range);
    if (repaired.length === 0) return;
    yield* this.copyUpTo(copy, segment.sizeBytes);
    const endOffset = endOffsetOf(log, segment);
    const lacksEnd = damage.some((it) => it.endOffset === endOffset && !repaired.includes(it));
    const report = yield* this.check(copy, endOffset, !lacksEnd);
    if (report.damage.length > damage.length - repaired.length) {
      // More of the old file has been damaged since its check.
      log.requestCheck(segment, false);
      return;
    }
    // Only the old index files show a batch that has moved within a gap, so they must stay until it is repaired too.
    const hidesDamage = report.damage.length < damage.length - repaired.length;
    if (hidesDamage && report.hasGaps) return;
    yield flushOf(log, copy.file);
    this.replaceFile(copy, report);
    this.repaired = repaired.map((it) => ({ ...it, endOffset: Math.min(it.endOffset, endOffset) }));
  }

  /** Writes the new file up to the end of this range. Returns false, and leaves the range to copy, if no replica has it. */
  private *replaceRange(copy: Segment, range: Hole): Task<boolean> {
    const { log, segment } = this;
    const { startBytes, endBytes, startOffset, endOffset } = range;
    const allowsGaps = segment.soundness.hasGaps || mayBeCompacted(log, startOffset);
    // One empty segment can stand for many removed ones.
    const bytesMax = segment.sizeBytes === 0 ? log.config.segmentBytes : Infinity;
    const fetch = new RangeFetch(log, startOffset, endOffset, allowsGaps, bytesMax);
    // The old bytes are copied only once a replica has responded, so that a futile attempt is cheap.
    let batches = yield* this.take(fetch);
    if (batches === null) return false;
    yield* this.copyUpTo(copy, startBytes);
    const positionBytes = copy.sizeBytes;
    for (; batches !== null && batches.length > 0; batches = yield* this.take(fetch)) {
      yield* this.write(copy, batches);
    }
    const hasSameSize = copy.sizeBytes - positionBytes === endBytes - startBytes;
    const isUncompacted = fetch.isDense && this.compactedEndOffset() <= startOffset;
    const fits =
      !allowsGaps || fetch.wasEmpty || isUncompacted || (hasSameSize && endBytes > startBytes);
    if (batches !== null && fits) {
      if (!fetch.isDense) log.missing.tombstones.extendTo(fetch.endOffset);
      this.copiedBytes = endBytes;
      if (fetch.endOffset < endOffset) {
        addLostSegment(log, fetch.endOffset);
        segment.soundness.setDamage([{ ...range, endOffset: fetch.endOffset }]);
      }
      return true;
    }
    this.hasOtherVersion ||= batches !== null;
    const { disk, files } = log.store;
    disk.truncate(files.use(copy.file), positionBytes);
    copy.onFileCut(positionBytes);
    return false;
  }

  private *replaceAll(copy: Segment, group: readonly Segment[]): Task {
    const { log } = this;
    const endOffset = endOffsetOf(log, group.at(-1)!);
    const fetch = new RangeFetch(log, copy.baseOffset, endOffset, true);
    for (
      let batches = yield* this.take(fetch);
      batches?.length !== 0;
      batches = yield* this.take(fetch)
    ) {
      if (batches === null) return;
      const isTooLong = endOffset - copy.baseOffset > RELATIVE_OFFSET_MAX;
      if (isTooLong || copy.sizeBytes + batches.length > SEGMENT_BYTES_MAX) {
        this.obstacle =
          'the replicas are compacted differently, and the log is too large to replace';
        return;
      }
      yield* this.write(copy, batches);
    }
    const report = yield* this.check(copy, endOffset, true);
    if (report.damage.length > 0) return;
    copy.adoptIndexes(report.rebuilt);
    // A transaction that is aborted later may begin earlier in this version. The later snapshots must not outlive the swap.
    this.movesTransactions = report.firstOpenOffset !== Infinity;
    if (this.movesTransactions) log.snapshots.removeOutside(-1, copy.baseOffset);
    yield* flushCleaned(log, copy);
    log.missing.expect(0, endOffset);
    log.missing.tombstones.extendTo(endOffset);
    // The other replica may have records that this log's cleaner had removed. They must go again before their tombstones do.
    log.markUncleanedFrom(copy.baseOffset);
    if (log.isOffline) return;
    const damage = group.flatMap(({ soundness }) => soundness.damage);
    const onSwapped = (): void => {
      this.isReplaced = true;
      this.repaired = damage;
      this.onReplaced(copy, group, { ...report, indexFaults: [], hasOtherAborts: false });
    };
    yield* swapIn(log, copy, group, endOffset, new SlicePacer(), () => false, onSwapped);
  }

  /** Returns the next batches of the range: none at its end, and null if no replica can supply them. */
  private *take(fetch: RangeFetch): Task<Buffer | null> {
    this.fetch = fetch;
    fetch.ask();
    yield () => !fetch.isWaiting;
    // The size of removed files is not known in advance, and they were probably removed because the disk was full.
    return fetch.batches?.length && !this.hasSpace(fetch.sizeBytes + fetch.batches.length)
      ? null
      : fetch.batches;
  }

  private *write(copy: Segment, bytes: Buffer): Task {
    yield { kind: 'write', file: copy.file, positionBytes: copy.sizeBytes, bytes };
    copy.onQueued(bytes.length);
    copy.onWritten(copy.sizeBytes);
    yield 'slice';
  }

  private *copyUpTo(copy: Segment, endBytes: number): Task {
    assert(this.copiedBytes <= endBytes, 'the old file is copied in order');
    const buffer = Buffer.allocUnsafeSlow(Math.min(WINDOW_BYTES, endBytes - this.copiedBytes));
    while (this.copiedBytes < endBytes) {
      const bytes = buffer.subarray(0, endBytes - this.copiedBytes);
      // The check of the new file finds what a short read has left out.
      bytes.fill(
        0,
        yield { kind: 'read', file: this.segment.file, positionBytes: this.copiedBytes, bytes },
      );
      yield* this.write(copy, bytes);
      this.copiedBytes += bytes.length;
    }
  }

  private *check(copy: Segment, endOffset: number, mayEndEarly: boolean): Task<SegmentReport> {
    const evidence: Evidence = {
      ...ONLY_BYTES,
      excuseFor: () => (mayEndEarly ? 'compacted' : 'none'),
    };
    const { log } = this;
    const bounds = { ...boundsOf(log, copy), endOffset, doubtsEpochs: false, evidence };
    const report = yield* checkSegment(log, copy, bounds);
    return { ...report, indexFaults: [] };
  }

  /**
   * Renames the new file over the old one. The offset index is missing meanwhile, so that a startup after a crash rebuilds
   * all indexes from whichever file it finds.
   */
  private replaceFile(copy: Segment, report: SegmentReport): void {
    const { log, segment } = this;
    const { disk, files, coldReads } = log.store;
    assert(
      log.segments.all.includes(segment) && segment !== log.segments.active,
      'a repair replaces a closed segment',
    );
    assert(this.copiedBytes === segment.sizeBytes, 'the new file covers all of the old one');
    assert(report.bounds.sizeBytes === copy.sizeBytes, 'all of the new file has been checked');
    const indexPath = segment.pathOf(INDEX_SUFFIX);
    if (disk.exists(indexPath)) disk.remove(indexPath);
    disk.flushDirectorySync(log.directory);
    files.retire(segment.file);
    files.close(copy.file);
    copy.renameFiles('');
    this.isReplaced = true;
    log.segments.add(copy);
    disk.flushDirectorySync(log.directory);
    copy.adoptIndexes(report.rebuilt);
    // If the end is still missing, the index files must say so.
    copy.soundness.setDamage(report.damage, report.undecidedOffsets);
    copy.replaceIndexFiles();
    if (!segment.isFlushedWhole) copy.markUnflushed();
    log.tail.forgetBefore(report.bounds.endOffset);
    coldReads.forget(log);
    this.onReplaced(copy, [segment], { ...report, hasOtherAborts: false });
  }

  private onReplaced(copy: Segment, old: readonly Segment[], report: SegmentReport): void {
    const { log } = this;
    assert(log.segments.all.includes(copy), 'the new segment is in the log');
    applyReport(log, copy, report, false);
    log.store.damagedLogs.add(log);
    // The producer snapshot between two lost segments was built without the records of the first.
    const next = log.segments.after(copy)!;
    if (next.sizeBytes === 0 && next.soundness.damage.length > 0)
      log.snapshots.remove(next.baseOffset);
    // An earlier startup may have saved a producer snapshot without the damaged batches, and ended before it wrote
    // `skipped-damage`. Such damage lies in one of the last two segments.
    const isRecent =
      copy.baseOffset < log.loadedEndOffset &&
      log.segments.floorIndex(copy.baseOffset) >= log.segments.count - 2;
    const wasSkipped = old.some(({ soundness }) => soundness.wasReplayedDamaged);
    if (!isRecent && !wasSkipped && !this.movesTransactions) return;
    // Everything that was derived from the producer state may lack the repaired batches.
    log.snapshots.removeOutside(-1, copy.baseOffset);
    // A reload would forget the batches of later damage, so a mere precaution waits for that repair.
    const damaged = log.missing.damageFrom(report.bounds.endOffset).at(-1)?.segment;
    if (wasSkipped || damaged === undefined) reloadProducers(log, log.store.wallMs);
    else damaged.soundness.onReplayedDamaged();
    log.missing.saveSkipped();
    log.producers.onHighWatermark(log.highWatermark);
    for (const later of log.segments.between(report.bounds.endOffset, Infinity))
      later.soundness.onEarlierRepair();
    log.distrustAppended();
  }

  /** Returns the offset below which this log has been compacted, by its own cleaner or by a leader's. */
  private compactedEndOffset(): number {
    const { log } = this;
    const last = log.segments.all.findLast(({ soundness }) => soundness.hasGaps);
    const copiedEndOffset = last === undefined ? 0 : endOffsetOf(log, last);
    return Math.max(compactedEndOffset(log), copiedEndOffset);
  }

  private compactedSegments(): Segment[] {
    const { log, segment } = this;
    return log.segments.between(0, Math.max(this.compactedEndOffset(), segment.baseOffset + 1));
  }
}
