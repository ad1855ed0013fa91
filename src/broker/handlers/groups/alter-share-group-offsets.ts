/** AlterShareGroupOffsets: the group coordinator validates the change, and the share coordinator stores it. */
import { ZERO_UUID } from '../../../base/uuid.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { errorMessageOf } from '../../../protocol/error-messages.ts';
import type {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
  AlterShareGroupOffsetsResponseTopic,
} from '../../../protocol/generated/alter-share-group-offsets.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ShareInitReply } from '../../core/group/share/share-command.ts';
import { shareOffsetsError } from '../../core/group/share/share-offsets.ts';
import { hasShareGroups } from '../../core/metadata/image.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';
import { initializeStates } from './share-group-states.ts';

export function handleAlterShareGroupOffsets(
  broker: GroupPorts,
  context: RequestContext,
  { groupId, topics }: AlterShareGroupOffsetsRequest,
): void {
  if (rejectInvalidOffsetsRequest(broker, context, AclOperation.READ, groupId)) return;
  const { ticket: client, requester } = context;
  const allowed: AlterShareGroupOffsetsRequest['topics'] = [];
  const denied: AlterShareGroupOffsetsResponseTopic[] = [];
  for (const topic of topics) {
    const { topicName } = topic;
    if (broker.access.isAllowedOnTopic(requester, AclOperation.READ, topicName)) {
      allowed.push(topic);
      continue;
    }
    const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    const partitions = topic.partitions.map(({ partitionIndex }) => {
      return { partitionIndex, errorCode, errorMessage: errorMessageOf(errorCode) };
    });
    denied.push({ topicName, topicId: ZERO_UUID, partitions });
  }
  const followUp = { kind: 'shareOffsetsAltered', client, groupId, denied } as const;
  const ticket = broker.tickets.open(client, followUp);
  broker.groups.submit(groupId, { kind: 'shareAlterOffsets', ticket, groupId, topics: allowed });
}

/**
 * Checks that share groups are enabled, and that the group id of an offsets request is authorized and not empty. If a
 * check fails, it sends the error response and returns true.
 */
export function rejectInvalidOffsetsRequest(
  broker: GroupPorts,
  { ticket, requester }: RequestContext,
  operation: AclOperation,
  groupId: string,
): boolean {
  let errorCode: ErrorCode = ErrorCode.NONE;
  if (!hasShareGroups(broker.image)) errorCode = ErrorCode.UNSUPPORTED_VERSION;
  else if (!broker.access.isAllowedOnGroup(requester, operation, groupId)) {
    errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
  } else if (groupId === '') errorCode = ErrorCode.INVALID_GROUP_ID;
  if (errorCode === ErrorCode.NONE) return false;
  broker.reply(ticket, shareOffsetsError(errorCode, errorMessageOf(errorCode)));
  return true;
}

export function onShareOffsetsAltered(
  broker: GroupPorts,
  { client, groupId, denied }: FollowUpOf<GroupFollowUp, 'shareOffsetsAltered'>,
  reply: ShareInitReply<AlterShareGroupOffsetsResponse>,
): void {
  const { errorCode, errorMessage, responses } = reply.response;
  if (errorCode !== ErrorCode.NONE) {
    const message = errorMessage ?? errorMessageOf(errorCode);
    broker.reply(client, { ...reply.response, errorMessage: message });
    return;
  }
  const response = { ...reply.response, responses: [...denied, ...responses] };
  if (reply.toInitialize.length === 0) broker.reply(client, response);
  else initializeStates(broker, groupId, reply, client, { client, response });
}
