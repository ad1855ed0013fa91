/** Turns a seed into a sequence. The seed also selects the profile, which gives each operation a weight. */
import { createsGroups, deletionRemovesGroups } from '../interference.ts';
import { OLDER_KAFKA, type Setup } from '../setups.ts';
import type { Step } from '../step.ts';
import { CLASSIC_OPERATIONS, joinAsNewMember, sync } from './classic-groups.ts';
import { CONFIG_OPERATIONS } from './configs.ts';
import { CONSUMER_OPERATIONS, joinConsumerGroup } from './consumer-groups.ts';
import { OFFSET_OPERATIONS } from './offsets.ts';
import { RECORD_OPERATIONS } from './records.ts';
import { type Operation, Script } from './script.ts';
import { createAcls, SECURITY_OPERATIONS } from './security.ts';
import { configureShareGroup, joinShareGroup, SHARE_OPERATIONS } from './share-groups.ts';
import { joinStreamsGroup, STREAMS_OPERATIONS } from './streams-groups.ts';
import { createFirstTopics, TOPIC_OPERATIONS } from './topics.ts';
import {
  initFirstProducer,
  initIdempotentProducer,
  TRANSACTION_OPERATIONS,
} from './transactions.ts';

const SEQUENCE_LENGTH = 50;

const OPERATIONS: Record<string, Operation> = {
  ...TOPIC_OPERATIONS,
  ...CONFIG_OPERATIONS,
  ...RECORD_OPERATIONS,
  ...TRANSACTION_OPERATIONS,
  ...OFFSET_OPERATIONS,
  ...CLASSIC_OPERATIONS,
  ...CONSUMER_OPERATIONS,
  ...SHARE_OPERATIONS,
  ...STREAMS_OPERATIONS,
  ...SECURITY_OPERATIONS,
};

type Profile = {
  /** The operations, each with an optional weight: `Fetch*3`. */
  readonly mix: string;
  /** Adds the steps that follow the creation of the topics. */
  readonly open?: Operation;
  /** Default: the profile runs in every set-up that is not exclusive. */
  readonly runsIn?: (setup: Setup) => boolean;
};

const OFFSETS =
  'OffsetCommit*4 OffsetFetch*4 OffsetDelete DescribeGroups*2 ListGroups DeleteGroups RecreateTopic*0.5';
const CLASSIC =
  'NewClassicMember*2 JoinGroup*2 SyncGroup*3 Rebalance ScaleOut Heartbeat*3 LeaveGroup*2';
const CONSUMER =
  'JoinConsumerGroup*2 ConsumerGroupHeartbeat*8 ConsumerGroupDescribe*3 CreatePartitions*0.5';
const CONFIGS =
  'AlterConfigs*2 IncrementalAlterConfigs*6 DescribeConfigs*4 ListConfigResources*0.5 CreateTopics';
const RECORDS = `Produce*6 IdempotentProduce*5 InitIdempotentProducer*0.5 Fetch*6 ListOffsets*5 OffsetForLeaderEpoch
  DeleteRecords*1.5 DescribeProducers ChangeTopicBehaviour RecreateTopic*0.3 DescribeLogDirs*0.3`;

const isShared = (setup: Setup): boolean => !setup.isExclusive;
const hasNewGroups = (setup: Setup): boolean => isShared(setup) && setup.release !== OLDER_KAFKA;

function allOperationsExcept(pattern: RegExp): string {
  return Object.keys(OPERATIONS)
    .filter((name) => !pattern.test(name))
    .join(' ');
}

function openClassicGroup(s: Script): void {
  joinAsNewMember(s, 'M0');
  sync(s, 'M0');
}

function openEitherGroup(s: Script): void {
  if (s.chance(0.6)) openClassicGroup(s);
  else joinConsumerGroup(s, 'C0');
}

function openEverything(s: Script): void {
  initIdempotentProducer(s);
  initFirstProducer(s);
  openEitherGroup(s);
}

