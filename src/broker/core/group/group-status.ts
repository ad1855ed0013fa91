/**
 * A protocol-independent status report of a group: its members, their heartbeats, the members that a rebalance is
 * waiting for, and its committed offsets. It is used for diagnostics (core/why) and to attribute a Fetch to a member.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { memberMetadata } from './classic/classic-group.ts';
import type { ConsumerGroupView } from './consumer/consumer-hard.ts';
import { readAssignment } from './consumer/consumer-protocol-codec.ts';
import { consumerGroupState, regexTopics } from './consumer/consumer-working-state.ts';
import type { GroupHardView } from './group-hard.ts';
import type {
  ClassicGroup,
  ClassicMember,
  GroupDeadline,
  GroupSoft,
  MemberTimer,
} from './group-state.ts';
import { groupTimeouts } from './modern/group-timeouts.ts';
import { MemberState, type ModernGroupType } from './modern/modern-hard.ts';
import { shareGroupState } from './share/share-describe.ts';
import type { ShareGroupView } from './share/share-hard.ts';
import { sourcesOf } from './streams/partition-counts.ts';
import { streamsGroupState } from './streams/streams-describe.ts';
import { type StreamsGroupView, StreamsMemberState } from './streams/streams-hard.ts';
import { readSubscribedTopics } from './subscription.ts';

export type TopicPartitions = { readonly topic: string; readonly partitions: readonly number[] };

export type MemberStatus = {
  readonly memberId: string;
  readonly clientId: string;
  /** The client's address in Kafka's format: `/127.0.0.1`. */
  readonly clientHost: string;
  /**
   * The time since the member's last heartbeat. Null while its session timer is not running because its request is
   * pending.
   */
  readonly silentMs: number | null;
  readonly sessionEndsInMs: number | null;
  /** True if the member's client has closed all its connections to the coordinator. */
  readonly hasDisconnected: boolean;
  /** The time since then. Present only if `hasDisconnected` is true. */
  readonly disconnectedMs?: number;
  /** The member's `group.instance.id`, or null for a dynamic member. */
  readonly instanceId: string | null;
  /** True if the rebalance cannot complete until this member responds or its session expires. */
  readonly isAwaited: boolean;
  /** The time until the rebalance continues without this member, or null if no such timer is running. */
  readonly awaitedEndsInMs: number | null;
  /** The topic names that the member subscribes to, including topics that do not exist. */
  readonly subscribedTopics: readonly string[];
  readonly assignment: readonly TopicPartitions[];
};

export type MemberSession = Pick<
  MemberStatus,
  'silentMs' | 'sessionEndsInMs' | 'hasDisconnected' | 'disconnectedMs'
>;

export type GroupStatus = {
  readonly groupId: string;
  /** The group's protocol. `offsets` means that no member has joined and the group only has committed offsets. */
  readonly protocol: 'classic' | 'consumer' | 'share' | 'streams' | 'offsets';
  /** The group's state, as ListGroups reports it. */
  readonly state: string;
  /** The time that the group has been in its current state, or null if its protocol does not record that. */
  readonly stateMs: number | null;
  /** The time left of the initial rebalance delay, or null if the group is not in that delay. */
  readonly gatheringEndsInMs: number | null;
  /** Pending members: they have received a member id, and the rebalance waits for them to rejoin with it. */
  readonly expected: readonly { readonly memberId: string; readonly endsInMs: number | null }[];
  /** Kafka's status message for why a streams group is not ready, or null. */
  readonly problem: string | null;
  readonly members: readonly MemberStatus[];
  /** The coordinator's `odradek.group.quick.restart`. */
  readonly hasQuickRestart: boolean;
  readonly offsets: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly offset: number;
  }[];
};

/** The coordinator state and the current time that a group's status is computed from. */
export type GroupLookupContext = {
  readonly hard: GroupHardView;
  readonly soft: GroupSoft;
  readonly nowMs: number;
  readonly wallMs: number;
};

