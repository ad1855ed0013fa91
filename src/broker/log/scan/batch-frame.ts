/** Checks one batch by itself: its length, magic and CRC. `batch-order.ts` checks the fields that need its neighbors. */
import { crc32c } from '../../../base/crc32c.ts';
import {
  batchSizeBytes,
  CRC_START,
  crc,
  HEADER_SIZE_BYTES,
  MAGIC_V2,
  magic,
} from '../../../protocol/records/record-batch.ts';

/** Returns why the header cannot begin a batch of at most `leftBytes`, or null. The header must be in the buffer. */
export function findHeaderFault(buffer: Buffer, at: number, leftBytes: number): string | null {
  if (magic(buffer, at) !== MAGIC_V2) return `its magic is ${magic(buffer, at)}`;
  const sizeBytes = batchSizeBytes(buffer, at);
  if (sizeBytes < HEADER_SIZE_BYTES) return `its length is ${sizeBytes}`;
  return sizeBytes > leftBytes ? 'it is incomplete' : null;
}

export function hasValidCrc(
  buffer: Buffer,
  at: number,
  sizeBytes: number = batchSizeBytes(buffer, at),
): boolean {
  return crc32c(buffer, at + CRC_START, at + sizeBytes) === crc(buffer, at);
}

/** Returns why no intact batch lies between `at` and `endBytes`, or null if one does. */
export function findFrameFault(buffer: Buffer, at: number, endBytes: number): string | null {
  if (endBytes - at < HEADER_SIZE_BYTES) return 'it is shorter than a header';
  const fault = findHeaderFault(buffer, at, endBytes - at);
  return fault ?? (hasValidCrc(buffer, at) ? null : 'its CRC is wrong');
}
