/** Compares what one group has received from one partition with what it commits. */
import { assert } from '../../../base/assert.ts';
import type { Evidence } from '../findings/finding-kinds.ts';
import {
  boundedSubset,
  difference,
  intersection,
  type Ranges,
  rangeOf,
  sizeOf,
  union,
} from '../offset-ranges.ts';
import type { Member } from './group-members.ts';
import type { AuditConnection, PartitionHistory } from './partition-history.ts';

const NONE = -1;
/** The number of ListOffsets results that an owner may still seek to: both ends, and lookups by time. */
const LISTED_MAX = 4;

/** One member's ownership of the partition, from an assignment to the next. A seek within it withdraws findings. */
export class Ownership {
  readonly member: Member;
  hasFetched: boolean = false;
  lastCommit: number = NONE;
  commitConnection: AuditConnection | null = null;
  /** Up to this offset, a commit may be the client's own retry of a failed one. */
  retriedUpTo: number = NONE;
  /** The span of offsets that the member has fetched again, as after a seek. */
  rewoundTo: number = Infinity;
  rewoundFrom: number = NONE;
  listed: readonly number[] = [];
  /** The offsets that were committed before they were received. */
  ahead: Ranges = [];
  /** Like `ahead`, but up to a listed offset. That is a seek, unless the member continues at its old position. */
  aheadToListed: Ranges = [];
  /** The offsets that a lower commit has taken back. */
  takenBack: Ranges = [];
  aheadDetail: string = '';
  takenBackDetail: string = '';

  constructor(member: Member) {
    this.member = member;
  }
}

export class GroupProgress {
  readonly groupId: string;
  readonly history: PartitionHistory;
  owner: Ownership;
  committed: number = NONE;
  /** The highest position that an owner has fetched from or up to. */
  reached: number = NONE;
  /** The offset after the latest delivery. */
  deliveredEnd: number = NONE;
  /** When an owner's commit last raised the offset. */
  advancedAtMs: number = -Infinity;
  /** The offset of the first delivery. */
  private start: number = NONE;
  /** The offsets that earlier owners have committed and no member has received, and those that a position has passed. */
  private unread: Ranges = [];
  private skipped: Ranges = [];
  /** Whether a commit has shown that the group adds one to a record's offset. */
  countsCorrectly: boolean = false;
  private firstCommit: number = NONE;
  /** The distance from the first commit to the next, which suggests the size of the application's batches. */
  private secondStep: number = 0;
  private highestCommit: number = NONE;
  private risingCommitCount: number = 0;
  /** Whether `highestCommit` was the offset of the last received record, and how many earlier commits stopped there. */
  private isOneBehind: boolean = false;
  private earlierBehindCount: number = 0;

  constructor(groupId: string, history: PartitionHistory, member: Member) {
    this.groupId = groupId;
    this.history = history;
    this.owner = new Ownership(member);
  }

  /** Begins a new ownership. Returns the findings of the previous one, which are now final. */
  handOver(member: Member): Evidence[] {
    const findings = this.ownerFindings();
    const unread = intersection(this.owner.ahead, rangeOf(this.reached, Infinity));
    this.unread = boundedSubset(union(this.unread, unread));
    // Without an assignment, the audit cannot tell what this member has fetched before.
    if (member.assignedCount === null) this.reached = NONE;
    this.owner = new Ownership(member);
    return findings;
  }

  onListed(offset: number): void {
    const others = this.owner.listed.filter((it) => it !== offset);
    this.owner.listed = [...others, offset].slice(-LISTED_MAX);
  }

  onFetch(offset: number): void {
    const { owner } = this;
    if (!owner.hasFetched && offset === this.committed)
      this.skipped = boundedSubset(
        union(this.skipped, intersection(this.unread, rangeOf(0, offset))),
      );
    owner.hasFetched = true;
    if (offset > this.reached) {
      owner.ahead = difference(owner.ahead, rangeOf(0, offset));
      owner.aheadToListed = [];
      this.reached = offset;
    } else if (offset < this.deliveredEnd) {
      owner.rewoundTo = Math.min(owner.rewoundTo, offset);
      owner.rewoundFrom = this.reached;
      owner.takenBack = owner.takenBack.filter(([start]) => start < offset);
    } else if (owner.aheadToListed.length > 0) {
      owner.ahead = boundedSubset(union(owner.ahead, owner.aheadToListed));
      owner.aheadToListed = [];
    }
  }

  onDelivered(start: number, end: number): void {
    assert(start < end, 'a delivery has a record');
    if (this.start === NONE) this.start = start;
    this.owner.member.hasReceivedRecords = true;
    this.reached = Math.max(this.reached, end);
    this.deliveredEnd = end;
    if (this.unread.length + this.skipped.length === 0) return;
    this.unread = boundedSubset(difference(this.unread, rangeOf(start, end)));
    this.skipped = boundedSubset(difference(this.skipped, rangeOf(start, end)));
  }

