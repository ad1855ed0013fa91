/**
 * Reads, prints and compares JSON as jq 1.6 does. `JSON.parse` does not fit: it reads only one document, moves keys that
 * are numbers to the front, and cannot be interrupted.
 */
import { unsupported } from '../process.ts';
import type { Work } from './tool.ts';

export type Json = null | boolean | number | string | readonly Json[] | ReadonlyMap<string, Json>;

export type Emit = (value: Json) => Work<void>;

export class InvalidJsonError extends Error {}

export const JSON_CHARS_MAX: number = 32 * 2 ** 20;
const DEPTH_MAX = 128;
const BLANKS = /[ \t\r\n]*/y;
const WORD = /[^ \t\r\n"[\]{},:]*/y;
const QUOTE_OR_ESCAPE = /["\\]/g;
const NUMBER = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i;
const CONSTANTS: ReadonlyMap<string, Json> = new Map([
  ['null', null],
  ['true', true],
  ['false', false],
]);

export function isArray(value: Json): value is readonly Json[] {
  return Array.isArray(value);
}

export function isObject(value: Json): value is ReadonlyMap<string, Json> {
  return value instanceof Map;
}

export function isTrue(value: Json): boolean {
  return value !== null && value !== false;
}

export function typeOf(value: Json): string {
  if (value === null) return 'null';
  return isArray(value) ? 'array' : typeof value;
}

/**
 * Emits each document of a text.
 * @throws {InvalidJsonError} After the documents before the invalid one.
 */
export function readDocuments(text: string, emit: Emit): Work<void> {
  return new Reader(text).documents(emit);
}

/** Returns the value of a number, `true`, `false` or `null`. */
export function scalarOf(word: string): Json {
  if (CONSTANTS.has(word)) return CONSTANTS.get(word)!;
  if (/^[-+]?(?:nan|inf)|\0/i.test(word)) throw unsupported(`jq with ${word}`);
  if (!NUMBER.test(word)) throw new InvalidJsonError(`invalid literal ${word.slice(0, 40)}`);
  // jq 1.6 rounds such a number, and later versions keep its digits.
  if (Math.abs(Number(word)) > 2 ** 53 - 1) throw unsupported('jq with an integer above 2^53');
  return Number(word);
}

export function stringOf(literal: string): string {
  let text: string;
  try {
    text = JSON.parse(literal);
  } catch {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: only jq 1.6 accepts these two.
    if (/[\0\x1f]/.test(literal)) throw unsupported('jq with a control character in a string');
    throw new InvalidJsonError(`invalid string ${literal.slice(0, 40)}`);
  }
  if (/\p{Cs}/u.test(text)) throw unsupported('jq with an unpaired surrogate');
  return text;
}

class Reader {
  private readonly text: string;
  private at: number = 0;

  constructor(text: string) {
    this.text = text;
  }

  *documents(emit: Emit): Work<void> {
    while (this.peek() !== '') {
      const value = yield* this.value(0);
      // jq learns from the next character that a word has ended, and drops the word if that character is invalid.
      const isWord = value === null || typeof value === 'number' || typeof value === 'boolean';
      if (isWord && /[\]},:]/.test(this.text.charAt(this.at))) this.fail();
      yield* emit(value);
    }
  }

  private *value(depth: number): Work<Json> {
    if (depth > DEPTH_MAX) throw unsupported(`jq with more than ${DEPTH_MAX} levels`);
    yield;
    if (this.take('[')) {
      const items: Json[] = [];
      while (this.hasMore(items.length, ']')) items.push(yield* this.value(depth + 1));
      return items;
    }
    if (this.take('{')) {
      const fields = new Map<string, Json>();
      while (this.hasMore(fields.size, '}')) {
        const key = this.string();
        if (!this.take(':')) this.fail();
        fields.set(key, yield* this.value(depth + 1));
      }
      return fields;
    }
    return this.peek() === '"' ? this.string() : scalarOf(this.skip(WORD) || this.fail());
  }

  private hasMore(count: number, closer: string): boolean {
    return !this.take(closer) && (count === 0 || this.take(',') || this.fail());
  }

  private string(): string {
    if (this.peek() !== '"') this.fail();
    const start = this.at;
    for (QUOTE_OR_ESCAPE.lastIndex = start + 1; ; QUOTE_OR_ESCAPE.lastIndex++) {
      if (!QUOTE_OR_ESCAPE.test(this.text)) this.fail();
      this.at = QUOTE_OR_ESCAPE.lastIndex;
      if (this.text[this.at - 1] === '"') return stringOf(this.text.slice(start, this.at));
    }
  }

  private skip(form: RegExp): string {
    form.lastIndex = this.at;
    const [text] = form.exec(this.text)!;
    this.at += text.length;
    return text;
  }

  private peek(): string {
    this.skip(BLANKS);
    return this.text.charAt(this.at);
  }

  private take(mark: string): boolean {
    const isThere = this.peek() === mark;
    if (isThere) this.at++;
    return isThere;
  }

  private fail(): never {
    throw new InvalidJsonError(`unexpected ${this.peek() || 'end'} at position ${this.at}`);
  }
}

/** Returns JSON on one line, or on several if `margin` is a line break with the current indentation. */
export function* jsonText(value: Json, margin: string = ''): Work<string> {
  yield;
  if (typeof value === 'number') return numberText(value);
  if (!isArray(value) && !isObject(value)) return checked(quoted(value));
  const inner = margin && `${margin}  `;
  let text = '';
  for (const [key, item] of value.entries()) {
    const label = typeof key === 'string' ? `${quoted(key)}:${margin && ' '}` : '';
    text = checked(`${text}${text && ','}${inner}${label}${yield* jsonText(item, inner)}`);
  }
  return isArray(value) ? `[${text}${text && margin}]` : `{${text}${text && margin}}`;
}

function checked(text: string): string {
  if (text.length <= JSON_CHARS_MAX) return text;
  throw unsupported(`jq with more than ${JSON_CHARS_MAX / 2 ** 20} MiB`);
}

function quoted(value: string | boolean | null): string {
  return JSON.stringify(value).replaceAll('\x7f', '\\u007f');
}

function numberText(value: number): string {
  if (value === 0) return Object.is(value, -0) ? '-0' : '0';
  return Math.abs(value) < 1e-4 ? value.toExponential().replace(/e-(\d)$/, 'e-0$1') : String(value);
}

export function* equals(a: Json, b: Json): Work<boolean> {
  yield;
  if (isArray(a) && isArray(b) && a.length === b.length) {
    for (const [at, item] of a.entries()) if (!(yield* equals(item, b[at]!))) return false;
    return true;
  }
  if (isObject(a) && isObject(b) && a.size === b.size) {
    for (const [key, item] of a)
      if (!b.has(key) || !(yield* equals(item, b.get(key)!))) return false;
    return true;
  }
  return a === b;
}
