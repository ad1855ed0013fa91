/**
 * Follows which member owns each partition, and what it commits.
 *
 * A Fetch request names no group, so every fetch with the owner's client id counts as the owner's. Another consumer
 * with that id then looks like a seek, which can hide a finding.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { clientText } from '../findings/finding-kinds.ts';
import type { FindingLog } from '../findings/finding-log.ts';
import { rangeOf } from '../offset-ranges.ts';
import { byAssignment } from './attribution.ts';
import { GroupMembers, Member } from './group-members.ts';
import { GroupProgress, type Ownership } from './group-progress.ts';
import type { AuditClient, PartitionHistory } from './partition-history.ts';
import { READERS_MAX } from './reads.ts';

/** The number of open transactions whose offsets are kept. */
const STAGED_MAX = 1000;

export type Commit = {
  readonly client: AuditClient;
  readonly groupId: string;
  /** Empty for an administrator, and for a consumer that assigns its partitions itself. */
  readonly memberId: string;
  readonly history: PartitionHistory;
  readonly offset: number;
  readonly wallMs: number;
  readonly isCompacted: () => boolean;
};

type Staged = Map<GroupProgress, { readonly commit: Commit; readonly owner: Ownership }>;

export class Commits {
  readonly members: GroupMembers = new GroupMembers();
  private readonly log: FindingLog;
  private readonly byPartition: WeakMap<PartitionHistory, Map<string, GroupProgress>> =
    new WeakMap();
  private readonly all: RecentItems<GroupProgress> = new RecentItems(READERS_MAX);
  private readonly staged: RecentItems<Staged> = new RecentItems(STAGED_MAX);
  private progressCount: number = 0;

  constructor(log: FindingLog) {
    this.log = log;
  }

  progresses(): Iterable<GroupProgress> {
    return this.all.values();
  }

  /** With `isIncremental`, the member keeps its positions in the partitions that it already owns. */
  onAssigned(
    groupId: string,
    member: Member,
    partitions: readonly PartitionHistory[],
    isIncremental: boolean,
  ): void {
    member.onAssigned(partitions.length);
    for (const history of partitions) {
      const isKept = isIncremental && this.find(groupId, history)?.owner.member === member;
      if (!isKept) this.handOver(groupId, history, member);
    }
  }

  /** A client that looks up the offset of a partition without an owner may be a consumer that assigns it itself. */
  onLookup(client: AuditClient, groupId: string, history: PartitionHistory, offset: number): void {
    let progress = this.find(groupId, history);
    if (progress === undefined || isVacant(progress.owner, client))
      progress = this.handOver(groupId, history, new Member('', client));
    progress.committed = offset;
  }

  /** Returns the progress of each group in which a client with this id owns the partition. */
  ownedBy({ clientId }: AuditClient, history: PartitionHistory): readonly GroupProgress[] {
    const groups = this.byPartition.get(history)?.values() ?? [];
    return byAssignment(clientId, groups, ({ owner: { member } }) =>
      member.hasLeft ? null : member,
    ).candidates;
  }

  onCommitted(commit: Commit): void {
    const { client, groupId, memberId, history, offset } = commit;
    const progress = this.find(groupId, history);
    const owner = progress?.owner.member;
    if (memberId === '') {
      if (owner?.memberId === '' && owner.connection === client.connection)
        apply(progress!, commit);
      else progress?.onReset(offset);
      return;
    }
    const member = this.members.of(groupId, memberId, client);
    if (owner === member) apply(progress!, commit);
    else if (this.reportIfNotOwned(commit)) progress!.committed = offset;
    else this.handOver(groupId, history, member).onReset(offset);
  }

  onRefused({ groupId, history, offset }: Commit): void {
    const owner = this.find(groupId, history)?.owner;
    if (owner !== undefined) owner.retriedUpTo = Math.max(owner.retriedUpTo, offset);
  }

  /** Handles a commit in a transaction, which counts when the transaction commits. */
  onStaged(transactionalId: string, commit: Commit): void {
    const progress = this.find(commit.groupId, commit.history);
    if (progress === undefined || this.reportIfNotOwned(commit)) return;
    const staged: Staged = this.staged.find(transactionalId) ?? new Map();
    this.staged.put(transactionalId, staged.set(progress, { commit, owner: progress.owner }));
  }

  onTransactionEnded(transactionalId: string, isCommitted: boolean): void {
    const staged = this.staged.find(transactionalId);
    this.staged.delete(transactionalId);
    if (staged === undefined || !isCommitted) return;
    for (const [progress, { commit, owner }] of staged) {
      const { memberId } = owner.member;
      const isOwner = progress.owner === owner && ['', memberId].includes(commit.memberId);
      if (isOwner) apply(progress, commit);
      else progress.onReset(commit.offset);
    }
  }

  /** A member may commit while it revokes a partition, so the rule applies only once another member has been assigned it. */
  private reportIfNotOwned({ client, groupId, memberId, history, offset }: Commit): boolean {
    const progress = this.find(groupId, history);
    const member = this.members.find(groupId, memberId);
    if (progress === undefined || member?.assignedCount == null || offset < 0) return false;
    const owner = progress.owner.member;
    if (owner === member || owner.assignedCount === null || owner.hasLeft) return false;
    const [evidence] = progress.evidence(
      'commitNotOwned',
      rangeOf(offset, offset + 1),
      clientText(owner.clientId),
    );
    this.log.add({ ...evidence!, clientId: client.clientId });
    return true;
  }

  private find(groupId: string, history: PartitionHistory): GroupProgress | undefined {
    return this.byPartition.get(history)?.get(groupId);
  }

  private handOver(groupId: string, history: PartitionHistory, member: Member): GroupProgress {
    const known = this.find(groupId, history);
    if (known !== undefined) {
      for (const evidence of known.handOver(member)) this.log.add(evidence);
      return known;
    }
    const progress = new GroupProgress(groupId, history, member);
    this.byPartition.set(
      history,
      (this.byPartition.get(history) ?? new Map()).set(groupId, progress),
    );
    const evicted = this.all.put(`${++this.progressCount}`, progress);
    if (evicted === undefined) return progress;
    this.byPartition.get(evicted.history)!.delete(evicted.groupId);
    for (const evidence of evicted.findings()) this.log.add(evidence);
    this.log.gaps.add(
      `only the commits of the last ${READERS_MAX} pairs of a group and a partition were checked`,
    );
    return progress;
  }
}

function isVacant({ member, lastCommit }: Ownership, { connection }: AuditClient): boolean {
  if (member.memberId !== '') return member.hasLeft;
  return member.connection !== connection && (lastCommit < 0 || !member.isPresent);
}

function apply(progress: GroupProgress, { client, offset, isCompacted, wallMs }: Commit): void {
  if (offset > progress.committed) progress.advancedAtMs = wallMs;
  // The admin client of kafkajs resets offsets as a member that fetches nothing.
  if (offset < 0 || !progress.owner.member.hasReceivedRecords) progress.onReset(offset);
  else progress.onCommit(offset, client.connection, isCompacted);
}
