/** ListGroups returns the groups of all shards on this broker. */
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  ListGroupsRequest,
  ListGroupsResponse,
} from '../../../protocol/generated/list-groups.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';

export function handleListGroups(
  broker: GroupPorts,
  context: RequestContext,
  request: ListGroupsRequest,
): void {
  const { statesFilter, typesFilter } = request;
  const { groups, tickets } = broker;
  const followUp = { kind: 'listGroups', context } as const;
  groups.submitToAll(tickets.openAll(groups.shardCount, context.ticket, followUp), {
    kind: 'listGroups',
    statesFilter,
    typesFilter,
  });
}

export function respondToListGroups(
  broker: GroupPorts,
  { context: { ticket, requester } }: FollowUpOf<GroupFollowUp, 'listGroups'>,
  lists: readonly ListGroupsResponse[],
): void {
  // NOT_COORDINATOR is not a failure: the shard has just moved, and its new broker lists its groups.
  const failed = lists.find(
    ({ errorCode }) => errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.NOT_COORDINATOR,
  );
  const groups = lists.flatMap((list) => list.groups);
  const isWhole = broker.access.isQuietlyAllowedOnCluster(requester, AclOperation.DESCRIBE);
  const mayDescribe = ({ groupId }: { readonly groupId: string }): boolean =>
    broker.access.isQuietlyAllowedOnGroup(requester, AclOperation.DESCRIBE, groupId);
  broker.reply(ticket, {
    throttleTimeMs: 0,
    errorCode: failed?.errorCode ?? ErrorCode.NONE,
    groups: isWhole ? groups : groups.filter(mayDescribe),
  });
}
