/**
 * Matches the shell's patterns. The stars divide a pattern into segments of a fixed length. Placing each segment as early
 * as possible never loses a match, so nothing backtracks.
 */
import { stepCounter } from '../limits.ts';
import { unsupported } from '../process.ts';

export type Span = { readonly start: number; readonly end: number };
type Segment = { readonly anywhere: RegExp; readonly here: RegExp; readonly length: number };

export const PATTERN_CHARS_MAX = 4096;
/** The engine compares about this many characters in the time of one step. */
const CHARS_PER_STEP = 200;
/** An escaped character, a bracket expression, or any other character. The lookahead keeps its items from backtracking. */
const TOKEN = /\\.|\[(?:[!^]|(?![!^]))(?:\]|(?!\]))(?:(?=(\[:\w*:\]|\\.|[^\]\\]))\1)*\]|./gsu;
const BRACKET_ITEM = /\[:(\w*):\]|\\?(.)(?:-\\?(.))?/gsu;
const CLASSES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    alnum: '\\p{Alphabetic}\\p{Nd}',
    alpha: '\\p{Alphabetic}',
    blank: ' \\t',
    cntrl: '\\p{Cc}',
    digit: '0-9',
    graph: '\\p{L}\\p{M}\\p{N}\\p{P}\\p{S}',
    lower: '\\p{Lowercase}',
    print: '\\P{Cc}',
    punct: '\\p{P}\\p{S}',
    space: ' \\t-\\r',
    upper: '\\p{Uppercase}',
    word: '\\p{Alphabetic}\\p{Nd}_',
    xdigit: '0-9A-Fa-f',
  }),
);

export class Glob {
  /** The text that a pattern without wildcards stands for. */
  readonly literal: string | null;
  private readonly segments: readonly Segment[];
  private readonly count: (steps: number) => void = stepCounter('pattern');

  /** A backslash in `pattern` quotes the next character. */
  constructor(pattern: string) {
    const isPlain = !hasWildcard(pattern);
    this.literal = isPlain ? pattern.replace(/\\(.)/gs, '$1') : null;
    if (!isPlain && pattern.length > PATTERN_CHARS_MAX) throw unsupported(pattern);
    const sources: string[][] = [[]];
    for (const [token] of isPlain ? [] : pattern.matchAll(TOKEN)) {
      if (token === '*') sources.push([]);
      else sources.at(-1)!.push(sourceOf(token));
    }
    this.segments = sources.map((it) => ({
      anywhere: new RegExp(it.join(''), 'gu'),
      here: new RegExp(it.join(''), 'uy'),
      length: it.length,
    }));
  }

  get hasFixedLength(): boolean {
    return this.literal === null && this.segments.length === 1;
  }

  matches(text: string): boolean {
    return this.prefixEnd(text, 'longest') === text.length;
  }

  /** Returns the end of a match that begins at `start`. */
  prefixEnd(text: string, length: 'shortest' | 'longest', start: number = 0): number | undefined {
    const { literal, segments } = this;
    if (literal !== null)
      return text.startsWith(literal, start) ? start + literal.length : undefined;
    let end = this.findAt(segments[0]!, text, start)?.end;
    for (const segment of segments.slice(1)) {
      if (end === undefined) break;
      const isLate = length === 'longest' && segment === segments.at(-1);
      end = (isLate ? this.findLast(segment, text, end) : this.findFirst(segment, text, end))?.end;
    }
    return end;
  }

  /** Returns the start of a match that reaches the end of the text. */
  suffixStart(text: string, length: 'shortest' | 'longest'): number | undefined {
    const { literal, segments } = this;
    if (literal !== null) return text.endsWith(literal) ? text.length - literal.length : undefined;
    const last = this.findLast(segments.at(-1)!, text, 0);
    let start = last?.end === text.length ? last.start : undefined;
    for (const segment of segments.slice(0, -1).reverse()) {
      if (start === undefined) break;
      const rest = text.slice(0, start);
      const isEarly = length === 'longest' && segment === segments[0];
      start = (isEarly ? this.findFirst(segment, rest, 0) : this.findLast(segment, rest, 0))?.start;
    }
    return start;
  }

  /** Returns the longest of the leftmost matches. */
  find(text: string, from: number): Span | undefined {
    this.count(1);
    const start =
      this.literal === null
        ? (this.findFirst(this.segments[0]!, text, from)?.start ?? -1)
        : text.indexOf(this.literal, from);
    const end = start < 0 ? undefined : this.prefixEnd(text, 'longest', start);
    return end === undefined ? undefined : { start, end };
  }

  private findAt({ here, length }: Segment, text: string, start: number): Span | undefined {
    this.count(0.25 + length / CHARS_PER_STEP);
    here.lastIndex = start;
    // Inside a surrogate pair, the engine would step back to its start.
    if (start > 0 && text.codePointAt(start - 1)! > 0xffff) return undefined;
    return here.test(text) ? { start, end: here.lastIndex } : undefined;
  }

  private findFirst({ anywhere, length }: Segment, text: string, from: number): Span | undefined {
    // The worst case is counted first, because the search cannot be interrupted.
    const stepsPerPosition = length / CHARS_PER_STEP;
    this.count((text.length - from) * stepsPerPosition);
    anywhere.lastIndex = from;
    const start = anywhere.exec(text)?.index;
    if (start === undefined) return undefined;
    this.count((start - text.length) * stepsPerPosition);
    return { start, end: anywhere.lastIndex };
  }

  private findLast(segment: Segment, text: string, from: number): Span | undefined {
    for (let start = text.length - segment.length; start >= from; start--) {
      const span = this.findAt(segment, text, start);
      if (span !== undefined) return span;
    }
    return undefined;
  }
}

/** Returns whether a pattern has a `*`, a `?` or a pair of brackets that is not quoted. */
export function hasWildcard(pattern: string): boolean {
  if (!/[*?[]/.test(pattern)) return false;
  const bare = pattern.replace(/\\./gs, '_');
  return /[*?]/.test(bare) || (bare.includes('[') && bare.includes(']', bare.indexOf('[')));
}

/** Returns whether a `*` follows a `[` that nothing closes. */
export function hasStarInOpenBracket(pattern: string): boolean {
  const tokens = [...pattern.matchAll(TOKEN)].map(([token]) => token);
  return tokens.includes('[') && tokens.includes('*', tokens.indexOf('['));
}

function sourceOf(token: string): string {
  if (token === '?') return '[^]';
  if (!/^\[./s.test(token)) return escaped(token.replace(/^\\(?=.)/s, ''));
  const [, negation, items] = /^\[([!^]?)(.*)\]$/s.exec(token)!;
  if (/\[([.=]).+\1\]/.test(token)) throw unsupported(token);
  const sources = [...items!.matchAll(BRACKET_ITEM)].map(([, name, first = '', last = first]) => {
    if (name !== undefined) return CLASSES.get(name) ?? '';
    return first.codePointAt(0)! > last.codePointAt(0)! ? '' : `${escaped(first)}-${escaped(last)}`;
  });
  return `[${negation && '^'}${sources.join('')}]`;
}

function escaped(character: string): string {
  return `\\u{${character.codePointAt(0)!.toString(16)}}`;
}
