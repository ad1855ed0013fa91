/** Creates the topics that a worker needs: internal topics, dead letter queues, and those of `topic.creation.*`. */
import { TopicAdmin } from '../../client/admin/topics.ts';
import type { Client } from '../../client/client.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { StorageTopic } from './settings/worker-settings.ts';

/** Java's default for internal topics and dead letter queues. Unlike in Java, it is capped at the number of brokers. */
const REPLICATION_FACTOR = 3;

/** Creates the topic unless it exists, and returns whether it did. A count of -1 selects the broker's default. */
export async function createMissingTopic(client: Client, topic: StorageTopic): Promise<boolean> {
  const { name, partitions, configs } = topic;
  const { topics, brokers } = await client.fetchMetadata([name]);
  if (topics[0]!.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return false;
  const replicationFactor = topic.replicationFactor ?? Math.min(REPLICATION_FACTOR, brokers.length);
  const created = { name, partitions, replicationFactor, configs };
  const { errorCode, errorMessage } = await new TopicAdmin(client).createOne(created);
  // Another worker may have created the topic in the meantime.
  if (errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return false;
  checkResponse(`creating topic ${name}`, errorCode, errorMessage);
  return true;
}
