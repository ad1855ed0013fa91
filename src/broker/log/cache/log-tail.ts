/**
 * One log's part of the in-memory cache of the newest records (`Tail`): its latest appends, in offset order. Each entry
 * points into one of the cache's buffers (slabs). Entries whose slab was evicted are dropped lazily from the front.
 * Such entries can also occur in the middle, because the slab of a large append, or a slab with a pending write, may
 * outlive the slabs of its neighbors.
 */
import { partitionPoint } from '../../../base/collections/binary-search.ts';
import { batchSizeBytes, lastOffset } from '../../../protocol/records/record-batch.ts';
import type { TailEntry } from './tail.ts';

/** Slices shorter than this are concatenated, so that the socket gets fewer, larger buffers. */
const SLICE_BYTES_MIN = 16 * 1024;
/**
 * Size up to which consecutive appends are merged into one `TailEntry`. Entries stay small because a read finds its
 * offset by scanning an entry batch by batch.
 */
const ENTRY_BYTES_MAX = 32 * 1024;

export type TailRead = {
  readonly chunks: Buffer[];
  sizeBytes: number;
  nextOffset: number;
  /** Whether the chunks are only sent to a socket, so that the tail can reuse their memory afterwards. */
  readonly isToSend: boolean;
};

export class LogTail {
  private entries: TailEntry[] = [];
  private head = 0;

  get last(): TailEntry | undefined {
    return this.entries.length > this.head ? this.entries.at(-1) : undefined;
  }

  /** Adds an entry. Merges it into the last entry if their bytes are contiguous and the result stays small. */
  push(entry: TailEntry): void {
    const last = this.last;
    if (
      last !== undefined &&
      last.slab === entry.slab &&
      last.end === entry.start &&
      entry.end - last.start <= ENTRY_BYTES_MAX &&
      last.nextOffset === entry.baseOffset &&
      last.segmentBaseOffset === entry.segmentBaseOffset
    ) {
      last.end = entry.end;
      last.nextOffset = entry.nextOffset;
      return;
    }
    // A follower's Fetch responses are evicted at once. Their entries would pile up behind an older one that is still cached.
    if (last?.slab.use === 'passingFrame' && isEvicted(last)) this.clear();
    this.dropEvicted();
    this.entries.push(entry);
  }

  clear(): void {
    this.entries = [];
    this.head = 0;
  }

  /** Drops the entries below `offset`, because the cleaner has rewritten that range. */
  forgetBefore(offset: number): void {
    while (this.head < this.entries.length && this.entries[this.head]!.nextOffset <= offset) {
      this.head++;
    }
    this.dropEvicted();
  }

  /** Drops the batches from `offset` on. `offset` must be the start of a batch or beyond the end. */
  truncateTo(offset: number): void {
    while (this.entries.length > this.head && this.entries.at(-1)!.baseOffset >= offset) {
      this.entries.pop();
    }
    const last = this.last;
    if (last === undefined || last.nextOffset <= offset) return;
    // Lower `nextOffset` even if the entry's buffer was evicted, because `find` does a binary search on that field.
    last.nextOffset = offset;
    if (isEvicted(last)) return;
    let at = last.start;
    const buffer = last.slab.buffer;
    while (at < last.end && lastOffset(buffer, at) < offset) at += batchSizeBytes(buffer, at);
    last.end = at;
  }

  /**
   * Returns the position of the batch with `offset` in its segment file, or -1 if the batch is not in the tail or
   * belongs to another segment.
   */
  findPosition(offset: number, segmentBaseOffset: number): number {
    const i = this.find(offset);
    if (i < 0) return -1;
    const entry = this.entries[i]!;
    if (entry.segmentBaseOffset !== segmentBaseOffset) return -1;
    const buffer = entry.slab.buffer;
    let at = entry.start;
    while (at < entry.end && lastOffset(buffer, at) < offset) at += batchSizeBytes(buffer, at);
    return entry.positionBytes + at - entry.start;
  }

  has(offset: number): boolean {
    return this.find(offset) >= 0;
  }