const PROFILES: Record<string, Profile> = {
  topics: {
    mix: `CreateTopics*4 CreatePartitions*2 DeleteTopics*2 Metadata*4 DescribeTopicPartitions*2 DescribeCluster*0.3
      ApiVersions*0.3 ElectLeaders AlterPartitionReassignments ListPartitionReassignments*0.5 DescribeLogDirs
      AlterReplicaLogDirs*0.5 UpdateFeatures*0.5 FindCoordinator`,
  },
  configs: { mix: CONFIGS },
  records: { mix: RECORDS, open: initIdempotentProducer },
  transactions: {
    mix: `InitTransactionalProducer*2 TransactionalProduce*6 AddPartitionsToTxn TxnOffsetCommit*3 EndTxn*4
      DescribeTransactions*2 ListTransactions DescribeProducers*2 Fetch*3 ListOffsets*2 OffsetFetch*2 OffsetCommit*0.5
      OffsetDelete*0.3 DeleteGroups*0.3 Produce DeleteRecords*0.5 RecreateTopic*0.2 AbortAsAdmin*0.2
      NewClassicMember*0.2 JoinConsumerGroup*0.2`,
    open: initFirstProducer,
  },
  classic: { mix: `${CLASSIC} ${OFFSETS}`, open: (s) => s.chance(0.7) && openClassicGroup(s) },
  consumer: {
    mix: `${CONSUMER} ${OFFSETS} LeaveGroup*0.5`,
    open: (s) => joinConsumerGroup(s, 'C0'),
    runsIn: hasNewGroups,
  },
  patterns: {
    mix: `${CONSUMER} CreateTopics*0.5 RecreateTopic*0.3 OffsetCommit*2 OffsetDelete*2 OffsetFetch ListGroups*0.5`,
    open: (s) => joinConsumerGroup(s, 'C0'),
    runsIn: hasNewGroups,
  },
  'mixed-groups': {
    mix: `${CLASSIC} ${CONSUMER} ${OFFSETS} JoinShareGroup*0.3 JoinStreamsGroup*0.3 ShareGroupDescribe*0.3
      StreamsGroupDescribe*0.3`,
    open: openEitherGroup,
    runsIn: hasNewGroups,
  },
  share: {
    mix: `JoinShareGroup ShareGroupHeartbeat*3 ProduceToShare*4 ShareFetch*8 ShareAcknowledge*3 ShareGroupDescribe
      DescribeShareGroupOffsets*3 AlterShareGroupOffsets DeleteShareGroupOffsets*0.6 DeleteGroups*0.5 ListGroups*0.5
      DescribeGroups*0.3 OffsetDelete*0.2 DeleteRecords*0.5 RecreateTopic*0.2 CreatePartitions*0.2`,
    open: (s) => {
      if (s.chance(0.7)) configureShareGroup(s);
      joinShareGroup(s, 'S0');
    },
    runsIn: hasNewGroups,
  },
  streams: {
    mix: `JoinStreamsGroup*2 StreamsGroupHeartbeat*9 StreamsGroupDescribe*4 CreatePartitions*0.5 OffsetCommit*2
      OffsetFetch*2 OffsetDelete ListGroups DeleteGroups DescribeGroups*0.5 RecreateTopic*0.3 Metadata`,
    open: (s) => joinStreamsGroup(s, 'X0'),
    runsIn: hasNewGroups,
  },
  security: {
    mix: `CreateAcls*2 DescribeAcls*2 DeleteAcls AlterClientQuotas*3 DescribeClientQuotas*3 AlterUserScramCredentials*2
      DescribeUserScramCredentials*2`,
  },
  everything: { mix: allOperationsExcept(/Acls/), open: openEverything, runsIn: () => true },
  acls: {
    mix: `${allOperationsExcept(/Quota|Scram|Features/)} CreateAcls*5`,
    open: (s) => {
      openEverything(s);
      createAcls(s);
      createAcls(s);
    },
    runsIn: (setup) => setup.hasAuthorizer,
  },
  replicas: {
    mix: `${RECORDS} AlterPartitionReassignments*4 ElectLeaders*3 Metadata*2 DescribeTopicPartitions`,
    open: initIdempotentProducer,
    runsIn: (setup) => setup.nodeCount > 1,
  },
  'broker-configs': { mix: CONFIGS, runsIn: (setup) => setup.isExclusive },
};

function profilesIn(setup: Setup): string[] {
  return Object.keys(PROFILES).filter((name) => (PROFILES[name]!.runsIn ?? isShared)(setup));
}

export function hasProfile(setup: Setup, pattern: RegExp): boolean {
  return profilesIn(setup).some((name) => pattern.test(name));
}

export function profileOf(seed: number, setup: Setup): string {
  const names = profilesIn(setup);
  return names[seed % names.length]!;
}

export function generate(seed: number, setup: Setup): Step[] {
  const s = new Script(seed, setup, profileOf(seed, setup));
  const { mix, open } = PROFILES[s.profile]!;
  const bag = bagOf(mix);
  createFirstTopics(s);
  open?.(s);
  while (s.steps.length < SEQUENCE_LENGTH) bag[s.below(bag.length)]!(s);
  // Such a sequence runs alone, and an accepted difference may end it.
  if (deletionRemovesGroups(setup) && createsGroups(s.steps) && !s.chance(0.1))
    return s.steps.filter(({ api }) => api !== 'DeleteTopics');
  // The restart comes after enough steps to leave a state behind, and before enough to show it.
  return setup.hasRestarts ? withRestart(s.steps, 10 + s.below(25)) : s.steps;
}

/** A restart of Kafka revives the configs of deleted topics, so a sequence that has set configs deletes no topic before it. */
function withRestart(steps: readonly Step[], position: number): Step[] {
  const before = steps.slice(0, position);
  const setsConfigs = /onfigs":\[\{/.test(JSON.stringify(before));
  const kept = before.filter(({ api }) => !setsConfigs || api !== 'DeleteTopics');
  return [...kept, { api: 'Restart' }, ...steps.slice(position)];
}

/** Returns each operation ten times for each unit of its weight. */
function bagOf(mix: string): Operation[] {
  return mix.split(/\s+/).flatMap((word) => {
    const [name = '', weight = '1'] = word.split('*');
    const operation = OPERATIONS[name];
    if (operation === undefined) throw new Error(`no operation ${name}`);
    return Array.from({ length: Math.round(10 * Number(weight)) }, () => operation);
  });
}
