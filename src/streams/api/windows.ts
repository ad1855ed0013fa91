/** The window definitions that `windowedBy()` takes. */

import { TopologyError } from '../core/errors.ts';
import { Options, toMs } from '../dsl/check-options.ts';
import { offsetAlignment, zoneAlignment } from '../dsl/window-alignment.ts';
import type { Duration } from './options.ts';

/** Windows of a fixed size, from `tumbling()`, `hopping()` or `sliding()`. */
export type TimeWindows = {
  readonly kind: 'time' | 'sliding';
  readonly sizeMs: number;
  readonly advanceMs: number;
  readonly graceMs: number;
};

/** Session windows, from `session()`. */
export type SessionWindows = Omit<TimeWindows, 'kind'> & { readonly kind: 'session' };

/** The options of `hopping()`, `sliding()` and `session()`. */
export type GraceOption = {
  /** How long a window accepts out-of-order records after its end. Required after a repartition. Default: 0. */
  readonly grace?: Duration;
};

/** The options of `tumbling()`. */
export type TumblingOptions = GraceOption & {
  /** Shifts the windows by less than their size. Weeks begin on Monday with `'4d'`. Default: 0. */
  readonly offset?: Duration;
  /** Begins windows of whole days at midnight in this zone, such as `'Europe/Berlin'`. Default: UTC. */
  readonly timeZone?: string;
};

/** The maximum number of hopping windows that one record may fall into. It bounds the processing time per record. */
const WINDOWS_PER_RECORD_MAX = 100_000;

/** Returns the fields of a `WindowSpec` for the option `grace`. */
function graceOf(options: Options): { graceMs: number; hasGrace: boolean } {
  const graceMs = options.duration('grace');
  return { graceMs: graceMs ?? 0, hasGrace: graceMs !== undefined };
}

/**
 * Windows of one size that do not overlap, aligned to the epoch unless they have an offset or a time zone.
 *
 * @throws {TopologyError} If the size is not positive, or the offset or the time zone does not fit it.
 * @example
 * clicks.groupByKey().windowedBy(tumbling('1m', { grace: '5s' })).count({ name: 'per-minute' });
 */
export function tumbling(size: Duration, settings?: TumblingOptions): TimeWindows {
  const sizeMs = toMs('the size of tumbling()', size, 1);
  const options = new Options('tumbling()', settings, ['grace', 'offset', 'timeZone']);
  const [offsetMs = 0, timeZone] = [options.duration('offset'), options.text('timeZone')];
  if (offsetMs >= sizeMs)
    throw new TopologyError('the offset of tumbling() must be less than its size');
  const windows: TimeWindows = {
    kind: 'time',
    sizeMs,
    advanceMs: sizeMs,
    ...graceOf(options),
  };
  if (timeZone === undefined && offsetMs === 0) return windows;
  const alignment =
    timeZone === undefined
      ? offsetAlignment(sizeMs, offsetMs)
      : zoneAlignment(sizeMs, offsetMs, timeZone);
  return Object.assign(windows, { alignment });
}

/**
 * Windows of one size that start every `advance`, so that a record falls into several of them.
 *
 * @throws {TopologyError} If `advance` is larger than `size`, or a record would be in over 100,000 windows.
 * @example
 * clicks.groupByKey().windowedBy(hopping('5m', '1m')).count({ name: 'last-five-minutes' });
 */
export function hopping(size: Duration, advance: Duration, options?: GraceOption): TimeWindows {
  const sizeMs = toMs('the size of hopping()', size, 1);
  const advanceMinMs = Math.ceil(sizeMs / WINDOWS_PER_RECORD_MAX);
  const advanceMs = toMs('the advance of hopping()', advance, advanceMinMs);
  if (advanceMs > sizeMs)
    throw new TopologyError('the advance of hopping() is larger than its size');
  return {
    kind: 'time',
    sizeMs,
    advanceMs,
    ...graceOf(new Options('hopping()', options, ['grace'])),
  };
}

/**
 * One window for each distinct set of a key's records that lie at most `size` apart (KIP-450).
 *
 * @throws {TopologyError} If the size is negative.
 * @example
 * payments.groupByKey().windowedBy(sliding('1m')).count({ name: 'recent-payments' });
 */
export function sliding(size: Duration, options?: GraceOption): TimeWindows {
  const sizeMs = toMs('the size of sliding()', size);
  return {
    kind: 'sliding',
    sizeMs,
    advanceMs: 1,
    ...graceOf(new Options('sliding()', options, ['grace'])),
  };
}

/**
 * Sessions of a key, which end when it has no record for longer than `gap`.
 *
 * @throws {TopologyError} If the gap is not positive.
 * @example
 * clicks.groupByKey().windowedBy(session('30m')).count({ name: 'visits' });
 */
export function session(gap: Duration, options?: GraceOption): SessionWindows {
  const sizeMs = toMs('the gap of session()', gap, 1);
  return {
    kind: 'session',
    sizeMs,
    advanceMs: 1,
    ...graceOf(new Options('session()', options, ['grace'])),
  };
}
