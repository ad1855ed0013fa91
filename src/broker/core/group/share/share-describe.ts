/** Handles ShareGroupDescribe (KIP-932). A share group has only two states, one assignor and no visible targets. */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  ShareGroupDescribeResponse,
  ShareGroupDescribeResponseDescribedGroup,
  ShareGroupDescribeResponseMember,
} from '../../../../protocol/generated/share-group-describe.ts';
import type { Decision } from '../group-state.ts';
import { describeAssignment, describedGroupError } from '../modern/modern-responses.ts';
import { groupNotFound } from '../modern/refusal.ts';
import { SIMPLE_ASSIGNOR_NAME } from './share-assignor.ts';
import type { ShareDescribeCommand } from './share-command.ts';
import type { ShareGroupView, ShareMember } from './share-hard.ts';

export function describeShareGroup(d: Decision, command: ShareDescribeCommand): void {
  const response: ShareGroupDescribeResponse = {
    throttleTimeMs: 0,
    groups: [describeOne(d, command)],
  };
  d.out.replies.push({ ticket: command.ticket, response });
}

/** Returns the state of a share group, spelled as Kafka returns it in describe and ListGroups responses. */
export function shareGroupState(group: ShareGroupView): 'Empty' | 'Stable' {
  return group.memberById.size === 0 ? 'Empty' : 'Stable';
}

function describeOne(
  d: Decision,
  { groupId, authorizedOperations }: ShareDescribeCommand,
): ShareGroupDescribeResponseDescribedGroup {
  const group = d.hard.shareGroupById.get(groupId);
  if (group === undefined) {
    const { errorCode, message } = groupNotFound(d, 'share', groupId);
    return describedGroupError(groupId, errorCode, message);
  }
  return {
    ...describedGroupError(groupId, ErrorCode.NONE, null),
    groupState: shareGroupState(group),
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: SIMPLE_ASSIGNOR_NAME,
    members: [...group.memberById.values()].map((member) => describeMember(d, member)),
    authorizedOperations,
  };
}

function describeMember(d: Decision, member: ShareMember): ShareGroupDescribeResponseMember {
  return {
    memberId: member.memberId,
    rackId: member.rackId,
    memberEpoch: member.memberEpoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...member.subscribedTopicNames],
    assignment: describeAssignment(d, member.assigned),
  };
}
