/**
 * Splits a MySQL statement into tokens, and reads them in order.
 *
 * The parsers `node-sql-parser` 5.4 and `sql-parser-cst` 0.42 do not fit: both reject everyday DDL such as
 * `CONVERT TO CHARACTER SET`, `ALTER ... SET DEFAULT`, `PARTITION BY` and versioned comments.
 */

export type Token = {
  /** A `name` is in backticks. A `string` in double quotes is a name under `ANSI_QUOTES`, which its place decides. */
  readonly kind: 'word' | 'name' | 'string' | 'number' | 'symbol';
  /** As written, with its quotes. */
  readonly text: string;
  readonly start: number;
};

/** A statement that the connector cannot interpret. */
export class DdlError extends Error {}

/** White space, comments, and the delimiters of versioned comments, whose content the server has executed. */
const IGNORED = /\s+|(?:--(?=\s|$)|#)[^\n]*|\/\*!\d{0,6}|\/\*[\s\S]*?\*\/|\*\/(?!\*)/y;
/** MariaDB also executes the content of a comment that starts with `M!`. */
const MARIADB_IGNORED = new RegExp(`/\\*M!\\d{0,6}|${IGNORED.source}`, 'y');
const NUMBER = /(?:\d+\.?\d*|(?<![\w$`"])\.\d+)(?:e[+-]?\d+)?(?![\w$\u0080-\uffff])/iy;
const WORD = /[\w$\u0080-\uffff]+/y;
const ESCAPES: Readonly<Record<string, string>> = {
  ...{ 0: '\0', b: '\b', n: '\n', r: '\r', t: '\t', Z: '\x1a' },
  ...{ '%': '\\%', _: '\\_' },
};

/** Splits a comma-separated list of phrases for `isAt` and `accept`. */
export function phrases(list: string): string[] {
  return list.split(/,\s*/);
}

/** Returns the value of a quoted string or name. */
export function unquote(quoted: string): string {
  const quote = quoted[0]!;
  if (quote === '`') return quoted.slice(1, -1).replaceAll('``', '`');
  return quoted
    .slice(1, -1)
    .replace(/\\(.)|''|""/gs, (found, escaped?: string) =>
      escaped !== undefined ? (ESCAPES[escaped] ?? escaped) : found[0] === quote ? quote : found,
    );
}

/** Quotes a string as SHOW CREATE TABLE does. */
export function quoteText(text: string): string {
  const escapes: Readonly<Record<string, string>> = { '\0': '\\0', '\n': '\\n', '\r': '\\r' };
  return `'${text.replace(/['\\\0\n\r]/g, (it) => escapes[it] ?? it + it)}'`;
}

export function quoteIdentifier(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}

export class Tokens {
  readonly sql: string;
  private readonly hasBackslashEscapes: boolean;
  private readonly ignored: RegExp;
  /** Tokens are scanned on demand, because the start of a statement often shows that it is of no interest. */
  private readonly ahead: Token[] = [];
  private scanned = 0;

  constructor(sql: string, hasBackslashEscapes: boolean, isMariadb: boolean) {
    this.ignored = isMariadb ? MARIADB_IGNORED : IGNORED;
    this.sql = sql;
    this.hasBackslashEscapes = hasBackslashEscapes;
  }

  get isAtEnd(): boolean {
    return this.peek() === undefined || this.isAt(';');
  }

  /** The index in `sql` of the next token. */
  get offset(): number {
    return this.peek()?.start ?? this.sql.length;
  }

  peek(distance: number = 0): Token | undefined {
    while (this.ahead.length <= distance) {
      const token = this.scan();
      if (token === null) break;
      this.ahead.push(token);
    }
    return this.ahead[distance];
  }

  next(): Token {
    if (this.peek() === undefined) throw this.unexpected();
    return this.ahead.shift()!;
  }

  /** Returns whether one of the phrases follows. A phrase is upper-case keywords and symbols, separated by spaces. */
  isAt(...phrases: readonly string[]): boolean {
    return phrases.some((phrase) =>
      phrase.split(' ').every((word, index) => this.peek(index)?.text.toUpperCase() === word),
    );
  }

  /** Consumes the first of the phrases that follows, and returns it. */
  accept(...phrases: readonly string[]): string | undefined {
    const found = phrases.find((phrase) => this.isAt(phrase));
    if (found !== undefined) this.ahead.splice(0, found.split(' ').length);
    return found;
  }

  expect(...phrases: readonly string[]): string {
    const found = this.accept(...phrases);
    if (found === undefined) throw this.unexpected();
    return found;
  }

  peekName(): string {
    const token = this.peek();
    if (token?.kind === 'word') return token.text;
    if (token?.kind === 'name' || token?.kind === 'string') return unquote(token.text);
    throw this.unexpected();
  }

  name(): string {
    const name = this.peekName();
    this.next();
    return name;
  }

  /** Consumes a token, or a whole group in parentheses. */
  skip(): void {
    let depth = 0;
    do {
      const { text } = this.next();
      depth += text === '(' ? 1 : text === ')' ? -1 : 0;
    } while (depth > 0);
  }

  /** Consumes everything up to the comma or parenthesis that ends the current item of a list. */
  skipItem(): void {
    while (!this.isAtEnd && !this.isAt(',', ')')) this.skip();
  }

  /** Reads `(item, item)`. */
  list<Item>(read: () => Item): Item[] {
    this.expect('(');
    const items = [read()];
    while (this.accept(',')) items.push(read());
    this.expect(')');
    return items;
  }

  unexpected(): DdlError {
    const token = this.peek();
    return new DdlError(token === undefined ? 'it ends early' : `${token.text} is unexpected`);
  }

  private scan(): Token | null {
    const { sql } = this;
    while (this.match(this.ignored) !== null);
    const start = this.scanned;
    const first = sql[start];
    if (first === undefined) return null;
    if (first === '`') return { kind: 'name', text: this.quoted(false), start };
    if (first === "'" || first === '"') {
      const text = this.quoted(this.hasBackslashEscapes);
      // Every string is passed on in the notation with escapes.
      return {
        kind: 'string',
        text: this.hasBackslashEscapes ? text : text.replaceAll('\\', '\\\\'),
        start,
      };
    }
    const number = this.match(NUMBER);
    if (number !== null) return { kind: 'number', text: number, start };
    const word = this.match(WORD);
    if (word !== null) return { kind: 'word', text: word, start };
    this.scanned++;
    return { kind: 'symbol', text: first, start };
  }

  private match(pattern: RegExp): string | null {
    pattern.lastIndex = this.scanned;
    const text = pattern.exec(this.sql)?.[0] ?? null;
    this.scanned += text?.length ?? 0;
    return text;
  }

  private quoted(hasEscapes: boolean): string {
    const { sql, scanned: start } = this;
    for (let at = start + 1; at < sql.length; at++) {
      if (hasEscapes && sql[at] === '\\') at++;
      else if (sql[at] === sql[start] && sql[++at] !== sql[start]) {
        this.scanned = at;
        return sql.slice(start, at);
      }
    }
    throw new DdlError('a quotation does not end');
  }
}
