/** Formats the numbers, durations and names in explanations. */
import { plural } from '../../../base/text/plural.ts';

const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
/** The time units, largest first. A duration uses at most two adjacent units. */
const UNITS: readonly (readonly [name: string, ms: number])[] = [
  ['d', DAY_MS],
  ['h', HOUR_MS],
  ['min', MINUTE_MS],
  ['s', SECOND_MS],
];
const JUST_NOW_MS = 500;
const NAME_CHARS_MAX = 100;
const LISTED_MAX = 3;

/** Formats a number with thousands separators: `1,204`. */
export function numberText(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** Formats a count with its noun: `1 record`, `1,204 records`. */
export function formatCount(count: number, one: string, several?: string): string {
  return `${numberText(count)} ${plural(count, one, several)}`;
}

/** Formats a duration: `0.4 s`, `14 s`, `2 min 5 s`, `3 d`. */
export function durationText(ms: number): string {
  if (ms < 10 * SECOND_MS) return `${Math.max(0, Math.round(ms / 100) / 10)} s`;
  const seconds = Math.round(ms / SECOND_MS) * SECOND_MS;
  const first = UNITS.findIndex(([, unitMs]) => seconds >= unitMs);
  const [name, unitMs] = UNITS[first]!;
  const whole = `${Math.floor(seconds / unitMs)} ${name}`;
  const next = UNITS[first + 1];
  const rest = next === undefined ? 0 : Math.floor((seconds % unitMs) / next[1]);
  return rest === 0 ? whole : `${whole} ${rest} ${next![0]}`;
}

/** Formats a user-supplied name for a sentence. A long name is truncated, and one with unusual characters is quoted. */
export function formatName(name: string): string {
  if (/^[\w./:@+-]+$/.test(name) && name.length <= NAME_CHARS_MAX) return name;
  const shown = name.length > NAME_CHARS_MAX ? `${name.slice(0, NAME_CHARS_MAX)}…` : name;
  return escapeControlCharacters(JSON.stringify(shown));
}

/** Escapes control and formatting characters, so that the text is safe to print on a terminal. */
export function escapeControlCharacters(text: string): string {
  return text.replace(
    /[\p{C}\p{Zl}\p{Zp}]/gu,
    (char) => `\\u{${char.codePointAt(0)!.toString(16)}}`,
  );
}

export function formatPartition(topic: string, partition: number): string {
  return formatName(`${topic}-${partition}`);
}

/** Formats a list of at most three items: `a`, `a and b`, `a, b, c and 4 more`. */
export function formatList(words: readonly string[]): string {
  const shown = words.slice(0, LISTED_MAX);
  const omittedCount = words.length - shown.length;
  const last = omittedCount > 0 ? `${numberText(omittedCount)} more` : shown.pop();
  return shown.length === 0 ? (last ?? '') : `${shown.join(', ')} and ${last}`;
}

/** Formats broker ids: `broker 1`, `brokers 1 and 2`. */
export function formatBrokers(ids: readonly number[]): string {
  return `${plural(ids.length, 'broker')} ${formatList(ids.map(String))}`;
}

/** Formats an elapsed time: `just now`, `14 s ago`. */
export function formatAgo(ms: number): string {
  return ms < JUST_NOW_MS ? 'just now' : `${durationText(ms)} ago`;
}

export function clientText(clientId: string): string {
  return clientId === '' ? 'a client without id' : `client ${formatName(clientId)}`;
}

/** Returns the end of a sentence about a client that uses the wrong security protocol. */
export function securityProtocolText(protocol: string | undefined): string {
  return protocol === undefined ? '' : `; its clients need security.protocol=${protocol}`;
}
