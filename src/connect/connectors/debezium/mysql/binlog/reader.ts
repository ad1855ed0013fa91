import { ByteReader } from '../../../../../base/bytes/byte-reader.ts';

/** Reads the fields of binlog events. Reading beyond the end throws `RangeError`. */
export class Reader extends ByteReader {
  protected override truncatedError(): Error {
    return new RangeError('the event ends early');
  }

  uint64(): bigint {
    return this.bytes.readBigUInt64LE(this.skip(8));
  }

  /** Reads the protocol's length-encoded integer. */
  packed(): number {
    const first = this.byte();
    if (first < 0xfc) return first;
    return first === 0xfe ? Number(this.uint64()) : this.uintLE(first - 0xfa);
  }
}