/** Returns the ids of all groups of every type, including those that only have committed offsets. */
export function groupIdsOf({ hard, soft }: Pick<GroupLookupContext, 'hard' | 'soft'>): Set<string> {
  return new Set([
    ...soft.groupById.keys(),
    ...hard.consumerGroupById.keys(),
    ...hard.shareGroupById.keys(),
    ...hard.streamsGroupById.keys(),
    ...hard.offsetsByGroup.keys(),
  ]);
}

/** Returns the status of a group, or undefined if it does not exist. */
export function groupStatus(context: GroupLookupContext, groupId: string): GroupStatus | undefined {
  const { hard, soft } = context;
  const offsets = offsetsOf(hard, groupId);
  const common = { offsets, hasQuickRestart: soft.config.quickRestart };
  const classic = soft.groupById.get(groupId);
  if (classic !== undefined) return { ...classicStatus(context, classic), ...common };
  const consumer = hard.consumerGroupById.get(groupId);
  if (consumer !== undefined) return { ...consumerStatus(context, consumer), ...common };
  const share = hard.shareGroupById.get(groupId);
  if (share !== undefined) return { ...shareStatus(context, share), ...common };
  const streams = hard.streamsGroupById.get(groupId);
  if (streams !== undefined) return { ...streamsStatus(context, streams), ...common };
  if (offsets.length === 0) return undefined;
  return { ...ofMembers(groupId, 'offsets', 'Empty', []), ...common };
}

/** Returns the session of one member of a group whose members send Fetch, or undefined if it has left. */
export function memberSession(
  context: GroupLookupContext,
  groupId: string,
  memberId: string,
): MemberSession | undefined {
  const { hard, soft } = context;
  const classic = soft.groupById.get(groupId)?.memberById.get(memberId);
  if (classic !== undefined) return classicSession(context, groupId, classic);
  const consumer = hard.consumerGroupById.get(groupId)?.memberById.get(memberId);
  if (consumer !== undefined)
    return memberOf(context, groupId, consumer, 'consumer', consumer.classic?.sessionTimeoutMs);
  const streams = hard.streamsGroupById.get(groupId)?.memberById.get(memberId);
  return streams && memberOf(context, groupId, streams, 'streams');
}

type ProtocolStatus = Omit<GroupStatus, 'offsets' | 'hasQuickRestart'>;

function ofMembers(
  groupId: string,
  protocol: GroupStatus['protocol'],
  state: string,
  members: readonly MemberStatus[],
): ProtocolStatus {
  const unknown = { stateMs: null, gatheringEndsInMs: null, expected: [], problem: null };
  return { groupId, protocol, state, ...unknown, members };
}

/** Lists the offsets topic by topic. `forEach` creates no temporary arrays, which matters with 10,000 topics. */
function offsetsOf(hard: GroupHardView, groupId: string): GroupStatus['offsets'] {
  const offsets: GroupStatus['offsets'][number][] = [];
  hard.offsetsByGroup.get(groupId)?.forEach((byPartition, topic) => {
    byPartition.forEach(({ offset }, partition) => {
      offsets.push({ topic, partition, offset });
    });
  });
  return offsets;
}

function timeLeft(
  { soft, nowMs }: GroupLookupContext,
  timer: GroupDeadline | undefined,
): number | null {
  if (timer === undefined || !soft.timers.isScheduled(timer)) return null;
  return Math.max(0, timer.deadlineMs - nowMs);
}

