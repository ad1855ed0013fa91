/**
 * Regular expressions in Java's syntax, with Java's results. Use this module wherever Kafka or Confluent passes a user's
 * pattern to `java.util.regex`.
 *
 * - A pattern from a remote client goes to `compileJavaLinear`, which cannot block the event loop.
 * - A pattern from the operator or a command line goes to `JavaRegex`, which backtracks as Java does.
 */
import { compileRe2, compileRe2Search, type Re2 } from '../patterns/re2.ts';
import { JavaRegexError, unsupported } from './pattern-reader.ts';
import { type Group, translate } from './translate.ts';

export { JavaRegexError };

/**
 * Compiles a pattern for RE2, which matches in linear time. The caller limits the pattern's length (`RE2_PATTERN_CHARS_MAX`).
 * With `whole`, `matches` behaves as `Matcher.matches`; with `search`, as `Matcher.find`.
 *
 * Returns an error with `isUnsupported` for look-around, back references, atomic groups, possessive quantifiers and more than
 * 1,000 repetitions. With `(?m)`, only `\n` ends a line.
 */
export function compileJavaLinear(pattern: string, mode: 'whole' | 'search'): Re2 | JavaRegexError {
  try {
    const { source } = translate(pattern, `re2-${mode}`);
    const compiled = mode === 'whole' ? compileRe2(source) : compileRe2Search(source);
    return typeof compiled === 'string' ? unsupported('a repetition of this size') : compiled;
  } catch (error) {
    if (error instanceof JavaRegexError) return error;
    throw error;
  }
}

/** One part of a parsed replacement string: literal text, or the number of the capturing group to insert. */
type ReplacementPart = string | number;

const REPLACEMENT_TOKEN = /\\(.)|\$(\d+)|\$\{(\w+)\}|./gs;

export class JavaRegex {
  /** The pattern anchored at both ends, so that it must match the whole text, as with Java's `Matcher.matches`. */
  readonly whole: RegExp;
  private readonly everywhere: RegExp;
  private readonly groups: readonly Group[];

  /**
   * Compiles a pattern in Java's syntax.
   * @throws {JavaRegexError} If the pattern is invalid or unsupported.
   */
  constructor(pattern: string) {
    const { source, groups } = translate(pattern, 'javascript');
    this.whole = new RegExp(`^(?:${source})$`, 'u');
    this.everywhere = new RegExp(source, 'gu');
    this.groups = groups;
  }

  /**
   * Returns a function that behaves as `String.replaceAll` with this replacement, which may contain `$1`, `${name}` and `\$`.
   * A `$9` without such a group stays literal, as in Kafka's principal mapping rules.
   *
   * @throws {JavaRegexError}
   */
  replacer(replacement: string): (text: string) => string {
    return this.replacerFor(this.everywhere, replacement);
  }

  /**
   * Returns a function that behaves as `String.replaceFirst` with this replacement.
   * @throws {JavaRegexError} Also for a `$9` without such a group.
   */
  firstReplacer(replacement: string): (text: string) => string {
    for (const [, , digits] of replacement.matchAll(REPLACEMENT_TOKEN)) {
      if (digits !== undefined && Number(digits[0]) > this.groups.length) {
        throw new JavaRegexError(`the pattern has no group ${digits[0]}`);
      }
    }
    return this.replacerFor(new RegExp(this.everywhere.source, 'u'), replacement);
  }

  private replacerFor(pattern: RegExp, replacement: string): (text: string) => string {
    const tokens = replacement.matchAll(REPLACEMENT_TOKEN);
    const parts = [...tokens].flatMap((token) => this.partsOf(token));
    const differing = parts.find(
      (part) => typeof part === 'number' && this.groups[part - 1]?.mayDiffer,
    );
    if (differing !== undefined) {
      throw unsupported(`group ${differing}, which a repetition may skip or leave empty,`);
    }
    return (text) =>
      text.replace(pattern, (match: string, ...rest: unknown[]) => {
        const captures = rest.at(-1) as Record<string, string | undefined>;
        const captured = (number: number): string =>
          number === 0 ? match : (captures[`g${number}`] ?? '');
        return parts.map((part) => (typeof part === 'string' ? part : captured(part))).join('');
      });
  }

  private partsOf([token, escaped, digits, name]: RegExpMatchArray): ReplacementPart[] {
    if (name !== undefined) {
      const index = this.groups.findIndex((group) => group.name === name);
      if (index < 0) throw new JavaRegexError(`the pattern has no group named <${name}>`);
      return [index + 1];
    }
    // In a reference such as `$12`, Java uses the longest prefix of the digits that is an existing group's number.
    for (let length = digits?.length ?? 0; length > 0; length--) {
      const number = Number(digits!.slice(0, length));
      if (number <= this.groups.length) return [number, digits!.slice(length)];
    }
    if (token === '$' || token === '\\') {
      throw new JavaRegexError(
        `a literal ${token} in the replacement must be written as \\${token}`,
      );
    }
    return [escaped ?? token];
  }
}

/** Returns a test of whether one of the patterns matches the whole of a name. */
export function matchesAnyPattern(patterns: readonly string[]): (name: string) => boolean {
  const compiled = patterns.map((pattern) => new JavaRegex(pattern).whole);
  return (name) => compiled.some((pattern) => pattern.test(name));
}
