/**
 * The two test tiers. `npm test` runs the short one. `npm run test:all` sets `TEST_TIER=all`, which adds the full seed
 * ranges, the tests inside `if (IS_FULL_TIER)`, and the `*.long.test.ts` files.
 */

/** `SEED` selects the full tier too, so that `SEED=n npm test -- FILE` reproduces a failure of either tier. */
export const IS_FULL_TIER: boolean =
  process.env['TEST_TIER'] === 'all' || process.env['SEED'] !== undefined;

/** Returns `short` in `npm test`, and `full` in `npm run test:all`. */
export function byTier<Value>(short: Value, full: Value): Value {
  return IS_FULL_TIER ? full : short;
}
