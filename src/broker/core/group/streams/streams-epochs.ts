/**
 * Resolves a streams group's topology against the cluster's topics, determines when the group epoch is bumped, and
 * computes the target assignment (GroupMetadataManager.streamsGroupHeartbeat, TargetAssignmentBuilder). Unlike in other
 * modern groups (modern-epochs.ts), the epoch also depends on the topology and on configs, and members are told why an
 * assignment is delayed.
 */

import { hasSameEntries } from '../../../../base/collections/equality.ts';
import { StreamsStatus } from '../../../../protocol/streams-status.ts';
import type { Decision, ResolvedTopology } from '../group-state.ts';
import { groupTimeouts } from '../modern/group-timeouts.ts';
import {
  hashOfTopics,
  hasMetadataExpired,
  isWithinAssignmentInterval,
  markMetadataCurrent,
  targetRecords,
} from '../modern/modern-epochs.ts';
import type {
  StreamsEpoch,
  StreamsGroupView,
  StreamsMember,
  StreamsRecord,
} from './streams-hard.ts';
import { isSameAssignment, tasksOf } from './streams-reconcile.ts';
import { reportedOffsets, streamsSoftOf } from './streams-soft.ts';
import {
  assignTasks,
  NO_TASKS,
  type TaskAssignment,
  type TaskAssignorMember,
} from './task-assignor.ts';
import {
  type ConfiguredTopology,
  configureTopology,
  requiredTopics,
  type Topology,
  type TopologyStatus,
} from './topology.ts';

const STANDBY_REPLICAS = 'num.standby.replicas';
const RACK_AWARE_TAGS = 'rack.aware.assignment.tags';

/** Returns the client tags that the group expects of every member. */
export function rackAwareTags({ soft }: Decision, groupId: string): readonly string[] {
  const own = soft.cluster.findGroupListConfig(groupId, `streams.${RACK_AWARE_TAGS}`);
  return own ?? soft.config.streams.rackAwareTags;
}

/** Returns the topology resolved against the cluster's topics. The result is cached until those topics change. */
export function resolveCachedTopology(
  d: Decision,
  group: StreamsGroupView,
  topology: Topology,
): ResolvedTopology {
  const { soft } = d;
  const streams = streamsSoftOf(soft, group.groupId);
  const before = group.topology === null ? null : streams.resolvedTopology;
  if (before !== null && !hasMetadataExpired(d, group.groupId)) return before;
  const metadataHash = hashOfTopics(d, requiredTopics(topology));
  markMetadataCurrent(d, group.groupId);
  if (before?.metadataHash === metadataHash) return before;
  const configured = configureTopology(
    topology,
    (topic) => soft.cluster.findTopicByName(topic)?.partitionCount,
  );
  streams.resolvedTopology = { configured, metadataHash };
  return streams.resolvedTopology;
}

/**
 * Returns the group's epoch after a heartbeat. The epoch is bumped if the member's metadata, the topic metadata hash, the
 * validated topology epoch or the assignment configs changed.
 */
export function nextGroupEpoch(
  d: Decision,
  group: StreamsGroupView,
  { configured, metadataHash }: ResolvedTopology,
  hasMemberChanged: boolean,
): StreamsEpoch {
  const { cluster, config } = d.soft;
  const standbyReplicas =
    cluster.findGroupConfig(group.groupId, `streams.${STANDBY_REPLICAS}`) ??
    config.streams.standbyReplicas;
  const validatedTopologyEpoch = configured.status === null ? configured.topologyEpoch : -1;
  const assignmentConfigs = new Map([[STANDBY_REPLICAS, String(standbyReplicas)]]);
  const tags = rackAwareTags(d, group.groupId);
  if (tags.length > 0) assignmentConfigs.set(RACK_AWARE_TAGS, tags.join(','));
  const mustBump =
    hasMemberChanged ||
    metadataHash !== group.metadataHash ||
    validatedTopologyEpoch !== group.validatedTopologyEpoch ||
    !hasSameEntries(assignmentConfigs, group.assignmentConfigs);
  const groupEpoch = group.groupEpoch + (mustBump ? 1 : 0);
  return { metadataHash, validatedTopologyEpoch, assignmentConfigs, groupEpoch };
}

