/**
 * CreateTopics (ControllerApis.createTopics, ReplicationControlManager.createTopics). An error for one topic does not
 * affect the others, and all valid topics are created in one batch.
 *
 * Soft state: `namesByCollisionKey` and `namesByCase` index the topic names in the image, because searching all names
 * for a collision would make bulk creation quadratic.
 */
import { assert } from '../../../../base/assert.ts';
import { NamesByCase } from '../../../../base/collections/names-by-case.ts';
import { sumOf } from '../../../../base/collections/sums.ts';
import { CLUSTER_METADATA_TOPIC_NAME } from '../../../../base/internal-topics.ts';
import type { Prng } from '../../../../base/prng.ts';
import { randomUuid, type Uuid, ZERO_UUID } from '../../../../base/uuid.ts';
import { ConfigResourceType } from '../../../../protocol/config/resource-type.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  CreateTopicsRequestCreatableTopic,
  CreateTopicsResponse,
  CreateTopicsResponseCreatableTopicResult,
} from '../../../../protocol/generated/create-topics.ts';
import type { KafkaConfig } from '../../config/kafka-config.ts';
import { parseTopicConfig } from '../../config/topic-config.ts';
import type { MetadataImageView } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { type MutationQuota, takeMutations } from '../../quota/mutation-quota.ts';
import { collisionKey, hasCollisionChars, topicNameError } from '../../topic-names.ts';
import { type ApiError, apiError, QUOTA_EXCEEDED } from '../api-error.ts';
import { usableBrokers } from '../brokers/broker-state.ts';
import { addedConfigsError, configResourceError } from '../configs/config-rules.ts';
import { effectiveTopicConfigs } from '../configs/effective-config.ts';
import type { RequestOf } from '../controller-command.ts';
import type { ControllerContext, ControllerSoft } from '../controller-context.ts';
import { RECORDS_MAX, recordsError } from '../record-limits.ts';
import { caseCollisionError } from './case-collisions.ts';
import { foreignFolderError } from './foreign-folders.ts';
import { manualAssignmentError } from './manual-assignment.ts';
import { newPartitionRecord } from './new-partition.ts';
import { placeReplicas } from './replica-placement.ts';
import { type CreateTopicsAccess, isDescribable } from './topic-access.ts';

export const TOO_MANY_PARTITIONS: ApiError = apiError(
  ErrorCode.POLICY_VIOLATION,
  'Excessively large number of partitions per request.',
);

const DENIED = apiError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Authorization failed.');

type CreateTopicsSoft = Pick<ControllerSoft, 'prng' | 'namesByCollisionKey' | 'namesByCase'>;

type Replicas = readonly (readonly number[])[];

export function decideCreateTopics(
  context: ControllerContext,
  { request, mutationQuota, access }: RequestOf<'createTopics'>,
  records: MetadataRecord[],
): CreateTopicsResponse {
  const { config, soft } = context;
  const nameCounts = new Map<string, number>();
  for (const { name } of request.topics) nameCounts.set(name, (nameCounts.get(name) ?? 0) + 1);
  const single = request.topics.filter(({ name }) => nameCounts.get(name) === 1);
  const unique = single.filter(({ name }) => isCreatable(access, name));
  const defaultPartitions = config.int('num.partitions');
  const wantedPartitions = sumOf(unique, (it) => wantedPartitionCount(it, defaultPartitions));
  const topics: CreateTopicsResponseCreatableTopicResult[] = [];
  const newRecords: MetadataRecord[] = [];
  const newNames = new NamesByCase();
  for (const topic of unique) {
    const result =
      wantedPartitions > RECORDS_MAX
        ? failedResult(topic.name, TOO_MANY_PARTITIONS)
        : createTopic(context, topic, mutationQuota, newNames, newRecords);
    if (result.errorCode === ErrorCode.NONE) newNames.add(topic.name);
    topics.push(isDescribable(access, topic.name) ? result : withoutConfigs(result));
  }
  const throttleTimeMs = mutationQuota?.throttleTimeMs ?? 0;
  const excess = recordsError(context.image, newRecords);
  if (excess !== null) {
    const refused = [...nameCounts.keys()].map((name) => failedResult(name, excess));
    return { throttleTimeMs, topics: refused };
  }
  for (const { name } of single) {
    if (!isCreatable(access, name)) topics.push(failedResult(name, DENIED));
  }
  for (const [name, count] of nameCounts) {
    if (count === 1) continue;
    const error = apiError(ErrorCode.INVALID_REQUEST, 'Duplicate topic name.');
    topics.push(failedResult(name, error));
  }
  if (!request.validateOnly) {
    for (const record of newRecords) {
      records.push(record);
      if (record.kind === 'TopicRecord') indexTopicName(soft, record.name);
    }
  }
  return { throttleTimeMs, topics };
}

