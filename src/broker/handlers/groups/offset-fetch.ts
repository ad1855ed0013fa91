/**
 * OffsetFetch queries the coordinator of one group or, from version 8, of several. Topics are identified by id from
 * version 10. A group-level error is reported per group from version 8, for the whole response from version 2, and per
 * partition before that.
 */
import { ZERO_UUID } from '../../../base/uuid.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  OffsetFetchRequest,
  OffsetFetchRequestGroup,
  OffsetFetchResponse,
  OffsetFetchResponseGroup,
} from '../../../protocol/generated/offset-fetch.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { OffsetFetchTopic } from '../../core/group/group-command.ts';
import { noOffset } from '../../core/group/offsets.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';

const FIRST_VERSION_WITH_GROUPS = 8;
const FIRST_VERSION_WITH_TOPIC_IDS = 10;
const FIRST_VERSION_WITH_GROUP_ERROR = 2;

export function handleOffsetFetch(
  broker: GroupPorts,
  context: RequestContext,
  request: OffsetFetchRequest,
): void {
  if (context.apiVersion === 0) {
    // Version 0 reads offsets from ZooKeeper, so a KRaft broker advertises it but cannot serve it.
    const { groupId } = request;
    const errorCode = broker.access.isAllowedOnGroup(
      context.requester,
      AclOperation.DESCRIBE,
      groupId,
    )
      ? ErrorCode.UNSUPPORTED_VERSION
      : ErrorCode.GROUP_AUTHORIZATION_FAILED;
    const group = { groupId, errorCode, topics: [] };
    broker.reply(context.ticket, singleResponse(group, request, 0));
    return;
  }
  const asked = requestedGroups(context, request);
  const groups: OffsetFetchRequestGroup[] = [];
  const denied: OffsetFetchResponseGroup[] = [];
  for (const group of asked) {
    const { groupId } = group;
    const errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
    if (broker.access.isAllowedOnGroup(context.requester, AclOperation.DESCRIBE, groupId)) {
      groups.push(group);
    } else denied.push({ groupId, errorCode, topics: [] });
  }
  const topicsOf = groups.map((group) => resolveTopics(broker, context, group));
  const followUp = { kind: 'offsetFetch', context, request, denied } as const;
  const tickets = broker.tickets.openAll(groups.length, context.ticket, followUp);
  const { requireStable } = request;
  groups.forEach(({ groupId, memberId, memberEpoch }, i) => {
    const ticket = tickets[i]!;
    const topics = topicsOf[i]!;
    broker.groups.submit(groupId, {
      kind: 'offsetFetch',
      ticket,
      groupId,
      memberId,
      memberEpoch,
      topics,
      requireStable,
    });
  });
}

export function respondToOffsetFetch(
  broker: GroupPorts,
  { context, request, denied }: FollowUpOf<GroupFollowUp, 'offsetFetch'>,
  answered: readonly OffsetFetchResponseGroup[],
): void {
  const { apiVersion, requester } = context;
  // A request for all topics gets only those that the principal may describe.
  const mayDescribe = ({ name }: { readonly name: string }): boolean =>
    broker.access.isQuietlyAllowedOnTopic(requester, AclOperation.DESCRIBE, name);
  const asked = requestedGroups(context, request);
  const wantsAll = new Set(
    asked.filter(({ topics }) => topics === null).map(({ groupId }) => groupId),
  );
  const shown = answered.map((group) =>
    wantsAll.has(group.groupId) ? { ...group, topics: group.topics.filter(mayDescribe) } : group,
  );
  const groups = [...denied, ...shown];
  const response =
    apiVersion >= FIRST_VERSION_WITH_GROUPS
      ? batchResponse(broker, groups, apiVersion)
      : singleResponse(groups[0]!, request, apiVersion);
  broker.reply(context.ticket, response);
}

function requestedGroups(
  { apiVersion }: RequestContext,
  request: OffsetFetchRequest,
): readonly OffsetFetchRequestGroup[] {
  return apiVersion >= FIRST_VERSION_WITH_GROUPS ? request.groups : [oneGroup(request)];
}

function oneGroup(request: OffsetFetchRequest): OffsetFetchRequestGroup {
  const topics = request.topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null;
  return { groupId: request.groupId, memberId: null, memberEpoch: -1, topics };
}

function resolveTopics(
  broker: GroupPorts,
  { apiVersion, requester }: RequestContext,
  group: OffsetFetchRequestGroup,
): readonly OffsetFetchTopic[] | null {
  if (group.topics === null) return null;
  return group.topics.map(({ name, topicId, partitionIndexes }) => {
    const isById = apiVersion >= FIRST_VERSION_WITH_TOPIC_IDS;
    const found = isById ? broker.image.topicsById.get(topicId)?.name : name;
    const errorCode =
      found === undefined
        ? ErrorCode.UNKNOWN_TOPIC_ID
        : broker.access.isAllowedOnTopic(requester, AclOperation.DESCRIBE, found)
          ? ErrorCode.NONE
          : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    const id = isById ? topicId : ZERO_UUID;
    return { name: found ?? '', topicId: id, errorCode, partitionIndexes };
  });
}

function batchResponse(
  broker: GroupPorts,
  groups: readonly OffsetFetchResponseGroup[],
  apiVersion: number,
): OffsetFetchResponse {
  return {
    throttleTimeMs: 0,
    topics: [],
    errorCode: ErrorCode.NONE,
    groups:
      apiVersion < FIRST_VERSION_WITH_TOPIC_IDS
        ? [...groups]
        : groups.map((group) => withTopicIds(broker, group)),
  };
}

/**
 * Adds topic ids to a group's offsets that are stored by topic name. A topic whose id is unknown is omitted, because
 * responses from version 10 identify topics only by id.
 */
function withTopicIds(
  broker: GroupPorts,
  group: OffsetFetchResponseGroup,
): OffsetFetchResponseGroup {
  const topics: OffsetFetchResponseGroup['topics'] = [];
  for (const topic of group.topics) {
    const topicId =
      topic.topicId === ZERO_UUID
        ? broker.image.topicsByName.get(topic.name)?.topicId
        : topic.topicId;
    if (topicId !== undefined) topics.push({ ...topic, topicId });
  }
  return { ...group, topics };
}

function singleResponse(
  group: OffsetFetchResponseGroup,
  request: OffsetFetchRequest,
  apiVersion: number,
): OffsetFetchResponse {
  const { errorCode } = group;
  const isOldError = errorCode !== ErrorCode.NONE && apiVersion < FIRST_VERSION_WITH_GROUP_ERROR;
  const topics = isOldError
    ? (request.topics ?? []).map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partition) =>
          noOffset(partition, errorCode as ErrorCode),
        ),
      }))
    : group.topics.map(({ name, partitions }) => ({ name, partitions }));
  return { throttleTimeMs: 0, topics, errorCode, groups: [] };
}
