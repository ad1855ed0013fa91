/** Parses the instants and durations that commands accept. */
import { AMBIGUOUS_ZONE, parseAnyDate } from '../base/text/iso-instant.ts';
import { parseDurationMs } from '../base/text/java-duration.ts';
import { tryParseShortDuration } from '../base/text/short-duration.ts';
import { UserError } from '../base/user-error.ts';

/** Parses epoch milliseconds, or Kafka's `YYYY-MM-DDTHH:mm:SS.sss`. A time without a zone is UTC. */
export function parseDatetime(text: string): number {
  const timeMs = /^[0-9]{5,}$/.test(text) ? Number(text) : parseAnyDate(text, 'Z');
  if (Number.isNaN(timeMs)) throw invalidTime(text, '2026-11-20T12:00:00.000');
  return timeMs;
}

/** Parses a duration such as `1h30m`, or ISO 8601's `PT1H30M` as in Kafka's tools, into milliseconds. */
export function parseDuration(text: string): number {
  const durationMs = tryParseShortDuration(text) ?? parseDurationMs(text);
  if (Number.isNaN(durationMs)) {
    throw new UserError(`invalid duration "${text}": use 90s, 1h30m, 7d or PT1H30M`);
  }
  return durationMs;
}

/**
 * Parses an instant, or a duration before `nowMs` such as `1h30m` or `PT90M`. An instant without a zone is local time.
 */
export function parseSince(text: string, nowMs: number): number {
  const agoMs = /^P/i.test(text) ? parseDuration(text) : tryParseShortDuration(text);
  if (agoMs !== undefined) return Math.max(nowMs - agoMs, 0);
  const timeMs = /^[0-9]+$/.test(text) ? Number(text) : parseAnyDate(text);
  if (Number.isNaN(timeMs)) throw invalidTime(text, '1h30m, 2026-11-20T12:00:00Z');
  return timeMs;
}

function invalidTime(text: string, examples: string): UserError {
  const zone = AMBIGUOUS_ZONE.exec(text)?.[0];
  const remedy = zone
    ? `${zone} names several zones, so write an offset such as -0600 in its place`
    : `use ${examples} or milliseconds`;
  return new UserError(`invalid time "${text}": ${remedy}`);
}
