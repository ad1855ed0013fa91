/**
 * The message formats 0 and 1 (Kafka's `LegacyRecord`), which clients use in Produce 0 to 2 and Fetch 0 to 3. A message
 * set is a sequence of:
 *
 *     offset (8 bytes), size (4), CRC-32 of the rest (4), magic (1), attributes (1), timestamp (8, format 1 only),
 *     key size (4), key, value size (4), value
 *
 * A compressed message is a wrapper, whose value is a compressed message set.
 */
import { crc32 } from '../../../base/zlib.ts';
import { CompressionType, compress, decompress } from '../../compression/compression.ts';
import { xxHash32 } from '../../compression/xxhash32.ts';
import { ErrorCode } from '../../error-codes.ts';
import { ProtocolError } from '../../protocol-error.ts';
import { WireReader } from '../../wire-reader.ts';
import { writeInt64 } from '../int64.ts';
import { LOG_OVERHEAD_BYTES, MAGIC_POSITION, NO_TIMESTAMP } from '../record-batch.ts';

export type LegacyMessage = {
  readonly offset: number;
  readonly magic: number;
  /** The codec and the timestamp type, in the same bits as in a record batch. */
  readonly attributes: number;
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
};

export const CODEC_MASK = 0x07;
/** The size of a message of format 0 with a null key and a null value. */
const MESSAGE_BYTES_MIN = 26;
const LZ4_FLAGS_POSITION = 4;
const LZ4_CONTENT_SIZE_FLAG = 0x08;

/** Records that cannot be converted, with the error code for their partition. */
export class ConversionError extends ProtocolError {
  readonly errorCode: ErrorCode;

  constructor(errorCode: ErrorCode, message: string) {
    super(message);
    this.errorCode = errorCode;
  }
}

/**
 * Yields the messages of a set, whose keys and values are views of it. Throws a `ProtocolError` for a damaged message,
 * and also for a truncated last one, which Apache Kafka drops although it acknowledges the request.
 */
export function* readMessages(set: Buffer): Generator<LegacyMessage> {
  const reader = new WireReader(set, 0, set.length, Infinity);
  while (reader.position < set.length) {
    const start = reader.position;
    const offset = reader.int64();
    const end = start + LOG_OVERHEAD_BYTES + reader.int32();
    const checksum = reader.uint32();
    const magic = reader.int8();
    if (magic !== 0 && magic !== 1) throw new ProtocolError(`a message has the format ${magic}`);
    const attributes = reader.int8();
    const timestamp = magic === 0 ? NO_TIMESTAMP : reader.int64();
    const key = reader.nullableBytes();
    const value = reader.nullableBytes();
    if (reader.position !== end) throw new ProtocolError('a message has a wrong size');
    if (checksum !== crc32(set.subarray(start + MAGIC_POSITION, end)))
      throw new ProtocolError('a message has a wrong CRC');
    yield { offset, magic, attributes, timestamp, key, value };
  }
}

export function messageSizeBytes({ magic, key, value }: LegacyMessage): number {
  return MESSAGE_BYTES_MIN + (magic === 0 ? 0 : 8) + (key?.length ?? 0) + (value?.length ?? 0);
}

export class MessageSetBuilder {
  sizeBytes = 0;
  private buffer: Buffer = Buffer.alloc(0);

  append(message: LegacyMessage): void {
    const start = this.sizeBytes;
    const end = start + messageSizeBytes(message);
    if (end > this.buffer.length)
      this.buffer = Buffer.concat([this.build()], Math.max(end, 2 * start));
    const { buffer } = this;
    writeInt64(buffer, start, message.offset);
    const checksumAt = buffer.writeInt32BE(end - start - LOG_OVERHEAD_BYTES, start + 8);
    let at = buffer.writeInt8(message.magic, start + MAGIC_POSITION);
    at = buffer.writeInt8(message.attributes, at);
    if (message.magic > 0) {
      writeInt64(buffer, at, message.timestamp);
      at += 8;
    }
    for (const bytes of [message.key, message.value]) {
      at = buffer.writeInt32BE(bytes?.length ?? -1, at);
      at += bytes?.copy(buffer, at) ?? 0;
    }
    buffer.writeUInt32BE(crc32(buffer.subarray(start + MAGIC_POSITION, end)), checksumAt);
    this.sizeBytes = end;
  }

  /** Returns a view of the messages so far. */
  build(): Buffer {
    return this.buffer.subarray(0, this.sizeBytes);
  }
}

/** Returns the message set inside a wrapper. */
export function unwrap({ magic, attributes, value }: LegacyMessage, sizeBytesMax: number): Buffer {
  const codec = attributes & CODEC_MASK;
  checkCodec(codec, ErrorCode.INVALID_RECORD);
  if (value === null)
    throw new ConversionError(ErrorCode.INVALID_RECORD, 'a compressed message has no value');
  const isOldLz4 = magic === 0 && codec === CompressionType.LZ4;
  return decompress(
    codec,
    isOldLz4 ? withLz4Checksum(value, LZ4_FLAGS_POSITION) : value,
    sizeBytesMax,
  );
}

/** Returns the value of a wrapper around a message set. */
export function wrap(set: Buffer, magic: number, codec: number): Buffer {
  const value = compress(codec as CompressionType, set);
  return magic === 0 && codec === CompressionType.LZ4 ? withLz4Checksum(value, 0) : value;
}

export function checkCodec(codec: number, errorCode: ErrorCode): void {
  if (codec < CompressionType.ZSTD) return;
  const reason = 'the message formats 0 and 1 support only gzip, snappy and lz4';
  throw new ConversionError(errorCode, reason);
}

/**
 * Returns a copy of an LZ4 frame whose header checksum covers the bytes from `start`. In format 0, Kafka wrongly includes
 * the frame's magic number, and accepts any checksum (KIP-57).
 */
function withLz4Checksum(frame: Buffer, start: number): Buffer {
  const copy = Buffer.from(frame);
  const at = ((copy[LZ4_FLAGS_POSITION] ?? 0) & LZ4_CONTENT_SIZE_FLAG) === 0 ? 6 : 14;
  if (at < copy.length) copy[at] = xxHash32(copy, start, at) >>> 8;
  return copy;
}
