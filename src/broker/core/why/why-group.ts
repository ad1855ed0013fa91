/**
 * Explains why a group makes no progress: a member has not rejoined during a rebalance, has died but still owns
 * partitions, or does not fetch its partitions; or no records are available.
 */
import type { GroupStatus } from '../group/group-status.ts';
import { type Explanation, explanation, type Reason } from './explanation.ts';
import { fetchedPartitionKey } from './fetch-activity.ts';
import { durationText, formatCount, formatName, formatPartition } from './formatting.ts';
import {
  idleMemberReasons,
  isUnresponsive,
  type Member,
  memberDisplayName,
  partitionsOf,
  rebalanceReasons,
  unresponsiveReasons,
} from './member-reasons.ts';
import type { GroupFacts } from './node-facts.ts';
import { missingReason, readReason, recordAt } from './partition-reasons.ts';
import {
  busyReason,
  lagOf,
  pausedReason,
  quotaReason,
  STALL_THRESHOLD_MS,
} from './stalled-consumer-reasons.ts';
import {
  retriedRecord,
  type StuckRecord,
  stuckRecordReasons,
  uncommittedRecord,
} from './stuck-record-reasons.ts';
import type { RedeliveryFacts, TopicPartition, WhyView } from './why-view.ts';

/** The tolerance when a group's last leave is compared with a fetch, which another broker has timed. */
const LEAVE_MS = 1000;

export function whyGroup(
  view: WhyView,
  group: GroupFacts,
  findings: readonly Reason[] = [],
): Explanation {
  const { groupId, offsets, hasHiddenTopics = false } = group;
  const members = group.members.map((it): Member => {
    return { ...it, reader: view.fetchActivityOf(it.clientId, it.clientHost) };
  });
  const topics = new Set([
    ...members.flatMap(({ subscribedTopics }) => subscribedTopics),
    ...members.flatMap(({ assignment }) => assignment.map(({ topic }) => topic)),
    ...offsets.map(({ topic }) => topic),
  ]);
  const committed = new Map(offsets.map((it) => [fetchedPartitionKey(it), it.offset]));
  const progress = progressOf(view, group, members, committed);
  const subscribed = new Set(members.flatMap(({ subscribedTopics }) => subscribedTopics));
  let partitionCount = 0;
  for (const topic of subscribed) partitionCount += view.partitionCountOf(topic) ?? 0;
  const stuck = stuckRecordsOf(view, group, members, committed);
  const retrying = stuck.filter((it) => !it.hasLeft);
  const reasons: Reason[] = [
    ...findings,
    ...stuckRecordReasons(view, formatName(groupId), stuck),
    ...(retrying.length > 0 ? [] : abandonedReasons(view, group, progress)),
    ...rebalanceReasons(group, members),
    ...unresponsiveReasons(group, members),
    ...topicReasons(view, group, subscribed),
    ...members
      .filter(({ clientId }) => !retrying.some((it) => it.clientId === clientId))
      .flatMap((member) => stalledConsumerReasons(view, group, member, committed)),
    ...deliveryReasons(view, group),
    ...(hasHiddenTopics ? [] : idleMemberReasons(group, members, partitionCount)),
  ];
  const about = [...topics, ...[...members, ...stuck].map(({ clientId }) => clientId)];
  const standing = hasHiddenTopics
    ? partialStatusText(group, progress)
    : statusText(group, progress);
  return explanation('group', groupId, reasons, standing, about);
}

type Progress = {
  readonly unread: number;
  /** The partition with the largest lag, or null if there is no lag. */
  readonly most: (TopicPartition & { readonly offset: number; readonly unread: number }) | null;
  /**
   * The number of partitions in which the group's position is unknown. Partitions whose leader could not be asked are
   * counted in `elsewhereCount` instead.
   */
  readonly unknownCount: number;
  readonly elsewhereCount: number;
  /** The offsets between the group's positions and the log start offsets. Kafka's tools count them as lag. */
  readonly deletedCount: number;
};

/**
 * Computes the group's lag from the members' last fetch offsets, or from the committed offsets where those are unknown.
 */
