import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ConfigState } from '../../../src/connect/core/config-state.ts';
import { LocalTasks } from '../../../src/connect/core/local-tasks.ts';
import { WorkerCore } from '../../../src/connect/core/worker-core.ts';
import { IS_SEED_GIVEN, runSeeds, seedsOf } from '../../support/seeds.ts';
import { ConnectSimulation } from './connect-simulation.ts';

const STEPS = 3000;
/** Few seeds reveal a worker that does not fence, and this one saves the search. */
const FIRST_MUTATION_SEED = 186;

function countsOf(seed: number): ConnectSimulation['counts'] {
  const simulation = new ConnectSimulation(seed);
  simulation.run(STEPS);
  return simulation.counts;
}

it('runs every task exactly once while workers are killed, frozen and added', () => {
  const counts = runSeeds(seedsOf(60, 60), countsOf);
  if (IS_SEED_GIVEN) return;
  for (const name of ['starts', 'fencings', 'expulsions', 'staleWrites'] as const) {
    expect(counts.filter((count) => count[name] > 0).length, name).toBeGreaterThan(0);
  }
});

describe('the simulation detects a faulty worker', () => {
  it.each([
    [
      'starts tasks before their predecessors have stopped',
      () => vi.spyOn(LocalTasks.prototype, 'isStopping', 'get').mockReturnValue(false),
      /two members|old and new member tasks/,
    ],
    [
      'settles a connector whose task is waiting to start',
      () => vi.spyOn(LocalTasks.prototype, 'isSettled').mockReturnValue(true),
      /a settled connector had work/,
    ],
    [
      'does not fence',
      () => vi.spyOn(ConfigState.prototype, 'taskCountToFence').mockReturnValue(0),
      /unfenced tasks/,
    ],
    [
      'keeps its tasks after it was removed from the group',
      () => vi.spyOn(WorkerCore.prototype, 'onMembershipLost').mockReturnValue(),
      /two members|old and new member tasks/,
    ],
  ])('%s', (_name, mutate, symptom) => {
    const spy = mutate();
    onTestFinished(() => spy.mockRestore());
    const seeds = Array.from({ length: 400 }, (_, at) => FIRST_MUTATION_SEED + at);
    expect(() => runSeeds(seeds, countsOf)).toThrow(symptom);
  });
});
