/** Examines a batch that the scan has rejected: whether a power loss explains it, and how many offsets it had. */
import { crc32c } from '../../../base/crc32c.ts';
import {
  batchSizeBytes,
  CRC_START,
  crc,
  HEADER_SIZE_BYTES,
  hasWholeBatch,
  isControlBatch,
  isTransactional,
  LOG_OVERHEAD_BYTES,
  lastOffsetDelta,
  MAGIC_POSITION,
  recordCount,
} from '../../../protocol/records/record-batch.ts';
import { findHeaderFault, hasValidCrc } from './batch-frame.ts';

/** CRC-32C's polynomial, least significant bit first. */
const POLYNOMIAL = 0x82f6_3b78;
const CRC_BYTES = 4;
/** The smallest unit that a disk writes or loses. */
const ZERO_SECTOR = Buffer.alloc(512);
/** The CRC points to a change by chance in about one of this many torn batches, or more often if they exceed 32 KiB. */
const CHANCE_LOCATIONS = 2 ** 15;
/** Twice the default `max.message.bytes`. The search takes a step for each bit. */
const LOCATED_BYTES_MAX = 2 * 1024 * 1024;
const LAST_OFFSET_DELTA_AT = 23;
const RECORD_COUNT_AT = 57;

/**
 * Returns whether the batch has the zeros of a lost write: at its start, at its end, or in a whole sector. `batch` is only the
 * header if that is invalid, and `offset` is the base offset that it should have.
 */
export function hasLostWrite(batch: Buffer, offset: number): boolean {
  // Offset 300 begins with six zero bytes, so a seventh was lost. Offset 0 has eight, and its length up to three more.
  const ownZeros =
    offset === 0 ? LOG_OVERHEAD_BYTES - 1 : 8 - Math.ceil(offset.toString(16).length / 2);
  if (isZeroed(batch.subarray(0, ownZeros + 1))) return true;
  const zerosAt = batch.findLastIndex((byte) => byte !== 0) + 1;
  if (findHeaderFault(batch, 0, batch.length) !== null) return zerosAt <= MAGIC_POSITION;
  const syndrome = crc32c(batch, CRC_START, batch.length) ^ crc(batch, 0);
  if (syndrome === 0) return false;
  let zeroCount = batch.length - zerosAt;
  // A sound marker ends with up to seven zeros, of which only the low bytes of the coordinator epoch can have been lost.
  if (zeroCount <= 7 && isControlBatch(batch, 0) && isTransactional(batch, 0))
    zeroCount = Math.min(zeroCount, 3);
  // Most sound batches end with a zero too. Zeros are the fault only if other values in their place satisfy the CRC.
  let change = syndrome;
  for (let bit = 0; bit < 8 * CRC_BYTES; bit++) change = stepBack(change);
  const mayLackEnd = zeroCount >= CRC_BYTES || change << (8 * zeroCount) === 0;
  if (!mayLackEnd && !batch.includes(ZERO_SECTOR)) return false;
  // Four bytes can satisfy any CRC. The zeros may be a record's value all the same, if the CRC shows a change elsewhere.
  const at = batch.length > LOCATED_BYTES_MAX ? -1 : locateChange(syndrome, batch.length);
  const around = batch.subarray(Math.max(0, at - ZERO_SECTOR.length + 1), at + ZERO_SECTOR.length);
  return at < 0 || at >= zerosAt || around.includes(ZERO_SECTOR);
}

/** Returns the position of a change that explains the CRC and is too narrow to do so by chance, or -1. */
function locateChange(syndrome: number, sizeBytes: number): number {
  const changeMax = Math.max(1, CHANCE_LOCATIONS / sizeBytes);
  if ((syndrome >>> 0) / ((syndrome & -syndrome) >>> 0) <= changeMax) return CRC_START - 1;
  let change = syndrome;
  for (let bit = 8 * sizeBytes - 1; bit >= 8 * CRC_START; bit--) {
    change = stepBack(change);
    if (change > 0 && change <= changeMax) return Math.floor(bit / 8);
  }
  return -1;
}

/** A CRC is linear. Returns the change of the data, one bit earlier, that has the same effect on it as `change`. */
function stepBack(change: number): number {
  return (change << 1) ^ ((change >> 31) & ((POLYNOMIAL << 1) | 1));
}

/** Returns how many offsets these bytes had if they are a series of batches, and otherwise Infinity. */
export function countOffsets(bytes: Buffer): number {
  let [count, at] = [0, 0];
  for (; hasWholeBatch(bytes, at, bytes.length); at += batchSizeBytes(bytes, at))
    count += countOfBatch(bytes.subarray(at, at + batchSizeBytes(bytes, at)));
  return at === bytes.length && at > 0 ? count : countOfBatch(bytes);
}

/**
 * Returns how many offsets these bytes had if they are exactly one batch, and otherwise Infinity. Two of three witnesses must
 * agree: the last offset delta, the record count and the CRC.
 */
function countOfBatch(bytes: Buffer): number {
  if (bytes.length < HEADER_SIZE_BYTES) return Infinity;
  const counts = [lastOffsetDelta(bytes, 0) + 1, recordCount(bytes, 0)].filter(
    (it) => it > 0 && it < 2 ** 31,
  );
  const isOneBatch = batchSizeBytes(bytes, 0) === bytes.length;
  if (hasValidCrc(bytes, 0, bytes.length) || (isOneBatch && counts[0] === counts[1]))
    return counts[0] ?? Infinity;
  const corrected = Buffer.from(bytes);
  for (const count of counts) {
    corrected.writeInt32BE(count - 1, LAST_OFFSET_DELTA_AT);
    corrected.writeInt32BE(count, RECORD_COUNT_AT);
    if (hasValidCrc(corrected, 0, bytes.length)) return count;
  }
  return Infinity;
}

export function isZeroed(bytes: Buffer): boolean {
  return bytes.every((byte) => byte === 0);
}
