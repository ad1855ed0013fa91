/**
 * Finds the group members that may have sent a Fetch. A Fetch names no member, so these are the members with its client
 * id and host that are assigned a fetched partition.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import type { GroupStatus, MemberStatus } from './group-status.ts';

export type FetchSender = Pick<MemberStatus, 'clientId' | 'clientHost'>;
type FetchedPartition = { readonly topic: string; readonly partitionIndex: number };
export type Assignee = { readonly groupId: string; readonly memberId: string };

/** The members of one client, by topic and partition index. Each member is one object. */
type ClientAssignments = Map<string, Map<number, Assignee[]>>;

/** An index of the assignments of some groups. It does not follow later changes. */
export class Assignees {
  private readonly byClientId: Map<string, Map<string, ClientAssignments>> = new Map();

  constructor(groups: readonly GroupStatus[]) {
    for (const { groupId, protocol, members } of groups) {
      // The members of a share group send ShareFetch instead.
      if (protocol !== 'share') for (const member of members) this.add(groupId, member);
    }
  }

  /** Adds the sender's members to the entry of each partition that they are assigned. */
  collect<Partition extends FetchedPartition>(
    { clientId, clientHost }: FetchSender,
    partitions: readonly Partition[],
    found: Map<Partition, Assignee[]>,
  ): void {
    const assignments = this.byClientId.get(clientId)?.get(clientHost);
    if (assignments === undefined) return;
    for (const partition of partitions) {
      const assignees = assignments.get(partition.topic)?.get(partition.partitionIndex);
      if (assignees !== undefined) getOrMake(found, partition, () => []).push(...assignees);
    }
  }

  private add(groupId: string, { memberId, clientId, clientHost, assignment }: MemberStatus): void {
    const assignee = { groupId, memberId };
    const byHost = getOrMake(this.byClientId, clientId, () => new Map<string, ClientAssignments>());
    const byTopic = getOrMake(byHost, clientHost, (): ClientAssignments => new Map());
    for (const { topic, partitions } of assignment) {
      const byPartition = getOrMake(byTopic, topic, () => new Map<number, Assignee[]>());
      for (const index of partitions) getOrMake(byPartition, index, () => []).push(assignee);
    }
  }
}
