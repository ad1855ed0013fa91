import { expect, it, onTestFinished, vi } from 'vitest';
import { LeaderJobs } from '../../../src/connect/core/leader-jobs.ts';
import { runSeeds, seedsOf } from '../../support/seeds.ts';
import { ConnectSimulation } from './connect-simulation.ts';

const simulate = (seed: number) => new ConnectSimulation(seed).run(2000, { hasInstances: true });

it('settles while the instances of Java connectors fail and request new task configs', () => {
  runSeeds(seedsOf(4, 100), simulate);
});

it('notices a leader that ignores a request for new task configs', () => {
  const spy = vi.spyOn(LeaderJobs.prototype, 'onReconfigure').mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  expect(() => {
    for (let seed = 1; seed <= 100; seed++) simulate(seed);
  }).toThrow('was not reconfigured');
});
