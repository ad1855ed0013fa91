/**
 * Validates a produced batch before the leader appends it, with the same error codes as Kafka 4.3.1. The checks of
 * `UnifiedLog.analyzeAndValidateRecords` run before those of `LogValidator`, so that a batch with two faults gets the
 * same error as in Kafka.
 *
 * A typical batch is validated in place, without an object per record, and at most its max timestamp or timestamp type
 * is rewritten. A batch is rebuilt only if the topic requires another compression type, or if its offset deltas are not
 * 0, 1, 2, ...
 *
 * There are three deliberate differences from Kafka, found by running mutated batches through both:
 *
 * - Kafka stores uncompressed batches with wrong offsets unchanged, so consumers see offsets twice or never, and it
 *   fails on compressed ones that it does not recompress. Here both are renumbered.
 * - Kafka skips the fields of compressed records without checking them against the record size, so it stores some that
 *   no consumer can read. Here those are INVALID_RECORD.
 * - In Kafka, a base timestamp plus a delta wraps around beyond 64 bits. Here that is INVALID_TIMESTAMP.
 *
 * The log itself checks producer epochs and sequences, and assigns the offsets.
 */
import { crc32c } from '../../base/crc32c.ts';
import { CompressionType } from '../compression/compression.ts';
import { CompressionError } from '../compression/compression-error.ts';
import { ErrorCode } from '../error-codes.ts';
import { ProtocolError } from '../protocol-error.ts';
import type { BatchSummary, SummarySource } from './batch-summary.ts';
import {
  attributes,
  baseOffset,
  baseSequence,
  batchSizeBytes,
  CRC_START,
  compressionType,
  crc,
  hasProducerId,
  isControlBatch,
  isTransactional,
  lastOffsetDelta,
  maxTimestamp,
  NO_TIMESTAMP,
  producerEpoch,
  producerId,
  recordCount,
  setAttributes,
  setCrc,
  setMaxTimestamp,
  TIMESTAMP_TYPE_FLAG,
  TimestampType,
  timestampType,
} from './record-batch.ts';
import { RecordBatchBuilder } from './record-batch-builder.ts';
import { addRecordError, summarizeRecordErrors } from './record-errors.ts';
import { fail, type ValidationOptions, type ValidationResult } from './validation-result.ts';

const ATTRIBUTES_KEPT_BY_REWRITE = 0x77;
/**
 * The largest magnitude of a valid timestamp. The bound is inclusive, because the largest int64 rounds to 2^63 as a
 * double.
 */
const INT64_LIMIT = 2 ** 63;

/**
 * Validates a batch that has passed `checkRequestBatch`. Returns NONE or the partition's error code, and stores the
 * details in `result`. `summaries` can save decompressing the batch, and never changes the outcome.
 */
export function validateBatch(
  buffer: Buffer,
  position: number,
  options: ValidationOptions,
  wallMs: number,
  result: ValidationResult,
  summaries: SummarySource | null = null,
): ErrorCode {
  result.isRebuilt = false;
  result.blockDefect = null;
  result.decompressedBytes = 0;
  result.errorMessage = null;
  result.reason = null;
  result.hasTimestampErrors = false;
  result.timestampRefusal = null;
  if (result.recordErrors.length > 0) result.recordErrors = [];
  const errorCode = validateEnvelope(buffer, position, options, result);
  if (errorCode !== ErrorCode.NONE) return errorCode;
  try {
    const summary = summaries === null ? null : takeSummary(buffer, position, options, summaries);
    if (summary === null || !provesValid(summary, options, wallMs)) {
      return validateRecords(buffer, position, options, wallMs, result);
    }
    result.decompressedBytes = summary.decompressedBytes;
    result.recordCount = recordCount(buffer, position);
    result.maxTimestamp = summary.maxTimestamp;
    result.offsetOfMaxTimestamp = summary.offsetOfMaxTimestamp;
    return prepareOutput(buffer, position, null, options, wallMs, result);
  } catch (error) {
    return codeOfThrown(error, result);
  } finally {
    result.cursor.clear();
  }
}