export type TargetUpdate = {
  readonly assignmentEpoch: number;
  /** The target assignment of the member that sent the heartbeat. */
  readonly target: TaskAssignment;
  readonly records: readonly StreamsRecord[];
  readonly status: TopologyStatus | null;
  /** The time until a delayed assignment can be computed, or null if there is no delay. */
  readonly delayMs: number | null;
};

/**
 * Computes a new target assignment if one is due, and returns its records without emitting them. `group` is the state
 * before the current command, whereas `epoch` and `member` include that command's changes. `member` is the sender of
 * the heartbeat, or null if a timer triggered the call.
 */
export function updateTargets(
  d: Decision,
  group: StreamsGroupView,
  epoch: Omit<StreamsEpoch, 'metadataHash'>,
  configured: ConfiguredTopology,
  member: StreamsMember | null,
): TargetUpdate {
  const { groupId, assignmentEpoch } = group;
  const target = (member && group.targetByMember.get(member.memberId)) ?? NO_TASKS;
  const last = { assignmentEpoch, target, records: [], status: null, delayMs: null };
  const { initialDelay } = streamsSoftOf(d.soft, groupId);
  const delayMs = initialDelay.deadlineMs - d.nowMs;
  if (d.soft.timers.isScheduled(initialDelay) && delayMs > 0) {
    return { ...last, target: NO_TASKS, status: delayed('initial rebalance delay'), delayMs };
  }
  if (assignmentEpoch >= epoch.groupEpoch) return last;
  const { assignmentIntervalMs } = groupTimeouts(d, groupId, 'streams');
  // The assignment interval limits task movement, so only in strict mode does it delay the first assignment.
  const hasTargets = [...group.targetByMember.values()].some(({ active }) => active.size > 0);
  const mayWait = hasTargets || d.soft.config.isStrict;
  if (mayWait && isWithinAssignmentInterval(d, group, assignmentIntervalMs)) {
    const remainingMs = group.assignmentTimestampMs + assignmentIntervalMs - d.wallMs;
    return { ...last, status: delayed('assignment interval'), delayMs: remainingMs };
  }
  const members = new Map(group.memberById);
  if (member !== null) members.set(member.memberId, member);
  const targets = targetsOf(d, groupId, epoch, configured, members);
  const targetEpoch = { assignmentEpoch: epoch.groupEpoch, assignmentTimestampMs: d.wallMs };
  return {
    assignmentEpoch: epoch.groupEpoch,
    target: (member && targets.get(member.memberId)) ?? NO_TASKS,
    records: targetRecords('streams', group, targets, isSameAssignment, targetEpoch),
    status: null,
    delayMs: null,
  };
}

function delayed(by: string): TopologyStatus {
  return {
    statusCode: StreamsStatus.ASSIGNMENT_DELAYED,
    statusDetail: `Assignment delayed due to the configured ${by}.`,
  };
}

/** Runs the task assignor. No member gets tasks while the topology is not ready. */
function targetsOf(
  { soft }: Decision,
  groupId: string,
  { assignmentConfigs }: Omit<StreamsEpoch, 'metadataHash'>,
  { status, subtopologyById }: ConfiguredTopology,
  members: ReadonlyMap<string, StreamsMember>,
): ReadonlyMap<string, TaskAssignment> {
  if (status !== null || subtopologyById === null) {
    return new Map([...members.keys()].map((memberId) => [memberId, NO_TASKS]));
  }
  const memberById: Map<string, TaskAssignorMember> = new Map();
  for (const [memberId, { processId, assigned }] of members) {
    const { taskOffsets } = reportedOffsets(soft, groupId, memberId);
    memberById.set(memberId, { processId, tasks: tasksOf(assigned), taskOffsets });
  }
  const standbyReplicas = Number(assignmentConfigs.get(STANDBY_REPLICAS) ?? 0);
  return assignTasks({ memberById, subtopologyById, standbyReplicas });
}
