/**
 * The content of one index file: fixed-size entries in a growable buffer. It is loaded lazily, and new entries are
 * appended to the file in bulk.
 *
 * The index of an active segment is kept in memory and written on flush, roll or shutdown. That is sufficient, because
 * after an unclean shutdown recovery rebuilds the indexes of every segment at or past the recovery point. The recovery
 * point passes a segment only after its indexes are flushed.
 *
 * Invariant: the file contains exactly the bytes of entries [0, persistedCount).
 */
import { assert } from '../../../base/assert.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';

const GROW_BYTES_MIN = 512;

export class IndexEntries {
  readonly entrySizeBytes: number;
  buffer: Buffer;
  count: number;
  persistedCount: number;
  /** Whether the file must be rewritten, because it is missing or longer than the persisted entries. */
  fileIsStale: boolean;

  constructor(entrySizeBytes: number, content: Buffer | null) {
    assert(content === null || content.length % entrySizeBytes === 0);
    this.entrySizeBytes = entrySizeBytes;
    this.buffer = content ?? EMPTY_BYTES;
    this.count = this.buffer.length / entrySizeBytes;
    this.persistedCount = this.count;
    this.fileIsStale = content === null;
  }

  get sizeBytes(): number {
    return this.count * this.entrySizeBytes;
  }

  get isPersisted(): boolean {
    return this.persistedCount === this.count && !this.fileIsStale;
  }

  /** Makes room for one more entry and returns its position in `buffer`. */
  grow(): number {
    const positionBytes = this.sizeBytes;
    const neededBytes = positionBytes + this.entrySizeBytes;
    if (neededBytes > this.buffer.length) {
      const grown = Buffer.alloc(Math.max(GROW_BYTES_MIN, this.buffer.length * 2, neededBytes));
      this.buffer.copy(grown, 0, 0, positionBytes);
      this.buffer = grown;
    }
    this.count++;
    return positionBytes;
  }

  remove(entry: number): void {
    const { entrySizeBytes, sizeBytes, count } = this;
    this.truncate(entry);
    this.buffer.copyWithin(entry * entrySizeBytes, (entry + 1) * entrySizeBytes, sizeBytes);
    this.count = count - 1;
  }

  truncate(count: number): void {
    assert(count <= this.count);
    this.count = count;
    if (count < this.persistedCount) {
      this.persistedCount = count;
      this.fileIsStale = true;
    }
  }
}