/**
 * Returns whether the principal may create the topic. It returns true for `__cluster_metadata`, so that every principal
 * gets the later "creation is prohibited" error instead of an authorization error.
 */
function isCreatable(access: CreateTopicsAccess | null, name: string): boolean {
  return access === null || name === CLUSTER_METADATA_TOPIC_NAME || access.creatable.has(name);
}

/** With `odradek.tier`, new topics are tiered. The topic's config records that, so that Apache Kafka can take over. */
function isTieredByDefault(
  config: KafkaConfig,
  name: string,
  values: ReadonlyMap<string, string>,
): boolean {
  if (!config.isSet('odradek.tier') || values.has('remote.storage.enable') || name.startsWith('__'))
    return false;
  return (
    config.boolean('remote.log.storage.system.enable') &&
    !parseTopicConfig(values, config).cleanupCompact
  );
}

function withoutConfigs(
  result: CreateTopicsResponseCreatableTopicResult,
): CreateTopicsResponseCreatableTopicResult {
  if (result.errorCode !== ErrorCode.NONE) return result;
  return {
    ...result,
    topicConfigErrorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    numPartitions: -1,
    replicationFactor: -1,
    configs: [],
  };
}

function wantedPartitionCount(topic: CreateTopicsRequestCreatableTopic, fallback: number): number {
  if (topic.assignments.length > 0) return topic.assignments.length;
  return topic.numPartitions === -1 ? fallback : Math.max(0, topic.numPartitions);
}

function createTopic(
  context: ControllerContext,
  topic: CreateTopicsRequestCreatableTopic,
  mutationQuota: MutationQuota | null,
  newNames: NamesByCase,
  records: MetadataRecord[],
): CreateTopicsResponseCreatableTopicResult {
  const { image, soft, config, nowMs } = context;
  const { name } = topic;
  const nameError =
    newNameError(image, soft, name) ?? caseCollisionError(image, soft.namesByCase, newNames, name);
  if (nameError !== null) return failedResult(name, nameError);
  const nullNames = topic.configs.filter(({ value }) => value === null).map((it) => it.name);
  if (nullNames.length > 0) {
    const message = `Null value not supported for topic configs: ${nullNames.join(',')}`;
    return failedResult(name, apiError(ErrorCode.INVALID_CONFIG, message));
  }
  // When a config is named twice, the last value counts.
  const values = new Map(topic.configs.map((it) => [it.name, it.value!]));
  if (isTieredByDefault(config, name, values)) values.set('remote.storage.enable', 'true');
  // As in Apache Kafka, a topic without configs takes the broker's defaults unchecked.
  const configError =
    topic.configs.length === 0
      ? addedConfigsError(config, values)
      : configResourceError(config, ConfigResourceType.TOPIC, name, values);
  if (configError !== null) return failedResult(name, configError);
  const placement = decideReplicas(image, soft.prng, config, topic);
  if (!Array.isArray(placement)) return failedResult(name, placement as ApiError);
  const replicas = placement as Replicas;
  const folderError = foreignFolderError(context, name, 0, replicas, topic.assignments.length > 0);
  if (folderError !== null) return failedResult(name, folderError);
  if (!takeMutations(mutationQuota, replicas.length, nowMs)) {
    return failedResult(name, QUOTA_EXCEEDED);
  }
  const topicId = randomUuid(soft.prng);
  pushTopicRecords(image, name, topicId, values, replicas, records);
  return createdResult(config, name, topicId, replicas, values);
}

function newNameError(
  image: MetadataImageView,
  soft: CreateTopicsSoft,
  name: string,
): ApiError | null {
  if (name === CLUSTER_METADATA_TOPIC_NAME) {
    const message = `Creation of internal topic ${name} is prohibited.`;
    return apiError(ErrorCode.INVALID_REQUEST, message);
  }
  if (image.topicsByName.has(name)) {
    return apiError(ErrorCode.TOPIC_ALREADY_EXISTS, `Topic '${name}' already exists.`);
  }
  const invalid = topicNameError(name);
  if (invalid !== null) return apiError(ErrorCode.INVALID_TOPIC_EXCEPTION, invalid);
  if (!hasCollisionChars(name)) return null;
  for (const other of soft.namesByCollisionKey.get(collisionKey(name)) ?? []) {
    const message = `Topic '${name}' collides with existing topic: ${other}`;
    return apiError(ErrorCode.INVALID_TOPIC_EXCEPTION, message);
  }
  return null;
}

