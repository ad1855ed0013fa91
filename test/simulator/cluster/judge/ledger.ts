/**
 * The promise of the durability page, for one partition: a record that was acknowledged with `acks=all`, or that a
 * consumer has read, "survives as long as one replica's disk holds it, unless retention, compaction, a deletion or an
 * unclean election that you allowed removes it".
 */
import { type Batch, committedRecords, type StoredRecord } from './batches.ts';
import type { CopyHistory } from './copy-history.ts';
import { Copy, type Stored } from './disks.ts';
import { isCommitted, type Transaction } from './transactions.ts';
import { type JudgeContext, Violation } from './violation.ts';

export type TopicRules = {
  readonly isCompacted?: boolean;
  /** Whether `delete.retention.ms` is short enough to end within a seed. */
  readonly removesTombstones?: boolean;
  readonly retentionMs?: number;
  readonly retentionBytes?: number;
  readonly allowsUncleanElection?: boolean;
};

export type SentRecord = {
  readonly id: string;
  readonly key: string;
  readonly isTombstone: boolean;
  readonly timestamp: number;
  /** The record's part of the size of its batch. */
  readonly sizeBytes: number;
  /** The records of one session must be stored in the order in which they were first sent. */
  readonly session: object;
  readonly transaction: Transaction | null;
};

/** A record whose offset a client was told. */
export type Told = { readonly record: SentRecord; readonly offset: number; readonly atMs: number };

/** A record that need not stay in the log. `holderIds` had it in their logs at `sinceMs`, if the judge saw the disks then. */
type Stranded = Told & { readonly holderIds: readonly number[] | null; readonly sinceMs: number };

/** A record whose offset no client has learned by this time after it was sent is no longer on its way. */
const IN_FLIGHT_MS_MAX = 30_000;

export class Ledger {
  readonly name: string;
  /** Set once a client has asked to delete the topic. */
  isDeleted = false;
  private readonly context: JudgeContext;
  private readonly rules: TopicRules;
  private readonly history: CopyHistory;
  private readonly sent: Map<string, SentRecord & { readonly order: number }> = new Map();
  private readonly told: Map<number, Told> = new Map();
  /** The last offset that a client was told for each record. */
  private readonly toldOffsets: Map<string, number> = new Map();
  /** Records that only incomplete copies hold. They must stay in the log, or be set aside. */
  private stranded: Stranded[] = [];
  /** The records whose remote objects have lost their metadata. Retention no longer deletes those objects. */
  private readonly orphanedIds: Set<string> = new Set();
  private sentBytes = 0;
  private deletedBefore = 0;
  private expiredUpToMs = -Infinity;

  constructor(name: string, rules: TopicRules, history: CopyHistory, context: JudgeContext) {
    this.name = name;
    this.rules = rules;
    this.history = history;
    this.context = context;
  }

  /** The offset after the last record that must survive. */
  get toldEndOffset(): number {
    return Math.max(-1, ...this.told.keys()) + 1;
  }

  isReplica(nodeId: number): boolean {
    return this.history.assignments.isReplica(nodeId);
  }

  /** Whether the partition may have lost records since this time, within the promise. */
  mayHaveRewoundSince(sinceMs: number): boolean {
    return this.rules.allowsUncleanElection === true || this.history.shortenedAtMs >= sinceMs;
  }

  /** Whether retention or a deletion may have removed the record, and with it the proof that a retry is a duplicate. */
  mayHaveDeleted(id: string): boolean {
    const { retentionBytes } = this.rules;
    if (retentionBytes !== undefined || this.deletedBefore > 0) return true;
    return this.mayBeDeleted({ record: this.sent.get(id)!, offset: Infinity, atMs: 0 });
  }

  /** Returns the records that must survive, by offset. */
  *promised(): Generator<[number, SentRecord]> {
    for (const it of this.told.values()) if (!this.mayBeDeleted(it)) yield [it.offset, it.record];
  }

  // --- what clients did, and what they were told ---

  note(text: string): void {
    this.context.note(this.name, text);
  }

  onSent(record: SentRecord): void {
    this.sent.set(record.id, { ...record, order: this.sent.size });
    this.sentBytes += record.sizeBytes;
  }

  onAcknowledged(ids: readonly string[], baseOffset: number, nodeId: number): void {
    this.note(`node ${nodeId} acknowledged ${ids} at ${baseOffset}`);
    for (const [i, id] of ids.entries()) this.tell(id, baseOffset + i);
  }

