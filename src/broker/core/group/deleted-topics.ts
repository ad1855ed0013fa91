/**
 * Deletes the committed offsets of deleted topics (OffsetMetadataManager.onTopicsDeleted), a bounded number in each
 * decision. To clients the deletion is atomic: `isPurged` hides an offset until its tombstone is written.
 *
 * A coordinator that moves meanwhile, or is loading when the topic is deleted, leaves offsets behind. Those with a topic
 * id never apply to a new topic of the same name, and stay until they expire. `resumePurge` deletes the others.
 */
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import { NO_PRODUCER_ID } from '../../../protocol/records/record-batch.ts';
import {
  type GroupHardView,
  type GroupRecord,
  pendingOffsetsAt,
  type StoredOffset,
} from './group-hard.ts';
import type { Decision, GroupSoft } from './group-state.ts';

/** Each of a broker's 50 shards makes its first decision in the same tick. */
const TOMBSTONES_PER_DECISION_MAX = 100;
/** The most groups, and topics of groups, that one decision examines. */
const VISITS_PER_DECISION_MAX = 1000;
const RETRY_MS = 1000;

/** Returns true if both ids are known and differ. The topic was then recreated, and the stored offset is obsolete. */
export function isOfAnotherTopic(storedId: Uuid, requestedId: Uuid): boolean {
  return storedId !== ZERO_UUID && requestedId !== ZERO_UUID && storedId !== requestedId;
}

/** Returns whether the offset belongs to a deleted topic, and only waits for its tombstone. */
export function isPurged({ purge }: GroupSoft, topic: string, offset: StoredOffset): boolean {
  const deletions = purge.deletionsByTopic.get(topic);
  if (deletions === undefined) return false;
  return deletions.some(
    ({ topicId, endOffset }) =>
      offset.recordOffset < endOffset && !isOfAnotherTopic(offset.topicId, topicId),
  );
}

/** Returns the existing topics in which a group has an offset without a topic id: it may predate their recreation. */
export function topicsWithUnverifiedOffsets(
  hard: GroupHardView,
  soft: GroupSoft,
  groupId: string,
): string[] {
  return [...(hard.offsetsByGroup.get(groupId) ?? [])]
    .filter(
      ([topic, byPartition]) =>
        soft.cluster.findTopicByName(topic) !== undefined &&
        [...byPartition.values()].some(
          (it) => it.topicId === ZERO_UUID && !isPurged(soft, topic, it),
        ),
    )
    .map(([topic]) => topic);
}

export function pushTombstone(
  d: Decision,
  groupId: string,
  topic: string,
  partition: number,
): void {
  d.out.records.push({
    kind: 'offsetCommit',
    groupId,
    topic,
    partition,
    producerId: NO_PRODUCER_ID,
    value: null,
  });
}

/** Starts to delete the offsets of these topics that were committed before `endOffset` of the coordinator's log. */
export function onTopicsDeleted(
  d: Decision,
  topics: readonly { readonly name: string; readonly topicId: Uuid }[],
  endOffset: number,
): void {
  const { purge } = d.soft;
  if (d.hard.offsetsByGroup.size + d.hard.pendingByProducer.size === 0) return;
  for (const { name, topicId } of topics) {
    const earlier = purge.deletionsByTopic.get(name) ?? [];
    purge.deletionsByTopic.set(name, [...earlier, { topicId, endOffset }]);
  }
  // The running pass has not looked for these topics in the groups that it has finished.
  if (purge.groupIds.length > 0) purge.mustRepeat = true;
  continuePurge(d);
}

/**
 * After the log is loaded, starts to delete the offsets without a topic id whose topics no longer exist. An
 * OffsetCommitValue before version 4 has none. Apache Kafka still writes one for a commit with its own retention time.
 *
 * The metadata image is recent enough to decide that: it has this broker's election, which followed every commit.
 */
