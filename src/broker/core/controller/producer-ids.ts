/**
 * Allocates producer ids in blocks (ProducerIdControlManager). The controller logs the start of the next block, so that
 * no id is allocated twice, and a broker assigns the ids of its block from memory. Ids that remain in a block when the
 * broker stops are never used.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { MetadataImageView } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { brokerEpochError } from './brokers/broker-state.ts';

/** The number of producer ids that a broker gets per allocation (ProducerIdsBlock.PRODUCER_ID_BLOCK_SIZE). */
export const PRODUCER_ID_BLOCK_SIZE = 1000;

export type ProducerIdBlockReply = {
  readonly errorCode: number;
  readonly producerIdStart: number;
  readonly producerIdLen: number;
};

export function decideAllocateProducerIds(
  image: MetadataImageView,
  brokerId: number,
  brokerEpoch: number,
  records: MetadataRecord[],
): ProducerIdBlockReply {
  const error = brokerEpochError(image, brokerId, brokerEpoch);
  const producerIdStart = image.producerIds.nextProducerId;
  if (error !== null) {
    return { errorCode: error.errorCode, producerIdStart: -1, producerIdLen: 0 };
  }
  if (producerIdStart > Number.MAX_SAFE_INTEGER - PRODUCER_ID_BLOCK_SIZE) {
    const errorCode = ErrorCode.UNKNOWN_SERVER_ERROR;
    return { errorCode, producerIdStart: -1, producerIdLen: 0 };
  }
  const nextProducerId = producerIdStart + PRODUCER_ID_BLOCK_SIZE;
  records.push({ kind: 'ProducerIdsRecord', brokerId, brokerEpoch, nextProducerId });
  const producerIdLen = PRODUCER_ID_BLOCK_SIZE;
  return { errorCode: ErrorCode.NONE, producerIdStart, producerIdLen };
}
