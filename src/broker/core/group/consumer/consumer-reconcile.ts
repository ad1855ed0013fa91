/**
 * Moves one member a step from its current assignment towards its target assignment (CurrentAssignmentBuilder).
 *
 * Revocation comes first: while a member still owns a partition that it must revoke, it keeps its epoch and is sent
 * only the partitions that it may keep. It receives a new partition only when no other member has it assigned or
 * pending revocation. A partition therefore never has two owners.
 */
import { assert } from '../../../../base/assert.ts';
import { hasSameEntries, isSameMap } from '../../../../base/collections/equality.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignment } from '../modern/assignment.ts';
import { MemberState } from '../modern/modern-hard.ts';
import {
  type ConsumerMember,
  type CurrentAssignment,
  NO_PARTITIONS,
  type PartitionEpochs,
} from './consumer-hard.ts';

export type OwnedPartitions = readonly {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}[];

export type Reconciliation = {
  readonly member: ConsumerMember;
  readonly assignmentEpoch: number;
  readonly target: Assignment;
  /** The topics that the member subscribes to, by name or by regular expression. */
  readonly subscribedTopicIds: ReadonlySet<Uuid>;
  readonly hasSubscriptionChanged: boolean;
  /** The partitions that the member reports as owned, or null if the request omits them. */
  readonly owned: OwnedPartitions | null;
  /** Returns true if another member still owns the partition. */
  readonly isHeld: (topicId: Uuid, partition: number) => boolean;
};

export function isReconciledTo(member: ConsumerMember, assignmentEpoch: number): boolean {
  return member.state === MemberState.STABLE && member.memberEpoch === assignmentEpoch;
}

/** Returns the member's next assignment and state, or `null` if nothing changes. */
export function reconcile(r: Reconciliation): CurrentAssignment | null {
  const after = step(r);
  if (after !== null) assertHandover(r, after);
  return after;
}

/** Asserts the rules that keep a partition from having two owners. They hold for any stored state of the member. */
function assertHandover(r: Reconciliation, after: CurrentAssignment): void {
  const { memberEpoch, assigned } = r.member;
  assert(
    after.memberEpoch === memberEpoch || after.pendingRevocation.size === 0,
    'a member keeps its epoch until it has revoked its partitions',
  );
  for (const [topicId, epochs] of after.assigned) {
    for (const partition of epochs.keys()) {
      const isKept = has(assigned, topicId, partition);
      assert(isKept || !r.isHeld(topicId, partition), 'a member receives only free partitions');
    }
  }
  for (const { topicId, partitions } of r.owned ?? []) {
    for (const partition of partitions) {
      assert(
        !has(assigned, topicId, partition) ||
          has(after.assigned, topicId, partition) ||
          has(after.pendingRevocation, topicId, partition),
        'a partition is not released while its member reports it as owned',
      );
    }
  }
}

function has(partitions: PartitionEpochs, topicId: Uuid, partition: number): boolean {
  return partitions.get(topicId)?.has(partition) === true;
}

function step(r: Reconciliation): CurrentAssignment | null {
  const { member } = r;
  if (member.state === MemberState.STABLE) {
    if (member.memberEpoch !== r.assignmentEpoch) return nextAssignment(r);
    return r.hasSubscriptionChanged ? dropUnsubscribed(r) : null;
  }
  if (
    member.state === MemberState.UNREVOKED_PARTITIONS &&
    ownsAny(r.owned, member.pendingRevocation)
  ) {
    return r.hasSubscriptionChanged ? dropUnsubscribed(r) : null;
  }
  return nextAssignment(r);
}

/**
 * Returns true if `owned`, the partitions that a member reports, includes any of `partitions`. Also returns true if
 * `owned` is null, because a member that sent no report may still own them.
 */
