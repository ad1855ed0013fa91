/**
 * The entry point of the group coordinator for one partition of `__consumer_offsets`.
 *
 * Hard state (group-hard.ts) holds the last persisted generation of each classic group, the consumer groups, and
 * committed and pending offsets. Soft state (group-state.ts) holds the live classic groups, with their pending requests
 * and session timers. A command makes a durable change by emitting a record, and replies pushed after that record are
 * sent when it is committed. Only a classic leader's assignment needs further processing after the commit
 * (`committed`), because members must not act on an assignment that a failover could lose.
 */

import { unreachable } from '../../../base/assert.ts';
import { DeadlineHeap, newDeadline } from '../../../base/collections/deadline-heap.ts';
import type { Prng } from '../../../base/prng.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { classicGroupFromMetadata, newClassicGroup } from './classic/classic-group.ts';
import { join } from './classic/join.ts';
import {
  heartbeat,
  leave,
  onAssignmentPersisted,
  onAssignmentWriteFailed,
  sync,
} from './classic/membership.ts';
import {
  expireSession,
  onJoinTimer,
  onSyncTimer,
  prepareRebalance,
  rescheduleSession,
} from './classic/rebalance.ts';
import { type ClusterView, EMPTY_CLUSTER } from './cluster-view.ts';
import { describeConsumerGroups } from './consumer/consumer-describe.ts';
import { onConsumerTimer } from './consumer/consumer-fence.ts';
import { isDisplaced } from './consumer/consumer-hard.ts';
import { consumerHeartbeat } from './consumer/consumer-heartbeat.ts';
import { onRegexWriteFailed, resolveRegexes } from './consumer/consumer-regex.ts';
import { continuePurge, onTopicsDeleted, resumePurge, revertPurge } from './deleted-topics.ts';
import { onConnectionClosed } from './evict-on-disconnect.ts';
import { deleteGroups, describeGroups, listGroups } from './group-admin.ts';
import { cleanUp, skipCleanUp } from './group-cleanup.ts';
import type { GroupCommand, GroupRequest } from './group-command.ts';
import { evictMember, forceRebalance } from './group-events.ts';
import {
  type GroupHardView,
  type GroupRecord,
  isConsumerRecord,
  isShareRecord,
  isStreamsRecord,
} from './group-hard.ts';
import { findModernGroup, hasGroup } from './group-kinds.ts';
import type {
  Decision,
  GroupConfig,
  GroupContinuation,
  GroupOutbox,
  GroupSoft,
  GroupTimer,
  MemberTimer,
} from './group-state.ts';
import { MemberConnections } from './member-connections.ts';
import { groupTimeouts } from './modern/group-timeouts.ts';
import { scheduleMember } from './modern/member-timers.ts';
import { MemberState } from './modern/modern-hard.ts';
import { commitOffsets, deleteOffsets, fetchOffsets } from './offsets.ts';
import {
  holdRequest,
  noteClosedConnection,
  noteMemberRequest,
  noteReturningMember,
  onDisconnectTimer,
} from './quick-restart.ts';
import { decideShare } from './share/share-coordinator.ts';
import { onShareSession } from './share/share-heartbeat.ts';
import { activateShareStates, onShareTopicsDeleted } from './share/share-states.ts';
import { activateStreamsGroups, onStreamsInitialDelay } from './streams/streams-coordinator.ts';
import { describeStreamsGroup } from './streams/streams-describe.ts';
import { streamsHeartbeat } from './streams/streams-heartbeat.ts';
import { onStreamsTimer } from './streams/streams-membership.ts';
import { updateDescription } from './streams/topology-description.ts';
import { commitTxnOffsets } from './txn-offsets.ts';