function decideReplicas(
  image: MetadataImageView,
  prng: Prng,
  config: KafkaConfig,
  topic: CreateTopicsRequestCreatableTopic,
): Replicas | ApiError {
  const { numPartitions, replicationFactor } = topic;
  if (topic.assignments.length > 0) return assignedReplicas(image, topic);
  if (replicationFactor < -1 || replicationFactor === 0) {
    const message = 'Replication factor must be larger than 0, or -1 to use the default value.';
    return apiError(ErrorCode.INVALID_REPLICATION_FACTOR, message);
  }
  if (numPartitions < -1 || numPartitions === 0) {
    const message = 'Number of partitions was set to an invalid non-positive value.';
    return apiError(ErrorCode.INVALID_PARTITIONS, message);
  }
  const count = numPartitions === -1 ? config.int('num.partitions') : numPartitions;
  const factor =
    replicationFactor === -1 ? config.int('default.replication.factor') : replicationFactor;
  const placement = placeReplicas(usableBrokers(image), count, factor, prng);
  if (placement.kind === 'placed') return placement.replicas;
  const { errorCode, errorMessage } = placement.error;
  const message = `Unable to replicate the partition ${factor} time(s): ${errorMessage}`;
  const advice = factor > 1 ? config.nullableString('odradek.advice.replication') : null;
  return apiError(errorCode, advice === null ? message : `${message} ${advice}`);
}

function assignedReplicas(
  image: MetadataImageView,
  topic: CreateTopicsRequestCreatableTopic,
): Replicas | ApiError {
  const manual = 'A manual partition assignment was specified, but';
  if (topic.replicationFactor !== -1) {
    const message = `${manual} replication factor was not set to -1.`;
    return apiError(ErrorCode.INVALID_REQUEST, message);
  }
  if (topic.numPartitions !== -1) {
    return apiError(ErrorCode.INVALID_REQUEST, `${manual} numPartitions was not set to -1.`);
  }
  const replicasByIndex = new Map<number, readonly number[]>();
  let replicaCount = -1;
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (replicasByIndex.has(partitionIndex)) {
      const message = `Found multiple manual partition assignments for partition ${partitionIndex}`;
      return apiError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
    }
    const error = manualAssignmentError(image, partitionIndex, brokerIds, replicaCount);
    if (error !== null) return error;
    replicaCount = brokerIds.length;
    replicasByIndex.set(partitionIndex, brokerIds);
  }
  const replicas: (readonly number[])[] = [];
  for (let index = 0; index < replicasByIndex.size; index++) {
    const brokerIds = replicasByIndex.get(index);
    if (brokerIds === undefined) {
      const message = 'partitions should be a consecutive 0-based integer sequence';
      return apiError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
    }
    replicas.push(brokerIds);
  }
  return replicas;
}

function pushTopicRecords(
  image: MetadataImageView,
  name: string,
  topicId: Uuid,
  values: ReadonlyMap<string, string>,
  replicas: Replicas,
  records: MetadataRecord[],
): void {
  records.push({ kind: 'TopicRecord', name, topicId });
  for (const [key, value] of values) {
    const resourceType = ConfigResourceType.TOPIC;
    records.push({ kind: 'ConfigRecord', resourceType, resourceName: name, name: key, value });
  }
  for (let index = 0; index < replicas.length; index++) {
    records.push(newPartitionRecord(image, topicId, index, replicas[index]!));
  }
}

function createdResult(
  config: KafkaConfig,
  name: string,
  topicId: Uuid,
  replicas: Replicas,
  values: ReadonlyMap<string, string>,
): CreateTopicsResponseCreatableTopicResult {
  assert(replicas.length > 0);
  return {
    name,
    topicId,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    topicConfigErrorCode: ErrorCode.NONE,
    numPartitions: replicas.length,
    replicationFactor: replicas[0]!.length,
    configs: effectiveTopicConfigs(config, values).map((entry) => ({
      name: entry.name,
      value: entry.value,
      readOnly: false,
      configSource: entry.source,
      isSensitive: false,
    })),
  };
}

function failedResult(name: string, error: ApiError): CreateTopicsResponseCreatableTopicResult {
  return {
    name,
    topicId: ZERO_UUID,
    errorCode: error.errorCode,
    errorMessage: error.errorMessage,
    topicConfigErrorCode: ErrorCode.NONE,
    numPartitions: -1,
    replicationFactor: -1,
    configs: [],
  };
}

export function indexTopicName(soft: CreateTopicsSoft, name: string): void {
  const index = soft.namesByCollisionKey;
  soft.namesByCase.add(name);
  if (!hasCollisionChars(name)) return;
  const key = collisionKey(name);
  const names = index.get(key);
  if (names === undefined) index.set(key, new Set([name]));
  else names.add(name);
}

export function unindexTopicName(soft: CreateTopicsSoft, name: string): void {
  const index = soft.namesByCollisionKey;
  soft.namesByCase.delete(name);
  const key = collisionKey(name);
  const names = index.get(key);
  if (names === undefined) return;
  names.delete(name);
  if (names.size === 0) index.delete(key);
}