/** Returns the summary of a compressed batch that the topic stores with the same codec, if one is known. */
function takeSummary(
  buffer: Buffer,
  position: number,
  options: ValidationOptions,
  summaries: SummarySource,
): BatchSummary | null {
  const codec = compressionType(buffer, position);
  if (codec === CompressionType.NONE || codec !== (options.compressionType ?? codec)) return null;
  return summaries.take(buffer.subarray(position, position + batchSizeBytes(buffer, position)));
}

/** Returns true only if `validateRecords` would find no fault in the summarized records. */
function provesValid(summary: BatchSummary, options: ValidationOptions, wallMs: number): boolean {
  const { decompressedBytes, keylessCount, minTimestamp, maxTimestamp } = summary;
  if (decompressedBytes > options.decompressedBytesMax) return false;
  if (decompressedBytes > (options.decompressedRecordBytesMax ?? Infinity)) return false;
  if (options.isCompacted && keylessCount > 0) return false;
  if (minTimestamp < -INT64_LIMIT || maxTimestamp > INT64_LIMIT) return false;
  if (options.timestampType === TimestampType.LOG_APPEND_TIME) return true;
  return (
    minTimestamp >= wallMs - options.timestampBeforeMaxMs &&
    maxTimestamp <= wallMs + options.timestampAfterMaxMs
  );
}

function codeOfThrown(error: unknown, result: ValidationResult): ErrorCode {
  if (error instanceof CompressionError) {
    // A batch that decompresses beyond the limit gets MESSAGE_TOO_LARGE, so that the producer splits it and retries.
    // For malformed compressed data, Kafka returns UNKNOWN_SERVER_ERROR, which producers do not retry.
    if (error.kind === 'tooLarge') return fail(ErrorCode.MESSAGE_TOO_LARGE, error.message, result);
    if (error.kind === 'unavailable') {
      result.errorMessage = error.message;
      return fail(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, error.message, result);
    }
    return fail(ErrorCode.UNKNOWN_SERVER_ERROR, error.message, result);
  }
  if (error instanceof ProtocolError) {
    return fail(ErrorCode.INVALID_RECORD, error.message, result);
  }
  throw error;
}

/** Runs the checks that do not need to parse the records. */
function validateEnvelope(
  buffer: Buffer,
  position: number,
  options: ValidationOptions,
  result: ValidationResult,
): ErrorCode {
  const sizeBytes = batchSizeBytes(buffer, position);
  const codec = compressionType(buffer, position);
  if (baseOffset(buffer, position) !== 0) {
    return fail(ErrorCode.INVALID_RECORD, 'the base offset is not 0', result);
  }
  if (sizeBytes > options.maxMessageBytes) {
    const reason = `the batch of ${sizeBytes} bytes exceeds max.message.bytes`;
    return fail(ErrorCode.MESSAGE_TOO_LARGE, reason, result);
  }
  const computed = crc32c(buffer, position + CRC_START, position + sizeBytes);
  if (computed !== crc(buffer, position)) {
    const reason = `wrong CRC: ${crc(buffer, position)} stored, ${computed} computed`;
    return fail(ErrorCode.CORRUPT_MESSAGE, reason, result);
  }
  if (codec > CompressionType.ZSTD) {
    return fail(ErrorCode.UNKNOWN_SERVER_ERROR, `unknown compression type id ${codec}`, result);
  }
  const count = recordCount(buffer, position);
  if (count <= 0 || lastOffsetDelta(buffer, position) !== count - 1) {
    const reason = `invalid record count ${count} for last offset delta ${lastOffsetDelta(buffer, position)}`;
    return fail(ErrorCode.INVALID_RECORD, reason, result);
  }
  if (isControlBatch(buffer, position)) {
    return fail(ErrorCode.INVALID_RECORD, 'clients may not write control records', result);
  }
  if (hasProducerId(buffer, position) && baseSequence(buffer, position) < 0) {
    return fail(
      ErrorCode.INVALID_RECORD,
      'the batch has a producer id but no sequence number',
      result,
    );
  }
  return ErrorCode.NONE;
}

