/**
 * The size of a search. `npm test` runs the short tier: every behavior, a sample of the largest sweeps, and a few seeds of each
 * simulation, sweep and fuzzer. `npm run test:all` runs the full tier, which widens those and adds the `*.long.test.ts` files.
 */
import type { Prng } from '../../src/base/prng.ts';

// With `SEEDS=10k`, a simulation would run no seeds and pass.
checkInteger('SEED', 0);
checkInteger('SEEDS', 1);

function checkInteger(name: string, min: number): void {
  const text = process.env[name];
  if (text !== undefined && !(/^\d+$/.test(text) && Number(text) >= min))
    throw new Error(`${name} must be an integer of at least ${min}, but is "${text}"`);
}

/** Vitest's config sets `TEST_TIER`. `SEED` selects the full tier too, so that it reproduces a failure of either tier. */
const IS_FULL_TIER = process.env['TEST_TIER'] === 'all' || process.env['SEED'] !== undefined;

/** Returns `short` in `npm test`, and `full` in `npm run test:all`. Use it for seeds and sizes, never to omit a behavior. */
export function byTier<Value>(short: Value, full: Value): Value {
  return IS_FULL_TIER ? full : short;
}

/** The end of the title of a test that calls `sampleOf` or `shareOf`. */
export const SAMPLED: string = byTier(' (a sample)', '');

/**
 * Returns the cases that the test `index` runs, where `testCount` tests sweep the same table. In `npm test`, each case
 * goes to one index, and is left out if no test has that index. In `npm run test:all`, each test gets all.
 */
export function shareOf<Case>(
  cases: readonly Case[],
  index: number,
  testCount: number,
): readonly Case[] {
  if (IS_FULL_TIER) return cases;
  // The tests rotate from round to round. Otherwise a table with a period of `testCount` would give each one kind of case.
  return cases.filter((_, at) => (at + Math.floor(at / testCount)) % testCount === index);
}

/** Returns the cases of a sweep: `count` random ones in `npm test`, and all in `npm run test:all`. */
export function sampleOf<Case>(cases: readonly Case[], count: number, prng: Prng): readonly Case[] {
  if (IS_FULL_TIER) return cases;
  return Array.from({ length: count }, () => cases[prng.below(cases.length)]!);
}
