/** The expected results were recorded from java.util.regex by test/fixtures/java-regex/Record.java. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  compileJavaLinear,
  JavaRegex,
  JavaRegexError,
} from '../../src/base/text/java-regex/java-regex.ts';

const read = (name: string): string =>
  readFileSync(new URL(`../fixtures/java-regex/${name}`, import.meta.url), 'utf8');
const texts: string[] = JSON.parse(read('texts.json'));
const rows = read('results.jsonl')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))
  .filter((row) => 'pattern' in row);
const valid = rows.filter((row) => !('error' in row));
const NEEDS_BACKTRACKING = /\(\?(?:>|<?[=!])|\*\+|\\1|\\k/;

const matchedIn = (bits: string): string[] => texts.filter((_, at) => bits[at] === '1');

describe('a Java pattern', () => {
  it.each(valid)('$pattern matches what it matches in Java', ({ pattern, whole, search }) => {
    const regex = new JavaRegex(pattern);
    expect(texts.filter((text) => regex.whole.test(text))).toEqual(matchedIn(whole));
    const mark = regex.replacer('<$0>');
    expect(texts.filter((text) => mark(text) !== text)).toEqual(matchedIn(search));
  });

  it.each(rows.filter((row) => 'error' in row))(
    'the Java pattern $pattern is rejected: $error',
    ({ pattern }) => {
      expect(() => new JavaRegex(pattern)).toThrow(JavaRegexError);
      expect(compileJavaLinear(pattern, 'whole')).toBeInstanceOf(JavaRegexError);
    },
  );

  it.each([
    ['\\p{InGreek}', 'the character property \\p{InGreek}'],
    ['\\X', '\\X'],
    ['(a)?\\1', 'a back reference to an optional group'],
    ['(?i)(a)\\1', 'a case-insensitive back reference'],
    ['('.repeat(5000), 'nesting deeper than 200 groups'],
  ])('a Java pattern that cannot be translated is rejected (%#)', (pattern, construct) => {
    expect(() => new JavaRegex(pattern)).toThrow(`${construct} is not supported`);
  });
});

describe('a Java pattern on the linear-time engine', () => {
  const linear = valid.filter(({ pattern }) => !NEEDS_BACKTRACKING.test(pattern));

  it.each(linear)('$pattern matches what it matches in Java', (row) => {
    // With (?m), RE2 ends lines only at \n.
    const isComparable = (text: string): boolean =>
      !row.pattern.includes('(?m)') || !text.includes('\r');
    for (const mode of ['whole', 'search'] as const) {
      const compiled = compileJavaLinear(row.pattern, mode);
      if (compiled instanceof JavaRegexError) throw compiled;
      const matched = texts.filter((text) => compiled.matches(text));
      expect(matched.filter(isComparable)).toEqual(matchedIn(row[mode]).filter(isComparable));
    }
  });

  it.each(valid.filter((row) => !linear.includes(row)))(
    '$pattern is unsupported on the linear-time engine',
    ({ pattern }) => {
      expect(compileJavaLinear(pattern, 'search')).toMatchObject({ isUnsupported: true });
    },
  );

  it('the linear-time engine finishes where a backtracking engine would not', () => {
    const compiled = compileJavaLinear('^(a+)+$', 'search');
    if (compiled instanceof JavaRegexError) throw compiled;
    expect(compiled.matches(`${'a'.repeat(10_000)}!`)).toBe(false);
  });
});
