/**
 * Tracks the partitions for which the share coordinator holds a share group's state (ShareGroupStatePartitionMetadata).
 * A partition is assigned only after its state is initialized, and a group is deleted only after all its state is. The
 * reply to a command lists the partitions that the caller must have the share coordinator initialize or delete.
 */
import { getOrMake } from '../../../../base/collections/maps.ts';
import { sumOf } from '../../../../base/collections/sums.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { Decision, GroupSoft, ShareSoft } from '../group-state.ts';
import type {
  ShareInitializedCommand,
  ShareListStatesCommand,
  SharePartitionRef,
  ShareRecordedReply,
  ShareStatesDeletedCommand,
  ShareStatesReply,
} from './share-command.ts';
import type { ShareGroupView, SharePartitionStates, StateTopics } from './share-hard.ts';
import {
  emitShare,
  openShareWorkingState,
  type ShareWorkingState,
  shareTopicNames,
} from './share-working-state.ts';

/**
 * The delay before a failed initialization of share state is retried. If the share coordinator does not respond at all,
 * `initializeRetryIntervalMs` applies instead.
 */
const RETRY_MS = 1000;

export function shareSoftOf(soft: GroupSoft, groupId: string): ShareSoft {
  return getOrMake(soft.shareSoftByGroup, groupId, () => ({
    settled: null,
    retryAtMsByTopic: new Map(),
    firstCountByTopic: new Map(),
  }));
}

/**
 * Schedules retries for the partitions that were still initializing when the coordinator loaded its log. The retries
 * are delayed because the previous coordinator's requests may still be in flight.
 */
export function activateShareStates(d: Decision, { groupId, states }: ShareGroupView): void {
  const { retryAtMsByTopic } = shareSoftOf(d.soft, groupId);
  const retryAtMs = d.nowMs + d.soft.config.share.initializeRetryIntervalMs;
  for (const topicId of states.initializing.keys()) retryAtMsByTopic.set(topicId, retryAtMs);
}

/** Returns the subscribed partitions that are not initialized and have no initialization in flight. */
export function findUninitializedPartitions({ d, groupId, group }: ShareWorkingState): StateTopics {
  const { initialized, initializing } = group.states;
  const { retryAtMsByTopic } = shareSoftOf(d.soft, groupId);
  const missing: Map<Uuid, { topicName: string; partitions: number[] }> = new Map();
  for (const topicName of shareTopicNames(group)) {
    const topic = d.soft.cluster.findTopicByName(topicName);
    if (topic === undefined) continue;
    const { topicId, partitionCount } = topic;
    const isInFlight = d.nowMs < (retryAtMsByTopic.get(topicId) ?? -Infinity);
    const known = new Set(initialized.get(topicId)?.partitions);
    if (isInFlight) for (const it of initializing.get(topicId)?.partitions ?? []) known.add(it);
    if (known.size >= partitionCount) continue;
    const partitions = Array.from({ length: partitionCount }, (_, partition) => partition);
    missing.set(topicId, { topicName, partitions: partitions.filter((it) => !known.has(it)) });
  }
  return missing;
}

/**
 * Returns the lowest partition that may have been added since the group began to use the topic. A coordinator that has
 * taken the group over does not know the first partition count, and errs towards delivering records.
 */
export function firstAddedPartition(
  { d, groupId, group }: ShareWorkingState,
  topicId: Uuid,
): number {
  if (!hasStates(group.states, topicId)) return Infinity;
  return shareSoftOf(d.soft, groupId).firstCountByTopic.get(topicId) ?? 0;
}

function hasStates({ initialized, initializing }: SharePartitionStates, topicId: Uuid): boolean {
  return initialized.has(topicId) || initializing.has(topicId);
}

