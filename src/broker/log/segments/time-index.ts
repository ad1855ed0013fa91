/**
 * Maps timestamps to offsets (Kafka's TimeIndex). Each 12-byte entry holds the largest timestamp so far and the
 * relative offset of the batch that has it. Timestamps increase strictly.
 *
 * When a segment becomes inactive, its largest timestamp is appended as the last entry, so that retention and lookups
 * by time need not read the log.
 */
import { partitionPoint } from '../../../base/collections/binary-search.ts';
import { readInt64, writeInt64 } from '../../../protocol/records/int64.ts';
import { IndexEntries } from './index-entries.ts';

export const TIME_ENTRY_BYTES = 12;

export class TimeIndex {
  readonly entries: IndexEntries;
  private readonly baseOffset: number;

  constructor(baseOffset: number, content: Buffer | null) {
    this.baseOffset = baseOffset;
    this.entries = new IndexEntries(TIME_ENTRY_BYTES, content);
  }

  get count(): number {
    return this.entries.count;
  }

  get lastTimestamp(): number {
    return this.count === 0 ? -1 : this.timestampAt(this.count - 1);
  }

  /** The offset of the last entry, the base offset when there is none. */
  get lastOffset(): number {
    return this.count === 0 ? this.baseOffset : this.offsetAt(this.count - 1);
  }

  timestampAt(entry: number): number {
    return readInt64(this.entries.buffer, entry * TIME_ENTRY_BYTES);
  }

  offsetAt(entry: number): number {
    return this.baseOffset + this.entries.buffer.readInt32BE(entry * TIME_ENTRY_BYTES + 8);
  }

  /** Appends an entry if `timestamp` is larger than the timestamp of the last entry. */
  appendIfLarger(timestamp: number, offset: number): void {
    if (timestamp <= this.lastTimestamp) return;
    const at = this.entries.grow();
    writeInt64(this.entries.buffer, at, timestamp);
    this.entries.buffer.writeInt32BE(offset - this.baseOffset, at + 8);
  }

  /** Returns the index of the last entry whose timestamp is at most `timestamp`, or -1 if there is none. */
  floorEntry(timestamp: number): number {
    return partitionPoint(0, this.count, (i) => this.timestampAt(i) <= timestamp) - 1;
  }

  /** Returns the offset from which to scan for the first record at or after `timestamp`. */
  lookUp(timestamp: number): number {
    const entry = this.floorEntry(timestamp);
    return entry < 0 ? this.baseOffset : this.offsetAt(entry);
  }

  /** Keeps the entries whose offset is below `offset`. */
  truncateTo(offset: number): void {
    let count = this.count;
    while (count > 0 && this.offsetAt(count - 1) >= offset) count--;
    this.entries.truncate(count);
  }

  /** Returns how many leading entries are in increasing order. */
  orderedCount(): number {
    let offset = this.baseOffset;
    let timestamp = -1;
    for (let entry = 0; entry < this.count; entry++) {
      if (this.offsetAt(entry) < offset || this.timestampAt(entry) <= timestamp) return entry;
      offset = this.offsetAt(entry);
      timestamp = this.timestampAt(entry);
    }
    return this.count;
  }
}
