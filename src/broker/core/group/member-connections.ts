/**
 * Tracks the connections on which each group member sends its requests, and so which members have disconnected.
 *
 * A member is disconnected once its client has closed all of them. A member that this coordinator has not heard from, as
 * after a reload, is not tracked, and neither is one whose connection the broker has closed: either may be alive.
 */
import { assert } from '../../../base/assert.ts';
import { getOrMake } from '../../../base/collections/maps.ts';

type TrackedMember = {
  readonly groupId: string;
  readonly memberId: string;
  readonly connectionIds: Set<number>;
  /** When the next heartbeat of a disconnected member that has shown a sign of life is due, or -Infinity. */
  expectedAtMs: number;
  /** The open connections on which that member seems to fetch. */
  readonly fetchConnectionIds: Set<number>;
};

const PRUNE_COUNT_MIN = 64;
const NONE: ReadonlyMap<string, number> = new Map();
const NO_IDS: ReadonlySet<number> = new Set();

export class MemberConnections {
  private readonly byGroup: Map<string, Map<string, TrackedMember>> = new Map();
  private readonly byConnection: Map<number, Set<TrackedMember>> = new Map();
  private readonly closedAtMsByGroup: Map<string, Map<string, number>> = new Map();
  private readonly byFetchConnection: Map<number, Set<TrackedMember>> = new Map();
  private count = 0;
  private pruneCount: number = PRUNE_COUNT_MIN;

  /** Whether enough members have been added since the last `prune` to pay for another. */
  get needsPruning(): boolean {
    return this.count >= this.pruneCount;
  }

  has(connectionId: number): boolean {
    return this.byConnection.has(connectionId) || this.byFetchConnection.has(connectionId);
  }

  /** Returns the open connections on which a member has sent requests. */
  connectionIdsOf(groupId: string, memberId: string): ReadonlySet<number> {
    return this.byGroup.get(groupId)?.get(memberId)?.connectionIds ?? NO_IDS;
  }

  /** Returns when each disconnected member closed its last connection. Some may have left the group since. */
  disconnectedOf(groupId: string): ReadonlyMap<string, number> {
    return this.closedAtMsByGroup.get(groupId) ?? NONE;
  }

  /** Returns whether any member has disconnected at `sinceMs` or later. */
  hasDisconnectSince(sinceMs: number): boolean {
    for (const times of this.closedAtMsByGroup.values()) {
      for (const closedAtMs of times.values()) if (closedAtMs >= sinceMs) return true;
    }
    return false;
  }

  expectedAtMs(groupId: string, memberId: string): number {
    return this.byGroup.get(groupId)?.get(memberId)?.expectedAtMs ?? -Infinity;
  }

  /** Notes that a disconnected member seems to fetch on a connection, and should send a request by `atMs`. */
  expect(groupId: string, memberId: string, connectionId: number, atMs: number): void {
    assert(this.disconnectedOf(groupId).has(memberId), 'only a disconnected member is expected');
    const member = this.byGroup.get(groupId)!.get(memberId)!;
    member.expectedAtMs = atMs;
    member.fetchConnectionIds.add(connectionId);
    getOrMake(this.byFetchConnection, connectionId, () => new Set()).add(member);
  }

  onRequest(groupId: string, memberId: string, connectionId: number): void {
    let member = this.byGroup.get(groupId)?.get(memberId);
    if (member?.connectionIds.has(connectionId) === true) return;
    if (member === undefined) {
      member = {
        groupId,
        memberId,
        connectionIds: new Set(),
        expectedAtMs: -Infinity,
        fetchConnectionIds: new Set(),
      };
      this.byGroup.set(groupId, (this.byGroup.get(groupId) ?? new Map()).set(memberId, member));
      this.count++;
    }
    member.connectionIds.add(connectionId);
    this.endExpectation(member);
    const members = this.byConnection.get(connectionId) ?? new Set();
    this.byConnection.set(connectionId, members.add(member));
    deleteNested(this.closedAtMsByGroup, groupId, memberId);
  }

  /** Returns the groups in which a member has now disconnected. */
  onClosed(connectionId: number, isByBroker: boolean, closedAtMs: number): Set<string> {
    const groupIds = new Set<string>();
    for (const member of this.byFetchConnection.get(connectionId) ?? []) {
      member.fetchConnectionIds.delete(connectionId);
      if (member.fetchConnectionIds.size > 0) continue;
      member.expectedAtMs = Math.min(member.expectedAtMs, closedAtMs);
      groupIds.add(member.groupId);
    }
    this.byFetchConnection.delete(connectionId);
    const members = this.byConnection.get(connectionId) ?? [];
    this.byConnection.delete(connectionId);
    for (const { groupId, memberId, connectionIds } of members) {
      const wasKnown = connectionIds.delete(connectionId);
      assert(wasKnown, 'a connection and its members refer to each other');
      if (isByBroker) this.forget(groupId, memberId);
      if (isByBroker || connectionIds.size > 0) continue;
      const times = this.closedAtMsByGroup.get(groupId) ?? new Map();
      this.closedAtMsByGroup.set(groupId, times.set(memberId, closedAtMs));
      groupIds.add(groupId);
    }
    return groupIds;
  }

  forget(groupId: string, memberId: string): void {
    const member = this.byGroup.get(groupId)?.get(memberId);
    assert(member !== undefined, 'only a tracked member is forgotten');
    for (const id of member.connectionIds) deleteNested(this.byConnection, id, member);
    this.endExpectation(member);
    deleteNested(this.byGroup, groupId, memberId);
    deleteNested(this.closedAtMsByGroup, groupId, memberId);
    this.count--;
  }

  /** Forgets the former members. This saves a call in each of the many places where a group loses a member. */
  prune(isMember: (groupId: string, memberId: string) => boolean): void {
    for (const [groupId, members] of this.byGroup) {
      for (const memberId of members.keys()) {
        if (!isMember(groupId, memberId)) this.forget(groupId, memberId);
      }
    }
    this.pruneCount = Math.max(PRUNE_COUNT_MIN, 2 * this.count);
  }

  private endExpectation(member: TrackedMember): void {
    for (const id of member.fetchConnectionIds) deleteNested(this.byFetchConnection, id, member);
    member.fetchConnectionIds.clear();
    member.expectedAtMs = -Infinity;
  }
}

function deleteNested<Key, Inner>(
  map: Map<Key, { readonly size: number; delete(inner: Inner): boolean }>,
  key: Key,
  inner: Inner,
): void {
  const collection = map.get(key);
  if (collection?.delete(inner) === true && collection.size === 0) map.delete(key);
}
