/** The v3 routes for topics: list, get, create, add partitions and delete. */

import { jsonMembers } from '../../base/json/json-members.ts';
import type { ReplicaAssignment } from '../../client/admin/topics.ts';
import { operationName } from '../../protocol/acl.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import {
  type Fields,
  fieldsOf,
  findFlag,
  findInteger,
  findItems,
  findText,
  getInteger,
  getText,
} from '../json-body.ts';
import { checkKafkaReply, KAFKA_ERROR, RestError, unprocessable } from '../rest-error.ts';
import { type Cluster, type HandlerContext, streamedCollection } from './resource.ts';

/** The partition count or replication factor that selects the broker's default in CreateTopics. */
const BROKER_DEFAULT = -1;
const NEW_TOPIC_FIELDS = [
  ...['topic_name', 'partitions_count', 'replication_factor', 'replicas_assignments', 'configs'],
  'validate_only',
];

export function listTopics({ admin, cluster }: HandlerContext): object {
  return streamedCollection(
    'KafkaTopicList',
    cluster.url('topics'),
    admin.topics.iterate(),
    (topic) => describeTopic(cluster, topic),
  );
}

export async function getTopic(asked: HandlerContext): Promise<object> {
  const { admin, cluster, params, request } = asked;
  const isWanted = request.query['include_authorized_operations'] === 'true';
  if (!isWanted) return describeTopic(cluster, await findTopic(asked));
  const topic = (await admin.topics.describeWithOperations([params['topic']!]))[0]!;
  checkTopic(topic);
  const operations = operationsOf(topic.topicAuthorizedOperations);
  return { ...describeTopic(cluster, topic), authorized_operations: operations };
}

export async function createTopic({
  admin,
  cluster,
  request,
  reply,
}: HandlerContext): Promise<object> {
  const fields = fieldsOf(request.body, NEW_TOPIC_FIELDS);
  const name = getText(fields, 'topic_name');
  const validateOnly = findFlag(fields, 'validate_only');
  const assignments = readAssignments(fields);
  const isAssigned = assignments.length > 0;
  const configs = (findItems(fields, 'configs') ?? []).map((json) => {
    const config = fieldsOf(json, ['name', 'value'], 'a config');
    return [getText(config, 'name'), findText(config, 'value')] as const;
  });
  const partitions = findInteger(fields, 'partitions_count') ?? BROKER_DEFAULT;
  const replicationFactor = findInteger(fields, 'replication_factor') ?? BROKER_DEFAULT;
  if (isAssigned && (partitions !== BROKER_DEFAULT || replicationFactor !== BROKER_DEFAULT)) {
    throw unprocessable(
      'replicas_assignments cannot be combined with partitions_count or replication_factor',
    );
  }
  const created = await admin.topics.createOne(
    { name, partitions, replicationFactor, assignments, configs },
    { validateOnly },
  );
  checkKafkaReply(created.errorCode, created.errorMessage, `creating topic ${name}`);
  reply.code(validateOnly ? 200 : 201).header('location', cluster.url('topics', name));
  return topicResource(cluster, {
    name,
    isInternal: false,
    replicationFactor: created.replicationFactor,
    partitionsCount: created.numPartitions,
  });
}

/**
 * Reads `replicas_assignments`. It may be a map from partition to broker ids (`{"0": [1, 2]}`), a list of such maps, or
 * a list of `{"partition_id": 0, "broker_ids": [1, 2]}`.
 */
function readAssignments(fields: Fields): ReplicaAssignment[] {
  const json = fields.get('replicas_assignments') ?? 'null';
  if (json === 'null') return [];
  const items = json.startsWith('{') ? [json] : findItems(fields, 'replicas_assignments')!;
  return items.flatMap((item) => {
    if (!item.startsWith('{'))
      throw unprocessable('each entry of replicas_assignments must be an object');
    const members = jsonMembers(item);
    if (!members.some(({ name }) => name === 'partition_id')) {
      return members.map(({ name, text }) => assignmentOf(name, text));
    }
    const assignment = fieldsOf(item, ['partition_id', 'broker_ids'], 'an assignment');
    const partition = String(getInteger(assignment, 'partition_id'));
    return [assignmentOf(partition, assignment.get('broker_ids') ?? 'null')];
  });
}

