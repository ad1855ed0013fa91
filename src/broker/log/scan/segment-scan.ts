/**
 * Finds the sound batches and the damaged ranges of a `.log` file. After a damaged batch, the scan continues with the
 * next sound one.
 *
 * A record's value can contain bytes that look like batches. The scan therefore trusts a damaged batch's length whenever
 * it can, and otherwise resumes only where a chain of headers begins.
 */
import {
  baseOffset,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  LOG_OVERHEAD_BYTES,
  lastOffset,
  MAGIC_POSITION,
  MAGIC_V2,
  magic,
} from '../../../protocol/records/record-batch.ts';
import type { LogFile } from '../file-pool.ts';
import type { Task } from '../tasks/task.ts';
import { findHeaderFault, hasValidCrc } from './batch-frame.ts';
import { BatchOrder, type NextHeader, nextHeaderAt, type SegmentBounds } from './batch-order.ts';
import { FileWindow } from './file-window.ts';

/** The bytes of a segment that cannot be trusted, and the offsets that they may have held. Either range can be empty. */
export type Damage = {
  readonly startBytes: number;
  readonly endBytes: number;
  readonly startOffset: number;
  /** Exclusive. Infinity if the damage reaches the end of a segment whose end offset is not known. */
  readonly endOffset: number;
  /** What is wrong with the first batch, such as "its CRC is wrong". */
  readonly reason: string;
};

/** Receives each sound batch, in order. The bytes are valid only during the call. */
export type BatchVisitor = (buffer: Buffer, at: number, positionBytes: number) => void;

/** A larger batch is read only if a header follows it, so that a damaged length does not allocate a gigabyte. */
export const UNCONFIRMED_BYTES_MAX: number = 16 * 1024 * 1024;
/** A chain of headers of this length cannot lie inside a batch of the default `max.message.bytes`. */
const CHAIN_BYTES = 2 * 1024 * 1024;
const ZEROS = Buffer.alloc(MAGIC_POSITION + 1);

/** Returns a text such as "offsets 5 to 9 (the batch at byte 300: its CRC is wrong)". */
export function describeDamage(damage: Damage): string {
  const { startOffset, endOffset, startBytes, endBytes, reason } = damage;
  const offsets =
    endOffset === Infinity
      ? `the offsets from ${startOffset} on`
      : `offsets ${startOffset} to ${endOffset - 1}`;
  if (endBytes === 0 && startOffset < endOffset) return `${offsets} (the file is missing or empty)`;
  const where = startOffset < endOffset ? offsets : `no offsets, before offset ${endOffset}`;
  return `${where} (the batch at byte ${startBytes}: ${reason})`;
}

