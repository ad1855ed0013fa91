/**
 * Surveys a `.log` file: finds its sound batches and its holes, and has `recovery-table.ts` judge each hole. The scan changes
 * nothing, and continues after a hole with the next sound batch.
 *
 * A record's value can contain bytes that look like batches. The scan therefore trusts a damaged batch's length whenever
 * it can, and otherwise resumes only where a chain of headers begins.
 */
import { assert } from '../../../base/assert.ts';
import {
  baseOffset,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  LOG_OVERHEAD_BYTES,
  lastOffset,
  MAGIC_POSITION,
  MAGIC_V2,
  magic,
  maxTimestamp,
  partitionLeaderEpoch,
  recordCount,
} from '../../../protocol/records/record-batch.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';
import type { LogFile } from '../file-pool.ts';
import type { Task } from '../tasks/task.ts';
import { findHeaderFault, hasValidCrc } from './batch-frame.ts';
import {
  BatchOrder,
  type NextHeader,
  nextHeaderAt,
  type OrderFault,
  type SegmentBounds,
} from './batch-order.ts';
import { countOffsets, hasLostWrite, isZeroed } from './broken-batch.ts';
import { FileWindow } from './file-window.ts';
import { factsOf, type Hole, type OffsetRange } from './hole.ts';
import { isLegacyMessage, legacyMessageBytes } from './legacy-message-format.ts';
import { NO_RUN, type Run, surveyRun } from './moved-run.ts';
import { type HoleFacts, judge, type Verdict } from './recovery-table.ts';

/** Receives each sound batch, in order. The bytes are valid only during the call. */
export type BatchVisitor = (buffer: Buffer, at: number, positionBytes: number) => void;

/** A larger batch is read only if a header follows it, so that a damaged length does not allocate a gigabyte. */
export const UNCONFIRMED_BYTES_MAX: number = 16 * 1024 * 1024;
/** A chain of headers of this length cannot lie inside a batch of the default `max.message.bytes`. */
const CHAIN_BYTES = 2 * 1024 * 1024;
/** Bounds the CRCs that the search for a batch's real end computes. */
const END_CANDIDATES_MAX = 8;

export class SegmentScan {
  /** The holes that the scan has passed, in file order, without the gaps that readers may skip. */
  readonly holes: Hole[] = [];
  /** The gaps with the verdict `assumed`. */
  readonly assumed: OffsetRange[] = [];
  readonly order: BatchOrder;
  /** The position of the next batch to check. */
  positionBytes = 0;
  /** The end offset of rejected batches that may be the log's last ones, or else a record's value. Otherwise 0. */
  ambiguousEndOffset = 0;
  private readonly bounds: SegmentBounds;
  private readonly window: FileWindow;
  private readonly visit: BatchVisitor;
  /** The start of the damage that no sound batch has followed yet. */
  private open: Omit<Hole, 'endBytes' | 'endOffset' | 'verdict'> | null = null;
  /** The last result of `offsetAt`, so that a hole of many batches is read once. */
  private counted = { startBytes: 0, startOffset: 0 };
  private lastRun: Run = NO_RUN;

  /** `buffer` is memory for the reads, which scans may share if they run one after another. */
  constructor(
    file: LogFile,
    bounds: SegmentBounds,
    visit: BatchVisitor,
    buffer: Buffer | null = null,
  ) {
    this.bounds = bounds;
    this.order = new BatchOrder(bounds);
    this.window = new FileWindow(file, bounds.sizeBytes, buffer);
    this.visit = visit;
  }

  /**
   * Takes the next batch from a caller that has verified its CRC, and may have only its header. Returns false if `run`
   * must judge it.
   */
  offer(buffer: Buffer, at: number, next: NextHeader | null): boolean {
    const { order } = this;
    assert(this.holes.length === 0 && this.open === null, 'batches are offered before any hole');
    if (!order.isRegular(buffer, at)) {
      const isFirstGap = !order.hasGaps && baseOffset(buffer, at) > order.nextOffset;
      if (isFirstGap || next === null || order.findFault(buffer, at, next) !== null) return false;
    }
    this.accept(buffer, at);
    return true;
  }

