/**
 * StreamsGroupHeartbeat (KIP-1071): submits the request to the group's coordinator, and creates missing internal topics
 * with the member's principal (KafkaApis.handleStreamsGroupHeartbeat).
 */

import { isInternalTopic } from '../../../base/internal-topics.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  type CreateTopicsResponse,
  createTopics,
} from '../../../protocol/generated/create-topics.ts';
import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponseStatus,
} from '../../../protocol/generated/streams-group-heartbeat.ts';
import { StreamsStatus } from '../../../protocol/streams-status.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { StreamsHeartbeatReply } from '../../core/group/streams/streams-command.ts';
import { streamsHeartbeatError } from '../../core/group/streams/streams-heartbeat.ts';
import { namedTopics } from '../../core/group/streams/streams-validation.ts';
import { topicNameError } from '../../core/topic-names.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { NO_TICKET } from '../../node/response-queue.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';
import { groupAccessError, memberClient, topicAccessError } from './group-protocols.ts';

const CREATE_TIMEOUT_MS = 30_000;
/** The status detail lists at most this many topics that could not be created. */
const LISTED_FAILURES_MAX = 3;

type Topics = StreamsHeartbeatReply['topicsToCreate'];

export function handleStreamsGroupHeartbeat(
  broker: GroupPorts,
  context: RequestContext,
  request: StreamsGroupHeartbeatRequest,
): void {
  const { groupId } = request;
  const refused = findRefusal(broker, context, request);
  if (refused !== null) {
    broker.reply(context.ticket, refused.response);
    return;
  }
  const ticket = broker.tickets.open(context.ticket, { kind: 'streamsGroupHeartbeat', context });
  broker.groups.submit(groupId, {
    kind: 'streamsHeartbeat',
    ticket,
    apiVersion: context.apiVersion,
    ...memberClient(context),
    ...request,
  });
}

function findRefusal(
  broker: GroupPorts,
  context: RequestContext,
  { groupId, topology }: StreamsGroupHeartbeatRequest,
): StreamsHeartbeatReply | null {
  const { NONE, STREAMS_INVALID_TOPOLOGY } = ErrorCode;
  const groupError = groupAccessError(broker, context, 'streams', AclOperation.READ, groupId);
  if (groupError !== NONE) return streamsHeartbeatError(groupError, null);
  const topics = topology === null ? [] : [...namedTopics(topology.subtopologies)];
  const internal = topics.filter(isInternalTopic);
  if (internal.length > 0) {
    const message = `Use of Kafka internal topics ${internal.join(',')} in a Kafka Streams topology is prohibited.`;
    return streamsHeartbeatError(STREAMS_INVALID_TOPOLOGY, message);
  }
  const invalid = topics.filter((topic) => topicNameError(topic) !== null);
  if (invalid.length > 0) {
    const message = `Topic names ${invalid.join(',')} are not valid topic names.`;
    return streamsHeartbeatError(STREAMS_INVALID_TOPOLOGY, message);
  }
  const topicError = topicAccessError(broker, context, topics);
  return topicError === NONE ? null : streamsHeartbeatError(topicError, null);
}

export function respondToStreamsGroupHeartbeat(
  broker: GroupPorts,
  { context }: FollowUpOf<GroupFollowUp, 'streamsGroupHeartbeat'>,
  { response, topicsToCreate, missingTopicsIntervalMs }: StreamsHeartbeatReply,
): void {
  const detail = createMissingTopics(broker, context, topicsToCreate, 2 * missingTopicsIntervalMs);
  if (detail === null) {
    broker.reply(context.ticket, response);
    return;
  }
  // The internal topics cannot be created. Add the reason to the response's status, and return the full heartbeat
  // interval, since an earlier heartbeat would not help.
  const status = withDetail(response.status ?? [], detail);
  const heartbeatIntervalMs = missingTopicsIntervalMs;
  broker.reply(context.ticket, { ...response, status, heartbeatIntervalMs });
}

/**
 * Starts creating the missing internal topics without waiting for the result. Returns a message for the member if
 * creation is not authorized or has failed recently, and otherwise null.
 */
function createMissingTopics(
  broker: GroupPorts,
  context: RequestContext,
  missing: Topics,
  retryDelayMs: number,
): string | null {
  const { access, streamsTopics } = broker;
  const { CREATE } = AclOperation;
  if (missing.length === 0) return null;
  const denied = access.isQuietlyAllowedOnCluster(context.requester, CREATE)
    ? []
    : missing.filter(({ name }) => !access.isAllowedOnTopic(context.requester, CREATE, name));
  if (denied.length > 0) {
    return `Unauthorized to CREATE on topics ${denied.map(({ name }) => name).join(', ')}.`;
  }
  const topics = streamsTopics.take(missing);
  if (topics.length > 0) {
    const names = topics.map(({ name }) => name);
    const followUp = { kind: 'streamsTopicsCreated', names, retryDelayMs } as const;
    const ticket = broker.tickets.open(NO_TICKET, followUp);
    const request = { topics, timeoutMs: CREATE_TIMEOUT_MS, validateOnly: false };
    broker.channel.sendFor(context, ticket, createTopics, request, CREATE_TIMEOUT_MS);
  }
  return describeFailures(broker, missing);
}

function describeFailures({ streamsTopics }: GroupPorts, topics: Topics): string | null {
  const failures = topics.flatMap(({ name }) => {
    const message = streamsTopics.findFailure(name);
    return message === null ? [] : [`${name} (${message})`];
  });
  if (failures.length === 0) return null;
  const listed = failures.slice(0, LISTED_FAILURES_MAX).join(', ');
  const more = failures.length - LISTED_FAILURES_MAX;
  return `Creation failed: ${listed}${more > 0 ? ` and ${more} more` : ''}.`;
}

/** Appends the detail to the status MISSING_INTERNAL_TOPICS. */
function withDetail(
  statuses: readonly StreamsGroupHeartbeatResponseStatus[],
  detail: string,
): StreamsGroupHeartbeatResponseStatus[] {
  return statuses.map((status) => {
    if (status.statusCode !== StreamsStatus.MISSING_INTERNAL_TOPICS) return status;
    return { ...status, statusDetail: `${status.statusDetail}; ${detail}` };
  });
}

export function onStreamsTopicsCreated(
  broker: GroupPorts,
  { names, retryDelayMs }: FollowUpOf<GroupFollowUp, 'streamsTopicsCreated'>,
  response: CreateTopicsResponse | null,
): void {
  broker.streamsTopics.onCreateTopicsResponse(names, response, retryDelayMs);
}
