/** The bounds of tumbling windows with an offset or a time zone. */
import { zoneOffsets } from '../../base/zone-offsets.ts';
import { TopologyError } from '../core/errors.ts';
import type { WindowAlignment } from '../core/operators/time-windows.ts';

const DAY_MS = 86_400_000;
const CACHED_WINDOWS_MAX = 16;

/** Returns windows that begin `offsetMs` after each multiple of the size. The first one is cut off at time 0. */
export function offsetAlignment(sizeMs: number, offsetMs: number): WindowAlignment {
  const floor = (timeMs: number): number =>
    Math.floor((timeMs - offsetMs) / sizeMs) * sizeMs + offsetMs;
  return {
    startOf: (timeMs) => Math.max(0, floor(timeMs)),
    endOf: (start) => floor(start) + sizeMs,
    sizeMaxMs: sizeMs,
  };
}

/** Returns windows of whole days on the clocks of a time zone. A change of daylight saving time alters their size. */
export function zoneAlignment(sizeMs: number, offsetMs: number, timeZone: string): WindowAlignment {
  if (sizeMs % DAY_MS !== 0) {
    throw new TopologyError(
      'the option "timeZone" needs a size of whole days: align shorter windows with "offset"',
    );
  }
  const zoneOffsetMs = requireZone(timeZone);
  /** Returns the first instant at which the clocks show `localMs`. If they skip that time, it counts as before the change. */
  const instantOf = (localMs: number): number => {
    const [early, late] = [-DAY_MS, DAY_MS].map((it) => localMs - zoneOffsetMs(localMs + it)) as [
      number,
      number,
    ];
    return [early, late].find((it) => it + zoneOffsetMs(it) === localMs) ?? early;
  };
  // A lookup in the time zone database takes microseconds, so the recent windows are cached.
  const recent: { start: number; end: number }[] = [];
  const windowAt = (timeMs: number): { start: number; end: number } => {
    const known = recent.find(({ start, end }) => start <= timeMs && timeMs < end);
    if (known !== undefined) return known;
    let localMs =
      Math.floor((timeMs + zoneOffsetMs(timeMs) - offsetMs) / sizeMs) * sizeMs + offsetMs;
    if (instantOf(localMs) > timeMs) localMs -= sizeMs;
    else if (instantOf(localMs + sizeMs) <= timeMs) localMs += sizeMs;
    const window = { start: instantOf(localMs), end: instantOf(localMs + sizeMs) };
    if (recent.unshift(window) > CACHED_WINDOWS_MAX) recent.pop();
    return window;
  };
  return {
    startOf: (timeMs) => Math.max(0, windowAt(timeMs).start),
    endOf: (start) => windowAt(start).end,
    sizeMaxMs: sizeMs + DAY_MS,
  };
}

function requireZone(timeZone: string): (timeMs: number) => number {
  try {
    return zoneOffsets(timeZone);
  } catch (cause) {
    throw new TopologyError(
      `unknown time zone "${timeZone}": expected a name such as "Europe/Berlin"`,
      { cause },
    );
  }
}