  *run(): Task<readonly Hole[]> {
    const { window, order, bounds } = this;
    while (this.positionBytes < window.sizeBytes) {
      const startBytes = this.positionBytes;
      if (!this.acceptRegular()) yield* this.step();
      // The file may turn out to be shorter than its bounds.
      assert(this.positionBytes >= Math.min(startBytes + 1, window.sizeBytes), 'the scan advances');
    }
    const { nextOffset } = order;
    const { endOffset, sizeBytes } = bounds;
    if (window.sizeBytes < sizeBytes) this.reject('it is missing', 'torn', sizeBytes);
    else if (nextOffset < endOffset && endOffset !== Infinity)
      this.reject('it is missing', 'none', sizeBytes);
    this.close(sizeBytes, endOffset === Infinity ? yield* this.findLogEnd() : endOffset);
    return this.holes;
  }

  /** Returns the offset at which a hole at the end of the log ends, or Infinity if nothing tells. */
  private *findLogEnd(): Task<number> {
    const { open, window } = this;
    const { cleanEndOffset } = this.bounds.evidence;
    if (open !== null && open.startOffset < cleanEndOffset) return cleanEndOffset;
    return yield* this.offsetAt(window.sizeBytes);
  }

  /** Returns the offset at this position if there is no gap before it, or Infinity if the open hole does not tell. */
  private *offsetAt(positionBytes: number): Task<number> {
    const { open } = this;
    if (open?.bytes !== 'other') return open === null ? this.order.nextOffset : Infinity;
    const from = this.counted.startBytes > open.startBytes ? this.counted : open;
    const bytes = yield* this.bytesAt(from.startBytes, positionBytes - from.startBytes);
    const startOffset = from.startOffset + countOffsets(bytes);
    this.counted = { startBytes: positionBytes, startOffset };
    return startOffset;
  }

  /** The fast path: accepts the next batch if it is in the window, intact, and exactly what was expected. */
  private acceptRegular(): boolean {
    const { window, positionBytes } = this;
    if (this.open !== null || !window.has(positionBytes, HEADER_SIZE_BYTES)) return false;
    const { buffer } = window;
    const at = window.at(positionBytes);
    if (findHeaderFault(buffer, at, Infinity) !== null) return false;
    if (!window.has(positionBytes, batchSizeBytes(buffer, at))) return false;
    if (!this.isRegular(at) || !hasValidCrc(buffer, at)) return false;
    this.accept(buffer, at);
    return true;
  }

  private *step(): Task {
    const { window, order, positionBytes } = this;
    const expected = yield* this.offsetAt(positionBytes);
    const end = yield* this.surveyGap(expected);
    const frameFault = yield* this.loadBatch(positionBytes);
    if (frameFault !== null) {
      const confirmedEnd = yield* this.findConfirmedEnd(positionBytes);
      const resumeBytes =
        confirmedEnd >= 0 ? confirmedEnd : yield* this.findResumption(positionBytes);
      const bytes = yield* this.classify(confirmedEnd >= 0);
      const reason = bytes === 'oldFormat' ? yield* this.nameFormat() : frameFault;
      this.reject(reason, bytes, resumeBytes);
      return;
    }
    if (this.open !== null || !this.isRegular(window.at(positionBytes))) {
      const sizeBytes = batchSizeBytes(window.buffer, window.at(positionBytes));
      const endBytes = positionBytes + sizeBytes;
      yield* window.load(positionBytes, sizeBytes + HEADER_SIZE_BYTES);
      const { buffer } = window;
      const nextAt = window.at(endBytes);
      const hasNext = window.has(endBytes, HEADER_SIZE_BYTES) && magic(buffer, nextAt) === MAGIC_V2;
      const next = hasNext ? nextHeaderAt(buffer, nextAt) : null;
      const at = window.at(positionBytes);
      const disorder =
        order.findFault(buffer, at, next) ??
        this.findLowered(at, expected, next) ??
        this.findMoved(at, next);
      const isClear = disorder !== null && !disorder.includesNext;
      const fault =
        (isClear ? disorder : (this.doubtGap(at, expected, end) ?? disorder)) ??
        (yield* this.findZeroedOffset(at, next));
      if (fault !== null) {
        const isNextIntact = fault.includesNext && (yield* this.loadBatch(endBytes)) === null;
        const nextBytes = isNextIntact ? batchSizeBytes(window.buffer, window.at(endBytes)) : 0;
        this.reject(fault.reason, yield* this.classify(true), endBytes + nextBytes);
        return;
      }
    }
    this.accept(window.buffer, window.at(positionBytes));
  }

