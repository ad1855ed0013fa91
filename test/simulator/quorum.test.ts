/**
 * Seeded simulations of whole metadata quorums. `SEED=n` runs one seed and prints its transcript if it fails. `SEEDS=n`
 * sets the number of seeds.
 */

import { describe, expect, it } from 'vitest';
import { IS_SEED_GIVEN, runSeeds, seedsOf } from '../support/seeds.ts';
import { QUORUM_SCENARIOS, runScenario } from './quorum-scenarios.ts';

describe('a simulated metadata quorum', () => {
  it.each(QUORUM_SCENARIOS)('$name is safe', (scenario) => {
    runSeeds(seedsOf(2, 100), (seed) => runScenario(scenario, seed, undefined, IS_SEED_GIVEN));
  });

  it.each(QUORUM_SCENARIOS)('$name is deterministic', (scenario) => {
    const first = runScenario(scenario, 1);
    const second = runScenario(scenario, 1);
    expect(second.traceHash).toBe(first.traceHash);
    expect(second.eventCount).toBe(first.eventCount);
    expect(runScenario(scenario, 2).traceHash).not.toBe(first.traceHash);
  });
});