export function newGroupSoft(
  config: GroupConfig,
  prng: Prng,
  cluster: ClusterView = EMPTY_CLUSTER,
): GroupSoft {
  return {
    config,
    cluster,
    metadataVersion: cluster.version,
    newTopicsVersion: cluster.version,
    prng,
    groupById: new Map(),
    modernSoftByGroup: new Map(),
    shareSoftByGroup: new Map(),
    streamsSoftByGroup: new Map(),
    timers: new DeadlineHeap(),
    expirationTimer: newDeadline({ kind: 'expiration' }),
    groupIdsToCleanUp: [],
    purge: {
      timer: newDeadline({ kind: 'purge' }),
      deletionsByTopic: new Map(),
      groupIds: [],
      mustRepeat: false,
      lastWrite: null,
    },
    lastTimer: null,
    groupIdsByConnection: new Map(),
    connections: new MemberConnections(),
    watchByGroup: new Map(),
    truncatedRegexes: [],
  };
}

export function decide(
  hard: GroupHardView,
  soft: GroupSoft,
  command: GroupCommand,
  nowMs: number,
  wallMs: number,
  out: GroupOutbox,
): void {
  const d: Decision = { hard, soft, nowMs, wallMs, out, works: new Map() };
  if ('ticket' in command) {
    noteMemberRequest(d, command);
    if (!holdRequest(d, command)) decideRequest(d, command);
  } else {
    decideEvent(d, command);
  }
}

function decideRequest(d: Decision, command: GroupRequest): void {
  switch (command.kind) {
    case 'join':
      join(d, command);
      return;
    case 'sync':
      sync(d, command);
      return;
    case 'heartbeat':
      heartbeat(d, command);
      return;
    case 'leave':
      leave(d, command);
      return;
    case 'offsetCommit':
      commitOffsets(d, command);
      return;
    case 'txnOffsetCommit':
      commitTxnOffsets(d, command);
      return;
    case 'offsetFetch':
      fetchOffsets(d, command);
      return;
    case 'offsetDelete':
      deleteOffsets(d, command);
      return;
    case 'describeGroups':
      describeGroups(d, command);
      return;
    case 'listGroups':
      listGroups(d, command);
      return;
    case 'deleteGroups':
      deleteGroups(d, command);
      return;
    case 'consumerHeartbeat':
      consumerHeartbeat(d, command);
      return;
    case 'consumerDescribe':
      describeConsumerGroups(d, command);
      return;
    case 'streamsHeartbeat':
      streamsHeartbeat(d, command);
      return;
    case 'streamsDescription':
      updateDescription(d, command);
      return;
    case 'streamsDescribe':
      describeStreamsGroup(d, command);
      return;
    default:
      decideShare(d, command);
  }
}

function decideEvent(d: Decision, command: Exclude<GroupCommand, GroupRequest>): void {
  const { soft, nowMs } = d;
  switch (command.kind) {
    case 'metadataChanged':
      soft.metadataVersion = soft.cluster.version;
      if (command.hasNewTopics) soft.newTopicsVersion = soft.cluster.version;
      return;
    case 'activated':
      activate(d);
      return;
    case 'clockSet':
      soft.timers.schedule(soft.expirationTimer, nowMs);
      return;
    case 'deadline':
      onDeadline(d);
      return;
    case 'topicsDeleted':
      onTopicsDeleted(d, command.topics, command.endOffset);
      onShareTopicsDeleted(
        d,
        command.topics.map(({ topicId }) => topicId),
      );
      return;
    case 'evict':
      evictMember(d, command.groupId, command.memberId);
      return;
    case 'rebalance':
      forceRebalance(d, command.groupId);
      return;
    case 'memberReturning':
      noteReturningMember(d, command.member);
      return;
    case 'connectionClosed':
      onConnectionClosed(d, command.connectionId);
      noteClosedConnection(d, command.connectionId, command.isByBroker, nowMs);
      return;
    default:
      unreachable(command);
  }
}

