/**
 * Handles StreamsGroupHeartbeat (KIP-1071; GroupMetadataManager.streamsGroupHeartbeat). With this one request a Kafka
 * Streams client joins, reports its topology, receives its tasks, and leaves. Only this protocol returns statuses
 * and endpoints, and creates internal topics. It needs no working state, because it emits all records at the end.
 */

import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { StreamsGroupHeartbeatResponse } from '../../../../protocol/generated/streams-group-heartbeat.ts';
import { StreamsStatus } from '../../../../protocol/streams-status.ts';
import { dropClassicGroup } from '../consumer/consumer-migration.ts';
import type { Decision } from '../group-state.ts';
import {
  groupTimeouts,
  SHORT_HEARTBEAT_INTERVAL_MS,
  shortenedIntervalMs,
} from '../modern/group-timeouts.ts';
import { scheduleMember, updateRebalanceTimeout } from '../modern/member-timers.ts';
import { findStaticMember, JOIN_GROUP_EPOCH, LEAVE_GROUP_EPOCH } from '../modern/modern-hard.ts';
import {
  groupNotFound,
  invalidRequest,
  isRefusal,
  type Refusal,
  refusal,
} from '../modern/refusal.ts';
import type { StreamsHeartbeatCommand, StreamsHeartbeatReply } from './streams-command.ts';
import { endpointPartitions } from './streams-endpoints.ts';
import {
  nextGroupEpoch,
  rackAwareTags,
  resolveCachedTopology,
  updateTargets,
} from './streams-epochs.ts';
import {
  newStreamsGroup,
  newStreamsMember,
  type StreamsGroupView,
  type StreamsMember,
  StreamsMemberState,
} from './streams-hard.ts';
import {
  fenceStreamsMember,
  findIdentityError,
  findMembershipError,
  isSameEndpoint,
  isSameForAssignor,
  isSameMetadata,
  metadataFrom,
  ownedTasks,
} from './streams-membership.ts';
import {
  isSameCurrentTasks,
  isSameHeld,
  needsAssignmentResend,
  reconcileTasks,
  taskIdsOf,
} from './streams-reconcile.ts';
import { encodeStreamsValue, wireTasks } from './streams-record-codec.ts';
import { forgetStreamsMember, noteOffsets, streamsSoftOf } from './streams-soft.ts';
import { type GroupChange, leaveTemporarily, replaceStaticMember } from './streams-static.ts';
import { findInvalidHeartbeat, findInvalidTask } from './streams-validation.ts';
import type { ConfiguredTopology, Topology, TopologyStatus } from './topology.ts';
import { askForDescription } from './topology-description.ts';

/**
 * The minimum heartbeat interval while topics of the topology are missing. Kafka Streams waits only two heartbeat
 * intervals for missing topics, so a short configured interval would make the application fail too early.
 */
const MISSING_TOPICS_INTERVAL_MS = 5000;

export function streamsHeartbeat(d: Decision, command: StreamsHeartbeatCommand): void {
  const outcome =
    findInvalidHeartbeat(command) ??
    (command.memberEpoch < JOIN_GROUP_EPOCH ? leave(d, command) : joinOrHeartbeat(d, command));
  const response = isRefusal(outcome)
    ? streamsHeartbeatError(outcome.errorCode, outcome.message)
    : outcome;
  d.out.replies.push({ ticket: command.ticket, response });
}

export function streamsHeartbeatError(
  errorCode: ErrorCode,
  errorMessage: string | null,
): StreamsHeartbeatReply {
  const response: StreamsGroupHeartbeatResponse = {
    throttleTimeMs: 0,
    errorCode,
    errorMessage,
    memberId: '',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    acceptableRecoveryLagLegacy: 0,
    acceptableRecoveryLag: -1,
    topologyDescriptionRequired: false,
    taskOffsetIntervalMs: 0,
    status: [],
    activeTasks: null,
    standbyTasks: null,
    warmupTasks: null,
    endpointInformationEpoch: 0,
    partitionsByUserEndpoint: null,
  };
  return { response, topicsToCreate: [], missingTopicsIntervalMs: 0 };
}

