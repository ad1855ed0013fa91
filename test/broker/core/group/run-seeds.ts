import { byTier } from '../../../support/tier.ts';

/**
 * Runs a simulation with the seeds 1 to `count`, or a tenth of them in the short tier. SEED=n runs only that seed, as a
 * failure message suggests, and SEEDS=n changes the number of seeds.
 */
export function runSeeds(count: number, run: (seed: number) => void): void {
  const only = process.env['SEED'];
  const first = Number(only ?? 1);
  const end =
    first + Number(process.env['SEEDS'] ?? (only === undefined ? byTier(count / 10, count) : 1));
  for (let seed = first; seed < end; seed++) {
    try {
      run(seed);
    } catch (error) {
      throw new Error(`SEED=${seed} repeats it: ${(error as Error).message}`, { cause: error });
    }
  }
}