export function committed(
  hard: GroupHardView,
  soft: GroupSoft,
  continuation: GroupContinuation,
  nowMs: number,
  wallMs: number,
  out: GroupOutbox,
): void {
  onAssignmentPersisted({ hard, soft, nowMs, wallMs, out, works: new Map() }, continuation);
}

/**
 * Fails the pending SyncGroup requests and starts a rebalance. The host calls this instead of `committed` when the
 * record with a classic group's assignment could not be written.
 */
export function onWriteFailed(
  hard: GroupHardView,
  soft: GroupSoft,
  continuation: GroupContinuation,
  errorCode: ErrorCode,
  nowMs: number,
  wallMs: number,
  out: GroupOutbox,
): void {
  onAssignmentWriteFailed(
    { hard, soft, nowMs, wallMs, out, works: new Map() },
    continuation,
    errorCode,
  );
}

/**
 * Reverts the soft state to match the log after `records` could not be written. Returns true if the shard must be
 * reloaded instead, which is the case when a group was being converted between protocols, or when the log's last
 * record of a deleted classic group is outdated.
 */
export function revertSoftState(
  hard: GroupHardView,
  soft: GroupSoft,
  records: readonly GroupRecord[],
  nowMs: number,
): boolean {
  revertPurge(soft, records, nowMs);
  revertShares(soft, records);
  revertMembers(hard, soft, records, nowMs);
  const consumer = records.filter(isConsumerRecord);
  for (const record of consumer) {
    const { groupId } = record;
    const modern = soft.modernSoftByGroup.get(groupId);
    // The failed write may have contained a group epoch bump, so make the next heartbeat check the topic metadata
    // again.
    if (modern !== undefined) modern.metadataVersion = -1;
    // If the tombstone that removes a member was not written, restart its session timer so that the removal is retried.
    const isRemoval = record.kind === 'consumerMember' && record.value === null;
    if (isRemoval) retryTimer(hard, soft, record, 'consumerSession', TIMER_RETRY_MS, nowMs);
  }
  for (const record of records) {
    if (record.kind !== 'groupMetadata') continue;
    if (consumer.length > 0 || records.some(isStreamsRecord)) return true;
    const { groupId, value } = record;
    // Restore a classic group whose tombstone was not written. It was empty, so its last metadata record fully
    // describes it, unless the write of the empty generation failed too. The stored members then need session timers.
    if (value !== null || soft.groupById.has(groupId)) continue;
    const metadata = hard.metadataByGroup.get(groupId);
    if (metadata !== undefined && metadata.members.length > 0) return true;
    const group =
      metadata === undefined
        ? newClassicGroup(groupId, 0)
        : classicGroupFromMetadata(groupId, metadata);
    soft.groupById.set(groupId, group);
  }
  return false;
}

function revertShares(soft: GroupSoft, records: readonly GroupRecord[]): void {
  for (const record of records) {
    if (!isShareRecord(record)) continue;
    const modern = soft.modernSoftByGroup.get(record.groupId);
    if (modern !== undefined) modern.metadataVersion = -1;
    soft.shareSoftByGroup.delete(record.groupId);
  }
}

/** Reschedules the expiry of share and streams group members whose removal could not be written. */
function revertMembers(
  hard: GroupHardView,
  soft: GroupSoft,
  records: readonly GroupRecord[],
  nowMs: number,
): void {
  for (const record of records) {
    if (record.kind !== 'shareMember' && record.kind !== 'streamsMember') continue;
    const kind = record.kind === 'shareMember' ? 'shareSession' : 'streamsSession';
    if (record.value === null) retryTimer(hard, soft, record, kind, TIMER_RETRY_MS, nowMs);
  }
}

/** Returns the time at which the host must next send the `deadline` command. */
export function nextDeadlineMs(soft: GroupSoft): number {
  return soft.timers.nextDeadlineMs();
}

/**
 * Builds the soft state after the log is loaded. Every member gets a full session timeout, as timers are not persisted.
 */
