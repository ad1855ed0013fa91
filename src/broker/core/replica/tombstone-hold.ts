/**
 * Decides when a follower may append records from which compaction has removed some. A removed record can be the tombstone of a
 * key, or the marker of a transaction, that the follower already has. The follower would never remove those records.
 *
 * The follower is safe if its leader states that it has removed none of those ahead of it (`compaction-facts.ts`). Otherwise it
 * must copy the log from its start, while its leader's cleaner keeps tombstones and markers.
 * Both sides derive that hold from the fetches, so they need no message and no common clock:
 *
 * - `TombstoneHold`, on the leader, begins when an empty follower fetches below the high watermark. It ends when that follower
 *   reaches the high watermark, or makes no progress for `holdMs`.
 * - `CopyContinuity`, on the follower, relies on the hold for half of that time.
 */

/** A throttled copy can wait for minutes between two responses, however short `delete.retention.ms` is. */
const HOLD_MS_MIN = 600_000;

export type CopyFetch = {
  readonly fetchOffset: number;
  /** Whether the follower has no record before `fetchOffset`. */
  readonly isEmpty: boolean;
  /** The leader's high watermark. Its cleaner changes nothing from there on. */
  readonly highWatermark: number;
  readonly deleteRetentionMs: number;
};

function holdMs({ deleteRetentionMs }: CopyFetch): number {
  return Math.max(HOLD_MS_MIN, deleteRetentionMs);
}

/** The followers that copy a log from its start, in one leader epoch. */
export class TombstoneHold {
  private readonly copies: Map<number, { fetchOffset: number; untilMs: number }> = new Map();

  /** Returns the time until which the cleaner must keep tombstones and markers. */
  onFetch(brokerId: number, fetch: CopyFetch, nowMs: number): number {
    const { fetchOffset } = fetch;
    const known = this.copies.get(brokerId);
    if (fetchOffset >= fetch.highWatermark) this.copies.delete(brokerId);
    else if (fetch.isEmpty || (known !== undefined && known.fetchOffset !== fetchOffset))
      this.copies.set(brokerId, { fetchOffset, untilMs: nowMs + holdMs(fetch) });
    let untilMs = -Infinity;
    for (const copy of this.copies.values()) untilMs = Math.max(untilMs, copy.untilMs);
    return untilMs;
  }
}

/** Tracks one follower's responses in one leader epoch. */
export class CopyContinuity {
  /** Whether the follower began with an empty log, and the leader has removed no tombstone or marker ahead of it since. */
  isUnbroken = false;
  private highWatermark = -1;
  private progressAtMs = 0;

  onResponse(fetch: CopyFetch, hasRecords: boolean, nowMs: number): void {
    const { fetchOffset, isEmpty, highWatermark } = fetch;
    const wasHeld =
      fetchOffset < this.highWatermark && nowMs - this.progressAtMs < holdMs(fetch) / 2;
    this.isUnbroken = isEmpty || (this.isUnbroken && (fetchOffset >= highWatermark || wasHeld));
    this.highWatermark = highWatermark;
    if (hasRecords) this.progressAtMs = nowMs;
  }
}
