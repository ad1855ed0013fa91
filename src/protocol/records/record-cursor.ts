/**
 * Iterates over the records of a v2 batch (Kafka's `DefaultRecord`) without allocating an object per record. After
 * `next()`, the fields describe the current record as positions in `bytes`. A cursor is reused for many batches;
 * `reset` decompresses the batch if necessary.
 *
 * Every length is checked against the end of its record, and the last record must end with the batch, so a full
 * iteration validates the structure. Malformed data throws `ProtocolError` (`CompressionError` from `reset`), which the
 * caller maps to an error code.
 */
import { decompress } from '../compression/compression.ts';
import type { Scratch } from '../compression/scratch.ts';
import { ProtocolError } from '../protocol-error.ts';
import { EMPTY_BYTES } from '../wire-reader.ts';
import {
  baseOffset,
  baseTimestamp,
  batchSizeBytes,
  compressionType,
  HEADER_SIZE_BYTES,
  maxTimestamp,
  NO_TIMESTAMP,
  recordCount,
  TimestampType,
  timestampType,
} from './record-batch.ts';

/** Default limit on the decompressed size: 2 GB, the maximum size of a Kafka batch. */
const DECOMPRESSED_SIZE_BYTES_MAX = 0x7fff_ffff;
const DECOMPRESSED_BYTES_MIN = 64 * 1024 * 1024;
const VARINT_BYTES_MAX = 5;

export type RecordHeader = {
  readonly key: string;
  readonly value: Buffer | null;
  /** The stored name, if it is not valid UTF-8. librdkafka can write such a name, and a copy must not change it. */
  readonly keyBytes?: Buffer;
};

/** Returns a header whose name is any bytes. */
export function headerOf(keyBytes: Buffer, value: Buffer | null): RecordHeader {
  const key = keyBytes.toString();
  return keyBytes.equals(Buffer.from(key)) ? { key, value } : { key, value, keyBytes };
}

/**
 * Returns the limit on a batch's decompressed size. It stops decompression bombs and is far above any legitimate batch.
 * If the user has set a limit for single records, a batch may also hold one such record.
 */
export function decompressedBytesMaxFor(
  maxMessageBytes: number,
  recordBytesMax: number | null = null,
): number {
  return Math.max(
    DECOMPRESSED_BYTES_MIN,
    16 * maxMessageBytes,
    (recordBytesMax ?? 0) + VARINT_BYTES_MAX,
  );
}

const SHORT_VARINT_BYTES = 3;
/**
 * The maximum size of a record's first five fields (length, attributes, timestamp delta, offset delta, key length) if
 * no varint is longer than three bytes.
 */
const SHORT_HEAD_BYTES = 4 * SHORT_VARINT_BYTES + 1;
/** Layout of the result of `readShortVarint`: two bits for the encoded length, one for the sign, then the magnitude. */
const LENGTH = 3;
const SIGN = 4;
const VALUE_SHIFT = 3;

/**
 * Reads a varint of up to three bytes, all of which must be in bounds. Returns its length, sign and magnitude packed
 * into one number, or -1 if the varint is longer.
 */
function readShortVarint(bytes: Buffer, at: number): number {
  const first = bytes[at] as number;
  if (first < 0x80) return (first << 2) | 1;
  const second = bytes[at + 1] as number;
  const low = (first & 0x7f) | ((second & 0x7f) << 7);
  if (second < 0x80) return (low << 2) | 2;
  const third = bytes[at + 2] as number;
  return third < 0x80 ? ((low | (third << 14)) << 2) | 3 : -1;
}

/**
 * Skips a record's headers on the fast path, starting with the header count at `at`, and returns the position after
 * them. Returns -1 if there are 64 or more headers, or if a length is large or invalid. The record must then be parsed
 * by `RecordCursor.next`.
 */
function skipShortHeaders(bytes: Buffer, at: number, end: number): number {
  const count = bytes[at++] as number;
  if ((count & 0x81) !== 0) return -1;
  for (let left = count >> 1; left > 0; left--) {
    if (at + SHORT_VARINT_BYTES > end) return -1;
    const key = readShortVarint(bytes, at);
    if ((key & SIGN) !== 0) return -1;
    at += (key & LENGTH) + (key >> VALUE_SHIFT);
    if (at + SHORT_VARINT_BYTES > end) return -1;
    const value = readShortVarint(bytes, at);
    if (value < 0) return -1;
    at += value & LENGTH;
    if ((value & SIGN) === 0) at += value >> VALUE_SHIFT;
  }
  return at;
}

