/**
 * Named scenarios for a simulated quorum: those of Kafka's RaftEventSimulationTest, plus one for each known KRaft
 * pitfall, built from `quorum-faults.ts`. Every scenario ends by healing all faults, after which the quorum must
 * commit a new record on every node.
 */

import { assert } from '../../src/base/assert.ts';
import { currentVoters } from '../../src/broker/core/raft/raft-state.ts';
import { Violation } from './quorum-checker.ts';
import { awaitAllJoined, DISK_SCENARIOS } from './quorum-disk-scenarios.ts';
import {
  addOne,
  addUntilVoter,
  applyLoad,
  awaitStableLeader,
  crashAll,
  crashLeader,
  crashOne,
  epochOf,
  expectSame,
  heal,
  injectRandomFaults,
  isCommittedVoter,
  minority,
  otherNodes,
  partitionLeader,
  partitionMinority,
  partitionOneWay,
  pick,
  type QuorumScenario,
  ROUGH,
  removeOne,
  removeUntilGone,
  resignOne,
  SETTLE_MS,
  snapshotOne,
  trimOne,
  until,
  voterIdsOf,
} from './quorum-faults.ts';
import type { QuorumMutation } from './quorum-mutations.ts';
import { NO_FAULTS, QuorumSimulation } from './quorum-simulation.ts';

/** Long enough for several failed elections. */
const HEAL_MS = 30_000;

export function runScenario(
  scenario: QuorumScenario,
  seed: number,
  mutation?: QuorumMutation,
  isVerbose = false,
): QuorumSimulation {
  const setting = { ...NO_FAULTS, ...scenario.setting };
  const simulation = new QuorumSimulation(
    seed,
    { ...setting, electsEarly: seed % 2 === 1 },
    mutation,
    isVerbose,
  );
  try {
    simulation.startAll();
    scenario.play(simulation);
    simulation.healAndCheck(HEAL_MS);
  } catch (error) {
    if (isVerbose) console.log(simulation.lines?.slice(-400).join('\n'));
    const where = `${scenario.name}, seed ${seed}: ${simulation.describe()}`;
    if (error instanceof Error) error.message += `\n${where}`;
    throw error;
  }
  return simulation;
}

