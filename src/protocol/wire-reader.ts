/**
 * Reads Kafka's primitive types from a frame. It runs before authentication, so it trusts nothing:
 *
 * - No read passes `end`. Lengths, counts and varints are checked before they are used.
 * - The memory that decoding may allocate is limited by a budget that depends only on the size of the frame. Without
 *   it, an array of a million empty elements, one byte each, would become a million objects of a hundred bytes each.
 *   The heap size of every object, array, string and view (in 64-bit V8 without pointer compression) is deducted from
 *   the budget before the value is created.
 *
 * Malformed input throws a `ProtocolError`. The buffers returned for `bytes` and `records` fields share the frame's
 * memory, so a caller that keeps them longer than the frame must copy them.
 */
import { ZERO_UUID } from '../base/uuid.ts';
import { ProtocolError } from './protocol-error.ts';

/** Decoding a frame may allocate at most this multiple of its size, plus `BUDGET_BASE_BYTES`. */
const BUDGET_PER_BYTE = 8;
/**
 * The allocation budget that every frame gets regardless of its size. It covers requests that list thousands of
 * partitions with only a few bytes each.
 */
const BUDGET_BASE_BYTES = 256 * 1024;

/** The V8 heap sizes of decoded values in bytes, measured on Node 20 and 22 (test/protocol/wire-budget.memory.test.ts). */
const STRING_HEADER_BYTES = 16;
const UUID_BYTES = 40;
const ARRAY_BYTES = 32;
const ELEMENTS_HEADER_BYTES = 16;
const VIEW_BYTES = 96;

/**
 * The longest string that is checked for pure ASCII with a loop. Up to this length, the loop is faster than the
 * runtime's UTF-8 decoder.
 */
const SHORT_STRING_BYTES = 24;

export const EMPTY_BYTES: Buffer = Buffer.alloc(0);
const TWO_POW_63 = 2 ** 63;
const LAST_BELOW_TWO_POW_63 = 2 ** 63 - 1024;
const TWO_POW_32 = 0x1_0000_0000;

export function allocationBudgetBytes(frameSizeBytes: number): number {
  return BUDGET_PER_BYTE * frameSizeBytes + BUDGET_BASE_BYTES;
}

export class WireReader {
  readonly buffer: Buffer;
  position: number;
  readonly end: number;
  /**
   * The number of heap bytes that decoding may still allocate. It is Infinity when the broker reads its own data, and
   * when a generated reader decodes a response.
   */
  budgetBytes: number;
  private readonly view: DataView;

  constructor(buffer: Buffer, position = 0, end: number = buffer.length, budgetBytes?: number) {
    this.buffer = buffer;
    this.position = position;
    this.end = end;
    this.budgetBytes = budgetBytes ?? allocationBudgetBytes(end - position);
    this.view = new DataView(buffer.buffer, buffer.byteOffset, buffer.length);
  }

  get remaining(): number {
    return this.end - this.position;
  }

  private take(sizeBytes: number): number {
    const position = this.position;
    const next = position + sizeBytes;
    if (next > this.end) this.failShort(sizeBytes);
    this.position = next;
    return position;
  }

  private failShort(sizeBytes: number): never {
    throw new ProtocolError(
      `cannot read ${sizeBytes} bytes at position ${this.position}: the input ends at ${this.end}`,
    );
  }

  private fail(what: string): never {
    throw new ProtocolError(`${what} at ${this.position}`);
  }

  /**
   * Deducts `sizeBytes` from the frame's allocation budget, and throws a `ProtocolError` if the budget is exceeded.
   * Generated readers call it indirectly, when they read an array count.
   */
  charge(sizeBytes: number): void {
    this.budgetBytes -= sizeBytes;
    if (this.budgetBytes < 0) this.fail('decoding exceeds the allocation budget');
  }

  int8(): number {
    return this.view.getInt8(this.take(1));
  }

  bool(): boolean {
    return this.view.getInt8(this.take(1)) !== 0;
  }

  int16(): number {
    return this.view.getInt16(this.take(2));
  }

  uint16(): number {
    return this.view.getUint16(this.take(2));
  }

  int32(): number {
    return this.view.getInt32(this.take(4));
  }

  uint32(): number {
    return this.view.getUint32(this.take(4));
  }

  /**
   * Reads an int64 as a number. A value beyond 2^53 is rounded to the nearest double; valid offsets never get that
   * large. Only `Long.MAX_VALUE` becomes 2^63. Use `ExactWireReader` for opaque values that need all 64 bits.
   */
  int64(): number {
    const position = this.take(8);
    const low = this.view.getUint32(position + 4);
    const value = this.view.getInt32(position) * TWO_POW_32 + low;
    return value < TWO_POW_63 || low === 0xffffffff ? value : LAST_BELOW_TWO_POW_63;
  }

