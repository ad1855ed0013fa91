/** Converts between instants and local times, with the time zone database of `Intl`. */
import { orElse } from '../../base/or-else.ts';
import { floorMod } from '../../base/text/java-date/calendar.ts';
import { zoneOffsets } from '../../base/zone-offsets.ts';
import { DAY_MS } from '../data/schemas.ts';
import {
  DAY_SECONDS,
  parseOffset,
  type SecondsAndMicros,
  type TimeWithOffset,
} from './sql/temporal.ts';

const FIXED_OFFSET = /^(?:Z|(?:GMT|UTC)?(?:[+-]\d\d?(?::\d\d){0,2})?)$/;
/** The start of 1973. Since then, offsets have changed only at whole minutes. */
const WHOLE_MINUTES_SINCE_SECONDS = 94_694_400;

export class TimeZone {
  /** Null for a fixed offset. */
  private readonly offsetMsAt: ((epochMs: number) => number) | null = null;
  /** The last lookup, which is kept because `Intl` takes microseconds. */
  private last = { seconds: Number.NaN, offsetSeconds: 0 };

  /** Takes an IANA name, or a fixed offset such as `GMT+8` or `+05:30`. Throws `RangeError` for an unknown zone. */
  constructor(id: string) {
    if (FIXED_OFFSET.test(id)) this.last.offsetSeconds = parseOffset(id);
    else this.offsetMsAt = zoneOffsets(id);
  }

  /** Returns the zone's wall-clock time at an instant, as milliseconds since 1970-01-01 on that clock. */
  toLocalMs(epochMs: number): number {
    return epochMs + this.offsetAt(Math.floor(epochMs / 1000)) * 1000;
  }

  /** Returns the next multiple of an interval that is counted from midnight. The count restarts each day. */
  nextBoundary(epochMs: number, intervalMs: number): number {
    const sinceMidnight = floorMod(this.toLocalMs(epochMs), DAY_MS);
    const next = (Math.floor(sinceMidnight / intervalMs) + 1) * intervalMs;
    return epochMs - sinceMidnight + Math.min(next, DAY_MS);
  }

  toLocal({
    seconds,
    micros,
  }: SecondsAndMicros): TimeWithOffset & { readonly offsetSeconds: number } {
    const offsetSeconds = this.offsetAt(seconds);
    return { seconds: seconds + offsetSeconds, micros, offsetSeconds };
  }

  /** A reading with its own offset keeps it. A local time that occurs twice is the later one, as in Java's `Calendar`. */
  toInstant({ seconds, micros, offsetSeconds }: TimeWithOffset): SecondsAndMicros {
    if (offsetSeconds !== null) return { seconds: seconds - offsetSeconds, micros };
    const later = this.offsetAt(seconds + DAY_SECONDS);
    const fits = this.offsetAt(seconds - later) === later;
    return { seconds: seconds - (fits ? later : this.offsetAt(seconds - DAY_SECONDS)), micros };
  }

  private offsetAt(epochSeconds: number): number {
    const seconds =
      epochSeconds - (epochSeconds < WHOLE_MINUTES_SINCE_SECONDS ? 0 : epochSeconds % 60);
    if (this.offsetMsAt !== null && seconds !== this.last.seconds) {
      this.last = { seconds, offsetSeconds: this.offsetMsAt(seconds * 1000) / 1000 };
    }
    return this.last.offsetSeconds;
  }
}

/** Returns why a zone is invalid, or undefined. */
export function checkTimeZone(id: string): string | undefined {
  const isValid = orElse(() => new TimeZone(id), null) !== null;
  return isValid ? undefined : 'Expected a time zone such as UTC, Europe/Prague or GMT+8';
}
