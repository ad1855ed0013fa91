/** A growable buffer with the number encodings that Avro and Protobuf share. */
export class ByteWriter {
  private data: Buffer;
  private size: number;

  constructor() {
    this.data = Buffer.allocUnsafe(256);
    this.size = 0;
  }

  byte(value: number): void {
    if (this.size < this.data.length) this.data[this.size++] = value;
    else this.reserve(1)[0] = value;
  }

  /** Writes a zigzag varint, in which small numbers of either sign take few bytes. */
  zigzag(value: bigint | number): void {
    const number = Number(value);
    if ((number | 0) === number) {
      let bits = ((number << 1) ^ (number >> 31)) >>> 0;
      for (; bits > 0x7f; bits >>>= 7) this.byte((bits & 0x7f) | 0x80);
      this.byte(bits);
      return;
    }
    let left = BigInt.asUintN(64, (BigInt(value) << 1n) ^ (BigInt(value) >> 63n));
    for (; left > 0x7fn; left >>= 7n) this.byte(Number(left & 0x7fn) | 0x80);
    this.byte(Number(left));
  }

  float(value: number): void {
    this.reserve(4).writeFloatLE(value);
  }

  double(value: number): void {
    this.reserve(8).writeDoubleLE(value);
  }

  bytes(value: Uint8Array): void {
    this.reserve(value.length).set(value);
  }

  /** Writes bytes, prefixed with their length. */
  sized(value: Uint8Array): void {
    this.zigzag(value.length);
    this.bytes(value);
  }

  toBuffer(): Buffer {
    return this.data.subarray(0, this.size);
  }

  private reserve(sizeBytes: number): Buffer {
    const end = this.size + sizeBytes;
    if (end > this.data.length) {
      const larger = Buffer.allocUnsafe(Math.max(end, this.data.length * 2));
      this.data.copy(larger, 0, 0, this.size);
      this.data = larger;
    }
    const reserved = this.data.subarray(this.size, end);
    this.size = end;
    return reserved;
  }
}
