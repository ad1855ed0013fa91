/**
 * Handles StreamsGroupDescribe (KIP-1071), which reports a topology and tasks instead of an assignor and partitions.
 */
import { AUTHORIZED_OPERATIONS_OMITTED } from '../../../../protocol/authorized-operations.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  StreamsGroupDescribeResponse,
  StreamsGroupDescribeResponseDescribedGroup,
  StreamsGroupDescribeResponseMember,
  StreamsGroupDescribeResponseTopicInfo,
  StreamsGroupDescribeResponseTopology,
  StreamsGroupDescribeResponseTaskOffset as TaskOffset,
} from '../../../../protocol/generated/streams-group-describe.ts';
import { TopologyDescriptionStatus } from '../../../../protocol/streams-status.ts';
import type { Decision, ReportedOffsets } from '../group-state.ts';
import { groupNotFound } from '../modern/refusal.ts';
import type { StreamsDescribeCommand } from './streams-command.ts';
import type { StreamsGroupView, StreamsMember } from './streams-hard.ts';
import { isReconciledToTasks, taskIdsOf } from './streams-reconcile.ts';
import { wireTaskAssignment } from './streams-record-codec.ts';
import { reportedOffsets } from './streams-soft.ts';
import { NO_TASKS, type TaskAssignment } from './task-assignor.ts';
import type { Subtopology, Topology } from './topology.ts';

export function describeStreamsGroup(d: Decision, command: StreamsDescribeCommand): void {
  const response: StreamsGroupDescribeResponse = {
    throttleTimeMs: 0,
    groups: [describeOne(d, command)],
  };
  d.out.replies.push({ ticket: command.ticket, response });
}

export function describedStreamsError(
  groupId: string,
  errorCode: ErrorCode,
  errorMessage: string | null,
): StreamsGroupDescribeResponseDescribedGroup {
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    topology: null,
    members: [],
    authorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
    topologyDescription: null,
    topologyDescriptionStatus: TopologyDescriptionStatus.NOT_REQUESTED,
    assignorName: null,
  };
}

/** The state of a streams group, spelled as Kafka returns it in describe and ListGroups responses. */
export type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable';

export function streamsGroupState(group: StreamsGroupView): StreamsGroupState {
  if (group.memberById.size === 0) return 'Empty';
  if (group.topology?.epoch !== group.validatedTopologyEpoch) return 'NotReady';
  if (group.groupEpoch > group.assignmentEpoch) return 'Assigning';
  for (const member of group.memberById.values()) {
    if (!isReconciledToTasks(member, group.assignmentEpoch)) return 'Reconciling';
  }
  return 'Stable';
}

function describeOne(
  d: Decision,
  { groupId, authorizedOperations, includeTopologyDescription }: StreamsDescribeCommand,
): StreamsGroupDescribeResponseDescribedGroup {
  const group = d.hard.streamsGroupById.get(groupId);
  if (group === undefined) {
    const { errorCode, message } = groupNotFound(d, 'streams', groupId);
    return describedStreamsError(groupId, errorCode, message);
  }
  const { topology } = group;
  return {
    ...describedStreamsError(groupId, ErrorCode.NONE, null),
    groupState: streamsGroupState(group),
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    topology: topology && describeTopology(d, group, topology),
    members: [...group.memberById.values()].map((member) =>
      describeMember(
        member,
        group.targetByMember.get(member.memberId) ?? NO_TASKS,
        reportedOffsets(d.soft, groupId, member.memberId),
      ),
    ),
    authorizedOperations,
    assignorName: 'sticky',
    ...(includeTopologyDescription && storedDescription(d, groupId)),
  };
}

function storedDescription(
  d: Decision,
  groupId: string,
): Pick<
  StreamsGroupDescribeResponseDescribedGroup,
  'topologyDescription' | 'topologyDescriptionStatus'
> {
  const { AVAILABLE, NOT_STORED } = TopologyDescriptionStatus;
  const topologyDescription = d.soft.streamsSoftByGroup.get(groupId)?.description ?? null;
  const topologyDescriptionStatus = topologyDescription === null ? NOT_STORED : AVAILABLE;
  return { topologyDescription, topologyDescriptionStatus };
}

/**
 * Converts the topology for a describe response. Internal topics show their actual partition counts if the topology is
 * ready, and the requested counts otherwise.
 */
function describeTopology(
  d: Decision,
  group: StreamsGroupView,
  { epoch, subtopologies }: Topology,
): StreamsGroupDescribeResponseTopology {
  const isReady = group.validatedTopologyEpoch === epoch;
  const describeTopics = (
    topics: Subtopology['stateChangelogTopics'],
  ): StreamsGroupDescribeResponseTopicInfo[] =>
    [...topics].sort(byName).map(({ name, partitions, replicationFactor, topicConfigs }) => {
      const count = isReady ? d.soft.cluster.findTopicByName(name)?.partitionCount : undefined;
      return { name, partitions: count ?? partitions, replicationFactor, topicConfigs };
    });
  return {
    epoch,
    subtopologies: [...subtopologies]
      .sort((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1))
      .map((it) => ({
        subtopologyId: it.subtopologyId,
        sourceTopics: [...it.sourceTopics].sort(),
        repartitionSinkTopics: [...it.repartitionSinkTopics].sort(),
        stateChangelogTopics: describeTopics(it.stateChangelogTopics),
        repartitionSourceTopics: describeTopics(it.repartitionSourceTopics),
      })),
  };
}

function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : 1;
}

function byTask(a: TaskOffset, b: TaskOffset): number {
  if (a.subtopologyId === b.subtopologyId) return a.partition - b.partition;
  return a.subtopologyId < b.subtopologyId ? -1 : 1;
}

function describeMember(
  member: StreamsMember,
  target: TaskAssignment,
  { taskOffsets, taskEndOffsets }: ReportedOffsets,
): StreamsGroupDescribeResponseMember {
  const { active, standby, warmup } = member.assigned;
  return {
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topologyEpoch: member.topologyEpoch,
    processId: member.processId,
    userEndpoint: member.userEndpoint,
    clientTags: member.clientTags,
    taskOffsets: [...taskOffsets].sort(byTask),
    taskEndOffsets: [...taskEndOffsets].sort(byTask),
    assignment: wireTaskAssignment({ active: taskIdsOf(active), standby, warmup }),
    targetAssignment: wireTaskAssignment(target),
    isClassic: false,
  };
}
