/** Parses `--offset` of `rpk topic consume`. */
import { UserError } from '../../base/user-error.ts';
import { parseDatetime, parseDuration } from '../times.ts';

/** A place in a log. With the kinds `start` and `end`, it lies `shift` offsets after that end of the log. */
export type Place =
  | { readonly kind: 'start' | 'end'; readonly shift: number }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'time'; readonly timestampMs: number };

/** `to` is exclusive. If it is null, the command does not exit. */
export type OffsetRange = { readonly from: Place; readonly to: Place | null };

const START: Place = { kind: 'start', shift: 0 };
const END: Place = { kind: 'end', shift: 0 };
const NAMED: ReadonlyMap<string, Place> = new Map([
  ...['', 'start', 'oldest', 'beginning', 'earliest'].map((it) => [it, START] as const),
  ...['end', 'newest', 'latest'].map((it) => [it, END] as const),
]);
const OFFSETS = /^([+-]?\d{1,15}|[a-z]*)(?::|(?::|(?<=^\d+)-)(end|\d{1,15}))?$/;
/** Only the time of a date has colons. */
const TIME = String.raw`\d{4}[-/]\d\d[-/]\d\d[T ]\d\d?:\d\d(?::[\d.]+)?(?:Z| ?[+-]\d\d(?::?\d\d)?)?|[^:]+`;
const TIMES = new RegExp(`^@(${TIME})?(?::(${TIME})?)?$`);
const INSTANT = /^\d{5,}$|^\d{4}[-/]|[ /]\d{4}$/;

export function parseOffsets(text: string, nowMs: number): OffsetRange {
  const range = text.startsWith('@') ? findTimes(text, nowMs) : findOffsets(text);
  if (range !== undefined) return range;
  throw new UserError(
    `--offset ${text} is not supported: expected start, end, N, +N, -N, [N]:end, [N]:M with M above N, or @TIME[:TIME]`,
  );
}

function findOffsets(text: string): OffsetRange | undefined {
  const [, first, last] = OFFSETS.exec(text) ?? [];
  const from = first === undefined ? undefined : findStart(first);
  if (from === undefined) return undefined;
  if (last === undefined) return { from, to: null };
  if (last === 'end') return { from, to: END };
  if (from.kind === 'offset' && Number(last) <= from.offset) return undefined;
  return { from, to: { kind: 'offset', offset: Number(last) } };
}

function findStart(text: string): Place | undefined {
  if (/^\d/.test(text)) return { kind: 'offset', offset: Number(text) };
  if (!/^[+-]/.test(text)) return NAMED.get(text);
  return { kind: text.startsWith('+') ? 'start' : 'end', shift: Number(text) };
}

/** A duration as the end counts from the start if that is an instant, and otherwise from now. */
function findTimes(text: string, nowMs: number): OffsetRange | undefined {
  const [, first, last] = TIMES.exec(text) ?? [];
  if ((first ?? last) === undefined) return undefined;
  const fromMs = first === undefined ? undefined : parseTime(first, nowMs);
  const from: Place = fromMs === undefined ? START : { kind: 'time', timestampMs: fromMs };
  if (last === undefined || last === 'end') return { from, to: last === 'end' ? END : null };
  const baseMs = INSTANT.test(first ?? '') ? fromMs! : nowMs;
  return { from, to: { kind: 'time', timestampMs: parseTime(last, baseMs) } };
}

/** A negative timestamp would have a special meaning in ListOffsets. */
function parseTime(text: string, baseMs: number): number {
  if (/^\d{10}$/.test(text)) return 1000 * Number(text);
  if (INSTANT.test(text)) return Math.max(0, parseDatetime(text));
  const durationMs = parseDuration(text.replace(/^[+-]/, ''));
  return Math.max(0, text.startsWith('-') ? baseMs - durationMs : baseMs + durationMs);
}