  /** Returns what the producer sent. */
  onRead({ id, offset, key, value }: StoredRecord): SentRecord {
    const record = this.tell(id, offset);
    if (key !== record.key || value !== (record.isTombstone ? null : id))
      this.fail(`${id} was read with the key ${key} and the value ${value}`);
    return record;
  }

  /** A consumer has moved from one offset to another without receiving the records between them. */
  onSkipped(fromOffset: number, toOffset: number, nodeId: number): void {
    for (let offset = fromOffset; offset < toOffset; offset++) {
      const told = this.told.get(offset);
      if (told === undefined || this.mayBeRemoved(told)) continue;
      if (this.rules.allowsUncleanElection === true) continue;
      this.fail(`node ${nodeId} let a consumer skip ${told.record.id} at ${offset}`);
    }
  }

  /** The leader has rejected a consumer's position. That is wrong if the record before it must survive. */
  onOutOfRange(offset: number, nodeId: number, askedAtMs: number): void {
    const last = this.told.get(offset - 1);
    if (
      last === undefined ||
      last.atMs >= askedAtMs ||
      this.mayBeDeleted(last) ||
      this.rules.allowsUncleanElection
    )
      return;
    this.fail(`the log of node ${nodeId} ends before ${last.record.id} at ${last.offset}`);
  }

  onDeletingRecords(beforeOffset: number): void {
    this.note(`deleting the records before ${beforeOffset}`);
    this.deletedBefore = Math.max(this.deletedBefore, beforeOffset);
  }

  /** "A leader whose clock is ahead expires records early, on all replicas." */
  onLeaderClock(wallMs: number): void {
    const expiredMs = Math.min(this.context.nowMs(), wallMs - (this.rules.retentionMs ?? Infinity));
    this.expiredUpToMs = Math.max(this.expiredUpToMs, expiredMs);
  }

  // --- what the disks hold ---

  /** Checks that every record is on some disk, or was removed for a reason that the promise names. */
  audit(stored: Stored): void {
    const isKept = this.keptBy(withTier(stored));
    for (const told of this.told.values()) {
      if (isKept(told)) continue;
      const { record, offset } = told;
      if (this.rules.allowsUncleanElection === true) this.strand(told);
      else if (this.mayBeDeleted(told) || this.mayBeCleaned(told)) this.forget(told);
      else this.fail(`no disk holds ${record.id} at ${offset}, or a committed successor of it`);
    }
  }

  /** Checks that a copy has removed records since `earlier` only for successors that a power loss is certain to leave. */
  auditCompaction(earlier: Copy, written: Copy, flushed: Copy): void {
    const isKept = this.keptBy([written], [flushed]);
    for (const told of this.told.values()) {
      const { record, offset } = told;
      // A follower may have truncated the record, and not have fetched it again yet.
      if (offset >= flushed.endOffset) continue;
      if (!earlier.holds(offset, record.id) || isKept(told) || this.mayBeCleaned(told)) continue;
      this.fail(
        `node ${written.nodeId} has removed ${record.id} at ${offset} without a flushed, committed successor`,
      );
    }
  }

  /**
   * Returns a function that excuses what a fault has destroyed, and returns those records. Call this before the fault.
   * `isWipe` says that the fault removes flushed data too, and with it the successors of compacted records.
   */
  beforeFault(before: Stored, isWipe: boolean): (after: Stored) => Told[] {
    const safeBefore = [...this.told.values()].map((it) => [it, this.safety(it, before)] as const);
    return (after) => {
      const copies = withTier(after);
      const lost: Told[] = [];
      for (const [told, wasSafe] of safeBefore) {
        const isSafe = this.safety(told, after);
        if (wasSafe[0] && !isSafe[0]) lost.push(told);
        // The tier may still have an unfinished upload of a record that a deletion has removed.
        const isDeleted =
          told.offset < this.deletedBefore ||
          (this.orphanedIds.has(told.record.id) && this.mayBeDeleted(told));
        const holders = isDeleted ? after.copies : copies;
        if (wasSafe.some((it, i) => it && !isSafe[i])) this.strand(told, after);
        else if (isWipe && !holders.some((it) => it.holds(told.offset, told.record.id)))
          this.forget(told);
      }
      const [wasHeld, isHeld] = [heldIn(before), heldIn(after)];
      const count = this.stranded.length;
      this.stranded = this.stranded.filter((it) => isHeld(it) || !(isWipe || wasHeld(it)));
      if (count > this.stranded.length)
        this.note(`${count - this.stranded.length} records are on no disk`);
      return lost;
    };
  }

