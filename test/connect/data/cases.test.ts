import { describe, expect, it } from 'vitest';
// @ts-expect-error The runner is JavaScript, because main.js runs it without a compiler.
import { openChecker, readCases } from './run-case.js';

type Case = { id: string; kind: string; result?: unknown; error?: unknown };

const cases: Case[] = readCases(new URL('../../fixtures/connect/cases.jsonl.gz', import.meta.url));
const check: (testCase: Case) => string | null = await openChecker(
  (name: string) => import(/* @vite-ignore */ `../../../src/connect/data/${name}.ts`),
);

describe("Java's recorded results", () => {
  it.each([...new Set(cases.map(({ kind }) => kind))])('%s', (kind) => {
    const differences = cases
      .filter((each) => each.kind === kind)
      .map((each) => [each.id, check(each)]);
    expect(differences.filter(([, difference]) => difference !== null)).toEqual([]);
  });

  it('the comparison reports a changed result, a missing error and an unexpected error', () => {
    const passing = cases.find((each) => each.kind === 'encode' && each.result)!;
    const failing = cases.find((each) => each.kind === 'encode' && each.error)!;
    expect(check({ ...passing, result: { text: 'other' } })).toContain('expected {"text":"other"}');
    expect(check({ ...passing, error: { stage: 'run' } })).toContain('returned');
    expect(check({ ...failing, error: undefined, result: null })).toContain('failed at');
  });
});
