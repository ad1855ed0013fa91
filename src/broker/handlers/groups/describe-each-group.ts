/** Queries the coordinator of each group in a describe request. All four describe APIs use it. */

import { AUTHORIZED_OPERATIONS_OMITTED } from '../../../protocol/authorized-operations.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { GroupRequest } from '../../core/group/group-command.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';

type WithoutPerGroupFields<Request> = Request extends { readonly authorizedOperations: number }
  ? Omit<Request, 'ticket' | 'authorizedOperations'>
  : never;
/** The command that describes one group, without the fields that `describeEachGroup` adds. */
export type DescribeCommand = WithoutPerGroupFields<GroupRequest>;

/**
 * Sends a describe command to the coordinator of each group. Once all coordinators have responded, the step that
 * `followUp` names runs with their responses, in the order of `groupIds`.
 */
export function describeEachGroup(
  broker: GroupPorts,
  { ticket: client, requester }: RequestContext,
  groupIds: readonly string[],
  includeAuthorizedOperations: boolean,
  followUp: GroupFollowUp,
  commandFor: (groupId: string) => DescribeCommand,
): void {
  const tickets = broker.tickets.openAll(groupIds.length, client, followUp);
  groupIds.forEach((groupId, i) => {
    const authorizedOperations = includeAuthorizedOperations
      ? broker.access.allowedGroupOperations(requester, groupId)
      : AUTHORIZED_OPERATIONS_OMITTED;
    const ticket = tickets[i]!;
    broker.groups.submit(groupId, { ticket, authorizedOperations, ...commandFor(groupId) });
  });
}