function assignmentOf(partition: string, json: string): ReplicaAssignment {
  const brokerIds: unknown = JSON.parse(json);
  const isList = Array.isArray(brokerIds) && brokerIds.every((id) => Number.isInteger(id));
  if (isList && /^\d+$/.test(partition)) {
    return { partitionIndex: Number(partition), brokerIds: brokerIds as number[] };
  }
  throw unprocessable('replicas_assignments must map each partition id to an array of broker ids');
}

export async function deleteTopic({ admin, params }: HandlerContext): Promise<void> {
  const name = params['topic']!;
  const { errorCode, errorMessage } = (await admin.topics.delete([name]))[0]!;
  checkKafkaReply(errorCode, textFor(errorCode, errorMessage), `deleting topic ${name}`);
}

export async function updatePartitionCount(asked: HandlerContext): Promise<object> {
  const name = asked.params['topic']!;
  const count = getInteger(fieldsOf(asked.request.body, ['partitions_count']), 'partitions_count');
  const { errorCode, errorMessage } = (
    await asked.admin.topics.addPartitions([{ name, count }])
  )[0]!;
  checkKafkaReply(errorCode, textFor(errorCode, errorMessage), `adding partitions to ${name}`);
  const { isInternal, partitions } = await findTopic(asked);
  return topicResource(asked.cluster, {
    name,
    isInternal,
    replicationFactor: partitions[0]?.replicaNodes.length ?? 0,
    // Report the requested count, because the metadata may not include the new partitions yet.
    partitionsCount: count,
  });
}

/** Returns the topic that the path names. */
export async function findTopic({ admin, params }: HandlerContext): Promise<MetadataResponseTopic> {
  const topic = await admin.topics.describeOne(params['topic']!);
  checkTopic(topic);
  return topic;
}

function checkTopic({ errorCode, name }: MetadataResponseTopic): void {
  checkKafkaReply(errorCode, textFor(errorCode, null), `topic ${name}`);
}

/**
 * Returns the message for a Kafka error. For an unknown topic it is the text of the Java exception, which brokers do
 * not send.
 */
function textFor(errorCode: number, errorMessage: string | null): string | null {
  const isMissing = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return isMissing ? 'This server does not host this topic-partition.' : errorMessage;
}

function describeTopic(cluster: Cluster, topic: MetadataResponseTopic): object {
  return topicResource(cluster, {
    name: topic.name!,
    isInternal: topic.isInternal,
    replicationFactor: topic.partitions[0]?.replicaNodes.length ?? 0,
    partitionsCount: topic.partitions.length,
  });
}

type TopicFacts = {
  readonly name: string;
  readonly isInternal: boolean;
  readonly replicationFactor: number;
  readonly partitionsCount: number;
};

function topicResource(cluster: Cluster, topic: TopicFacts): object {
  const { name } = topic;
  return cluster.resource('KafkaTopic', cluster.url('topics', name), [['topic', name]], {
    topic_name: name,
    is_internal: topic.isInternal,
    replication_factor: topic.replicationFactor,
    partitions_count: topic.partitionsCount,
    partitions: cluster.related('topics', name, 'partitions'),
    configs: cluster.related('topics', name, 'configs'),
    partition_reassignments: cluster.related('topics', name, 'partitions', '-', 'reassignment'),
  });
}

/**
 * Returns the operation names in an authorized-operations bit field. Throws for a negative value, which means that the
 * broker omitted the field.
 */
function operationsOf(bits: number): string[] {
  if (bits < 0)
    throw new RestError(KAFKA_ERROR, 'the broker did not return the authorized operations');
  const operations = Array.from({ length: 31 }, (_, operation) => operation);
  return operations.filter((it) => (bits & (1 << it)) !== 0).map(operationName);
}
