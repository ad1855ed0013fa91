/** Mutation tests for the quorum checker: it must detect each deliberate bug. */
import { expect, it } from 'vitest';
import { QUORUM_MUTATIONS } from './quorum-mutations.ts';
import { QUORUM_SCENARIOS, runScenario } from './quorum-scenarios.ts';

const SEEDS_MAX = 1000;

it.each(QUORUM_MUTATIONS)('detects that $name', (mutation) => {
  const scenario = QUORUM_SCENARIOS.find(({ name }) => name === mutation.scenario)!;
  let found = '';
  let count = 0;
  for (; count < SEEDS_MAX && found === ''; count++) {
    try {
      runScenario(scenario, ((mutation.firstSeed ?? 0) + count) % SEEDS_MAX, mutation);
    } catch (error) {
      // A bug in the test itself does not count as a detection.
      if (error instanceof TypeError) throw error;
      found = (error as Error).message.split('\n')[0]!;
    }
  }
  if (process.env['VERBOSE'] === '1') console.log(`${mutation.name}: ${count} seeds: ${found}`);
  expect(found).not.toBe('');
});
