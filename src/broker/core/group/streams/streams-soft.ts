/** Creates and deletes the soft state of streams groups, which is not persisted. */
import { newDeadline } from '../../../../base/collections/deadline-heap.ts';
import { getOrMake } from '../../../../base/collections/maps.ts';
import type { StreamsGroupHeartbeatRequest } from '../../../../protocol/generated/streams-group-heartbeat.ts';
import type {
  Decision,
  GroupSoft,
  GroupTimer,
  ReportedOffsets,
  StreamsSoft,
} from '../group-state.ts';
import { cancelMemberTimers, forgetModernSoft } from '../modern/member-timers.ts';

export function streamsSoftOf(soft: GroupSoft, groupId: string): StreamsSoft {
  return getOrMake(soft.streamsSoftByGroup, groupId, () => ({
    resolvedTopology: null,
    initialDelay: newDeadline<GroupTimer>({ kind: 'streamsInitialDelay', groupId }),
    shutdownMemberId: null,
    endpointEpoch: 0,
    offsetsByMember: new Map(),
    description: null,
    descriptionDueMs: -Infinity,
  }));
}

const NO_OFFSETS: ReportedOffsets = { taskOffsets: [], taskEndOffsets: [] };

export function reportedOffsets(
  soft: GroupSoft,
  groupId: string,
  memberId: string,
): ReportedOffsets {
  return soft.streamsSoftByGroup.get(groupId)?.offsetsByMember.get(memberId) ?? NO_OFFSETS;
}

/** Remembers the task offsets of a heartbeat. A list that the heartbeat omits is unchanged. */
export function noteOffsets(soft: GroupSoft, request: StreamsGroupHeartbeatRequest): void {
  const { groupId, memberId, taskOffsets, taskEndOffsets } = request;
  if (taskOffsets === null && taskEndOffsets === null) return;
  const before = reportedOffsets(soft, groupId, memberId);
  streamsSoftOf(soft, groupId).offsetsByMember.set(memberId, {
    taskOffsets: taskOffsets ?? before.taskOffsets,
    taskEndOffsets: taskEndOffsets ?? before.taskEndOffsets,
  });
}

export function forgetStreamsMember(d: Decision, groupId: string, memberId: string): void {
  cancelMemberTimers(d, groupId, memberId);
  d.soft.streamsSoftByGroup.get(groupId)?.offsetsByMember.delete(memberId);
}

export function forgetStreamsSoft(d: Decision, groupId: string): void {
  forgetModernSoft(d, groupId);
  const streams = d.soft.streamsSoftByGroup.get(groupId);
  if (streams === undefined) return;
  d.soft.timers.cancel(streams.initialDelay);
  d.soft.streamsSoftByGroup.delete(groupId);
}
