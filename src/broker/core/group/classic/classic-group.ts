/**
 * Operations on a single classic group: membership, protocol selection and state transitions.
 *
 * Invariants: `awaitedJoinCount` is the number of members with a pending JoinGroup; `memberCountByProtocol` holds the
 * number of members that support each protocol; the leader is a member of the group.
 */

import { assert } from '../../../../base/assert.ts';
import { newDeadline } from '../../../../base/collections/deadline-heap.ts';
import { inHashOrder } from '../../../../base/text/java-hash.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { GroupProtocol } from '../group-command.ts';
import type { GroupMetadata } from '../group-hard.ts';
import type {
  AwaitedJoin,
  ClassicGroup,
  ClassicGroupState,
  ClassicMember,
} from '../group-state.ts';
import type { MemberConnections } from '../member-connections.ts';
import { readSubscribedTopics } from '../subscription.ts';

export const CONSUMER_PROTOCOL_TYPE = 'consumer';

const previousStates: { readonly [State in ClassicGroupState]: readonly ClassicGroupState[] } = {
  Empty: ['PreparingRebalance'],
  PreparingRebalance: ['Stable', 'CompletingRebalance', 'Empty'],
  CompletingRebalance: ['PreparingRebalance'],
  Stable: ['CompletingRebalance'],
  Dead: ['Empty', 'PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead'],
};

export function newClassicGroup(groupId: string, currentStateTimestampMs: number): ClassicGroup {
  return {
    groupId,
    state: 'Empty',
    previousState: 'Dead',
    generationId: 0,
    protocolType: null,
    protocolName: null,
    leaderId: null,
    isLeaderProvisional: false,
    currentStateTimestampMs,
    memberById: new Map(),
    memberIdByInstance: new Map(),
    pendingMemberById: new Map(),
    pendingSyncMemberIds: new Set(),
    memberCountByProtocol: new Map(),
    awaitedJoinCount: 0,
    subscribedTopics: null,
    newMemberAdded: false,
    initialDelayMs: 0,
    initialRemainingMs: 0,
    isInitialJoin: false,
    joinTimer: newDeadline({ kind: 'join', groupId }),
    syncTimer: newDeadline({ kind: 'sync', groupId }),
  };
}

/** Builds a group from its GroupMetadata record. The group is Stable if it has members, and Empty otherwise. */
export function classicGroupFromMetadata(groupId: string, metadata: GroupMetadata): ClassicGroup {
  const group = newClassicGroup(groupId, metadata.currentStateTimestampMs);
  group.generationId = metadata.generationId;
  group.protocolType = metadata.protocolType;
  group.protocolName = metadata.protocolName;
  group.leaderId = metadata.leaderId;
  group.state = metadata.members.length === 0 ? 'Empty' : 'Stable';
  for (const member of metadata.members) {
    const { memberId, groupInstanceId } = member;
    // Skip a member that the record lists twice, although a correct coordinator never writes such a record.
    if (group.memberById.has(memberId)) continue;
    if (groupInstanceId !== null && group.memberIdByInstance.has(groupInstanceId)) continue;
    const protocols = [{ name: metadata.protocolName ?? '', metadata: member.subscription }];
    const loaded = newMember(groupId, memberId, groupInstanceId, {
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      sessionTimeoutMs: member.sessionTimeoutMs,
      protocols,
      connectionId: -1,
    });
    loaded.assignment = member.assignment;
    addMember(group, loaded);
  }
  // A correct coordinator never writes a leader that is not a member. If the record has one, it is replaced.
  if (group.leaderId === null || !group.memberById.has(group.leaderId)) replaceLeader(group);
  group.subscribedTopics = computeSubscribedTopics(group);
  return group;
}

export type MemberDetails = {
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  readonly protocols: readonly GroupProtocol[];
  readonly connectionId: number;
};

