/**
 * Finds the committed batches that a Fetch can send as a range of a segment file, without reading their records. Both
 * ends of the range come from the offset index and the batch headers that follow an index entry.
 *
 * This is only a fast path. If anything is unusual (a small read, a cold page cache, a sparse index, a damaged header),
 * there is no range, and `readLog` serves the read or reports the error. A range holds only trusted bytes: those that this
 * process has written or verified within `odradek.read.trust.ms`.
 */
import type { FileRange } from '../../../protocol/file-range.ts';
import {
  baseOffset,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  lastOffset,
  magic,
} from '../../../protocol/records/record-batch.ts';
import type { LentFiles } from '../cache/lent-files.ts';
import type { Segment } from '../segments/segment.ts';
import type { LogState } from '../state/log-state.ts';

export type RangeRead = {
  readonly kind: 'range';
  readonly range: FileRange;
  readonly sizeBytes: number;
  /** Offset at which the next read continues. */
  readonly nextOffset: number;
};

/**
 * What a range is meant to save. `copies` needs `sendfile`, and is not worth it for small reads or for records in the tail
 * cache. `memory` keeps records out of memory until a slow client takes them.
 */
export type RangePurpose = 'copies' | 'memory';

type Batch = {
  readonly startBytes: number;
  readonly endBytes: number;
  readonly baseOffset: number;
  readonly lastOffset: number;
};

/** The size limit of a range with several batches. It bounds the time of one system call. */
const RANGE_BYTES_MAX = 4 * 1024 * 1024;
/** Smaller reads take little memory, and more time as a range. */
const MEMORY_RANGE_BYTES_MIN = 16 * 1024;
/** Holds the headers between two index entries at the default `index.interval.bytes`. */
const WINDOW: Buffer = Buffer.allocUnsafeSlow(4096 + HEADER_SIZE_BYTES);
const WINDOW_READS_MAX = 16;

/** Returns the batches that `readLog` would, up to the high watermark, as a range. Returns null if there is none. */
export function readRange(
  log: LogState,
  offset: number,
  sizeBytesMax: number,
  endOffset: number,
  atLeastOne: boolean,
  purpose: RangePurpose,
): RangeRead | null {
  const { lentFiles } = log.store;
  if (lentFiles === null) return null;
  const isForCopies = purpose === 'copies';
  if (isForCopies && sizeBytesMax < lentFiles.sendfile.rangeBytesMin) return null;
  const end = Math.min(endOffset, log.highWatermark, log.writtenEndOffset);
  if (offset < log.localLogStartOffset || offset >= end) return null;
  if (isForCopies && log.tail.has(offset)) return null;
  const segment = log.segments.at(Math.max(0, log.segments.floorIndex(offset)))!;
  if (!lentFiles.canLend(segment.file) || segment.soundness.damage.length > 0) return null;
  const search = new RangeSearch(log, segment, lentFiles, isForCopies);
  let read: RangeRead | null = null;
  log.store.attempt(log.logDirectory, `reading ${segment.file.path}`, () => {
    read = search.find(offset, Math.min(sizeBytesMax, RANGE_BYTES_MAX), end, atLeastOne);
  });
  return read;
}

class RangeSearch {
  private readonly log: LogState;
  private readonly segment: Segment;
  private readonly lentFiles: LentFiles;
  private readonly isForCopies: boolean;
  /** The part of the file that is in `WINDOW`. */
  private windowStartBytes = 0;
  private windowEndBytes = 0;
  private readsLeft: number = WINDOW_READS_MAX;

  constructor(log: LogState, segment: Segment, lentFiles: LentFiles, isForCopies: boolean) {
    this.isForCopies = isForCopies;
    this.log = log;
    this.segment = segment;
    this.lentFiles = lentFiles;
  }