function leave(d: Decision, command: StreamsHeartbeatCommand): StreamsHeartbeatReply | Refusal {
  const { groupId, memberId, memberEpoch, shutdownApplication } = command;
  const group = d.hard.streamsGroupById.get(groupId);
  if (group === undefined) return groupNotFound(d, 'streams', groupId);
  if (shutdownApplication) streamsSoftOf(d.soft, groupId).shutdownMemberId ??= memberId;
  const refused = findIdentityError(group, command);
  if (refused !== null) return refused;
  if (memberEpoch === LEAVE_GROUP_EPOCH) fenceStreamsMember(d, group, memberId);
  else leaveTemporarily(d, group, group.memberById.get(memberId)!);
  const reply = streamsHeartbeatError(ErrorCode.NONE, null);
  return { ...reply, response: { ...reply.response, memberId, memberEpoch } };
}

/** Handles a heartbeat that joins or stays in the group. Records are emitted only after all validation has passed. */
function joinOrHeartbeat(
  d: Decision,
  command: StreamsHeartbeatCommand,
): StreamsHeartbeatReply | Refusal {
  const { groupId, memberId, instanceId } = command;
  const refused = findMembershipError(d, command);
  if (refused !== null) return refused;
  const stored = d.hard.streamsGroupById.get(groupId) ?? newStreamsGroup(groupId);
  const topology = topologyOf(stored, command.topology);
  if (isRefusal(topology)) return topology;
  const resolvedTopology = resolveCachedTopology(d, stored, topology);
  const { configured } = resolvedTopology;
  const invalidTask = configured.status === null ? findInvalidTask(command, configured) : null;
  if (invalidTask !== null) return invalidTask;

  const isJoining = command.memberEpoch === JOIN_GROUP_EPOCH;
  const replaced = isJoining ? findStaticMember(stored, instanceId) : undefined;
  const { group, records }: GroupChange =
    replaced === undefined
      ? { group: stored, records: [] }
      : replaceStaticMember(stored, replaced, memberId);
  if (replaced !== undefined) forgetStreamsMember(d, groupId, replaced.memberId);
  noteOffsets(d.soft, command);
  const before = group.memberById.get(memberId) ?? newStreamsMember(memberId);
  const metadata = metadataFrom(before, command);
  const hasChanged = !isSameMetadata(before, metadata);
  if (hasChanged || replaced !== undefined)
    records.push({ kind: 'streamsMember', groupId, memberId, value: metadata });
  if (group.topology === null) records.push({ kind: 'streamsTopology', groupId, value: topology });
  // A static member that restarts on another host or port causes no rebalance.
  const needsAssignment = instanceId === null ? hasChanged : !isSameForAssignor(before, metadata);
  const epoch = nextGroupEpoch(d, group, resolvedTopology, needsAssignment);
  const isBumped = epoch.groupEpoch > group.groupEpoch;
  if (isBumped) records.push({ kind: 'streamsGroup', groupId, value: epoch });

  if (group.memberById.size === 0) startInitialDelay(d, groupId);
  const updated = { ...before, ...metadata };
  const update = updateTargets(d, group, epoch, configured, updated);
  for (const record of update.records) records.push(record);
  const current = reconcileTasks({
    member: updated,
    assignmentEpoch: update.assignmentEpoch,
    target: update.target,
    owned: ownedTasks(command),
    isJoining,
    holders: group.holders,
  });
  if (current === null) return unknownState();
  const member = { ...updated, ...current };
  if (!isSameCurrentTasks(member, before) || replaced !== undefined) {
    const { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation } = member;
    const value = { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation };
    records.push({ kind: 'streamsCurrent', groupId, memberId, value });
    const isRevoking = state === StreamsMemberState.UNREVOKED_TASKS;
    updateRebalanceTimeout(d, groupId, member, 'streamsRebalance', isRevoking);
  }
  const classic = d.soft.groupById.get(groupId);
  // An empty classic group is replaced by the streams group.
  if (classic !== undefined) dropClassicGroup(d, classic);
  for (const record of records) d.out.records.push(record);

  const { sessionTimeoutMs } = groupTimeouts(d, groupId, 'streams');
  scheduleMember(d, groupId, memberId, 'streamsSession', sessionTimeoutMs);
  const statuses = [staleStatus(group, member), update.status, configured.status];
  const response = respond(d, command, group, before, member, statuses);
  return withInterval(d, response, member, configured, update.delayMs, groupId);
}

