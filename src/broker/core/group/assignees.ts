/**
 * Finds the group members that may have sent a Fetch. A Fetch names no member, so these are the members with its client
 * id and host that are assigned a fetched partition.
 *
 * One index covers all groups of a broker, so a lookup costs the same however many groups share a client id. It is
 * built on first use, and afterwards reads only the groups that have changed.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import { Tally } from '../../../base/collections/tally.ts';
import type { Joined } from '../../../protocol/libraries/client-signatures.ts';
import {
  type ClientLibrary,
  findJoiningLibrary,
} from '../../../protocol/libraries/known-clients.ts';
import { type GroupLookupContext, groupStatus, type MemberStatus } from './group-status.ts';

export type FetchSender = Pick<MemberStatus, 'clientId' | 'clientHost'>;
type FetchedPartition = { readonly topic: string; readonly partitionIndex: number };
export type Assignee = { readonly groupId: string; readonly memberId: string };

export type AssignedMember = Assignee &
  FetchSender &
  Pick<MemberStatus, 'assignment'> & {
    /** The library that the member's JoinGroup suggests, among those that report no name. */
    readonly library: ClientLibrary | null;
  };

/** The members of one client that are assigned one partition, and how many of them each library has. */
export type PartitionAssignees = {
  readonly members: Set<Assignee>;
  readonly libraries: Tally<ClientLibrary | null>;
};

/** The groups that a broker coordinates and has loaded. */
export interface AssignmentSource {
  groupIds(): Iterable<string>;
  assignedMembers(groupId: string): readonly AssignedMember[];
}

/** An index that is no longer used is dropped when this many groups have changed, so that it does not collect their ids. */
const CHANGED_GROUPS_MAX = 10_000;

export class Assignees {
  private readonly source: AssignmentSource;
  private readonly membersByGroup: Map<string, readonly AssignedMember[]> = new Map();
  /** By `clientKey`, topic and partition index. Inner maps are removed when they become empty. */
  private readonly byClient: Map<string, Map<string, Map<number, PartitionAssignees>>> = new Map();
  /** The groups to read before the next lookup. Null means all. */
  private changedGroupIds: Set<string> | null = null;

  constructor(source: AssignmentSource) {
    this.source = source;
  }

  /** Returns the sender's members for each partition, in order. The entries are valid until the next call. */
  find(
    sender: FetchSender,
    partitions: readonly FetchedPartition[],
  ): (PartitionAssignees | undefined)[] {
    this.update();
    const byTopic = this.byClient.get(clientKey(sender));
    return partitions.map((it) => byTopic?.get(it.topic)?.get(it.partitionIndex));
  }

  onGroupChanged(groupId: string): void {
    if (this.changedGroupIds?.add(groupId).size === CHANGED_GROUPS_MAX) this.reset();
  }

  /** Forgets all groups, because the broker has loaded or dropped some. */
  reset(): void {
    this.changedGroupIds = null;
    this.membersByGroup.clear();
    this.byClient.clear();
  }

  private update(): void {
    if (this.changedGroupIds?.size === 0) return;
    for (const groupId of this.changedGroupIds ?? this.source.groupIds()) {
      for (const member of this.membersByGroup.get(groupId) ?? []) this.remove(member);
      const members = this.source.assignedMembers(groupId);
      for (const member of members) this.add(member);
      if (members.length === 0) this.membersByGroup.delete(groupId);
      else this.membersByGroup.set(groupId, members);
    }
    this.changedGroupIds = new Set();
  }

  private add(member: AssignedMember): void {
    const key = clientKey(member);
    for (const { topic, partitions } of member.assignment) {
      for (const index of partitions) {
        const byTopic = getOrMake(this.byClient, key, () => new Map());
        const byIndex = getOrMake(byTopic, topic, () => new Map<number, PartitionAssignees>());
        const { members, libraries } = getOrMake(byIndex, index, newPartitionAssignees);
        // The leader of a classic group can list a partition twice.
        if (!members.has(member)) libraries.add(member.library);
        members.add(member);
      }
    }
  }

  private remove(member: AssignedMember): void {
    const key = clientKey(member);
    const byTopic = this.byClient.get(key);
    if (byTopic === undefined) return;
    for (const { topic, partitions } of member.assignment) {
      const byIndex = byTopic.get(topic);
      if (byIndex === undefined) continue;
      for (const index of partitions) {
        const assignees = byIndex.get(index);
        if (assignees?.members.delete(member) !== true) continue;
        assignees.libraries.remove(member.library);
        if (assignees.members.size === 0) byIndex.delete(index);
      }
      if (byIndex.size === 0) byTopic.delete(topic);
    }
    if (byTopic.size === 0) this.byClient.delete(key);
  }
}

/** Returns the members of a group that send Fetch requests. The members of a share group send ShareFetch instead. */
export function assignedMembers(context: GroupLookupContext, groupId: string): AssignedMember[] {
  const status = groupStatus(context, groupId);
  if (status === undefined || status.protocol === 'share') return [];
  return status.members.map(({ memberId, clientId, clientHost, assignment }) => {
    const classic =
      context.soft.groupById.get(groupId)?.memberById.get(memberId) ??
      context.hard.consumerGroupById.get(groupId)?.memberById.get(memberId)?.classic;
    const library = findJoiningLibrary(classic?.protocols ?? []);
    return { groupId, memberId, clientId, clientHost, assignment, library };
  });
}

export function joinedAs(
  library: ClientLibrary,
  partitions: readonly PartitionAssignees[],
): Joined {
  if (partitions.some((it) => it.libraries.count(library) === 0)) return 'none';
  return partitions.every((it) => it.libraries.size === 1) ? 'all' : 'some';
}

export function clientKey({ clientId, clientHost }: FetchSender): string {
  return `${clientHost} ${clientId}`;
}

function newPartitionAssignees(): PartitionAssignees {
  return { members: new Set(), libraries: new Tally() };
}