export function newMember(
  groupId: string,
  memberId: string,
  groupInstanceId: string | null,
  details: MemberDetails,
): ClassicMember {
  return {
    memberId,
    groupInstanceId,
    clientId: details.clientId,
    clientHost: details.clientHost,
    rebalanceTimeoutMs: details.rebalanceTimeoutMs,
    sessionTimeoutMs: details.sessionTimeoutMs,
    protocols: details.protocols,
    assignment: Buffer.alloc(0),
    awaitedJoin: null,
    awaitedSyncTicket: null,
    isNew: false,
    connectionId: details.connectionId,
    session: newDeadline({ kind: 'session', groupId, memberId }),
  };
}

export function addMember(group: ClassicGroup, member: ClassicMember): void {
  const { memberId, groupInstanceId } = member;
  assert(!group.memberById.has(memberId));
  if (groupInstanceId !== null) group.memberIdByInstance.set(groupInstanceId, memberId);
  group.leaderId ??= memberId;
  group.memberById.set(memberId, member);
  countProtocols(group, member.protocols, 1);
  if (member.awaitedJoin !== null) group.awaitedJoinCount++;
  group.pendingMemberById.delete(memberId);
}

/**
 * Removes a member. The caller must complete the member's pending requests first, and must cancel its session timer.
 */
export function removeMember(group: ClassicGroup, member: ClassicMember): void {
  const { memberId, groupInstanceId } = member;
  assert(group.memberById.get(memberId) === member);
  assert(member.awaitedJoin === null && member.awaitedSyncTicket === null);
  group.memberById.delete(memberId);
  countProtocols(group, member.protocols, -1);
  if (groupInstanceId !== null) group.memberIdByInstance.delete(groupInstanceId);
  if (group.leaderId === memberId) replaceLeader(group);
  group.pendingSyncMemberIds.delete(memberId);
}

export function setAwaitedJoin(
  group: ClassicGroup,
  member: ClassicMember,
  awaitedJoin: AwaitedJoin | null,
): void {
  if (awaitedJoin !== null && member.awaitedJoin === null) group.awaitedJoinCount++;
  if (awaitedJoin === null && member.awaitedJoin !== null) group.awaitedJoinCount--;
  member.awaitedJoin = awaitedJoin;
}

export function setProtocols(
  group: ClassicGroup,
  member: ClassicMember,
  protocols: readonly GroupProtocol[],
): void {
  countProtocols(group, member.protocols, -1);
  member.protocols = protocols;
  countProtocols(group, protocols, 1);
}

/** Gives a static member a new member id and keeps its assignment. The caller has already fenced the old id. */
export function replaceStaticMember(
  group: ClassicGroup,
  oldMember: ClassicMember,
  newMemberId: string,
  connectionId: number,
): ClassicMember {
  const wasLeader = group.leaderId === oldMember.memberId;
  const { isLeaderProvisional } = group;
  const { groupInstanceId } = oldMember;
  assert(groupInstanceId !== null);
  removeMember(group, oldMember);
  const member = newMember(group.groupId, newMemberId, groupInstanceId, {
    ...oldMember,
    connectionId,
  });
  member.assignment = oldMember.assignment;
  addMember(group, member);
  if (wasLeader) group.leaderId = newMemberId;
  group.isLeaderProvisional = isLeaderProvisional;
  return member;
}

export function transitionTo(group: ClassicGroup, state: ClassicGroupState, wallMs: number): void {
  assert(
    previousStates[state].includes(group.state),
    `group ${group.groupId} cannot transition from ${group.state} to ${state}`,
  );
  const { memberById, leaderId, protocolName } = group;
  if (state === 'Empty') assert(memberById.size === 0, 'an empty group has no members');
  if (state === 'CompletingRebalance' || state === 'Stable') {
    assert(leaderId !== null && memberById.has(leaderId), 'a generation has a leader');
    assert(protocolName !== null, 'a generation has a protocol');
  }
  group.previousState = group.state;
  group.state = state;
  group.currentStateTimestampMs = wallMs;
}

