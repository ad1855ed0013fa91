/** Below this size, a loop copies faster than a call into Node. */
export const LOOP_BYTES_MAX = 64;
const VARINT_BYTES_MAX = 10;
/** Holds a number while it is converted to its bytes. Every platform that Odradek runs on is little-endian. */
const NUMBER = new Uint8Array(8);
const INTEGER = new BigInt64Array(NUMBER.buffer);
const FLOAT = new Float32Array(NUMBER.buffer);
const DOUBLE = new Float64Array(NUMBER.buffer);

/** A growable buffer with the number encodings that Avro and Protobuf share. */
export class ByteWriter {
  protected data: Buffer;
  protected end = 0;
  /** The bytes before this position have been taken. */
  private start = 0;
  private readonly chunkBytes: number;

  /** @param chunkBytes The least memory that is allocated at once. The results of `take` share it. */
  constructor(chunkBytes: number = 256) {
    this.data = Buffer.allocUnsafe(chunkBytes);
    this.chunkBytes = chunkBytes;
  }

  get sizeBytes(): number {
    return this.end - this.start;
  }

  byte(value: number): void {
    this.reserve(1)[this.end++] = value;
  }

  /** Writes a varint. A negative number is written as its two's complement of 64 bits. */
  varint(value: bigint | number): void {
    const data = this.reserve(VARINT_BYTES_MAX);
    let { end } = this;
    let low: number;
    let high: number;
    if (typeof value === 'number') {
      low = value >>> 0;
      high = low === value ? 0 : Math.floor(value / 2 ** 32) >>> 0;
    } else {
      low = Number(BigInt.asUintN(32, value));
      high = Number(BigInt.asUintN(32, value >> 32n));
    }
    for (; high !== 0 || low > 0x7f; high >>>= 7) {
      data[end++] = low | 0x80;
      low = ((low >>> 7) | (high << 25)) >>> 0;
    }
    data[end] = low;
    this.end = end + 1;
  }

  /** Writes a zigzag varint, in which small numbers of either sign take few bytes. */
  zigzag(value: bigint | number): void {
    const number = Number(value);
    if (Math.abs(number) < 2 ** 52) this.varint(number < 0 ? -2 * number - 1 : 2 * number);
    else this.varint((BigInt(value) << 1n) ^ (BigInt(value) >> 63n));
  }

  /** Writes an integer as 4 or 8 bytes of two's complement. */
  fixed(value: bigint | number, sizeBytes: number): void {
    INTEGER[0] = BigInt(value);
    this.bytes(NUMBER, 0, sizeBytes);
  }

  float(value: number): void {
    FLOAT[0] = value;
    this.bytes(NUMBER, 0, 4);
  }

  double(value: number): void {
    DOUBLE[0] = value;
    this.bytes(NUMBER);
  }

  bytes(value: Uint8Array, from: number = 0, to: number = value.length): void {
    const data = this.reserve(to - from);
    let { end } = this;
    this.end = end + to - from;
    if (to - from > LOOP_BYTES_MAX) data.set(value.subarray(from, to), end);
    else for (let at = from; at < to; at++) data[end++] = value[at]!;
  }

  /** Writes a string as UTF-8, in which it has `sizeBytes`. The default suits ASCII. */
  text(value: string, sizeBytes: number = value.length): void {
    const data = this.reserve(sizeBytes);
    const { end } = this;
    this.end = end + sizeBytes;
    if (sizeBytes > LOOP_BYTES_MAX || sizeBytes !== value.length) data.write(value, end, sizeBytes);
    else for (let at = 0; at < sizeBytes; at++) data[end + at] = value.charCodeAt(at);
  }

  /** Writes bytes, prefixed with their length. */
  sized(value: Uint8Array): void {
    this.zigzag(value.length);
    this.bytes(value);
  }

  /** Leaves a byte for the length of what follows. Returns the argument for `endLength`. */
  startLength(): number {
    this.byte(0);
    return this.sizeBytes;
  }

  /** Fills in the length as a varint, and moves what follows if that takes more than one byte. */
  endLength(from: number): void {
    const length = this.sizeBytes - from;
    if (length < 0x80) {
      this.data[this.start + from - 1] = length;
      return;
    }
    const extraBytes = Math.floor((31 - Math.clz32(length)) / 7);
    const data = this.reserve(VARINT_BYTES_MAX);
    data.copyWithin(this.start + from + extraBytes, this.start + from, this.end);
    this.truncate(from - 1);
    this.varint(length);
    this.end += length;
  }

  /** Discards what was written after the first `sizeBytes`. */
  truncate(sizeBytes: number): void {
    this.end = this.start + sizeBytes;
  }

  toBuffer(): Buffer {
    return this.data.subarray(this.start, this.end);
  }

  /** Returns the bytes, and starts again with none. */
  take(): Buffer {
    const taken = this.toBuffer();
    this.start = this.end;
    if (this.data.length > this.chunkBytes) this.moveTo(this.chunkBytes);
    return taken;
  }

  /** Makes room for `sizeBytes` at `end`, which may move. */
  protected reserve(sizeBytes: number): Buffer {
    if (this.end + sizeBytes > this.data.length)
      this.moveTo(Math.max(this.chunkBytes, 2 * this.sizeBytes + sizeBytes));
    return this.data;
  }

  private moveTo(capacityBytes: number): void {
    const moved = Buffer.allocUnsafe(capacityBytes);
    this.end = this.data.copy(moved, 0, this.start, this.end);
    this.start = 0;
    this.data = moved;
  }
}