export class SegmentScan {
  /** The damaged ranges that the scan has passed, in file order. */
  readonly damage: Damage[] = [];
  readonly order: BatchOrder;
  /** The position of the next batch to check. */
  positionBytes = 0;
  private readonly bounds: SegmentBounds;
  private readonly window: FileWindow;
  private readonly visit: BatchVisitor;
  /** The start of the damage that no sound batch has followed yet. */
  private open: Omit<Damage, 'endBytes' | 'endOffset'> | null = null;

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
    if (!order.isRegular(buffer, at)) {
      if (next === null || order.findFault(buffer, at, next) !== null) return false;
    }
    this.accept(buffer, at);
    return true;
  }

  *run(): Task<readonly Damage[]> {
    const { window, order, bounds } = this;
    while (this.positionBytes < window.sizeBytes) {
      if (!this.acceptRegular()) yield* this.step();
    }
    const { nextOffset } = order;
    const { endOffset, sizeBytes } = bounds;
    const lacksEnd = nextOffset < endOffset && endOffset !== Infinity;
    if (
      window.sizeBytes < sizeBytes ||
      (lacksEnd && !bounds.isGapExpected(nextOffset, endOffset, order.hasGaps))
    ) {
      this.reject('it is missing', sizeBytes);
    }
    this.close(sizeBytes, endOffset);
    return this.damage;
  }

  /** The fast path: accepts the next batch if it is in the window, intact, and exactly what was expected. */
  private acceptRegular(): boolean {
    const { window, positionBytes } = this;
    if (!window.has(positionBytes, HEADER_SIZE_BYTES)) return false;
    const { buffer } = window;
    const at = window.at(positionBytes);
    if (findHeaderFault(buffer, at, Infinity) !== null) return false;
    if (!window.has(positionBytes, batchSizeBytes(buffer, at))) return false;
    if (!this.order.isRegular(buffer, at) || !hasValidCrc(buffer, at)) return false;
    this.accept(buffer, at);
    return true;
  }

  private *step(): Task {
    const { window, order, positionBytes } = this;
    const frameFault = yield* this.loadBatch(positionBytes);
    if (frameFault !== null) {
      this.reject(frameFault, yield* this.findResumption(positionBytes));
      return;
    }
    if (!order.isRegular(window.buffer, window.at(positionBytes))) {
      const sizeBytes = batchSizeBytes(window.buffer, window.at(positionBytes));
      const endBytes = positionBytes + sizeBytes;
      yield* window.load(positionBytes, sizeBytes + HEADER_SIZE_BYTES);
      const { buffer } = window;
      const nextAt = window.at(endBytes);
      const hasNext = window.has(endBytes, HEADER_SIZE_BYTES) && magic(buffer, nextAt) === MAGIC_V2;
      const next = hasNext ? nextHeaderAt(buffer, nextAt) : null;
      const fault = order.findFault(buffer, window.at(positionBytes), next);
      if (fault !== null) {
        const isNextIntact = fault.includesNext && (yield* this.loadBatch(endBytes)) === null;
        const nextBytes = isNextIntact ? batchSizeBytes(window.buffer, window.at(endBytes)) : 0;
        this.reject(fault.reason, endBytes + nextBytes);
        return;
      }
    }
    this.accept(window.buffer, window.at(positionBytes));
  }

  private accept(buffer: Buffer, at: number): void {
    if (this.open !== null) this.close(this.positionBytes, baseOffset(buffer, at));
    this.order.accept(buffer, at);
    this.visit(buffer, at, this.positionBytes);
    this.positionBytes += batchSizeBytes(buffer, at);
  }

  private reject(reason: string, resumeBytes: number): void {
    this.open ??= { startBytes: this.positionBytes, startOffset: this.order.nextOffset, reason };
    this.order.followsDamage = true;
    this.positionBytes = resumeBytes;
  }

  private close(endBytes: number, endOffset: number): void {
    if (this.open !== null) this.damage.push({ endBytes, endOffset, ...this.open });
    this.open = null;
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

  /** Returns the position of the first batch after the broken one at `positionBytes`, or the end of the file. */
  private *findResumption(positionBytes: number): Task<number> {
    const { window } = this;
    if (!(yield* window.load(positionBytes, HEADER_SIZE_BYTES))) return window.sizeBytes;
    const statedBytes = batchSizeBytes(window.buffer, window.at(positionBytes));
    const hasHeader = this.isHeader(positionBytes);
    // The CRC confirms the length, as it is or with one bit flipped back.
    for (let bit = -1; bit < 32; bit++) {
      const length = (statedBytes - LOG_OVERHEAD_BYTES) ^ (bit < 0 ? 0 : 1 << bit);
      const sizeBytes = length + LOG_OVERHEAD_BYTES;
      if (sizeBytes < HEADER_SIZE_BYTES) continue;
      if (!(yield* this.isBoundary(positionBytes + sizeBytes))) continue;
      if (yield* this.matchesCrc(positionBytes, sizeBytes)) return positionBytes + sizeBytes;
    }
    if (!hasHeader) return yield* this.search(positionBytes + 1);
    const endBytes = positionBytes + statedBytes;
    return (yield* this.isBoundary(endBytes)) ? endBytes : yield* this.search(endBytes);
  }

  private *search(fromBytes: number): Task<number> {
    const { window } = this;
    for (let positionBytes = fromBytes; ; positionBytes++) {
      const isLoaded =
        window.has(positionBytes, HEADER_SIZE_BYTES) ||
        (yield* window.load(positionBytes, HEADER_SIZE_BYTES));
      if (!isLoaded) return window.sizeBytes;
      const isCandidate =
        window.buffer[window.at(positionBytes) + MAGIC_POSITION] === MAGIC_V2 &&
        this.isHeader(positionBytes);
      if (!isCandidate || (yield* this.loadBatch(positionBytes)) !== null) continue;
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
        // The end of a record follows an embedded batch: at least one byte, where a torn header has its offset.
        const leftBytes = window.sizeBytes - positionBytes;
        return leftBytes > 0 && leftBytes < LOG_OVERHEAD_BYTES ? positionBytes : -1;
      }
      const { buffer } = window;
      const at = window.at(positionBytes);
      if (ZEROS.compare(buffer, at, at + ZEROS.length) === 0) return -1;
      if (!this.isHeader(positionBytes) || baseOffset(buffer, at) < nextOffset)
        return positionBytes;
      nextOffset = lastOffset(buffer, at) + 1;
      positionBytes += batchSizeBytes(buffer, at);
    }
    return -1;
  }
}