  /** Tells what supports the base offset of the next batch, if it may have moved. */
  private *surveyGap(expected: number): Task<Run['end']> {
    const { window, bounds, positionBytes } = this;
    const { hasGaps } = this.order;
    if (expected === Infinity || (hasGaps && bounds.endOffset < Infinity)) return null;
    if (this.open !== null && positionBytes < this.lastRun.sharedEndBytes) return this.lastRun.end;
    if (!hasGaps) {
      const header = yield* this.bytesAt(positionBytes, HEADER_SIZE_BYTES);
      const endOffset = header.length === 0 ? expected : baseOffset(header, 0);
      if (endOffset <= expected) return null;
      // A gap that the log has recorded is not worth reading the segment twice.
      if (this.judgeGap({ startOffset: expected, endOffset }, 'refuted') === 'harmless')
        return null;
    }
    this.lastRun = yield* surveyRun(window, bounds, positionBytes, expected, hasGaps);
    return this.lastRun.end;
  }

  private judgeGap(gap: OffsetRange, end: HoleFacts['end']): Verdict {
    const facts = factsOf({ ...gap, bytes: 'none' }, this.bounds.evidence, this.order.hasGaps);
    return judge({ ...facts, end });
  }

  /** A single batch with a wrong base offset overlaps the next batch or segment. Several, or the log's last, only leave gaps. */
  private doubtGap(at: number, expected: number, end: Run['end']): OrderFault | null {
    const claimed = baseOffset(this.window.buffer, at);
    if (end === null || claimed <= expected) return null;
    const gap = { startOffset: expected, endOffset: claimed };
    if (this.maySkip(gap, this.judgeGap(gap, end))) return null;
    return { reason: `it starts at offset ${claimed}, not at ${expected}`, includesNext: false };
  }

  /**
   * Finds a batch that claims offsets of the damaged batches before it. Those could be stray copies that have no offsets here,
   * so what follows the batch must confirm that it belongs at `expected`.
   */
  private findLowered(at: number, expected: number, next: NextHeader | null): OrderFault | null {
    const { buffer } = this.window;
    const claimed = baseOffset(buffer, at);
    if (claimed >= expected) return null;
    if (this.followingOffset(next) - expected !== lastOffset(buffer, at) + 1 - claimed) return null;
    return { reason: `it starts at offset ${claimed}, not at ${expected}`, includesNext: false };
  }

  /**
   * Finds a batch whose base offset may have lost its leading bytes to the zeros before it. A zeroed sector that ends there
   * turns offset 11 into 0, or 260 into 4, and leaves the CRC valid. Any other result leaves the batch in the window.
   */
  private *findZeroedOffset(at: number, next: NextHeader | null): Task<OrderFault | null> {
    const { window, positionBytes, open } = this;
    if (open === null || positionBytes - open.startBytes < HEADER_SIZE_BYTES) return null;
    const claimed = baseOffset(window.buffer, at);
    let leastLoss = 1;
    while (leastLoss <= claimed) leastLoss *= 256;
    const fitsHigher = lastOffset(window.buffer, at) + leastLoss < this.followingOffset(next);
    if (claimed > 0 && !fitsHigher) return null;
    const startBytes = positionBytes - HEADER_SIZE_BYTES;
    const sizeBytes = HEADER_SIZE_BYTES + batchSizeBytes(window.buffer, at);
    const isLoaded = yield* window.load(startBytes, sizeBytes);
    const before = window.buffer.subarray(window.at(startBytes), window.at(positionBytes));
    if (isLoaded && !isZeroed(before)) return null;
    return { reason: 'its base offset may be zeroed', includesNext: false };
  }

