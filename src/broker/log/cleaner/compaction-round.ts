/**
 * One compaction round for one log (Kafka's Cleaner.doClean). It is a generator that yields after each bounded piece of
 * work and while it waits for the disk:
 *
 * 1. Verify the segments that the round depends on, unless they are trusted.
 * 2. Build a map from each key in the dirty section to its latest offset, until the map is full.
 * 3. Copy all segments from the log start to the end of the mapped range, in groups, omitting superseded records.
 * 4. Replace each group with its new segment.
 *
 * A truncation ends the round, as does removing `compact` from `cleanup.policy`, but a swap that has begun is completed first.
 */

import { ProtocolError } from '../../../protocol/protocol-error.ts';
import {
  hasProducerId,
  isControlBatch,
  lastOffset,
  maxTimestamp,
  producerId,
} from '../../../protocol/records/record-batch.ts';
import { decompressedBytesMaxFor, RecordCursor } from '../../../protocol/records/record-cursor.ts';
import type { Log } from '../log.ts';
import type { Segment } from '../segments/segment.ts';
import { verifySegment } from '../soundness/verify-segment.ts';
import type { LogStore } from '../state/log-store.ts';
import type { Task } from '../tasks/task.ts';
import { recallRecentBatches } from '../writing/duplicate-search.ts';
import { BatchFilter } from './batch-filter.ts';
import type { LogToClean } from './cleanable.ts';
import { CleanedTransactions, collectAborted } from './cleaned-transactions.ts';
import type { OffsetMap } from './offset-map.ts';
import { findPinnedOffsets, type RecordPins } from './record-pins.ts';
import { groupSegments } from './segment-groups.ts';
import { SegmentReader } from './segment-reader.ts';
import { discardCleaned, flushCleaned, newCleanedSegment, swapIn } from './segment-swap.ts';
import type { SlicePacer } from './slice-pacer.ts';

export type CleaningStats = { bytesBefore: number; bytesAfter: number; segmentsBefore: number };

export class CompactionRound {
  readonly log: Log;
  readonly stats: CleaningStats;
  /** Whether a cleaned segment has taken over, and its files still have the `.swap` suffix. */
  isSwapping = false;
  private readonly store: LogStore;
  private readonly work: LogToClean;
  private readonly map: OffsetMap;
  private readonly pacer: SlicePacer;
  private readonly input: Buffer;
  private readonly wallMs: number;
  /** How far the local clock is ahead of `wallMs`. A new delete horizon counts from the later of the two. */
  private readonly clockLeadMs: number;
  private readonly layoutVersion: number;
  private readonly keepsTombstones: boolean;
  private readonly decompressedBytesMax: number;
  private readonly output: Buffer;
  private outputBytes = 0;
  /** The offset after the last batch that the round has kept. */
  private keptEndOffset = 0;
  /** The offset after the last tombstone or marker that the round has removed. */
  private removedEndOffset = 0;
  private readonly lastMappedOffsets: Map<number, number> = new Map();
  private pinnedOffsets: ReadonlySet<number> = new Set();

  constructor(
    store: LogStore,
    work: LogToClean,
    map: OffsetMap,
    pacer: SlicePacer,
    ioBufferBytes: number,
    wallMs: number,
  ) {
    this.log = work.log;
    this.stats = { bytesBefore: 0, bytesAfter: 0, segmentsBefore: 0 };
    this.store = store;
    this.work = work;
    this.map = map;
    this.pacer = pacer;
    this.input = Buffer.allocUnsafeSlow(ioBufferBytes);
    this.wallMs = wallMs;
    this.clockLeadMs = store.wallMs - wallMs;
    this.layoutVersion = work.log.layoutVersion;
    this.keepsTombstones = store.nowMs < work.log.keepsTombstonesUntilMs;
    // Use the same decompression limit as produce validation.
    const { maxMessageBytes, maxDecompressedMessageBytes } = work.log.config;
    this.decompressedBytesMax = decompressedBytesMaxFor(
      maxMessageBytes,
      maxDecompressedMessageBytes,
    );
    this.output = Buffer.allocUnsafeSlow(ioBufferBytes);
  }

  /** Whether the round must be aborted: the log was truncated or deleted, is no longer compacted, or now keeps its tombstones. */
  get isStale(): boolean {
    const { log } = this;
    if (!this.keepsTombstones && this.store.nowMs < log.keepsTombstonesUntilMs) return true;
    return log.isOffline || log.layoutVersion !== this.layoutVersion || !log.config.cleanupCompact;
  }

