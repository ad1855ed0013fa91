/** Formats numbers, sizes and times for display. */
import { byteSizeText } from '../../base/text/byte-size.ts';
import { plural } from '../../base/text/plural.ts';

const NUMBERS: Intl.NumberFormat = new Intl.NumberFormat('en-US', { maximumFractionDigits: 1 });
const COMPACT: Intl.NumberFormat = new Intl.NumberFormat('en-US', {
  notation: 'compact',
  maximumFractionDigits: 1,
});
const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
/**
 * The largest timestamp that is formatted as a date, just below the end of the `Date` range. A timestamp that was
 * written in nanoseconds is far larger.
 */
const DATE_MS_MAX = 8.6e15;

/** Formats a number. Null, an unknown value, becomes a dash. */
export function formatNumber(value: number | null): string {
  return value === null ? '–' : NUMBERS.format(value);
}

/** Formats a number in few characters, for the axis of a chart: `250K`. */
export function formatCompact(value: number): string {
  return COMPACT.format(value);
}

export function formatSize(bytes: number | null): string {
  return bytes === null ? '–' : byteSizeText(bytes);
}

/** Formats a count with its noun: `3 partitions`, `1 partition`. */
export function formatCount(value: number | null, noun: string): string {
  return `${formatNumber(value)} ${plural(value, noun)}`;
}

/** Formats a time in the browser's time zone, with milliseconds. A value outside the `Date` range stays a number. */
export function formatTime(ms: number): string {
  if (ms < 0) return '–';
  if (ms > DATE_MS_MAX) return String(ms);
  const offsetMs = new Date(ms).getTimezoneOffset() * MINUTE_MS;
  return new Date(ms - offsetMs).toISOString().replace('T', ' ').replace('Z', '');
}

/** Formats the time of day in the browser's time zone: `14:05:09`. */
export function formatTimeOfDay(ms: number): string {
  return formatTime(Math.round(ms)).slice(11, 19);
}

export function formatDuration(ms: number | null): string {
  if (ms === null) return '–';
  if (ms < MINUTE_MS) return `${NUMBERS.format(ms / SECOND_MS)} s`;
  if (ms < HOUR_MS) return `${NUMBERS.format(ms / MINUTE_MS)} min`;
  return `${NUMBERS.format(ms / HOUR_MS)} h`;
}