function classicStatus(context: GroupLookupContext, group: ClassicGroup): ProtocolStatus {
  const { state, currentStateTimestampMs, protocolName } = group;
  const isJoining = state === 'PreparingRebalance';
  const endsInMs = timeLeft(context, isJoining ? group.joinTimer : group.syncTimer);
  const isGathering = isJoining && group.isInitialJoin;
  const members = [...group.memberById.values()].map((member): MemberStatus => {
    const { memberId, clientId, clientHost, groupInstanceId } = member;
    const subscription = memberMetadata(member, protocolName ?? member.protocols[0]?.name ?? null);
    const awaited = !isGathering && isAwaited(group, member);
    return {
      memberId,
      clientId,
      clientHost,
      instanceId: groupInstanceId,
      ...classicSession(context, group.groupId, member),
      isAwaited: awaited,
      awaitedEndsInMs: awaited ? endsInMs : null,
      subscribedTopics: readSubscribedTopics(subscription) ?? [],
      assignment: readAssignment(member.assignment)?.assignedPartitions ?? [],
    };
  });
  return {
    ...ofMembers(group.groupId, 'classic', state, members),
    stateMs:
      currentStateTimestampMs < 0 ? null : Math.max(0, context.wallMs - currentStateTimestampMs),
    gatheringEndsInMs: isGathering ? endsInMs : null,
    expected: isJoining
      ? [...group.pendingMemberById].map(([memberId, { session }]) => {
          return { memberId, endsInMs: timeLeft(context, session) };
        })
      : [],
  };
}

function classicSession(
  context: GroupLookupContext,
  groupId: string,
  member: ClassicMember,
): MemberSession {
  const { memberId, sessionTimeoutMs } = member;
  const isWaiting = member.awaitedJoin !== null || member.awaitedSyncTicket !== null;
  const sessionEndsInMs = isWaiting ? null : timeLeft(context, member.session);
  return {
    ...connectionOf(context, groupId, memberId),
    sessionEndsInMs,
    silentMs: sessionEndsInMs === null ? null : Math.max(0, sessionTimeoutMs - sessionEndsInMs),
  };
}

/** Returns true if the rebalance is waiting for this member's JoinGroup or, if it is the leader, for its SyncGroup. */
function isAwaited(group: ClassicGroup, member: ClassicMember): boolean {
  if (group.state === 'PreparingRebalance') return member.awaitedJoin === null;
  const isLeader = member.memberId === group.leaderId;
  return group.state === 'CompletingRebalance' && isLeader && member.awaitedSyncTicket === null;
}

function consumerStatus(context: GroupLookupContext, group: ConsumerGroupView): ProtocolStatus {
  const { groupId } = group;
  const members = [...group.memberById.values()].map((member): MemberStatus => {
    const own = member.classic?.sessionTimeoutMs;
    const partitions = new Map(
      [...member.assigned].map(([id, epochs]) => [id, [...epochs.keys()]]),
    );
    const isRevoking = member.state === MemberState.UNREVOKED_PARTITIONS;
    return {
      ...memberOf(context, groupId, member, 'consumer', own),
      ...awaitedFor(context, groupId, member, isRevoking, 'consumerRebalance'),
      instanceId: member.instanceId,
      subscribedTopics: [...member.subscribedTopicNames, ...regexTopics(group, member)],
      assignment: withNames(context, partitions),
    };
  });
  return ofMembers(groupId, 'consumer', consumerGroupState(group), members);
}

function awaitedFor(
  context: GroupLookupContext,
  groupId: string,
  { memberId }: MemberIdentity,
  isAwaited: boolean,
  timer: 'consumerRebalance' | 'streamsRebalance',
): Pick<MemberStatus, 'isAwaited' | 'awaitedEndsInMs'> {
  const awaitedEndsInMs = isAwaited
    ? timeLeft(context, timerOf(context, groupId, memberId, timer))
    : null;
  return { isAwaited, awaitedEndsInMs };
}

function shareStatus(context: GroupLookupContext, group: ShareGroupView): ProtocolStatus {
  const members = [...group.memberById.values()].map((member) => ({
    ...memberOf(context, group.groupId, member, 'share'),
    instanceId: null,
    isAwaited: false,
    awaitedEndsInMs: null,
    subscribedTopics: member.subscribedTopicNames,
    assignment: withNames(context, member.assigned),
  }));
  return ofMembers(group.groupId, 'share', shareGroupState(group), members);
}

