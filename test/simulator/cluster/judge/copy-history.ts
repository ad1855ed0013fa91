/**
 * What faults have done to the copies of one partition. A copy that has lost a batch is complete only up to that hole:
 * "if every replica has lost records, the brokers do not merge their logs".
 */
import { Assignments } from './assignments.ts';
import type { Batch } from './batches.ts';
import type { Copy } from './disks.ts';

type Hole = { readonly offset: number; readonly atMs: number };

const keyOf = ({ nodeId, directory }: Copy): string => `${nodeId} ${directory}`;
const identityOf = ({ baseOffset, leaderEpoch }: Batch): string => `${baseOffset} ${leaderEpoch}`;

export class CopyHistory {
  /** When a fault last left no complete copy of a batch, even of one that was never committed. */
  shortenedAtMs: number = -Infinity;
  readonly assignments: Assignments = new Assignments();
  private readonly holes: Map<string, Hole[]> = new Map();
  private readonly holedNodeIds: Set<number> = new Set();
  /** When each batch was first seen on as many disks as a commit needs. */
  private readonly replicatedAtMs: Map<string, number> = new Map();

  hasHadHole({ nodeId }: Copy): boolean {
    return this.holedNodeIds.has(nodeId);
  }

  /** Returns whether the copy has no hole before this offset, apart from holes that were made before `sinceMs`. */
  isCompleteUpTo(copy: Copy, offset: number, sinceMs: number): boolean {
    const holes = this.holes.get(keyOf(copy)) ?? [];
    return !holes.some((it) => it.offset < offset && it.atMs >= sinceMs);
  }

  /** Forgets the holes that a truncation has removed, or replication has filled. */
  onInspected(copies: readonly Copy[]): void {
    for (const copy of copies) {
      const isOpen = ({ offset }: Hole): boolean =>
        offset < copy.endOffset && !copy.hasBatchAt(offset);
      this.holes.set(keyOf(copy), this.holes.get(keyOf(copy))?.filter(isOpen) ?? []);
    }
  }

  /** Notes the holes that a fault has made. Returns the first batch's offset that may have been committed and is lost. */
  onFault(
    before: readonly Copy[],
    after: readonly Copy[],
    commitCopies: number,
    nowMs: number,
  ): number {
    this.noteReplicated(before, commitCopies, nowMs);
    const completeBefore = this.assignments
      .replicaSets(before)
      .map((it) => this.completeBatches(it, nowMs));
    for (const old of before) {
      const copy = after.find((it) => it.isSameAs(old));
      const lost = old.batches.filter(
        ({ baseOffset }) => copy && baseOffset < copy.endOffset && !copy.hasBatchAt(baseOffset),
      );
      const holes = lost.map(({ baseOffset }) => ({ offset: baseOffset, atMs: nowMs }));
      if (holes.length > 0) this.holedNodeIds.add(old.nodeId);
      this.holes.set(keyOf(old), [...(this.holes.get(keyOf(old)) ?? []), ...holes]);
    }
    let rewoundTo = Infinity;
    for (const [i, copies] of this.assignments.replicaSets(after).entries()) {
      const complete = this.completeBatches(copies, nowMs);
      for (const [identity, offset] of completeBefore[i]!) {
        if (complete.has(identity)) continue;
        this.shortenedAtMs = nowMs;
        if (this.replicatedAtMs.has(identity)) rewoundTo = Math.min(rewoundTo, offset);
      }
    }
    return rewoundTo;
  }

  private noteReplicated(copies: readonly Copy[], commitCopies: number, nowMs: number): void {
    const counts = new Map<string, number>();
    for (const identity of copies.flatMap(({ batches }) => batches.map(identityOf))) {
      const count = (counts.get(identity) ?? 0) + 1;
      counts.set(identity, count);
      if (count === commitCopies && !this.replicatedAtMs.has(identity))
        this.replicatedAtMs.set(identity, nowMs);
    }
  }

  /** Returns the offset of each batch that one of the copies holds with no hole before it, by identity. */
  private completeBatches(copies: readonly Copy[], nowMs: number): Map<string, number> {
    const complete = new Map<string, number>();
    for (const copy of copies) {
      for (const batch of copy.batches) {
        const identity = identityOf(batch);
        const sinceMs = this.replicatedAtMs.get(identity) ?? nowMs;
        if (this.isCompleteUpTo(copy, batch.baseOffset, sinceMs))
          complete.set(identity, batch.baseOffset);
      }
    }
    return complete;
  }
}
