/**
 * In the calm mode, a follower may copy a log again only if its leader has removed an expired tombstone or a transaction marker
 * that the follower had not got. The evidence is what the disks have held, and no record that a broker keeps about it.
 */
import type { Batch } from './batches.ts';
import type { Copy, Stored } from './disks.ts';
import { Violation } from './violation.ts';

export type Deletion = { readonly kind: 'tombstone' | 'marker'; readonly offset: number };

type Sighting = Deletion & { readonly leaderEpoch: number };

/** The tombstones and markers of one compacted partition. */
export class Deletions {
  private readonly name: string;
  private readonly byOffset: Map<number, Sighting> = new Map();

  private readonly nextInspectionMs: () => number;

  /** `nextInspectionMs` returns the wall clock time by which `onInspected` will have run again. */
  constructor(name: string, nextInspectionMs: () => number) {
    this.nextInspectionMs = nextInspectionMs;
    this.name = name;
  }

  /** Must run more often than `delete.retention.ms`, so that nothing expires unseen. */
  onInspected({ copies }: Stored): void {
    const batches = copies.flatMap((it) => it.batches);
    for (const batch of batches.sort((a, b) => a.leaderEpoch - b.leaderEpoch)) this.onSeen(batch);
  }

  /** Returns what compaction has removed from the log at this offset or later. */
  removedFrom(log: Copy, startOffset: number): Deletion[] {
    const markers = new Set(
      log.batches.filter((it) => it.marker !== null).map((it) => it.baseOffset),
    );
    return [...this.byOffset.values()].filter(
      ({ offset }) =>
        offset >= startOffset &&
        offset < log.endOffset &&
        !log.records.has(offset) &&
        !markers.has(offset),
    );
  }

  /** Judges a copy by the disks at its beginning. */
  onCopy(stored: Stored, followerId: number, leaderId: number): void {
    this.onInspected(stored);
    const [follower, leader] = [followerId, leaderId].map((id) =>
      stored.copies.find((it) => it.nodeId === id),
    );
    const endOffset = follower?.endOffset ?? 0;
    if (leader !== undefined && this.removedFrom(leader, endOffset).length > 0) return;
    throw new Violation(
      this.name,
      `node ${followerId} copies the log needlessly: node ${leaderId} has removed no tombstone or marker from offset ${endOffset} on`,
    );
  }

  private onSeen({
    baseOffset,
    lastOffset,
    leaderEpoch,
    marker,
    records,
    deleteHorizonMs,
  }: Batch): void {
    const { byOffset } = this;
    // A later leader has assigned these offsets again, so their earlier content was truncated and not compacted.
    for (let offset = baseOffset; offset <= lastOffset; offset++)
      if ((byOffset.get(offset)?.leaderEpoch ?? Infinity) < leaderEpoch) byOffset.delete(offset);
    if (marker !== null)
      byOffset.set(baseOffset, { kind: 'marker', offset: baseOffset, leaderEpoch });
    // A tombstone that disappears before its delete horizon was superseded or aborted, so no follower needs it.
    if (deleteHorizonMs > this.nextInspectionMs()) return;
    for (const { offset, value } of records)
      if (value === null) byOffset.set(offset, { kind: 'tombstone', offset, leaderEpoch });
  }
}