export function canRebalance(group: ClassicGroup): boolean {
  return previousStates.PreparingRebalance.includes(group.state);
}

export function hasAllMembersJoined(group: ClassicGroup): boolean {
  return group.awaitedJoinCount === group.memberById.size && group.pendingMemberById.size === 0;
}

/** Returns the longest rebalance timeout of any member, or 0 if the group is empty. */
export function groupRebalanceTimeoutMs(group: ClassicGroup): number {
  let timeoutMs = 0;
  for (const member of group.memberById.values()) {
    timeoutMs = Math.max(timeoutMs, member.rebalanceTimeoutMs);
  }
  return timeoutMs;
}

/**
 * Returns true if a joining member is compatible with the group: its protocol type matches, and at least one of its
 * `protocols` is supported by all members. An empty group accepts any non-empty type and list of protocols.
 */
export function supportsProtocols(
  group: ClassicGroup,
  protocolType: string,
  protocols: readonly GroupProtocol[],
): boolean {
  if (group.state === 'Empty') return protocolType !== '' && protocols.length > 0;
  if (group.protocolType !== protocolType) return false;
  return protocols.some(
    (protocol) => (group.memberCountByProtocol.get(protocol.name) ?? 0) === group.memberById.size,
  );
}

/**
 * Selects the group's protocol. Each member votes for its first protocol that all members support, and most votes win. As
 * in Apache Kafka, a tie goes to the name that comes first in a HashMap, whichever member joined first.
 */
export function selectProtocol(group: ClassicGroup): string {
  assert(group.memberById.size > 0);
  const votesByProtocol: Map<string, number> = new Map();
  for (const member of group.memberById.values()) {
    const vote = member.protocols.find(
      (protocol) => group.memberCountByProtocol.get(protocol.name) === group.memberById.size,
    );
    assert(vote !== undefined, 'a member was accepted without a protocol in common');
    votesByProtocol.set(vote.name, (votesByProtocol.get(vote.name) ?? 0) + 1);
  }
  return inHashOrder(votesByProtocol.keys()).reduce((winner, name) =>
    votesByProtocol.get(name)! > votesByProtocol.get(winner)! ? name : winner,
  );
}

export function startNextGeneration(group: ClassicGroup, wallMs: number): void {
  group.generationId++;
  group.pendingSyncMemberIds.clear();
  group.protocolName = group.memberById.size === 0 ? null : selectProtocol(group);
  group.subscribedTopics = computeSubscribedTopics(group);
  transitionTo(group, group.memberById.size === 0 ? 'Empty' : 'CompletingRebalance', wallMs);
}

/**
 * Makes a member with a pending JoinGroup the group leader, unless the previous leader has a pending JoinGroup itself.
 * Returns false if no member has rejoined.
 */
export function electJoinedLeader(group: ClassicGroup, connections: MemberConnections): boolean {
  if (group.leaderId === null) return false;
  const hasJoined = ({ awaitedJoin }: ClassicMember): boolean => awaitedJoin !== null;
  const leader = group.memberById.get(group.leaderId)!;
  if (!group.isLeaderProvisional && hasJoined(leader)) return true;
  // A static restart makes a provisional leader the newest member, but Apache Kafka keeps it as the leader.
  return electLeader(group, [leader, ...group.memberById.values()].filter(hasJoined), connections);
}

/**
 * Makes the first connected candidate the leader, or else the first one. A disconnected leader sends no assignment, so
 * the others would wait for its session timeout. Apache Kafka takes any member, by the order of a hash map. Returns false
 * if there is no candidate.
 */
