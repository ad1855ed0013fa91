/**
 * Records the deliveries and acknowledgement results that the members of a share group saw for one partition, and
 * checks each record's history for consistency.
 */

/** One leadership term of the partition. Acquisition locks end with the term. */
export type Term = {
  readonly nodeId: number;
  /** The incarnation of the broker process. */
  readonly life: number;
  readonly leaderEpoch: number;
};

type Hold = { readonly memberId: string; readonly term: Term; untilMs: number };

type RecordHistory = {
  /** `maybe` means that a member accepted or rejected the record, but never learned whether that was persisted. */
  outcome: 'open' | 'maybe' | 'done';
  doneAtMs: number;
  /**
   * A leader of an earlier epoch may not know the outcome, and may deliver the record until it learns that it was
   * replaced.
   */
  doneInEpoch: number;
  deliveryCount: number;
  givenAtMs: number;
  hold: Hold | null;
};

export type Delivery = {
  readonly memberId: string;
  readonly term: Term;
  readonly offset: number;
  readonly deliveryCount: number;
  /** The time of the request. The lock began no earlier. */
  readonly askedAtMs: number;
  readonly nowMs: number;
};

export class ShareHistory {
  readonly anomalies: string[] = [];
  private readonly records: RecordHistory[];
  private readonly lockMs: number;
  private readonly deliveryCountMax: number;
  /** The times of ShareFetch requests whose responses were lost. */
  private readonly lostAtMs: number[] = [];
  private readonly maybeAccepted: Set<number> = new Set();

  constructor(recordCount: number, lockMs: number, deliveryCountMax: number) {
    this.lockMs = lockMs;
    this.deliveryCountMax = deliveryCountMax;
    this.records = Array.from({ length: recordCount }, () => {
      return {
        outcome: 'open',
        doneAtMs: 0,
        doneInEpoch: 0,
        deliveryCount: 0,
        givenAtMs: 0,
        hold: null,
      };
    });
  }

  noteDelivered({ memberId, term, offset, deliveryCount, askedAtMs, nowMs }: Delivery): void {
    const record = this.records[offset]!;
    const { hold } = record;
    if (
      hold !== null &&
      hold.memberId !== memberId &&
      isSame(hold.term, term) &&
      hold.untilMs > nowMs
    ) {
      this.anomalies.push(`record ${offset} is with ${hold.memberId} and ${memberId}`);
    }
    const { outcome, doneAtMs, doneInEpoch } = record;
    if (outcome === 'done' && doneAtMs < askedAtMs && doneInEpoch <= term.leaderEpoch) {
      this.anomalies.push(`record ${offset} was done with, and came again`);
    }
    if (deliveryCount > this.deliveryCountMax) {
      this.anomalies.push(`record ${offset} was delivered ${deliveryCount} times`);
    }
    record.deliveryCount = Math.max(record.deliveryCount, deliveryCount);
    record.givenAtMs = nowMs;
    record.hold = { memberId, term, untilMs: askedAtMs + this.lockMs };
  }

  /** Records that the member's lock can no longer be relied on. */
  noteLockLost(memberId: string, offset: number): void {
    const record = this.records[offset]!;
    if (record.hold?.memberId === memberId) record.hold = null;
  }

  /** Records that the member left, which releases all its records, including those it never acknowledged. */
  noteLeft(memberId: string): void {
    for (const record of this.records) if (record.hold?.memberId === memberId) record.hold = null;
  }

  noteRenewed(memberId: string, offset: number, askedAtMs: number): void {
    const { hold } = this.records[offset]!;
    if (hold?.memberId === memberId) hold.untilMs = askedAtMs + this.lockMs;
  }

  /** Records an accept or reject. `term` is the leader that confirmed that it was persisted, or null if none did. */
  noteDone(offset: number, term: Term | null, nowMs: number): void {
    const record = this.records[offset]!;
    if (record.outcome === 'done') return;
    record.outcome = term === null ? 'maybe' : 'done';
    record.doneAtMs = nowMs;
    record.doneInEpoch = term?.leaderEpoch ?? 0;
  }

  noteMaybeAccepted(offset: number): void {
    this.maybeAccepted.add(offset);
  }

  /** Checks, at the end of the partition, that every record that no member accepted has a dead letter. */
  checkDeadLetters(offsets: ReadonlySet<number>): void {
    for (const offset of this.records.keys()) {
      if (!this.maybeAccepted.has(offset) && !offsets.has(offset))
        this.anomalies.push(`record ${offset} is archived without a dead letter`);
    }
  }

  noteLostResponse(nowMs: number): void {
    this.lostAtMs.push(nowMs);
  }

  /**
   * Checks, once the group has reached the end of the partition, that every record was accepted, was rejected or
   * reached the delivery limit.
   */
  checkEnd(): void {
    this.records.forEach(({ outcome, deliveryCount, givenAtMs }, offset) => {
      if (outcome !== 'open') return;
      const unseen = this.lostAtMs.filter((atMs) => atMs >= givenAtMs).length;
      if (deliveryCount + unseen >= this.deliveryCountMax) return;
      this.anomalies.push(`record ${offset} is lost after ${deliveryCount} deliveries`);
    });
  }
}

function isSame(a: Term, b: Term): boolean {
  return a.nodeId === b.nodeId && a.life === b.life && a.leaderEpoch === b.leaderEpoch;
}