export function startInitializing(work: ShareWorkingState, topics: StateTopics): void {
  const { initializing, initialized, deleting } = work.group.states;
  const { retryAtMsByTopic, firstCountByTopic } = shareSoftOf(work.d.soft, work.groupId);
  const { nowMs, soft } = work.d;
  const retryAtMs = nowMs + soft.config.share.initializeRetryIntervalMs;
  for (const topicId of topics.keys()) {
    retryAtMsByTopic.set(topicId, retryAtMs);
    if (!hasStates(work.group.states, topicId))
      firstCountByTopic.set(topicId, soft.cluster.findTopicById(topicId)!.partitionCount);
  }
  emitStates(work, {
    initializing: joined(initializing, topics),
    initialized,
    deleting: new Map([...deleting].filter(([topicId]) => !topics.has(topicId))),
  });
}

export function onShareInitialized(d: Decision, command: ShareInitializedCommand): void {
  const { groupId, initialized, failed, ticket } = command;
  if (d.hard.shareGroupById.has(groupId)) {
    const work = openShareWorkingState(d, groupId);
    const { states } = work.group;
    // A partition that is no longer marked as initializing was deleted meanwhile, and is ignored.
    const done = only(states.initializing, initialized);
    // A failed initialization may still have taken effect, so its partition stays marked as initializing, which ensures
    // that its state is deleted with the group. `had` lists the exceptions: partitions that were already initialized (a
    // failed offset reset). They lose the mark and stay initialized.
    const had = failed.filter(({ topicId, partition }) =>
      states.initialized.get(topicId)?.partitions.includes(partition),
    );
    const rest = without(states.initializing, [...initialized, ...had]);
    const { retryAtMsByTopic } = shareSoftOf(d.soft, groupId);
    for (const { topicId } of failed) retryAtMsByTopic.set(topicId, d.nowMs + RETRY_MS);
    if (countOf(rest) < countOf(states.initializing)) {
      const all = joined(states.initialized, done);
      emitStates(work, { initializing: rest, initialized: all, deleting: states.deleting });
    }
  }
  const response: ShareRecordedReply = { errorCode: ErrorCode.NONE };
  d.out.replies.push({ ticket, response });
}

export function listShareStates(d: Decision, { groupId, ticket }: ShareListStatesCommand): void {
  const topics = d.hard.shareGroupById.get(groupId)?.states.initialized ?? new Map();
  const response: ShareStatesReply = { errorCode: ErrorCode.NONE, states: refsOf(topics) };
  d.out.replies.push({ ticket, response });
}

/** Removes deleted topics from all share groups. The share coordinator deletes its own state for them independently. */
export function onShareTopicsDeleted(d: Decision, topicIds: readonly Uuid[]): void {
  for (const { groupId, states } of d.hard.shareGroupById.values()) {
    const { initializing, initialized, deleting } = states;
    const isConcerned = (id: Uuid): boolean =>
      initializing.has(id) || initialized.has(id) || deleting.has(id);
    if (!topicIds.some(isConcerned)) continue;
    const isLeft = ([topicId]: readonly [Uuid, unknown]): boolean => !topicIds.includes(topicId);
    emitStates(openShareWorkingState(d, groupId), {
      initializing: new Map([...initializing].filter(isLeft)),
      initialized: new Map([...initialized].filter(isLeft)),
      deleting: new Map([...deleting].filter(isLeft)),
    });
    const { retryAtMsByTopic, firstCountByTopic } = shareSoftOf(d.soft, groupId);
    for (const topicId of topicIds) {
      retryAtMsByTopic.delete(topicId);
      firstCountByTopic.delete(topicId);
    }
  }
}

/**
 * Marks the share state of all the group's topics as being deleted, and returns the partitions whose state the share
 * coordinator must delete. Topics from an earlier, unfinished deletion are included.
 */
export function startDeletingAll(work: ShareWorkingState): readonly SharePartitionRef[] {
  const { initializing, initialized, deleting } = work.group.states;
  const topics = joined(joined(initialized, initializing), wholeTopics(work.d, deleting.keys()));
  if (topics.size === 0) return [];
  const names = [...topics].map(([topicId, { topicName }]) => [topicId, topicName] as const);
  const none: StateTopics = new Map();
  emitStates(work, { initializing: none, initialized: none, deleting: new Map(names) });
  return refsOf(topics);
}

/**
 * Marks the share state of these topics as being deleted, and returns the partitions whose state the share coordinator
 * must delete. A topic whose earlier deletion did not finish is included again.
 */
