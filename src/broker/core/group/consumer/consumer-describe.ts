/**
 * Handles ConsumerGroupDescribe (KIP-848), which also reports each member's target assignment and group protocol.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  ConsumerGroupDescribeResponse,
  ConsumerGroupDescribeResponseDescribedGroup,
  ConsumerGroupDescribeResponseMember,
} from '../../../../protocol/generated/consumer-group-describe.ts';
import type { ConsumerDescribeCommand } from '../group-command.ts';
import type { Decision } from '../group-state.ts';
import { EMPTY_TARGET } from '../modern/assignment.ts';
import { describeAssignment, describedGroupError } from '../modern/modern-responses.ts';
import { groupNotFound } from '../modern/refusal.ts';
import { preferredAssignor } from './consumer-epochs.ts';
import type { ConsumerGroupView, ConsumerMember } from './consumer-hard.ts';
import { consumerGroupState } from './consumer-working-state.ts';

/** The `MemberType` field of version 1: the group protocol that a member uses. */
const MemberType = { CLASSIC: 0, CONSUMER: 1 } as const;

export function describeConsumerGroups(d: Decision, command: ConsumerDescribeCommand): void {
  const groups = command.groupIds.map((groupId) => {
    const group = d.hard.consumerGroupById.get(groupId);
    if (group !== undefined) return describeOne(d, group, command.authorizedOperations);
    const { errorCode, message } = groupNotFound(d, 'consumer', groupId);
    return describedGroupError(groupId, errorCode, message);
  });
  const response: ConsumerGroupDescribeResponse = { throttleTimeMs: 0, groups };
  d.out.replies.push({ ticket: command.ticket, response });
}

function describeOne(
  d: Decision,
  group: ConsumerGroupView,
  authorizedOperations: number,
): ConsumerGroupDescribeResponseDescribedGroup {
  return {
    ...describedGroupError(group.groupId, ErrorCode.NONE, null),
    groupState: consumerGroupState(group),
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: preferredAssignor(d, group),
    members: [...group.memberById.values()].map((member) => describeMember(d, group, member)),
    authorizedOperations,
  };
}

function describeMember(
  d: Decision,
  group: ConsumerGroupView,
  member: ConsumerMember,
): ConsumerGroupDescribeResponseMember {
  // A member still owns the partitions that are pending revocation.
  const owned: Map<string, number[]> = new Map();
  for (const partitions of [member.assigned, member.pendingRevocation]) {
    for (const [topicId, epochs] of partitions) {
      owned.set(topicId, [...(owned.get(topicId) ?? []), ...epochs.keys()]);
    }
  }
  return {
    memberId: member.memberId,
    instanceId: member.instanceId,
    rackId: member.rackId,
    memberEpoch: member.memberEpoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...member.subscribedTopicNames],
    subscribedTopicRegex: member.subscribedTopicRegex,
    assignment: describeAssignment(d, owned),
    targetAssignment: describeAssignment(
      d,
      group.targetByMember.get(member.memberId) ?? EMPTY_TARGET,
    ),
    memberType: member.classic === null ? MemberType.CONSUMER : MemberType.CLASSIC,
  };
}
