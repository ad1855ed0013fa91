/** Reads a segment batch by batch from a given position. It reads in chunks, which may complete in later ticks. */
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import {
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  MAGIC_V2,
  magic,
} from '../../../protocol/records/record-batch.ts';
import type { Segment } from '../segments/segment.ts';
import type { Task } from '../tasks/task.ts';

export class SegmentReader {
  buffer: Buffer;
  /** Position of the current batch in `buffer`. Valid until the next `load`. */
  at: number;
  batchBytes: number;
  private readonly chunkBytes: number;
  private segment: Segment | null;
  private windowStart: number;
  private windowBytes: number;

  constructor(chunkBytes: number) {
    this.chunkBytes = chunkBytes;
    this.buffer = Buffer.allocUnsafeSlow(chunkBytes);
    this.at = 0;
    this.batchBytes = 0;
    this.segment = null;
    this.windowStart = 0;
    this.windowBytes = 0;
  }

  start(segment: Segment): void {
    this.segment = segment;
    this.windowStart = 0;
    this.windowBytes = 0;
    if (this.buffer.length > this.chunkBytes) this.buffer = Buffer.allocUnsafeSlow(this.chunkBytes);
  }

  /**
   * Loads the batch at `positionBytes`. Returns the number of bytes read from disk, or 0 if the batch was already
   * buffered. Throws if there is no complete batch.
   */
  *load(positionBytes: number): Task<number> {
    const before = this.windowStart + this.windowBytes;
    yield* this.ensure(positionBytes, HEADER_SIZE_BYTES);
    const sizeBytes = batchSizeBytes(this.buffer, this.at);
    if (sizeBytes < HEADER_SIZE_BYTES || magic(this.buffer, this.at) !== MAGIC_V2) {
      throw this.damaged(positionBytes, `invalid batch header (size ${sizeBytes})`);
    }
    yield* this.ensure(positionBytes, sizeBytes);
    this.batchBytes = sizeBytes;
    return this.windowStart + this.windowBytes === before ? 0 : this.windowBytes;
  }

  damaged(positionBytes: number, what: string): ProtocolError {
    return new ProtocolError(`${what} at byte ${positionBytes} of ${this.segment?.file.path}`);
  }

  private *ensure(positionBytes: number, sizeBytes: number): Task {
    const segment = this.segment!;
    this.at = positionBytes - this.windowStart;
    const isInside = this.at >= 0 && this.at + sizeBytes <= this.windowBytes;
    if (isInside) return;
    if (positionBytes + sizeBytes > segment.writtenBytes) {
      throw this.damaged(
        positionBytes,
        `a read of ${sizeBytes} bytes extends past the end of the segment`,
      );
    }
    if (sizeBytes > this.buffer.length) this.buffer = Buffer.allocUnsafeSlow(sizeBytes);
    const wantedBytes = Math.min(this.buffer.length, segment.writtenBytes - positionBytes);
    const target = this.buffer.subarray(0, wantedBytes);
    this.windowStart = positionBytes;
    this.windowBytes = yield { kind: 'read', file: segment.file, positionBytes, bytes: target };
    this.at = 0;
    if (this.windowBytes < sizeBytes) {
      throw this.damaged(positionBytes, `cannot read ${sizeBytes} bytes`);
    }
  }
}