  /** Returns whether a loss concerns users: consumers should get the record, and the log no longer has it. */
  isMissing(told: Told, witnessIds: readonly number[], stored: Stored): boolean {
    const { assignments } = this.history;
    if (!witnessIds.every((id) => assignments.isReplicaSince(id, told.atMs))) return false;
    if (this.rules.allowsUncleanElection === true || this.mayBeRemoved(told)) return false;
    return !this.keptBy(withTier(stored))(told);
  }

  /** "The objects are useless without `__remote_log_metadata`." The records on the replicas' disks must still survive. */
  onTierLost({ copies, tier, aside }: Stored): void {
    const remoteIds = new Set(tier.flatMap(({ records }) => records.map(({ id }) => id)));
    for (const id of remoteIds) this.orphanedIds.add(id);
    const isOnlyRemote = ({ record: { id }, offset }: Told): boolean =>
      remoteIds.has(id) && !copies.some((it) => this.isReplica(it.nodeId) && it.holds(offset, id));
    for (const told of this.told.values()) if (isOnlyRemote(told)) this.forget(told);
    this.stranded = this.stranded.filter((it) => aside.has(it.record.id) || !isOnlyRemote(it));
  }

  /** A backup of the whole cluster replaces everything that clients were told later. */
  onRestored(backupAtMs: number): void {
    for (const told of this.told.values()) if (told.atMs > backupAtMs) this.forget(told);
    this.stranded = [];
  }

  /** Checks each replica of a cluster that has recovered. */
  checkReplicas(stored: Stored, replicas: readonly Copy[]): void {
    this.audit(stored);
    for (const replica of replicas) {
      const firstLocal = replica.batches[0]?.baseOffset ?? Infinity;
      const remote = stored.tier.filter(({ baseOffset }) => baseOffset < firstLocal);
      const copy = new Copy(replica.nodeId, replica.directory, [...remote, ...replica.batches]);
      const isKept = this.keptBy([copy]);
      for (const told of this.rules.allowsUncleanElection === true ? [] : this.told.values()) {
        if (isKept(told) || this.mayBeDeleted(told) || this.mayBeCleaned(told)) continue;
        this.fail(`node ${copy.nodeId} lacks ${told.record.id} at ${told.offset}`);
      }
      this.checkOwnership(replica);
      this.checkOrder(replica);
    }
    const isHeld = heldIn(stored);
    for (const told of this.stranded) {
      if (isHeld(told) || this.mayBeRemoved(told) || this.hasLeftWithReplica(told)) continue;
      // Local retention removes a follower's records once an uncleanly elected leader has uploaded their range.
      const isUploaded = stored.tier.some(({ baseOffset }) => baseOffset > told.offset);
      if (isUploaded && this.rules.allowsUncleanElection === true) continue;
      this.fail(`${told.record.id} at ${told.offset} was truncated without being set aside`);
    }
  }

  /** Checks that a replica holds no record of an earlier topic of the same name. */
  checkOwnership({ batches, nodeId }: Copy): void {
    for (const { id } of batches.flatMap(({ records }) => records))
      if (!this.sent.has(id)) this.fail(`node ${nodeId} holds the foreign record ${id}`);
  }

  private checkOrder({ batches, nodeId }: Copy): void {
    const lastOrders = new Map<object, number>();
    for (const { id, offset } of batches.flatMap(({ records }) => records)) {
      const record = this.sent.get(id)!;
      if (record.order <= (lastOrders.get(record.session) ?? -1))
        this.fail(`node ${nodeId} holds ${id} at ${offset} twice, or after a later record`);
      lastOrders.set(record.session, record.order);
    }
  }

  private tell(id: string, offset: number): SentRecord {
    const record = this.sent.get(id) ?? this.fail(`${id} at ${offset} was not sent to this topic`);
    const known = this.told.get(offset);
    if (known?.record === record) return record;
    const former = this.told.get(this.toldOffsets.get(id) ?? -1);
    const earlier = former?.record === record ? former : undefined;
    for (const other of [known, earlier]) {
      if (other === undefined) continue;
      if (this.rules.allowsUncleanElection === true) this.strand(other);
      // Faults no longer excuse records of a topic that is being deleted, and a producer is forgotten with its records.
      else if (this.isDeleted || (other === earlier && this.mayBeDeleted(other)))
        this.forget(other);
      else this.fail(`${id} is at ${offset}, but ${other.record.id} was at ${other.offset}`);
    }
    this.told.set(offset, { record, offset, atMs: this.context.nowMs() });
    this.toldOffsets.set(id, offset);
    return record;
  }

