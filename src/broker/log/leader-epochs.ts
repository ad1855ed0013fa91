/**
 * The leader epoch cache: the start offset of each leader epoch (KIP-101, KIP-279, KIP-320; Kafka's
 * LeaderEpochFileCache).
 *
 * Invariant: `entries` increase strictly in both leader epoch and start offset. The owner writes the checkpoint file
 * when `isDirty`. If the file is stale after a power loss, recovery repairs it from the epochs of the batches past the
 * recovery point.
 */
import { partitionPoint } from '../../base/collections/binary-search.ts';
import type { EpochEntry } from './checkpoints.ts';

const UNDEFINED_EPOCH = -1;
const UNDEFINED_EPOCH_OFFSET = -1;

export type EpochEndOffset = { readonly leaderEpoch: number; readonly endOffset: number };

export class LeaderEpochs {
  /** First offset at which the checkpoint file differs from `entries`, or Infinity if the file is up to date. */
  private dirtyFrom: number;
  private entries: EpochEntry[] = [];

  constructor(entries: readonly EpochEntry[]) {
    this.dirtyFrom = Infinity;
    for (const entry of entries) this.assign(entry.leaderEpoch, entry.startOffset);
    this.dirtyFrom = Infinity;
  }

  get isDirty(): boolean {
    return this.dirtyFrom < Infinity;
  }

  /**
   * Returns whether `leader-epoch-checkpoint` is out of date for an offset below `endOffset`. Callers pass the log end
   * offset: an epoch that starts there has no records, and startup would drop it anyway.
   */
  isDirtyBefore(endOffset: number): boolean {
    return this.dirtyFrom < endOffset;
  }

  markDirty(): void {
    this.dirtyFrom = -1;
  }

  markSaved(): void {
    this.dirtyFrom = Infinity;
  }

  /** The epoch of the newest entry, -1 when there is none. */
  get latestEpoch(): number {
    const last = this.entries.at(-1);
    return last === undefined ? UNDEFINED_EPOCH : last.leaderEpoch;
  }

  list(): readonly EpochEntry[] {
    return this.entries;
  }

  /**
   * Records the start offset of an epoch. Conflicting older entries are dropped in favor of the new leader
   * (KAFKA-6361).
   */
  assign(leaderEpoch: number, startOffset: number): void {
    const last = this.entries.at(-1);
    if (last !== undefined && last.leaderEpoch === leaderEpoch && startOffset >= last.startOffset) {
      return;
    }
    for (;;) {
      const newest = this.entries.at(-1);
      if (newest === undefined) break;
      if (newest.leaderEpoch < leaderEpoch && newest.startOffset < startOffset) break;
      this.drop();
    }
    this.entries.push({ leaderEpoch, startOffset });
    this.dirtyFrom = Math.min(this.dirtyFrom, startOffset);
  }

  /** Returns the epoch and end offset for an OffsetForLeaderEpoch response. Both are -1 if the epoch is undefined. */
  endOffsetFor(leaderEpoch: number, logEndOffset: number): EpochEndOffset {
    if (leaderEpoch !== UNDEFINED_EPOCH) {
      if (leaderEpoch === this.latestEpoch) return { leaderEpoch, endOffset: logEndOffset };
      const higher = this.entries.findIndex((entry) => entry.leaderEpoch > leaderEpoch);
      if (higher >= 0) {
        const endOffset = this.entries[higher]!.startOffset;
        // The requested epoch is older than all cached epochs, so it ends where the first cached epoch starts.
        if (higher === 0) return { leaderEpoch, endOffset };
        return { leaderEpoch: this.entries[higher - 1]!.leaderEpoch, endOffset };
      }
    }
    return { leaderEpoch: UNDEFINED_EPOCH, endOffset: UNDEFINED_EPOCH_OFFSET };
  }

  /** Returns the leader epoch of the record at this offset, or -1 if it is unknown. */
  epochForOffset(offset: number): number {
    // Recovery and the check of reads ask for every batch, mostly in the latest epoch.
    const last = this.entries[this.entries.length - 1];
    if (last !== undefined && last.startOffset <= offset) return last.leaderEpoch;
    const index = partitionPoint(
      0,
      this.entries.length,
      (i) => this.entries[i]!.startOffset <= offset,
    );
    return index === 0 ? UNDEFINED_EPOCH : this.entries[index - 1]!.leaderEpoch;
  }

  /**
   * Corrects the cache from a batch that log recovery has read. After a power loss the checkpoint can describe other
   * batches than those that survived, and so give this offset a higher or a lower epoch.
   */
  onRecoveredBatch(leaderEpoch: number, startOffset: number): void {
    while (this.epochForOffset(startOffset) > leaderEpoch) this.drop();
    const known = this.epochForOffset(startOffset);
    const isBeforeFirstEntry = known === UNDEFINED_EPOCH && leaderEpoch <= this.latestEpoch;
    if (known === leaderEpoch || isBeforeFirstEntry) return;
    // Later epochs stay, because their batches may be in segments that are not recovered.
    const later = this.entries.filter((entry) => entry.leaderEpoch > leaderEpoch);
    this.assign(leaderEpoch, startOffset);
    for (const entry of later) this.assign(entry.leaderEpoch, entry.startOffset);
  }

  /** Removes the leader epochs that start at or after `endOffset`, the log end offset after a truncation. */
  truncateFromEnd(endOffset: number): void {
    while (this.entries.length > 0 && this.entries.at(-1)!.startOffset >= endOffset) {
      this.drop();
    }
  }

  /**
   * Drops the epochs that end before `startOffset`, and moves the start of the epoch that contains it to that offset.
   */
  truncateFromStart(startOffset: number): void {
    let dropped = 0;
    while (dropped < this.entries.length && this.entries[dropped]!.startOffset <= startOffset) {
      dropped++;
    }
    if (dropped === 0) return;
    const covering = this.entries[dropped - 1]!;
    if (dropped === 1 && covering.startOffset === startOffset) return;
    this.entries.splice(0, dropped, { leaderEpoch: covering.leaderEpoch, startOffset });
    this.markDirty();
  }

  /** Prepends older epochs that were dropped from the cache and have been rebuilt from the batches. */
  prepend(older: readonly EpochEntry[]): void {
    const known = this.entries;
    this.entries = [];
    for (const entry of older) this.assign(entry.leaderEpoch, entry.startOffset);
    for (const entry of known) this.assign(entry.leaderEpoch, entry.startOffset);
    this.markDirty();
  }

  clear(): void {
    if (this.entries.length > 0) this.markDirty();
    this.entries = [];
  }

  private drop(): void {
    const dropped = this.entries.pop()!;
    this.dirtyFrom = Math.min(this.dirtyFrom, dropped.startOffset);
  }
}