function progressOf(
  view: WhyView,
  { offsets, protocol }: GroupStatus,
  members: readonly Member[],
  committed: ReadonlyMap<string, number>,
): Progress {
  const places = members.flatMap((member) => {
    return partitionsOf(member).map((place) => {
      const key = fetchedPartitionKey(place);
      const offset = member.reader.fetchByPartition.get(key)?.offset ?? committed.get(key) ?? null;
      return { ...place, offset };
    });
  });
  const all = places.length > 0 || protocol === 'share' ? places : offsets;
  let [sum, unknownCount, elsewhereCount, deletedCount] = [0, 0, 0, 0];
  let most: Progress['most'] = null;
  for (const { topic, partition, offset } of all) {
    const led = view.findPartition(topic, partition)?.led ?? null;
    if (led === null) elsewhereCount++;
    else if (offset === null) unknownCount++;
    else {
      const unread = lagOf(view, { topic, partition }, offset);
      sum += unread;
      if (offset >= 0) deletedCount += Math.max(0, led.startOffset - offset);
      if (unread > (most?.unread ?? 0)) most = { topic, partition, offset, unread };
    }
  }
  return { unread: sum, most, unknownCount, elsewhereCount, deletedCount };
}

/** Returns the records at which the group is stuck: its committed offsets, or a member's position if it has none. */
function stuckRecordsOf(
  view: WhyView,
  { offsets, stateMs }: GroupStatus,
  members: readonly Member[],
  committed: ReadonlyMap<string, number>,
): StuckRecord[] {
  const clientIds = new Set(members.map(({ clientId }) => clientId));
  // A consumer that restarts after each failure leaves the group empty for a moment.
  const mayBeMember = ({ clientId, isRetry, agoMs }: RedeliveryFacts): boolean =>
    members.length > 0 ? clientIds.has(clientId) : isRetry && (stateMs ?? 0) <= agoMs + LEAVE_MS;
  const atPositions = members.flatMap((member) =>
    partitionsOf(member)
      .filter((place) => !committed.has(fetchedPartitionKey(place)))
      .flatMap((place) => retriedRecord(view, member.clientId, member.reader, place) ?? []),
  );
  return [
    ...offsets.flatMap((it) => uncommittedRecord(view, it, mayBeMember) ?? []),
    ...atPositions,
  ];
}

/** Returns a reason if the group has lag but no members. */
function abandonedReasons(
  view: WhyView,
  { groupId, members, stateMs, protocol }: GroupStatus,
  { most }: Progress,
): Reason[] {
  if (members.length > 0 || most === null) return [];
  const isDated = stateMs !== null && protocol !== 'offsets';
  const has = isDated ? `has had no members for ${durationText(stateMs)}` : 'has no members';
  const { topic, partition, offset } = most;
  const { startOffset, highWatermark } = view.findPartition(topic, partition)!.led!;
  const place = formatPartition(topic, partition);
  const next =
    offset < startOffset
      ? `resumes according to auto.offset.reset, because ${place} now starts at offset ${startOffset} ` +
        `and the committed offset is ${offset}`
      : `resumes at offset ${offset} of ${place}, which ends at ${highWatermark}`;
  const sentence = `${formatName(groupId)} ${has}: the next member ${next}`;
  return [{ cause: 'noMembers', sentence, ...recordAt(view, { topic, partition, offset }) }];
}

/** Describes a group without calling it idle or caught up, which only its hidden topics could confirm. */
function partialStatusText(group: GroupStatus, progress: Progress): string {
  const visible =
    progress.most === null
      ? `${formatName(group.groupId)} has ${formatCount(group.members.length, 'member')}`
      : statusText(group, progress);
  return `${visible}; its progress in topics that you may not describe is unknown`;
}

