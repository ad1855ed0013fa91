/**
 * What DescribeGroups, ConsumerGroupDescribe, ShareGroupDescribe and StreamsGroupDescribe have in common: a request names
 * groups of several coordinators, and each of these is asked about one group.
 */
import type { GroupRequest } from '../../../core/group/group-command.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { OPERATIONS_NOT_ASKED } from '../../../protocol/authorized-operations.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';

type Unasked<Request> = Request extends { readonly authorizedOperations: number }
  ? Omit<Request, 'ticket' | 'authorizedOperations'>
  : never;
/** What a coordinator is asked about one group. */
type DescribeQuestion = Unasked<GroupRequest>;

/** NONE, or why no coordinator is asked about the group. `isSupported`: the cluster has groups of this kind. */
export function findDescribeRefusal(
  broker: GroupPorts,
  { requester }: RequestContext,
  groupId: string,
  isSupported: boolean,
): ErrorCode {
  if (!isSupported) return ErrorCode.UNSUPPORTED_VERSION;
  if (!broker.access.isAllowedOnGroup(requester, AclOperation.DESCRIBE, groupId)) {
    return ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }
  return groupId === '' ? ErrorCode.INVALID_GROUP_ID : ErrorCode.NONE;
}

/** `followUp` gets the coordinators' answers when all are there, in the order of the groups. */
export function describeEach(
  broker: GroupPorts,
  { ticket: client, requester }: RequestContext,
  groupIds: readonly string[],
  includeAuthorizedOperations: boolean,
  followUp: GroupFollowUp,
  questionFor: (groupId: string) => DescribeQuestion,
): void {
  const tickets = broker.tickets.openAll(groupIds.length, client, followUp);
  groupIds.forEach((groupId, i) => {
    const authorizedOperations = includeAuthorizedOperations
      ? broker.access.allowedGroupOperations(requester, groupId)
      : OPERATIONS_NOT_ASKED;
    const ticket = tickets[i]!;
    broker.groups.submit(groupId, { ticket, authorizedOperations, ...questionFor(groupId) });
  });
}
