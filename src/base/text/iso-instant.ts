const INSTANT = /^(\d{4}-\d\d-\d\d)([T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:?\d\d))?$/i;

/** Parses an ISO 8601 time with a zone, or a date in UTC, into ms since the epoch. Returns NaN for any other text. */
export function parseIsoInstant(text: string): number {
  const date = INSTANT.exec(text)?.[1];
  // `Date` would turn February 30 into a day in March.
  const exists = date !== undefined && new Date(date).getUTCDate() === Number(date.slice(-2));
  return exists ? Date.parse(text) : Number.NaN;
}
