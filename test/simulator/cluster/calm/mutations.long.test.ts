/** Shows that the calm mode notices defences that fire without a fault. The broker has had each of these bugs. */
import { expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { Partition } from '../../../../src/broker/replication/partition.ts';
import { FreshCopies } from '../../../../src/broker/replication/repair/fresh-copies.ts';
import { type Mutation, replace } from '../../mutation.ts';
import type { World } from '../world.ts';
import { simulateCalm } from './simulation.ts';
import { drawCalmWorld } from './world.ts';

const RUNS_MAX = 60;

const MUTATIONS: (Mutation & { appliesTo(world: World): boolean; symptom: RegExp })[] = [
  {
    bug: 'any leader epoch above 0 counts as a change of leader',
    apply: () =>
      replace<'setLeader', Partition['setLeader']>(
        Partition.prototype,
        'setLeader',
        (original) =>
          function (this: Partition, ...args) {
            original.apply(this, args);
            if (this.leaderEpoch > 0) this.otherLeaderUntilMs = Infinity;
          },
      ),
    appliesTo: ({ nodeIds }) => nodeIds.length === 1,
    symptom: /^seed \d+: .*refuses a request needlessly: .*Any earlier batch/,
  },
  {
    bug: 'a follower copies a compacted log at any gap',
    apply: () =>
      replace<'isNeeded', FreshCopies['isNeeded']>(
        FreshCopies.prototype,
        'isNeeded',
        (original) =>
          function (this: FreshCopies, following, ...rest) {
            return original.call(this, { ...following, compaction: null }, ...rest);
          },
      ),
    appliesTo: ({ work, replicationFactor }) => work.has('compaction') && replicationFactor > 1,
    symptom: /^seed \d+: .*copies the log needlessly/,
  },
  {
    bug: 'a former leader sets aside what it has never acknowledged',
    apply: () =>
      replace<'onLeading', Partition['onLeading']>(
        Partition.prototype,
        'onLeading',
        (original) =>
          function (this: Partition, log) {
            original.call(this, log);
            this.awaitsCommitOffset = Infinity;
          },
      ),
    appliesTo: ({ replicationFactor }) => replicationFactor > 1,
    symptom: /^seed \d+: .*has needlessly set records aside/,
  },
];

it.each(MUTATIONS)('the calm mode detects that $bug', ({ apply, appliesTo, symptom }) => {
  onTestFinished(apply());
  expect(() => {
    for (let [seed, runs] = [1, 0]; runs < RUNS_MAX; seed++) {
      if (!appliesTo(drawCalmWorld(new Prng(seed).split()))) continue;
      runs++;
      simulateCalm(seed);
    }
  }).toThrow(symptom);
});
