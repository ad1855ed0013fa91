/** Explains which members block a rebalance, are unresponsive but still own partitions, or have no partitions. */
import type { GroupStatus, MemberStatus } from '../group/group-status.ts';
import type { Reason } from './explanation.ts';
import {
  durationText,
  formatCount,
  formatList,
  formatName,
  formatPartition,
} from './formatting.ts';
import type { FetchActivity, TopicPartition } from './why-view.ts';

/** A group member. `reader` combines the fetch activity of the clients that match its client id and host. */
export type Member = MemberStatus & { readonly reader: FetchActivity };

/** The minimum number of heartbeats that a healthy client sends per session timeout (see `heartbeat.interval.ms`). */
const HEARTBEATS_PER_SESSION = 3;
/** Clients send a heartbeat every 3 s by default, however short their session timeout is. */
const SILENT_MS_MIN = 4000;
/** A member without a connection counts as unresponsive only after this long, because it may be reconnecting. */
const RECONNECT_MS = 1000;

/** A restarted application has the client id of its predecessor, so only the coordinator can tell the two apart. */
function isDisconnected({ hasDisconnected, reader }: Member): boolean {
  return hasDisconnected || reader.connectionCount === 0;
}

/** Returns whether a member appears to be dead: it has disconnected or has missed heartbeats. */
export function isUnresponsive(member: Member): boolean {
  const { silentMs, sessionEndsInMs } = member;
  if (silentMs === null || sessionEndsInMs === null) return false;
  if (isDisconnected(member)) return silentMs >= RECONNECT_MS;
  return (
    silentMs >= SILENT_MS_MIN && silentMs * HEARTBEATS_PER_SESSION > silentMs + sessionEndsInMs
  );
}

/**
 * Returns a member's display name: its `group.instance.id` if it is static, and otherwise its member id. The client id
 * is prepended unless the member id already starts with it.
 */
export function memberDisplayName({ memberId, clientId, instanceId }: MemberStatus): string {
  if (instanceId !== null) return `${formatName(instanceId)} (group.instance.id)`;
  return formatName(memberId.startsWith(clientId) ? memberId : `${clientId}/${memberId}`);
}

export function partitionsOf({ assignment }: MemberStatus): TopicPartition[] {
  return assignment.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  );
}

/** Returns the reasons why a rebalance has not completed: the initial delay, or the members that it is waiting for. */
export function rebalanceReasons(group: GroupStatus, members: readonly Member[]): Reason[] {
  const who = formatName(group.groupId);
  const cause = 'rebalance';
  if (group.gatheringEndsInMs !== null) {
    const delay = durationText(group.gatheringEndsInMs);
    const sentence = `${who} is new and waits ${delay} for more members before its first rebalance`;
    return [{ cause, sentence }];
  }
  const awaited = members.filter((it) => it.isAwaited);
  // Unresponsive members come first, because they delay the rebalance longest.
  awaited.sort((a, b) => Number(isUnresponsive(b)) - Number(isUnresponsive(a)));
  const late = awaited.map((member) => {
    const isGone = member.hasDisconnected && member.silentMs !== null;
    const rest =
      isGone || isUnresponsive(member) ? `, ${silenceOf(member)}` : aliveText(group, member);
    const sentence = `${who} is rebalancing: member ${memberDisplayName(member)} ${whatIsMissing(group)}${rest}`;
    return { cause, sentence } as const;
  });
  const expected = group.expected.map(({ memberId, endsInMs }) => {
    const rest = endsInMs === null ? '' : ` (timeout in ${durationText(endsInMs)})`;
    const sentence =
      `${who} is waiting for ${formatName(memberId)}, ` +
      `which was assigned this member id but has not rejoined${rest}`;
    return { cause, sentence } as const;
  });
  return [...late, ...expected];
}

