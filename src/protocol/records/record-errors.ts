/**
 * Error messages for rejected records. They match those of Kafka's `LogValidator`, because users compare them. This
 * code runs only for rejected batches.
 */
import type { RecordCursor } from './record-cursor.ts';
import type { RecordFault, ValidationOptions, ValidationResult } from './validation-result.ts';

const SHOWN_MAX = 3;
const LONG_MAX = 2n ** 63n - 1n;

/**
 * Adds an error for the cursor's current record to `result`. `isSkimmed` is true for a compressed batch that is not
 * recompressed; Kafka's message then describes the record as a `PartialDefaultRecord`.
 */
export function addRecordError(
  result: ValidationResult,
  batchIndex: number,
  fault: RecordFault,
  options: ValidationOptions,
  wallMs: number,
  isSkimmed: boolean,
): void {
  const { offset, timestamp } = result.cursor;
  let message: string;
  if (fault === 'noKey') {
    const where = `topic partition ${options.topicPartition}`;
    message = `Compacted topic cannot accept message without key in ${where}`;
  } else if (fault === 'timestampOutOfRange') {
    const from = BigInt.asIntN(64, BigInt(wallMs) - toLong(options.timestampBeforeMaxMs));
    const to = BigInt.asIntN(64, BigInt(wallMs) + toLong(options.timestampAfterMaxMs));
    const which = `Timestamp ${timestamp} of message with offset ${offset}`;
    message = `${which} is out of range. The timestamp should be within [${from}, ${to}]`;
    const limitMs = timestamp < wallMs ? options.timestampBeforeMaxMs : options.timestampAfterMaxMs;
    result.timestampRefusal ??= { timestamp, wallMs, limitMs };
  } else if (fault === 'timestampOverflow') {
    message = `Timestamp ${timestamp} of message with offset ${offset} is not a 64-bit integer`;
  } else {
    const record = describeRecord(result.cursor, isSkimmed);
    const rule = 'Producer should not set timestamp type to LogAppendTime';
    message = `Invalid timestamp type in message ${record}. ${rule}.`;
  }
  if (fault !== 'noKey') result.hasTimestampErrors = true;
  result.recordErrors.push({ batchIndex, message });
}

/**
 * Returns the error message for the whole batch. An invalid timestamp takes precedence (Kafka's `processRecordErrors`).
 */
export function summarizeRecordErrors({
  recordErrors,
  hasTimestampErrors,
}: ValidationResult): string {
  if (hasTimestampErrors) return 'One or more records have been rejected due to invalid timestamp';
  const shown = recordErrors.slice(0, SHOWN_MAX).map(({ batchIndex, message }) => {
    return `RecordError(batchIndex=${batchIndex}, message='${message}')`;
  });
  return (
    `One or more records have been rejected due to ${recordErrors.length} record errors in total, ` +
    `and only showing the first three errors at most: [${shown.join(', ')}]`
  );
}

function describeRecord(cursor: RecordCursor, isSkimmed: boolean): string {
  const { offset, timestamp, keySizeBytes, valueSizeBytes } = cursor;
  const kind = isSkimmed ? 'PartialDefaultRecord' : 'DefaultRecord';
  const [key, value] = [keySizeBytes, valueSizeBytes].map((sizeBytes) => {
    return isSkimmed ? sizeBytes : Math.max(0, sizeBytes);
  });
  return `${kind}(offset=${offset}, timestamp=${timestamp}, key=${key} bytes, value=${value} bytes)`;
}

/** Converts a config value to a Java long. Long.MAX_VALUE arrives here rounded to 2^63. */
function toLong(value: number): bigint {
  return value >= 2 ** 63 ? LONG_MAX : BigInt(value);
}
