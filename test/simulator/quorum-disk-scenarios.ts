/**
 * Scenarios in which voters lose their disks, or are rolled back. Besides the checker's invariants, every scenario of the simulation fails if a
 * node halts without being marked with `mayHalt`.
 */
import { isVoter, localVoter } from '../../src/broker/core/raft/raft-state.ts';
import { QuorumChecker, Violation } from './quorum-checker.ts';
import {
  applyLoad,
  awaitStableLeader,
  crashAll,
  crashLeader,
  crashOne,
  heal,
  injectRandomFaults,
  isCommittedVoter,
  otherNodes,
  partitionLeader,
  partitionMinority,
  partitionOneWay,
  pick,
  type QuorumScenario,
  ROUGH,
  removeUntilGone,
  resignOne,
  SETTLE_MS,
  snapshotOne,
  trimOne,
  voterIdsOf,
} from './quorum-faults.ts';
import type { SimNode } from './quorum-node.ts';
import type { QuorumSimulation } from './quorum-simulation.ts';

function check(simulation: QuorumSimulation, holds: boolean, promise: string): void {
  if (!holds) throw new Violation(promise, simulation.describe());
}

function eventually(simulation: QuorumSimulation, promise: string, holds: () => boolean): void {
  check(simulation, simulation.runUntil(holds, 3 * SETTLE_MS), promise);
}

function hasJoined({ election, log }: SimNode): boolean {
  return (
    election.origin !== undefined && election.joinState === undefined && log.flushedEndOffset > 0
  );
}

export function awaitAllJoined(simulation: QuorumSimulation): void {
  eventually(simulation, 'AllJoin', () => simulation.current.every(hasJoined));
}

/** Waits until every node has committed metadata. Returns the leader, and then the other nodes. */
function establish(simulation: QuorumSimulation): [SimNode, SimNode, SimNode, ...SimNode[]] {
  awaitAllJoined(simulation);
  applyLoad(simulation, 5);
  const leader = awaitStableLeader(simulation);
  const [second, third, ...rest] = otherNodes(simulation, leader);
  return [leader, second!, third!, ...rest];
}

type Wipe = (simulation: QuorumSimulation, node: SimNode) => SimNode;

const replaceDisk: Wipe = (simulation, { nodeId }) => simulation.newDisk(nodeId);

/** Keeps `meta.properties`, so that the voter set still names the node's directory. */
const removeMetadataLog: Wipe = (simulation, { nodeId, directoryId }) =>
  simulation.newDisk(nodeId, directoryId);

function wipeDuringTrouble(simulation: QuorumSimulation, wipe: Wipe = replaceDisk): void {
  const wipeOne = (): void => {
    const voters = simulation.current.filter(({ options }) => options.canBecomeVoter);
    const keepsMajority = voters.filter(hasJoined).length - 1 > voters.length / 2;
    if (keepsMajority) wipe(simulation, pick(simulation, voters.filter(hasJoined)));
  };
  establish(simulation);
  const troubles = [
    crashOne,
    crashLeader,
    crashAll,
    partitionLeader,
    partitionMinority,
    partitionOneWay,
  ];
  injectRandomFaults(simulation, 25, [
    ...troubles,
    wipeOne,
    wipeOne,
    wipeOne,
    heal,
    heal,
    heal,
    trimOne,
  ]);
  heal(simulation);
  eventually(simulation, 'VotesAgain', () =>
    simulation.current.every(
      (it) => hasJoined(it) && it.raft !== null && isVoter(it.raft) === it.options.canBecomeVoter,
    ),
  );
}

/** Gives the history a random length, number of epochs and set of snapshots. */
function age(simulation: QuorumSimulation): void {
  awaitStableLeader(simulation);
  injectRandomFaults(simulation, simulation.prng.below(12), [resignOne, trimOne, trimOne]);
  awaitStableLeader(simulation);
  simulation.runFor(200);
}

