/** Creates and validates the topics that a service needs for itself. */
import { UserError } from '../base/user-error.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { ConfigAdmin, topicResource } from './admin/configs.ts';
import { TopicAdmin } from './admin/topics.ts';
import type { Client } from './client.ts';
import { checkResponse, UnavailableError } from './kafka-error.ts';
import { RETRY_BACKOFF_MS, RetryBudget, retryWhile, withRetries } from './retries.ts';

/** A topic, and how to create it if it is missing. A count of -1 selects the broker's default. */
export type TopicSpec = {
  readonly name: string;
  readonly partitions: number;
  /** Default: one replica for each running broker, or the cluster's default if higher, up to `replicationFactorMax`. */
  readonly replicationFactor?: number | undefined;
  /** Default: 3, which is Java's replication factor for internal topics and dead letter queues. */
  readonly replicationFactorMax?: number | undefined;
  readonly configs?: ReadonlyMap<string, string>;
  /** The setting that forbids creating the topic. If it is given, a missing topic is an error. */
  readonly creationDisabledBy?: string | undefined;
};

class TooFewBrokersError extends UnavailableError {}

/** Creates the topic unless it exists, and returns whether it did. */
export async function createMissingTopic(client: Client, topic: TopicSpec): Promise<boolean> {
  const budget = new RetryBudget(client);
  const shouldRetry = (error: unknown): boolean =>
    error instanceof TooFewBrokersError && budget.allowsRetry(error);
  const isNew = await retryWhile(shouldRetry, RETRY_BACKOFF_MS, () => tryCreate(client, topic));
  if (isNew !== null) await waitForPartitions(client, topic.name, 1);
  return isNew ?? false;
}

/** Returns null if the metadata already lists the topic, and otherwise whether this call has created it. */
async function tryCreate(client: Client, topic: TopicSpec): Promise<boolean | null> {
  const { name, partitions, configs = [], replicationFactorMax = 3 } = topic;
  const { topics, brokers } = await client.fetchMetadata([name]);
  if (topics[0]!.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return null;
  if (topic.creationDisabledBy !== undefined)
    throw new UserError(
      `the topic ${name} does not exist, and ${topic.creationDisabledBy} is false`,
    );
  let { replicationFactor } = topic;
  if (replicationFactor === undefined) {
    // A broker that is down now must not leave the topic with too few replicas for `min.insync.replicas`.
    const usual =
      brokers.length < replicationFactorMax ? await findDefaultReplicas(client, name) : null;
    replicationFactor = Math.min(replicationFactorMax, Math.max(brokers.length, usual ?? 0));
  }
  const created = { name, partitions, replicationFactor, configs };
  const { errorCode, errorMessage } = await new TopicAdmin(client).createOne(created);
  // The metadata still lists a broker in controlled shutdown, but the controller gives it no replica.
  if (errorCode === ErrorCode.INVALID_REPLICATION_FACTOR && topic.replicationFactor === undefined)
    throw new TooFewBrokersError(
      `creating topic ${name}: ${errorMessage} (INVALID_REPLICATION_FACTOR)`,
    );
  // Another instance may have created the topic in the meantime.
  const isNew = errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS;
  if (isNew) checkResponse(`creating topic ${name}`, errorCode, errorMessage);
  return isNew;
}

/**
 * Returns the replication factor that a new topic would get by default, or -1 if the principal may not see it. Returns
 * null if the cluster would refuse that topic, for example because it has too few brokers.
 */
export async function findDefaultReplicas(client: Client, name: string): Promise<number | null> {
  const { errorCode, replicationFactor } = await new TopicAdmin(client).createOne(
    { name, partitions: 1 },
    { validateOnly: true },
  );
  return errorCode === ErrorCode.NONE ? replicationFactor : null;
}

/** Resolves when the metadata lists that many partitions. The controller confirms a change before the brokers know it. */
export function waitForPartitions(client: Client, name: string, count: number): Promise<void> {
  return withRetries(client, async () => {
    const { errorCode, partitions } = (await client.fetchMetadata([name])).topics[0]!;
    if (errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      checkResponse(`topic ${name}`, errorCode);
    if (partitions.length < count)
      throw new UnavailableError(`the new partitions of topic ${name} have not appeared`);
  });
}

/** Throws a `UserError` if the topic's `cleanup.policy` deletes records. `contents` names what would be lost. */
export async function checkIsCompacted(
  client: Client,
  name: string,
  contents: string,
): Promise<void> {
  const policy = (await readTopicConfig(client, name, 'cleanup.policy')) ?? 'compact';
  if (policy === 'compact') return;
  const remedy = `odradek topics alter ${name} --config cleanup.policy=compact`;
  throw new UserError(`${name} has cleanup.policy=${policy}, which deletes ${contents}: ${remedy}`);
}

/** Returns the value of a topic config, or null if the principal may not describe the topic's configs. */
export async function readTopicConfig(
  client: Client,
  name: string,
  key: string,
): Promise<string | null> {
  const admin = new ConfigAdmin(client);
  const { configs } = await admin.describeOne(topicResource(name), { keys: [key] });
  return configs[0]?.value ?? null;
}