  /** Returns the offset that follows the current batch, or 0 if nothing tells. */
  private followingOffset(next: NextHeader | null): number {
    const { endOffset, evidence } = this.bounds;
    return next?.baseOffset ?? (endOffset < Infinity ? endOffset : evidence.cleanEndOffset);
  }

  private isRegular(at: number): boolean {
    return this.order.isRegular(this.window.buffer, at) && this.findMoved(at, null) === null;
  }

  /** Finds a batch that both indexes put at other offsets. Those must be free, as an entry can stand for several batches. */
  private findMoved(at: number, next: NextHeader | null): OrderFault | null {
    const { buffer } = this.window;
    const { evidence, endOffset } = this.bounds;
    const indexed = evidence.indexedOffsetOf?.(this.positionBytes, maxTimestamp(buffer, at)) ?? -1;
    if (indexed < 0 || indexed >= (next?.baseOffset ?? endOffset)) return null;
    const claimed = baseOffset(buffer, at);
    const expected = claimed + indexed - lastOffset(buffer, at);
    if (claimed === expected || !this.order.admits(expected)) return null;
    return { reason: `it starts at offset ${claimed}, not at ${expected}`, includesNext: false };
  }

  private maySkip(gap: OffsetRange, verdict: Verdict): boolean {
    if (verdict === 'assumed') this.assumed.push(gap);
    return verdict === 'harmless' || verdict === 'assumed';
  }

  /** Tells what the rejected batch looks like. `isWhole` means that something other than its length shows where it ends. */
  private *classify(isWhole: boolean): Task<Hole['bytes']> {
    const { positionBytes } = this;
    if (this.open !== null) return this.open.bytes;
    const leftBytes = this.window.sizeBytes - positionBytes;
    const header = Buffer.from(
      yield* this.bytesAt(positionBytes, Math.min(leftBytes, HEADER_SIZE_BYTES)),
    );
    const oldBytes = legacyMessageBytes(header);
    if (oldBytes > 0 && isLegacyMessage(yield* this.bytesAt(positionBytes, oldBytes)))
      return 'oldFormat';
    if (header.length < HEADER_SIZE_BYTES) return 'torn';
    const hasHeader = !isWhole && this.isTrustedHeader(header);
    const batch = hasHeader
      ? yield* this.bytesAt(positionBytes, batchSizeBytes(header, 0))
      : header;
    return batch.length === 0 || hasLostWrite(batch, this.order.nextOffset) ? 'torn' : 'other';
  }

  private *nameFormat(): Task<string> {
    const [format] = yield* this.bytesAt(this.positionBytes + MAGIC_POSITION, 1);
    return `it has a message of format ${format}`;
  }

  /** Returns no bytes if the file ends before these do, or if they are too many. */
  private *bytesAt(positionBytes: number, sizeBytes: number): Task<Buffer> {
    const { window } = this;
    if (sizeBytes > UNCONFIRMED_BYTES_MAX || !(yield* window.load(positionBytes, sizeBytes)))
      return EMPTY_BYTES;
    return window.buffer.subarray(window.at(positionBytes), window.at(positionBytes) + sizeBytes);
  }

  /** Returns whether the length is believable: the fields on both sides of it are. */
  private isTrustedHeader(header: Buffer): boolean {
    const { order } = this;
    if (header.length === 0 || findHeaderFault(header, 0, Infinity) !== null) return false;
    return (
      order.admits(baseOffset(header, 0)) && order.admitsEpoch(partitionLeaderEpoch(header, 0))
    );
  }

