/**
 * Finds out whether a reader of a compacted partition may have missed a tombstone.
 *
 * Compaction removes a tombstone `delete.retention.ms` after it was written, at the earliest. A reader can therefore
 * miss one only if it passes offsets that compaction has removed, that long after it last lacked no record.
 */
import { wallMs } from '../../platform/real-time.ts';

export class TombstoneWatch {
  /** The wall time at which the reader last lacked no record, or began with empty state. */
  completeAtMs: number;
  /** The topic's `delete.retention.ms`, or null until a gap makes the reader look it up. */
  retentionMs: number | null = null;
  /** Whether the reader has passed a gap since `completeAtMs`. */
  hasGap = false;
  /** True while state that was empty is built. It has no old keys, and another start would meet the same gaps. */
  private isBuilding: boolean;
  private newestTimestamp = 0;

  /** @param completeAtMs Null if the reader begins with empty state. */
  constructor(completeAtMs: number | null) {
    this.isBuilding = completeAtMs === null;
    this.completeAtMs = completeAtMs ?? wallMs();
  }

  /** The timestamps of records count as the present too, because the broker's clock may be ahead of this host's. */
  get mayHaveMissed(): boolean {
    const ageMs = Math.max(wallMs(), this.newestTimestamp) - this.completeAtMs;
    return this.hasGap && ageMs >= (this.retentionMs ?? 0);
  }

  noteGap(): void {
    this.hasGap = !this.isBuilding;
  }

  noteTimestamp(timestamp: number): void {
    this.newestTimestamp = Math.max(this.newestTimestamp, timestamp);
  }

  /** Called when the reader is at the end of the partition. */
  noteComplete(): void {
    this.completeAtMs = wallMs();
    this.retentionMs = null;
    this.hasGap = false;
    this.isBuilding = false;
    this.newestTimestamp = 0;
  }
}