/** Completes the response with the heartbeat interval, which depends on what the member is waiting for. */
function withInterval(
  d: Decision,
  response: StreamsGroupHeartbeatResponse,
  member: StreamsMember,
  configured: ConfiguredTopology,
  delayMs: number | null,
  groupId: string,
): StreamsHeartbeatReply {
  const { heartbeatIntervalMs } = groupTimeouts(d, groupId, 'streams');
  const intervalMsMax = isWaiting(member, configured) ? SHORT_HEARTBEAT_INTERVAL_MS : Infinity;
  const { isStrict, hasShortHeartbeats = !isStrict } = d.soft.config;
  const intervalMsMin = hasShortHeartbeats ? MISSING_TOPICS_INTERVAL_MS : 0;
  const missingTopicsIntervalMs = Math.max(heartbeatIntervalMs, intervalMsMin);
  return {
    response: {
      ...response,
      heartbeatIntervalMs:
        configured.status?.statusCode === StreamsStatus.MISSING_SOURCE_TOPICS
          ? missingTopicsIntervalMs
          : shortenedIntervalMs(d, heartbeatIntervalMs, delayMs ?? intervalMsMax),
    },
    topicsToCreate: configured.internalTopicsToCreate,
    missingTopicsIntervalMs,
  };
}

/** Returns true if the member is waiting for other members to revoke tasks, or for internal topics to be created. */
function isWaiting({ state }: StreamsMember, { status }: ConfiguredTopology): boolean {
  const isForTopics = status?.statusCode === StreamsStatus.MISSING_INTERNAL_TOPICS;
  return isForTopics || state === StreamsMemberState.UNRELEASED_TASKS;
}

/**
 * Returns the group's topology, or the one in the request (`requested`) if the group has none. Returns an error if
 * neither exists, or if the request tries to update the topology, which is not supported yet.
 */
function topologyOf(group: StreamsGroupView, requested: Topology | null): Topology | Refusal {
  const { topology } = group;
  if (topology === null) {
    return requested ?? refusal(ErrorCode.UNKNOWN_SERVER_ERROR, 'The group has no topology.');
  }
  if (requested === null || requested.epoch < topology.epoch) return topology;
  if (isSameTopology(requested, topology)) return topology;
  return invalidRequest('Topology updates are not supported yet.');
}

/** Compares two topologies, ignoring the order of their subtopologies. */
function isSameTopology(a: Topology, b: Topology): boolean {
  const bytes = ({ epoch, subtopologies }: Topology): Buffer | null => {
    const byId = [...subtopologies].sort((x, y) => (x.subtopologyId < y.subtopologyId ? -1 : 1));
    const value = { epoch, subtopologies: byId };
    return encodeStreamsValue({ kind: 'streamsTopology', groupId: '', value });
  };
  return bytes(a)!.equals(bytes(b)!);
}

function unknownState(): Refusal {
  const message =
    'The streams group member is in a unknown state. The member must abandon all its tasks and rejoin.';
  return refusal(ErrorCode.FENCED_MEMBER_EPOCH, message);
}

function startInitialDelay(d: Decision, groupId: string): void {
  const { cluster, config, timers } = d.soft;
  const delayMs =
    cluster.findGroupConfig(groupId, 'streams.initial.rebalance.delay.ms') ??
    config.streams.initialRebalanceDelayMs;
  const { initialDelay } = streamsSoftOf(d.soft, groupId);
  if (delayMs === 0 || timers.isScheduled(initialDelay)) return;
  timers.schedule(initialDelay, d.nowMs + delayMs);
}

