/** The offsets of a named time zone, from the time zone database of `Intl`. */
import { DAY_MS } from '../../data/schemas.ts';
import { floorMod } from '../../data/text/calendar.ts';

/** Every change of an offset since 1972 is at a multiple of a quarter of an hour. */
const STEP_MS = 900_000;

export class TimeZone {
  readonly #format: Intl.DateTimeFormat | null;
  #step = Number.NaN;
  #offsetMs: number;

  /** Takes a name such as `Europe/Berlin`, or an offset such as `+05:30`. Throws `RangeError` for an unknown name. */
  constructor(name: string) {
    const isFixed = name === 'UTC' || /^[+-]\d\d:\d\d$/.test(name);
    this.#format = isFixed
      ? null
      : new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' });
    this.#offsetMs = parseOffset(name);
  }

  /** Returns the zone's wall-clock time at an instant, as milliseconds since 1970-01-01 on that clock. */
  toLocal(epochMs: number): number {
    const step = Math.floor(epochMs / STEP_MS);
    if (this.#format !== null && step !== this.#step) {
      this.#offsetMs = parseOffset(this.#format.format(epochMs));
      this.#step = step;
    }
    return epochMs + this.#offsetMs;
  }

  /** Returns the next multiple of an interval that is counted from midnight. The count restarts each day. */
  nextBoundary(epochMs: number, intervalMs: number): number {
    const sinceMidnight = floorMod(this.toLocal(epochMs), DAY_MS);
    const next = (Math.floor(sinceMidnight / intervalMs) + 1) * intervalMs;
    return epochMs - sinceMidnight + Math.min(next, DAY_MS);
  }
}

function parseOffset(text: string): number {
  const [, sign, hours = '0', minutes = '0'] = /([+-])(\d\d):(\d\d)/.exec(text) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}