/**
 * Returns the status of a streams group. Each member is reported as subscribed to all source topics of the topology,
 * and as assigned the partitions of its active tasks.
 */
function streamsStatus(context: GroupLookupContext, group: StreamsGroupView): ProtocolStatus {
  const { groupId } = group;
  const sources = new Map(
    (group.topology?.subtopologies ?? []).map((it) => [it.subtopologyId, sourcesOf(it)]),
  );
  const subscribedTopics = [...new Set([...sources.values()].flat())];
  const members = [...group.memberById.values()].map((member): MemberStatus => {
    const assignment = [...member.assigned.active].flatMap(([subtopologyId, tasks]) =>
      (sources.get(subtopologyId) ?? []).map((topic) => {
        const partitionCount = context.soft.cluster.findTopicByName(topic)?.partitionCount ?? 0;
        return { topic, partitions: [...tasks.keys()].filter((it) => it < partitionCount) };
      }),
    );
    const isRevoking = member.state === StreamsMemberState.UNREVOKED_TASKS;
    return {
      ...memberOf(context, groupId, member, 'streams'),
      ...awaitedFor(context, groupId, member, isRevoking, 'streamsRebalance'),
      instanceId: member.instanceId,
      subscribedTopics,
      assignment,
    };
  });
  const soft = context.soft.streamsSoftByGroup.get(groupId);
  return {
    ...ofMembers(groupId, 'streams', streamsGroupState(group), members),
    gatheringEndsInMs: timeLeft(context, soft?.initialDelay),
    problem: soft?.resolvedTopology?.configured.status?.statusDetail ?? null,
  };
}

type MemberIdentity = Pick<MemberStatus, 'memberId' | 'clientId' | 'clientHost'>;

/**
 * Returns a member's identity and session status. `ownTimeoutMs` is given for a member with its own session timeout.
 */
function memberOf(
  context: GroupLookupContext,
  groupId: string,
  { memberId, clientId, clientHost }: MemberIdentity,
  kind: ModernGroupType,
  ownTimeoutMs: number = groupTimeouts(context, groupId, kind).sessionTimeoutMs,
): MemberIdentity & MemberSession {
  const sessionEndsInMs = timeLeft(context, timerOf(context, groupId, memberId, `${kind}Session`));
  const silentMs = sessionEndsInMs === null ? null : Math.max(0, ownTimeoutMs - sessionEndsInMs);
  const connection = connectionOf(context, groupId, memberId);
  return { memberId, clientId, clientHost, silentMs, sessionEndsInMs, ...connection };
}

function connectionOf(
  { soft, nowMs }: GroupLookupContext,
  groupId: string,
  memberId: string,
): Pick<MemberStatus, 'hasDisconnected' | 'disconnectedMs'> {
  const atMs = soft.connections.disconnectedOf(groupId).get(memberId);
  return atMs === undefined
    ? { hasDisconnected: false }
    : { hasDisconnected: true, disconnectedMs: nowMs - atMs };
}

function timerOf(
  { soft }: GroupLookupContext,
  groupId: string,
  memberId: string,
  kind: MemberTimer,
): GroupDeadline | undefined {
  return soft.modernSoftByGroup.get(groupId)?.byMember.get(memberId)?.get(kind);
}

/** Replaces topic ids with names. Deleted topics are omitted. */
function withNames(
  { soft }: GroupLookupContext,
  partitionsById: ReadonlyMap<Uuid, readonly number[]>,
): TopicPartitions[] {
  return [...partitionsById].flatMap(([topicId, partitions]) => {
    const topic = soft.cluster.findTopicById(topicId)?.name;
    return topic === undefined ? [] : [{ topic, partitions }];
  });
}
