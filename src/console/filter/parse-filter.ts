/**
 * The console's record filter language: `value.total > 100 && headers.source == "web"`. Filters run in the broker's
 * process, so each token costs at most one pass over the record: there are no loops, user functions or regular
 * expressions.
 */

import { BadRequestError } from '../../http/query.ts';
import { parseDateTime } from '../../schema/core/data/avro-logical-types.ts';
import { type Data, type FilteredRecord, numberIn } from './record-data.ts';

export type Filter = (record: FilteredRecord) => boolean;

/** A subexpression. It evaluates to one value for a record, or to any number of values after `[*]`. */
type Term = {
  readonly isMany: boolean;
  readonly read: (record: FilteredRecord) => readonly Data[];
  /** Returns the key or value as the page displays it. Set only for `key` and `value`. */
  readonly readText?: (record: FilteredRecord) => string | null;
};

type TokenKind = 'text' | 'number' | 'name' | 'symbol';

type Token = {
  readonly kind: TokenKind;
  /** The token's text. Empty for the end of the input. */
  readonly source: string;
  /** The token's position, starting at 1. */
  readonly column: number;
};

const LENGTH_MAX = 1000;
const NANOSECOND_DIGITS = 9;
const KINDS: readonly TokenKind[] = ['text', 'number', 'name', 'symbol'];
/** Matches one token. Names may contain dashes, as in `content-type`, because the language has no subtraction. */
const TOKEN = new RegExp(
  String.raw`\s*(?:(?<text>"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')|` +
    String.raw`(?<number>-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)|` +
    String.raw`(?<name>[\p{L}_$][\p{L}\p{N}_$-]*)|(?<symbol>[=!<>]=|&&|\|\||\S|$))`,
  'suy',
);
const ESCAPES: { readonly [letter: string]: string } = { n: '\n', r: '\r', t: '\t' };
/** Hints for tokens that users bring from other languages. */
const HINTS: ReadonlyMap<string, string> = new Map([
  ['=', ' (use == to compare)'],
  ['"', ' (unterminated string)'],
  ["'", ' (unterminated string)'],
  ['&', ' (use &&)'],
  ['and', ' (use &&)'],
  ['|', ' (use ||)'],
  ['or', ' (use ||)'],
]);

const CONSTANTS: ReadonlyMap<string, Data> = new Map<string, Data>([
  ['true', true],
  ['false', false],
  ['null', null],
]);

const PARTS: ReadonlyMap<string, Term> = new Map<string, Term>([
  ['key', { ...one((it) => it.key), readText: (it) => it.keyText }],
  ['value', { ...one((it) => it.value), readText: (it) => it.valueText }],
  ['headers', one((it) => it.headers)],
  ['partition', one(({ record }) => record.partition)],
  ['offset', one(({ record }) => record.offset)],
  ['timestamp', one(({ record }) => record.timestamp)],
]);

type Comparison = (left: Data, right: Data) => boolean;

const COMPARISONS: ReadonlyMap<string, Comparison> = new Map<string, Comparison>([
  ['==', isSame],
  ['!=', (left, right) => !isSame(left, right)],
  ['<', (left, right) => order(left, right) === -1],
  ['<=', (left, right) => (order(left, right) ?? 1) <= 0],
  ['>', (left, right) => order(left, right) === 1],
  ['>=', (left, right) => (order(left, right) ?? -1) >= 0],
]);

type TextTest = (text: string, wanted: string) => boolean;

const TEXT_TESTS: ReadonlyMap<string, TextTest> = new Map<string, TextTest>([
  ['contains', (text, wanted) => text.includes(wanted)],
  ['startsWith', (text, wanted) => text.startsWith(wanted)],
  ['endsWith', (text, wanted) => text.endsWith(wanted)],
]);

/**
 * Compiles a filter expression into a predicate on records.
 *
 * @throws BadRequestError If the filter is invalid. The message gives the column.
 */
export function parseFilter(text: string): Filter {
  if (text.length > LENGTH_MAX) {
    throw new BadRequestError(
      `the filter has ${text.length} characters: the limit is ${LENGTH_MAX}`,
    );
  }
  const term = new Parser(tokensOf(text)).parse();
  return (record) => isMet(term, record);
}

