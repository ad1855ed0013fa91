/**
 * The two test tiers. `npm test` runs the short one. `npm run test:all` sets `TEST_TIER=all`, which adds the full seed
 * ranges, the tests inside `if (IS_FULL_TIER)`, the `*.long.test.ts` files, and what short-tier.ts omits.
 */

// The config imports this module, so the run ends before any test. With `SEEDS=10k`, a simulation would run no seeds and pass.
checkInteger('SEED', 0);
checkInteger('SEEDS', 1);

function checkInteger(name: string, min: number): void {
  const text = process.env[name];
  if (text !== undefined && !(/^\d+$/.test(text) && Number(text) >= min))
    throw new Error(`${name} must be an integer of at least ${min}, but is "${text}"`);
}

/** `SEED` selects the full tier too, so that `SEED=n npm test -- FILE` reproduces a failure of either tier. */
export const IS_FULL_TIER: boolean =
  process.env['TEST_TIER'] === 'all' || process.env['SEED'] !== undefined;

/** Returns `short` in `npm test`, and `full` in `npm run test:all`. */
export function byTier<Value>(short: Value, full: Value): Value {
  return IS_FULL_TIER ? full : short;
}