function wipeBesideLaggard(simulation: QuorumSimulation, wipe: Wipe): void {
  const [leader, wiped, laggard] = establish(simulation);
  laggard.crash();
  applyLoad(simulation, 10);
  leader.crash();
  wipe(simulation, wiped);
  laggard.start();
  simulation.runFor(3000);
}

function wipeBesideDeposedLeader(simulation: QuorumSimulation, wipe: Wipe): void {
  const [deposed, a, b] = establish(simulation);
  const isolate = ({ raft, nodeId }: SimNode): void => {
    // As in a paused process, the check-quorum timer has not fired.
    if (raft!.role.kind === 'leader') raft!.role.checkQuorumDeadlineMs += SETTLE_MS;
    simulation.partition([nodeId]);
  };
  isolate(deposed);
  eventually(simulation, 'Liveness', () => simulation.leader !== deposed);
  const leader = awaitStableLeader(simulation);
  simulation.healNetwork();
  isolate(leader);
  const wiped = wipe(simulation, leader === a ? b : a);
  applyLoad(simulation, 30, 150);
  // The log of the deposed leader must not count as having caught up with its successor.
  simulation.healNetwork();
  simulation.partition([deposed.nodeId]);
  eventually(simulation, 'Liveness', () => wiped.raft!.quorumEpoch >= leader.raft!.quorumEpoch);
  leader.crash();
  simulation.healNetwork();
  simulation.runFor(3000);
}

/** Copies the disk of a stopped node. Returns a function that rolls the disk back to the copy. */
function backUp(node: SimNode): () => void {
  const { election, committedMark, log } = node;
  const copy = structuredClone({ ...log });
  return () => {
    Object.assign(node, { election, committedMark });
    Object.assign(log, copy);
  };
}

/**
 * Voter 3 and the broker commit records with voter 1, whose disk is then rolled back. Voters 1 and 2 continue from the
 * older state, in fewer, as many or more epochs, and with a shorter or a longer log.
 */
function forkByRollback(simulation: QuorumSimulation): void {
  establish(simulation);
  age(simulation);
  const [rolledBack, laggard, ...witnesses] = simulation.current as [
    SimNode,
    SimNode,
    ...SimNode[],
  ];
  const live = (nodes: readonly SimNode[], troubles: readonly (typeof trimOne)[]): void => {
    for (const node of nodes) node.start();
    awaitStableLeader(simulation);
    injectRandomFaults(simulation, simulation.prng.below(6), troubles);
    const { endOffset } = awaitStableLeader(simulation).log;
    eventually(simulation, 'Liveness', () =>
      nodes.every((it) => Math.min(it.knownHighWatermark, it.log.flushedEndOffset) >= endOffset),
    );
  };
  for (const node of simulation.current) node.crash();
  const rollBack = backUp(rolledBack);
  const checker = structuredClone({ ...simulation.checker });
  live([rolledBack, ...witnesses], [resignOne, heal]);
  for (const node of simulation.current) node.crash();
  simulation.runFor(100);
  rollBack();
  Object.assign(simulation.checker, checker);
  live([rolledBack, laggard], [resignOne, heal, snapshotOne]);
  for (const witness of witnesses) expectHalt(simulation, witness);
  for (const { nodeId } of witnesses) simulation.newDisk(nodeId);
}

/** Starts a node of an abandoned history, which must halt with its log unchanged. No other node may halt. */
function expectHalt(simulation: QuorumSimulation, survivor: SimNode): void {
  const stored = (): string => JSON.stringify([survivor.log.batches, survivor.log.snapshots]);
  const before = stored();
  survivor.mayHalt = true;
  survivor.start();
  applyLoad(simulation, 5);
  eventually(simulation, 'SurvivorHalts', () => !survivor.isUp);
  check(simulation, stored() === before, 'SurvivorKeepsItsLog');
}

