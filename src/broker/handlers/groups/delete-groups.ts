/** DeleteGroups submits each group to its coordinator. Only empty groups are deleted. */

import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import type {
  DeleteGroupsRequest,
  DeleteGroupsResponse,
  DeleteGroupsResponseDeletableGroupResult,
} from '../../../protocol/generated/delete-groups.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ShareDeletionReply } from '../../core/group/share/share-command.ts';
import type { ShareStateResult } from '../../core/share-state/share-state-coordinator.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';
import { deletionError } from './share-group-states.ts';

export function handleDeleteGroups(
  broker: GroupPorts,
  context: RequestContext,
  request: DeleteGroupsRequest,
): void {
  const allowed: string[] = [];
  const denied: DeleteGroupsResponseDeletableGroupResult[] = [];
  const errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
  for (const groupId of new Set(request.groupsNames)) {
    const isAllowed = broker.access.isAllowedOnGroup(
      context.requester,
      AclOperation.DELETE,
      groupId,
    );
    if (isAllowed) allowed.push(groupId);
    else denied.push({ groupId, errorCode, errorMessage: null });
  }
  deleteAll(broker, context.ticket, {
    groupIds: allowed,
    areStatesDeleted: false,
    results: denied,
  });
}

type Deletion = {
  readonly groupIds: readonly string[];
  readonly areStatesDeleted: boolean;
  /** The results of the request's other groups, which are already final. */
  readonly results: readonly DeleteGroupsResponseDeletableGroupResult[];
};

function deleteAll(
  broker: GroupPorts,
  client: number,
  { groupIds, areStatesDeleted, results }: Deletion,
): void {
  const followUp = { kind: 'deleteGroups', client, groupIds, results } as const;
  const tickets = broker.tickets.openAll(groupIds.length, client, followUp);
  groupIds.forEach((groupId, i) => {
    broker.groups.submit(groupId, {
      kind: 'deleteGroups',
      ticket: tickets[i]!,
      groupIds: [groupId],
      areStatesDeleted,
    });
  });
}

/**
 * Responds to DeleteGroups with the group coordinators' results. If a share group still has state in the share
 * coordinator, this function deletes that state first, and the group's deletion is then submitted again.
 */
export function respondToDeleteGroups(
  broker: GroupPorts,
  { client, groupIds, results }: FollowUpOf<GroupFollowUp, 'deleteGroups'>,
  parts: readonly ShareDeletionReply<DeleteGroupsResponse>[],
): void {
  const all = [...parts.flatMap(({ response }) => response.results), ...results];
  const states = parts.flatMap(({ toDelete }, i) =>
    toDelete.map((ref) => ({ groupId: groupIds[i]!, ...ref })),
  );
  if (states.length === 0) {
    broker.reply(client, { throttleTimeMs: 0, results: all });
    return;
  }
  const followUp = { kind: 'groupStatesDeleted', client, states, results: all } as const;
  const tickets = broker.tickets.openAll(states.length, client, followUp);
  states.forEach((state, i) => {
    broker.shareStateClient.submit(tickets[i]!, { kind: 'delete', ...state });
  });
}

export function onGroupStatesDeleted(
  broker: GroupPorts,
  { client, states, results }: FollowUpOf<GroupFollowUp, 'groupStatesDeleted'>,
  answers: readonly ShareStateResult[],
): void {
  const failureByGroup: Map<string, DeleteGroupsResponseDeletableGroupResult> = new Map();
  states.forEach(({ groupId }, i) => {
    const errorCode = deletionError(answers[i]!);
    if (errorCode === ErrorCode.NONE || failureByGroup.has(groupId)) return;
    const cause = answers[i]!.errorMessage ?? errorName(errorCode);
    const errorMessage = `Failed to delete the group's state in the share coordinator: ${cause}`;
    failureByGroup.set(groupId, { groupId, errorCode, errorMessage });
  });
  const asked = new Set(states.map(({ groupId }) => groupId));
  deleteAll(broker, client, {
    groupIds: [...asked].filter((groupId) => !failureByGroup.has(groupId)),
    areStatesDeleted: true,
    results: [...results, ...failureByGroup.values()],
  });
}
