/** The topic pages of the console: list, describe, create, change, empty and delete. */

import { inBatches } from '../base/collections/batches.ts';
import type { Admin } from '../client/admin/admin.ts';
import { topicResource } from '../client/admin/configs.ts';
import type { OffsetRange } from '../client/admin/offsets.ts';
import { ALL_RECORDS } from '../client/admin/offsets.ts';
import { authorizedTopics } from '../client/caller-authorization.ts';
import { countStored, type RecordCount } from '../client/consumer/record-counts.ts';
import { checkResponse, RefusedError, UnavailableError } from '../client/kafka-error.ts';
import {
  groupByLeader,
  partitionsWithLeaders,
  topicPartitionKey,
} from '../client/partition-offsets.ts';
import { BadRequestError, NotFoundError, type Page, paginate } from '../http/query.ts';
import { AclOperation } from '../protocol/acl.ts';
import { hostAndPortText } from '../protocol/config/endpoints.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../protocol/generated/metadata.ts';
import type {
  CreatedTopic,
  NewTopic,
  RecordTotal,
  TopicChange,
  TopicList,
  TopicPartitionView,
  TopicSummary,
  TopicView,
} from './api-types.ts';
import { alterConfigs, describeConfigs } from './configs.ts';

/** The number of topics whose offsets and sizes are requested together, so that no response stalls the broker. */
const TOPICS_PER_REQUEST = 200;

/**
 * Matches the topics of the schema registry and of Confluent's other services, and the usual names of Connect's storage
 * topics, such as `connect-configs`, `docker-connect-status` and `connect-cluster-offsets`. Kafka marks only its own.
 */
const SERVICE_TOPIC =
  /^(?:__|_schemas$|_confluent)|(?:^|[-_.])connect[-_.](?:.+[-_.])?(?:configs?|offsets?|status(?:es)?)$/;

export function isInternal({ name, isInternal }: MetadataResponseTopic): boolean {
  return isInternal || hasInternalName(name!);
}

export function hasInternalName(topic: string): boolean {
  return SERVICE_TOPIC.test(topic);
}

export function partitionHealthOf(
  topics: readonly MetadataResponseTopic[],
): Pick<TopicSummary, 'offlineCount' | 'underReplicatedCount'> {
  const all = topics.flatMap(({ partitions }) => partitions);
  const online = all.filter(({ leaderId }) => leaderId >= 0);
  return {
    offlineCount: all.length - online.length,
    underReplicatedCount: online.filter((it) => it.isrNodes.length < it.replicaNodes.length).length,
  };
}

/** Lists the topics whose names contain `search`. Internal topics are listed last, and only with `withInternal`. */
export async function listTopics(
  admin: Admin,
  search: string,
  withInternal: boolean,
  page: Page,
): Promise<TopicList> {
  const wanted = search.toLowerCase();
  const regular: MetadataResponseTopic[] = [];
  const internal: MetadataResponseTopic[] = [];
  for await (const topic of admin.topics.iterate()) {
    if (!topic.name!.toLowerCase().includes(wanted)) continue;
    (isInternal(topic) ? internal : regular).push(topic);
  }
  const { count, items } = paginate(withInternal ? [...regular, ...internal] : regular, page);
  const topics: TopicSummary[] = [];
  for (const batch of inBatches(items, TOPICS_PER_REQUEST)) {
    const ranges = await admin.offsets.ranges(batch);
    const sizes = await leaderSizes(admin, batch);
    const counts = await countStored(admin.client, batch, ranges);
    const compacted = await compactedTopics(admin, batch);
    for (const topic of batch) {
      const summary = summaryOf(topic, ranges, sizes, counts);
      topics.push(compacted.has(summary.name) ? { ...summary, isCompacted: true } : summary);
    }
  }
  return { count, topics, hiddenCount: withInternal ? 0 : internal.length };
}

/** Returns the names of the compacted topics. It asks only where the user may, because a broker logs each denied request. */
async function compactedTopics(
  admin: Admin,
  topics: readonly MetadataResponseTopic[],
): Promise<Set<string>> {
  const names = topics.map(({ name }) => name!);
  const allowed = await authorizedTopics(admin.client, AclOperation.DESCRIBE_CONFIGS, names);
  const results = await admin.configs.describe([...allowed].map(topicResource), {
    keys: ['cleanup.policy'],
  });
  const compacted = results.filter(({ configs }) => configs[0]?.value?.includes('compact'));
  return new Set(compacted.map(({ resourceName }) => resourceName));
}

function summaryOf(
  topic: MetadataResponseTopic,
  ranges: ReadonlyMap<string, OffsetRange>,
  sizes: ReadonlyMap<string, number>,
  counts: ReadonlyMap<string, RecordCount>,
): TopicSummary {
  const keys = partitionsWithLeaders(topic).map(topicPartitionKey);
  const known = keys.flatMap((key) => ranges.get(key) ?? []);
  const isComplete = known.length === keys.length;
  const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
  return {
    name: topic.name!,
    isInternal: isInternal(topic),
    partitions: keys.length,
    replicas: topic.partitions[0]?.replicaNodes.length ?? 0,
    ...totalOf(topic, counts),
    written: isComplete ? sum(known.map(({ end }) => end)) : null,
    sizeBytes: keys.every((key) => sizes.has(key)) ? sum(keys.map((key) => sizes.get(key)!)) : null,
    ...partitionHealthOf([topic]),
  };
}

