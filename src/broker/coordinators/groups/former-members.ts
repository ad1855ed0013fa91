/**
 * The members that a test has removed from their groups, by restoring a snapshot or expiring the sessions, and whose
 * consumers do not know it yet. They keep their early Fetch responses (`early-fetches.ts`), because KafkaJS sends no
 * heartbeat while a Fetch is pending, and kafka-go cannot rejoin.
 *
 * A former member is forgotten when its consumer rejoins, leaves or disconnects, and at the latest when its session would
 * have ended. Otherwise a reader outside the group could take its place.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import type { AssignedMember, Assignee, Assignees } from '../../core/group/assignees.ts';
import type { GroupRequest } from '../../core/group/group-command.ts';
import { JOIN_GROUP_EPOCH } from '../../core/group/modern/modern-hard.ts';

/** A member whose consumer is connected to the coordinator, as plain data that a recording can store. */
export type ConnectedMember = AssignedMember & {
  /** The connections that carry its group requests. */
  readonly connectionIds: readonly number[];
  readonly sessionEndMs: number;
};

export class FormerMembers {
  private readonly assignees: Assignees;
  private readonly byGroup: Map<string, Map<string, ConnectedMember>> = new Map();
  /** No session ends before this time. */
  private nextEndMs: number = Infinity;

  constructor(assignees: Assignees) {
    this.assignees = assignees;
  }

  get isEmpty(): boolean {
    return this.byGroup.size === 0;
  }

  has({ groupId, memberId }: Assignee): boolean {
    return this.byGroup.get(groupId)?.has(memberId) === true;
  }

  all(): ConnectedMember[] {
    return [...this.byGroup.values()].flatMap((members) => [...members.values()]);
  }

  /** Takes members that are about to be removed. */
  add(members: readonly ConnectedMember[]): void {
    for (const member of members) {
      getOrMake(this.byGroup, member.groupId, () => new Map()).set(member.memberId, member);
      this.nextEndMs = Math.min(this.nextEndMs, member.sessionEndMs);
      this.assignees.onGroupChanged(member.groupId);
    }
  }

  groupIds(): Iterable<string> {
    return this.byGroup.keys();
  }

  /** Returns a group's current members, and those former members that it does not have. */
  including(groupId: string, current: AssignedMember[]): AssignedMember[] {
    const former = this.byGroup.get(groupId);
    if (former === undefined) return current;
    const currentIds = new Set(current.map(({ memberId }) => memberId));
    return [...current, ...[...former.values()].filter((it) => !currentIds.has(it.memberId))];
  }

  /** A consumer usually rejoins without its member id, so its connection identifies it. */
  onRequest(groupId: string, request: GroupRequest): void {
    if (!this.byGroup.has(groupId)) return;
    if (request.kind === 'leave') {
      const leavingIds = new Set(request.members.map(({ memberId }) => memberId));
      this.forget(groupId, ({ memberId }) => leavingIds.has(memberId));
    } else if (
      request.kind === 'join' ||
      ((request.kind === 'consumerHeartbeat' || request.kind === 'streamsHeartbeat') &&
        request.memberEpoch <= JOIN_GROUP_EPOCH)
    ) {
      this.forget(groupId, (it) => it.connectionIds.some((id) => id === request.connectionId));
    }
  }

  onConnectionClosed(connectionId: number): void {
    for (const groupId of this.byGroup.keys())
      this.forget(groupId, ({ connectionIds }) => connectionIds.includes(connectionId));
  }

  expire(nowMs: number): void {
    if (nowMs < this.nextEndMs) return;
    for (const groupId of this.byGroup.keys())
      this.forget(groupId, ({ sessionEndMs }) => sessionEndMs <= nowMs);
    this.nextEndMs = this.all().reduce((endMs, it) => Math.min(endMs, it.sessionEndMs), Infinity);
  }

  private forget(groupId: string, isGone: (member: ConnectedMember) => boolean): void {
    const members = this.byGroup.get(groupId)!;
    for (const member of members.values()) {
      if (!isGone(member)) continue;
      members.delete(member.memberId);
      this.assignees.onGroupChanged(groupId);
    }
    if (members.size === 0) this.byGroup.delete(groupId);
  }
}
