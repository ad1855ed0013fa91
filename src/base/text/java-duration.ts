/**
 * ISO 8601 durations such as `P1DT2H3M4.5S` (Java's `Duration.parse`), for the configs and flags that Kafka defines.
 * Negative values are not supported. Odradek's own options take the form of `short-duration.ts`.
 */
const DURATION =
  /^\+?P(?!$)(?:\+?(\d+)D)?(?:T(?!$)(?:\+?(\d+)H)?(?:\+?(\d+)M)?(?:\+?(\d+)(?:[.,](\d{0,3})\d*)?S)?)?$/i;

/** Returns the duration in whole milliseconds, or NaN if the text is not a valid duration. */
export function parseDurationMs(text: string): number {
  const match = DURATION.exec(text);
  if (match === null) return Number.NaN;
  const [, days = 0, hours = 0, minutes = 0, seconds = 0, fraction = ''] = match;
  const wholeMinutes = (Number(days) * 24 + Number(hours)) * 60 + Number(minutes);
  return (wholeMinutes * 60 + Number(seconds)) * 1000 + Number(fraction.padEnd(3, '0'));
}
