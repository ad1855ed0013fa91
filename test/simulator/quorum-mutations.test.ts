/** Mutation tests for the quorum checker: it must detect each deliberate bug. */
import { expect, it } from 'vitest';
import { byTier } from '../support/tier.ts';
import { QUORUM_MUTATIONS } from './quorum-mutations.ts';
import { QUORUM_SCENARIOS, runScenario } from './quorum-scenarios.ts';

const SEEDS_MAX = 1000;

it.each(byTier(QUORUM_MUTATIONS.slice(0, 5), QUORUM_MUTATIONS))(
  'detects that $name',
  (mutation) => {
    const scenario = QUORUM_SCENARIOS.find(({ name }) => name === mutation.scenario)!;
    let found = '';
    let seed = 0;
    for (; seed < SEEDS_MAX && found === ''; seed++) {
      try {
        runScenario(scenario, seed, mutation);
      } catch (error) {
        // A bug in the test itself does not count as a detection.
        if (error instanceof TypeError) throw error;
        found = (error as Error).message.split('\n')[0]!;
      }
    }
    if (process.env['VERBOSE'] === '1') console.log(`${mutation.name}: ${seed} seeds: ${found}`);
    expect(found).not.toBe('');
  },
);
