/**
 * Metadata returns brokers, topics and leaders, and creates missing topics automatically.
 *
 * As in Apache Kafka, the request that creates a topic gets UNKNOWN_TOPIC_OR_PARTITION, and the client has to retry. With
 * `odradek.auto.create.immediate`, the response waits for the topic instead.
 * Source: KafkaApis.handleTopicMetadataRequest.
 */

import { CLUSTER_METADATA_TOPIC_NAME, isInternalTopic } from '../../../base/internal-topics.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { AUTHORIZED_OPERATIONS_OMITTED } from '../../../protocol/authorized-operations.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  type CreateTopicsResponse,
  createTopics,
} from '../../../protocol/generated/create-topics.ts';
import type {
  MetadataRequest,
  MetadataResponse,
  MetadataResponseTopic,
} from '../../../protocol/generated/metadata.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { autoTopic } from '../../core/controller/topics/auto-topic-creation.ts';
import { isCaseCollision } from '../../core/controller/topics/case-collisions.ts';
import { isForeignFolderError } from '../../core/controller/topics/foreign-folders.ts';
import type { TopicView } from '../../core/metadata/image.ts';
import { topicNameError } from '../../core/topic-names.ts';
import { reachableBrokers, viewPartition } from '../../node/metadata-view.ts';
import { NO_TICKET } from '../../node/response-queue.ts';
import type { ClusterPorts, MetadataFollowUp } from './cluster-ports.ts';

/** The longest time that a Metadata request waits for automatic topic creation. */
const CREATE_TIMEOUT_MS = 5000;

/** The first Metadata version in which a null topic list requests all topics. Version 0 uses an empty list for that. */
const FIRST_VERSION_WITH_NULL_TOPICS = 1;
/** The first Metadata version whose responses include unreachable replicas. */
const FIRST_VERSION_WITH_UNREACHABLE = 1;
const FIRST_VERSION_WITH_LISTENER_ERRORS = 6;
const FIRST_VERSION_WITH_TOPIC_IDS = 10;
/**
 * The first Metadata version in which a request may name topics by id. Versions 10 and 11 have the field, but must not
 * set it.
 */
const FIRST_VERSION_BY_TOPIC_ID = 12;

export function handleMetadata(
  broker: ClusterPorts,
  context: RequestContext,
  request: MetadataRequest,
): void {
  const error = requestError(context, request);
  if (error !== ErrorCode.NONE) {
    broker.reply(context.ticket, failedResponse(request, error));
    return;
  }
  const missing = missingTopics(broker, context, request);
  const withheld = new Set(missing.filter((name) => !isReturnedAtOnce(broker, name)));
  const followUp = { kind: 'metadata', context, request, withheld } as const;
  if (missing.length === 0) {
    respondToMetadata(broker, followUp);
    return;
  }
  const { config } = broker;
  const brokers = [...broker.image.brokers.values()];
  const brokerCount = brokers.filter(({ fenced }) => !fenced).length;
  const topics = missing.map((name) => autoTopic(name, config, brokerCount));
  const creation = { topics, timeoutMs: 0, validateOnly: false };
  // Only a disk can have taken a name. See `reportTakenNames`.
  const waits =
    withheld.size < missing.length ||
    (config.differsIn('takenName') && !config.boolean('odradek.memory'));
  const ticket = waits ? broker.tickets.open(context.ticket, followUp) : NO_TICKET;
  broker.channel.sendFor(context, ticket, createTopics, creation, CREATE_TIMEOUT_MS);
  if (!waits) respondToMetadata(broker, followUp);
}

/** An Apache Kafka that has been running has its internal topics. */
function isReturnedAtOnce({ config }: ClusterPorts, topic: string): boolean {
  return (
    config.createsImmediately || (isInternalTopic(topic) && config.differsIn('createdCoordinator'))
  );
}

function requestError(context: RequestContext, request: MetadataRequest): number {
  if (request.topics === null || context.apiVersion < FIRST_VERSION_WITH_TOPIC_IDS)
    return ErrorCode.NONE;
  const hasIds = usesIds(request);
  if (hasIds && context.apiVersion < FIRST_VERSION_BY_TOPIC_ID) return ErrorCode.INVALID_REQUEST;
  const hasNameless = request.topics.some(({ name }) => name === null);
  return hasNameless && !hasIds ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE;
}