  float64(): number {
    return this.view.getFloat64(this.take(8));
  }

  uuid(): string {
    const position = this.take(16);
    const view = this.view;
    if (
      view.getInt32(position) === 0 &&
      view.getInt32(position + 4) === 0 &&
      view.getInt32(position + 8) === 0 &&
      view.getInt32(position + 12) === 0
    ) {
      return ZERO_UUID;
    }
    this.charge(UUID_BYTES);
    return this.buffer.toString('base64url', position, position + 16);
  }

  /** Reads a varint of up to 5 bytes. The fifth byte may carry only the remaining 4 of 32 bits. */
  unsignedVarint(): number {
    const first = this.view.getUint8(this.take(1));
    if (first < 0x80) return first;
    let value = first & 0x7f;
    for (let shift = 7; shift < 28; shift += 7) {
      const byte = this.view.getUint8(this.take(1));
      if (byte < 0x80) return (value | (byte << shift)) >>> 0;
      value |= (byte & 0x7f) << shift;
    }
    const last = this.view.getUint8(this.take(1));
    if (last > 0x0f) this.fail('varint of more than 32 bits');
    return (value | (last << 28)) >>> 0;
  }

  string(): string {
    const sizeBytes = this.int16();
    if (sizeBytes < 0) this.fail('null where a string is required');
    return this.text(sizeBytes);
  }

  nullableString(): string | null {
    const sizeBytes = this.int16();
    if (sizeBytes < -1) this.fail(`invalid string length ${sizeBytes}`);
    return sizeBytes < 0 ? null : this.text(sizeBytes);
  }

  compactString(): string {
    const sizeBytes = this.unsignedVarint() - 1;
    if (sizeBytes < 0) this.fail('null where a string is required');
    return this.text(sizeBytes);
  }

  compactNullableString(): string | null {
    const sizeBytes = this.unsignedVarint() - 1;
    return sizeBytes < 0 ? null : this.text(sizeBytes);
  }

  /**
   * Reads a UTF-8 string of `sizeBytes` bytes. As in Kafka, malformed UTF-8 is not an error and becomes replacement
   * characters.
   */
  private text(sizeBytes: number): string {
    if (sizeBytes === 0) return '';
    // As in Kafka, a string's length must fit an int16, even in the compact encoding.
    if (sizeBytes > 0x7fff) this.fail(`invalid string length ${sizeBytes}`);
    const start = this.take(sizeBytes);
    const end = start + sizeBytes;
    if (sizeBytes <= SHORT_STRING_BYTES) {
      const buffer = this.buffer;
      let all = 0;
      for (let i = start; i < end; i++) all |= buffer[i]!;
      if (all < 0x80) {
        this.charge((STRING_HEADER_BYTES + 7 + sizeBytes) & ~7);
        return buffer.toString('latin1', start, end);
      }
    }
    // V8 uses two bytes per character if any character is outside Latin-1.
    this.charge((STRING_HEADER_BYTES + 7 + 2 * sizeBytes) & ~7);
    const text = this.buffer.toString('utf8', start, end);
    // Reject malformed UTF-8 whose replacement characters make the string too long to be encoded again.
    if (3 * sizeBytes > 0x7fff && Buffer.byteLength(text) > 0x7fff) this.fail('malformed string');
    return text;
  }

  bytes(): Buffer {
    const sizeBytes = this.int32();
    if (sizeBytes < 0) this.fail('null where bytes are required');
    return this.slice(sizeBytes);
  }

  nullableBytes(): Buffer | null {
    const sizeBytes = this.int32();
    if (sizeBytes < -1) this.fail(`invalid byte array length ${sizeBytes}`);
    return sizeBytes < 0 ? null : this.slice(sizeBytes);
  }

  compactBytes(): Buffer {
    const sizeBytes = this.unsignedVarint() - 1;
    if (sizeBytes < 0) this.fail('null where bytes are required');
    return this.slice(sizeBytes);
  }

  compactNullableBytes(): Buffer | null {
    const sizeBytes = this.unsignedVarint() - 1;
    return sizeBytes < 0 ? null : this.slice(sizeBytes);
  }

  private slice(sizeBytes: number): Buffer {
    if (sizeBytes === 0) return EMPTY_BYTES;
    const start = this.take(sizeBytes);
    this.charge(VIEW_BYTES);
    return this.buffer.subarray(start, start + sizeBytes);
  }

