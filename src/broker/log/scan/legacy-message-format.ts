/**
 * Recognizes message sets of the formats before Kafka 0.11 (magic 0 and 1). This broker does not
 * read them, and must not take them for the torn end of a log and cut them off.
 *
 * Layout: offset (8 bytes), size (4), CRC-32 (4) of all that follows it, magic (1).
 */
import { crc32 } from '../../../base/zlib.ts';

const SIZE_AT = 8;
const CRC_AT = 12;
const MAGIC_AT = 16;
const PREFIX_BYTES = 12;
/** Minimum size of a magic 0 or 1 message: CRC, magic, attributes, and the lengths of key and value. */
const MESSAGE_BYTES_MIN = 14;

/** Bytes needed to determine the length of an old-format message. */
export const LEGACY_HEADER_BYTES = 17;

export class OldFormatError extends Error {
  constructor(path: string, positionBytes: number, magic: number) {
    super(
      `${path} has a message of format ${magic} at byte ${positionBytes}; only format 2 ` +
        '(since Kafka 0.11) is supported',
    );
  }
}

/** Returns the total size of an old-format message at this position, or -1 if the bytes cannot be one. */
export function legacyMessageBytes(buffer: Buffer, at: number): number {
  const sizeBytes = buffer.readInt32BE(at + SIZE_AT);
  if (buffer[at + MAGIC_AT]! > 1 || sizeBytes < MESSAGE_BYTES_MIN) return -1;
  return PREFIX_BYTES + sizeBytes;
}

/** Verifies the CRC of an old-format message. Zeros left by a power loss also have magic 0, but fail this check. */
export function isLegacyMessage(buffer: Buffer, at: number, messageBytes: number): boolean {
  const computed = crc32(buffer.subarray(at + MAGIC_AT, at + messageBytes));
  return computed === buffer.readUInt32BE(at + CRC_AT);
}
