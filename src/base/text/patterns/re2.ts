/**
 * Compiles regular expressions in RE2's syntax, which match in linear time, so that no pattern from a client can block
 * the event loop. The package is loaded on first use.
 */
import { loadPackage } from '../../load-package.ts';

/** Length limit for client patterns, because matching takes time proportional to text length times pattern length. */
export const RE2_PATTERN_CHARS_MAX = 1024;

export type Re2 = { matches(text: string): boolean };

type Re2Module = {
  readonly RE2JS: { compile(pattern: string): Re2 };
  readonly RE2JSException: abstract new () => Error;
};

/** Like `compileRe2`, but the pattern may match anywhere in the text, as in JavaScript. */
export function compileRe2Search(pattern: string): Re2 | string {
  return compileRe2(`(?s:.*)(?:${pattern})(?s:.*)`);
}

/** Compiles a pattern that must match the whole text. Returns RE2's error message if the pattern is invalid. */
export function compileRe2(pattern: string): Re2 | string {
  const { RE2JS, RE2JSException } = loadPackage('re2js') as Re2Module;
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    if (error instanceof RE2JSException) return error.message;
    throw error;
  }
}