/** Returns whether a valid filter reads a field or an element of the key or the value, as `value.total` does. */
export function readsFieldOf(text: string, part: 'key' | 'value'): boolean {
  const words = tokensOf(text).map((it) => it.source);
  return words.some(
    (word, at) =>
      word === part &&
      words[at - 1] !== '.' &&
      (words[at + 1] === '[' || (words[at + 1] === '.' && words[at + 3] !== '(')),
  );
}

function tokensOf(text: string): Token[] {
  const tokens: Token[] = [];
  TOKEN.lastIndex = 0;
  for (;;) {
    const found = TOKEN.exec(text)!;
    const groups = found.groups!;
    const kind = KINDS.find((it) => groups[it] !== undefined)!;
    const source = groups[kind]!;
    const end = found.index + found[0].length;
    tokens.push({ kind, source, column: end - source.length + 1 });
    if (source === '') return tokens;
  }
}

/** A recursive descent parser. Each method consumes the construct that it is named after. */
class Parser {
  private readonly tokens: readonly Token[];
  private at = 0;

  constructor(tokens: readonly Token[]) {
    this.tokens = tokens;
  }

  parse(): Term {
    const { kind } = this.token;
    const term = this.alternatives();
    if (this.token.source !== '') this.fail('&&, || or the end');
    // Reject a filter that is only a literal, because it would match either every record or none.
    if (this.at === 1 && kind !== 'name') this.fail('a comparison, as in value.total > 100');
    return term;
  }

  private get token(): Token {
    return this.tokens[this.at]!;
  }

  private alternatives(): Term {
    const terms = [this.conditions()];
    while (this.skip('||')) terms.push(this.conditions());
    if (terms.length === 1) return terms[0]!;
    return one((record) => terms.some((it) => isMet(it, record)));
  }

  private conditions(): Term {
    const terms = [this.comparison()];
    while (this.skip('&&')) terms.push(this.comparison());
    if (terms.length === 1) return terms[0]!;
    return one((record) => terms.every((it) => isMet(it, record)));
  }

  private comparison(): Term {
    const left = this.operand();
    const compare = COMPARISONS.get(this.token.source);
    if (compare === undefined) return left;
    const operator = this.token;
    this.at++;
    const right = this.operand();
    // Reject `[*]` on both sides, because comparing every pair of elements would take quadratic time.
    if (left.isMany && right.isMany) fail(operator, '[*] on one side only');
    return one((record) => {
      const others = right.read(record);
      return left.read(record).some((it) => others.some((other) => compare(it, other)));
    });
  }

  private operand(): Term {
    if (this.skip('!')) {
      const term = this.operand();
      return one((record) => !isMet(term, record));
    }
    let term = this.beginning();
    for (;;) {
      if (this.skip('.')) term = this.member(term);
      else if (this.skip('[')) term = this.item(term);
      else return term;
    }
  }

  private beginning(): Term {
    if (this.skip('(')) {
      const term = this.alternatives();
      this.expect(')');
      return term;
    }
    const { kind, source } = this.token;
    if (kind === 'symbol') this.fail('a record field, a string or a number');
    const part = PARTS.get(source);
    if (kind === 'name' && part === undefined && !CONSTANTS.has(source)) {
      this.fail(`one of ${[...PARTS.keys()].join(', ')}`);
    }
    this.at++;
    if (part !== undefined) return part;
    const constant = kind === 'name' ? CONSTANTS.get(source)! : literal(kind, source);
    return one(() => constant);
  }

  private member(term: Term): Term {
    const { source } = this.token;
    if (this.token.kind !== 'name') this.fail('a field name');
    this.at++;
    if (this.token.source !== '(') return fieldOf(term, source);
    const test = TEXT_TESTS.get(source);
    if (test === undefined) fail(this.tokens[this.at - 1]!, [...TEXT_TESTS.keys()].join(', '));
    this.at++;
    const wanted = this.token;
    if (wanted.kind !== 'text') this.fail('a quoted string');
    this.at++;
    this.expect(')');
    return testOf(term, test, unquoted(wanted.source));
  }

  private item(term: Term): Term {
    const { kind, source } = this.token;
    const isEach = source === '*';
    if (!isEach && kind !== 'text' && !/^\d+$/.test(source)) {
      this.fail('an index, a quoted name or *');
    }
    this.at++;
    this.expect(']');
    if (isEach) return { isMany: true, read: (record) => term.read(record).flatMap(itemsOf) };
    return fieldOf(term, kind === 'text' ? unquoted(source) : source);
  }