  /** Fills `out`, starting with the batch that contains `offset`. Returns false if that batch is not in the tail. */
  read(
    offset: number,
    sizeBytesMax: number,
    endOffset: number,
    atLeastOne: boolean,
    out: TailRead,
  ): boolean {
    let i = this.find(offset);
    if (i < 0) return false;
    for (; i < this.entries.length; i++) {
      const entry = this.entries[i]!;
      if (entry.baseOffset >= endOffset || isEvicted(entry)) break;
      if (!readEntry(entry, offset, sizeBytesMax, endOffset, atLeastOne, out)) break;
    }
    joinSmallChunks(out);
    return true;
  }

  dropEvicted(): void {
    while (this.head < this.entries.length && isEvicted(this.entries[this.head]!)) this.head++;
    if (this.head > 32 && this.head * 2 > this.entries.length) {
      this.entries = this.entries.slice(this.head);
      this.head = 0;
    }
  }

  /** Returns the index of the entry that contains `offset`, or -1 if it is not in the tail. */
  private find(offset: number): number {
    this.dropEvicted();
    const index = partitionPoint(
      this.head,
      this.entries.length,
      (i) => this.entries[i]!.nextOffset <= offset,
    );
    if (index === this.entries.length || isEvicted(this.entries[index]!)) return -1;
    // If the offset falls in a gap, return the next entry. Before the first entry return -1: the batch may be on disk.
    return this.entries[index]!.baseOffset <= offset || index > this.head ? index : -1;
  }
}

function isEvicted(entry: TailEntry): boolean {
  return entry.slab.buffer.length === 0;
}

/** Adds batches of one entry to `out`. Returns false if a limit was reached before the end of the entry. */
function readEntry(
  entry: TailEntry,
  offset: number,
  sizeBytesMax: number,
  endOffset: number,
  atLeastOne: boolean,
  out: TailRead,
): boolean {
  const buffer = entry.slab.buffer;
  let start = entry.start;
  while (start < entry.end && lastOffset(buffer, start) < offset) {
    start += batchSizeBytes(buffer, start);
  }
  let end = start;
  while (end < entry.end) {
    const last = lastOffset(buffer, end);
    if (last >= endOffset) break;
    const sizeBytes = batchSizeBytes(buffer, end);
    const isFirst = out.sizeBytes === 0;
    if (out.sizeBytes + sizeBytes > sizeBytesMax && !(isFirst && atLeastOne)) break;
    out.sizeBytes += sizeBytes;
    out.nextOffset = last + 1;
    end += sizeBytes;
  }
  if (end > start) {
    // Record that the reader references the cache buffer (slab), which prevents its reuse. A small chunk needs no such
    // record, because `joinSmallChunks` copies it.
    if (addChunk(out.chunks, buffer, start, end) >= SLICE_BYTES_MIN) {
      if (out.isToSend) entry.slab.wasSent = true;
      else entry.slab.wasHandedOut = true;
    }
  }
  return end === entry.end;
}

/** Adds a slice to `chunks`, extending the last chunk if they are contiguous. Returns the length of that chunk. */
function addChunk(chunks: Buffer[], buffer: Buffer, start: number, end: number): number {
  const last = chunks.at(-1);
  const isBehind =
    last !== undefined &&
    last.buffer === buffer.buffer &&
    last.byteOffset + last.length === buffer.byteOffset + start;
  if (!isBehind) {
    chunks.push(buffer.subarray(start, end));
    return end - start;
  }
  const grown = buffer.subarray(start - last.length, end);
  chunks[chunks.length - 1] = grown;
  return grown.length;
}

function joinSmallChunks(out: TailRead): void {
  const chunks = out.chunks;
  let kept = 0;
  for (let i = 0; i < chunks.length; ) {
    let end = i;
    let joinedBytes = 0;
    while (end < chunks.length && chunks[end]!.length < SLICE_BYTES_MIN) {
      joinedBytes += chunks[end]!.length;
      end++;
    }
    if (end === i) {
      chunks[kept++] = chunks[i++]!;
      continue;
    }
    const joined = Buffer.allocUnsafe(joinedBytes);
    let at = 0;
    for (; i < end; i++) at += chunks[i]!.copy(joined, at);
    chunks[kept++] = joined;
  }
  chunks.length = kept;
}