function validateRecords(
  buffer: Buffer,
  position: number,
  options: ValidationOptions,
  wallMs: number,
  result: ValidationResult,
): ErrorCode {
  const source = compressionType(buffer, position) as CompressionType;
  const target = options.compressionType ?? source;
  const isCompressed = source !== CompressionType.NONE;
  // Report the maximum decompressed size for now, so that the work is still accounted for if decompression throws.
  if (isCompressed) result.decompressedBytes = options.decompressedBytesMax;
  result.cursor.reset(buffer, position, options.decompressedBytesMax);
  if (isCompressed) result.decompressedBytes = result.cursor.bytes.length;
  if (isCompressed && options.decompressedRecordBytesMax !== null)
    result.cursor.checkRecordSizes(options.decompressedRecordBytesMax);
  const isSkimmed = isCompressed && source === target;
  const inOrder = walkRecords(buffer, position, options, wallMs, isSkimmed, result);
  if (result.recordErrors.length > 0) {
    result.errorMessage = summarizeRecordErrors(result);
    const { INVALID_TIMESTAMP, INVALID_RECORD } = ErrorCode;
    const errorCode = result.hasTimestampErrors ? INVALID_TIMESTAMP : INVALID_RECORD;
    return fail(errorCode, result.errorMessage, result);
  }
  const rebuildAs = inOrder && source === target ? null : target;
  if (isCompressed && rebuildAs === null)
    result.blockDefect = result.cursor.scratch?.blockDefect ?? null;
  return prepareOutput(buffer, position, rebuildAs, options, wallMs, result);
}

/** Sets `result.output` for valid records: the batch itself, or a new one with the codec `rebuildAs`. */
function prepareOutput(
  buffer: Buffer,
  position: number,
  rebuildAs: CompressionType | null,
  options: ValidationOptions,
  wallMs: number,
  result: ValidationResult,
): ErrorCode {
  if (options.timestampType === TimestampType.LOG_APPEND_TIME) {
    result.maxTimestamp = wallMs;
    result.offsetOfMaxTimestamp = 0;
    result.logAppendTimeMs = wallMs;
  } else {
    result.logAppendTimeMs = NO_TIMESTAMP;
  }
  const sizeBytes = batchSizeBytes(buffer, position);
  if (rebuildAs === null) {
    stampTimestamp(buffer, position, options.timestampType, result.maxTimestamp);
    result.output = buffer.subarray(position, position + sizeBytes);
  } else {
    rebuild(buffer, position, rebuildAs, options, wallMs, result);
    if (result.output.length > options.maxMessageBytes) {
      return fail(
        ErrorCode.MESSAGE_TOO_LARGE,
        'the batch is too large after recompression',
        result,
      );
    }
  }
  if (result.output.length > options.segmentBytes) {
    return fail(ErrorCode.RECORD_LIST_TOO_LARGE, 'the batch is larger than segment.bytes', result);
  }
  return ErrorCode.NONE;
}

/**
 * Validates the structure, key and timestamp of every record. Stores the max timestamp and any record errors in
 * `result`. Returns true if the offset deltas are 0, 1, 2, ...
 */