function staleStatus(
  { topology }: StreamsGroupView,
  { topologyEpoch }: StreamsMember,
): TopologyStatus | null {
  if (topology === null || topologyEpoch >= topology.epoch) return null;
  const subject = `The member's topology epoch ${topologyEpoch}`;
  return {
    statusCode: StreamsStatus.STALE_TOPOLOGY,
    statusDetail: `${subject} is behind the group's topology epoch ${topology.epoch}.`,
  };
}

function missingTagsStatus(
  required: readonly string[],
  { clientTags }: StreamsMember,
): TopologyStatus | null {
  const missing = required.filter((tag) => !clientTags.some(({ key }) => key === tag));
  if (missing.length === 0) return null;
  return {
    statusCode: StreamsStatus.MISSING_CLIENT_TAGS,
    statusDetail:
      `Missing required client tags for rack-aware standby assignment: [${missing.join(', ')}]. ` +
      "Configure them via 'client.tag.<tagKey>' in your Streams config.",
  };
}

function shutdownStatus(memberId: string | null): TopologyStatus | null {
  if (memberId === null) return null;
  const reason = 'encountered a fatal error and requested a shutdown for the entire application.';
  return {
    statusCode: StreamsStatus.SHUTDOWN_APPLICATION,
    statusDetail: `Streams group member ${memberId} ${reason}`,
  };
}

/**
 * Builds the heartbeat response. It lists the member's tasks only if the member is joining, its tasks changed, or it
 * missed the response that assigned them.
 */
function respond(
  d: Decision,
  command: StreamsHeartbeatCommand,
  group: StreamsGroupView,
  before: StreamsMember,
  member: StreamsMember,
  statuses: readonly (TopologyStatus | null)[],
): StreamsGroupHeartbeatResponse {
  const { groupId, memberId } = command;
  const streams = streamsSoftOf(d.soft, groupId);
  if (command.shutdownApplication) streams.shutdownMemberId ??= memberId;
  const { assigned } = member;
  const hasNewTasks = !isSameHeld(before.assigned, assigned);
  const includesAssignment =
    command.memberEpoch === JOIN_GROUP_EPOCH ||
    hasNewTasks ||
    needsAssignmentResend(member, ownedTasks(command));
  const isNew = group.topology === null;
  const hasMoved = !isSameEndpoint(before, member) || (hasNewTasks && member.userEndpoint !== null);
  if (hasMoved && !isNew) streams.endpointEpoch++;
  const { endpointEpoch } = streams;
  const isV1 = command.apiVersion >= 1;
  const tagsStatus = isV1 ? missingTagsStatus(rackAwareTags(d, groupId), member) : null;
  const all = [...statuses, shutdownStatus(streams.shutdownMemberId), tagsStatus];
  const { cluster, config } = d.soft;
  return {
    ...streamsHeartbeatError(ErrorCode.NONE, null).response,
    memberId,
    memberEpoch: member.memberEpoch,
    taskOffsetIntervalMs:
      cluster.findGroupConfig(groupId, 'streams.task.offset.interval.ms') ??
      config.streams.taskOffsetIntervalMs,
    acceptableRecoveryLag:
      cluster.findGroupConfig(groupId, 'streams.acceptable.recovery.lag') ??
      config.streams.acceptableRecoveryLag,
    topologyDescriptionRequired:
      isV1 && staleStatus(group, member) === null && askForDescription(d, groupId),
    status: all.filter((status) => status !== null),
    activeTasks: includesAssignment ? wireTasks(taskIdsOf(assigned.active)) : null,
    standbyTasks: includesAssignment ? wireTasks(assigned.standby) : null,
    warmupTasks: includesAssignment ? wireTasks(assigned.warmup) : null,
    endpointInformationEpoch: endpointEpoch,
    partitionsByUserEndpoint:
      endpointEpoch === command.endpointInformationEpoch && !(isNew && hasMoved)
        ? null
        : endpointPartitions(d, group, member),
  };
}
