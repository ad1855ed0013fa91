import { plural } from '../../../base/text/plural.ts';
import { nowMs, wallMs } from '../../../platform/real-time.ts';
import type { LateRecords } from '../../core/task/task.ts';

const INTERVAL_MS = 60_000;
/** Stream time that is further ahead of the wall clock than this points to a record with a wrong timestamp. */
const CLOCK_SKEW_MS = 5000;

/** Warns about late records at once, and then at most once a minute for each step. */
export class LateWarnings {
  private readonly warn: (message: string) => void;
  private readonly pendingByStep: Map<string, LateRecords> = new Map();
  private readonly warnedAtMsByStep: Map<string, number> = new Map();

  constructor(warn: (message: string) => void) {
    this.warn = warn;
  }

  add(step: string, late: LateRecords): void {
    const count = late.count + (this.pendingByStep.get(step)?.count ?? 0);
    this.pendingByStep.set(step, { ...late, count });
    this.flush();
  }

  /** Logs the warnings that are due, or all of them. */
  flush(isFinal = false): void {
    for (const [step, late] of this.pendingByStep) {
      if (!isFinal && nowMs() - (this.warnedAtMsByStep.get(step) ?? -Infinity) < INTERVAL_MS)
        continue;
      this.pendingByStep.delete(step);
      this.warnedAtMsByStep.set(step, nowMs());
      this.warn(describe(step, late));
    }
  }
}

function describe(step: string, { count, origin, timestamp, timeMs }: LateRecords): string {
  const aheadMs = timeMs - wallMs();
  const advice =
    aheadMs > CLOCK_SKEW_MS
      ? `Stream time is ${Math.round(aheadMs / 1000)} s ahead of the clock, because an earlier record had a timestamp ` +
        'in the future. Set "maxFuture" on the source to reject such records.'
      : 'A longer "grace" accepts such records, and "onLate" can send them to a topic.';
  return (
    `step ${step} dropped ${count} late ${plural(count, 'record')}. The last, at offset ${origin.offset} of ` +
    `${origin.topic}-${origin.partition}, is ${timeMs - timestamp} ms behind the stream time ${timeMs}. ${advice}`
  );
}
