/** `odradek transactions find-hanging`: finds open transactions that no coordinator will end. */

import { getOrMake } from '../../base/collections/maps.ts';
import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { checkResponse, MissingTopicError } from '../../client/kafka-error.ts';
import type { TopicPartition } from '../../client/partition-offsets.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { type OutputOptions, printJson, printLine, printTable } from '../output.ts';

const MS_PER_MINUTE = 60_000;

export type FindHangingOptions = OutputOptions & {
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  readonly brokerId?: number | undefined;
  /** The time in minutes for which a producer must have been idle before its transaction can count as hanging. */
  readonly maxTransactionTimeout: number;
};

export type OpenTransaction = {
  readonly topic: string;
  readonly partition: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly startOffset: number;
  readonly lastTimestamp: number;
  readonly durationMinutes: number;
};

export async function findHanging(admin: Admin, options: FindHangingOptions): Promise<void> {
  const hanging = await searchHanging(admin, options);
  if (options.json) printJson(hanging);
  else if (hanging.length === 0) printLine('no hanging transactions');
  else {
    const headings = ['TOPIC', 'PARTITION', 'PRODUCER-ID', 'PRODUCER-EPOCH', 'COORDINATOR-EPOCH'];
    printTable(
      [...headings, 'START-OFFSET', 'LAST-TIMESTAMP', 'DURATION-MIN'],
      hanging.map((one) => Object.values(one)),
    );
  }
}

export async function searchHanging(
  admin: Admin,
  options: FindHangingOptions,
): Promise<OpenTransaction[]> {
  const { topic, partition, brokerId } = options;
  if (partition !== undefined && topic === undefined) {
    throw new UserError('--partition requires --topic');
  }
  if (topic === undefined && brokerId === undefined) {
    throw new UserError('specify --topic or --broker-id to limit the search');
  }
  const nowMs = Date.now();
  const idleSinceMs = nowMs - options.maxTransactionTimeout * MS_PER_MINUTE;
  const searched = await partitionsByBroker(admin, options);
  const hanging = await admin.transactions.findHanging(searched, idleSinceMs);
  return hanging.map(({ topic, partition, producer }) => ({
    topic,
    partition,
    producerId: producer.producerId,
    producerEpoch: producer.producerEpoch,
    coordinatorEpoch: producer.coordinatorEpoch,
    startOffset: producer.currentTxnStartOffset,
    lastTimestamp: producer.lastTimestamp,
    durationMinutes: Math.floor((nowMs - producer.lastTimestamp) / MS_PER_MINUTE),
  }));
}

/** Returns the partitions to search, grouped by the broker that is queried for them. */
async function partitionsByBroker(
  admin: Admin,
  options: FindHangingOptions,
): Promise<ReadonlyMap<number, readonly TopicPartition[]>> {
  const { topic: onlyTopic, partition: onlyPartition, brokerId } = options;
  const topics = await (onlyTopic === undefined
    ? admin.topics.list()
    : admin.topics.describe([onlyTopic]));
  const byBroker = new Map<number, TopicPartition[]>();
  let isFound = onlyPartition === undefined;
  for (const { name, errorCode, partitions } of topics) {
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && onlyTopic !== undefined) {
      throw new MissingTopicError(onlyTopic);
    }
    checkResponse(`topic ${name}`, errorCode, null);
    for (const { partitionIndex, leaderId, replicaNodes } of partitions) {
      if (onlyPartition !== undefined && partitionIndex !== onlyPartition) continue;
      isFound = true;
      if (brokerId !== undefined && !replicaNodes.includes(brokerId)) continue;
      const queried = brokerId ?? leaderId;
      if (queried < 0) throw new UserError(`${name}-${partitionIndex} has no leader`);
      getOrMake(byBroker, queried, () => []).push({ topic: name!, partition: partitionIndex });
    }
  }
  if (!isFound) throw new UserError(`${onlyTopic} has no partition ${onlyPartition}`);
  return byBroker;
}