  /** Handles a commit that chooses a new position for the group. */
  onReset(offset: number): void {
    this.committed = offset;
    this.unread = [];
    this.owner.lastCommit = NONE;
  }

  /** Handles a stored commit of the owner. */
  onCommit(offset: number, connection: AuditConnection, isCompacted: () => boolean): void {
    assert(offset >= 0, 'a negative offset is a reset');
    const { owner } = this;
    if (owner.commitConnection !== null && owner.commitConnection !== connection)
      owner.retriedUpTo = this.reached;
    owner.commitConnection = connection;
    if (offset !== this.committed && this.reached !== NONE) {
      if (offset > this.reached) this.checkAhead(offset, isCompacted);
      if (offset < owner.lastCommit) this.checkBackwards(offset);
    }
    if (!this.countsCorrectly && this.start !== NONE) this.checkBehind(offset);
    owner.lastCommit = offset;
    this.committed = offset;
  }

  hasReceived(offset: number): boolean {
    return this.start !== NONE && this.start <= offset && offset < this.reached;
  }

  /** Returns whether the group has committed every record that it has received before `end`. */
  hasCommitted(end: number): boolean {
    if (this.committed >= end) return true;
    return this.committed > this.start && this.history.hasOnlyMarkers(this.committed, end);
  }

  /** The number of records from the first delivery up to the committed offset. */
  get committedCount(): number {
    return this.start === NONE
      ? 0
      : sizeOf(this.history.knownRecordsAmong(rangeOf(this.start, this.committed)));
  }

  /** Returns the number of independent signs that the group commits a record's own offset. */
  get behindSignCount(): number {
    const firstStep = this.firstCommit - this.start;
    // A group that commits after each record, and begins with one past the first, has merely stopped early.
    if (!this.isOneBehind || (firstStep === 1 && this.secondStep <= 1)) return 0;
    const hasBegunBehind =
      this.risingCommitCount >= 3 && (firstStep === 0 || firstStep === this.secondStep - 1);
    return 1 + this.earlierBehindCount + (hasBegunBehind ? 1 : 0);
  }

  behindFinding(): Evidence[] {
    if (!this.isOneBehind) return [];
    return this.evidence('commitBehind', rangeOf(this.highestCommit, this.highestCommit + 1));
  }

  findings(): Evidence[] {
    const skipped = this.history.knownRecordsAmong(this.skipped);
    return [...this.ownerFindings(), ...this.evidence('commitSkipped', skipped)];
  }

  evidence(kind: Evidence['kind'], offsets: Ranges, detail: string = ''): Evidence[] {
    if (offsets.length === 0) return [];
    const { topic, partition } = this.history.name;
    const { clientId } = this.owner.member;
    const recordCount = sizeOf(offsets);
    return [
      { kind, clientId, group: this.groupId, topic, partition, offsets, recordCount, detail },
    ];
  }

  private ownerFindings(): Evidence[] {
    const { ahead, aheadDetail, takenBack, takenBackDetail } = this.owner;
    return [
      ...this.evidence('commitAhead', ahead, aheadDetail),
      ...this.evidence('commitBackwards', takenBack, takenBackDetail),
    ];
  }

  private checkAhead(offset: number, isCompacted: () => boolean): void {
    const { owner, history, reached } = this;
    const passed = rangeOf(Math.max(reached, history.startOffset), offset);
    const unwritten = intersection(passed, rangeOf(history.logEndOffset, Infinity));
    const unreceived = union(isCompacted() ? [] : history.knownRecordsAmong(passed), unwritten);
    if (unreceived.length === 0) return;
    owner.aheadDetail = `it committed ${offset} at position ${reached}`;
    if (owner.listed.includes(offset)) owner.aheadToListed = unreceived;
    else owner.ahead = boundedSubset(union(owner.ahead, unreceived));
  }

  private checkBackwards(offset: number): void {
    const { owner } = this;
    const { lastCommit } = owner;
    const isSeek = owner.rewoundTo <= offset && lastCommit <= owner.rewoundFrom;
    if (isSeek || owner.listed.includes(offset) || offset <= owner.retriedUpTo) return;
    const records = this.history.knownRecordsAmong(rangeOf(offset, lastCommit));
    if (records.length === 0) return;
    owner.takenBack = boundedSubset(union(owner.takenBack, records));
    owner.takenBackDetail = `it committed ${offset} after ${lastCommit}`;
  }

  /** A consumer that stops before its last record is also one behind, so this only collects signs. */
  private checkBehind(offset: number): void {
    if (offset <= this.highestCommit) return;
    if (this.firstCommit === NONE) this.firstCommit = offset;
    if (this.isOneBehind && offset > this.highestCommit + 1) this.earlierBehindCount++;
    this.highestCommit = offset;
    if (++this.risingCommitCount === 2) this.secondStep = offset - this.firstCommit;
    if (offset <= this.start) return;
    const left = this.history.knownRecordsAmong(rangeOf(offset, this.reached));
    this.countsCorrectly = left.length === 0;
    this.isOneBehind = sizeOf(left) === 1 && left[0]![0] === offset;
  }
}