function statusText(
  { groupId, members, offsets, protocol }: GroupStatus,
  progress: Progress,
): string {
  const who = formatName(groupId);
  const { unread, most, unknownCount, elsewhereCount, deletedCount } = progress;
  const count = formatCount(members.length, 'member');
  if (members.length === 0) {
    // A share group has start offsets instead of committed offsets.
    if (protocol === 'share') return `${who} has no members`;
    if (offsets.length === 0) return `${who} has no members and no committed offsets`;
    if (elsewhereCount === 0) {
      if (deletedCount === 0) return `${who} has no members and no lag`;
      const deleted = formatCount(deletedCount, 'unread record');
      return `${who} has no members and nothing to read: deletion has removed ${deleted}`;
    }
    const places = formatCount(elsewhereCount, 'partition');
    return `${who} has no members; its lag on ${places} is known only to another broker`;
  }
  if (protocol === 'share') return `${who} has ${count} and is not blocked`;
  const unknown = [
    unknownCount === 0
      ? null
      : `its position in ${formatCount(unknownCount, 'partition')} is not known yet`,
    elsewhereCount === 0
      ? null
      : `its lag on ${formatCount(elsewhereCount, 'partition')} is known only to another broker`,
  ].filter((it) => it !== null);
  if (most !== null) {
    const { topic, partition, offset } = most;
    const where = `${formatPartition(topic, partition)} from offset ${offset}`;
    return [
      `${who} is consuming ${where}, with ${formatCount(unread, 'unread record')}`,
      ...unknown,
    ].join('; ');
  }
  const isKnown = members.some(({ assignment }) => assignment.length > 0);
  if (!isKnown) return `${who} has ${count} and no assigned partitions`;
  if (unknown.length > 0) return `${who} has ${count}; ${unknown.join('; ')}`;
  return `${who} has ${count} and is caught up, waiting for new records`;
}

/** Returns a reason for each subscribed topic that does not exist. */
function topicReasons(
  view: WhyView,
  { groupId, problem, protocol }: GroupStatus,
  topics: ReadonlySet<string>,
): Reason[] {
  if (protocol === 'streams') {
    // A missing topic does not always block a streams group, because the broker creates its internal topics. Report a
    // reason only if the coordinator has set a status message (`problem`) for the group.
    if (problem === null) return [];
    return [
      {
        cause: 'noTopic',
        sentence: `${formatName(groupId)} is waiting for its topics: ${problem}`,
      },
    ];
  }
  return [...topics].flatMap(
    (topic) => missingReason(view, `group ${formatName(groupId)}`, topic, null) ?? [],
  );
}

function stalledConsumerReasons(
  view: WhyView,
  { groupId, protocol, stateMs }: GroupStatus,
  member: Member,
  committed: ReadonlyMap<string, number>,
): Reason[] {
  if (protocol === 'share' || isUnresponsive(member)) return [];
  const { reader } = member;
  const who = `member ${memberDisplayName(member)} of ${formatName(groupId)}`;
  const busy = busyReason(view, who, reader, partitionsOf(member));
  const isSettled = stateMs === null || stateMs >= STALL_THRESHOLD_MS;
  const reasons = partitionsOf(member).map((place) => {
    const asked = reader.fetchByPartition.get(fetchedPartitionKey(place));
    const offset = committed.get(fetchedPartitionKey(place)) ?? null;
    const position = {
      ...place,
      offset: asked?.offset ?? offset,
      isReadCommitted: asked?.isReadCommitted ?? false,
      agoMs: (asked?.offset ?? null) === null ? null : asked!.agoMs,
    };
    const reason = readReason(view, `group ${formatName(groupId)}`, position);
    if (reason !== null || busy !== null || !isSettled) return reason;
    return pausedReason(view, who, reader, place, offset);
  });
  if (reader.throttled !== null) reasons.push(quotaReason(reader.throttled));
  return [...reasons, busy].filter((it) => it !== null);
}

/**
 * Returns a reason for each share group member that acquired records at least `STALL_THRESHOLD_MS` ago and has not
 * acknowledged them.
 */
function deliveryReasons(view: WhyView, { groupId, protocol }: GroupStatus): Reason[] {
  if (protocol !== 'share') return [];
  return view.deliveriesOf(groupId).flatMap(({ topic, partition, members }) =>
    members
      .filter(({ heldMs }) => heldMs >= STALL_THRESHOLD_MS)
      .map(({ memberId, records, heldMs, endsInMs }) => {
        const sentence =
          `member ${formatName(memberId)} of ${formatName(groupId)} has held ${formatCount(records, 'record')} of ` +
          `${formatPartition(topic, partition)} for ${durationText(heldMs)} without acknowledging them: ` +
          `the acquisition lock expires in ${durationText(endsInMs)}`;
        return { cause: 'recordsHeld', sentence } as const;
      }),
  );
}