export const QUORUM_SCENARIOS: readonly QuorumScenario[] = [
  {
    name: 'canElectInitialLeader',
    setting: { voterCount: 5 },
    play: (simulation) => {
      awaitStableLeader(simulation);
      applyLoad(simulation, 10);
    },
  },
  {
    name: 'canElectNewLeaderAfterOldLeaderFailure',
    setting: { observerCount: 1, brokerCount: 1 },
    play: (simulation) => {
      const leader = awaitStableLeader(simulation);
      applyLoad(simulation, 10);
      leader.crash();
      simulation.runFor(1500);
      const next = awaitStableLeader(simulation);
      assert(next !== leader);
      applyLoad(simulation, 10);
    },
  },
  {
    name: 'canElectNewLeaderAfterOldLeaderPartitionedAway',
    setting: { voterCount: 5 },
    play: (simulation) => {
      const leader = awaitStableLeader(simulation);
      applyLoad(simulation, 5);
      simulation.partition([leader.nodeId]);
      const before = epochOf(simulation);
      applyLoad(simulation, 20);
      const isElected = (): boolean => epochOf(simulation) > before;
      if (!simulation.runUntil(isElected, SETTLE_MS)) throw new Violation('Liveness', 'no leader');
      applyLoad(simulation, 10);
    },
  },
  {
    name: 'canMakeProgressIfMajorityIsReachable',
    setting: { voterCount: 5 },
    play: (simulation) => {
      // A voter that missed the first election counts only once it has caught up.
      awaitAllJoined(simulation);
      awaitStableLeader(simulation);
      simulation.partition(minority(simulation));
      const goal = simulation.checker.committed.length + 10;
      const isDone = (): boolean => {
        if (simulation.prng.chance(0.05)) simulation.propose();
        return simulation.checker.committed.length > goal;
      };
      if (!simulation.runUntil(isDone, HEAL_MS)) throw new Violation('Liveness', 'no progress');
    },
  },
  {
    name: 'canMakeProgressAfterBackToBackLeaderFailures',
    setting: { voterCount: 5 },
    play: (simulation) => {
      for (let i = 0; i < 5; i++) {
        const leader = awaitStableLeader(simulation);
        applyLoad(simulation, 4);
        simulation.crashAndRestart(leader);
        simulation.runFor(700);
      }
    },
  },
  {
    name: 'canRecoverAfterAllNodesKilled',
    setting: { flushMaxMs: 40 },
    play: (simulation) => {
      for (let i = 0; i < 4; i++) {
        awaitStableLeader(simulation);
        applyLoad(simulation, 8);
        crashAll(simulation);
        simulation.runFor(2000);
      }
    },
  },
  {
    name: 'canRecoverFromSingleNodeCommittedDataLoss',
    setting: { voterCount: 5, ...ROUGH },
    play: (simulation) => {
      awaitStableLeader(simulation);
      applyLoad(simulation, 10);
      const lost = pick(simulation, simulation.current);
      const replaced = simulation.newDisk(lost.nodeId);
      applyLoad(simulation, 10);
      removeUntilGone(simulation, lost);
      addUntilVoter(simulation, replaced);
    },
  },
  {
    name: 'leadershipAssignedOnlyOnceWithNetworkPartitionIfThereExistMajority',
    setting: { voterCount: 5 },
    play: (simulation) => {
      awaitStableLeader(simulation);
      simulation.runFor(500);
      const leader = awaitStableLeader(simulation);
      simulation.partition(pick(simulation, [[1], [2], [3], [1, 2], [4, 5]]));
      const isCutOff = simulation.current.filter(({ raft }) => raft !== leader.raft).length < 4;
      assert(!isCutOff);
      simulation.runFor(6000);
      const before = epochOf(simulation);
      simulation.runFor(4000);
      expectSame(before, epochOf(simulation), 'StableLeadership');
    },
  },
  {
    name: 'leadershipWillNotChangeDuringNetworkPartitionIfMajorityStillReachable',
    setting: { voterCount: 5 },
    play: (simulation) => {
      awaitStableLeader(simulation);
      simulation.runFor(1000);
      const leader = awaitStableLeader(simulation);
      const before = epochOf(simulation);
      const [a, b] = otherNodes(simulation, leader);
      // One or two followers are partitioned from the leader. The other two can reach every node.
      for (const one of [a!, b!].slice(0, 1 + simulation.prng.below(2))) {
        simulation.block(one.nodeId, leader.nodeId);
        simulation.block(leader.nodeId, one.nodeId);
      }
      for (let i = 0; i < 10; i++) applyLoad(simulation, 3, 300);
      expectSame(before, epochOf(simulation), 'StableLeadership');
    },
  },
  {
    name: 'returningVoterDoesNotDisturb',
    setting: {},
    play: (simulation) => {
      awaitStableLeader(simulation);
      simulation.runFor(1000);
      const leader = awaitStableLeader(simulation);
      const before = epochOf(simulation);
      const away = pick(simulation, otherNodes(simulation, leader));
      simulation.partition([away.nodeId]);
      // The voter may or may not miss records while it is away.
      if (simulation.prng.chance(0.5)) applyLoad(simulation, 10, 400);
      else simulation.runFor(2000);
      simulation.healNetwork();
      simulation.runFor(200);
      applyLoad(simulation, 10, 200);
      expectSame(before, epochOf(simulation), 'StableLeadership');
    },
  },
  {
    name: 'notStuckInProspective',
    setting: { voterCount: 4 },
    play: (simulation) => {
      awaitStableLeader(simulation);
      // Split the quorum in half: neither half can elect a leader, and an election must succeed after healing.
      for (let i = 0; i < 3; i++) {
        simulation.partition([1, 2]);
        applyLoad(simulation, 4);
        simulation.runFor(2500);
        simulation.healNetwork();
        awaitStableLeader(simulation);
      }
    },
  },
  {
    name: 'leaderWithoutMajorityResigns',
    setting: {},
    play: (simulation) => {
      const leader = awaitStableLeader(simulation);
      applyLoad(simulation, 5);
      // The leader can send but not receive. Without check quorum it would stay leader forever.
      for (const { nodeId } of otherNodes(simulation, leader))
        simulation.block(nodeId, leader.nodeId);
      simulation.runFor(2500);
      const raft = leader.raft;
      if (raft?.role.kind === 'leader' && currentVoters(raft).length > 1) {
        throw new Violation('CheckQuorum', `node ${leader.nodeId} still leads`);
      }
    },
  },
  {
    name: 'leaderRestartsInItsOwnEpoch',
    setting: { flushMaxMs: 60 },
    play: (simulation) => {
      for (let i = 0; i < 5; i++) {
        const leader = awaitStableLeader(simulation);
        applyLoad(simulation, 4, 10);
        leader.crash();
        leader.start();
        applyLoad(simulation, 6, 60);
      }
    },
  },
  {
    // Figure 8 of the Raft paper.
    name: 'commitWaitsForOwnEpoch',
    setting: { voterCount: 5, delayMaxMs: 20, flushMaxMs: 30 },
    play: (simulation) => {
      for (let i = 0; i < 12; i++) {
        applyLoad(simulation, 2, 20);
        const { leader } = simulation;
        const isCut = simulation.prng.chance(0.5);
        if (leader !== undefined && isCut) {
          const friend = pick(simulation, otherNodes(simulation, leader));
          simulation.healNetwork();
          simulation.partition([leader.nodeId, friend.nodeId]);
          applyLoad(simulation, 2, 30);
        }
        if (leader !== undefined) simulation.crashAndRestart(leader);
        simulation.runFor(simulation.prng.below(900));
        if (!isCut) simulation.healNetwork();
      }
    },
  },
  {
    name: 'divergentLogsAreCut',
    setting: { voterCount: 5 },
    play: (simulation) => {
      for (let i = 0; i < 3; i++) {
        const leader = awaitStableLeader(simulation);
        simulation.partition([leader.nodeId]);
        applyLoad(simulation, 10, 60);
        simulation.runFor(1500);
        applyLoad(simulation, 5);
        simulation.healNetwork();
        simulation.runFor(1500);
      }
    },
  },
  {
    name: 'laggardCatchesUpBySnapshot',
    setting: { observerCount: 1, brokerCount: 1, lossRate: 0.02 },
    play: (simulation) => {
      const leader = awaitStableLeader(simulation);
      for (let i = 0; i < 4; i++) {
        const away = pick(simulation, otherNodes(simulation, leader));
        simulation.partition([away.nodeId]);
        applyLoad(simulation, 12);
        for (const node of simulation.current) {
          node.takeSnapshot();
          applyLoad(simulation, 3);
          node.takeSnapshot();
          node.trimLog();
        }
        simulation.healNetwork();
        simulation.runFor(1000);
      }
    },
  },
  {
    name: 'leaderChangesDuringSnapshot',
    setting: { voterCount: 3, observerCount: 1, lossRate: 0.05, delayMaxMs: 30 },
    play: (simulation) => {
      awaitStableLeader(simulation);
      injectRandomFaults(simulation, 18, [
        trimOne,
        trimOne,
        partitionMinority,
        heal,
        heal,
        crashLeader,
        resignOne,
      ]);
    },
  },
  {
    name: 'addVotersUnderLoad',
    setting: { voterCount: 1, observerCount: 4, ...ROUGH },
    play: (simulation) => {
      awaitStableLeader(simulation);
      for (const node of simulation.current.slice(1)) addUntilVoter(simulation, node);
      injectRandomFaults(simulation, 4, [crashOne, partitionMinority, heal]);
    },
  },
  {
    name: 'removeVotersUnderLoad',
    setting: { voterCount: 5, ...ROUGH },
    play: (simulation) => {
      awaitStableLeader(simulation);
      for (let i = 0; i < 3; i++) {
        const voterIds = voterIdsOf(simulation);
        const voters = simulation.current.filter(({ nodeId }) => voterIds.includes(nodeId));
        if (voters.length > 1) removeUntilGone(simulation, pick(simulation, voters));
      }
    },
  },
  {
    name: 'removedLeaderLeadsUntilCommitted',
    setting: { voterCount: 3, flushMaxMs: 20 },
    play: (simulation) => {
      for (let i = 0; i < 2; i++) {
        const leader = awaitStableLeader(simulation);
        applyLoad(simulation, 3);
        removeUntilGone(simulation, leader);
        applyLoad(simulation, 3, 200);
        addUntilVoter(simulation, leader);
      }
    },
  },
  {
    name: 'leaderOfTwoCrashesWhileRemovingItself',
    setting: { voterCount: 2 },
    play: (simulation) => {
      const leader = awaitStableLeader(simulation);
      applyLoad(simulation, 3);
      simulation.runFor(SETTLE_MS);
      simulation.partition([leader.nodeId]);
      simulation.requestRemoveVoter(leader.nodeId, leader.directoryId);
      simulation.runFor(100);
      simulation.crashAndRestart(leader);
    },
  },
  {
    name: 'leaderOfTwoIsCutOffWhileRemovingItself',
    setting: { voterCount: 2 },
    play: (simulation) => {
      const leader = awaitStableLeader(simulation);
      applyLoad(simulation, 3);
      simulation.runFor(SETTLE_MS);
      simulation.block(otherNodes(simulation, leader)[0]!.nodeId, leader.nodeId);
      simulation.requestRemoveVoter(leader.nodeId, leader.directoryId);
      const hasResigned = (): boolean => leader.raft?.role.kind !== 'leader';
      until(simulation, 'the resignation', () => {}, hasResigned);
    },
  },
  {
    name: 'uncommittedVotersAreReverted',
    setting: { voterCount: 3, observerCount: 2, flushMaxMs: 20 },
    play: (simulation) => {
      for (let i = 0; i < 6; i++) {
        const leader = awaitStableLeader(simulation);
        applyLoad(simulation, 3);
        simulation.partition([leader.nodeId]);
        pick(simulation, [addOne, removeOne])(simulation);
        applyLoad(simulation, 4, 200);
        simulation.runFor(600);
        pick(simulation, [addOne, removeOne])(simulation);
        simulation.healNetwork();
        applyLoad(simulation, 4, 100);
      }
    },
  },
  {
    name: 'voterChangesDuringTrouble',
    setting: { voterCount: 3, observerCount: 3, ...ROUGH },
    play: (simulation) => {
      awaitStableLeader(simulation);
      const changes = [addOne, removeOne, addOne, removeOne];
      injectRandomFaults(simulation, 25, [
        ...changes,
        crashOne,
        crashLeader,
        partitionMinority,
        partitionLeader,
        heal,
        heal,
      ]);
    },
  },
  {
    name: 'replacedDiskIsAnotherVoter',
    setting: { voterCount: 3, ...ROUGH },
    play: (simulation) => {
      for (let i = 0; i < 2; i++) {
        const leader = awaitStableLeader(simulation);
        applyLoad(simulation, 6);
        const lost = pick(simulation, otherNodes(simulation, leader));
        const replaced = simulation.newDisk(lost.nodeId);
        simulation.runFor(simulation.prng.below(1500));
        pick(simulation, [crashLeader, partitionLeader, heal])(simulation);
        applyLoad(simulation, 6, 150);
        simulation.healNetwork();
        awaitStableLeader(simulation);
        removeUntilGone(simulation, lost);
        addUntilVoter(simulation, replaced);
      }
    },
  },
  {
    name: 'replacedDiskJoinsByItself',
    setting: { voterCount: 3, observerCount: 1, autoJoin: true },
    play: (simulation) => {
      const leader = awaitStableLeader(simulation);
      applyLoad(simulation, 5);
      const lost = pick(simulation, otherNodes(simulation, leader));
      const replaced = simulation.newDisk(lost.nodeId);
      until(
        simulation,
        'auto-join',
        () => {},
        () => isCommittedVoter(simulation, replaced),
      );
    },
  },
  {
    name: 'resigningLeaderNamesItsSuccessor',
    setting: { voterCount: 5 },
    play: (simulation) => {
      for (let i = 0; i < 4; i++) {
        const leader = awaitStableLeader(simulation);
        simulation.runFor(300);
        applyLoad(simulation, 3);
        const before = epochOf(simulation);
        leader.resign();
        const isElected = (): boolean => epochOf(simulation) > before;
        if (!simulation.runUntil(isElected, 1000)) throw new Violation('HandOver', 'too slow');
      }
    },
  },
  {
    name: 'shutDownHandsLeadershipOver',
    setting: { voterCount: 3 },
    play: (simulation) => {
      for (let i = 0; i < 3; i++) {
        const leader = awaitStableLeader(simulation);
        simulation.runFor(300);
        applyLoad(simulation, 3);
        leader.shutDown(5000);
        const isDone = (): boolean => !leader.isUp && simulation.leader !== undefined;
        if (!simulation.runUntil(isDone, 2000)) throw new Violation('HandOver', 'too slow');
        leader.start();
      }
    },
  },
  {
    name: 'kraftVersionIsUpgraded',
    setting: { voterCount: 3, observerCount: 1, isStatic: true },
    play: (simulation) => {
      awaitStableLeader(simulation);
      const isUpgraded = (): boolean => {
        const raft = simulation.leader?.raft ?? null;
        const entry = raft?.voterHistory.entries.at(-1);
        return entry?.kraftVersion === 1 && entry.offset < (raft?.highWatermark ?? -1);
      };
      const ask = (): void => {
        const raft = simulation.leader?.raft;
        if (raft === undefined || raft === null) return;
        const leaderEpoch = raft.quorumEpoch;
        const upgrade = { ticket: 0, leaderEpoch, kraftVersion: 1, validateOnly: false };
        simulation.leader?.decide({ kind: 'upgradeKraftVersion', ...upgrade });
      };
      until(simulation, 'upgrade', ask, isUpgraded);
      injectRandomFaults(simulation, 6, [crashOne, addOne, crashLeader, heal]);
    },
  },
  {
    name: 'lossyNetwork',
    setting: { voterCount: 5, delayMaxMs: 150, lossRate: 0.1, duplicateRate: 0.1 },
    play: (simulation) => injectRandomFaults(simulation, 15, [heal, snapshotOne]),
  },
  {
    name: 'oneWayPartitions',
    setting: { voterCount: 5, ...ROUGH },
    play: (simulation) =>
      injectRandomFaults(simulation, 15, [
        partitionOneWay,
        partitionOneWay,
        heal,
        partitionMinority,
      ]),
  },
  {
    name: 'deathBetweenAnyTwoEffects',
    setting: { voterCount: 3, deathRate: 0.005, flushMaxMs: 30 },
    play: (simulation) =>
      injectRandomFaults(simulation, 20, [heal, trimOne, crashLeader, snapshotOne]),
  },
  {
    name: 'staticVotersInTrouble',
    setting: { voterCount: 3, observerCount: 1, isStatic: true, deathRate: 0.002, ...ROUGH },
    play: (simulation) => {
      const troubles = [
        crashOne,
        crashLeader,
        partitionMinority,
        partitionOneWay,
        heal,
        heal,
        trimOne,
      ];
      injectRandomFaults(simulation, 20, [...troubles, resignOne]);
    },
  },
  {
    name: 'everythingAtOnce',
    setting: { voterCount: 5, observerCount: 1, brokerCount: 1, deathRate: 0.001, ...ROUGH },
    play: (simulation) => {
      const troubles = [
        crashOne,
        crashLeader,
        crashAll,
        partitionMinority,
        partitionLeader,
        partitionOneWay,
      ];
      const repairs = [heal, heal, heal, addOne, removeOne, trimOne, snapshotOne, resignOne];
      injectRandomFaults(simulation, 30, [...troubles, ...repairs]);
    },
  },
  {
    // KIP-996: if a voter does not support pre-vote, the candidate starts the election immediately.
    name: 'someVotersKnowNoPreVote',
    setting: { voterCount: 3, brokerCount: 1, oldNodeIds: [2], ...ROUGH },
    play: (simulation) =>
      injectRandomFaults(simulation, 12, [crashOne, crashLeader, partitionMinority, heal]),
  },
  {
    name: 'brokersFollow',
    setting: { voterCount: 3, brokerCount: 3, ...ROUGH },
    play: (simulation) =>
      injectRandomFaults(simulation, 12, [
        crashOne,
        trimOne,
        partitionMinority,
        partitionOneWay,
        heal,
      ]),
  },
  {
    name: 'nineVotersInTrouble',
    setting: { voterCount: 9, ...ROUGH },
    play: (simulation) => {
      injectRandomFaults(simulation, 8, [
        crashOne,
        partitionMinority,
        partitionOneWay,
        heal,
        trimOne,
        crashLeader,
      ]);
    },
  },
  ...DISK_SCENARIOS,
];
