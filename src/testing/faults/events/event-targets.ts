/** Finds the members, groups and coordinators that an event concerns. */
import type { GroupStatus, MemberStatus } from '../../../broker/core/group/group-status.ts';
import type { Parts } from '../../../broker/parts.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { byAssignment } from '../../verdict/model/attribution.ts';
import {
  type FetchedPartition,
  partitionsOf,
  resourcesOf,
  type SeenRequest,
} from '../seen-request.ts';
import type { FaultOptions } from '../types.ts';

export type Membership = { readonly group: GroupStatus; readonly member: MemberStatus };

/** A group id or transactional id, with the part of a broker that coordinates it. */
export type Coordinated = { readonly coordinator: 'groups' | 'transactions'; readonly key: string };

/** What causes an event: a request, if any, and the partitions for which its response has records. */
export type Cause = {
  readonly seen: SeenRequest | null;
  readonly fetched?: readonly FetchedPartition[];
};

/**
 * Returns the memberships of the client that caused an event, at most one for each group.
 *
 * A request with a member id identifies its member. A Fetch does not, so the member is the one with the same client id
 * that is assigned a fetched partition. For any other request, the member with the same client id is preferred.
 */
export function findMemberships(
  brokers: readonly Parts[],
  fault: Pick<FaultOptions, 'group' | 'clientId'>,
  cause: Cause,
): Membership[] {
  const groupId = fault.group ?? idOf(cause.seen, 'group');
  if (groupId === undefined && cause.seen?.api.key !== ApiKey.Fetch) return [];
  return brokers.flatMap(({ groups, nowMs, wallMs }) =>
    (groupId === undefined ? groups.groupIds() : [groupId]).flatMap((id) => {
      const group = groups.statusOf(id, nowMs, wallMs);
      const member = group && pickMember(group.members, fault.clientId, cause);
      return member === undefined ? [] : [{ group: group!, member }];
    }),
  );
}

function pickMember(
  members: readonly MemberStatus[],
  clientId: string | undefined,
  { seen, fetched = [] }: Cause,
): MemberStatus | undefined {
  if (seen === null)
    return members.find((it) => clientId === undefined || it.clientId === clientId);
  const { memberId } = seen.request;
  if (typeof memberId === 'string' && (memberId !== '' || seen.api.key === ApiKey.JoinGroup)) {
    return members.find((it) => it.memberId === memberId);
  }
  const own = members.filter((it) => it.clientId === (seen.clientId ?? ''));
  if (seen.api.key !== ApiKey.Fetch) return own[0] ?? members[0];
  const partitions = fetched.length > 0 ? fetched : partitionsOf(seen);
  // An incremental fetch may list no partition.
  if (partitions.length === 0) return own[0];
  const ownsOne = ({ assignment }: MemberStatus): boolean =>
    partitions.some(({ topic, partition }) =>
      assignment.some((it) => it.topic === topic && it.partitions.includes(partition)),
    );
  return byAssignment(seen.clientId ?? '', own, (it) => (ownsOne(it) ? it : null)).candidates[0];
}

/** Returns the ids whose coordinators an event moves: the one that the fault names, or else those of the request. */
export function findCoordinated(
  brokers: readonly Parts[],
  fault: Pick<FaultOptions, 'group' | 'transactionalId'>,
  cause: Cause,
): Coordinated[] {
  const { seen } = cause;
  if (fault.group !== undefined) return [{ coordinator: 'groups', key: fault.group }];
  // TxnOffsetCommit has a transactional id, but goes to the group coordinator.
  const isForGroup = seen?.api.key === ApiKey.TxnOffsetCommit;
  const key = fault.transactionalId ?? (isForGroup ? undefined : idOf(seen, 'transactionalId'));
  if (key !== undefined) return [{ coordinator: 'transactions', key }];
  const named = idOf(seen, 'group');
  if (named !== undefined) return [{ coordinator: 'groups', key: named }];
  return findMemberships(brokers, {}, cause).map(({ group }) => ({
    coordinator: 'groups',
    key: group.groupId,
  }));
}

/** Returns the first group id or transactional id in a request. */
function idOf(seen: SeenRequest | null, role: 'group' | 'transactionalId'): string | undefined {
  for (const resources of seen === null ? [] : resourcesOf(seen)) {
    if (resources[role]) return String(resources[role]);
  }
  return undefined;
}