function totalOf(
  topic: MetadataResponseTopic,
  counts: ReadonlyMap<string, RecordCount>,
): RecordTotal {
  const known = partitionsWithLeaders(topic).flatMap(
    (it) => counts.get(topicPartitionKey(it)) ?? [],
  );
  if (known.length < topic.partitions.length) return { records: null };
  const records = known.reduce((sum, it) => sum + it.count, 0);
  return { records, ...(known.some((it) => it.isUpperBound) && { isUpperBound: true }) };
}

/** Returns the size in bytes of each partition's leader replica, keyed by `topic-partition`. */
async function leaderSizes(
  admin: Admin,
  topics: readonly MetadataResponseTopic[],
): Promise<Map<string, number>> {
  const led = topics
    .flatMap((topic) => partitionsWithLeaders(topic))
    .filter((it) => it.leaderId >= 0);
  const sizes = new Map<string, number>();
  for (const [leaderId, byTopic] of groupByLeader(led)) {
    const wanted = Array.from(byTopic, ([topic, ofTopic]) => {
      return { topic, partitions: ofTopic.map(({ partition }) => partition) };
    });
    const logDirs = await admin.cluster.logDirs(leaderId, wanted).catch((error) => {
      // A broker that has died stays the leader until the controller fences it.
      if (error instanceof UnavailableError) return [];
      throw error;
    });
    for (const { name: topic, partitions } of logDirs.flatMap((it) => it.topics)) {
      for (const { partitionIndex: partition, partitionSize, isFutureKey } of partitions) {
        if (!isFutureKey) sizes.set(topicPartitionKey({ topic, partition }), partitionSize);
      }
    }
  }
  return sizes;
}

/** Returns a topic's metadata. Throws a `NotFoundError` if the topic does not exist. */
export async function findTopic(admin: Admin, name: string): Promise<MetadataResponseTopic> {
  const topic = await admin.topics.describeOne(name);
  if (topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
    throw new NotFoundError(`there is no topic ${name}`);
  }
  checkResponse(`topic ${name}`, topic.errorCode);
  return topic;
}

export async function describeTopic(admin: Admin, name: string): Promise<TopicView> {
  const topic = await findTopic(admin, name);
  const ranges = await admin.offsets.ranges([topic]);
  const partitions = topic.partitions.map((it): TopicPartitionView => {
    const range = ranges.get(topicPartitionKey({ topic: name, partition: it.partitionIndex }));
    return {
      partition: it.partitionIndex,
      leader: it.leaderId,
      leaderEpoch: it.leaderEpoch,
      replicas: it.replicaNodes,
      isr: it.isrNodes,
      firstOffset: range?.start ?? null,
      nextOffset: range?.end ?? null,
    };
  });
  const configs = await configsOf(admin, name);
  const total = totalOf(topic, await countStored(admin.client, [topic], ranges));
  const { brokers } = await admin.client.fetchMetadata([]);
  const bootstrapServers = brokers
    .slice(0, 3)
    .map(({ host, port }) => hostAndPortText(host, port))
    .join();
  return {
    name,
    topicId: topic.topicId,
    isInternal: isInternal(topic),
    partitions,
    configs,
    ...total,
    bootstrapServers,
  };
}

/** Returns null if the user may not describe the configs, which the usual ACLs of a consumer do not allow. */
function configsOf(admin: Admin, topic: string): Promise<TopicView['configs']> {
  return describeConfigs(admin, topicResource(topic)).catch((error) => {
    if (error instanceof RefusedError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      return null;
    throw error;
  });
}

export async function createTopic(admin: Admin, topic: NewTopic): Promise<CreatedTopic> {
  const { errorCode, errorMessage } = await admin.topics.createOne({
    name: topic.name,
    partitions: topic.partitions ?? undefined,
    replicationFactor: topic.replicas ?? undefined,
    configs: Object.entries(topic.configs),
  });
  checkResponse(`creating topic ${topic.name}`, errorCode, errorMessage);
  return { isInternal: hasInternalName(topic.name) };
}

export async function changeTopic(admin: Admin, name: string, change: TopicChange): Promise<void> {
  const { partitions, configs = {} } = change;
  const hasConfigs = Object.keys(configs).length > 0;
  if (partitions === undefined && !hasConfigs) {
    throw new BadRequestError('nothing to change: set partitions or configs');
  }
  if (partitions !== undefined) {
    const [result] = await admin.topics.addPartitions([{ name, count: partitions }]);
    checkResponse(`adding partitions to ${name}`, result!.errorCode, result!.errorMessage);
  }
  if (hasConfigs) await alterConfigs(admin, topicResource(name), configs);
}

/** Deletes the records before the offsets in `until`, or else all records, and keeps the topic. */
export async function emptyTopic(
  admin: Admin,
  name: string,
  until: ReadonlyMap<number, number> | null,
): Promise<void> {
  const topic = await findTopic(admin, name);
  const targets = partitionsWithLeaders(topic)
    .filter(({ partition }) => until === null || until.has(partition))
    .map((it) => ({ ...it, beforeOffset: until?.get(it.partition) ?? ALL_RECORDS }));
  for (const deletion of await admin.offsets.deleteRecords(targets)) {
    if (deletion.errorCode === ErrorCode.POLICY_VIOLATION) {
      throw new BadRequestError(
        `${name} is a compacted topic: to empty it, set its cleanup.policy to compact,delete first`,
      );
    }
    checkResponse(`emptying ${topicPartitionKey(deletion)}`, deletion.errorCode);
  }
}

export async function deleteTopic(admin: Admin, name: string): Promise<void> {
  for (const { errorCode, errorMessage } of await admin.topics.delete([name])) {
    checkResponse(`deleting topic ${name}`, errorCode, errorMessage);
  }
}
