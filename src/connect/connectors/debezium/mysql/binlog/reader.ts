/** Reads the little-endian integers and the strings of binlog events. Reading beyond the end throws `RangeError`. */
export class Reader {
  readonly bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at: number = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  get hasMore(): boolean {
    return this.at < this.bytes.length;
  }

  /** Advances by `length` bytes, and returns where they start. */
  skip(length: number): number {
    const start = this.at;
    this.at += length;
    if (this.at > this.bytes.length) throw new RangeError('the event ends early');
    return start;
  }

  /** Reads 1 to 6 bytes. */
  uint(length: number): number {
    return this.bytes.readUIntLE(this.skip(length), length);
  }

  /** Reads 0 to 6 bytes, most significant first. */
  uintBE(length: number): number {
    return length === 0 ? 0 : this.bytes.readUIntBE(this.skip(length), length);
  }

  uint64(): bigint {
    return this.bytes.readBigUInt64LE(this.skip(8));
  }

  /** Reads the protocol's length-encoded integer. */
  packed(): number {
    const first = this.uint(1);
    if (first < 0xfc) return first;
    return first === 0xfe ? Number(this.uint64()) : this.uint(first - 0xfa);
  }

  take(length: number): Buffer {
    return this.bytes.subarray(this.skip(length), this.at);
  }

  rest(): Buffer {
    return this.take(this.bytes.length - this.at);
  }

  text(length: number): string {
    return this.bytes.toString('utf8', this.skip(length), this.at);
  }
}
