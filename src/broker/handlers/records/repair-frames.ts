import { ErrorCode } from '../../../protocol/error-codes.ts';
import { findFrameDefect, recompress } from '../../../protocol/records/recompress.ts';
import {
  fail,
  type ValidationOptions,
  type ValidationResult,
} from '../../../protocol/records/validation-result.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { RecordPorts } from './record-ports.ts';

/** Independent blocks compress less well than linked ones, which should not fail a batch near `max.message.bytes`. */
const GROWTH_MAX = 2;

/**
 * Replaces a validated batch that Java's consumer could not decompress, and warns about its producer. Returns an error if
 * the replacement is too large, because the original would stop every Java consumer of the partition.
 */
export function repairFrames(
  broker: RecordPorts,
  { clientId }: RequestContext,
  options: ValidationOptions,
  result: ValidationResult,
): ErrorCode {
  const reason = result.blockDefect ?? findFrameDefect(result.output);
  if (reason === null) return ErrorCode.NONE;
  // The tick's budget counts the second decompression and the compression.
  broker.counters.decompressedBytes += 2 * result.decompressedBytes;
  const { maxMessageBytes, segmentBytes, decompressedBytesMax, topicPartition } = options;
  result.output = recompress(
    result.output,
    decompressedBytesMax,
    Math.min(maxMessageBytes, segmentBytes),
  );
  const sizeBytes = result.output.length;
  const fields = { partition: topicPartition, client: clientId, reason, sizeBytes };
  if (sizeBytes > Math.min(GROWTH_MAX * maxMessageBytes, segmentBytes)) {
    const limit = sizeBytes > segmentBytes ? 'segment.bytes' : 'max.message.bytes';
    result.errorMessage = `Java consumers cannot read the batch, and it exceeds ${limit} when it is recompressed`;
    broker.warnings.warn(broker.nowMs, `rejected a produced batch: ${result.errorMessage}`, fields);
    return fail(ErrorCode.MESSAGE_TOO_LARGE, reason, result);
  }
  const growth = sizeBytes > maxMessageBytes ? '; it now exceeds max.message.bytes' : '';
  broker.warnings.warn(
    broker.nowMs,
    `recompressing a batch that Apache Kafka would refuse${growth}`,
    fields,
  );
  return ErrorCode.NONE;
}