function activate(d: Decision): void {
  const { soft, hard } = d;
  // Catch up with the cluster metadata: topics created while the log was loading caused no `metadataChanged` command.
  soft.metadataVersion = soft.cluster.version;
  soft.newTopicsVersion = soft.cluster.version;
  for (const [groupId, metadata] of hard.metadataByGroup) {
    soft.groupById.set(groupId, classicGroupFromMetadata(groupId, metadata));
  }
  // Create a simple group (an empty classic group without a protocol type) for offsets that have no group record.
  for (const groupId of hard.offsetsByGroup.keys()) createSimpleGroup(d, groupId);
  for (const pending of hard.pendingByProducer.values()) {
    for (const { groupId } of pending.values()) createSimpleGroup(d, groupId);
  }
  activateConsumerGroups(d);
  activateShareGroups(d);
  activateStreamsGroups(d);
  resumePurge(d);
  for (const group of [...soft.groupById.values()]) {
    for (const member of group.memberById.values()) rescheduleSession(d, member);
    // Rebalance a group that exceeds `group.max.size`, which may have been lowered since the group was persisted.
    if (group.memberById.size > soft.config.groupMaxSize) prepareRebalance(d, group);
  }
  soft.timers.schedule(soft.expirationTimer, d.nowMs + soft.config.offsetsRetentionCheckIntervalMs);
}

/** The timeout is above 0, so that a failed write and the reload after it do not repeat within one tick. */
const DISPLACED_SESSION_MS = 1;

/** Starts the timers of consumer group members. Everything else about these groups is in the log. */
function activateConsumerGroups(d: Decision): void {
  for (const [groupId, group] of d.hard.consumerGroupById) {
    const { sessionTimeoutMs } = groupTimeouts(d, groupId, 'consumer');
    for (const [memberId, member] of group.memberById) {
      const timeoutMs = member.classic?.sessionTimeoutMs ?? sessionTimeoutMs;
      // A member whose removal was in an offset gap would share its partitions with their next owner.
      const sessionMs = isDisplaced(group, member) ? DISPLACED_SESSION_MS : timeoutMs;
      scheduleMember(d, groupId, memberId, 'consumerSession', sessionMs);
      const isRevoking =
        member.state === MemberState.UNREVOKED_PARTITIONS && member.classic === null;
      if (!isRevoking) continue;
      // Fencing can convert the group, and if that write fails, the shard is reloaded. Without a minimum delay, a
      // rebalance timeout of 0 would repeat this without a pause.
      const delayMs = Math.max(member.rebalanceTimeoutMs, TIMER_BACKOFF_MS);
      scheduleMember(d, groupId, memberId, 'consumerRebalance', delayMs, member.memberEpoch);
    }
  }
}

function activateShareGroups(d: Decision): void {
  for (const [groupId, group] of d.hard.shareGroupById) {
    const { sessionTimeoutMs } = groupTimeouts(d, groupId, 'share');
    activateShareStates(d, group);
    for (const memberId of group.memberById.keys()) {
      scheduleMember(d, groupId, memberId, 'shareSession', sessionTimeoutMs);
    }
  }
}

function createSimpleGroup(d: Decision, groupId: string): void {
  if (!hasGroup(d, groupId)) d.soft.groupById.set(groupId, newClassicGroup(groupId, d.wallMs));
}

/**
 * Fires at most one expired timer. Each timer gets its own `deadline` command, so that a failed write discards only
 * that timer's records.
 */
function onDeadline(d: Decision): void {
  const due = d.soft.timers.takeDue(d.nowMs);
  if (due === undefined) return;
  d.soft.lastTimer = due;
  onTimer(d, due.event);
}

/** The delay before a timer fires again after its records could not be written. */
const TIMER_RETRY_MS = 30_000;
/**
 * The delay before a timer fires again after its write failed with COORDINATOR_NOT_AVAILABLE. It is short because the
 * ISR may recover soon (`CoordinatorRuntime`'s timer backoff).
 */
