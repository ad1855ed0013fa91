/** ShareGroupHeartbeat (KIP-932): submits the request to the group's coordinator, and initializes new share partitions. */

import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../../protocol/generated/share-group-heartbeat.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import {
  SHARE_MEMBER_ID_CHARS_MAX,
  type ShareInitReply,
} from '../../core/group/share/share-command.ts';
import { shareHeartbeatError } from '../../core/group/share/share-heartbeat.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { NO_TICKET } from '../../node/response-queue.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';
import { groupAccessError, memberClient, topicAccessError } from './group-protocols.ts';
import { initializeStates } from './share-group-states.ts';

export function handleShareGroupHeartbeat(
  broker: GroupPorts,
  context: RequestContext,
  request: ShareGroupHeartbeatRequest,
): void {
  const errorCode = findRefusal(broker, context, request);
  if (errorCode !== ErrorCode.NONE) {
    broker.reply(context.ticket, shareHeartbeatError(errorCode, null).response);
    return;
  }
  const { groupId } = request;
  const { ticket: client } = context;
  const ticket = broker.tickets.open(client, { kind: 'shareGroupHeartbeat', client, groupId });
  broker.groups.submit(groupId, {
    kind: 'shareHeartbeat',
    ticket,
    ...memberClient(context),
    ...request,
  });
}

export function respondToShareGroupHeartbeat(
  broker: GroupPorts,
  { client, groupId }: FollowUpOf<GroupFollowUp, 'shareGroupHeartbeat'>,
  reply: ShareInitReply<ShareGroupHeartbeatResponse>,
): void {
  broker.reply(client, reply.response);
  // Initialize the state of new share partitions after responding. A later heartbeat assigns those partitions.
  if (reply.toInitialize.length > 0) initializeStates(broker, groupId, reply, NO_TICKET, null);
}

function findRefusal(
  broker: GroupPorts,
  context: RequestContext,
  { groupId, memberId, subscribedTopicNames }: ShareGroupHeartbeatRequest,
): ErrorCode {
  const isValidId = memberId !== '' && memberId.length <= SHARE_MEMBER_ID_CHARS_MAX;
  return (
    groupAccessError(broker, context, 'share', AclOperation.READ, groupId) ||
    (isValidId
      ? topicAccessError(broker, context, subscribedTopicNames)
      : ErrorCode.INVALID_REQUEST)
  );
}