  /**
   * Runs the compaction round. Returns the offset below which the log is now compacted, or -1 if the round was aborted.
   */
  *run(pins: RecordPins | undefined): Task<number> {
    const { log, work, map } = this;
    if (log.isVerified && !(yield* this.verify())) return -1;
    while (!this.isStale && recallRecentBatches(log)) yield 'slice';
    yield* this.buildMap();
    const endOffset = map.latestOffset + 1;
    if (endOffset <= work.firstDirtyOffset) {
      throw new ProtocolError('the keys of one batch do not fit in log.cleaner.dedupe.buffer.size');
    }
    const segments = log.segments.all.filter(({ baseOffset }) => baseOffset < endOffset);
    if (pins !== undefined) {
      const { input, pacer, decompressedBytesMax } = this;
      const scan = { segments, endOffset, input, pacer, decompressedBytesMax };
      this.pinnedOffsets = yield* findPinnedOffsets(pins, scan);
    }
    const { firstUncleanableOffset } = work;
    const groups = yield* groupSegments(segments, log.config, firstUncleanableOffset, this.pacer);
    const transactions = new CleanedTransactions();
    for (const group of groups) {
      // Check `isStale` before each group of segments, because `LogCleaner` skips that check while the previous group
      // is being replaced by its cleaned segment.
      if (this.isStale || !(yield* this.cleanGroup(group, transactions))) return -1;
    }
    return endOffset;
  }

  /** Returns false if the log has damage. Later segments matter only for their transaction indexes. */
  private *verify(): Task<boolean> {
    const { log, pacer } = this;
    let hasTransactions = false;
    for (const segment of [...log.segments.all]) {
      const { soundness, sizeBytes } = segment;
      const isCleaned = segment.baseOffset < this.work.firstUncleanableOffset;
      if (!isCleaned && !hasTransactions) break;
      // Loading the index may show that it has changed since the last check.
      void segment.txnIndex;
      const isTrusted = !isCleaned || soundness.trustedEndBytes(0, this.store.nowMs) >= sizeBytes;
      if (!soundness.isChecked || !isTrusted) {
        yield* verifySegment(log, segment);
        pacer.movedBytes += sizeBytes;
      }
      hasTransactions ||= soundness.hasTransactions;
    }
    return log.damage.length === 0;
  }

  private *buildMap(): Task {
    const { log, map, work } = this;
    const { firstDirtyOffset: start, firstUncleanableOffset: end } = work;
    const transactions = new CleanedTransactions();
    transactions.add(collectAborted(log, start, end));
    const dirty = log.segments.between(start, end);
    for (let i = 0; i < dirty.length; i++) {
      const segment = dirty[i]!;
      const isWhole = yield* this.mapSegment(segment, transactions);
      if (!isWhole) return;
      // Extend the offset map's range to the end of this segment, even if an earlier compaction removed its last
      // records.
      map.updateLatestOffset((dirty[i + 1]?.baseOffset ?? end) - 1);
    }
  }

  /** Adds the keys of a segment to the offset map. Returns false if the map filled up before the end of the segment. */
  private *mapSegment(segment: Segment, transactions: CleanedTransactions): Task<boolean> {
    const { map, pacer } = this;
    const start = this.work.firstDirtyOffset;
    const reader = new SegmentReader(segment, this.input);
    const cursor = new RecordCursor();
    let position = segment.findStartSync(start);
    while (position < segment.sizeBytes) {
      yield* reader.load(position);
      pacer.movedBytes += reader.batchBytes;
      const { buffer, at } = reader;
      this.noteProducer(buffer, at);
      if (isControlBatch(buffer, at)) {
        transactions.onControlBatch(buffer, at);
      } else if (!transactions.onBatch(buffer, at) && lastOffset(buffer, at) >= start) {
        yield* pacer.open(cursor, buffer, at, this.decompressedBytesMax);
        while (cursor.next()) {
          if (cursor.keySizeBytes >= 0 && cursor.offset >= start) {
            if (map.isFull) return false;
            map.put(cursor.bytes, cursor.keyStart, cursor.keySizeBytes, cursor.offset);
          }
          if (pacer.isSpentAfter(cursor.recordEnd - cursor.recordStart)) yield 'slice';
        }
        cursor.clear();
      }
      if (lastOffset(buffer, at) >= start) map.updateLatestOffset(lastOffset(buffer, at));
      position += reader.batchBytes;
    }
    return true;
  }

  private noteProducer(buffer: Buffer, at: number): void {
    if (!hasProducerId(buffer, at) || isControlBatch(buffer, at)) return;
    const id = producerId(buffer, at);
    if (this.log.producers.find(id)) this.lastMappedOffsets.set(id, lastOffset(buffer, at));
  }

