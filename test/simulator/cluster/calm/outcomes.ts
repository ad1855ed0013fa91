/** Reduces a response to what the judge of refusals needs. The simulated clients ask for one partition in each request. */
import { errorName } from '../../../../src/protocol/error-codes.ts';
import type { FetchRequest } from '../../../../src/protocol/generated/fetch.ts';
import type { ProduceRequest } from '../../../../src/protocol/generated/produce.ts';
import {
  baseSequence,
  hasProducerId,
  producerEpoch,
  producerId,
} from '../../../../src/protocol/records/record-batch.ts';
import type { ResponseOf } from '../../messages.ts';
import type { Outcome } from '../judge/refusals.ts';
import type { Exchange } from '../stage.ts';

/** `topic` is an id, or a name in an API without ids. */
type PartitionOutcome = Outcome & {
  readonly topic: string;
  readonly index: number;
};

export function outcomeOf({
  nodeId,
  apiName,
  request,
  response,
}: Exchange): PartitionOutcome | null {
  const of = (topic: string, index: number, errorCode: number): PartitionOutcome => ({
    nodeId,
    topic,
    index,
    error: errorName(errorCode),
    message: null,
  });
  if (apiName === 'Fetch') {
    const data = (response as ResponseOf<'Fetch'>).responses[0]?.partitions[0];
    const { topicId } = (request as FetchRequest).topics[0]!;
    return data === undefined ? null : of(topicId, data.partitionIndex, data.errorCode);
  }
  if (apiName === 'ListOffsets') {
    const { name, partitions } = (response as ResponseOf<'ListOffsets'>).topics[0]!;
    return of(name, partitions[0]!.partitionIndex, partitions[0]!.errorCode);
  }
  if (apiName !== 'Produce') return null;
  const { topicId, partitionData } = (request as ProduceRequest).topicData[0]!;
  const { index, errorCode, errorMessage } = (response as ResponseOf<'Produce'>).responses[0]!
    .partitionResponses[0]!;
  const records = partitionData[0]!.records!;
  const producer = `${producerId(records, 0)} ${producerEpoch(records, 0)}`;
  const batch = hasProducerId(records, 0)
    ? { producer, sequence: baseSequence(records, 0) }
    : undefined;
  return { ...of(topicId, index, errorCode), message: errorMessage, batch };
}