  private accept(buffer: Buffer, at: number): void {
    if (this.open !== null) this.close(this.positionBytes, baseOffset(buffer, at));
    this.order.accept(buffer, at);
    this.visit(buffer, at, this.positionBytes);
    this.positionBytes += batchSizeBytes(buffer, at);
  }

  private reject(reason: string, bytes: Hole['bytes'], resumeBytes: number): void {
    const startOffset = this.order.nextOffset;
    this.open ??= { startBytes: this.positionBytes, startOffset, reason, bytes };
    this.order.followsDamage = true;
    this.positionBytes = resumeBytes;
  }

  private close(endBytes: number, endOffset: number): void {
    if (this.open === null) return;
    const hole = { endBytes, endOffset: Math.max(endOffset, this.open.startOffset), ...this.open };
    const verdict = judge(factsOf(hole, this.bounds.evidence, this.order.hasGaps));
    this.open = null;
    if (this.maySkip(hole, verdict)) {
      assert(hole.bytes === 'none', 'readers never skip invalid bytes');
      return;
    }
    assert((this.holes.at(-1)?.endOffset ?? 0) <= hole.startOffset, 'holes are in offset order');
    this.holes.push({ verdict, ...hole });
  }

  /** Loads the batch at this position into the window. Returns why it is not intact, or null. */
  private *loadBatch(positionBytes: number): Task<string | null> {
    const { window } = this;
    if (!(yield* window.load(positionBytes, HEADER_SIZE_BYTES)))
      return 'it is shorter than a header';
    const at = window.at(positionBytes);
    const fault = findHeaderFault(window.buffer, at, window.sizeBytes - positionBytes);
    if (fault !== null) return fault;
    const sizeBytes = batchSizeBytes(window.buffer, at);
    const isPlausible =
      sizeBytes <= UNCONFIRMED_BYTES_MAX || (yield* this.isBoundary(positionBytes + sizeBytes));
    return isPlausible && (yield* this.matchesCrc(positionBytes, sizeBytes))
      ? null
      : 'its CRC is wrong';
  }

  private *matchesCrc(positionBytes: number, sizeBytes: number): Task<boolean> {
    const { window } = this;
    if (!(yield* window.load(positionBytes, sizeBytes))) return false;
    return hasValidCrc(window.buffer, window.at(positionBytes), sizeBytes);
  }

  /** Returns whether the file ends at this position, or has a plausible header there. */
  private *isBoundary(positionBytes: number): Task<boolean> {
    const { window } = this;
    if (positionBytes === window.sizeBytes) return true;
    return (yield* window.load(positionBytes, HEADER_SIZE_BYTES)) && this.isHeader(positionBytes);
  }

  private isHeader(positionBytes: number): boolean {
    const { buffer } = this.window;
    const at = this.window.at(positionBytes);
    return (
      findHeaderFault(buffer, at, Infinity) === null && this.order.admits(baseOffset(buffer, at))
    );
  }

  /**
   * Returns where a batch ends whose length may be wrong, or -1: at the header up to which its CRC matches, or at the batch
   * that continues its offsets. Without this, a raised length would hide all later batches.
   */
  private *findConfirmedEnd(positionBytes: number): Task<number> {
    const { window } = this;
    const limitBytes = positionBytes + UNCONFIRMED_BYTES_MAX;
    const header = yield* this.bytesAt(positionBytes, HEADER_SIZE_BYTES);
    if (header.length === 0) return -1;
    const lastEnds = [positionBytes + batchSizeBytes(header, 0), limitBytes, window.sizeBytes];
    const nextOffsets = [lastOffset(header, 0) + 1, this.order.nextOffset + recordCount(header, 0)];
    const hasHeader = this.isTrustedHeader(header);
    let successorBytes = -1;
    let endBytes = positionBytes + HEADER_SIZE_BYTES - 1;
    for (let tries = 0; tries < END_CANDIDATES_MAX; tries++) {
      endBytes = yield* this.findHeader(endBytes + 1, limitBytes);
      if (yield* this.matchesCrc(positionBytes, endBytes - positionBytes)) return endBytes;
      if (endBytes === lastEnds[0]) return -1;
      if (lastEnds.includes(endBytes)) break;
      const isIntact =
        hasHeader && successorBytes < 0 && (yield* this.loadBatch(endBytes)) === null;
      const offset = isIntact ? baseOffset(window.buffer, window.at(endBytes)) : -1;
      if (offset > this.order.nextOffset && nextOffsets.includes(offset)) successorBytes = endBytes;
    }
    return successorBytes >= 0 && (yield* this.followChain(successorBytes)) < 0
      ? successorBytes
      : -1;
  }

