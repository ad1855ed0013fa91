/** The group page of the console: members, progress, and the reset and deletion of offsets, for a group of any type. */
import type { Admin } from '../client/admin/admin.ts';
import type { DescribedGroup } from '../client/admin/group-description.ts';
import type { ResetTarget } from '../client/admin/offset-resets.ts';
import { taskNames, topologyLines } from '../client/admin/streams-text.ts';
import { countRecords } from '../client/consumer/record-counts.ts';
import { checkResponse } from '../client/kafka-error.ts';
import { topicPartitionKey } from '../client/partition-offsets.ts';
import { BadRequestError, NotFoundError } from '../http/query.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import type { GroupProgress, GroupView, OffsetReset, ResetView } from './api-types.ts';
import { parseCursor } from './records/record-query.ts';

export async function describeGroup(admin: Admin, groupId: string): Promise<GroupView> {
  const group = await admin.groups.describe(groupId);
  const offsetByPartition = new Map<string, number>();
  const partitionsByTopic = new Map<string, Set<number>>();
  const note = (topic: string, partitions: Iterable<number>): void => {
    partitionsByTopic.set(topic, new Set([...(partitionsByTopic.get(topic) ?? []), ...partitions]));
  };
  if (group.type === 'share') {
    for (const { topic, partition, startOffset } of await admin.shareGroups.offsets(groupId)) {
      note(topic, [partition]);
      if (startOffset !== null)
        offsetByPartition.set(topicPartitionKey({ topic, partition }), startOffset);
    }
  } else {
    for (const it of await admin.groups.offsets(groupId)) {
      note(it.topic, [it.partition]);
      offsetByPartition.set(topicPartitionKey(it), it.offset);
    }
    if (group.state === 'Dead' && partitionsByTopic.size === 0) {
      throw new NotFoundError(`there is no group ${groupId}`);
    }
  }
  const memberByPartition = new Map<string, string>();
  for (const { memberId, assignment } of group.members) {
    for (const { topic, partitions } of assignment) {
      note(topic, partitions);
      for (const partition of partitions)
        memberByPartition.set(topicPartitionKey({ topic, partition }), memberId);
    }
  }
  // A partition without a leader has no end offset, and must not hide the others.
  const ends = await admin.offsets.ends(
    [...partitionsByTopic].flatMap(([topic, all]) =>
      [...all].map((partition) => ({ topic, partition })),
    ),
  );
  const progress: GroupProgress[] = [];
  for (const [topic, partitions] of [...partitionsByTopic].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const sorted = [...partitions].sort((a, b) => a - b);
    for (const partition of sorted) {
      const key = topicPartitionKey({ topic, partition });
      const [offset = null, endOffset = null] = [offsetByPartition.get(key), ends.get(key)];
      const lag = offset === null || endOffset === null ? null : Math.max(0, endOffset - offset);
      const memberId = memberByPartition.get(key) ?? null;
      progress.push({ topic, partition, offset, endOffset, lag, memberId });
    }
  }
  const { type: protocol, state, assignor } = group;
  const topology = protocol === 'streams' ? await topologyOf(admin, groupId) : null;
  return {
    groupId,
    protocol,
    state,
    assignor,
    members: membersOf(group),
    progress: await withoutMarkers(admin, progress),
    topology,
  };
}

async function withoutMarkers(
  { client }: Admin,
  progress: readonly GroupProgress[],
): Promise<GroupProgress[]> {
  const ranges = progress.map((it) => ({
    ...it,
    start: it.offset ?? Infinity,
    end: it.endOffset ?? 0,
  }));
  const counts = await countRecords(client, ranges, 'unread');
  return progress.map((it, at) => ({ ...it, lag: it.lag && counts[at]!.count }));
}

async function topologyOf(admin: Admin, groupId: string): Promise<string | null> {
  const description = (await admin.streamsGroups.find(groupId, true))?.topologyDescription;
  return description ? topologyLines(description).join('\n').trimEnd() : null;
}

function membersOf({ members, streams }: DescribedGroup): GroupView['members'] {
  return members.map(({ memberId, instanceId, clientId, host }, at) => {
    const member = { memberId, instanceId, clientId, host };
    if (streams === undefined) return member;
    const { activeTasks, standbyTasks } = streams.members[at]!.assignment;
    return {
      ...member,
      tasks: { active: taskNames(activeTasks), standby: taskNames(standbyTasks) },
    };
  });
}

export async function deleteGroup(admin: Admin, groupId: string): Promise<void> {
  const errorCode = await admin.groups.delete(groupId);
  if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND) {
    throw new NotFoundError(`there is no group ${groupId}`);
  }
  if (errorCode === ErrorCode.NON_EMPTY_GROUP) {
    throw new BadRequestError(`${groupId} has active members: stop them before deleting the group`);
  }
  checkResponse(`deleting group ${groupId}`, errorCode);
}

/** Deletes the offsets that a group of any type has for one topic. */
export async function deleteOffsets(admin: Admin, groupId: string, topic: string): Promise<void> {
  const isShare = (await admin.shareGroups.find(groupId)) !== null;
  const committed = isShare
    ? (await admin.shareGroups.offsets(groupId)).filter((it) => it.startOffset !== null)
    : await admin.groups.offsets(groupId);
  const partitions = committed.filter((it) => it.topic === topic).map((it) => it.partition);
  if (partitions.length === 0) throw new NotFoundError(`${groupId} has no offsets for ${topic}`);
  const response = await (isShare
    ? admin.shareGroups.deleteOffsets(groupId, [topic])
    : admin.groups.deleteOffsets(groupId, [{ topic, partitions }]));
  const results = 'responses' in response ? response.responses : response.partitions;
  for (const { errorCode } of [response, ...results]) {
    if (errorCode === ErrorCode.NON_EMPTY_GROUP)
      throw new BadRequestError(`${groupId} has active members: stop them before deleting offsets`);
    if (errorCode === ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC) {
      throw new BadRequestError(
        `${groupId} has members that consume ${topic}: stop them before deleting its offsets`,
      );
    }
    checkResponse(`deleting the offsets of group ${groupId} for ${topic}`, errorCode);
  }
}

/** Returns the new offsets, and commits them if `isExecuted` is set. */
export async function resetGroup(
  { offsetResets }: Admin,
  groupId: string,
  { topic, to, offsets, isExecuted }: OffsetReset,
): Promise<ResetView[]> {
  const group = await offsetResets.inspect(groupId);
  const given = offsets === undefined ? null : parseCursor(offsets);
  const plan = await offsetResets.plan(
    group,
    [[topic, given && [...given.keys()]]],
    given === null ? targetOf(to) : { kind: 'each', offsets: new Map([[topic, given]]) },
  );
  if (isExecuted) await offsetResets.execute(plan);
  return plan.resets.map(({ partition, currentOffset, newOffset }) => {
    return { partition, currentOffset, newOffset };
  });
}

function targetOf(to: OffsetReset['to']): ResetTarget {
  if (typeof to === 'number') return { kind: 'offset', offset: to };
  return typeof to === 'object' ? { kind: 'time', timestampMs: to.timeMs } : { kind: to };
}
