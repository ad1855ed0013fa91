/**
 * Reads the varints and strings of binary Avro and Protobuf data. It is the counterpart of `ByteWriter`.
 */
import { ByteReader } from '../../../base/bytes/byte-reader.ts';
import { schemaMismatchError } from './codec.ts';

/**
 * The number of array and map items that a record may have in excess of its size in bytes. Items such as Avro nulls
 * take no bytes, so without a limit a few bytes could declare enough items to exhaust memory.
 */
const EMPTY_ITEMS_MAX = 100_000;

export class DataReader extends ByteReader {
  private itemsLeft: number;

  constructor(data: Buffer) {
    super(data);
    this.itemsLeft = data.length + EMPTY_ITEMS_MAX;
  }

  protected override truncatedError(): Error {
    return schemaMismatchError('the record ends too early');
  }

  /** Reads a 64-bit zigzag varint. Returns a number if it has up to four bytes, and a `bigint` otherwise. */
  zigzag(): number | bigint {
    let low = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.byte();
      low |= (byte & 0x7f) << shift;
      if (byte < 0x80) return (low >>> 1) ^ -(low & 1);
    }
    let bits = BigInt(low);
    for (let shift = 28n; shift < 70n; shift += 7n) {
      const byte = this.byte();
      bits |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asIntN(64, (bits >> 1n) ^ -(bits & 1n));
    }
    throw schemaMismatchError('a varint is longer than ten bytes');
  }

  length(): number {
    const length = Number(this.zigzag());
    if (length < 0) throw schemaMismatchError(`invalid length ${length}`);
    return length;
  }

  /** Reads bytes that are prefixed with their length. */
  sized(): Buffer {
    return this.take(this.length());
  }

  /** Reads UTF-8 that is prefixed with its length. */
  string(): string {
    return this.text(this.length());
  }

  /** Checks that `count` more items are plausible for the size of the data. Call it before reading them. */
  expectItems(count: number): void {
    this.itemsLeft -= count;
    if (this.itemsLeft < 0) throw schemaMismatchError('there are more items than bytes');
  }

  end(): void {
    if (this.remaining > 0) throw schemaMismatchError(`${this.remaining} trailing bytes`);
  }
}