/** Returns whether the request contains a topic id. If it does, all topic names in it are ignored. */
function usesIds(request: MetadataRequest): boolean {
  return request.topics?.some(({ topicId }) => topicId !== ZERO_UUID) ?? false;
}

function wantsAll(context: RequestContext, request: MetadataRequest): boolean {
  return (
    request.topics === null ||
    (context.apiVersion < FIRST_VERSION_WITH_NULL_TOPICS && request.topics.length === 0)
  );
}

function missingTopics(
  broker: ClusterPorts,
  context: RequestContext,
  request: MetadataRequest,
): string[] {
  if (wantsAll(context, request) || usesIds(request)) return [];
  if (!mayCreate(broker, request)) return [];
  const missing = new Set<string>();
  for (const { name } of request.topics ?? []) {
    if (name === null || broker.image.topicsByName.has(name)) continue;
    if (name === CLUSTER_METADATA_TOPIC_NAME || topicNameError(name) !== null) continue;
    if (!mayDescribe(broker, context, name)) continue;
    if (mayCreateTopic(broker, context, name)) missing.add(name);
  }
  return [...missing];
}

function mayCreate(broker: ClusterPorts, request: MetadataRequest): boolean {
  return request.allowAutoTopicCreation && broker.config.boolean('auto.create.topics.enable');
}

function mayDescribe(broker: ClusterPorts, { requester }: RequestContext, topic: string): boolean {
  return broker.access.isAllowedOnTopic(requester, AclOperation.DESCRIBE, topic);
}

function mayCreateTopic(
  broker: ClusterPorts,
  { requester }: RequestContext,
  topic: string,
): boolean {
  const { CREATE } = AclOperation;
  return (
    broker.access.isQuietlyAllowedOnCluster(requester, CREATE) ||
    broker.access.isAllowedOnTopic(requester, CREATE, topic)
  );
}

/** Responds to a Metadata request from the current image. */
export function respondToMetadata(
  broker: ClusterPorts,
  { context, request, withheld }: MetadataFollowUp,
  creation: CreateTopicsResponse | null = null,
): void {
  const { image } = broker;
  const brokers = reachableBrokers(image, context.requester.listenerName, false);
  const isHere = brokers.some(({ brokerId }) => brokerId === broker.nodeId);
  const response: MetadataResponse = {
    throttleTimeMs: 0,
    brokers: brokers.map(({ brokerId, host, port, rack }) => ({
      nodeId: brokerId,
      host,
      port,
      rack,
    })),
    clusterId: broker.quorum.clusterId,
    // Any live broker can be reported as the controller, because all of them forward admin requests. Prefer this
    // broker.
    controllerId: isHere ? broker.nodeId : (brokers[0]?.brokerId ?? -1),
    topics: describeTopics(broker, context, request, withheld),
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? broker.access.allowedClusterOperations(context.requester)
      : AUTHORIZED_OPERATIONS_OMITTED,
    errorCode: ErrorCode.NONE,
  };
  if (creation !== null) reportTakenNames(broker, creation, response);
  broker.reply(context.ticket, response);
}

/**
 * Sets INVALID_TOPIC_EXCEPTION for topics that could not be auto-created because their name differs from an existing
 * one only in case, or a user's folder has a partition's name. Producers would keep retrying
 * UNKNOWN_TOPIC_OR_PARTITION. The reason is logged, because Metadata has no field for it.
 */
function reportTakenNames(
  broker: ClusterPorts,
  creation: CreateTopicsResponse,
  response: MetadataResponse,
): void {
  const rejected = new Set<string | null>();
  const taken = creation.topics.filter((it) => isCaseCollision(it) || isForeignFolderError(it));
  for (const { name, errorMessage } of taken) {
    rejected.add(name);
    broker.logger.warn(`Cannot create a topic automatically: ${errorMessage}`);
  }
  for (const topic of response.topics) {
    if (rejected.has(topic.name)) topic.errorCode = ErrorCode.INVALID_TOPIC_EXCEPTION;
  }
}

