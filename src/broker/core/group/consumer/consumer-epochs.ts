/**
 * Bumps the epoch of a consumer group when a subscription or a topic changes, and computes its target assignment.
 * Unlike in other modern groups (modern-epochs.ts), members vote for the assignor and may subscribe by regular
 * expression.
 */
import { inHashOrder } from '../../../../base/text/java-hash.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignor, AssignorInput, AssignorMember } from '../assignors/assignor.ts';
import { rangeAssignor } from '../assignors/assignor-range.ts';
import { uniformAssignor } from '../assignors/assignor-uniform.ts';
import type { ConsumerWorkingState, Decision } from '../group-state.ts';
import { EMPTY_TARGET, isSameTarget } from '../modern/assignment.ts';
import { modernSoftOf } from '../modern/member-timers.ts';
import {
  hashOfTopics,
  hasMetadataExpired,
  isWithinAssignmentInterval,
  markMetadataCurrent,
  targetRecords,
} from '../modern/modern-epochs.ts';
import type { ConsumerGroupView, ConsumerMember } from './consumer-hard.ts';
import { emit, subscribedTopicIds, subscribedTopicNames } from './consumer-working-state.ts';

const assignors: readonly Assignor[] = [uniformAssignor, rangeAssignor];

export function bumpGroupEpoch(work: ConsumerWorkingState, metadataHash: bigint): void {
  const value = { groupEpoch: work.group.groupEpoch + 1, metadataHash };
  emit(work, { kind: 'consumerGroup', groupId: work.groupId, value });
}

/** Returns true if the group's own topics have changed since its metadata hash was last computed. */
export function haveTopicsChanged({ d, groupId, group }: ConsumerWorkingState): boolean {
  if (!hasMetadataExpired(d, groupId)) return false;
  const { interimHash } = modernSoftOf(d.soft, groupId);
  const known =
    interimHash?.groupEpoch === group.groupEpoch ? interimHash.hash : group.metadataHash;
  if (group.hasPartitionMetadata || hashOfTopics(d, subscribedTopicNames(group)) !== known)
    return true;
  markMetadataCurrent(d, groupId);
  return false;
}

/** Keeps the loss of a replaced regex's topics from bumping the epoch before the new regex is resolved. */
export function deferBump({ d, groupId, group }: ConsumerWorkingState): void {
  const hash = hashOfTopics(d, subscribedTopicNames(group));
  modernSoftOf(d.soft, groupId).interimHash = { groupEpoch: group.groupEpoch, hash };
}

/**
 * Bumps the group epoch if `mustBump` is set or topic metadata changed
 * (GroupMetadataManager.updateSubscriptionMetadata).
 */
export function updateSubscriptionMetadata(work: ConsumerWorkingState, mustBump: boolean): void {
  const { d, groupId } = work;
  const metadataHash = hashOfTopics(d, subscribedTopicNames(work.group));
  if (mustBump || metadataHash !== work.group.metadataHash) bumpGroupEpoch(work, metadataHash);
  markMetadataCurrent(d, groupId);
  if (work.group.hasPartitionMetadata) {
    emit(work, { kind: 'consumerPartitionMetadata', groupId, isPresent: false });
  }
}

/**
 * Returns the assignor that most members request, or the first configured one if no member requests any. A tie goes to the
 * earlier one in `assignors`. But in strict mode, as in Apache Kafka, it goes to the vote of `requesterId` if no other
 * member shares that vote.
 */
export function preferredAssignor(
  d: Decision,
  group: ConsumerGroupView,
  requesterId?: string,
): string {
  const votes = new Map(assignors.map(({ name }) => [name, 0]));
  for (const { serverAssignor } of group.memberById.values()) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1);
  }
  const most = Math.max(...votes.values());
  if (most === 0) return d.soft.config.consumer.assignors[0] ?? uniformAssignor.name;
  const isRequesterFirst =
    most === 1 && requesterId !== undefined && d.soft.config.consumer.favoursRequester;
  const own = isRequesterFirst ? group.memberById.get(requesterId)?.serverAssignor : null;
  return own ?? [...votes.keys()].find((name) => votes.get(name) === most)!;
}

/**
 * Computes a new target assignment if the group epoch is ahead of the assignment epoch, at most once per assignment
 * interval (KIP-1263). Within the interval the old assignment stays in effect, and a later heartbeat retries.
 */
export function updateTargetAssignment(
  work: ConsumerWorkingState,
  requesterId: string,
  assignmentIntervalMs: number,
): void {
  const { d, group } = work;
  if (group.groupEpoch <= group.assignmentEpoch) return;
  if (isWithinAssignmentInterval(d, group, assignmentIntervalMs)) return;
  const name = preferredAssignor(d, group, requesterId);
  const assignor = assignors.find((candidate) => candidate.name === name) ?? uniformAssignor;
  const targets = assignor.assign(assignorInput(d, group));
  const epoch = { assignmentEpoch: group.groupEpoch, assignmentTimestampMs: d.wallMs };
  for (const record of targetRecords('consumer', group, targets, isSameTarget, epoch)) {
    emit(work, record);
  }
}

function assignorInput(d: Decision, group: ConsumerGroupView): AssignorInput {
  const memberById: Map<string, AssignorMember> = new Map();
  const partitionCountByTopic: Map<Uuid, number> = new Map();
  const idsBySubscription: Map<string, ReadonlySet<Uuid>> = new Map();
  // The order of the members decides among equally good assignments, so it is Apache Kafka's.
  for (const memberId of inHashOrder(group.memberById.keys())) {
    const member = group.memberById.get(memberId)!;
    const key = subscriptionKey(member);
    let topicIds = idsBySubscription.get(key);
    if (topicIds === undefined) {
      topicIds = subscribedTopicIds(d, group, member);
      for (const topicId of topicIds) {
        const topic = d.soft.cluster.findTopicById(topicId);
        if (topic !== undefined) partitionCountByTopic.set(topicId, topic.partitionCount);
      }
      idsBySubscription.set(key, topicIds);
    }
    memberById.set(memberId, {
      instanceId: member.instanceId,
      topicIds,
      target: group.targetByMember.get(memberId) ?? EMPTY_TARGET,
    });
  }
  const hasNamesAndRegex = group.memberCountByTopic.size > 0 && group.memberCountByRegex.size > 0;
  const isHomogeneous = idsBySubscription.size <= 1 && !hasNamesAndRegex;
  return { memberById, isHomogeneous, partitionCountByTopic };
}

/** Returns a key that identifies the member's subscription. Topic names contain no spaces, so it is unambiguous. */
function subscriptionKey(member: ConsumerMember): string {
  return `${member.subscribedTopicNames.join(' ')} ~${member.subscribedTopicRegex ?? ''}`;
}
