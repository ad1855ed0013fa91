/**
 * Recognizes message sets of the formats before Kafka 0.11 (magic 0 and 1). This broker does not
 * read them, and must not take them for the torn end of a log and cut them off.
 *
 * Layout: offset (8 bytes), size (4), CRC-32 (4) of all that follows it, magic (1).
 */
import { crc32 } from '../../../base/zlib.ts';
import type { Hole } from './hole.ts';

const SIZE_AT = 8;
const CRC_AT = 12;
const MAGIC_AT = 16;
const PREFIX_BYTES = 12;
/** Minimum size of a magic 0 or 1 message: CRC, magic, attributes, and the lengths of key and value. */
const MESSAGE_BYTES_MIN = 14;

export class OldFormatError extends Error {}

/** Returns null unless one of the file's holes is in an old format. */
export function describeOldFormat(path: string, holes: readonly Hole[]): string | null {
  const old = holes.find(({ verdict }) => verdict === 'unsupported');
  if (old === undefined) return null;
  return `${path}: ${old.reason} at byte ${old.startBytes}; only format 2 (since Kafka 0.11) is supported`;
}

export function refuseOldFormat(path: string, holes: readonly Hole[]): void {
  const message = describeOldFormat(path, holes);
  if (message !== null) throw new OldFormatError(message);
}

/** Returns the total size of an old-format message with this header, or -1 if the bytes cannot be one. */
export function legacyMessageBytes(header: Buffer): number {
  if (header.length <= MAGIC_AT) return -1;
  const sizeBytes = header.readInt32BE(SIZE_AT);
  if (header[MAGIC_AT]! > 1 || sizeBytes < MESSAGE_BYTES_MIN) return -1;
  return PREFIX_BYTES + sizeBytes;
}

/** Verifies the CRC of an old-format message. Zeros left by a power loss also have magic 0, but fail this check. */
export function isLegacyMessage(message: Buffer): boolean {
  return message.length > 0 && crc32(message.subarray(MAGIC_AT)) === message.readUInt32BE(CRC_AT);
}