export function resumePurge({ hard, soft, nowMs }: Decision): void {
  const { cluster, purge } = soft;
  const note = (topic: string, offset: StoredOffset): void => {
    if (offset.topicId !== ZERO_UUID || isPurged(soft, topic, offset)) return;
    purge.deletionsByTopic.set(topic, [{ topicId: ZERO_UUID, endOffset: offset.recordOffset + 1 }]);
  };
  for (const byTopic of hard.offsetsByGroup.values()) {
    for (const [topic, byPartition] of byTopic) {
      if (cluster.findTopicByName(topic) !== undefined) continue;
      for (const offset of byPartition.values()) note(topic, offset);
    }
  }
  for (const pending of hard.pendingByProducer.values()) {
    for (const { topic, value } of pending.values())
      if (cluster.findTopicByName(topic) === undefined) note(topic, value);
  }
  if (purge.deletionsByTopic.size > 0) soft.timers.schedule(purge.timer, nowMs);
}

export function continuePurge(d: Decision): void {
  const { soft, nowMs, out } = d;
  const { purge } = soft;
  const isFirstStep = purge.groupIds.length === 0;
  if (isFirstStep) {
    purge.groupIds = [...d.hard.offsetsByGroup.keys()].reverse();
    purge.mustRepeat = false;
  }
  const { groupIds, deletionsByTopic } = purge;
  for (let visits = 0; groupIds.length > 0 && visits < VISITS_PER_DECISION_MAX; ) {
    const groupId = groupIds.at(-1)!;
    visits += 1 + (d.hard.offsetsByGroup.get(groupId)?.size ?? 0);
    if (!purgeGroup(d, groupId)) break;
    groupIds.pop();
  }
  if (isFirstStep) purgePending(d);
  const [record] = out.records;
  purge.lastWrite = record === undefined ? null : { record, deletionsByTopic };
  if (groupIds.length > 0) soft.timers.schedule(purge.timer, nowMs);
  else if (purge.mustRepeat) soft.timers.schedule(purge.timer, nowMs + RETRY_MS);
  else purge.deletionsByTopic = new Map();
}

/** Starts over if these records, which could not be written, are the tombstones of the last step. */
export function revertPurge(soft: GroupSoft, records: readonly GroupRecord[], nowMs: number): void {
  const { purge } = soft;
  if (purge.lastWrite === null || purge.lastWrite.record !== records[0]) return;
  purge.deletionsByTopic = purge.lastWrite.deletionsByTopic;
  purge.groupIds = [];
  soft.timers.schedule(purge.timer, nowMs + RETRY_MS);
}

/** Returns false if the decision is full before the group is done. */
function purgeGroup(d: Decision, groupId: string): boolean {
  const { hard, soft, out } = d;
  for (const [topic, byPartition] of hard.offsetsByGroup.get(groupId) ?? []) {
    if (!soft.purge.deletionsByTopic.has(topic)) continue;
    for (const [partition, offset] of byPartition) {
      if (!isPurged(soft, topic, offset)) continue;
      if (out.records.length >= TOMBSTONES_PER_DECISION_MAX) return false;
      // A tombstone would also delete the offset that an open transaction has for a new topic of this name.
      const pending = pendingOffsetsAt(hard, groupId, topic, partition);
      if (pending.every((it) => isPurged(soft, topic, it)))
        pushTombstone(d, groupId, topic, partition);
      else soft.purge.mustRepeat = true;
    }
  }
  return true;
}

/** Deletes the offsets of open transactions, except those that the tombstone of a committed offset covers. */
function purgePending(d: Decision): void {
  for (const pending of d.hard.pendingByProducer.values()) {
    for (const { groupId, topic, partition, value } of pending.values()) {
      if (!isPurged(d.soft, topic, value)) continue;
      if (d.hard.offsetsByGroup.get(groupId)?.get(topic)?.has(partition) === true) continue;
      const all = pendingOffsetsAt(d.hard, groupId, topic, partition);
      if (all.every((it) => isPurged(d.soft, topic, it)))
        pushTombstone(d, groupId, topic, partition);
      else d.soft.purge.mustRepeat = true;
    }
  }
}