function ownsAny(owned: OwnedPartitions | null, partitions: PartitionEpochs): boolean {
  if (owned === null) return true;
  return owned.some(({ topicId, partitions: numbers }) => {
    const epochs = partitions.get(topicId);
    return epochs !== undefined && numbers.some((partition) => epochs.has(partition));
  });
}

function dropUnsubscribed(r: Reconciliation): CurrentAssignment | null {
  const { member } = r;
  const assigned: Map<Uuid, ReadonlyMap<number, number>> = new Map();
  const revoked: Map<Uuid, ReadonlyMap<number, number>> = new Map(member.pendingRevocation);
  for (const [topicId, epochs] of member.assigned) {
    if (r.subscribedTopicIds.has(topicId)) assigned.set(topicId, epochs);
    else revoked.set(topicId, new Map([...(revoked.get(topicId) ?? []), ...epochs]));
  }
  if (assigned.size === member.assigned.size) return null;
  return revoked.size > 0 && ownsAny(r.owned, revoked)
    ? next(member, member.memberEpoch, MemberState.UNREVOKED_PARTITIONS, assigned, revoked)
    : next(member, member.memberEpoch, member.state, assigned, member.pendingRevocation);
}

function nextAssignment(r: Reconciliation): CurrentAssignment {
  const { member, target, assignmentEpoch } = r;
  const kept: Map<Uuid, Map<number, number>> = new Map();
  const revoked: Map<Uuid, Map<number, number>> = new Map();
  const added: { readonly topicId: Uuid; readonly partition: number }[] = [];
  let isWaiting = false;
  for (const topicId of new Set([...target.keys(), ...member.assigned.keys()])) {
    const wanted = r.subscribedTopicIds.has(topicId) ? (target.get(topicId) ?? []) : [];
    const wantedSet = new Set(wanted);
    const current = member.assigned.get(topicId);
    for (const [partition, epoch] of current ?? []) {
      put(wantedSet.has(partition) ? kept : revoked, topicId, partition, epoch);
    }
    for (const partition of wanted) {
      if (current?.has(partition) === true) continue;
      if (r.isHeld(topicId, partition)) isWaiting = true;
      else added.push({ topicId, partition });
    }
  }
  if (revoked.size > 0 && ownsAny(r.owned, revoked)) {
    return next(member, member.memberEpoch, MemberState.UNREVOKED_PARTITIONS, kept, revoked);
  }
  for (const { topicId, partition } of added) put(kept, topicId, partition, assignmentEpoch);
  const state = isWaiting ? MemberState.UNRELEASED_PARTITIONS : MemberState.STABLE;
  return next(member, assignmentEpoch, state, kept, NO_PARTITIONS);
}

function put(
  partitions: Map<Uuid, Map<number, number>>,
  topicId: Uuid,
  partition: number,
  epoch: number,
): void {
  const epochs = partitions.get(topicId);
  if (epochs === undefined) partitions.set(topicId, new Map([[partition, epoch]]));
  else epochs.set(partition, epoch);
}

/**
 * Builds the member's next `CurrentAssignment`. As in Kafka's updateMemberEpoch, the member's present epoch becomes
 * `previousMemberEpoch` even if the epoch does not change.
 */
function next(
  member: ConsumerMember,
  memberEpoch: number,
  state: number,
  assigned: PartitionEpochs,
  pendingRevocation: PartitionEpochs,
): CurrentAssignment {
  return {
    memberEpoch,
    previousMemberEpoch: member.memberEpoch,
    state,
    assigned,
    pendingRevocation,
  };
}

export function isSameCurrent(a: CurrentAssignment, b: CurrentAssignment): boolean {
  return (
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    a.state === b.state &&
    isSameEpochs(a.assigned, b.assigned) &&
    isSameEpochs(a.pendingRevocation, b.pendingRevocation)
  );
}

export function isSameEpochs(a: PartitionEpochs, b: PartitionEpochs): boolean {
  return a === b || isSameMap(a, b, hasSameEntries);
}
