/**
 * Keeps the time that a test has skipped from aging the records that clients write afterwards. A client stamps a record with
 * the real time, so after a jump of eight days it would be past its retention at once. The record keeps its timestamp, and
 * retention, compaction, rolling and producer expiration use the time that the client would have sent on the broker's clock.
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { Segment } from '../segments/segment.ts';

/** A timestamp that is further ahead of the real time comes from the broker's clock. */
const CLIENT_SKEW_MS_MAX = 3_600_000;

/** Consecutive writes to one segment, with the real clock `skippedMs` behind. `newestMs` is on the broker's clock. */
export type LateWrites = {
  readonly offset: number;
  readonly skippedMs: number;
  readonly newestMs: number;
};

/** The late writes of each log, by topic id and partition, in the order of their offsets. */
export type LateWritesByLog = Readonly<Record<string, readonly LateWrites[]>>;

type TimedLog = {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly logStartOffset: number;
};

export class SkippedTime {
  /** How far a test has moved the broker's clock ahead of the real one. */
  skippedMs = 0;
  private byLog: Map<string, LateWrites[]> = new Map();

  save(): LateWritesByLog {
    return Object.fromEntries([...this.byLog].map(([key, writes]) => [key, [...writes]]));
  }

  set(skippedMs: number, saved?: LateWritesByLog): void {
    this.skippedMs = skippedMs;
    if (saved === undefined) return;
    this.byLog = new Map(Object.entries(saved).map(([key, writes]) => [key, [...writes]]));
  }

  /** Returns the time on the broker's clock of a timestamp that is being written. */
  onBrokerClock(timestamp: number, wallMs: number): number {
    const { skippedMs } = this;
    if (skippedMs <= 0 || timestamp < 0) return timestamp;
    const leadMs = timestamp - (wallMs - skippedMs);
    const isReal = leadMs < Math.min(skippedMs / 2, CLIENT_SKEW_MS_MAX);
    return isReal ? Math.min(timestamp + skippedMs, wallMs) : timestamp;
  }

  onAppend(
    log: TimedLog,
    segment: Segment,
    offset: number,
    timestamp: number,
    wallMs: number,
  ): void {
    const newestMs = this.onBrokerClock(timestamp, wallMs);
    if (newestMs === timestamp) return;
    const { skippedMs } = this;
    const all = this.of(log);
    // A truncation has removed these writes.
    while ((all.at(-1)?.offset ?? -1) >= offset) all.pop();
    const last = all.at(-1);
    // The skipped time shrinks while the clock is frozen.
    if (last !== undefined && last.skippedMs >= skippedMs && last.offset >= segment.baseOffset) {
      if (newestMs > last.newestMs) all[all.length - 1] = { ...last, newestMs };
      return;
    }
    while ((all[1]?.offset ?? Infinity) <= log.logStartOffset) all.shift();
    all.push({ offset, skippedMs, newestMs });
    this.byLog.set(keyOf(log), all);
  }

  /** Returns the time from which the records of an offset range age. `timestamp` is their largest one. */
  newestMs(log: TimedLog, startOffset: number, endOffset: number, timestamp: number): number {
    return this.of(log).reduce((newest, { offset, newestMs }) => {
      return startOffset <= offset && offset < endOffset ? Math.max(newest, newestMs) : newest;
    }, timestamp);
  }

  /** Returns the time from which the batch with this offset and timestamp ages. */
  batchMs(log: TimedLog, offset: number, timestamp: number): number {
    const writes = this.of(log).findLast((it) => it.offset <= offset);
    if (writes === undefined || timestamp < 0) return timestamp;
    return Math.max(timestamp, Math.min(timestamp + writes.skippedMs, writes.newestMs));
  }

  private of(log: TimedLog): LateWrites[] {
    return (this.byLog.size === 0 ? undefined : this.byLog.get(keyOf(log))) ?? [];
  }
}

function keyOf({ topicId, partition }: TimedLog): string {
  return `${topicId}-${partition}`;
}
