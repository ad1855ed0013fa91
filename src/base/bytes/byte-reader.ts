/**
 * Reads the fields of a binary format in sequence, and never reads past the end. A format adds its own encodings in a
 * subclass. Kafka's protocol has `WireReader` instead, which also limits the memory that a frame may allocate.
 */
export class ByteReader {
  readonly bytes: Buffer;
  position: number;

  constructor(bytes: Buffer, position: number = 0) {
    this.bytes = bytes;
    this.position = position;
  }

  get remaining(): number {
    return this.bytes.length - this.position;
  }

  /** Returns the error for a field that does not fit in the remaining bytes. */
  protected truncatedError(): Error {
    return new RangeError('the data is truncated');
  }

  /** Advances by `sizeBytes`, and returns the position of the skipped bytes. */
  skip(sizeBytes: number): number {
    const start = this.position;
    if (sizeBytes < 0 || sizeBytes > this.bytes.length - start) throw this.truncatedError();
    this.position = start + sizeBytes;
    return start;
  }

  /** Returns the next bytes, without copying them. */
  take(sizeBytes: number): Buffer {
    return this.bytes.subarray(this.skip(sizeBytes), this.position);
  }

  rest(): Buffer {
    return this.take(this.remaining);
  }

  /** Reads UTF-8. A malformed sequence becomes a replacement character. */
  text(sizeBytes: number): string {
    return this.bytes.toString('utf8', this.skip(sizeBytes), this.position);
  }

  byte(): number {
    return this.bytes[this.skip(1)]!;
  }

  /** Reads an unsigned big-endian integer of 0 to 6 bytes. */
  uintBE(sizeBytes: number): number {
    return sizeBytes === 0 ? 0 : this.bytes.readUIntBE(this.skip(sizeBytes), sizeBytes);
  }

  /** Reads an unsigned little-endian integer of 1 to 6 bytes. */
  uintLE(sizeBytes: number): number {
    return this.bytes.readUIntLE(this.skip(sizeBytes), sizeBytes);
  }

  floatLE(): number {
    return this.bytes.readFloatLE(this.skip(4));
  }

  doubleLE(): number {
    return this.bytes.readDoubleLE(this.skip(8));
  }
}
