/**
 * Decides when the group epoch of a consumer group is bumped (a subscription or a topic changes), and when a new target
 * assignment is computed.
 */
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignor, AssignorMember } from '../assignors/assignor.ts';
import { rangeAssignor } from '../assignors/assignor-range.ts';
import { uniformAssignor } from '../assignors/assignor-uniform.ts';
import type { ConsumerWorkingState, Decision } from '../group-state.ts';
import { groupHash } from '../metadata-hash.ts';
import { type ConsumerGroupView, type ConsumerMember, EMPTY_TARGET } from './consumer-hard.ts';
import { isSameTarget } from './consumer-reconcile.ts';
import { consumerTimersOf } from './consumer-timers.ts';
import { emit, subscribedTopicIds, subscribedTopicNames } from './consumer-working-state.ts';

const assignors: readonly Assignor[] = [uniformAssignor, rangeAssignor];
/** Maps the Java class names that `group.consumer.assignors` accepts to the assignors' short names. */
const assignorByClass: ReadonlyMap<string, string> = new Map([
  ['org.apache.kafka.coordinator.group.assignor.UniformAssignor', 'uniform'],
  ['org.apache.kafka.coordinator.group.assignor.RangeAssignor', 'range'],
]);

/** Returns the names of the configured assignors that are implemented, in config order. The first is the default. */
export function assignorNames(configured: readonly string[]): string[] {
  const names = configured.map((name) => assignorByClass.get(name) ?? name);
  return names.filter((name) => assignors.some((assignor) => assignor.name === name));
}

export function bumpGroupEpoch(work: ConsumerWorkingState, metadataHash: bigint): void {
  const value = { groupEpoch: work.group.groupEpoch + 1, metadataHash };
  emit(work, { kind: 'consumerGroup', groupId: work.groupId, value });
}

/**
 * Bumps the group epoch if `mustBump` is set or topic metadata changed
 * (GroupMetadataManager.updateSubscriptionMetadata).
 */
export function updateSubscriptionMetadata(work: ConsumerWorkingState, mustBump: boolean): void {
  const { d, groupId } = work;
  const metadataHash = hashOfTopics(d, subscribedTopicNames(work.group));
  if (mustBump || metadataHash !== work.group.metadataHash) bumpGroupEpoch(work, metadataHash);
  consumerTimersOf(d.soft, groupId).metadataVersion = d.soft.metadataVersion;
  if (work.group.hasPartitionMetadata) {
    emit(work, { kind: 'consumerPartitionMetadata', groupId, isPresent: false });
  }
}

export function hasMetadataExpired(work: ConsumerWorkingState): boolean {
  const { soft } = work.d;
  return consumerTimersOf(soft, work.groupId).metadataVersion < soft.metadataVersion;
}

export function hashOfTopics(d: Decision, names: ReadonlySet<string>): bigint {
  const hashByTopic: Map<string, bigint> = new Map();
  for (const name of names) {
    const hash = d.soft.cluster.findTopicHash(name);
    if (hash !== undefined) hashByTopic.set(name, hash);
  }
  return groupHash(hashByTopic);
}

/** Returns the assignor that most members request, or the first configured one if no member requests any. */
export function preferredAssignor(d: Decision, group: ConsumerGroupView): string {
  const votes: Map<string, number> = new Map();
  for (const { serverAssignor } of group.memberById.values()) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1);
  }
  let winner = d.soft.config.consumer.assignors[0] ?? uniformAssignor.name;
  let winnerVotes = 0;
  for (const [name, count] of votes) {
    if (count > winnerVotes) {
      winner = name;
      winnerVotes = count;
    }
  }
  return winner;
}

/**
 * Computes a new target assignment if the group epoch is ahead of the assignment epoch, at most once per assignment
 * interval (KIP-1263). Within the interval the old assignment stays in effect, and a later heartbeat retries.
 */
export function updateTargetAssignment(
  work: ConsumerWorkingState,
  assignmentIntervalMs: number,
): void {
  const { d, groupId, group } = work;
  if (group.groupEpoch <= group.assignmentEpoch) return;
  if (isWithinAssignmentInterval(d, group.assignmentTimestampMs, assignmentIntervalMs)) return;
  const name = preferredAssignor(d, group);
  const assignor = assignors.find((candidate) => candidate.name === name) ?? uniformAssignor;
  const output = assignor.assign(assignorInput(d, group));
  for (const [memberId, value] of output) {
    if (isSameTarget(value, group.targetByMember.get(memberId))) continue;
    emit(work, { kind: 'consumerTargetMember', groupId, memberId, value });
  }
  const value = { assignmentEpoch: work.group.groupEpoch, assignmentTimestampMs: d.wallMs };
  emit(work, { kind: 'consumerTarget', groupId, value });
}

/**
 * Returns true if it is too early for a new target assignment, because the last one was computed less than
 * `assignmentIntervalMs` ago. Returns false if none has been computed yet.
 */
export function isWithinAssignmentInterval(
  { wallMs }: Decision,
  assignmentTimestampMs: number,
  assignmentIntervalMs: number,
): boolean {
  const elapsedMs = wallMs - assignmentTimestampMs;
  return assignmentTimestampMs !== 0 && elapsedMs >= 0 && elapsedMs < assignmentIntervalMs;
}

function assignorInput(d: Decision, group: ConsumerGroupView): Parameters<Assignor['assign']>[0] {
  const memberById: Map<string, AssignorMember> = new Map();
  const partitionCountByTopic: Map<Uuid, number> = new Map();
  const idsBySubscription: Map<string, ReadonlySet<Uuid>> = new Map();
  const subscriptionBySet: Map<string, ReadonlySet<Uuid>> = new Map();
  for (const [memberId, member] of group.memberById) {
    const key = subscriptionKey(member);
    let topicIds = idsBySubscription.get(key);
    if (topicIds === undefined) {
      const found = subscribedTopicIds(d, group, member);
      for (const topicId of found) {
        const topic = d.soft.cluster.findTopicById(topicId);
        if (topic !== undefined) partitionCountByTopic.set(topicId, topic.partitionCount);
      }
      const setKey = [...found].sort().join();
      topicIds = subscriptionBySet.get(setKey) ?? found;
      subscriptionBySet.set(setKey, topicIds);
      idsBySubscription.set(key, topicIds);
    }
    memberById.set(memberId, {
      instanceId: member.instanceId,
      topicIds,
      target: group.targetByMember.get(memberId) ?? EMPTY_TARGET,
    });
  }
  return { memberById, isHomogeneous: subscriptionBySet.size <= 1, partitionCountByTopic };
}

/** Returns a key that identifies the member's subscription. Topic names contain no spaces, so it is unambiguous. */
function subscriptionKey(member: ConsumerMember): string {
  return `${member.subscribedTopicNames.join(' ')} ~${member.subscribedTopicRegex ?? ''}`;
}