  private forget({ offset }: Told): void {
    this.told.delete(offset);
  }

  private strand(told: Told, stored?: Stored): void {
    this.forget(told);
    const holders = stored?.copies.filter((it) => it.holds(told.offset, told.record.id));
    const holderIds = holders?.length ? holders.map(({ nodeId }) => nodeId) : null;
    this.stranded.push({ ...told, holderIds, sinceMs: this.context.nowMs() });
  }

  /** The files of a replica that a reassignment removes are deleted, whatever they hold. */
  private hasLeftWithReplica({ holderIds, sinceMs }: Stranded): boolean {
    const { assignments } = this.history;
    if (holderIds === null) return assignments.hasRemovedReplica;
    return holderIds.some((id) => !assignments.isReplicaSince(id, sinceMs));
  }

  /** Returns, for each possible set of replicas, whether one of them holds the record with no hole before it. */
  private safety({ record, offset, atMs }: Told, { copies }: Stored): boolean[] {
    const isSafeIn = (copy: Copy): boolean =>
      copy.holds(offset, record.id) && this.history.isCompleteUpTo(copy, offset, atMs);
    return this.history.assignments.replicaSets(copies).map((it) => it.some(isSafeIn));
  }

  /** "Compaction removes a record only after its successor, and the marker that decides a transaction, are flushed." */
  private keptBy(
    copies: readonly Copy[],
    flushed: readonly Copy[] = copies,
  ): (told: Told) => boolean {
    const newest = new Map<string, number>();
    for (const { batches } of this.rules.isCompacted === true ? flushed : []) {
      for (const { key, offset } of committedRecords(batches))
        newest.set(key, Math.max(offset, newest.get(key) ?? -1));
    }
    return ({ record, offset }) =>
      (newest.get(record.key) ?? -1) > offset || copies.some((it) => it.holds(offset, record.id));
  }

  private mayBeRemoved(told: Told): boolean {
    if (this.mayBeDeleted(told) || this.mayBeCleaned(told)) return true;
    return this.rules.isCompacted === true && this.hasSentSuccessor(told.record);
  }

  private mayBeDeleted({ record, offset }: Told): boolean {
    const { retentionMs = Infinity, retentionBytes = Infinity } = this.rules;
    const expiredMs = Math.max(this.expiredUpToMs, this.context.nowMs() - retentionMs);
    if (this.isDeleted || offset < this.deletedBefore || record.timestamp <= expiredMs) return true;
    if (this.sentBytes < retentionBytes) return false;
    let laterBytes = this.sentBytes;
    for (const it of this.told.values()) if (it.offset <= offset) laterBytes -= it.record.sizeBytes;
    // The records' shares of a batch are fractions, whose sum is not exact.
    return Math.round(laterBytes) >= retentionBytes;
  }

  /** Returns whether compaction may remove the record without leaving a successor. */
  private mayBeCleaned({ record }: Told): boolean {
    if (this.rules.isCompacted !== true) return false;
    if (record.transaction !== null && !isCommitted(record.transaction, this.name)) return true;
    if (this.rules.removesTombstones !== true) return false;
    return record.isTombstone || this.hasSentSuccessor(record, true);
  }

  /** A record that was sent earlier, by another producer, may still have been appended later. */
  private hasSentSuccessor({ id, key, timestamp }: SentRecord, isTombstone = false): boolean {
    const offset = this.toldOffsets.get(id)!;
    for (const other of this.sent.values()) {
      if (other.key !== key || (isTombstone && !other.isTombstone)) continue;
      const mayBeInFlight = other.timestamp > timestamp - IN_FLIGHT_MS_MAX;
      if ((this.toldOffsets.get(other.id) ?? (mayBeInFlight ? Infinity : -1)) > offset) return true;
    }
    return false;
  }

  private fail(message: string): never {
    throw new Violation(this.name, message);
  }
}

function withTier({ copies, tier }: Stored): Copy[] {
  const batchesByEpoch = new Map<number, Batch[]>();
  // After an unclean election, the tier can hold two records at one offset.
  for (const batch of tier)
    batchesByEpoch.set(batch.leaderEpoch, [
      ...(batchesByEpoch.get(batch.leaderEpoch) ?? []),
      batch,
    ]);
  return [...copies, ...[...batchesByEpoch.values()].map((it) => new Copy(-1, 'tier', it))];
}

function heldIn(stored: Stored): (told: Told) => boolean {
  const copies = withTier(stored);
  return ({ record, offset }) =>
    stored.aside.has(record.id) || copies.some((it) => it.holds(offset, record.id));
}
