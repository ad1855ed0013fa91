/** A group's members and progress, in the same form for every group type. */
import { findLikelyTypo } from '../../base/text/likely-typo.ts';
import { Admin } from '../../client/admin/admin.ts';
import type { Offsets } from '../../client/admin/offsets.ts';
import { startOffsets } from '../../client/admin/share-groups.ts';
import type { Client } from '../../client/client.ts';
import { newTopicReader } from '../../client/consumer/topic-reader.ts';
import {
  fetchOffsets,
  type TopicPartition,
  topicPartitionKey,
} from '../../client/partition-offsets.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import { findTopic } from '../find-topic.ts';
import type { GroupMember } from './group-types.ts';

export type GroupView = {
  readonly groupId: string;
  readonly isShareGroup: boolean;
  /** The group state. It is `Dead` if the group does not exist. */
  readonly state: string;
  readonly members: readonly GroupMember[];
};

export type Progress = TopicPartition & {
  /** The committed offset, or null if there is none. */
  readonly offset: number | null;
  readonly end: number;
  /** Whether the partition has records that the group has not consumed. */
  readonly isBehind: boolean;
};

const SHOWN_GROUPS_MAX = 20;

export async function viewGroup(client: Client, groupId: string): Promise<GroupView> {
  const group = await new Admin(client).groups.describe(groupId);
  const { state, type } = group;
  const members = group.members.map(({ memberId, clientId, assignment }) => {
    return { memberId, clientId, assignment: byTopic(assignment) };
  });
  return { groupId, isShareGroup: type === 'share', state, members };
}

/** Returns the error text for a missing group. It lists the existing groups, because the id is often misspelled. */
export async function noSuchGroupText(client: Client): Promise<string> {
  const text = 'there is no such group';
  // The list is only a hint, so the text is returned without it if a broker is down.
  const groups = await new Admin(client).groups.list().catch(() => null);
  if (groups === null) return text;
  if (groups.length === 0) return `${text} (no groups exist)`;
  const shown = groups.slice(0, SHOWN_GROUPS_MAX).map(({ groupId }) => groupId);
  if (groups.length > shown.length) shown.push(`and ${groups.length - shown.length} more`);
  return `${text} (existing groups: ${shown.join(', ')})`;
}

/** Throws if the group does not exist and its id is a likely typo, because such a group has no members and no offsets. */
export async function checkGroupId(client: Client, { groupId, state }: GroupView): Promise<void> {
  if (state !== 'Dead') return;
  const groups = await new Admin(client).groups.list().catch(() => []);
  const ids = groups.map((it) => it.groupId);
  const meant = ids.includes(groupId) ? null : findLikelyTypo(groupId, ids);
  if (meant !== null) throw new Error(`group ${groupId} does not exist: did you mean ${meant}?`);
}

function byTopic(
  assignment: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): GroupMember['assignment'] {
  return Object.fromEntries(
    assignment.map(({ topic, partitions }) => [topic, [...partitions].sort((a, b) => a - b)]),
  );
}

/**
 * Returns the group's progress in each partition that has a committed offset or is assigned, or null if there is no
 * such partition. During a rebalance, the result covers all partitions of those topics, because some may not be
 * assigned yet.
 */
export async function readProgress(client: Client, group: GroupView): Promise<Progress[] | null> {
  const { offsets: committed, finished } = await readCommitted(new Admin(client), group);
  const partitionsByTopic = new Map<string, Set<number>>();
  const note = (topic: string, partitions: Iterable<number>): void => {
    const noted = partitionsByTopic.get(topic) ?? new Set();
    for (const partition of partitions) noted.add(partition);
    partitionsByTopic.set(topic, noted);
  };
  for (const [topic, offsets] of committed) note(topic, offsets.keys());
  for (const { assignment } of group.members) {
    for (const [topic, partitions] of Object.entries(assignment)) note(topic, partitions);
  }
  const isInRebalance = !group.isShareGroup && group.members.length > 0 && group.state !== 'Stable';
  const progress: Progress[] = [];
  for (const [name, partitions] of [...partitionsByTopic].sort(([a], [b]) => (a < b ? -1 : 1))) {
    // Skip partitions that no longer exist: the topic may have been deleted, or recreated with fewer partitions.
    const topic = await findTopic(client, name);
    const { length = 0 } = topic?.partitions ?? [];
    const read = isInRebalance ? Array(length).keys() : partitions;
    const existing = [...read].filter((it) => it < length).sort((a, b) => a - b);
    if (topic === undefined || existing.length === 0) continue;
    const offsets = committed.get(name) ?? new Map<number, number>();
    progress.push(...(await progressIn(client, topic, existing, offsets, finished)));
  }
  return progress.length === 0 ? null : progress;
}

async function progressIn(
  client: Client,
  topic: MetadataResponseTopic,
  partitions: readonly number[],
  committed: ReadonlyMap<number, number>,
  finished: ReadonlySet<string>,
): Promise<Progress[]> {
  const ends = await fetchOffsets(client, topic, partitions, LATEST_TIMESTAMP, true);
  const starts = await fetchOffsets(client, topic, partitions, EARLIEST_TIMESTAMP, false);
  const progress: Progress[] = [];
  for (const partition of partitions) {
    const offset = committed.get(partition) ?? null;
    const start = starts.get(partition)!;
    const end = ends.get(partition)!;
    const isFinished = finished.has(topicPartitionKey({ topic: topic.name!, partition }));
    const from = isFinished ? end : Math.max(start, offset ?? 0);
    const isBehind = await hasRecords(client, topic, partition, from, end);
    progress.push({ topic: topic.name!, partition, offset, end, isBehind });
  }
  return progress;
}

/**
 * Returns whether the partition has a data record from `offset` up to `end`. Comparing the offsets is not enough:
 * transaction markers also occupy offsets, and many clients never commit past them.
 */
async function hasRecords(
  client: Client,
  topic: MetadataResponseTopic,
  partition: number,
  offset: number,
  end: number,
): Promise<boolean> {
  if (offset >= end) return false;
  const consumer = newTopicReader(client, topic, { isCommittedOnly: true });
  const start = { topic: topic.name!, partition, nextOffset: offset };
  consumer.assign([start]);
  while (consumer.position(start)! < end) {
    const from = consumer.position(start)!;
    if ((await consumer.pollRecords()).length > 0) return true;
    if (consumer.position(start)! > from) continue;
    // The poll made no progress. Check the end offset again, because restoring a snapshot may have truncated the log.
    const ends = await fetchOffsets(client, topic, [partition], LATEST_TIMESTAMP, true);
    if (ends.get(partition)! <= from) return false;
  }
  return false;
}

type Committed = {
  readonly offsets: Offsets;
  /**
   * The partitions, as `topic-partition`, for which the coordinator reports a share group lag of 0 (KIP-1226). They
   * count as consumed even if the start offset is below the end offset.
   */
  readonly finished: ReadonlySet<string>;
};

async function readCommitted(
  admin: Admin,
  { groupId, isShareGroup }: GroupView,
): Promise<Committed> {
  if (!isShareGroup)
    return { offsets: await admin.groups.offsetsByTopic(groupId), finished: new Set() };
  const all = await admin.shareGroups.offsets(groupId);
  const finished = new Set(all.filter(({ lag }) => lag === 0).map(topicPartitionKey));
  return { offsets: startOffsets(all), finished };
}