export class RecordCursor {
  /**
   * The buffer that the cursor's positions, such as `keyStart`, refer to: the batch's buffer, or its decompressed
   * records.
   */
  bytes: Buffer;
  /** Position of the current record's length field. `recordEnd` is the position after its last byte. */
  recordStart: number;
  recordEnd: number;
  attributes: number;
  timestampDelta: number;
  offsetDelta: number;
  offset: number;
  /** Timestamp of the current record. With LogAppendTime, every record has the batch's max timestamp. */
  timestamp: number;
  keyStart: number;
  /** Size of the key, or -1 if the key is null. */
  keySizeBytes: number;
  valueStart: number;
  /** Size of the value, or -1 if the value is null. */
  valueSizeBytes: number;
  headersStart: number;
  headerCount: number;
  /**
   * The largest timestamp among the records that the fast validation path `skim` has passed over, or -1 if there is
   * none. `skimmedIndexOfMax` is the index of the first record with that timestamp.
   */
  skimmedMaxTimestamp: number;
  skimmedIndexOfMax: number;

  readonly scratch: Scratch | null;
  private start: number;
  private position: number;
  private end: number;
  private recordCount: number;
  private recordsLeft: number;
  private baseOffset: number;
  private baseTimestamp: number;
  private isLogAppendTime: boolean;
  private logAppendTimeMs: number;

  /**
   * Creates a cursor. With `scratch`, batches are decompressed into that reusable memory, so their keys and values are
   * valid only until the next batch is decompressed.
   */
  constructor(scratch: Scratch | null = null) {
    this.scratch = scratch;
    this.bytes = EMPTY_BYTES;
    this.recordStart = 0;
    this.recordEnd = 0;
    this.attributes = 0;
    this.timestampDelta = 0;
    this.offsetDelta = 0;
    this.offset = 0;
    this.timestamp = 0;
    this.keyStart = 0;
    this.keySizeBytes = 0;
    this.valueStart = 0;
    this.valueSizeBytes = 0;
    this.headersStart = 0;
    this.headerCount = 0;
    this.skimmedMaxTimestamp = NO_TIMESTAMP;
    this.skimmedIndexOfMax = -1;
    this.start = 0;
    this.position = 0;
    this.end = 0;
    this.recordCount = 0;
    this.recordsLeft = 0;
    this.baseOffset = 0;
    this.baseTimestamp = 0;
    this.isLogAppendTime = false;
    this.logAppendTimeMs = 0;
  }

  /** Moves to the start of the batch at `position`, which must be complete in `buffer` (`hasWholeBatch`). */
  reset(
    buffer: Buffer,
    position: number,
    maxDecompressedBytes: number = DECOMPRESSED_SIZE_BYTES_MAX,
  ): void {
    const recordsStart = position + HEADER_SIZE_BYTES;
    const batchEnd = position + batchSizeBytes(buffer, position);
    const codec = compressionType(buffer, position);
    this.recordCount = recordCount(buffer, position);
    if (this.recordCount < 0) throw new ProtocolError(`invalid record count ${this.recordCount}`);
    this.baseOffset = baseOffset(buffer, position);
    this.baseTimestamp = baseTimestamp(buffer, position);
    this.isLogAppendTime = timestampType(buffer, position) === TimestampType.LOG_APPEND_TIME;
    this.logAppendTimeMs = maxTimestamp(buffer, position);
    if (codec === 0 || this.recordCount === 0) {
      this.bytes = buffer;
      this.start = recordsStart;
      this.end = batchEnd;
    } else {
      const compressed = buffer.subarray(recordsStart, batchEnd);
      this.bytes = decompress(codec, compressed, maxDecompressedBytes, this.scratch);
      this.start = 0;
      this.end = this.bytes.length;
    }
    this.rewind();
  }

  /** Moves back to before the first record. */
  rewind(): void {
    this.position = this.start;
    this.recordsLeft = this.recordCount;
  }

  /** Throws a `ProtocolError` with Kafka's message if a record's body exceeds the limit. It rewinds the cursor. */
  checkRecordSizes(sizeBytesMax: number): void {
    this.rewind();
    while (this.end - this.position > sizeBytesMax) {
      const sizeBytes = this.readVarint(this.end);
      if (sizeBytes > sizeBytesMax) {
        throw new ProtocolError(
          `Invalid record size: ${sizeBytes} exceeds the configured maximum record size of ${sizeBytesMax}.`,
        );
      }
      if (sizeBytes < 0) break;
      this.position += sizeBytes;
    }
    this.rewind();
  }

