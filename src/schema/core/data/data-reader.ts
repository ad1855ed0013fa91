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

  /** Reads an unsigned varint of 64 bits. Returns a number if it is a safe integer, and a `bigint` otherwise. */
  varint(): number | bigint {
    const first = this.byte();
    if (first < 0x80) return first;
    let low = first & 0x7f;
    for (let shift = 7; shift < 28; shift += 7) {
      const byte = this.byte();
      low |= (byte & 0x7f) << shift;
      if (byte < 0x80) return low;
    }
    let high = 0;
    for (let unit = 1; unit < 2 ** 42; unit *= 0x80) {
      const byte = this.byte();
      high += (byte & 0x7f) * unit;
      if (byte >= 0x80) continue;
      if (high < 2 ** 25) return high * 2 ** 28 + low;
      return BigInt.asUintN(64, (BigInt(high) << 28n) | BigInt(low));
    }
    throw schemaMismatchError('a varint is longer than ten bytes');
  }

  /** Reads a zigzag varint of 64 bits. Returns a `bigint` if it has more than 52 bits and a sign. */
  zigzag(): number | bigint {
    const bits = this.varint();
    if (typeof bits === 'bigint') return (bits >> 1n) ^ -(bits & 1n);
    if (bits < 2 ** 30) return (bits >> 1) ^ -(bits & 1);
    return (bits & 1) === 0 ? bits / 2 : -(bits + 1) / 2;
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

  /** Reads an index below `count`. */
  choice(count: number, what: string): number {
    const index = this.length();
    if (index < count) return index;
    throw schemaMismatchError(`no such ${what}`);
  }

  /** Reads the number of items in the next block of an Avro array or map. The last block is empty. */
  blockCount(): number {
    const count = Number(this.zigzag());
    // A negative count is followed by the block's size in bytes.
    if (count < 0) this.zigzag();
    this.itemsLeft -= Math.abs(count);
    if (this.itemsLeft < 0) throw schemaMismatchError('there are more items than bytes');
    return Math.abs(count);
  }

  end(): void {
    if (this.remaining > 0) throw schemaMismatchError(`${this.remaining} trailing bytes`);
  }
}
