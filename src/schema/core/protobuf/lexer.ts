/** The tokens of a .proto file: https://protobuf.com/docs/language-spec#lexical-elements */
import { excerpt } from '../../../base/text/excerpt.ts';
import { InvalidSchemaError } from '../parsed-schema.ts';

export type Token = {
  readonly kind: 'word' | 'number' | 'string' | 'symbol' | 'end';
  /** The token's source text. A string token includes its quotes and escapes. */
  readonly text: string;
  readonly offset: number;
};

const IGNORED = /\s+|\/\/[^\n]*/y;
const WORD = /[A-Za-z_]\w*/y;
/**
 * Matches a number token. It also matches invalid numbers, so that `1x` is reported as one invalid token instead of
 * being split into two valid ones.
 */
const NUMBER = /0[xX]\w*|\.?\d(?:[eE][+-]|[\w.])*/y;
const VALID_NUMBER = /^(?:0x[\da-f]+|(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?f?)$/i;
const SYMBOLS = '{}[]()<>=;:,.-+/';

/**
 * Splits a text into tokens, without comments. The last token has the kind `end`.
 * @throws InvalidSchemaError
 */
export function tokenize(text: string): Token[] {
  const tokens: Token[] = [];
  let offset = 0;
  while (offset < text.length) {
    const ignored = matchAt(IGNORED, text, offset);
    if (ignored !== null) {
      offset += ignored.length;
    } else if (text.startsWith('/*', offset)) {
      const end = text.indexOf('*/', offset + 2);
      if (end < 0) throw errorAt(text, offset, 'unterminated comment');
      offset = end + 2;
    } else {
      const token = tokenAt(text, offset);
      tokens.push(token);
      offset += token.text.length;
    }
  }
  tokens.push({ kind: 'end', text: '', offset });
  return tokens;
}

function tokenAt(text: string, offset: number): Token {
  const word = matchAt(WORD, text, offset);
  if (word !== null) return { kind: 'word', text: word, offset };
  const number = matchAt(NUMBER, text, offset);
  if (number !== null) {
    if (VALID_NUMBER.test(number)) return { kind: 'number', text: number, offset };
    throw errorAt(text, offset, `invalid number ${shorten(number)}`);
  }
  const first = String.fromCodePoint(text.codePointAt(offset)!);
  if (SYMBOLS.includes(first)) return { kind: 'symbol', text: first, offset };
  if (first !== '"' && first !== "'") {
    throw errorAt(text, offset, `unexpected character ${JSON.stringify(first)}`);
  }
  for (let end = offset + 1; end < text.length && text[end] !== '\n'; end++) {
    if (text[end] === first) return { kind: 'string', text: text.slice(offset, end + 1), offset };
    if (text[end] === '\\') end++;
  }
  throw errorAt(text, offset, 'unterminated string');
}

function matchAt(pattern: RegExp, text: string, offset: number): string | null {
  pattern.lastIndex = offset;
  return pattern.test(text) ? text.slice(offset, pattern.lastIndex) : null;
}

/** An error at a position in a .proto file. */
export class ProtoSourceError extends InvalidSchemaError {
  /** The message without the position. */
  readonly reason: string;

  constructor(line: number, column: number, reason: string) {
    super(`line ${line}, column ${column}: ${reason}`);
    this.reason = reason;
  }
}

export function errorAt(text: string, offset: number, reason: string): ProtoSourceError {
  const lines = text.slice(0, offset).split('\n');
  return new ProtoSourceError(lines.length, lines.at(-1)!.length + 1, reason);
}

const SHOWN_CHARS_MAX = 200;

/** Shortens a user's text for an error message. */
export function shorten(text: string): string {
  return excerpt(text, SHOWN_CHARS_MAX);
}

const NO_SPACE_BEFORE = new Set(',:)]<>./');
const NO_SPACE_AFTER = new Set('([<./-+');

/** Joins tokens with the spacing of the canonical text. Stored schemas are found by that text, so the spacing must not change. */
export function joinTokens(tokens: readonly Token[]): string {
  return tokens
    .map(({ text }, index) => {
      const before = tokens[index - 1]?.text;
      const isTight =
        before === undefined ||
        NO_SPACE_BEFORE.has(text) ||
        (NO_SPACE_AFTER.has(before) && text !== '(');
      const shown = /^'[^"\\]*'$/.test(text) ? `"${text.slice(1, -1)}"` : text;
      return isTight ? shown : ` ${shown}`;
    })
    .join('');
}
