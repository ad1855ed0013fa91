/** Checks one batch by itself: its length, magic and CRC. `batch-order.ts` checks the fields that need its neighbors. */
import { crc32c } from '../../../base/crc32c.ts';
import {
  batchSizeBytes,
  CRC_START,
  crc,
  HEADER_SIZE_BYTES,
  LOG_OVERHEAD_BYTES,
  MAGIC_V2,
  magic,
  setBaseOffset,
} from '../../../protocol/records/record-batch.ts';

/** CRC-32C's polynomial, least significant bit first. */
const POLYNOMIAL = 0x82f6_3b78;
/** The smallest unit that a disk writes or loses. */
const SECTOR_BYTES = 512;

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

/**
 * Returns whether these bytes are one batch whose CRC is valid, or would be after flipping one bit, and whether a power
 * loss cannot have caused that. A power loss leaves zeros: at the start of the batch, at its end, or in whole sectors.
 * `offset` is the base offset that the batch should have.
 */
export function isOneBitOff(batch: Buffer, offset: number): boolean {
  if (batch.length < HEADER_SIZE_BYTES || hasLostStart(batch, offset)) return false;
  const syndrome = crc32c(batch, CRC_START, batch.length) ^ crc(batch, 0);
  if ((syndrome & (syndrome - 1)) === 0) return true;
  // A CRC is linear, so the syndrome of a flipped bit depends only on its distance from the end.
  let candidate = 1;
  for (let at = batch.length - 1; at >= CRC_START; at--) {
    for (let bit = 0; bit < 8; bit++) {
      candidate = (candidate >>> 1) ^ (candidate & 1 ? POLYNOMIAL : 0);
      if (candidate === syndrome) return !mayBeLost(batch, at);
    }
  }
  return false;
}

/** Returns whether the batch begins with more zeros than its base offset and length have. The CRC covers neither. */
function hasLostStart(batch: Buffer, offset: number): boolean {
  const expected = Buffer.alloc(LOG_OVERHEAD_BYTES);
  setBaseOffset(expected, 0, offset);
  expected.writeInt32BE(batch.length - LOG_OVERHEAD_BYTES, LOG_OVERHEAD_BYTES - 4);
  return zerosEndAt(batch, 0) > zerosEndAt(expected, 0);
}

/** Returns whether this byte is among zeros that reach the end of the batch, or fill a sector. */
function mayBeLost(batch: Buffer, at: number): boolean {
  if (batch[at] !== 0) return false;
  let start = at;
  while (batch[start - 1] === 0) start--;
  const end = zerosEndAt(batch, at);
  return end === batch.length || end - start >= SECTOR_BYTES;
}

function zerosEndAt(bytes: Buffer, from: number): number {
  let at = from;
  while (bytes[at] === 0) at++;
  return at;
}
