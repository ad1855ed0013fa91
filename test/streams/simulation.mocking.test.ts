/** `SEED=n` runs one seed, and prints its trace if it fails. `SEEDS=n` sets the number of seeds for each mode. */

import { describe, expect, it, onTestFailed, vi } from 'vitest';
import { IS_SEED_GIVEN, seedsOf } from '../support/seeds.ts';
import { type Mode, StreamsSimulation } from './simulation/simulation.ts';

const simulated = vi.hoisted(
  () => async () => (await import('./simulation/world.ts')).simulatedModules,
);
vi.mock('../../src/platform/real-time.ts', async () => (await simulated()).time);
vi.mock('../../src/platform/new-uuid.ts', async () => (await simulated()).uuid);
vi.mock('node:net', async (original) => ({ ...(await original()), ...(await simulated()).net }));

const MODES: readonly Mode[] = [
  { exactlyOnce: true, hasAsyncStep: true },
  { exactlyOnce: true, hasAsyncStep: false },
  { exactlyOnce: false, hasAsyncStep: true },
].flatMap((mode) => [
  { ...mode, groupProtocol: 'classic' as const },
  { ...mode, groupProtocol: 'streams' as const },
]);

describe.each(MODES)(
  'a $groupProtocol group with exactlyOnce: $exactlyOnce, hasAsyncStep: $hasAsyncStep',
  (mode) => {
    it.each(seedsOf(1, 4, 4))(
      'keeps its processing guarantee while instances and brokers fail, seed %i',
      async (seed) => {
        const simulation = new StreamsSimulation(seed, mode);
        if (IS_SEED_GIVEN) onTestFailed(() => console.log(simulation.trace.join('\n')));
        await simulation.run();
        expect(simulation.trace.filter((line) => line.includes('fault:')).length).toBeGreaterThan(
          2,
        );
      },
    );
  },
);

it('repeats a run exactly for the same seed', async () => {
  const [first, second] = [1, 2].map(() => new StreamsSimulation(4, MODES[0]!));
  await first!.run();
  await second!.run();
  expect(second!.trace).toEqual(first!.trace);
});
