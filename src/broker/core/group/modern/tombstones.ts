/** The tombstones that remove members from a modern group, in the order in which Apache Kafka writes and replays them. */
import type {
  ModernGroupType,
  ModernGroupView,
  RecordOfGroup,
  RecordOfMember,
} from './modern-hard.ts';

type MemberKind<Type extends ModernGroupType> = `${Type}${'Current' | 'TargetMember' | 'Member'}`;
type MemberTombstone<Type extends ModernGroupType> = RecordOfMember<MemberKind<Type>, never>;

export function memberTombstones<Type extends ModernGroupType>(
  type: Type,
  groupId: string,
  memberId: string,
): MemberTombstone<Type>[] {
  return [
    { kind: `${type}Current`, groupId, memberId, value: null },
    { kind: `${type}TargetMember`, groupId, memberId, value: null },
    { kind: `${type}Member`, groupId, memberId, value: null },
  ];
}

/** Returns the tombstones of all members and of the target assignment. The deletion of a group begins with them. */
export function membershipTombstones<Type extends ModernGroupType>(
  type: Type,
  { groupId, memberById, targetByMember }: ModernGroupView,
): (MemberTombstone<Type> | RecordOfGroup<`${Type}Target`, never>)[] {
  const tombstones = (kind: MemberKind<Type>, ids: Iterable<string>): MemberTombstone<Type>[] =>
    [...ids].map((memberId) => ({ kind, groupId, memberId, value: null }));
  return [
    ...tombstones(`${type}Current`, memberById.keys()),
    ...tombstones(`${type}TargetMember`, new Set([...memberById.keys(), ...targetByMember.keys()])),
    { kind: `${type}Target`, groupId, value: null },
    ...tombstones(`${type}Member`, memberById.keys()),
  ];
}
