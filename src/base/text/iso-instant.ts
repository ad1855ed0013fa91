const INSTANT = /^(\d{4}-\d\d-\d\d)([T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:?\d\d))?$/i;

/** Parses an ISO 8601 time with a zone, or a date in UTC, into ms since the epoch. Returns NaN for any other text. */
export function parseIsoInstant(text: string): number {
  return INSTANT.test(text) && !hasImpossibleDate(text) ? Date.parse(text) : Number.NaN;
}

/** Returns whether the text begins with a date that does not exist. `Date` would turn February 30 into a day in March. */
export function hasImpossibleDate(text: string): boolean {
  const date = /^\d{4}-\d\d-\d\d/.exec(text)?.[0];
  return date !== undefined && new Date(date).getUTCDate() !== Number(date.slice(-2));
}