  /** The size of the current record without its length field. */
  get bodySizeBytes(): number {
    let bodyStart = this.recordStart + 1;
    while (this.bytes[bodyStart - 1]! >= 0x80) bodyStart++;
    return this.recordEnd - bodyStart;
  }

  /** Makes a previously visited record the current one. */
  returnTo(recordStart: number): void {
    this.position = recordStart;
    // Pretend that another record follows, so that `next` skips its end-of-batch check, which has already been done.
    this.recordsLeft = 2;
    this.next();
  }

  /** Releases the reference to the batch or its decompressed records. */
  clear(): void {
    this.bytes = EMPTY_BYTES;
    this.start = 0;
    this.end = 0;
    this.recordCount = 0;
    this.rewind();
  }

  /** Advances to the next record. Returns false if there is none. */
  next(): boolean {
    if (this.recordsLeft === 0) return false;
    this.recordsLeft--;
    this.recordStart = this.position;
    const sizeBytes = this.readVarint(this.end);
    const recordEnd = this.position + sizeBytes;
    if (sizeBytes < 0 || recordEnd > this.end) {
      throw new ProtocolError(
        `invalid record size: ${sizeBytes} bytes, but ${this.end - this.position} remain`,
      );
    }
    this.recordEnd = recordEnd;
    if (this.position >= recordEnd) throw new ProtocolError('a record has no fields');
    this.attributes = this.bytes[this.position++] as number;
    this.timestampDelta = this.readVarlong(recordEnd);
    this.timestamp = this.isLogAppendTime
      ? this.logAppendTimeMs
      : this.baseTimestamp + this.timestampDelta;
    this.offsetDelta = this.readVarint(recordEnd);
    this.offset = this.baseOffset + this.offsetDelta;
    this.keySizeBytes = this.readSize(recordEnd);
    this.keyStart = this.position;
    if (this.keySizeBytes > 0) this.position += this.keySizeBytes;
    this.valueSizeBytes = this.readSize(recordEnd);
    this.valueStart = this.position;
    if (this.valueSizeBytes > 0) this.position += this.valueSizeBytes;
    this.headerCount = this.readVarint(recordEnd);
    this.headersStart = this.position;
    if (this.headerCount !== 0) this.skipHeaders(recordEnd);
    if (this.position !== recordEnd) {
      throw new ProtocolError(
        `invalid record size: ${recordEnd - this.position} bytes follow the last field`,
      );
    }
    if (this.recordsLeft === 0 && this.position !== this.end) {
      throw new ProtocolError(`${this.end - this.position} bytes follow the last record`);
    }
    return true;
  }

  /**
   * Validates and skips records from the start of the batch on a fast path, in a third of the time that `next` takes,
   * and returns their count.
   *
   * It stops at the first record that is malformed, has a field of a megabyte or more, lacks a required key, has an
   * offset delta other than its index, or has a timestamp outside the bounds. The caller reads the remaining records,
   * which always include the last one, with `next`.
   */
  skim(needsKey: boolean, timestampMin: number, timestampMax: number): number {
    const { bytes, end, baseTimestamp } = this;
    const countMax = this.recordCount - 1;
    let latest = NO_TIMESTAMP;
    let indexOfLatest = -1;
    let position = this.start;
    let index = 0;
    for (; index < countMax && position + SHORT_HEAD_BYTES <= end; index++) {
      const size = readShortVarint(bytes, position);
      // Stop at a negative record size, or at one whose varint is longer than three bytes.
      if ((size & SIGN) !== 0) break;
      let at = position + (size & LENGTH);
      const recordEnd = at + (size >> VALUE_SHIFT);
      if (recordEnd > end) break;
      const delta = readShortVarint(bytes, ++at);
      if (delta < 0) break;
      const magnitude = delta >> VALUE_SHIFT;
      const timestamp = baseTimestamp + ((delta & SIGN) === 0 ? magnitude : -magnitude - 1);
      if (!(timestamp >= timestampMin && timestamp <= timestampMax)) break;
      at += delta & LENGTH;
      const offset = readShortVarint(bytes, at);
      if ((offset & SIGN) !== 0 || offset >> VALUE_SHIFT !== index) break;
      at += offset & LENGTH;
      const key = readShortVarint(bytes, at);
      if (key < 0 || (needsKey && (key & SIGN) !== 0)) break;
      at += key & LENGTH;
      if ((key & SIGN) === 0) at += key >> VALUE_SHIFT;
      if (at + SHORT_VARINT_BYTES > end) break;
      const value = readShortVarint(bytes, at);
      if (value < 0) break;
      at += value & LENGTH;
      if ((value & SIGN) === 0) at += value >> VALUE_SHIFT;
      if (at >= recordEnd) break;
      at = bytes[at] === 0 ? at + 1 : skipShortHeaders(bytes, at, end);
      if (at !== recordEnd) break;
      if (timestamp > latest) {
        latest = timestamp;
        indexOfLatest = index;
      }
      position = recordEnd;
    }
    this.position = position;
    this.recordsLeft = this.recordCount - index;
    this.skimmedMaxTimestamp = latest;
    this.skimmedIndexOfMax = indexOfLatest;
    return index;
  }

