/**
 * The batches for which a producer got no acknowledgement, or a false one. Their records are indexed by content, so
 * that a retry is recognized even if the client has put it in another batch or partition.
 */
import { assert } from '../../../base/assert.ts';
import type { Evidence } from '../findings/finding-kinds.ts';
import type { FindingLog } from '../findings/finding-log.ts';
import type { SentBatch } from './sent-batch.ts';

export const UNCONFIRMED_BATCHES_MAX = 2000;
export const UNCONFIRMED_RECORDS_MAX = 100_000;

export type Unconfirmed = Omit<SentBatch, 'bytes'> & {
  /** The records that have not been sent again, as counts by digest. */
  readonly waiting: Map<number, number>;
  /** Whether the records are in the log, at the offsets of `append`. */
  isStored: boolean;
  /** Whether a change of leader cannot remove the records any more. */
  readonly isDurable: boolean;
  /** How often the client had sent the records before. */
  readonly retryCount: number;
  /** Describes the failure. */
  readonly detail: string;
  /** The second copies of the records, or their loss to a reused sequence number. */
  readonly found: Evidence[];
};

export class UnconfirmedBatches {
  private readonly log: FindingLog;
  private readonly evidenceOf: (batch: Unconfirmed) => Evidence[];
  private readonly batches: Set<Unconfirmed> = new Set();
  private readonly byDigest: Map<number, Unconfirmed[]> = new Map();
  /** The number of entries in `byDigest`'s lists. */
  private entryCount: number = 0;

  constructor(log: FindingLog, evidenceOf: (batch: Unconfirmed) => Evidence[]) {
    this.log = log;
    this.evidenceOf = evidenceOf;
  }

  get hasWaitingRecords(): boolean {
    return this.entryCount > 0;
  }

  values(): Unconfirmed[] {
    return [...this.batches];
  }

  add(batch: Unconfirmed): void {
    if (batch.waiting.size + batch.found.length === 0) return;
    this.batches.add(batch);
    for (const digest of batch.waiting.keys()) {
      this.byDigest.set(digest, [...(this.byDigest.get(digest) ?? []), batch]);
    }
    this.entryCount += batch.waiting.size;
    for (const oldest of this.batches) {
      if (
        this.batches.size <= UNCONFIRMED_BATCHES_MAX &&
        this.entryCount <= UNCONFIRMED_RECORDS_MAX
      )
        break;
      this.evict(oldest);
    }
  }

  find(digest: number, isWanted: (batch: Unconfirmed) => boolean): Unconfirmed | undefined {
    return this.byDigest.get(digest)?.find(isWanted);
  }

  /** Marks one waiting record of a batch as sent again. */
  take(batch: Unconfirmed, digest: number): void {
    const count = batch.waiting.get(digest);
    assert(count !== undefined && count > 0, 'the record is waiting');
    if (count > 1) batch.waiting.set(digest, count - 1);
    else this.unindex(batch, digest);
    if (batch.waiting.size + batch.found.length === 0) this.batches.delete(batch);
  }

  remove(batch: Unconfirmed): void {
    for (const digest of [...batch.waiting.keys()]) this.unindex(batch, digest);
    this.batches.delete(batch);
    assert(this.batches.size > 0 || this.entryCount === 0, 'every entry belongs to a batch');
  }

  /** Makes a batch's findings final, except that its retry may still come. */
  private evict(batch: Unconfirmed): void {
    for (const it of this.evidenceOf(batch)) if (it.kind !== 'notResent') this.log.add(it);
    if (batch.waiting.size > 0 && batch.acks !== 0) {
      this.log.gaps.add(
        `only the last ${UNCONFIRMED_BATCHES_MAX} failed batches, with at most ${UNCONFIRMED_RECORDS_MAX} records, ` +
          'were compared with their retries',
      );
    }
    this.remove(batch);
  }

  private unindex(batch: Unconfirmed, digest: number): void {
    batch.waiting.delete(digest);
    const others = this.byDigest.get(digest)!.filter((it) => it !== batch);
    if (others.length === 0) this.byDigest.delete(digest);
    else this.byDigest.set(digest, others);
    this.entryCount--;
  }
}