export function electLeader(
  group: ClassicGroup,
  candidates: readonly ClassicMember[],
  connections: MemberConnections,
): boolean {
  const isConnected = ({ memberId }: ClassicMember): boolean =>
    connections.connectionIdsOf(group.groupId, memberId).size > 0;
  const leader = candidates.find(isConnected) ?? candidates[0];
  if (leader === undefined) return false;
  group.leaderId = leader.memberId;
  group.isLeaderProvisional = false;
  return true;
}

export function memberMetadata(member: ClassicMember, protocolName: string | null): Buffer {
  const protocol = member.protocols.find((candidate) => candidate.name === protocolName);
  return protocol === undefined ? Buffer.alloc(0) : protocol.metadata;
}

/** Returns true if the member's protocols equal `protocols` in names, metadata and order. */
export function matchesProtocols(
  member: ClassicMember,
  protocols: readonly GroupProtocol[],
): boolean {
  if (member.protocols.length !== protocols.length) return false;
  return protocols.every((protocol, i) => {
    const own = member.protocols[i]!;
    return own.name === protocol.name && own.metadata.equals(protocol.metadata);
  });
}

/**
 * Returns true if the group subscribes to the topic. If the subscriptions are unknown, a group with the `consumer`
 * protocol type counts as subscribed to every topic, and any other group as subscribed to none.
 */
export function isSubscribedToTopic(group: ClassicGroup, topic: string): boolean {
  if (group.subscribedTopics !== null) return group.subscribedTopics.has(topic);
  return usesConsumerProtocol(group);
}

export function usesConsumerProtocol(group: ClassicGroup): boolean {
  return group.protocolType === CONSUMER_PROTOCOL_TYPE;
}

export function validateMember(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
): ErrorCode {
  if (groupInstanceId !== null) {
    const existingMemberId = group.memberIdByInstance.get(groupInstanceId);
    if (existingMemberId === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (existingMemberId !== memberId) return ErrorCode.FENCED_INSTANCE_ID;
  }
  return group.memberById.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
}

export function groupMetadata(
  group: ClassicGroup,
  assignmentByMember: ReadonlyMap<string, Buffer> | null,
): GroupMetadata {
  const members = [...group.memberById.values()].map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    sessionTimeoutMs: member.sessionTimeoutMs,
    subscription: memberMetadata(member, group.protocolName),
    assignment:
      assignmentByMember === null
        ? member.assignment
        : (assignmentByMember.get(member.memberId) ?? Buffer.alloc(0)),
  }));
  return {
    protocolType: group.protocolType,
    generationId: group.generationId,
    protocolName: group.protocolName,
    leaderId: group.leaderId,
    currentStateTimestampMs: group.currentStateTimestampMs,
    members,
  };
}

/** Lets the oldest member stand in for a lost leader. The end of the next join phase elects the successor. */
function replaceLeader(group: ClassicGroup): void {
  const [oldestId = null] = group.memberById.keys();
  group.leaderId = oldestId;
  group.isLeaderProvisional = oldestId !== null;
}

/** Adjusts the member count of each protocol. A duplicate name counts once, so no count exceeds the group size. */
function countProtocols(
  group: ClassicGroup,
  protocols: readonly GroupProtocol[],
  change: number,
): void {
  for (const name of new Set(protocols.map((protocol) => protocol.name))) {
    const count = (group.memberCountByProtocol.get(name) ?? 0) + change;
    assert(count >= 0);
    if (count === 0) group.memberCountByProtocol.delete(name);
    else group.memberCountByProtocol.set(name, count);
  }
}

export function computeSubscribedTopics(group: ClassicGroup): ReadonlySet<string> | null {
  if (!usesConsumerProtocol(group)) return null;
  const topics: Set<string> = new Set();
  if (group.memberById.size === 0) return topics;
  if (group.protocolName === null) return null;
  for (const member of group.memberById.values()) {
    const memberTopics = readSubscribedTopics(memberMetadata(member, group.protocolName));
    if (memberTopics === null) return null;
    for (const topic of memberTopics) topics.add(topic);
  }
  return topics;
}
