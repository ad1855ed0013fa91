/** Durations as people type them: `90s`, `1h30m`, `7d`. Kafka's configs and flags take the form of `java-duration.ts`. */
const UNIT_MS: { readonly [unit: string]: number } = {
  ms: 1,
  s: 1000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
};
const PART = /(\d+(?:\.\d+)?)(ms|min|[smhdw])/g;

/** Returns the duration in milliseconds, or undefined if the text is not a duration of this form. */
export function tryParseShortDuration(text: string): number | undefined {
  const word = text.toLowerCase().replace(/\s+/g, '');
  if (word === '' || word.replace(PART, '') !== '') return undefined;
  let durationMs = 0;
  for (const [, count, unit] of word.matchAll(PART)) durationMs += Number(count) * UNIT_MS[unit!]!;
  return Math.round(durationMs);
}