function describeTopics(
  broker: ClusterPorts,
  context: RequestContext,
  request: MetadataRequest,
  withheld: ReadonlySet<string>,
): MetadataResponseTopic[] {
  const { image } = broker;
  const describe = (topic: TopicView): MetadataResponseTopic =>
    describeTopic(broker, context, request, topic);
  if (wantsAll(context, request)) {
    const { requester } = context;
    const { DESCRIBE } = AclOperation;
    return [...image.topicsById.values()]
      .filter(({ name }) => broker.access.isQuietlyAllowedOnTopic(requester, DESCRIBE, name))
      .map(describe);
  }
  if (usesIds(request)) {
    const ids = new Set(request.topics?.map(({ topicId }) => topicId));
    ids.delete(ZERO_UUID);
    return [...ids].map((topicId) => {
      const topic = image.topicsById.get(topicId);
      if (topic !== undefined && mayDescribe(broker, context, topic.name)) return describe(topic);
      const { UNKNOWN_TOPIC_ID, TOPIC_AUTHORIZATION_FAILED } = ErrorCode;
      const errorCode = topic === undefined ? UNKNOWN_TOPIC_ID : TOPIC_AUTHORIZATION_FAILED;
      return { ...missingTopic(errorCode, null), topicId };
    });
  }
  const names = new Set(request.topics?.map(({ name }) => name ?? ''));
  return [...names].map((name) => {
    const topic = image.topicsByName.get(name);
    // An unauthorized client does not learn whether the topic exists.
    if (!mayDescribe(broker, context, name)) {
      const denied = missingTopic(ErrorCode.TOPIC_AUTHORIZATION_FAILED, name);
      return { ...denied, isInternal: false };
    }
    if (topic !== undefined && !withheld.has(name)) return describe(topic);
    if (mayCreate(broker, request) && !mayCreateTopic(broker, context, name)) {
      return missingTopic(ErrorCode.TOPIC_AUTHORIZATION_FAILED, name);
    }
    const errorCode =
      topicNameError(name) === null
        ? unknownTopicError(broker, name, withheld.has(name))
        : ErrorCode.INVALID_TOPIC_EXCEPTION;
    return {
      ...missingTopic(errorCode, name),
      topicAuthorizedOperations: topicOperations(broker, context, request, name),
    };
  });
}

/** With ZooKeeper, Kafka created the topic within the request, so that only its leaders were still missing. */
function unknownTopicError(broker: ClusterPorts, name: string, isCreated: boolean): number {
  const { config, image } = broker;
  if (!isCreated || !config.boolean('odradek.strict.zookeeper'))
    return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const brokerCount = [...image.brokers.values()].filter(({ fenced }) => !fenced).length;
  return autoTopic(name, config, brokerCount).replicationFactor > brokerCount
    ? ErrorCode.INVALID_REPLICATION_FACTOR
    : ErrorCode.LEADER_NOT_AVAILABLE;
}

function describeTopic(
  broker: ClusterPorts,
  context: RequestContext,
  request: MetadataRequest,
  topic: TopicView,
): MetadataResponseTopic {
  const options = {
    listenerName: context.requester.listenerName,
    hidesUnreachable: context.apiVersion < FIRST_VERSION_WITH_UNREACHABLE,
    knowsListenerErrors: context.apiVersion >= FIRST_VERSION_WITH_LISTENER_ERRORS,
  };
  return {
    errorCode: ErrorCode.NONE,
    name: topic.name,
    topicId: topic.topicId,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.map((partition, index) =>
      viewPartition(broker.image, partition, index, options),
    ),
    topicAuthorizedOperations: topicOperations(broker, context, request, topic.name),
  };
}

function topicOperations(
  broker: ClusterPorts,
  { requester }: RequestContext,
  request: MetadataRequest,
  topic: string,
): number {
  return request.includeTopicAuthorizedOperations
    ? broker.access.allowedTopicOperations(requester, topic)
    : AUTHORIZED_OPERATIONS_OMITTED;
}

function missingTopic(errorCode: number, name: string | null): MetadataResponseTopic {
  return {
    errorCode,
    name,
    topicId: ZERO_UUID,
    isInternal: name !== null && isInternalTopic(name),
    partitions: [],
    topicAuthorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
  };
}

/** Builds a response with only the requested topics, each with the error (MetadataRequest.getErrorResponse). */
function failedResponse(request: MetadataRequest, errorCode: number): MetadataResponse {
  return {
    throttleTimeMs: 0,
    brokers: [],
    clusterId: null,
    controllerId: -1,
    topics: (request.topics ?? []).map(({ name, topicId }) => ({
      ...missingTopic(errorCode, name ?? ''),
      topicId,
    })),
    clusterAuthorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
    errorCode,
  };
}
