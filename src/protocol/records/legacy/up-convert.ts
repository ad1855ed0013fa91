/** Converts a produced message set into one record batch with the same codec, as Kafka 3's `LogValidator` does. */
import { CompressionType } from '../../compression/compression.ts';
import { ErrorCode } from '../../error-codes.ts';
import { MAGIC_POSITION, TIMESTAMP_TYPE_FLAG } from '../record-batch.ts';
import { RecordBatchBuilder } from '../record-batch-builder.ts';
import {
  CODEC_MASK,
  ConversionError,
  type LegacyMessage,
  readMessages,
  unwrap,
} from './message.ts';

/** Below this magnitude, a timestamp and its difference from any other are exact as a double. */
const TIMESTAMP_LIMIT = 2 ** 52;

/**
 * Returns the batch, and adds the size of what it decompressed to `work`, or the whole limit if decompression failed.
 * The set's offsets are ignored. Throws only `ProtocolError` and its subclasses.
 */
export function upConvert(
  set: Buffer,
  decompressedBytesMax: number,
  work: { decompressedBytes: number },
): Buffer {
  const [first, second] = readMessages(set);
  if (first === undefined || (first.attributes & CODEC_MASK) === CompressionType.NONE)
    return toBatch(set, null);
  if (second !== undefined) throw invalid('a compressed message must be the only one of its set');
  work.decompressedBytes += decompressedBytesMax;
  const inner = unwrap(first, decompressedBytesMax);
  work.decompressedBytes -= decompressedBytesMax - inner.length;
  return toBatch(inner, first);
}

function toBatch(set: Buffer, wrapper: LegacyMessage | null): Buffer {
  const compressionType = ((wrapper?.attributes ?? 0) & CODEC_MASK) as CompressionType;
  const hasOneTimestamp = wrapper !== null && (wrapper.attributes & TIMESTAMP_TYPE_FLAG) !== 0;
  const builder = new RecordBatchBuilder({ compressionType });
  for (const message of readMessages(set)) {
    if ((message.attributes & CODEC_MASK) !== CompressionType.NONE)
      throw invalid('a compressed message is inside or after another message');
    if (message.magic !== (wrapper?.magic ?? set[MAGIC_POSITION]))
      throw invalid('the messages have different formats');
    const { timestamp } = hasOneTimestamp ? wrapper : message;
    if (Math.abs(timestamp) >= TIMESTAMP_LIMIT)
      throw new ConversionError(
        ErrorCode.INVALID_TIMESTAMP,
        `the timestamp ${timestamp} is not in milliseconds`,
      );
    builder.append(timestamp, message.key, message.value);
  }
  if (builder.recordCount === 0) throw invalid('the message set is empty');
  return builder.build();
}

function invalid(reason: string): ConversionError {
  return new ConversionError(ErrorCode.INVALID_RECORD, reason);
}