function aliveText({ protocol }: GroupStatus, { awaitedEndsInMs }: Member): string {
  const most =
    awaitedEndsInMs === null
      ? ''
      : `; the rebalance continues without it in ${durationText(awaitedEndsInMs)}`;
  const when =
    protocol === 'classic'
      ? 'it is alive and will continue when its application next polls'
      : 'it is alive';
  return `: ${when}${most}`;
}

/** Describes what the rebalance is waiting for a member to do. */
function whatIsMissing({ protocol, state, stateMs }: GroupStatus): string {
  if (protocol === 'streams')
    return 'has not revoked the tasks that were reassigned to other members';
  if (protocol === 'consumer')
    return 'has not revoked the partitions that were reassigned to other members';
  const since = stateMs === null ? '' : ` ${durationText(stateMs)} ago`;
  if (state === 'CompletingRebalance')
    return `is the group leader and has not sent the assignment since all members joined${since}`;
  return `has not rejoined since the rebalance began${since}`;
}

function silenceOf(member: Member): string {
  const { silentMs, sessionEndsInMs } = member;
  const gone = isDisconnected(member) ? 'has disconnected, ' : '';
  const expiry = `its session expires in ${durationText(sessionEndsInMs!)}`;
  return `${gone}has sent no heartbeat for ${durationText(silentMs!)}, and ${expiry}`;
}

/** Returns a reason for each unresponsive member that still owns partitions, which no other member can consume. */
export function unresponsiveReasons(
  { groupId, hasQuickRestart }: GroupStatus,
  members: readonly Member[],
): Reason[] {
  const reasons = members.flatMap((member): Reason[] => {
    const partitions = partitionsOf(member).map((it) => formatPartition(it.topic, it.partition));
    if (!isUnresponsive(member) || member.isAwaited || partitions.length === 0) return [];
    const until =
      hasQuickRestart && isReplaceable(member)
        ? 'until then, or until a member joins,'
        : 'until then';
    const sentence =
      `member ${memberDisplayName(member)} of ${formatName(groupId)} ${silenceOf(member)}: ` +
      `${until} no other member consumes ${formatList(partitions)}`;
    return [{ cause: 'memberSilent', sentence }];
  });
  const isInTheWay = (it: Member): boolean =>
    isReplaceable(it) && (it.isAwaited || (isUnresponsive(it) && it.assignment.length > 0));
  if (hasQuickRestart || !members.some(isInTheWay)) return reasons;
  const sentence =
    `a member of ${formatName(groupId)} disconnected without leaving the group: to restart without this wait, ` +
    'close the consumer before its process exits, or set odradek.group.quick.restart=true on a development broker';
  return [...reasons, { cause: 'memberSilent', sentence }];
}

/** Returns true if `odradek.group.quick.restart` would remove the member for a new one. */
function isReplaceable({ hasDisconnected, instanceId }: Member): boolean {
  return hasDisconnected && instanceId === null;
}

/** Returns a reason if some members are idle because the group has more members than partitions. */
export function idleMemberReasons(
  group: GroupStatus,
  members: readonly Member[],
  partitionCount: number,
): Reason[] {
  const isShared = group.protocol !== 'classic' && group.protocol !== 'consumer';
  if (isShared || group.state !== 'Stable') return [];
  const assigned = members.reduce((sum, it) => sum + partitionsOf(it).length, 0);
  const spare = members.filter((it) => it.assignment.length === 0);
  if (spare.length === 0 || assigned < partitionCount || assigned === 0) return [];
  const others = members.length - spare.length;
  const sentence =
    `${formatList(spare.map(memberDisplayName))} of ${formatName(group.groupId)} ` +
    `${spare.length === 1 ? 'has' : 'have'} no partitions: ` +
    `${formatCount(assigned, 'partition')} ${assigned === 1 ? 'is' : 'are'} assigned to ` +
    `${formatCount(others, 'other member')}, and a partition has only one consumer in a group`;
  return [{ cause: 'noPartitionLeft', sentence }];
}
