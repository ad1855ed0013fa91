/** The schemas topic, as Confluent Schema Registry creates it: one partition, compacted, so that no schema expires. */
import { UserError } from '../base/user-error.ts';
import { Admin } from '../client/admin/admin.ts';
import { topicResource } from '../client/admin/configs.ts';
import type { Client } from '../client/client.ts';
import { checkResponse } from '../client/kafka-error.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../protocol/generated/metadata.ts';

export type SchemasTopic = {
  readonly name: string;
  /** The replication factor with which the topic is created. It is capped at the number of brokers. */
  readonly replicationFactor: number;
};

/** Creates the topic if it does not exist. Throws if the existing topic would lose schemas. */
export async function openSchemasTopic(
  client: Client,
  { name, replicationFactor }: SchemasTopic,
): Promise<MetadataResponseTopic> {
  const { topics, brokers } = await client.fetchMetadata([name]);
  if (topics[0]?.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
    await createTopic(client, name, Math.min(replicationFactor, brokers.length));
  }
  const topic = await client.getTopic(name, false);
  if (topic.partitions.length !== 1) {
    throw new UserError(
      `${name} has ${topic.partitions.length} partitions: a schema registry requires exactly one`,
    );
  }
  await checkCompacted(client, name);
  return topic;
}

/**
 * Returns the topic's `max.message.bytes`, or infinity if the registry is not authorized to describe the topic's
 * configs.
 */
export async function readRecordBytesMax(client: Client, name: string): Promise<number> {
  return Number((await readConfig(client, name, 'max.message.bytes')) ?? Infinity);
}

async function createTopic(client: Client, name: string, replicationFactor: number): Promise<void> {
  const { errorCode, errorMessage } = await new Admin(client).topics.createOne({
    name,
    partitions: 1,
    replicationFactor,
    configs: [['cleanup.policy', 'compact']],
  });
  // Another registry may have created the topic concurrently, which is not an error.
  if (errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return;
  checkResponse(`creating topic ${name}`, errorCode, errorMessage);
}

async function checkCompacted(client: Client, name: string): Promise<void> {
  // If the principal may not describe the topic's configs, assume that the topic is compacted.
  const policy = (await readConfig(client, name, 'cleanup.policy')) ?? 'compact';
  if (policy === 'compact') return;
  const remedy = `odradek topics alter ${name} --config cleanup.policy=compact`;
  throw new UserError(`${name} has cleanup.policy=${policy}, which deletes schemas: ${remedy}`);
}

async function readConfig(client: Client, topic: string, key: string): Promise<string | null> {
  const { configs } = await new Admin(client).configs.describeOne(topicResource(topic), {
    keys: [key],
  });
  return configs[0]?.value ?? null;
}
