/**
 * Writes Kafka's primitive types. Small values are copied into the writer's chunks. Large byte fields are kept by
 * reference, so that a Fetch response is sent without copying its records. Referenced bytes must not change until the
 * message has been sent.
 */
import { assert } from '../base/assert.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import { FileRange } from './file-range.ts';

/** The value of a `records` field in a response: one buffer, a list of consecutive pieces, or a range of a file. */
export type RecordsData = Buffer | readonly Buffer[] | FileRange | null;

const FIRST_CHUNK_BYTES = 512;
const CHUNK_BYTES_MAX = 64 * 1024;
/**
 * The smallest byte field that is sent by reference instead of being copied. Below this size, a copy is cheaper than
 * one more buffer in the `writev` call.
 */
const REFERENCE_MIN_BYTES = 512;
/**
 * The protocol's limit on string length. A longer string, such as an error message that quotes client input, is
 * truncated.
 */
export const STRING_BYTES_MAX = 0x7fff;
const TWO_POW_32 = 0x1_0000_0000;
const TWO_POW_63 = 2 ** 63;

export class WireWriter {
  private chunk: Buffer;
  private view: DataView;
  /**
   * The position in the current `chunk` of the first byte that has not yet been moved to `done`, the list of finished
   * output buffers.
   */
  private start: number;
  private position: number;
  private done: (Buffer | FileRange)[];
  private hasRanges: boolean;
  private doneBytes: number;
  private frame: Buffer | null;

  constructor(firstChunkBytes: number = FIRST_CHUNK_BYTES) {
    this.chunk = Buffer.allocUnsafe(firstChunkBytes);
    this.view = new DataView(this.chunk.buffer, this.chunk.byteOffset, this.chunk.length);
    this.start = 0;
    this.position = 0;
    this.done = [];
    this.hasRanges = false;
    this.doneBytes = 0;
    this.frame = null;
  }

  get sizeBytes(): number {
    return this.doneBytes + this.position - this.start;
  }

  /** Reserves the frame's length prefix. Call it first, and `endFrame` last. */
  beginFrame(): void {
    assert(this.sizeBytes === 0);
    this.frame = this.chunk;
    this.int32(0);
  }

  /** Fills in the length prefix and returns the chunks of the frame. */
  endFrame(): Buffer[] {
    this.endFrameWithRanges();
    return this.chunks();
  }

  /** Like `endFrame`, for a response whose records may be file ranges. */
  endFrameWithRanges(): (Buffer | FileRange)[] {
    assert(this.frame !== null);
    // The length prefix is at the start of the frame's first chunk.
    this.frame.writeInt32BE(this.sizeBytes - 4, 0);
    this.flushChunk();
    return this.done;
  }

  /** Returns everything written, in order. The writer must not be used afterwards. */
  chunks(): Buffer[] {
    assert(!this.hasRanges, 'a file range is not in memory');
    this.flushChunk();
    return this.done as Buffer[];
  }

