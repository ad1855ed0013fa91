/** Converts between instants and the local times that columns without a time zone hold. */
import { DAY_SECONDS, type SecondsAndMicros, type TimeWithOffset } from '../sql/temporal.ts';

const OFFSET = /^(?:GMT|UTC)?(?:([+-])(\d\d?)(?::(\d\d))?(?::(\d\d))?)?$/;

export class TimeZone {
  private readonly offsetAt: (epochSeconds: number) => number;

  /** Takes an IANA name or a fixed offset such as `GMT+8`. Throws `RangeError` for an unknown zone. */
  constructor(id: string) {
    const fixed = parseOffset(id === 'Z' ? 'UTC' : id);
    if (fixed !== null) {
      this.offsetAt = () => fixed;
      return;
    }
    const format = new Intl.DateTimeFormat('en-US', { timeZone: id, timeZoneName: 'longOffset' });
    this.offsetAt = (seconds) =>
      parseOffset(
        format
          .format(seconds * 1000)
          .split(' ')
          .at(-1)!,
      )!;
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
}

/** Returns why a zone is invalid, or undefined. */
export function checkTimeZone(id: string): string | undefined {
  try {
    new TimeZone(id);
    return undefined;
  } catch {
    return 'Expected a time zone such as UTC, Europe/Prague or GMT+8';
  }
}

function parseOffset(text: string): number | null {
  const match = OFFSET.exec(text);
  if (match === null) return null;
  const [, sign, hours = 0, minutes = 0, seconds = 0] = match;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
}
