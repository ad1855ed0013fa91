/**
 * Checks a partition's records in a Produce request before the partition is looked up: they must be exactly one v2
 * batch (Kafka's `ProduceRequest.validateRecords` and `ByteBufferLogInputStream`).
 */
import { CompressionType } from '../compression/compression.ts';
import { ErrorCode } from '../error-codes.ts';
import {
  batchSizeBytes,
  compressionType,
  HEADER_SIZE_BYTES,
  LOG_OVERHEAD_BYTES,
  MAGIC_POSITION,
  MAGIC_V2,
  magic,
} from './record-batch.ts';
import { fail, ValidationResult } from './validation-result.ts';

/** Minimum record size in any message format (Kafka's `LegacyRecord`). */
const RECORD_SIZE_BYTES_MIN = 14;
const ZSTD_API_VERSION_MIN = 7;
/** The result that each call of `findFramingError` overwrites. */
const framing: ValidationResult = new ValidationResult();

/**
 * Checks the records of a Produce request of `apiVersion` (3 or later). An incomplete batch after the first one is
 * ignored.
 */
export function checkRequestBatch(
  buffer: Buffer,
  position: number,
  end: number,
  apiVersion: number,
  result: ValidationResult,
): ErrorCode {
  result.errorMessage = null;
  result.reason = null;
  const found = findBatch(buffer, position, end, result);
  if (found < 0) return ErrorCode.CORRUPT_MESSAGE;
  if (found === 0) return fail(ErrorCode.INVALID_RECORD, 'no record batch', result);
  if (magic(buffer, position) !== MAGIC_V2) {
    return fail(ErrorCode.INVALID_RECORD, 'the batch has an old message format', result);
  }
  const sizeBytes = batchSizeBytes(buffer, position);
  if (sizeBytes < HEADER_SIZE_BYTES) {
    return fail(ErrorCode.CORRUPT_MESSAGE, 'the batch is smaller than its header', result);
  }
  const codec = compressionType(buffer, position);
  if (apiVersion < ZSTD_API_VERSION_MIN && codec === CompressionType.ZSTD) {
    const reason = `zstd needs produce version ${ZSTD_API_VERSION_MIN}`;
    return fail(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, reason, result);
  }
  if (position + sizeBytes === end) return ErrorCode.NONE;
  const second = findBatch(buffer, position + sizeBytes, end, result);
  if (second < 0) return ErrorCode.CORRUPT_MESSAGE;
  return second === 0
    ? ErrorCode.NONE
    : fail(ErrorCode.INVALID_RECORD, 'more than one batch', result);
}

/** Returns why the bytes cannot be the beginning of a record batch, or null if they can. */
export function findFramingError(records: Buffer): string | null {
  return findBatch(records, 0, records.length, framing) < 0 ? framing.errorMessage : null;
}

/**
 * Looks for a batch at `position`. Returns 1 for a complete batch, 0 for none or a truncated one, and -1 for invalid
 * bytes, in which case `result` has the error message.
 */
function findBatch(
  buffer: Buffer,
  position: number,
  end: number,
  result: ValidationResult,
): number {
  const remaining = end - position;
  if (remaining < LOG_OVERHEAD_BYTES) return 0;
  const sizeBytes = batchSizeBytes(buffer, position);
  const recordBytes = sizeBytes - LOG_OVERHEAD_BYTES;
  if (recordBytes < RECORD_SIZE_BYTES_MIN) {
    const minimum = `the minimum record overhead (${RECORD_SIZE_BYTES_MIN})`;
    return notABatch(`Record size ${recordBytes} is less than ${minimum}`, result);
  }
  if (remaining <= MAGIC_POSITION) return 0;
  const format = magic(buffer, position);
  if (format < 0 || format > MAGIC_V2) {
    return notABatch(`Invalid magic found in record: ${format}`, result);
  }
  return sizeBytes > remaining ? 0 : 1;
}

function notABatch(message: string, result: ValidationResult): number {
  result.errorMessage = message;
  result.reason = message;
  return -1;
}
