/**
 * Estimates the controller's wall clock from the newest timestamp in the metadata log and the monotonic time since. A
 * follower's cleaner uses it as a bound, so that a local clock that is ahead ends neither `min.compaction.lag.ms` nor
 * `delete.retention.ms` early. The leader's clock would be the better bound, but no Fetch response carries it.
 */
import type { LogState } from '../state/log-state.ts';

/** The estimate is a few seconds late, and clocks that differ by less than this count as equal. */
const TOLERANCE_MS = 60_000;

export class ControllerClock {
  private timestamp = -1;
  private seenAtMs = 0;

  observe(metadataLog: LogState | undefined, nowMs: number): void {
    if (metadataLog === undefined || metadataLog.isOffline) return;
    const { maxTimestamp } = metadataLog.segments.active;
    if (maxTimestamp <= 0 || maxTimestamp === this.timestamp) return;
    this.timestamp = maxTimestamp;
    this.seenAtMs = nowMs;
  }

  /** Returns the wall-clock time by which the cleaner judges the age of a log's records. */
  wallMsFor(log: LogState, nowMs: number, wallMs: number): number {
    if (!log.isFollower || this.timestamp < 0) return wallMs;
    return Math.min(wallMs, this.timestamp + Math.floor(nowMs - this.seenAtMs) + TOLERANCE_MS);
  }
}
