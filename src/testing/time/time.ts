/** Implements `kafka.time`, which moves the clock of a test broker or test cluster. */
import { parseIsoInstant } from '../../base/text/iso-instant.ts';
import { tryParseShortDuration } from '../../base/text/short-duration.ts';
import { keepProcessAlive } from '../../platform/process/keep-process-alive.ts';
import { wallMs } from '../../platform/real-time.ts';
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import type { TestClock } from './test-clock.ts';
import type { AdvanceOptions, Duration, TestTime } from './time-types.ts';

const ADVANCE_OPTION_TYPES: OptionTypes<AdvanceOptions> = { expireSessions: 'boolean' };
/** Milliseconds since the epoch as a string, as environment variables provide them. */
const MILLISECONDS = /^\d{5,}$/;

/** A broker or cluster that follows the virtual clock. */
export interface ClockTarget {
  /** Expires every group member session whose timeout is shorter than `durationMs`. */
  expireSessions(durationMs: number): void;
  /** Lets data age from `atMs` on, even if it has been in a snapshot at a later virtual time. */
  endStandstills(atMs: number): void;
  /** Resolves when all work that is due at the current time is done. Rejects if it is stuck after `timeoutMs`. */
  followClock(timeoutMs: number): Promise<void>;
}

/** Creates `kafka.time`. `timed` throws once the broker or cluster has stopped. */
export function testTime(clock: TestClock, timed: () => ClockTarget, timeoutMs: number): TestTime {
  return {
    now: () => new Date(clock.nowMs()),
    advance: async (by, options = {}) => {
      checkOptions('advance', options, ADVANCE_OPTION_TYPES);
      const { expireSessions = false } = options;
      const durationMs = durationOf(by);
      const followers = timed();
      const toMs = clock.nowMs() + durationMs;
      if (!isTime(toMs))
        throw new TypeError(`advancing by ${String(by)} exceeds the range of Date`);
      clock.set(toMs);
      if (expireSessions) followers.expireSessions(durationMs);
      await keepProcessAlive(followers.followClock(timeoutMs));
    },
    set: async (to) => {
      const followers = timed();
      const toMs = instantOf(to);
      // The real time that a fixture has spent on disk never ages it.
      if (toMs < clock.nowMs()) followers.endStandstills(Math.max(toMs, wallMs()));
      clock.set(toMs);
      await keepProcessAlive(followers.followClock(timeoutMs));
    },
    freeze: () => clock.hold(),
    resume: () => clock.release(),
  };
}

/** Returns whether the time is within the range of `Date`. */
function isTime(timeMs: number): boolean {
  return !Number.isNaN(new Date(timeMs).getTime());
}

/** Converts a time to ms since the epoch. Throws a `TypeError` if it is invalid. */
function instantOf(to: Date | number | string): number {
  const isText = typeof to === 'string' && !MILLISECONDS.test(to);
  const timeMs = isText ? parseIsoInstant(to) : Number(to ?? Number.NaN);
  if (isTime(timeMs)) return timeMs;
  const valid =
    'a Date, ms since the epoch, or a string with a time zone, such as 2030-01-01T12:00:00Z';
  throw new TypeError(`${String(to)} is not a valid time: use ${valid}`);
}

function durationOf(by: Duration): number {
  const durationMs = typeof by === 'string' ? tryParseShortDuration(by) : by;
  if (durationMs !== undefined && durationMs >= 0 && Number.isFinite(durationMs)) return durationMs;
  throw new TypeError(
    `${String(by)} is not a valid duration: use 90s, 1h30m, 8d, or a number of ms`,
  );
}