  /** Returns the position of the next plausible header, or else `limitBytes` or the end of the file. */
  private *findHeader(fromBytes: number, limitBytes: number): Task<number> {
    const { window } = this;
    for (let at = fromBytes; at < limitBytes; at++) {
      if (!window.has(at, HEADER_SIZE_BYTES) && !(yield* window.load(at, HEADER_SIZE_BYTES)))
        return window.sizeBytes;
      if (window.buffer[window.at(at) + MAGIC_POSITION] === MAGIC_V2 && this.isHeader(at))
        return at;
    }
    return limitBytes;
  }

  /** Returns the position of the first batch after the broken one at `positionBytes`, or the end of the file. */
  private *findResumption(positionBytes: number): Task<number> {
    const header = yield* this.bytesAt(positionBytes, HEADER_SIZE_BYTES);
    if (!this.isTrustedHeader(header)) return yield* this.search(positionBytes + 1);
    const endBytes = positionBytes + batchSizeBytes(header, 0);
    return (yield* this.isBoundary(endBytes)) ? endBytes : yield* this.search(endBytes);
  }

  private *search(fromBytes: number): Task<number> {
    const { window } = this;
    for (let positionBytes = fromBytes; ; positionBytes++) {
      positionBytes = yield* this.findHeader(positionBytes, Infinity);
      if (positionBytes >= window.sizeBytes) return window.sizeBytes;
      if ((yield* this.loadBatch(positionBytes)) !== null) continue;
      const brokenAtBytes = yield* this.followChain(positionBytes);
      if (brokenAtBytes < 0) return positionBytes;
      positionBytes = brokenAtBytes;
    }
  }

  /** Follows the headers from an intact batch. Returns where something other than a header or zeros follows, or -1. */
  private *followChain(startBytes: number): Task<number> {
    const { window } = this;
    let nextOffset = 0;
    for (let positionBytes = startBytes; positionBytes < startBytes + CHAIN_BYTES; ) {
      if (!(yield* window.load(positionBytes, HEADER_SIZE_BYTES))) {
        // A batch inside a record's value is followed by the record's header count, which is one byte.
        // A real one is followed by nothing, or by a torn header, whose base offset begins with two zeros.
        // A single zero fits both.
        if (positionBytes >= window.sizeBytes) return -1;
        const left = yield* this.bytesAt(positionBytes, window.sizeBytes - positionBytes);
        if (left.length === 1 && left[0] === 0) this.ambiguousEndOffset = nextOffset;
        const isTorn = left.length >= LOG_OVERHEAD_BYTES || (left[0] === 0 && left[1] === 0);
        return isTorn ? -1 : positionBytes;
      }
      const { buffer } = window;
      const at = window.at(positionBytes);
      if (!this.isHeader(positionBytes)) {
        // Another hole begins here if a write was lost before or after the magic, or if the base offset is right.
        const isLost = (from: number, end: number): boolean =>
          isZeroed(buffer.subarray(at + from, at + end));
        const isTorn = isLost(0, MAGIC_POSITION + 1) || isLost(MAGIC_POSITION, HEADER_SIZE_BYTES);
        return isTorn || baseOffset(buffer, at) === nextOffset ? -1 : positionBytes;
      }
      if (baseOffset(buffer, at) < nextOffset) return positionBytes;
      nextOffset = lastOffset(buffer, at) + 1;
      positionBytes += batchSizeBytes(buffer, at);
    }
    return -1;
  }
}
