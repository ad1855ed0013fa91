/**
 * Limits on what one request may write to the metadata log. Its records form one atomic batch, which must fit in a
 * segment and must not exceed the batch size that Apache Kafka nodes can read.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { type MetadataImageView, metadataVersionOf } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { encodeMetadataRecord } from '../metadata/record-codec.ts';
import { type ApiError, apiError } from './api-error.ts';

/**
 * The maximum number of metadata records that one request may write (QuorumController.MAX_RECORDS_PER_USER_OP). It is
 * also Kafka's default limit on the records in any metadata batch.
 */
export const RECORDS_MAX = 10_000;
/**
 * The maximum size of a metadata batch (KafkaRaftClient.MAX_BATCH_SIZE_BYTES). It is also the minimum of
 * `metadata.log.segment.bytes`.
 */
const BATCH_BYTES_MAX = 8 * 1024 * 1024;
const BATCH_OVERHEAD_BYTES = 61;
/** Upper bound for the bytes that a record needs in addition to its value. */
const RECORD_OVERHEAD_BYTES = 16;
/** With up to this many replicas, a PartitionRecord is smaller than 500 bytes. */
const SHORT_REPLICAS_MAX = 16;

/**
 * The error for a request that would write more than `RECORDS_MAX` records (Kafka's BoundedListTooLongException).
 * Departure from Apache Kafka, which returns UNKNOWN_SERVER_ERROR without a message for each topic deletion or
 * partition reassignment beyond the limit.
 */
export const TOO_MANY_RECORDS: ApiError = apiError(
  ErrorCode.POLICY_VIOLATION,
  'Unable to perform excessively large batch operation.',
);

/** Returns an error if the records do not fit in one batch, otherwise null. */
export function recordsError(
  image: MetadataImageView,
  records: readonly MetadataRecord[],
): ApiError | null {
  if (records.length > RECORDS_MAX) return TOO_MANY_RECORDS;
  if (records.every(isShort)) return null;
  const metadataVersion = metadataVersionOf(image);
  let sizeBytes = BATCH_OVERHEAD_BYTES;
  for (const record of records) {
    sizeBytes += encodeMetadataRecord(record, metadataVersion).length + RECORD_OVERHEAD_BYTES;
  }
  if (sizeBytes <= BATCH_BYTES_MAX) return null;
  const message =
    `The total record(s) size of ${sizeBytes} exceeds the maximum allowed batch size of ` +
    `${BATCH_BYTES_MAX}`;
  return apiError(ErrorCode.RECORD_LIST_TOO_LARGE, message);
}

/**
 * Returns whether the record is known to be so small that `RECORDS_MAX` of them fit in one batch. This avoids encoding
 * thousands of partition records only to measure them.
 */
function isShort(record: MetadataRecord): boolean {
  if (record.kind === 'TopicRecord') return true;
  return record.kind === 'PartitionRecord' && record.replicas.length <= SHORT_REPLICAS_MAX;
}
