/**
 * The periodic cleanup (GroupCoordinatorShard.cleanupExpiredOffsets): deletes expired offsets, then empty groups that
 * have no offsets left.
 *
 * An offset expires `offsets.retention.minutes` after its group became empty. If that time is unknown, or the group is
 * active but not subscribed to the topic, the retention counts from the commit. One decision writes a bounded number of
 * records for a single group, so neither a tick nor a batch grows with the backlog.
 */
import { ageMs } from '../../../base/data-age.ts';
import { isSubscribedToTopic, usesConsumerProtocol } from './classic/classic-group.ts';
import { pushTombstone } from './deleted-topics.ts';
import { isEmptyGroup, removeAnyGroup, removeGroup } from './group-admin.ts';
import { hasPendingOffset, hasPendingOffsetsOf, type StoredOffset } from './group-hard.ts';
import type { ClassicGroup, Decision, GroupSoft } from './group-state.ts';
import { topicsReadBy } from './offsets.ts';

const EXPIRED_OFFSETS_PER_DECISION_MAX = 1000;
/** The maximum number of groups that one cleanup step examines. A step ends earlier if it finds something to delete. */
const GROUPS_PER_DECISION_MAX = 200;

export function cleanUp(d: Decision): void {
  const { soft, nowMs } = d;
  const { groupIdsToCleanUp: groupIds } = soft;
  if (groupIds.length === 0) {
    for (const groupId of soft.groupById.keys()) groupIds.push(groupId);
    for (const groupId of d.hard.consumerGroupById.keys()) groupIds.push(groupId);
    for (const groupId of d.hard.streamsGroupById.keys()) groupIds.push(groupId);
  }
  for (let i = 0; i < GROUPS_PER_DECISION_MAX && groupIds.length > 0; i++) {
    cleanUpGroup(d, groupIds.at(-1)!);
    // If the cleanup emitted tombstones, stop here and leave the group in the queue: it may have more to delete.
    if (d.out.records.length > 0) break;
    groupIds.pop();
  }
  scheduleCleanUp(soft, nowMs);
}

/** Skips the current group because its tombstones could not be written. The next cleanup retries it. */
export function skipCleanUp(soft: GroupSoft, nowMs: number): void {
  soft.groupIdsToCleanUp.pop();
  scheduleCleanUp(soft, nowMs);
}

/** Schedules the next step: immediately while groups remain in the queue, otherwise after the check interval. */
function scheduleCleanUp(soft: GroupSoft, nowMs: number): void {
  const { groupIdsToCleanUp, expirationTimer, config } = soft;
  const delayMs = groupIdsToCleanUp.length > 0 ? 0 : config.offsetsRetentionCheckIntervalMs;
  soft.timers.schedule(expirationTimer, nowMs + delayMs);
}

function cleanUpGroup(d: Decision, groupId: string): void {
  const topics = topicsReadBy(d, groupId);
  if (topics !== null) {
    const allExpired = expireOffsetsOf(d, groupId, (topic) => topics.has(topic), null);
    if (allExpired && isEmptyGroup(d, groupId)) removeAnyGroup(d, groupId);
    return;
  }
  const group = d.soft.groupById.get(groupId);
  if (group !== undefined && expireOffsets(d, group) && group.state === 'Empty') {
    removeGroup(d, group);
  }
}

/**
 * Deletes the expired offsets of a classic group. Returns true if the group has no committed or pending offsets left.
 */
function expireOffsets(d: Decision, group: ClassicGroup): boolean {
  if (!canExpireOffsets(group) && d.hard.offsetsByGroup.has(group.groupId)) return false;
  const emptySinceMs =
    group.protocolType !== null && group.state === 'Empty' && group.currentStateTimestampMs !== -1
      ? group.currentStateTimestampMs
      : null;
  return expireOffsetsOf(
    d,
    group.groupId,
    (topic) => isSubscribedToTopic(group, topic),
    emptySinceMs,
  );
}

/**
 * Deletes a group's expired offsets, and returns true if it has no committed or pending offsets left. An offset's age
 * counts from `emptySinceMs`, the time at which the group became empty, or from the offset's commit if that is null.
 */
function expireOffsetsOf(
  d: Decision,
  groupId: string,
  isSubscribed: (topic: string) => boolean,
  emptySinceMs: number | null,
): boolean {
  const { records } = d.out;
  let allExpired = !hasPendingOffsetsOf(d.hard, groupId);
  for (const [topic, byPartition] of d.hard.offsetsByGroup.get(groupId) ?? []) {
    const isRead = isSubscribed(topic);
    for (const [partition, offset] of byPartition) {
      if (
        isRead ||
        !isExpired(d, offset, emptySinceMs) ||
        hasPendingOffset(d.hard, groupId, topic, partition)
      ) {
        allExpired = false;
      } else if (records.length < EXPIRED_OFFSETS_PER_DECISION_MAX) {
        pushTombstone(d, groupId, topic, partition);
      } else {
        return false;
      }
    }
  }
  return allExpired;
}

/**
 * Returns true if the group's offsets can expire: it is a simple group (no protocol type), is empty, or is stable with
 * known subscriptions.
 */
function canExpireOffsets(group: ClassicGroup): boolean {
  if (group.protocolType === null || group.state === 'Empty') return true;
  return usesConsumerProtocol(group) && group.subscribedTopics !== null && group.state === 'Stable';
}

function isExpired(d: Decision, offset: StoredOffset, emptySinceMs: number | null): boolean {
  // Only old versions of OffsetCommit carry their own retention time.
  if (offset.expireTimestampMs !== null) return d.wallMs >= offset.expireTimestampMs;
  const sinceMs = emptySinceMs ?? offset.commitTimestampMs;
  const { offsetsRetentionMs, standstills = [] } = d.soft.config;
  return ageMs(sinceMs, d.wallMs, standstills) >= offsetsRetentionMs;
}
