/**
 * The `simple` assignor for share groups (SimpleAssignor, KIP-932). Every partition gets one member or, if there are
 * more members than partitions, the same number of members. Members' partition counts differ by at most one, and
 * members keep their partitions where possible.
 */
import { getOrMake } from '../../../../base/collections/maps.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { AssignorMember } from '../assignors/assignor.ts';
import type { Assignment } from '../modern/assignment.ts';

export const SIMPLE_ASSIGNOR_NAME = 'simple';

export type ShareAssignorInput = {
  readonly memberById: ReadonlyMap<string, AssignorMember>;
  /** The assignable partitions of each subscribed topic, in ascending order. */
  readonly assignableByTopic: ReadonlyMap<Uuid, readonly number[]>;
};

type Slot = { readonly topicId: Uuid; readonly partition: number };

type AssignedMember = {
  readonly target: Assignment;
  readonly assigned: Map<Uuid, number[]>;
  /**
   * The partitions that the member has received in the current `spread` call, as indexes into the list of partitions
   * (`slots`) that this call distributes.
   */
  readonly slots: Set<number>;
  wanted: number;
};

/** Returns an assignment for every input member. Partitions are sorted, and topics without partitions are omitted. */
export function assignShares(input: ShareAssignorInput): ReadonlyMap<string, Assignment> {
  const sharerById: Map<string, AssignedMember> = new Map();
  for (const [memberId, { target }] of input.memberById) {
    sharerById.set(memberId, { target, assigned: new Map(), slots: new Set(), wanted: 0 });
  }
  for (const { topicIds, members } of subscriberSets(input)) {
    const slots = topicIds.flatMap((topicId) =>
      (input.assignableByTopic.get(topicId) ?? []).map((partition) => ({ topicId, partition })),
    );
    const sharers = members.map((memberId) => sharerById.get(memberId)!);
    if (slots.length > 0) spread(slots, sharers);
  }
  return new Map([...sharerById].map(([memberId, { assigned }]) => [memberId, assigned]));
}

type SubscriberSet = { readonly topicIds: readonly Uuid[]; readonly members: readonly string[] };

/**
 * Splits the topics into sets that are assigned independently, each with its subscribers. As in Kafka, all topics form
 * one set if all members have the same subscription; otherwise each topic is its own set.
 */
function subscriberSets({ memberById }: ShareAssignorInput): SubscriberSet[] {
  const membersByTopic: Map<Uuid, string[]> = new Map();
  for (const [memberId, { topicIds }] of memberById) {
    for (const topicId of topicIds) getOrMake(membersByTopic, topicId, () => []).push(memberId);
  }
  const isHomogeneous = [...membersByTopic.values()].every(
    (members) => members.length === memberById.size,
  );
  if (isHomogeneous)
    return [{ topicIds: [...membersByTopic.keys()], members: [...memberById.keys()] }];
  return [...membersByTopic].map(([topicId, members]) => ({ topicIds: [topicId], members }));
}

function spread(slots: readonly Slot[], sharers: readonly AssignedMember[]): void {
  const membersPerSlot = Math.ceil(sharers.length / slots.length);
  const total = membersPerSlot * slots.length;
  const memberCounts = new Array<number>(slots.length).fill(0);
  sharers.forEach((sharer, i) => {
    sharer.slots.clear();
    sharer.wanted =
      Math.ceil((total * (i + 1)) / sharers.length) - Math.ceil((total * i) / sharers.length);
  });
  keep(slots, sharers, memberCounts, membersPerSlot);
  fill(sharers, memberCounts, membersPerSlot);
  for (const { slots: indexes, assigned } of sharers) {
    for (const index of [...indexes].sort((a, b) => a - b)) {
      const { topicId, partition } = slots[index]!;
      getOrMake(assigned, topicId, () => []).push(partition);
    }
  }
}

/** Lets each member keep its current partitions, up to its quota and up to `membersPerSlot` members per partition. */
function keep(
  slots: readonly Slot[],
  sharers: readonly AssignedMember[],
  memberCounts: number[],
  membersPerSlot: number,
): void {
  const indexByTopic: Map<Uuid, Map<number, number>> = new Map();
  slots.forEach(({ topicId, partition }, index) => {
    const indexes = getOrMake(indexByTopic, topicId, () => new Map());
    indexes.set(partition, index);
  });
  for (const sharer of sharers) {
    for (const [topicId, indexes] of indexByTopic) {
      for (const partition of sharer.target.get(topicId) ?? []) {
        const index = indexes.get(partition);
        if (index === undefined || memberCounts[index]! >= membersPerSlot) continue;
        if (sharer.slots.size >= sharer.wanted) break;
        sharer.slots.add(index);
        memberCounts[index]!++;
      }
    }
  }
}

/**
 * Assigns partitions round-robin to the members that are below their quota, until each partition has `membersPerSlot`
 * members. A partition gets fewer members, but at least one, if every member that is below its quota already has it.
 */
function fill(
  sharers: readonly AssignedMember[],
  memberCounts: number[],
  membersPerSlot: number,
): void {
  const unfilled = sharers.filter(({ slots, wanted }) => slots.size < wanted);
  let at = 0;
  memberCounts.forEach((count, index) => {
    let missing = membersPerSlot - count;
    for (let looks = unfilled.length; looks > 0 && missing > 0; looks--) {
      at %= unfilled.length;
      const sharer = unfilled[at]!;
      if (sharer.slots.has(index)) {
        at++;
        continue;
      }
      sharer.slots.add(index);
      missing--;
      if (sharer.slots.size < sharer.wanted) at++;
      else unfilled.splice(at, 1);
    }
  });
}
