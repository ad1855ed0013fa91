/** Resolves the topic of a Produce request, which has a topic id from version 13 and a name before that (KIP-516). */
import { FIRST_PRODUCE_WITH_TOPIC_IDS } from '../../../protocol/first-versions.ts';
import type { ProduceRequestTopicProduceData } from '../../../protocol/generated/produce.ts';
import type { Partition } from '../../replication/partition.ts';
import type { RecordPorts } from './record-ports.ts';

type Topic = Pick<ProduceRequestTopicProduceData, 'name' | 'topicId'>;

/**
 * Returns the topic name, or undefined for an unknown id. A name from the request is returned even if no such topic
 * exists.
 */
export function resolveProduceTopicName(
  { partitions }: RecordPorts,
  apiVersion: number,
  { name, topicId }: Topic,
): string | undefined {
  return apiVersion >= FIRST_PRODUCE_WITH_TOPIC_IDS ? partitions.findTopicName(topicId) : name;
}

export function resolveProducePartition(
  { partitions }: RecordPorts,
  apiVersion: number,
  { name, topicId }: Topic,
  partitionIndex: number,
): Partition | undefined {
  return apiVersion >= FIRST_PRODUCE_WITH_TOPIC_IDS
    ? partitions.findById(topicId, partitionIndex)
    : partitions.find(name, partitionIndex);
}
