/** Reads the small productions of the .proto grammar: names, numbers, strings and options. */
import {
  errorAt,
  joinTokens,
  type ProtoSourceError,
  shorten,
  type Token,
  tokenize,
} from './lexer.ts';
import { bytesOf, integerOf } from './literals.ts';
import type { OptionNamePart, SourceOption } from './source.ts';

/**
 * The maximum length of a name. Every full name repeats the enclosing names, so unbounded names would need quadratic
 * memory.
 */
const NAME_CHARS_MAX = 1000;
/** The maximum nesting depth of an option, which equals the recursion limit of Protobuf's parsers. */
const OPTION_DEPTH_MAX = 100;
const CLOSERS = new Map(Object.entries({ '{': '}', '[': ']', '<': '>' }));

export class TokenReader {
  private readonly text: string;
  private readonly tokens: readonly Token[];
  private index = 0;

  constructor(text: string) {
    this.text = text;
    this.tokens = tokenize(text);
  }

  peek(ahead = 0): Token {
    return this.tokens[Math.min(this.index + ahead, this.tokens.length - 1)]!;
  }

  /** Consumes the next token if it is this keyword or symbol. */
  accept(text: string): boolean {
    if (this.peek().text !== text) return false;
    this.index++;
    return true;
  }

  expect(text: string): void {
    if (!this.accept(text)) throw this.unexpected(`"${text}"`);
  }

  identifier(what: string): string {
    const { kind, text } = this.peek();
    if (kind !== 'word') throw this.unexpected(what);
    this.checkLength(text);
    this.index++;
    return text;
  }

  /** Reads `a`, `a.b` or `.a.b`. */
  dottedName(what: string): string {
    let name = `${this.accept('.') ? '.' : ''}${this.identifier(what)}`;
    while (this.accept('.')) {
      name += `.${this.identifier(what)}`;
      this.checkLength(name);
    }
    return name;
  }

  integer(what: string): number {
    const isNegative = this.accept('-');
    const size = integerOf(this.peek().text);
    if (size === null) throw this.unexpected(what);
    this.index++;
    return Number(isNegative ? -size : size);
  }

  /** Reads adjacent string literals as one string. */
  string(what: string): string {
    const start = this.index;
    while (this.peek().kind === 'string') this.index++;
    if (this.index === start) throw this.unexpected(what);
    return bytesOf(this.tokens.slice(start, this.index)).toString();
  }

  /**
   * Calls `read`, and returns the text of the tokens that it consumed, with the spacing of the canonical schema text.
   */
  spell(read: () => void): string {
    const start = this.index;
    read();
    return joinTokens(this.tokens.slice(start, this.index));
  }

  /** Reads `name = value`. The value stays a list of tokens until the option's type is known. */
  option(): SourceOption {
    const { offset } = this.peek();
    const name: OptionNamePart[] = [];
    const spelledName = this.spell(() => {
      do {
        if (name.length === OPTION_DEPTH_MAX) throw this.tooDeep();
        const isExtension = this.accept('(');
        const what = 'an option name';
        name.push({
          name: isExtension ? this.dottedName(what) : this.identifier(what),
          isExtension,
        });
        if (isExtension) this.expect(')');
      } while (this.accept('.'));
    });
    this.expect('=');
    const start = this.index;
    this.skipValue();
    const value = this.tokens.slice(start, this.index);
    return { name, value, text: `${spelledName} = ${joinTokens(value)}`, offset };
  }

  /**
   * Reads the bracketed options of a field or enum value, `[name = value, …]`. Returns an empty list if none follow.
   */
  compactOptions(): SourceOption[] {
    const options: SourceOption[] = [];
    if (!this.accept('[')) return options;
    do options.push(this.option());
    while (this.accept(','));
    this.expect(']');
    return options;
  }

  error(reason: string): ProtoSourceError {
    return errorAt(this.text, this.peek().offset, reason);
  }

  unexpected(expected: string): ProtoSourceError {
    const { kind, text } = this.peek();
    const shown = kind === 'string' ? shorten(text) : `"${shorten(text)}"`;
    return this.error(
      `expected ${expected}, found ${kind === 'end' ? 'the end of the file' : shown}`,
    );
  }

  private skipValue(): void {
    const what = 'an option value';
    const { kind, text } = this.peek();
    // Unlike protoc, Confluent's parser accepts a list as an option value: `(confluent.field_meta).tags = ["A", "B"]`.
    if (text === '{' || text === '[') {
      this.skipBrackets();
    } else if (kind === 'string') {
      this.string(what);
    } else {
      this.accept('-');
      if (this.peek().kind === 'number') this.index++;
      else this.dottedName(what);
    }
  }

  private skipBrackets(): void {
    const expected: string[] = [];
    do {
      const { kind, text } = this.peek();
      const closer = CLOSERS.get(text);
      if (closer !== undefined) {
        if (expected.push(closer) > OPTION_DEPTH_MAX) throw this.tooDeep();
      } else if (kind === 'end' || text === '}' || text === ']' || text === '>') {
        if (text !== expected.at(-1)) throw this.unexpected(`"${expected.at(-1)}"`);
        expected.pop();
      }
      this.index++;
    } while (expected.length > 0);
  }

  private tooDeep(): ProtoSourceError {
    return this.error(`an option is nested more than ${OPTION_DEPTH_MAX} levels deep`);
  }

  private checkLength(name: string): void {
    if (name.length > NAME_CHARS_MAX) {
      throw this.error(`a name is longer than ${NAME_CHARS_MAX} characters`);
    }
  }
}

/** Parses the text of one Protobuf option, `name = value`. */
export function parseOption(text: string): SourceOption {
  return new TokenReader(text).option();
}