export function startDeleting(
  work: ShareWorkingState,
  topicIds: readonly Uuid[],
): readonly SharePartitionRef[] {
  const { initializing, initialized, deleting } = work.group.states;
  const topics = joined(
    new Map([...initialized].filter(([topicId]) => topicIds.includes(topicId))),
    wholeTopics(
      work.d,
      topicIds.filter((topicId) => deleting.has(topicId)),
    ),
  );
  if (topics.size === 0) return [];
  const names = [...topics].map(([topicId, { topicName }]) => [topicId, topicName] as const);
  emitStates(work, {
    initializing,
    initialized: new Map([...initialized].filter(([topicId]) => !topics.has(topicId))),
    deleting: new Map([...deleting, ...names]),
  });
  return refsOf(topics);
}

export function onShareStatesDeleted(d: Decision, command: ShareStatesDeletedCommand): void {
  const { groupId, topicIds, ticket } = command;
  const states = d.hard.shareGroupById.get(groupId)?.states;
  if (states !== undefined && topicIds.some((topicId) => states.deleting.has(topicId))) {
    const left = [...states.deleting].filter(([topicId]) => !topicIds.includes(topicId));
    emitStates(openShareWorkingState(d, groupId), { ...states, deleting: new Map(left) });
  }
  const response: ShareRecordedReply = { errorCode: ErrorCode.NONE };
  d.out.replies.push({ ticket, response });
}

function emitStates(work: ShareWorkingState, value: SharePartitionStates): void {
  emitShare(work, { kind: 'shareStates', groupId: work.groupId, value });
}

/** Returns true if partitions of any of these topics are being initialized. */
export function isInitializing(
  { d, group }: ShareWorkingState,
  topicNames: ReadonlySet<string>,
): boolean {
  for (const [topicId, { topicName }] of group.states.initializing) {
    if (!topicNames.has(topicName)) continue;
    if (d.soft.cluster.findTopicById(topicId) !== undefined) return true;
  }
  return false;
}

/** Returns all partitions of the given topics, omitting topics that no longer exist. */
function wholeTopics(d: Decision, topicIds: Iterable<Uuid>): StateTopics {
  const topics: Map<Uuid, { topicName: string; partitions: number[] }> = new Map();
  for (const topicId of topicIds) {
    const topic = d.soft.cluster.findTopicById(topicId);
    if (topic === undefined) continue;
    const partitions = Array.from({ length: topic.partitionCount }, (_, partition) => partition);
    topics.set(topicId, { topicName: topic.name, partitions });
  }
  return topics;
}

function joined(a: StateTopics, b: StateTopics): StateTopics {
  const topics = new Map(a);
  for (const [topicId, { topicName, partitions }] of b) {
    const all = new Set([...(a.get(topicId)?.partitions ?? []), ...partitions]);
    topics.set(topicId, { topicName, partitions: [...all].sort((x, y) => x - y) });
  }
  return topics;
}

function only(topics: StateTopics, refs: readonly SharePartitionRef[]): StateTopics {
  return filtered(topics, refs, true);
}

function without(topics: StateTopics, refs: readonly SharePartitionRef[]): StateTopics {
  return filtered(topics, refs, false);
}

function filtered(
  topics: StateTopics,
  refs: readonly SharePartitionRef[],
  isNamed: boolean,
): StateTopics {
  const named = new Set(refs.map(({ topicId, partition }) => `${topicId}:${partition}`));
  const left: Map<Uuid, { topicName: string; partitions: number[] }> = new Map();
  for (const [topicId, { topicName, partitions }] of topics) {
    const some = partitions.filter((it) => named.has(`${topicId}:${it}`) === isNamed);
    if (some.length > 0) left.set(topicId, { topicName, partitions: some });
  }
  return left;
}

function countOf(topics: StateTopics): number {
  return sumOf(topics.values(), (it) => it.partitions.length);
}

function refsOf(topics: StateTopics): SharePartitionRef[] {
  return [...topics].flatMap(([topicId, { partitions }]) =>
    partitions.map((partition) => ({ topicId, partition })),
  );
}
