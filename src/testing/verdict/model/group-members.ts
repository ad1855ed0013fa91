/** The members of consumer groups, and whether a member rejoins by its own choice. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { AuditClient, AuditConnection } from './partition-history.ts';

const MEMBERS_MAX = 10_000;

export class Member {
  /** Empty for a consumer that assigns its partitions itself. */
  readonly memberId: string;
  readonly clientId: string;
  /** The member's latest connection to the coordinator. */
  connection: AuditConnection;
  /** The size of the member's last assignment, or null if the audit has seen none. */
  assignedCount: number | null = null;
  hasReceivedRecords: boolean = false;
  hasLeft: boolean = false;
  /** Whether the coordinator has given the member a reason to rejoin since its last assignment. */
  mustRejoin: boolean = true;
  /** The earliest time at which the member may leave because it has exceeded `max.poll.interval.ms`. */
  pollTimeoutAtMs: number = Infinity;

  constructor(memberId: string, { clientId, connection }: AuditClient) {
    this.memberId = memberId;
    this.clientId = clientId;
    this.connection = connection;
  }

  get isPresent(): boolean {
    return !this.hasLeft && this.connection.isOpen;
  }

  onAssigned(partitionCount: number): void {
    // A cooperative member rejoins as soon as it has revoked partitions.
    this.mustRejoin = partitionCount < (this.assignedCount ?? 0);
    this.assignedCount = partitionCount;
    this.hasLeft = false;
  }
}

export class GroupMembers {
  private readonly byKey: RecentItems<Member> = new RecentItems(MEMBERS_MAX);

  find(groupId: string, memberId: string): Member | undefined {
    return this.byKey.find(`${memberId} ${groupId}`);
  }

  /** Returns the member that has sent a request. */
  of(groupId: string, memberId: string, client: AuditClient): Member {
    const known = this.find(groupId, memberId);
    const member = known ?? new Member(memberId, client);
    if (known === undefined) this.byKey.put(`${memberId} ${groupId}`, member);
    member.connection = client.connection;
    return member;
  }
}