const TIMER_BACKOFF_MS = 500;

/**
 * Handles a failed write of the records that the last expired timer produced. It schedules a retry, except for the
 * timers of classic groups.
 */
export function onTimerWriteFailed(
  hard: GroupHardView,
  soft: GroupSoft,
  errorCode: ErrorCode,
  nowMs: number,
): void {
  const timer = soft.lastTimer?.event;
  switch (timer?.kind) {
    case 'expiration':
      skipCleanUp(soft, nowMs);
      return;
    case 'consumerRegex':
      onRegexWriteFailed(soft, timer.groupId, nowMs);
      return;
    case 'consumerSession':
    case 'consumerRebalance':
    case 'consumerJoin':
    case 'consumerSync':
    case 'shareSession':
    case 'streamsSession':
    case 'streamsRebalance': {
      const isShort = errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE;
      const delayMs = isShort ? TIMER_BACKOFF_MS : TIMER_RETRY_MS;
      retryTimer(hard, soft, timer, timer.kind, delayMs, nowMs);
      return;
    }
    default:
      // No retry: a classic group is soft state, so its member is already removed even though the write failed.
      return;
  }
}

function retryTimer(
  hard: GroupHardView,
  soft: GroupSoft,
  member: { readonly groupId: string; readonly memberId: string; readonly memberEpoch?: number },
  kind: MemberTimer,
  delayMs: number,
  nowMs: number,
): void {
  const { groupId, memberId, memberEpoch } = member;
  if (findModernGroup(hard, groupId)?.memberById.has(memberId) !== true) return;
  scheduleMember({ soft, nowMs }, groupId, memberId, kind, delayMs, memberEpoch);
}

function onTimer(d: Decision, timer: GroupTimer): void {
  switch (timer.kind) {
    case 'expiration':
      cleanUp(d);
      return;
    case 'disconnect':
      advanceQuickRestart(d, timer.groupId);
      return;
    case 'purge':
      continuePurge(d);
      return;
    case 'consumerRegex':
      resolveRegexes(d, timer.groupId);
      return;
    case 'shareSession':
      onShareSession(d, timer);
      return;
    case 'streamsSession':
    case 'streamsRebalance':
      onStreamsTimer(d, timer);
      return;
    case 'streamsInitialDelay':
      onStreamsInitialDelay(d, timer.groupId);
      return;
    case 'consumerSession':
    case 'consumerRebalance':
    case 'consumerJoin':
    case 'consumerSync':
      onConsumerTimer(d, timer);
      return;
    default:
      onClassicTimer(d, timer);
  }
}

function advanceQuickRestart(d: Decision, groupId: string): void {
  const released = onDisconnectTimer(d, groupId);
  if (released === undefined) return;
  const { request, closed } = released;
  noteMemberRequest(d, request);
  decideRequest(d, request);
  if (closed !== null) noteClosedConnection(d, closed.connectionId, closed.isByBroker, closed.atMs);
}

/** Returns false if the coordinator has no use for the `connectionClosed` command of this connection. */
export function followsConnection(soft: GroupSoft, connectionId: number): boolean {
  const { connections, groupIdsByConnection, watchByGroup } = soft;
  return (
    connections.has(connectionId) || groupIdsByConnection.has(connectionId) || watchByGroup.size > 0
  );
}

type ClassicTimer = Extract<GroupTimer, { readonly kind: 'session' | 'join' | 'sync' }>;

function onClassicTimer(d: Decision, timer: ClassicTimer): void {
  const group = d.soft.groupById.get(timer.groupId);
  if (group === undefined) return;
  switch (timer.kind) {
    case 'session':
      expireSession(d, group, timer.memberId);
      return;
    case 'join':
      onJoinTimer(d, group);
      return;
    case 'sync':
      onSyncTimer(d, group);
      return;
    default:
      unreachable(timer);
  }
}
