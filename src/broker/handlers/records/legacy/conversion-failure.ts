import { CompressionError } from '../../../../protocol/compression/compression-error.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { ProtocolError } from '../../../../protocol/protocol-error.ts';
import { ConversionError } from '../../../../protocol/records/legacy/message.ts';
import type { Requester } from '../../../connections/request-context.ts';
import type { Partition } from '../../../replication/partition.ts';
import type { RecordPorts } from '../record-ports.ts';

/** Returns the error code for a failed conversion. It logs the reason, because old responses have no error message. */
export function reportConversionFailure(
  { warnings, nowMs }: RecordPorts,
  { clientId }: Requester,
  { validationOptions }: Partition,
  error: unknown,
): ErrorCode {
  if (!(error instanceof ProtocolError)) throw error;
  const fields = {
    partition: validationOptions.topicPartition,
    client: clientId,
    reason: error.message,
  };
  warnings.warn(nowMs, 'cannot convert records for a client with an old message format', fields);
  if (error instanceof ConversionError) return error.errorCode;
  if (!(error instanceof CompressionError)) return ErrorCode.CORRUPT_MESSAGE;
  return {
    malformed: ErrorCode.UNKNOWN_SERVER_ERROR,
    tooLarge: ErrorCode.MESSAGE_TOO_LARGE,
    unavailable: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
  }[error.kind];
}
