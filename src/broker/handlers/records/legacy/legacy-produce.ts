/**
 * Produce 0 to 2. Message sets become record batches as soon as the request is decoded, so the handler, fault injection
 * and the audit see one format.
 */

import { AclOperation } from '../../../../protocol/acl.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  ProduceRequest,
  ProduceRequestPartitionProduceData,
} from '../../../../protocol/generated/produce.ts';
import { ConversionError } from '../../../../protocol/records/legacy/message.ts';
import { upConvert } from '../../../../protocol/records/legacy/up-convert.ts';
import { MAGIC_POSITION, MAGIC_V2 } from '../../../../protocol/records/record-batch.ts';
import type { RequestContext, Requester } from '../../../connections/request-context.ts';
import type { Partition } from '../../../replication/partition.ts';
import type { RecordPorts } from '../record-ports.ts';
import { reportConversionFailure } from './conversion-failure.ts';

/** A partition of a Produce request. If its message set was not converted, it has an error and null records. */
export type ProducedData = ProduceRequestPartitionProduceData & { conversionError?: ErrorCode };

/** A message is at most this many times larger than the same record in a batch. */
const SHRINK_FACTOR_MAX = 5;

export function upConvertProduce(
  broker: RecordPorts,
  { requester }: RequestContext,
  request: ProduceRequest,
): void {
  const { counters, access, config } = broker;
  // All sets together may decompress to as much as an uncompressed request can carry.
  const budgetEnd = counters.decompressedBytes + config.int('socket.request.max.bytes');
  for (const { name, partitionData } of request.topicData) {
    const isAllowed = access.isQuietlyAllowedOnTopic(requester, AclOperation.WRITE, name);
    for (const data of partitionData as ProducedData[]) {
      if (data.records === null || data.records[MAGIC_POSITION] === MAGIC_V2) continue;
      const partition = broker.partitions.find(name, data.index);
      const result = isAllowed
        ? convert(
            broker,
            requester,
            partition,
            data.records,
            budgetEnd - counters.decompressedBytes,
          )
        : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      data.records = typeof result === 'number' ? null : result;
      if (typeof result === 'number') data.conversionError = result;
    }
  }
}

function convert(
  broker: RecordPorts,
  requester: Requester,
  partition: Partition | undefined,
  set: Buffer,
  budgetBytes: number,
): Buffer | ErrorCode {
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const { maxMessageBytes, decompressedBytesMax } = partition.validationOptions;
  try {
    if (set.length > SHRINK_FACTOR_MAX * maxMessageBytes)
      throw new ConversionError(
        ErrorCode.MESSAGE_TOO_LARGE,
        'the messages exceed max.message.bytes',
      );
    return upConvert(set, Math.min(decompressedBytesMax, budgetBytes), broker.counters);
  } catch (error) {
    return reportConversionFailure(broker, requester, partition, error);
  }
}
