/** DescribeGroups queries the coordinator of each group. */

import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
  DescribeGroupsResponseDescribedGroup,
} from '../../../protocol/generated/describe-groups.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { describedError } from '../../core/group/group-admin.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { describeEachGroup } from './describe-each-group.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';

export function handleDescribeGroups(
  broker: GroupPorts,
  context: RequestContext,
  request: DescribeGroupsRequest,
): void {
  const { apiVersion, requester } = context;
  const allowed: string[] = [];
  const denied: DescribeGroupsResponseDescribedGroup[] = [];
  for (const groupId of request.groups) {
    if (broker.access.isAllowedOnGroup(requester, AclOperation.DESCRIBE, groupId))
      allowed.push(groupId);
    else denied.push(describedError(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED));
  }
  const followUp = { kind: 'describeGroups', ticket: context.ticket, denied } as const;
  const { includeAuthorizedOperations } = request;
  describeEachGroup(broker, context, allowed, includeAuthorizedOperations, followUp, (groupId) => ({
    kind: 'describeGroups',
    apiVersion,
    groupIds: [groupId],
  }));
}

export function respondToDescribeGroups(
  broker: GroupPorts,
  { ticket, denied }: FollowUpOf<GroupFollowUp, 'describeGroups'>,
  parts: readonly DescribeGroupsResponse[],
): void {
  const groups = [...denied, ...parts.flatMap((part) => part.groups)];
  broker.reply(ticket, { throttleTimeMs: 0, groups });
}
