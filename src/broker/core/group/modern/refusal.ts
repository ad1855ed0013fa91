/** The errors with which all modern groups reject a request, with Apache Kafka's messages. */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { hasGroup } from '../group-kinds.ts';
import type { Decision } from '../group-state.ts';
import type { MemberProgress, ModernGroupType } from './modern-hard.ts';

/** A rejected request: the error code and Kafka's message for it. */
export type Refusal = {
  readonly kind: 'refusal';
  readonly errorCode: ErrorCode;
  readonly message: string;
};

export function isRefusal(value: object): value is Refusal {
  return 'kind' in value && value.kind === 'refusal';
}

export function refusal(errorCode: ErrorCode, message: string): Refusal {
  return { kind: 'refusal', errorCode, message };
}

export function invalidRequest(message: string): Refusal {
  return refusal(ErrorCode.INVALID_REQUEST, message);
}

/** Returns the error for an id that names no group of this type. `noun` is Kafka's wording if it names no group at all. */
export function groupNotFound(
  d: Decision,
  type: ModernGroupType,
  groupId: string,
  noun: string = 'Group',
): Refusal {
  const message = hasGroup(d, groupId)
    ? `Group ${groupId} is not a ${type} group.`
    : `${noun} ${groupId} not found.`;
  return refusal(ErrorCode.GROUP_ID_NOT_FOUND, message);
}

export function groupFull(type: ModernGroupType, maxSize: number): Refusal {
  const message = `The ${type} group has reached its maximum capacity of ${maxSize} members.`;
  return refusal(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
}

export function unknownMember(groupId: string, memberId: string): Refusal {
  const message = `Member ${memberId} is not a member of group ${groupId}.`;
  return refusal(ErrorCode.UNKNOWN_MEMBER_ID, message);
}

/** Returns true if `epoch` is the one before the member's. A member sends it if the response with the new one was lost. */
export function isPreviousEpoch(member: MemberProgress, epoch: number): boolean {
  return epoch < member.memberEpoch && epoch === member.previousMemberEpoch;
}

export function fencedMemberEpoch(
  type: ModernGroupType,
  { memberEpoch }: MemberProgress,
  epoch: number,
  detail: string = '',
): Refusal {
  const comparison = epoch > memberEpoch ? 'greater' : 'smaller';
  const message =
    `The ${type} group member has a ${comparison} member epoch (${epoch}) than the one known by the group ` +
    `coordinator (${memberEpoch})${detail}. The member must abandon all its partitions and rejoin.`;
  return refusal(ErrorCode.FENCED_MEMBER_EPOCH, message);
}

/** Returns true for an empty or whitespace-only string, but not for null (Kafka's Utils.throwIfEmptyString). */
export function isBlank(text: string | null): boolean {
  return text !== null && text.trim() === '';
}

/** Returns the error for a request of a static member, or null. `owner` is the member that has the instance id. */
export function findInstanceError(
  owner: { readonly memberId: string } | undefined,
  memberId: string,
  instanceId: string,
): Refusal | null {
  if (owner === undefined)
    return refusal(ErrorCode.UNKNOWN_MEMBER_ID, `Instance id ${instanceId} is unknown.`);
  if (owner.memberId === memberId) return null;
  const message = `Static member ${memberId} with instance id ${instanceId} was fenced by member ${owner.memberId}.`;
  return refusal(ErrorCode.FENCED_INSTANCE_ID, message);
}

export function unreleasedInstance(ownerId: string, memberId: string, instanceId: string): Refusal {
  const message =
    `Static member ${memberId} with instance id ${instanceId} cannot join the group because ` +
    `the instance id is owned by ${ownerId} member.`;
  return refusal(ErrorCode.UNRELEASED_INSTANCE_ID, message);
}
