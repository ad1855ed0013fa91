/** Handles ShareGroupDescribe requests (KIP-932). */
import { AUTHORIZED_OPERATIONS_OMITTED } from '../../../../protocol/authorized-operations.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  ShareGroupDescribeResponse,
  ShareGroupDescribeResponseDescribedGroup,
  ShareGroupDescribeResponseMember,
} from '../../../../protocol/generated/share-group-describe.ts';
import { hasGroup } from '../group-kinds.ts';
import type { Decision } from '../group-state.ts';
import { SIMPLE_ASSIGNOR_NAME } from './share-assignor.ts';
import type { ShareDescribeCommand } from './share-command.ts';
import type { ShareGroupView, ShareMember } from './share-hard.ts';

export function describeShareGroup(d: Decision, command: ShareDescribeCommand): void {
  const { groupId, authorizedOperations, ticket } = command;
  const group = d.hard.shareGroupById.get(groupId);
  const why = hasGroup(d, groupId) ? 'is not a share group' : 'not found';
  const { GROUP_ID_NOT_FOUND } = ErrorCode;
  const described =
    group === undefined
      ? describedShareError(groupId, GROUP_ID_NOT_FOUND, `Group ${groupId} ${why}.`)
      : describeOne(d, group, authorizedOperations);
  const response: ShareGroupDescribeResponse = { throttleTimeMs: 0, groups: [described] };
  d.out.replies.push({ ticket, response });
}

export function describedShareError(
  groupId: string,
  errorCode: ErrorCode,
  errorMessage: string | null,
): ShareGroupDescribeResponseDescribedGroup {
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
    authorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
  };
}

/** Returns the state of a share group, spelled as Kafka returns it in describe and ListGroups responses. */
export function shareGroupState(group: ShareGroupView): 'Empty' | 'Stable' {
  return group.memberById.size === 0 ? 'Empty' : 'Stable';
}

function describeOne(
  d: Decision,
  group: ShareGroupView,
  authorizedOperations: number,
): ShareGroupDescribeResponseDescribedGroup {
  return {
    ...describedShareError(group.groupId, ErrorCode.NONE, null),
    groupState: shareGroupState(group),
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: SIMPLE_ASSIGNOR_NAME,
    members: [...group.memberById.values()].map((member) => describeMember(d, member)),
    authorizedOperations,
  };
}

function describeMember(d: Decision, member: ShareMember): ShareGroupDescribeResponseMember {
  const topicPartitions: ShareGroupDescribeResponseMember['assignment']['topicPartitions'] = [];
  for (const [topicId, partitions] of member.assigned) {
    // Deleted topics are omitted, because their names are unknown.
    const topicName = d.soft.cluster.findTopicById(topicId)?.name;
    if (topicName === undefined) continue;
    topicPartitions.push({ topicId, topicName, partitions: [...partitions] });
  }
  return {
    memberId: member.memberId,
    rackId: member.rackId,
    memberEpoch: member.memberEpoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...member.subscribedTopicNames],
    assignment: { topicPartitions },
  };
}
