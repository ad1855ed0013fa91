/**
 * Limits the work that the cleaner does in one slice, that is, before it yields to the event loop. Work is measured in
 * bytes, never by the clock. The pacer also counts the I/O for `log.cleaner.io.max.bytes.per.second`.
 */
import { batchSizeBytes, compressionType } from '../../../protocol/records/record-batch.ts';
import {
  decompressedBytesMaxFor,
  type RecordCursor,
} from '../../../protocol/records/record-cursor.ts';
import type { Task } from '../tasks/task.ts';

const SLICE_BYTES_MAX = 96 * 1024;
/**
 * Number of bytes that the cleaner processes before it first yields to the event loop. Each later run (slice) may
 * process this many bytes more than the previous one, up to `SLICE_BYTES_MAX`. Slices start small because code runs
 * slowly until the JIT compiler has optimized it.
 */
const SLICE_BYTES_STEP = 8 * 1024;
/** Fixed cost of processing one record, in bytes. It is added to the record's size when the cleaner counts its work. */
const RECORD_COST_BYTES = 64;
/** Cost of compressing or decompressing a byte, relative to scanning a byte. */
const CODEC_COST_FACTOR = 3;
/** The cleaner yields to the event loop before it compresses or decompresses a batch of at least this size. */
const LARGE_BATCH_BYTES = 16 * 1024;

export class SlicePacer {
  /** Bytes read and written, for I/O throttling. */
  movedBytes = 0;
  private spentBytes = 0;
  private sliceBytes: number = SLICE_BYTES_STEP;

  /**
   * Counts one processed record. Returns true if the cleaner has used up its work budget and must yield to the event
   * loop.
   */
  isSpentAfter(recordBytes: number): boolean {
    this.spentBytes += recordBytes + RECORD_COST_BYTES;
    if (this.spentBytes < this.sliceBytes) return false;
    this.endSlice();
    return true;
  }

  *spend(sizeBytes: number): Task {
    if (this.isSpentAfter(sizeBytes)) yield 'slice';
  }

  /**
   * Opens a batch in `cursor`, decompressing it if necessary. Decompression cannot be interrupted, so the cleaner
   * yields to the event loop before and after a large compressed batch. The decompression limit is the larger of
   * `decompressedBytesMax` and the limit for the batch's own size, because the batch may have been written under a
   * larger `max.message.bytes`.
   */
  *open(cursor: RecordCursor, buffer: Buffer, at: number, decompressedBytesMax: number): Task {
    const isCompressed = compressionType(buffer, at) !== 0;
    const batchBytes = batchSizeBytes(buffer, at);
    if (isCompressed) yield* this.beforeCodec(batchBytes);
    cursor.reset(buffer, at, Math.max(decompressedBytesMax, decompressedBytesMaxFor(batchBytes)));
    if (isCompressed) yield* this.afterCodec(cursor.bytes.length);
  }

  *beforeCodec(sizeBytes: number): Task {
    if (this.spentBytes === 0 || sizeBytes < LARGE_BATCH_BYTES) return;
    this.endSlice();
    yield 'slice';
  }

  *afterCodec(sizeBytes: number): Task {
    yield* this.spend(sizeBytes * CODEC_COST_FACTOR);
  }

  private endSlice(): void {
    this.spentBytes = 0;
    this.sliceBytes = Math.min(SLICE_BYTES_MAX, this.sliceBytes + SLICE_BYTES_STEP);
  }
}
