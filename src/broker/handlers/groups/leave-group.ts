/** LeaveGroup removes one member before version 3, and any number of members from then on. */

import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { FIRST_LEAVE_WITH_MEMBERS } from '../../../protocol/first-versions.ts';
import type { LeaveGroupRequest } from '../../../protocol/generated/leave-group.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { leaveErrorResponse } from '../../core/group/classic/membership.ts';
import type { GroupPorts } from './group-ports.ts';

export function handleLeaveGroup(
  broker: GroupPorts,
  context: RequestContext,
  request: LeaveGroupRequest,
): void {
  const { ticket, apiVersion } = context;
  const { groupId } = request;
  if (!broker.access.isAllowedOnGroup(context.requester, AclOperation.READ, groupId)) {
    broker.reply(ticket, leaveErrorResponse(ErrorCode.GROUP_AUTHORIZATION_FAILED));
    return;
  }
  if (groupId === '') {
    broker.reply(ticket, leaveErrorResponse(ErrorCode.INVALID_GROUP_ID));
    return;
  }
  const members =
    apiVersion < FIRST_LEAVE_WITH_MEMBERS
      ? [{ memberId: request.memberId, groupInstanceId: null }]
      : request.members.map(({ memberId, groupInstanceId }) => ({ memberId, groupInstanceId }));
  broker.groups.submit(groupId, { kind: 'leave', ticket, apiVersion, groupId, members });
}
