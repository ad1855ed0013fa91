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

/** Replaces a validated batch that Java's consumer could not decompress, and warns about its producer. */
export function repairFrames(
  broker: RecordPorts,
  { clientId }: RequestContext,
  options: ValidationOptions,
  result: ValidationResult,
): ErrorCode {
  const reason = findFrameDefect(result.output);
  if (reason === null) return ErrorCode.NONE;
  const fields = { partition: options.topicPartition, client: clientId, reason };
  broker.refusals.warn(
    broker.nowMs,
    'recompressing a batch that Apache Kafka would refuse',
    fields,
  );
  // The tick's budget counts the second decompression and the compression.
  broker.counters.decompressedBytes += 2 * result.decompressedBytes;
  result.output = recompress(result.output, options.decompressedBytesMax);
  if (result.output.length <= GROWTH_MAX * options.maxMessageBytes) return ErrorCode.NONE;
  return fail(ErrorCode.MESSAGE_TOO_LARGE, 'the batch is too large after recompression', result);
}