export const DISK_SCENARIOS: readonly QuorumScenario[] = [
  {
    name: 'wipedVoterDoesNotElectLaggard',
    setting: { isStatic: true },
    play: (simulation) => wipeBesideLaggard(simulation, replaceDisk),
  },
  {
    name: 'wipedVoterDoesNotServeDeposedLeader',
    setting: { isStatic: true },
    play: (simulation) => wipeBesideDeposedLeader(simulation, replaceDisk),
  },
  {
    name: 'dynamicVoterWithoutLogDoesNotElectLaggard',
    setting: {},
    play: (simulation) => wipeBesideLaggard(simulation, removeMetadataLog),
  },
  {
    name: 'dynamicVoterWithoutLogDoesNotServeDeposedLeader',
    setting: {},
    play: (simulation) => wipeBesideDeposedLeader(simulation, removeMetadataLog),
  },
  {
    name: 'dynamicVotersLoseTheirLogsInTrouble',
    setting: { deathRate: 0.001, ...ROUGH },
    play: (simulation) => wipeDuringTrouble(simulation, removeMetadataLog),
  },
  {
    name: 'staticVotersAreWipedInTrouble',
    setting: { isStatic: true, brokerCount: 1, deathRate: 0.001, ...ROUGH },
    play: wipeDuringTrouble,
  },
  {
    name: 'fiveStaticVotersAreWipedInTrouble',
    setting: { isStatic: true, voterCount: 5, ...ROUGH },
    play: wipeDuringTrouble,
  },
  {
    name: 'dynamicVotersAreWipedInTrouble',
    setting: { deathRate: 0.001, ...ROUGH },
    play: wipeDuringTrouble,
  },
  {
    name: 'replacementSurvivesCrashBetweenItsSteps',
    setting: {},
    play: (simulation) => {
      const replaced = simulation.newDisk(establish(simulation)[1].nodeId);
      eventually(simulation, 'FormerVoterIsRemoved', () => voterIdsOf(simulation).length === 2);
      simulation.crashAndRestart(replaced);
      eventually(simulation, 'VotesAgain', () => isCommittedVoter(simulation, replaced));
    },
  },
  {
    name: 'replacementEndsOnVoterThatIsElectedAtOnce',
    setting: {},
    play: (simulation) => {
      const [leader, former, third] = establish(simulation);
      const replaced = simulation.newDisk(former.nodeId);
      eventually(simulation, 'VotesAgain', () => isVoter(replaced.raft!));
      third.crash();
      leader.resign();
      eventually(simulation, 'ReplacementEnds', () => hasJoined(replaced));
    },
  },
  {
    name: 'diskFormattedAsStandaloneJoinsExistingQuorum',
    setting: {},
    play: (simulation) => {
      const replaced = simulation.newDisk(pick(simulation, establish(simulation)).nodeId);
      const voters = [localVoter(replaced.raft!)];
      replaced.crash();
      const snapshotId = { endOffset: 0, epoch: 0 };
      replaced.log.addSnapshot({ snapshotId, kraftVersion: 1, voters, hash: 0, sizeBytes: 100 });
      replaced.start();
      eventually(simulation, 'VotesAgain', () => isCommittedVoter(simulation, replaced));
    },
  },
  {
    name: 'lateVoterCountsBesideReplacedDisk',
    setting: {},
    play: (simulation) => {
      const [first, second, late] = simulation.current;
      late!.crash();
      eventually(simulation, 'AllJoin', () => hasJoined(first!) && hasJoined(second!));
      first!.crash();
      simulation.newDisk(second!.nodeId);
    },
  },
  {
    name: 'removedOrNeverAddedNodeStaysObserver',
    setting: { observerCount: 1 },
    play: (simulation) => {
      const replaced = simulation.newDisk(establish(simulation)[1].nodeId);
      eventually(simulation, 'VotesAgain', () => isCommittedVoter(simulation, replaced));
      removeUntilGone(simulation, replaced);
      simulation.runFor(3000);
      simulation.newDisk(replaced.nodeId);
      simulation.runFor(3000);
      check(simulation, voterIdsOf(simulation).length === 2, 'NoUninvitedVoter');
    },
  },
  {
    name: 'secondProcessDoesNotEvictLiveVoter',
    setting: {},
    play: (simulation) => {
      const [, original] = establish(simulation);
      simulation.newDisk(original.nodeId);
      original.start();
      simulation.runFor(4000);
      original.crash();
      simulation.runFor(3000);
      check(simulation, isCommittedVoter(simulation, original), 'LiveVoterStays');
    },
  },
  {
    name: 'wipedMajorityFollowsReachableSurvivor',
    setting: { isStatic: true },
    play: (simulation) => {
      const nodes = establish(simulation);
      simulation.runFor(1000);
      const survivor = pick(simulation, nodes);
      // The survivor is silent at first, as while it loads its logs.
      survivor.crash();
      simulation.partition([survivor.nodeId]);
      for (const { nodeId } of otherNodes(simulation, survivor)) simulation.newDisk(nodeId);
      simulation.runFor(150);
      simulation.healNetwork();
      survivor.start();
      simulation.runFor(3000);
    },
  },
  {
    name: 'survivorsHaltInAnotherHistory',
    setting: { isStatic: true, brokerCount: 1 },
    play: (simulation) => {
      establish(simulation);
      age(simulation);
      const survivors = [pick(simulation, simulation.current.slice(0, 3)), simulation.current[3]!];
      const wiped = simulation.current.filter((node) => !survivors.includes(node));
      for (const node of simulation.current) node.crash();
      simulation.runFor(100);
      simulation.checker = new QuorumChecker();
      for (const { nodeId } of wiped) simulation.newDisk(nodeId);
      age(simulation);
      for (const survivor of survivors) {
        expectHalt(simulation, survivor);
        simulation.newDisk(survivor.nodeId);
      }
    },
  },
  {
    name: 'witnessesHaltAfterStaticVoterIsRolledBack',
    setting: { isStatic: true, brokerCount: 1 },
    play: forkByRollback,
  },
  {
    name: 'witnessesHaltAfterDynamicVoterIsRolledBack',
    setting: { brokerCount: 1 },
    play: forkByRollback,
  },
  {
    name: 'wholeClusterIsRestored',
    setting: { brokerCount: 1, ...ROUGH },
    play: (simulation) => {
      const troubles = [crashLeader, partitionLeader, heal, heal, trimOne];
      establish(simulation);
      injectRandomFaults(simulation, 6, troubles);
      for (const node of simulation.current) node.crash();
      const rollBacks = simulation.current.map(backUp);
      const checker = structuredClone({ ...simulation.checker });
      simulation.startAll();
      injectRandomFaults(simulation, 6, troubles);
      // Let the pending restarts happen, and the messages of the abandoned history arrive.
      simulation.runFor(2000);
      for (const node of simulation.current) node.crash();
      simulation.runFor(100);
      for (const rollBack of rollBacks) rollBack();
      Object.assign(simulation.checker, checker);
    },
  },
  {
    name: 'uncommittedBootstrapIsNoHistory',
    setting: { isStatic: true, flushMaxMs: 1 },
    play: (simulation) => {
      eventually(simulation, 'Liveness', () => simulation.leader !== undefined);
      const first = simulation.leader!;
      simulation.partition([first.nodeId]);
      applyLoad(simulation, 5);
      if (simulation.prng.chance(0.5)) simulation.crashAndRestart(first);
      eventually(simulation, 'Liveness', () => (simulation.leader ?? first) !== first);
      if (simulation.prng.chance(0.7)) age(simulation);
    },
  },
  {
    name: 'bootstrapInTrouble',
    setting: { isStatic: true, brokerCount: 1, deathRate: 0.03, ...ROUGH },
    play: (simulation) =>
      injectRandomFaults(simulation, 15, [
        crashLeader,
        partitionLeader,
        partitionOneWay,
        heal,
        heal,
      ]),
  },
];
