/**
 * The aborted transactions of one segment (Kafka's TransactionIndex): 34-byte entries in the order of their markers.
 * The file exists only if the segment contains an abort marker.
 *
 * A read_committed consumer skips these producers' records between the first and last offset of each entry.
 */

import { partitionPoint } from '../../../base/collections/binary-search.ts';
import { crc32c } from '../../../base/crc32c.ts';
import { readInt64, writeInt64 } from '../../../protocol/records/int64.ts';
import { IndexEntries } from './index-entries.ts';

export const ABORTED_ENTRY_BYTES = 34;

export type AbortedTransaction = {
  readonly producerId: number;
  readonly firstOffset: number;
};

export type AbortedEntry = {
  readonly producerId: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly lastStableOffset: number;
};

export class TransactionIndex {
  readonly entries: IndexEntries;

  constructor(content: Buffer | null) {
    this.entries = new IndexEntries(ABORTED_ENTRY_BYTES, content);
  }

  get count(): number {
    return this.entries.count;
  }

  get crc(): number {
    return this.count === 0 ? 0 : crc32c(this.entries.buffer, 0, this.entries.sizeBytes);
  }

  append(entry: AbortedEntry): void {
    const at = this.entries.grow();
    const buffer = this.entries.buffer;
    buffer.writeInt16BE(0, at);
    writeInt64(buffer, at + 2, entry.producerId);
    writeInt64(buffer, at + 10, entry.firstOffset);
    writeInt64(buffer, at + 18, entry.lastOffset);
    writeInt64(buffer, at + 26, entry.lastStableOffset);
  }

  entryAt(entry: number): AbortedEntry {
    const buffer = this.entries.buffer;
    const at = entry * ABORTED_ENTRY_BYTES;
    return {
      producerId: readInt64(buffer, at + 2),
      firstOffset: readInt64(buffer, at + 10),
      lastOffset: readInt64(buffer, at + 18),
      lastStableOffset: readInt64(buffer, at + 26),
    };
  }

  /** Returns the index of the first entry whose marker is at or after `offset`, or `count` if there is none. */
  ceilingEntry(offset: number): number {
    return partitionPoint(0, this.count, (i) => this.entryAt(i).lastOffset < offset);
  }

  /**
   * Adds the entries that overlap [startOffset, endOffset) to `out`. Returns true if no later entry can overlap, so the
   * caller can skip the remaining segments. Markers from `markerEndOffset` on are ignored.
   */
  collect(
    startOffset: number,
    endOffset: number,
    out: AbortedEntry[],
    markerEndOffset: number = Infinity,
  ): boolean {
    for (let i = this.ceilingEntry(startOffset); i < this.count; i++) {
      const entry = this.entryAt(i);
      if (entry.lastOffset >= markerEndOffset) break;
      if (entry.firstOffset < endOffset) out.push(entry);
      if (entry.lastStableOffset >= endOffset) return true;
    }
    return false;
  }

  truncateTo(offset: number): void {
    this.entries.truncate(this.ceilingEntry(offset));
  }

  isSane(baseOffset: number): boolean {
    let offsetMin = baseOffset;
    for (let i = 0; i < this.count; i++) {
      if (this.entries.buffer.readInt16BE(i * ABORTED_ENTRY_BYTES) !== 0) return false;
      const { lastOffset } = this.entryAt(i);
      if (lastOffset < offsetMin) return false;
      offsetMin = lastOffset + 1;
    }
    return true;
  }
}
