/** `SEED=n` runs one seed. `SEEDS=n` sets the number of seeds, and `STEPS=n` the number of steps per seed. */

import { describe, expect, it } from 'vitest';
import { seedsOf } from '../support/seeds.ts';
import { byTier } from '../support/tier.ts';
import { Simulation } from './simulation.ts';

const STEPS = Number(process.env['STEPS'] ?? 500);

describe('a simulated broker with its clients', () => {
  it.each(seedsOf(5, 100))('a simulated broker upholds its guarantees, seed %i', (seed) => {
    new Simulation(seed).run(STEPS);
  });

  it('the simulation covers acknowledged records, broker restarts and file ranges', () => {
    const results = [0, 1, 2, 3, 4].map((seed) => new Simulation(seed).run(STEPS));
    expect(results.reduce((sum, { ackedCount }) => sum + ackedCount, 0)).toBeGreaterThan(200);
    expect(results.some(({ restarts }) => restarts > 0)).toBe(true);
    expect(results.some(({ sendfileBytes }) => sendfileBytes > 0)).toBe(true);
  });

  it.each(byTier([1], [1, 2, 3]))('a simulated broker is deterministic, seed %i', (seed) => {
    const first = new Simulation(seed).run(STEPS);
    const second = new Simulation(seed).run(STEPS);
    expect(second).toEqual(first);
  });
});
