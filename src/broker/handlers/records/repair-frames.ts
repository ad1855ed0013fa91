import { findFrameDefect, recompress } from '../../../protocol/records/recompress.ts';
import type {
  ValidationOptions,
  ValidationResult,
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
): void {
  const reason = result.blockDefect ?? findFrameDefect(result.output);
  if (reason === null) return;
  // The tick's budget counts the second decompression and the compression.
  broker.counters.decompressedBytes += 2 * result.decompressedBytes;
  const sizeBytesMax = Math.min(GROWTH_MAX * options.maxMessageBytes, options.segmentBytes);
  const repaired = recompress(result.output, options.decompressedBytesMax, sizeBytesMax);
  const message =
    repaired === null
      ? 'accepting a batch that Java consumers cannot read; ' +
        'raise max.message.bytes and segment.bytes to have such batches recompressed'
      : 'recompressing a batch that Apache Kafka would refuse';
  const fields = { partition: options.topicPartition, client: clientId, reason };
  broker.refusals.warn(broker.nowMs, message, fields);
  result.output = repaired ?? result.output;
}
