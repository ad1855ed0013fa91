/**
 * DescribeTopicPartitions (KIP-966) returns topics sorted by name, in pages of a limited number of partitions, with a
 * cursor for the next page. Source: DescribeTopicPartitionsRequestHandler.
 */

import { isInternalTopic } from '../../../base/internal-topics.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { AUTHORIZED_OPERATIONS_OMITTED } from '../../../protocol/authorized-operations.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
  DescribeTopicPartitionsResponsePartition,
  DescribeTopicPartitionsResponseTopic,
} from '../../../protocol/generated/describe-topic-partitions.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { topicNameError } from '../../core/topic-names.ts';
import { viewPartition } from '../../node/metadata-view.ts';
import type { ClusterPorts } from './cluster-ports.ts';

export function handleDescribeTopicPartitions(
  broker: ClusterPorts,
  context: RequestContext,
  request: DescribeTopicPartitionsRequest,
): void {
  broker.reply(context.ticket, describe(broker, context, request));
}

function describe(
  broker: ClusterPorts,
  context: RequestContext,
  request: DescribeTopicPartitionsRequest,
): DescribeTopicPartitionsResponse {
  const { cursor } = request;
  const { requester } = context;
  const asksForAll = request.topics.length === 0;
  const names = topicNames(broker, request);
  const isFirstThere = names[0] === cursor?.topicName;
  const isCursorValid =
    cursor === null || (cursor.partitionIndex >= 0 && (asksForAll || isFirstThere));
  const limitMax = broker.config.int('max.request.partition.size.limit');
  const limit = Math.max(1, Math.min(request.responsePartitionLimit, limitMax));
  const response: DescribeTopicPartitionsResponse = {
    throttleTimeMs: 0,
    topics: [],
    nextCursor: null,
  };
  if (!isCursorValid) return invalidCursor(request);
  const { access } = broker;
  const { DESCRIBE } = AclOperation;
  const denied = new Set(
    asksForAll ? [] : names.filter((name) => !access.isAllowedOnTopic(requester, DESCRIBE, name)),
  );
  let remaining = limit;
  for (const name of names) {
    // If all topics are requested, authorize each one lazily, so that topics beyond this page are not checked.
    const isAllowed = asksForAll
      ? access.isQuietlyAllowedOnTopic(requester, DESCRIBE, name)
      : !denied.has(name);
    if (!isAllowed) continue;
    if (remaining === 0) {
      response.nextCursor = { topicName: name, partitionIndex: 0 };
      break;
    }
    const first = name === cursor?.topicName ? cursor.partitionIndex : 0;
    const topic = describeTopic(broker, context, name, first, remaining);
    response.topics.push(topic);
    remaining -= topic.partitions.length;
    const next = first + topic.partitions.length;
    if (next < (broker.image.topicsByName.get(name)?.partitions.length ?? 0)) {
      response.nextCursor = { topicName: name, partitionIndex: next };
      break;
    }
  }
  for (const name of denied) {
    response.topics.push(failedTopic(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
  }
  return response;
}

/** Returns the requested names from the cursor on, sorted. */
function topicNames(broker: ClusterPorts, request: DescribeTopicPartitionsRequest): string[] {
  const names =
    request.topics.length === 0
      ? [...broker.image.topicsByName.keys()]
      : [...new Set(request.topics.map(({ name }) => name))];
  const first = request.cursor?.topicName ?? '';
  return names.filter((name) => name >= first).sort();
}

function describeTopic(
  broker: ClusterPorts,
  context: RequestContext,
  name: string,
  first: number,
  limit: number,
): DescribeTopicPartitionsResponseTopic {
  const topic = broker.image.topicsByName.get(name);
  const isValid = topicNameError(name) === null;
  const missing = isValid
    ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    : ErrorCode.INVALID_TOPIC_EXCEPTION;
  const options = {
    listenerName: context.requester.listenerName,
    hidesUnreachable: false,
    knowsListenerErrors: true,
  };
  const partitions: DescribeTopicPartitionsResponsePartition[] = [];
  const end = Math.min(first + limit, topic?.partitions.length ?? 0);
  for (let index = first; index < end; index++) {
    const partition = topic!.partitions[index]!;
    partitions.push({
      eligibleLeaderReplicas: [...partition.elr],
      lastKnownElr: [...partition.lastKnownElr],
      ...viewPartition(broker.image, partition, index, options),
    });
  }
  return {
    errorCode: topic === undefined ? missing : ErrorCode.NONE,
    name,
    topicId: topic?.topicId ?? ZERO_UUID,
    isInternal: isInternalTopic(name),
    partitions,
    topicAuthorizedOperations: broker.access.allowedTopicOperations(context.requester, name),
  };
}

function invalidCursor(request: DescribeTopicPartitionsRequest): DescribeTopicPartitionsResponse {
  const topics = request.topics.map(({ name }) => failedTopic(name, ErrorCode.INVALID_REQUEST));
  return { throttleTimeMs: 0, topics, nextCursor: null };
}

function failedTopic(name: string, errorCode: ErrorCode): DescribeTopicPartitionsResponseTopic {
  return {
    errorCode,
    name,
    topicId: ZERO_UUID,
    isInternal: false,
    partitions: [],
    topicAuthorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
  };
}