  /**
   * Reads and validates an array length. Each element takes at least `minElementBytes` on the wire and about
   * `elementBytes` on the heap, including its slot in the array.
   */
  arrayCount(minElementBytes: number, elementBytes: number): number {
    const count = this.int32();
    if (count < 0) this.fail('null where an array is required');
    return this.checkCount(count, minElementBytes, elementBytes);
  }

  /** Like `arrayCount`, but returns -1 for a null array. */
  nullableArrayCount(minElementBytes: number, elementBytes: number): number {
    const count = this.int32();
    if (count < -1) this.fail(`invalid array length ${count}`);
    return count < 0 ? -1 : this.checkCount(count, minElementBytes, elementBytes);
  }

  compactArrayCount(minElementBytes: number, elementBytes: number): number {
    const count = this.unsignedVarint() - 1;
    if (count < 0) this.fail('null where an array is required');
    return this.checkCount(count, minElementBytes, elementBytes);
  }

  compactNullableArrayCount(minElementBytes: number, elementBytes: number): number {
    const count = this.unsignedVarint() - 1;
    return count < 0 ? -1 : this.checkCount(count, minElementBytes, elementBytes);
  }

  private checkCount(count: number, minElementBytes: number, elementBytes: number): number {
    if (count * minElementBytes > this.end - this.position) {
      this.fail(`array of ${count} elements does not fit in ${this.end - this.position} bytes`);
    }
    const fixedBytes = count === 0 ? ARRAY_BYTES : ARRAY_BYTES + ELEMENTS_HEADER_BYTES;
    this.charge(fixedBytes + count * elementBytes);
    return count;
  }

  int8Array(count: number): number[] {
    const values = new Array<number>(count);
    for (let i = 0; i < count; i++) values[i] = this.int8();
    return values;
  }

  int16Array(count: number): number[] {
    const values = new Array<number>(count);
    for (let i = 0; i < count; i++) values[i] = this.int16();
    return values;
  }

  int32Array(count: number): number[] {
    const values = new Array<number>(count);
    for (let i = 0; i < count; i++) values[i] = this.int32();
    return values;
  }

  int64Array(count: number): number[] {
    const values = new Array<number>(count);
    for (let i = 0; i < count; i++) values[i] = this.int64();
    return values;
  }

  uuidArray(count: number): string[] {
    const values = new Array<string>(count);
    for (let i = 0; i < count; i++) values[i] = this.uuid();
    return values;
  }

  stringArray(count: number): string[] {
    const values = new Array<string>(count);
    for (let i = 0; i < count; i++) values[i] = this.string();
    return values;
  }

  compactStringArray(count: number): string[] {
    const values = new Array<string>(count);
    for (let i = 0; i < count; i++) values[i] = this.compactString();
    return values;
  }

  /** Reads the presence byte of a nullable struct: 1 if it is present, or any negative value for null. */
  structIsPresent(): boolean {
    return this.int8() >= 0;
  }

  /** Reads the presence marker of a nullable struct in a tagged field. */
  taggedStructIsPresent(): boolean {
    return this.unsignedVarint() > 0;
  }

  taggedFieldCount(): number {
    const count = this.unsignedVarint();
    // Each tagged field has a tag and a size, of at least one byte each.
    if (count * 2 > this.end - this.position) this.fail(`invalid tagged field count ${count}`);
    return count;
  }

  /** Reads the size that follows a tag, and returns the end position of the field's value. */
  taggedFieldEnd(): number {
    const sizeBytes = this.unsignedVarint();
    if (sizeBytes > this.end - this.position) this.fail(`invalid tagged field size ${sizeBytes}`);
    return this.position + sizeBytes;
  }

  /** Checks that the value of a known tagged field had exactly its declared size. */
  checkTaggedFieldEnd(end: number): void {
    if (this.position !== end) this.fail(`tagged field should end at ${end}, but ended`);
  }

  skipTaggedFields(): void {
    const count = this.taggedFieldCount();
    for (let i = 0; i < count; i++) {
      this.unsignedVarint();
      this.position = this.taggedFieldEnd();
    }
  }
}

/** A reader for codec checks and opaque values. It returns a bigint for an int64 that a double cannot hold exactly. */
export class ExactWireReader extends WireReader {
  override int64(): number {
    const position = this.position;
    const value = super.int64();
    if (Number.isSafeInteger(value)) return value;
    return this.buffer.readBigInt64BE(position) as unknown as number;
  }
}
