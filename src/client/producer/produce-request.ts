/** Builds a Produce request from batches, and records in each batch what the response says about it. */

import { ErrorCode, isRetriable } from '../../protocol/error-codes.ts';
import type {
  ProduceRequestTopicProduceData,
  ProduceResponse,
  ProduceResponsePartitionProduceResponse,
} from '../../protocol/generated/produce.ts';
import { decodeBatch } from '../../protocol/records/decode-batch.ts';
import { errorText } from '../error-text.ts';
import { KafkaError, UnavailableError } from '../kafka-error.ts';
import { topicPartitionKey } from '../partition-offsets.ts';
import type { PartitionQueue } from './partition-queue.ts';
import type { ProducerBatch } from './producer-batch.ts';
import { RefusedRecordsError } from './producer-types.ts';

/** One batch in a request. A request has at most one batch of each partition. */
export type OutgoingBatch = {
  readonly queue: PartitionQueue;
  readonly batch: ProducerBatch;
  readonly topicId: string;
};

export function topicDataOf(outgoing: readonly OutgoingBatch[]): ProduceRequestTopicProduceData[] {
  const dataByTopic = new Map<string, ProduceRequestTopicProduceData>();
  for (const { queue, batch, topicId } of outgoing) {
    const data = dataByTopic.get(queue.topic) ?? { name: queue.topic, topicId, partitionData: [] };
    dataByTopic.set(queue.topic, data);
    data.partitionData.push({ index: queue.partition, records: batch.bytes });
  }
  return [...dataByTopic.values()];
}

/** Sets the acknowledgement or the failure of every batch. */
export function applyResponse(outgoing: readonly OutgoingBatch[], response: ProduceResponse): void {
  // From version 13 on, a response identifies topics by id only.
  const nameById = new Map(outgoing.map(({ topicId, queue }) => [topicId, queue.topic]));
  const resultByPartition = new Map<string, ProduceResponsePartitionProduceResponse>();
  for (const { name, topicId, partitionResponses } of response.responses) {
    const topic = name || (nameById.get(topicId) ?? '');
    for (const result of partitionResponses) {
      resultByPartition.set(topicPartitionKey({ topic, partition: result.index }), result);
    }
  }
  for (const { queue, batch } of outgoing) {
    const result = resultByPartition.get(queue.name);
    if (result !== undefined) applyResult(queue, batch, result);
    else {
      batch.mayBeWritten = true;
      batch.failure = { error: new KafkaError(`the Produce response omits ${queue.name}`) };
    }
  }
}

function applyResult(
  queue: PartitionQueue,
  batch: ProducerBatch,
  result: ProduceResponsePartitionProduceResponse,
): void {
  const { errorCode, errorMessage } = result;
  // DUPLICATE_SEQUENCE_NUMBER is a success: an earlier attempt wrote the batch, but the leader no longer knows its
  // offset.
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
    batch.acknowledgement = result;
  } else if (isRetriable(errorCode)) {
    batch.mayBeWritten = true;
    batch.failure = { error: retriableProduceError(queue.topic, errorCode) };
  } else {
    const message = result.recordErrors[0]?.batchIndexErrorMessage ?? errorMessage;
    const recordErrors = new Map(
      result.recordErrors
        .filter(({ batchIndex }) => batchIndex >= 0 && batchIndex < batch.recordCount)
        .map((it) => [it.batchIndex, it.batchIndexErrorMessage ?? errorMessage]),
    );
    const named = batch.recordCount === 1 ? new Map([[0, message]]) : recordErrors;
    const records = named.size === 0 ? [] : decodeBatch(batch.bytes).records;
    const refused = [...named].map(([index, brokerMessage]) => {
      const { key, value, timestamp } = records[index]!;
      return { topic: queue.topic, key, value, timestamp, brokerMessage };
    });
    batch.failure = {
      error: new RefusedRecordsError(queue.name, errorCode, message, refused),
      recordErrors,
    };
  }
}

export function retriableProduceError(topic: string, errorCode: number): UnavailableError {
  return new UnavailableError(`producing to ${topic} failed: ${errorText(errorCode)}`, errorCode);
}