  /** Throws on an I/O error. */
  find(
    offset: number,
    sizeBytesMax: number,
    endOffset: number,
    atLeastOne: boolean,
  ): RangeRead | null {
    const { file, offsetIndex } = this.segment;
    const { sendfile } = this.lentFiles;
    const indexedBytes = offsetIndex.lookUp(offset);
    const writtenBytes = this.trustedEndBytes(indexedBytes);
    const { isForCopies } = this;
    const sizeBytesMin = Math.min(
      sendfile.rangeBytesMin,
      isForCopies ? Infinity : MEMORY_RANGE_BYTES_MIN,
    );
    const trustedBytes = writtenBytes - indexedBytes;
    if (trustedBytes < sizeBytesMin) return null;
    if (!sendfile.prepare(Math.min(sizeBytesMax, trustedBytes)) && isForCopies) return null;

    let first = this.batchAt(indexedBytes);
    // A damaged index entry may point past the offset.
    if (first !== null && first.baseOffset > offset) return null;
    while (first !== null && first.lastOffset < offset) first = this.batchAt(first.endBytes);
    if (first === null || first.lastOffset >= endOffset) return null;
    const { startBytes } = first;
    const limitBytes = Math.min(startBytes + sizeBytesMax, writtenBytes);
    if (first.baseOffset > offset && !this.segment.soundness.hasGaps) return null;
    if (first.endBytes > writtenBytes || (first.endBytes > limitBytes && !atLeastOne)) return null;

    // All batches before an index entry have lower offsets than the entry, so their headers need not be read.
    let endBytes = Math.max(first.endBytes, offsetIndex.lookUpBefore(endOffset, limitBytes));
    let nextOffset = first.lastOffset + 1;
    while (endBytes < limitBytes) {
      const batch = this.batchAt(endBytes);
      if (batch === null || batch.baseOffset < nextOffset || batch.baseOffset > endOffset)
        return null;
      const fits = batch.endBytes <= limitBytes && batch.lastOffset < endOffset;
      nextOffset = fits ? batch.lastOffset + 1 : Math.min(batch.baseOffset, endOffset);
      if (!fits) break;
      endBytes = batch.endBytes;
    }

    const sizeBytes = endBytes - startBytes;
    if (sizeBytes < sizeBytesMin) return null;
    if (sendfile.isCached(file, startBytes, sizeBytes, isForCopies) === false) return null;
    const range = this.lentFiles.lend(file, startBytes, endBytes);
    this.log.store.readAhead?.onRead(file, startBytes, endBytes, this.segment.writtenBytes);
    return { kind: 'range', range, sizeBytes, nextOffset };
  }

  private trustedEndBytes(startBytes: number): number {
    const { soundness, writtenBytes } = this.segment;
    if (!this.log.isVerified) return writtenBytes;
    return Math.min(writtenBytes, soundness.trustedEndBytes(startBytes, this.log.store.nowMs));
  }

  /** Returns the batch at a file position, or null if its header is implausible or cannot be read cheaply. */
  private batchAt(startBytes: number): Batch | null {
    const isInWindow =
      startBytes >= this.windowStartBytes && startBytes + HEADER_SIZE_BYTES <= this.windowEndBytes;
    if (!isInWindow && !this.readWindow(startBytes)) return null;
    const at = startBytes - this.windowStartBytes;
    const batch = {
      startBytes,
      endBytes: startBytes + batchSizeBytes(WINDOW, at),
      baseOffset: baseOffset(WINDOW, at),
      lastOffset: lastOffset(WINDOW, at),
    };
    const isPlausible =
      magic(WINDOW, at) === 2 &&
      batch.endBytes >= startBytes + HEADER_SIZE_BYTES &&
      batch.endBytes <= this.segment.writtenBytes &&
      batch.lastOffset < this.log.logEndOffset;
    return isPlausible ? batch : null;
  }

  private readWindow(startBytes: number): boolean {
    const { file, writtenBytes } = this.segment;
    const { disk, files } = this.log.store;
    const sizeBytes = Math.min(WINDOW.length, writtenBytes - startBytes);
    if (sizeBytes < HEADER_SIZE_BYTES || this.readsLeft-- === 0 || files.isGone(file)) return false;
    const handle = files.use(file);
    const isCached = this.lentFiles.sendfile.isCached(
      file,
      startBytes,
      sizeBytes,
      this.isForCopies,
    );
    if (isCached === false) return false;
    // If the system cannot tell, the duration of recent reads decides, as it does for reads that copy. When memory is
    // scarce, trusted bytes count as cached: they were written or read recently, and the alternative is to make clients wait.
    const target = WINDOW.subarray(0, sizeBytes);
    const readBytes =
      isCached || !this.isForCopies
        ? disk.readSync(handle, startBytes, target)
        : disk.tryRead(handle, startBytes, target);
    if (readBytes !== sizeBytes) return false;
    this.windowStartBytes = startBytes;
    this.windowEndBytes = startBytes + sizeBytes;
    return true;
  }
}
