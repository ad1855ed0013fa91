/** The promises of the group and share coordinators: committed offsets, assignments and acknowledgements last. */
import { committedRecords, type StoredRecord } from './batches.ts';
import type { Copy } from './disks.ts';
import { isCommitted, OFFSETS, type Transaction, type Transactions } from './transactions.ts';
import { type JudgeContext, Violation } from './violation.ts';

export type Commit = {
  /** Unique among all commits. The commit's metadata is `tagOf(offset)`, so that it can be found on disk. */
  readonly offset: number;
  readonly transaction: Transaction | null;
  readonly nodeId: number;
  readonly startedAtMs: number;
  /** Infinity while the coordinator may still receive the request. */
  endedAtMs: number;
  isAcknowledged: boolean;
};

export type OffsetRead = {
  readonly offset: number;
  readonly nodeId: number;
  readonly startedAtMs: number;
  /** Commits that other nodes acknowledged after this time may be missing, because the node may have been deposed. */
  readonly freshUpToMs: number;
};

export const tagOf = (offset: number): string => `<commit ${offset}>`;

export class Groups {
  /** False once every replica has lost records of `__consumer_offsets`. */
  isWhole = true;
  /** Set if the coordinators look for expired offsets and groups within a seed. */
  expiry: { readonly retentionMs: number; readonly sessionTimeoutMs: number } | null = null;
  private readonly context: JudgeContext;
  private readonly transactions: Transactions;
  /** By group and partition. */
  private readonly commits: Map<string, Commit[]> = new Map();
  private readonly owners: Map<string, string> = new Map();
  private readonly assignedAtMs: Map<string, number> = new Map();
  private lastOffset = 0;

  constructor(context: JudgeContext, transactions: Transactions) {
    this.context = context;
    this.transactions = transactions;
  }

  /** The groups and partitions that have commits, such as `readers orders 0`. */
  subjects(): string[] {
    return [...this.commits.keys()];
  }

  beginCommit(subject: string, nodeId: number, transaction: Transaction | null = null): Commit {
    const commit = {
      offset: ++this.lastOffset,
      transaction,
      nodeId,
      startedAtMs: this.context.nowMs(),
      endedAtMs: Infinity,
      isAcknowledged: false,
    };
    if (!this.commits.has(subject)) this.commits.set(subject, []);
    this.commits.get(subject)!.push(commit);
    return commit;
  }

  onCommitResponse(subject: string, commit: Commit, isAcknowledged: boolean): void {
    const outcome = isAcknowledged ? 'acknowledged' : 'rejected';
    this.context.note(subject, `node ${commit.nodeId} ${outcome} the offset ${commit.offset}`);
    commit.endedAtMs = this.context.nowMs();
    commit.isAcknowledged = isAcknowledged;
  }

  onOffsetRead(subject: string, { offset, nodeId, startedAtMs, freshUpToMs }: OffsetRead): void {
    const commits = this.commits.get(subject) ?? [];
    const read = commits.find((it) => it.offset === offset);
    if (read === undefined && offset !== -1)
      throw new Violation(subject, `node ${nodeId} returned ${offset}, which no client committed`);
    if (read?.transaction)
      this.transactions.onSeen(read.transaction, 'visible', 'its offset', OFFSETS);
    const newer = commits.findLast(
      (it) =>
        it.isAcknowledged &&
        (it.transaction === null || isCommitted(it.transaction, OFFSETS)) &&
        it.startedAtMs > (read?.endedAtMs ?? -Infinity) &&
        it.endedAtMs < (it.nodeId === nodeId ? startedAtMs : freshUpToMs),
    );
    if (newer === undefined) return;
    if (offset === -1 && this.mayHaveExpired(newer)) return;
    throw new Violation(subject, `node ${nodeId} returned ${offset}, after ${newer.offset}`);
  }

  /**
   * A partition has one owner in each generation of a classic group, and each member epoch of a consumer group. The member's
   * session lasts at least from `askedAtMs`, however late the response is.
   */
  onAssigned(
    groupId: string,
    epoch: number,
    partition: number,
    memberId: string,
    askedAtMs: number = this.context.nowMs(),
  ): void {
    const key = `${groupId} ${epoch} ${partition}`;
    if (this.mayHaveBeenDeleted(groupId))
      for (const it of this.owners.keys()) if (it.startsWith(`${groupId} `)) this.owners.delete(it);
    this.assignedAtMs.set(groupId, Math.max(askedAtMs, this.assignedAtMs.get(groupId) ?? 0));
    const owner = this.owners.get(key) ?? memberId;
    this.owners.set(key, owner);
    if (owner === memberId) return;
    throw new Violation(groupId, `${owner} and ${memberId} got ${partition} in epoch ${epoch}`);
  }

  /** Excuses the commits that a partition of `__consumer_offsets` held before a fault, and has lost from this offset on. */
  onRewound(before: readonly Copy[], after: readonly Copy[], offset: number): void {
    const tagsOf = (records: readonly StoredRecord[]): Set<string> =>
      new Set(records.flatMap(({ value }) => value?.match(/<commit \d+>/) ?? []));
    const committedIn = (copies: readonly Copy[]): StoredRecord[] =>
      copies.flatMap(({ batches }) => committedRecords(batches));
    this.isWhole = false;
    // A lost commit may belong to a transaction that is still open, and commits later.
    const lost = before
      .flatMap(({ batches }) => batches)
      .flatMap(({ records }) => records)
      .filter((it) => it.offset >= offset);
    const held = tagsOf([...committedIn(before), ...lost]);
    const left = tagsOf(committedIn(after).filter((it) => it.offset < offset));
    for (const commits of this.commits.values()) {
      if (!commits.some((it) => held.has(tagOf(it.offset)))) continue;
      for (const commit of commits) commit.isAcknowledged &&= left.has(tagOf(commit.offset));
    }
    this.owners.clear();
  }

  onRestored(backupAtMs: number): void {
    for (const commit of [...this.commits.values()].flat())
      commit.isAcknowledged &&= commit.endedAtMs <= backupAtMs;
    this.owners.clear();
  }

  private mayHaveExpired({ startedAtMs }: Commit): boolean {
    return this.context.nowMs() - startedAtMs >= (this.expiry?.retentionMs ?? Infinity);
  }

  /** As in Apache Kafka, a group without members and offsets is deleted, and then begins its epochs again. */
  private mayHaveBeenDeleted(groupId: string): boolean {
    const silentMs = this.context.nowMs() - (this.assignedAtMs.get(groupId) ?? Infinity);
    if (silentMs < (this.expiry?.sessionTimeoutMs ?? Infinity)) return false;
    return [...this.commits]
      .flatMap(([subject, commits]) => (subject.startsWith(`${groupId} `) ? commits : []))
      .every((it) => !it.isAcknowledged || this.mayHaveExpired(it));
  }
}