  private skip(symbol: string): boolean {
    if (this.token.source !== symbol) return false;
    this.at++;
    return true;
  }

  private expect(symbol: string): void {
    if (!this.skip(symbol)) this.fail(symbol);
  }

  private fail(expected: string): never {
    fail(this.token, expected);
  }
}

function fail({ source, column }: Token, expected: string): never {
  const found = source === '' ? 'the end' : `${source}${HINTS.get(source) ?? ''}`;
  throw new BadRequestError(`filter, column ${column}: expected ${expected}; found ${found}`);
}

function literal(kind: TokenKind, source: string): Data {
  return kind === 'text' ? unquoted(source) : numberIn(source);
}

function unquoted(source: string): string {
  return source
    .slice(1, -1)
    .replace(/\\(?:u([\da-f]{4})|(.))/gis, (_all, code: string | undefined, letter: string) => {
      if (code !== undefined) return String.fromCharCode(Number.parseInt(code, 16));
      return ESCAPES[letter] ?? letter;
    });
}

function one(read: (record: FilteredRecord) => Data): Term {
  return { isMany: false, read: (record) => [read(record)] };
}

function fieldOf({ isMany, read }: Term, name: string): Term {
  return { isMany, read: (record) => read(record).map((it) => memberOf(it, name)) };
}

function testOf({ read, readText }: Term, test: TextTest, wanted: string): Term {
  const isFound = (it: Data): boolean => isScalar(it) && test(String(it), wanted);
  if (readText === undefined) return one((record) => read(record).some(isFound));
  return one((record) => isFound(readText(record)));
}

/** Returns a field of an object or an element of an array, or null if it does not exist. */
function memberOf(data: Data, name: string): Data {
  if (typeof data !== 'object' || data === null || !Object.hasOwn(data, name)) return null;
  return (data as { readonly [name: string]: Data })[name]!;
}

function itemsOf(data: Data): readonly Data[] {
  return typeof data === 'object' && data !== null ? Object.values(data) : [];
}

function isScalar(data: Data): data is string | number | bigint | boolean {
  return data !== null && typeof data !== 'object';
}

/** Evaluates a term as a condition. A bare field is true if it exists and is not false. */
function isMet({ read }: Term, record: FilteredRecord): boolean {
  return read(record).some((it) => it !== null && it !== false);
}

/**
 * Tests for equality. A string equals the number or boolean that it spells, because headers and many keys are plain
 * text.
 */
function isSame(left: Data, right: Data): boolean {
  if (left === right) return true;
  if (typeof left === 'boolean') return String(left) === right;
  if (typeof right === 'boolean') return left === String(right);
  return order(left, right) === 0;
}

/**
 * Compares two values. Returns -1, 0 or 1 if `left` is less than, equal to or greater than `right`, and null if they
 * cannot be compared.
 */
function order(left: Data, right: Data): -1 | 0 | 1 | null {
  const areTexts = typeof left === 'string' && typeof right === 'string';
  const [a, b] = areTexts ? comparableTexts(left, right) : [numberOf(left), numberOf(right)];
  if (a === null || b === null) return null;
  return a < b ? -1 : a > b ? 1 : 0;
}

/**
 * Converts two strings for comparison. Two ISO 8601 timestamps are returned as epoch nanoseconds if both have a UTC
 * offset or neither has one. Any other pair of strings is returned unchanged.
 */
function comparableTexts(left: string, right: string): [string, string] | [bigint, bigint] {
  for (const hasZone of [true, false]) {
    const a = parseDateTime(left, NANOSECOND_DIGITS, hasZone);
    const b = a === undefined ? undefined : parseDateTime(right, NANOSECOND_DIGITS, hasZone);
    if (a !== undefined && b !== undefined) return [a, b];
  }
  return [left, right];
}

/** Converts data to a number. A timestamp becomes ms since the epoch, like the record's own timestamp. */
function numberOf(data: Data): number | bigint | null {
  if (typeof data !== 'string') {
    return typeof data === 'number' || typeof data === 'bigint' ? data : null;
  }
  const nanoseconds = parseDateTime(data, NANOSECOND_DIGITS, true);
  return nanoseconds === undefined ? numberIn(data) : Number(nanoseconds / 1000n) / 1000;
}