  /**
   * Compacts a group of adjacent segments into one new segment that replaces them. Returns false if the log changed
   * meanwhile and the new segment was discarded.
   */
  private *cleanGroup(group: readonly Segment[], transactions: CleanedTransactions): Task<boolean> {
    const { log, store, stats, pacer } = this;
    const first = group[0]!;
    const last = group.at(-1)!;
    const cleaned = newCleanedSegment(log, first.baseOffset, last.createdAtMs);
    cleaned.onModified(last.modifiedAtMs);
    let isIn = false;
    try {
      transactions.index = cleaned.txnIndex;
      for (const segment of group) yield* this.copySegment(segment, cleaned, transactions);
      yield* this.writeOutput(cleaned);
      yield* flushCleaned(log, cleaned);
      yield* log.missing.tombstones.extendForCleaner(log, this.removedEndOffset);
      cleaned.soundness.noteGaps();
      if (group.some((it) => it.soundness.hasTransactions)) cleaned.soundness.noteTransactions();
      cleaned.soundness.trust(0, cleaned.sizeBytes, store.nowMs, store.options.trustMs);
      const endOffset = log.segments.after(group.at(-1)!)!.baseOffset;
      if (this.keptEndOffset < endOffset) {
        log.missing.expect(0, this.work.firstUncleanableOffset);
      }
      const isStale = (): boolean => this.isStale;
      isIn = yield* swapIn(log, cleaned, group, endOffset, pacer, isStale, () => {
        isIn = true;
        this.isSwapping = true;
        log.missing.tombstones.onCleaned(this.removedEndOffset);
      });
      this.isSwapping = false;
    } finally {
      transactions.index = null;
      if (!isIn) {
        store.files.retire(cleaned.file);
        // Remove the unused `.cleaned` files. If the log was deleted, they are removed with its directory instead.
        if (!log.isOffline) {
          const doing = `removing ${cleaned.file.path}`;
          store.attempt(log.logDirectory, doing, () => discardCleaned(log, cleaned));
        }
      }
      log.setSwap(null);
    }
    if (!isIn) return false;
    for (const segment of group) stats.bytesBefore += segment.sizeBytes;
    stats.segmentsBefore += group.length;
    stats.bytesAfter += cleaned.sizeBytes;
    return true;
  }

  private *copySegment(
    segment: Segment,
    cleaned: Segment,
    transactions: CleanedTransactions,
  ): Task {
    const { log, pacer, map } = this;
    const segmentEnd = log.segments.after(segment)!.baseOffset;
    transactions.add(collectAborted(log, segment.baseOffset, segmentEnd));
    const filter = new BatchFilter(
      {
        map,
        pinnedOffsets: this.pinnedOffsets,
        transactions,
        producers: log.producers,
        durableEndOffset: Math.min(log.recoveryPoint, log.highWatermark),
        lastMappedOffsets: this.lastMappedOffsets,
        firstDirtyOffset: this.work.firstDirtyOffset,
        endOffset: this.work.firstUncleanableOffset,
        wallMs: this.wallMs,
        deleteRetentionMs: log.config.deleteRetentionMs + this.clockLeadMs,
        keepsTombstones: this.keepsTombstones,
        decompressedBytesMax: this.decompressedBytesMax,
      },
      pacer,
    );
    const reader = new SegmentReader(segment, this.input);
    let position = 0;
    while (position < segment.sizeBytes) {
      yield* reader.load(position);
      pacer.movedBytes += reader.batchBytes;
      const { batchBytes } = reader;
      const kept = yield* filter.filter(reader.buffer, reader.at);
      if (kept !== null) yield* this.append(kept, cleaned);
      position += batchBytes;
      yield* pacer.spend(0);
    }
    this.removedEndOffset = Math.max(this.removedEndOffset, filter.removedEndOffset);
  }

  private *append(batch: Buffer, cleaned: Segment): Task {
    if (this.outputBytes + batch.length > this.output.length) yield* this.writeOutput(cleaned);
    const position = cleaned.sizeBytes;
    const { config } = this.log;
    const last = lastOffset(batch, 0);
    cleaned.indexBatch(config, last, maxTimestamp(batch, 0), position, batch.length);
    cleaned.onQueued(batch.length);
    this.keptEndOffset = last + 1;
    if (batch.length > this.output.length) {
      yield { kind: 'write', file: cleaned.file, positionBytes: position, bytes: batch };
      cleaned.onWritten(position + batch.length);
      this.pacer.movedBytes += batch.length;
      return;
    }
    batch.copy(this.output, this.outputBytes);
    this.outputBytes += batch.length;
  }

  private *writeOutput(cleaned: Segment): Task {
    if (this.outputBytes === 0) return;
    const bytes = this.output.subarray(0, this.outputBytes);
    yield { kind: 'write', file: cleaned.file, positionBytes: cleaned.writtenBytes, bytes };
    cleaned.onWritten(cleaned.writtenBytes + bytes.length);
    this.pacer.movedBytes += bytes.length;
    this.outputBytes = 0;
    yield* this.pacer.spend(bytes.length);
  }
}
