/**
 * A JSON parser and printer that preserves member order and the digits of numbers, since the default of an Avro long
 * can exceed the precision of a JavaScript number. Like Avro, it allows comments.
 */
import { withoutByteOrderMark } from './byte-order-mark.ts';

export type Json = null | boolean | string | JsonNumber | Json[] | JsonObject;
export type JsonObject = ReadonlyMap<string, Json>;

/** The text is not valid JSON, or is nested too deeply. */
export class JsonSyntaxError extends Error {
  override readonly name = 'JsonSyntaxError';
}

export class JsonNumber {
  readonly text: string;
  readonly value: number;

  constructor(text: string) {
    this.text = text;
    this.value = Number(text);
  }
}

/** The maximum nesting depth. Real schemas have a few dozen levels at most. */
export const LEVELS_MAX = 500;

const SPACE = 0x20;
const QUOTE = 0x22;
const SLASH = 0x2f;
const BACKSLASH = 0x5c;

type Dialect = { readonly space: RegExp; readonly scalar: RegExp };

const WITH_COMMENTS: Dialect = {
  space: /(?:[ \t\r\n]+|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*/y,
  scalar: /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y,
};
const WITH_LEADING_ZEROS: Dialect = {
  space: /[ \t\r\n]*/y,
  scalar: /-?\d{1,1000}(?:\.\d{1,1000})?(?:[eE][+-]?\d{1,9})?|true|false|null/y,
};
const STANDARD: Dialect = { space: WITH_LEADING_ZEROS.space, scalar: WITH_COMMENTS.scalar };

/**
 * Parses JSON text.
 * @throws JsonSyntaxError with the line and column of the error.
 */
export function parseJson(text: string): Json {
  const reader = new JsonReader(withoutByteOrderMark(text), WITH_COMMENTS);
  const value = reader.value(0);
  reader.end();
  return value;
}

/**
 * Parses the first JSON value of a text as Kafka Connect's `JsonConverter` does: it allows leading zeros but no
 * comments, calls `onRest` if text follows the value, and returns null for a blank text.
 * @throws JsonSyntaxError with the line and column of the error.
 */
export function parseFirstJson(text: string, onRest?: () => void): Json {
  return new JsonReader(text, WITH_LEADING_ZEROS).first(onRest);
}

/** Describes the first violation of standard JSON with its line and column, which `JSON.parse` often omits. */
export function findJsonError(text: string): string | null {
  const reader = new JsonReader(text, STANDARD);
  try {
    reader.value(0);
    reader.end();
    return null;
  } catch (error) {
    if (error instanceof JsonSyntaxError) return error.message;
    throw error;
  }
}

/** Prints compact JSON, keeping the member order and the digits of numbers. */
export function printJson(value: Json): string {
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  if (value instanceof JsonNumber) return value.text;
  if (Array.isArray(value)) return `[${value.map(printJson).join(',')}]`;
  const members = [...value].map(([name, each]) => `${JSON.stringify(name)}:${printJson(each)}`);
  return `{${members.join(',')}}`;
}

/** Returns the value with the members of all its objects sorted by name. */
export function sortJson(value: Json): Json {
  if (Array.isArray(value)) return value.map(sortJson);
  if (!isJsonObject(value)) return value;
  return new Map(sortedByName(value).map(([name, each]) => [name, sortJson(each)]));
}

/** Sorts by UTF-16 code units, which is also Java's string order. */
export function sortedByName<T>(members: Iterable<[string, T]>): [string, T][] {
  return [...members].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
}

export function isJsonObject(value: Json | undefined): value is JsonObject {
  return value instanceof Map;
}

class JsonReader {
  private readonly text: string;
  private readonly dialect: Dialect;
  private at = 0;

  constructor(text: string, dialect: Dialect) {
    this.text = text;
    this.dialect = dialect;
  }

  first(onRest?: () => void): Json {
    this.skipSpace();
    if (this.at === this.text.length) return null;
    const value = this.value(0);
    if (value instanceof JsonNumber && /\S/.test(this.text[this.at] ?? '')) this.fail('the end');
    this.skipSpace();
    if (this.at < this.text.length) onRest?.();
    return value;
  }

  value(level: number): Json {
    if (level > LEVELS_MAX)
      throw new JsonSyntaxError(`JSON is nested more than ${LEVELS_MAX} levels deep`);
    this.skipSpace();
    switch (this.text[this.at]) {
      case '{':
        return this.object(level);
      case '[':
        return this.array(level);
      case '"':
        return this.string();
      default:
        return this.scalar();
    }
  }

  end(): void {
    this.skipSpace();
    if (this.at < this.text.length) this.fail('the end');
  }

  private object(level: number): JsonObject {
    const members = new Map<string, Json>();
    this.at++;
    if (this.skip('}')) return members;
    do {
      this.skipSpace();
      if (this.text[this.at] !== '"') this.fail('a name in double quotes');
      const name = this.string();
      if (!this.skip(':')) this.fail('":"');
      members.set(name, this.value(level + 1));
    } while (this.skip(','));
    if (!this.skip('}')) this.fail('"," or "}"');
    return members;
  }

  private array(level: number): Json[] {
    const items: Json[] = [];
    this.at++;
    if (this.skip(']')) return items;
    do items.push(this.value(level + 1));
    while (this.skip(','));
    if (!this.skip(']')) this.fail('"," or "]"');
    return items;
  }

  private string(): string {
    const start = this.at;
    let isPlain = true;
    let end = start + 1;
    for (let code = this.text.charCodeAt(end); code !== QUOTE; code = this.text.charCodeAt(end)) {
      if (end >= this.text.length) this.fail('the end of this string');
      if (code === BACKSLASH || code < SPACE) isPlain = false;
      end += code === BACKSLASH ? 2 : 1;
    }
    this.at = end + 1;
    if (isPlain) return this.text.slice(start + 1, end);
    try {
      return JSON.parse(this.text.slice(start, end + 1)) as string;
    } catch {
      this.at = start;
      return this.fail('a string without line breaks and unknown escapes');
    }
  }

  private scalar(): Json {
    const { scalar } = this.dialect;
    scalar.lastIndex = this.at;
    const found = scalar.exec(this.text)?.[0];
    if (
      found === undefined ||
      /^\w/.test(this.text.slice(this.at + found.length, this.at + found.length + 1))
    )
      return this.fail('a JSON value');
    this.at += found.length;
    if (found === 'null') return null;
    return found === 'true' || found === 'false' ? found === 'true' : new JsonNumber(found);
  }

  private skip(mark: string): boolean {
    this.skipSpace();
    if (this.text[this.at] !== mark) return false;
    this.at++;
    return true;
  }

  private skipSpace(): void {
    const code = this.text.charCodeAt(this.at);
    if (code > SPACE && code !== SLASH) return;
    const { space } = this.dialect;
    space.lastIndex = this.at;
    this.at += space.exec(this.text)![0].length;
  }

  private fail(expected: string): never {
    const before = this.text.slice(0, this.at).split('\n');
    const found =
      this.at < this.text.length ? JSON.stringify(this.text[this.at]) : 'the end of the text';
    const place = `line ${before.length}, column ${before.at(-1)!.length + 1}`;
    throw new JsonSyntaxError(`Invalid JSON at ${place}: expected ${expected}, found ${found}`);
  }
}