function walkRecords(
  buffer: Buffer,
  position: number,
  options: ValidationOptions,
  wallMs: number,
  isSkimmed: boolean,
  result: ValidationResult,
): boolean {
  const cursor = result.cursor;
  const needsKey = options.isCompacted;
  const checksTimestamps = options.timestampType === TimestampType.CREATE_TIME;
  const saysLogAppendTime = timestampType(buffer, position) === TimestampType.LOG_APPEND_TIME;
  const earliest = wallMs - options.timestampBeforeMaxMs;
  const latest = wallMs + options.timestampAfterMaxMs;
  // `skim` validates the leading records on a fast path. The loop below checks the rest one by one.
  const from = checksTimestamps ? Math.max(earliest, -INT64_LIMIT) : -INT64_LIMIT;
  const to = checksTimestamps ? Math.min(latest, INT64_LIMIT) : INT64_LIMIT;
  let index = saysLogAppendTime ? 0 : cursor.skim(needsKey, from, to);
  let latestSeen = index === 0 ? NO_TIMESTAMP : cursor.skimmedMaxTimestamp;
  let indexOfLatest = index === 0 ? -1 : cursor.skimmedIndexOfMax;
  let inOrder = true;
  while (cursor.next()) {
    const timestamp = cursor.timestamp;
    if (needsKey && cursor.keySizeBytes < 0) {
      addRecordError(result, index, 'noKey', options, wallMs, isSkimmed);
    } else if (timestamp < -INT64_LIMIT || timestamp > INT64_LIMIT) {
      addRecordError(result, index, 'timestampOverflow', options, wallMs, isSkimmed);
    } else if (checksTimestamps && timestamp !== NO_TIMESTAMP) {
      if (timestamp < earliest || timestamp > latest) {
        addRecordError(result, index, 'timestampOutOfRange', options, wallMs, isSkimmed);
      }
    } else if (saysLogAppendTime) {
      addRecordError(result, index, 'timestampType', options, wallMs, isSkimmed);
    }
    if (timestamp > latestSeen) {
      latestSeen = timestamp;
      indexOfLatest = index;
    }
    if (cursor.offsetDelta !== index) inOrder = false;
    index++;
  }
  result.recordCount = index;
  result.maxTimestamp = latestSeen;
  result.offsetOfMaxTimestamp = indexOfLatest;
  return inOrder;
}

/**
 * Sets the timestamp type and max timestamp, and recomputes the CRC if they changed. Some clients send a wrong max
 * timestamp.
 */
function stampTimestamp(
  buffer: Buffer,
  position: number,
  type: TimestampType,
  timestamp: number,
): void {
  if (timestampType(buffer, position) === type && maxTimestamp(buffer, position) === timestamp) {
    return;
  }
  // Clear the unused attribute bits, as Kafka does when it rewrites a batch's timestamp.
  const kept = attributes(buffer, position) & ATTRIBUTES_KEPT_BY_REWRITE;
  const flag = type === TimestampType.LOG_APPEND_TIME ? TIMESTAMP_TYPE_FLAG : 0;
  setAttributes(buffer, position, kept | flag);
  setMaxTimestamp(buffer, position, timestamp);
  const end = position + batchSizeBytes(buffer, position);
  setCrc(buffer, position, crc32c(buffer, position + CRC_START, end));
}

/** Rebuilds the batch with offsets 0, 1, 2, ... and the target compression type. */
function rebuild(
  buffer: Buffer,
  position: number,
  target: CompressionType,
  options: ValidationOptions,
  wallMs: number,
  result: ValidationResult,
): void {
  const builder = new RecordBatchBuilder({
    compressionType: target,
    compressionLevel: target === options.compressionType ? options.compressionLevel : undefined,
    timestampType: options.timestampType,
    logAppendTimeMs: wallMs,
    producerId: producerId(buffer, position),
    producerEpoch: producerEpoch(buffer, position),
    baseSequence: baseSequence(buffer, position),
    isTransactional: isTransactional(buffer, position),
  });
  const cursor = result.cursor;
  cursor.rewind();
  while (cursor.next()) {
    builder.append(cursor.timestamp, cursor.key(), cursor.value(), cursor.headers());
  }
  result.output = builder.build();
  result.isRebuilt = true;
}
