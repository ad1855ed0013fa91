import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { INTENDED_BREAKS } from './intended-breaks.js';
import { findProblems } from './judge.js';

const INTENDED = { title: 'odradek start --old', failure: 'is missing' };
const WORKS = { title: 'odradek start', failure: null };

it('accepts an intended break of the last release', () => {
  expect(findProblems([INTENDED, WORKS], [INTENDED])).toEqual([]);
});

it.each([
  [[INTENDED, { ...WORKS, failure: 'is missing' }], ['odradek start: is missing']],
  [[{ ...INTENDED, failure: null }], ['has not occurred']],
  [[{ ...INTENDED, failure: 'TypeError' }], ['--old: TypeError', 'has not occurred']],
  [[], ['nothing was checked']],
])('reports an outcome that the intended breaks do not explain (%#)', (outcomes, messages) => {
  expect(findProblems(outcomes, [INTENDED])).toEqual(
    messages.map((text) => expect.stringContaining(text)),
  );
});

it('finds the upgrade step of each intended break in the manual', () => {
  const page = readFileSync(
    new URL('../../../docs/operating/upgrading.md', import.meta.url),
    'utf8',
  );
  expect(INTENDED_BREAKS.filter(({ step }) => !step || !page.includes(step))).toEqual([]);
});