  toBuffer(): Buffer {
    const chunks = this.chunks();
    return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks, this.doneBytes);
  }

  private flushChunk(): void {
    if (this.position === this.start) return;
    this.done.push(this.chunk.subarray(this.start, this.position));
    this.doneBytes += this.position - this.start;
    this.start = this.position;
  }

  private grow(sizeBytes: number): void {
    this.flushChunk();
    const doubled = Math.min(this.chunk.length * 2, CHUNK_BYTES_MAX);
    this.chunk = Buffer.allocUnsafe(Math.max(doubled, sizeBytes));
    this.view = new DataView(this.chunk.buffer, this.chunk.byteOffset, this.chunk.length);
    this.start = 0;
    this.position = 0;
  }

  private room(sizeBytes: number): number {
    if (this.position + sizeBytes > this.chunk.length) this.grow(sizeBytes);
    const position = this.position;
    this.position = position + sizeBytes;
    return position;
  }

  // Each write method calls `room` to reserve space before it reads `this.view`, because `room` may replace the view.

  int8(value: number): void {
    const position = this.room(1);
    this.view.setInt8(position, value);
  }

  bool(value: boolean): void {
    const position = this.room(1);
    this.view.setInt8(position, value ? 1 : 0);
  }

  int16(value: number): void {
    const position = this.room(2);
    this.view.setInt16(position, value);
  }

  uint16(value: number): void {
    const position = this.room(2);
    this.view.setUint16(position, value);
  }

  int32(value: number): void {
    const position = this.room(4);
    this.view.setInt32(position, value);
  }

  uint32(value: number): void {
    const position = this.room(4);
    this.view.setUint32(position, value);
  }

  int64(value: number): void {
    const position = this.room(8);
    if (typeof value === 'bigint') {
      this.view.setBigInt64(position, value);
    } else if (value >= TWO_POW_63) {
      // Write Long.MAX_VALUE, which some fields have as their default. As a double, that value rounds up to 2^63.
      this.view.setUint32(position, 0x7fffffff);
      this.view.setUint32(position + 4, 0xffffffff);
    } else {
      const high = Math.floor(value / TWO_POW_32);
      this.view.setInt32(position, high);
      this.view.setUint32(position + 4, value - high * TWO_POW_32);
    }
  }

  float64(value: number): void {
    const position = this.room(8);
    this.view.setFloat64(position, value);
  }

  uuid(value: string): void {
    const position = this.room(16);
    if (value === ZERO_UUID) this.chunk.fill(0, position, position + 16);
    else assert(this.chunk.write(value, position, 16, 'base64url') === 16, 'not a uuid');
  }

  unsignedVarint(value: number): void {
    let rest = value >>> 0;
    if (rest < 0x80) {
      // Fast path for one-byte values: nearly all varints are tags or short lengths.
      const last = this.room(1);
      this.chunk[last] = rest;
      return;
    }
    let position = this.room(unsignedVarintSizeBytes(rest));
    while (rest >= 0x80) {
      this.chunk[position++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.chunk[position] = rest;
  }

  string(value: string): void {
    const sizeBytes = Buffer.byteLength(value);
    if (sizeBytes > STRING_BYTES_MAX) {
      this.string(truncate(value));
      return;
    }
    this.int16(sizeBytes);
    this.text(value, sizeBytes);
  }

  nullableString(value: string | null): void {
    if (value === null) this.int16(-1);
    else this.string(value);
  }

  compactString(value: string): void {
    const sizeBytes = Buffer.byteLength(value);
    if (sizeBytes > STRING_BYTES_MAX) {
      this.compactString(truncate(value));
      return;
    }
    this.unsignedVarint(sizeBytes + 1);
    this.text(value, sizeBytes);
  }

  compactNullableString(value: string | null): void {
    if (value === null) this.unsignedVarint(0);
    else this.compactString(value);
  }

  private text(value: string, sizeBytes: number): void {
    const position = this.room(sizeBytes);
    this.chunk.write(value, position, sizeBytes, sizeBytes === value.length ? 'latin1' : 'utf8');
  }

  bytes(value: Buffer): void {
    this.int32(value.length);
    this.raw(value);
  }

  nullableBytes(value: Buffer | null): void {
    if (value === null) this.int32(-1);
    else this.bytes(value);
  }

  compactBytes(value: Buffer): void {
    this.unsignedVarint(value.length + 1);
    this.raw(value);
  }

  compactNullableBytes(value: Buffer | null): void {
    if (value === null) this.unsignedVarint(0);
    else this.compactBytes(value);
  }

  records(value: RecordsData): void {
    this.int32(recordsSizeBytes(value));
    this.rawRecords(value);
  }

  compactRecords(value: RecordsData): void {
    this.unsignedVarint(recordsSizeBytes(value) + 1);
    this.rawRecords(value);
  }

  private rawRecords(value: RecordsData): void {
    if (value === null) return;
    if (Buffer.isBuffer(value)) this.raw(value);
    else if (value instanceof FileRange) this.reference(value);
    else for (let i = 0; i < value.length; i++) this.raw(value[i]!);
  }

  /** Writes bytes without a length prefix. */
  raw(value: Buffer): void {
    if (value.length < REFERENCE_MIN_BYTES) {
      const position = this.room(value.length);
      value.copy(this.chunk, position);
      return;
    }
    this.reference(value);
  }

  private reference(value: Buffer | FileRange): void {
    if (value instanceof FileRange) this.hasRanges = true;
    this.flushChunk();
    this.done.push(value);
    this.doneBytes += value.length;
  }

  /** Writes an array length. Pass -1 for a null array. */
  arrayCount(count: number): void {
    this.int32(count);
  }

  /** Writes a compact array length. Pass -1 for a null array. */
  compactArrayCount(count: number): void {
    this.unsignedVarint(count + 1);
  }

  int8Array(values: readonly number[]): void {
    for (let i = 0; i < values.length; i++) this.int8(values[i]!);
  }

  int16Array(values: readonly number[]): void {
    for (let i = 0; i < values.length; i++) this.int16(values[i]!);
  }

  int32Array(values: readonly number[]): void {
    for (let i = 0; i < values.length; i++) this.int32(values[i]!);
  }

  int64Array(values: readonly number[]): void {
    for (let i = 0; i < values.length; i++) this.int64(values[i]!);
  }

  uuidArray(values: readonly string[]): void {
    for (let i = 0; i < values.length; i++) this.uuid(values[i]!);
  }

  stringArray(values: readonly string[]): void {
    for (let i = 0; i < values.length; i++) this.string(values[i]!);
  }

  compactStringArray(values: readonly string[]): void {
    for (let i = 0; i < values.length; i++) this.compactString(values[i]!);
  }

  /** Writes the presence byte of a nullable struct. */
  structIsPresent(present: boolean): void {
    this.int8(present ? 1 : -1);
  }

  /** Writes the presence marker of a nullable struct in a tagged field. */
  taggedStructIsPresent(present: boolean): void {
    this.unsignedVarint(present ? 1 : 0);
  }

  /**
   * Begins a tagged field. Returns the position of its value, to be passed to `endTaggedField`. Tagged fields may be
   * nested.
   */
  beginTaggedField(tag: number): number {
    this.unsignedVarint(tag);
    // Reserve one byte for the size, which is nearly always enough.
    this.room(1);
    return this.sizeBytes;
  }

  endTaggedField(valueAtBytes: number): void {
    const sizeBytes = this.sizeBytes - valueAtBytes;
    const sizeAtBytes = valueAtBytes - 1;
    if (sizeBytes < 0x80 && sizeAtBytes >= this.doneBytes) {
      this.chunk[this.position - sizeBytes - 1] = sizeBytes;
      return;
    }
    const size = new WireWriter(unsignedVarintSizeBytes(sizeBytes));
    size.unsignedVarint(sizeBytes);
    this.replaceByte(sizeAtBytes, size.toBuffer());
  }

  /** Replaces the byte at `atBytes` with `bytes` by splitting its chunk, without copying. */
  private replaceByte(atBytes: number, bytes: Buffer): void {
    this.flushChunk();
    const { done } = this;
    let index = done.length;
    let startBytes = this.doneBytes;
    while (startBytes > atBytes) startBytes -= done[--index]!.length;
    const chunk = done[index] as Buffer;
    const at = atBytes - startBytes;
    const pieces = [chunk.subarray(0, at), bytes, chunk.subarray(at + 1)];
    done.splice(index, 1, ...pieces.filter(({ length }) => length > 0));
    this.doneBytes += bytes.length - 1;
  }
}

function truncate(value: string): string {
  return Buffer.from(value)
    .toString('utf8', 0, STRING_BYTES_MAX - 4)
    .replace(/\ufffd+$/, '');
}

/** Returns the size of the records, or -1 for null. */
export function recordsSizeBytes(value: RecordsData): number {
  if (value === null) return -1;
  if (Buffer.isBuffer(value) || value instanceof FileRange) return value.length;
  let sizeBytes = 0;
  for (let i = 0; i < value.length; i++) sizeBytes += value[i]!.length;
  return sizeBytes;
}

function unsignedVarintSizeBytes(value: number): number {
  if (value < 0x80) return 1;
  if (value < 0x4000) return 2;
  if (value < 0x20_0000) return 3;
  return value < 0x1000_0000 ? 4 : 5;
}
