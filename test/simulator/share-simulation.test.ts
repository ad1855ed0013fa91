/** `SEED=n` runs one seed. `SEEDS=n` sets the number of seeds. */
import { describe, expect, it } from 'vitest';
import { byTier, IS_FULL_TIER } from '../support/tier.ts';
import { SHARE_MUTATIONS } from './share-mutations.ts';
import { ShareSimulation } from './share-simulation.ts';

const SEEDS = Number(process.env['SEEDS'] ?? byTier(1, 3));
const ONLY_SEED = process.env['SEED'];
const firstSeed = Number(ONLY_SEED ?? 1);
const seedCount = ONLY_SEED === undefined ? SEEDS : 1;
/** Some bugs appear only when a particular node is down at a particular moment. */
const SEEDS_MAX = 40;

describe('a share group whose brokers and members fail and restart', () => {
  it('completes every record and never delivers one to two members at once', () => {
    const total = { kills: 0, stops: 0, cuts: 0 };
    for (let seed = firstSeed; seed < firstSeed + seedCount; seed++) {
      const simulation = new ShareSimulation(seed);
      expect(simulation.run(), `seed ${seed}`).toEqual([]);
      for (const key of ['kills', 'stops', 'cuts'] as const) total[key] += simulation.counts[key];
    }
    // Make sure that faults were injected, because a run without faults proves nothing.
    expect(total.kills + total.stops + total.cuts).toBeGreaterThan(seedCount);
  });
});

if (IS_FULL_TIER) {
  describe('a deliberate bug', () => {
    it.each(SHARE_MUTATIONS)(
      'the share group simulation detects a deliberate bug: $bug',
      ({ apply }) => {
        const undo = apply();
        try {
          for (let seed = 1; seed <= SEEDS_MAX; seed++) {
            if (new ShareSimulation(seed).run().length > 0) return;
          }
        } finally {
          undo();
        }
        expect.fail(`${SEEDS_MAX} seeds have not found it`);
      },
    );
  });
}
