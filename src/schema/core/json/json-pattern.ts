/**
 * The regular expressions of a JSON Schema. They have Java's meaning, as in Confluent's registry and
 * serializers; syntax that only ECMAScript or RE2 has is accepted too. Patterns come from clients, so
 * they run on RE2 where it supports them, and otherwise on a matcher with a step limit.
 */
import { orElse } from '../../../base/or-else.ts';
import { BoundedMatcher, type StepBudget } from '../../../base/text/java-regex/bounded-matcher.ts';
import { compileJavaLinear, JavaRegexError } from '../../../base/text/java-regex/java-regex.ts';
import { translate } from '../../../base/text/java-regex/translate.ts';
import {
  compileRe2Search,
  RE2_PATTERN_CHARS_MAX,
  type Re2,
} from '../../../base/text/patterns/re2.ts';

export type JsonPattern = {
  /**
   * Whether the pattern matches anywhere in the text.
   * @throws StepLimitError
   */
  find(text: string, budget: StepBudget): boolean;
};

const PATTERN_CHARS_MAX = 8192;
/**
 * The limit on the total length of a schema's patterns after translation to JavaScript syntax, in which `\p{L}` alone
 * takes 10,000 characters.
 */
const TRANSLATED_CHARS_MAX = 4_000_000;

/** Compiles the patterns of one schema, each once. */
export class JsonPatterns {
  private readonly compiled: Map<string, JsonPattern | JavaRegexError> = new Map();
  private translatedChars = 0;

  /**
   * Returns the compiled pattern, or an error. The error has `isUnsupported` set if the pattern may be valid but cannot
   * be evaluated.
   */
  compile(pattern: string): JsonPattern | JavaRegexError {
    const result = this.compiled.get(pattern) ?? this.compileAnySyntax(pattern);
    this.compiled.set(pattern, result);
    return result;
  }

  private compileAnySyntax(pattern: string): JsonPattern | JavaRegexError {
    if (pattern.length > PATTERN_CHARS_MAX) {
      const message = `it is longer than ${PATTERN_CHARS_MAX} characters`;
      return new JavaRegexError(message, isEcmaScriptPattern(pattern));
    }
    if (this.translatedChars > TRANSLATED_CHARS_MAX) {
      return new JavaRegexError('the patterns of the schema are too large in total', true);
    }
    const java = this.compileJava(pattern);
    if (!(java instanceof JavaRegexError)) return java;
    const isValid = isEcmaScriptPattern(pattern);
    const rewritten = isValid ? this.compileJava(ecmaScriptToJava(pattern)) : java;
    if (!(rewritten instanceof JavaRegexError)) return rewritten;
    const re2 = pattern.length > RE2_PATTERN_CHARS_MAX ? 'too long' : compileRe2Search(pattern);
    if (typeof re2 !== 'string') return new LinearPattern(re2);
    return new JavaRegexError(java.message, java.isUnsupported || isValid);
  }

  private compileJava(pattern: string): JsonPattern | JavaRegexError {
    try {
      const { source } = translate(pattern, 'javascript');
      this.translatedChars += source.length;
      const linear =
        pattern.length > RE2_PATTERN_CHARS_MAX ? null : compileJavaLinear(pattern, 'search');
      const isLinear = linear !== null && !(linear instanceof JavaRegexError);
      return isLinear ? new LinearPattern(linear) : new BoundedMatcher(source);
    } catch (error) {
      if (error instanceof JavaRegexError) return error;
      throw error;
    }
  }
}

class LinearPattern implements JsonPattern {
  private readonly re2: Re2;

  constructor(re2: Re2) {
    this.re2 = re2;
  }

  find(text: string, budget: StepBudget): boolean {
    budget.spend(text.length + 1);
    return this.re2.matches(text);
  }
}

export function isEcmaScriptPattern(pattern: string): boolean {
  return ['', 'u'].some((flags) => orElse(() => new RegExp(pattern, flags), null) !== null);
}

/**
 * Matches a token of a regular expression: an escape, a character class, a counted repetition, or a literal opening
 * brace.
 */
const TOKEN = /\\[pPu]\{[^}]*\}|\\.|\[(?:\\.|[^\\\]])*\]|\{\d+(?:,\d*)?\}|\{/gs;
const CLASS_TOKEN = /\\[pPu]\{[^}]*\}|\\.|[[&]/gs;

/** Rewrites the ECMAScript syntax that Java rejects. */
function ecmaScriptToJava(pattern: string): string {
  return pattern.replace(TOKEN, (token) => {
    if (token === '[^]') return '[\\s\\S]';
    if (token === '[]') return '[^\\s\\S]';
    if (token === '{') return '\\{';
    if (!token.startsWith('[')) return escapeToJava(token);
    const members = token.slice(1).replace(CLASS_TOKEN, (member) => {
      if (member === '\\b') return '\\x08';
      return member.startsWith('\\') ? escapeToJava(member) : `\\${member}`;
    });
    return `[${members.replace(/-(?=\\[dswDSW])/g, '\\-')}`;
  });
}

function escapeToJava(token: string): string {
  if (token.startsWith('\\u{')) return `\\x${token.slice(2)}`;
  if (token === '\\0') return '\\x00';
  // Java accepts long Unicode property names, such as `Letter`, only with the prefix `Is`.
  return token.replace(/^(\\[pP]\{)(?:Script=|(?=\w{3,}\}))/, '$1Is');
}