  /** Returns a view of the current record's key, or null if the key is null. */
  key(): Buffer | null {
    if (this.keySizeBytes < 0) return null;
    return this.bytes.subarray(this.keyStart, this.keyStart + this.keySizeBytes);
  }

  /** Returns a view of the current record's value, or null if the value is null. */
  value(): Buffer | null {
    if (this.valueSizeBytes < 0) return null;
    return this.bytes.subarray(this.valueStart, this.valueStart + this.valueSizeBytes);
  }

  headers(): RecordHeader[] {
    const headers: RecordHeader[] = [];
    const after = this.position;
    this.position = this.headersStart;
    for (let i = 0; i < this.headerCount; i++) {
      const keySizeBytes = this.readSize(this.recordEnd);
      const keyStart = this.position;
      this.position += keySizeBytes;
      const key = this.bytes.toString('utf8', keyStart, this.position);
      const doubtful = key.includes('\ufffd') ? this.bytes.subarray(keyStart, this.position) : null;
      const valueSizeBytes = this.readSize(this.recordEnd);
      const valueStart = this.position;
      this.position += Math.max(0, valueSizeBytes);
      const value = valueSizeBytes < 0 ? null : this.bytes.subarray(valueStart, this.position);
      headers.push(doubtful === null ? { key, value } : headerOf(doubtful, value));
    }
    this.position = after;
    return headers;
  }

  private skipHeaders(end: number): void {
    const count = this.headerCount;
    // Each header takes at least one byte, so a record of a few bytes cannot declare a billion headers.
    if (count < 0 || count > end - this.position) {
      throw new ProtocolError(`invalid number of record headers ${count}`);
    }
    for (let i = 0; i < count; i++) {
      const keySizeBytes = this.readSize(end);
      if (keySizeBytes < 0) throw new ProtocolError('a record header has no key');
      this.position += keySizeBytes;
      const valueSizeBytes = this.readSize(end);
      if (valueSizeBytes > 0) this.position += valueSizeBytes;
    }
  }

  /** Reads the size of the following field. As in Kafka, any negative size means null and is returned as -1. */
  private readSize(end: number): number {
    const sizeBytes = this.readVarint(end);
    if (sizeBytes < 0) return -1;
    if (sizeBytes > end - this.position) {
      throw new ProtocolError(`a field of ${sizeBytes} bytes extends past the end of its record`);
    }
    return sizeBytes;
  }

  private readVarint(end: number): number {
    const bytes = this.bytes;
    let position = this.position;
    let raw = 0;
    for (let shift = 0; shift <= 28; shift += 7) {
      if (position >= end) throw new ProtocolError('a varint is truncated');
      const byte = bytes[position++] as number;
      raw |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        this.position = position;
        return (raw >>> 1) ^ -(raw & 1);
      }
    }
    throw new ProtocolError('a varint is longer than 5 bytes');
  }

  private readVarlong(end: number): number {
    const bytes = this.bytes;
    let position = this.position;
    let low = 0;
    for (let shift = 0; shift <= 21; shift += 7) {
      if (position >= end) throw new ProtocolError('a varlong is truncated');
      const byte = bytes[position++] as number;
      low |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        this.position = position;
        return (low >>> 1) ^ -(low & 1);
      }
    }
    // Beyond 28 bits, use multiplication, because JavaScript shifts are limited to 32 bits.
    let magnitude = low >>> 1;
    let factor = 2 ** 27;
    for (let i = 4; i < 10; i++) {
      if (position >= end) throw new ProtocolError('a varlong is truncated');
      const byte = bytes[position++] as number;
      magnitude += (i === 9 ? byte & 1 : byte & 0x7f) * factor;
      factor *= 128;
      if (byte < 0x80) {
        this.position = position;
        return (low & 1) === 0 ? magnitude : -magnitude - 1;
      }
    }
    throw new ProtocolError('a varlong is longer than 10 bytes');
  }
}
