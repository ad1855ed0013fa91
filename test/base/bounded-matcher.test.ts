/** The bounded matcher gives the same results as `RegExp`, which runs the same translated pattern. */
import { expect, it } from 'vitest';
import {
  BoundedMatcher,
  StepBudget,
  StepLimitError,
} from '../../src/base/text/java-regex/bounded-matcher.ts';
import { JavaRegexError } from '../../src/base/text/java-regex/java-regex.ts';
import { translate } from '../../src/base/text/java-regex/translate.ts';

const ATOMS = ['a', 'b', '.', '[^a]', '😀', '^', '$', '\\b', '\\B', '\\1', '\\R', '(?m:^)'];
const GROUPS = ['(', '(', '(?:', '(?=', '(?!', '(?<=', '(?<!', '(?>'];
const QUANTIFIERS = ['', '', '', '*', '+', '?', '*?', '+?', '{2}', '{0,2}', '{1,}?', '++'];

it('BoundedMatcher agrees with RegExp on random patterns', () => {
  let seed = 1;
  const pick = <Item>(items: readonly Item[]): Item => {
    seed = (seed * 48271) % 2147483647;
    return items[seed % items.length]!;
  };
  const some = (make: () => string, counts: number[]): string[] =>
    Array.from({ length: pick(counts) }, make);
  const pattern = (depth: number): string => {
    const atom = (): string =>
      depth > 0 && pick([true, false]) ? `${pick(GROUPS)}${pattern(depth - 1)})` : pick(ATOMS);
    return some(
      () => some(() => atom() + pick(QUANTIFIERS), [1, 2, 3]).join(''),
      [1, 1, 2, 3],
    ).join('|');
  };
  const results = { true: 0, false: 0 };
  for (let i = 0; i < 1500; i++) {
    const java = `^(?:${pattern(2)})\\z`;
    let source: string;
    try {
      source = translate(java, 'javascript').source;
    } catch (error) {
      if (error instanceof JavaRegexError) continue;
      throw error;
    }
    const [matcher, reference] = [new BoundedMatcher(source), new RegExp(source, 'u')];
    for (const text of some(
      () => some(() => pick(['a', 'a', 'b', '\n', '😀']), [0, 1, 2, 4]).join(''),
      [8],
    )) {
      const found = matcher.find(text, new StepBudget(1e8));
      expect(found, `${java} on ${JSON.stringify(text)}`).toBe(reference.test(text));
      results[`${found}`]++;
    }
  }
  expect(Math.min(results.true, results.false)).toBeGreaterThan(500);
});

it.each(['^(?=a)(a+)+b', '(?:(?:){1000000}){1000000}'])(
  'BoundedMatcher stops %s at the step limit',
  (pattern) => {
    const matcher = new BoundedMatcher(translate(pattern, 'javascript').source);
    expect(() => matcher.find('a'.repeat(100), new StepBudget(100_000))).toThrow(StepLimitError);
  },
);
