/** A share group delivers every record, and does not deliver one again after it was accepted. */
import type { Ledger } from './ledger.ts';
import { type Court, Violation } from './violation.ts';

export const DELIVERY_COUNT_LIMIT = 10;

export class Deliveries {
  /** Set once the share state is lost, or refers to offsets that were assigned again. */
  isExempt = false;
  private readonly court: Court;
  private readonly delivered: Set<string> = new Set();
  private readonly acceptedAtMs: Map<string, number> = new Map();
  private lostResponses = 0;

  constructor(court: Court) {
    this.court = court;
  }

  /** `freshUpToMs` is as in `OffsetRead`: a deposed leader does not know what its successor has accepted. */
  onDelivered(ledger: Ledger, id: string, nodeId: number, freshUpToMs: number): void {
    this.court.note(ledger.name, `node ${nodeId} delivered ${id} to the share group`);
    this.delivered.add(id);
    if (this.isExempt || (this.acceptedAtMs.get(id) ?? Infinity) >= freshUpToMs) return;
    throw new Violation(ledger.name, `node ${nodeId} delivered ${id}, which was accepted before`);
  }

  onAccepted(ledger: Ledger, ids: readonly string[], nodeId: number): void {
    this.court.note(ledger.name, `node ${nodeId} stored the acceptance of ${ids}`);
    for (const id of ids) this.acceptedAtMs.set(id, this.court.nowMs());
  }

  /** A fetch whose response was lost may have used up one delivery of any record. */
  onResponseLost(): void {
    this.lostResponses++;
  }

  /** Every fetch then fails, until the operator has reset the group's offsets. */
  onStateMissing(ledger: Ledger, nodeId: number): void {
    if (!this.isExempt) throw new Violation(ledger.name, `node ${nodeId} finds no share state`);
  }

  /** Returns a record that the group has not received yet, and must. */
  findUndelivered(ledger: Ledger): string | undefined {
    if (this.isExempt || this.lostResponses >= DELIVERY_COUNT_LIMIT) return undefined;
    for (const [, { id }] of ledger.promised()) if (!this.delivered.has(id)) return id;
    return undefined;
  }
}
