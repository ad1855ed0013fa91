/** ConsumerGroupHeartbeat (KIP-848): authorizes the request and submits it to the group's coordinator. */

import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/generated/consumer-group-heartbeat.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { groupErrorResponse } from '../../coordinators/groups/group-shard.ts';
import type { GroupPorts } from './group-ports.ts';
import { groupAccessError, memberClient, topicAccessError } from './group-protocols.ts';

export function handleConsumerGroupHeartbeat(
  broker: GroupPorts,
  context: RequestContext,
  request: ConsumerGroupHeartbeatRequest,
): void {
  const { ticket } = context;
  const { groupId } = request;
  const command = {
    kind: 'consumerHeartbeat',
    ticket,
    apiVersion: context.apiVersion,
    principal: context.requester.principal,
    ...memberClient(context),
    ...request,
  } as const;
  // Only topics subscribed by name are authorized here. A regex subscription skips topics that the principal may not
  // describe.
  const errorCode =
    groupAccessError(broker, context, 'consumer', AclOperation.READ, groupId) ||
    topicAccessError(broker, context, request.subscribedTopicNames);
  if (errorCode === ErrorCode.NONE) broker.groups.submit(groupId, command);
  else broker.reply(ticket, groupErrorResponse(command, errorCode));
}
