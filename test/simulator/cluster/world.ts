/**
 * The world of one seed: its nodes, configs, topics, work and faults. Each seed switches about half of the work and the
 * faults off (swarm testing), so that the rest get enough room to combine.
 */
import type { Prng } from '../../../src/base/prng.ts';
import { Choices } from '../choices.ts';
import { SECURE_NODES } from '../secure-nodes.ts';
import { TIERED_BROKER, TIERED_TOPIC } from '../sim-object-store.ts';
import { DELIVERY_COUNT_LIMIT } from './judge/deliveries.ts';
import type { JudgedTopic } from './judge/judge.ts';

const WORK = [
  'retention',
  'compaction',
  'deleteRecords',
  'recreation',
  'uncleanElections',
  'transactions',
  'classicGroup',
  'consumerGroup',
  'shareGroup',
  'reassignment',
  'voterChanges',
  'acls',
  'lulls',
] as const;

const FAULTS = [
  'kill',
  'shutdown',
  'powerLoss',
  'outage',
  'wipe',
  'lostTopicIds',
  'lostMarker',
  'backup',
  'diskError',
  'pause',
  'clockJump',
  'partition',
  'oneWayPartition',
  'damage',
  'removedSegments',
  'longAbsence',
] as const;

/** The judge excuses nothing for these faults, so another replica must have the records. */
const NEED_PEERS: readonly Fault[] = ['damage', 'removedSegments', 'longAbsence'];

export type Work = (typeof WORK)[number];
export type Fault = (typeof FAULTS)[number];
type Properties = Readonly<Record<string, string>>;

export type Topic = JudgedTopic & {
  readonly partitionCount: number;
  readonly configs: Properties;
  /** Whether a producer writes records with the timestamp -1, as clients of message format 0 do. */
  readonly lacksTimestamps?: boolean;
};

export type World = {
  readonly nodeIds: readonly number[];
  readonly brokerIds: readonly number[];
  readonly controllerIds: readonly number[];
  readonly isDynamicQuorum: boolean;
  readonly logDirs: readonly string[];
  readonly metadataLogDir: string;
  readonly replicationFactor: number;
  readonly minIsr: number;
  readonly hasTier: boolean;
  readonly hasTinySegments: boolean;
  readonly work: ReadonlySet<Work>;
  /** Empty in the calm mode. */
  readonly faults: readonly Fault[];
  /** How long an idempotent producer retries a batch. */
  readonly deliveryTimeoutMs: number;
  readonly topics: readonly Topic[];
  readonly properties: Properties;
};

/** Only a clock that jumps ahead expires records of this age. */
export const LONG_RETENTION_MS = 3_600_000;

export const DELETE_RETENTION_MS = 3000;

/** The roles of each node: `b` is a broker, `c` a controller. */
const TOPOLOGIES = [
  // Small clusters are the most frequent, because a seed's cost grows with the square of its brokers.
  'bc',
  'bc',
  'bc',
  'bc',
  'bc',
  'bc bc',
  'bc bc',
  'bc bc',
  'c b b',
  'bc bc bc',
  'bc bc bc',
  'bc bc bc',
  'c b b b',
  'bc bc bc b',
  'c c c b b',
  'c c bc b b',
  'bc bc bc bc bc',
].map((text) => text.split(' '));

/** Background tasks run many times within the few simulated seconds of a seed. */
const FREQUENT_TASKS: Properties = {
  'log.initial.task.delay.ms': '0',
  'log.retention.check.interval.ms': '300',
  'log.cleaner.min.cleanable.ratio': '0.01',
  'log.cleaner.dedupe.buffer.size': '2000000',
  'log.cleaner.io.buffer.size': '8192',
  'leader.imbalance.check.interval.seconds': '5',
  'metadata.max.idle.interval.ms': '2000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
  'share.coordinator.state.topic.prune.interval.ms': '3000',
  'share.coordinator.snapshot.update.records.per.snapshot': '10',
};

const SHORT_TIMEOUTS: Properties = {
  'broker.session.timeout.ms': '2500',
  'broker.heartbeat.interval.ms': '700',
  'replica.lag.time.max.ms': '3000',
  'replica.fetch.backoff.ms': '300',
  'replica.socket.timeout.ms': '4000',
  'controller.socket.timeout.ms': '4000',
  'request.timeout.ms': '4000',
  'log.dir.failure.timeout.ms': '5000',
};

const GROUP_TIMEOUTS: Properties = {
  'group.min.session.timeout.ms': '1000',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.record.lock.duration.ms': '2000',
  'group.share.delivery.count.limit': String(DELIVERY_COUNT_LIMIT),
  ...Object.fromEntries(
    ['consumer', 'consumer.min', 'share', 'share.min'].flatMap((kind) => [
      [`group.${kind}.session.timeout.ms`, '3000'],
      [`group.${kind}.heartbeat.interval.ms`, '1000'],
    ]),
  ),
};

const AUTHORIZER: Properties = {
  ...SECURE_NODES,
  'connections.max.reauth.ms': '0',
  'super.users': 'User:node',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
};

export function drawWorld(prng: Prng): World {
  const outline = drawOutline(prng);
  return {
    ...outline,
    topics: drawTopics(prng, outline),
    properties: drawProperties(prng, outline),
  };
}

export function drawOutline(prng: Prng): Outline {
  const choices = new Choices(prng);
  const roles = choices.pick(TOPOLOGIES);
  const nodeIds = roles.map((_, i) => i + 1);
  const brokerIds = nodeIds.filter((id) => roles[id - 1]!.includes('b'));
  const controllerIds = nodeIds.filter((id) => roles[id - 1]!.includes('c'));
  const work = new Set(choices.some(WORK));
  if (controllerIds.length === 1) work.delete('voterChanges');
  const replicationFactor = Math.min(brokerIds.length, choices.pick([1, 2, 2, 3, 3, 3]));
  const faults = choices
    .some(FAULTS)
    .filter((it) => !NEED_PEERS.includes(it) || replicationFactor > 1);
  const logDirs = ['/data', '/data2', '/data3'].slice(0, choices.pick([1, 1, 2, 3]));
  return {
    nodeIds,
    brokerIds,
    controllerIds,
    isDynamicQuorum: work.has('voterChanges') || prng.chance(0.3),
    logDirs,
    metadataLogDir: prng.chance(0.2) ? '/metadata' : logDirs[0]!,
    replicationFactor,
    minIsr: Math.min(replicationFactor, choices.pick([1, 2, 2])),
    hasTier: prng.chance(0.25),
    hasTinySegments: prng.chance(0.85),
    work,
    faults: faults.length > 0 ? faults : ['outage' as const],
    deliveryTimeoutMs: Infinity,
  };
}

export type Outline = Omit<World, 'topics' | 'properties'>;

export function drawTopic(
  prng: Prng,
  { hasTier, hasTinySegments }: Outline,
  rules: JudgedTopic,
  partitionCount = 1,
): Topic {
  const { isCompacted = false, retentionMs = -1, retentionBytes = -1 } = rules;
  const configs = {
    'cleanup.policy': isCompacted ? 'compact' : 'delete',
    'retention.ms': String(retentionMs),
    'retention.bytes': String(retentionBytes),
    'unclean.leader.election.enable': String(rules.allowsUncleanElection === true),
    ...(rules.removesTombstones === true
      ? { 'delete.retention.ms': String(DELETE_RETENTION_MS) }
      : {}),
    ...(hasTinySegments
      ? { 'internal.segment.bytes': String(200 + prng.below(prng.chance(0.5) ? 200 : 1000)) }
      : {}),
    ...(hasTier && !isCompacted && prng.chance(0.7) ? TIERED_TOPIC : {}),
  };
  return { ...rules, partitionCount, configs };
}

export function drawTopics(prng: Prng, world: Outline): Topic[] {
  const [byTime, bySize] = [{ retentionMs: 4000 }, { retentionBytes: 2000 }];
  const expiry = new Choices(prng).pick([byTime, bySize, { ...byTime, ...bySize }]);
  const byWork: Partial<Record<Work, JudgedTopic>> = {
    retention: { name: 'expiring', ...expiry },
    compaction: { name: 'compacted', isCompacted: true, removesTombstones: prng.chance(0.5) },
    deleteRecords: { name: 'trimmed' },
    recreation: { name: 'recreated' },
    uncleanElections: { name: 'unclean', allowsUncleanElection: true },
    shareGroup: { name: 'queue', hasShareGroup: true },
  };
  return [
    drawTopic(prng, world, { name: 'plain', retentionMs: LONG_RETENTION_MS }, 1 + prng.below(2)),
    ...[...world.work].flatMap((it) => byWork[it] ?? []).map((it) => drawTopic(prng, world, it)),
  ];
}

export function drawProperties(prng: Prng, world: Outline): Properties {
  const sometimes = (probability: number, properties: Properties): Properties =>
    prng.chance(probability) ? properties : {};
  const [replicas, minIsr] = [String(world.replicationFactor), String(world.minIsr)];
  const internal = (prefix: string): Properties => ({
    [`${prefix}.num.partitions`]: String(1 + prng.below(2)),
    [`${prefix}.replication.factor`]: replicas,
    ...(prefix === 'offsets.topic' ? {} : { [`${prefix}.min.isr`]: minIsr }),
  });
  return {
    'log.dirs': world.logDirs.join(','),
    'metadata.log.dir': world.metadataLogDir,
    'auto.create.topics.enable': 'false',
    'default.replication.factor': replicas,
    'min.insync.replicas': minIsr,
    ...internal('offsets.topic'),
    ...internal('transaction.state.log'),
    ...internal('share.coordinator.state.topic'),
    ...FREQUENT_TASKS,
    'log.cleaner.backoff.ms': String(new Choices(prng).pick([150, 1000, 2000])),
    ...GROUP_TIMEOUTS,
    ...(world.hasTier
      ? { ...TIERED_BROKER, ...internal('rlmm.config.remote.log.metadata.topic') }
      : {}),
    ...(world.work.has('acls') ? AUTHORIZER : {}),
    ...(world.faults.includes('damage') || world.faults.includes('removedSegments')
      ? { 'odradek.scrub.interval.ms': '3000', ...sometimes(0.5, { 'odradek.read.trust.ms': '0' }) }
      : {}),
    ...sometimes(0.95, SHORT_TIMEOUTS),
    ...sometimes(0.15, SECURE_NODES),
    ...sometimes(0.2, { 'odradek.flush.before.ack': 'true' }),
    ...sometimes(0.5, { 'log.segment.delete.delay.ms': '500' }),
    ...sometimes(0.5, { 'log.flush.offset.checkpoint.interval.ms': '1500' }),
    ...sometimes(0.5, { 'metadata.log.max.record.bytes.between.snapshots': '1500' }),
    ...sometimes(0.3, { 'metadata.log.segment.ms': '2000', 'metadata.max.retention.ms': '1' }),
  };
}

export function describeWorld(world: World): string {
  const { brokerIds, controllerIds, isDynamicQuorum, logDirs, replicationFactor, minIsr } = world;
  return (
    `brokers ${brokerIds}; ${isDynamicQuorum ? 'dynamic' : 'static'} quorum ${controllerIds}; ${logDirs}; ` +
    `${replicationFactor} replicas, min.insync.replicas=${minIsr}${world.hasTier ? '; tier' : ''}\n` +
    `work: ${[...world.work].join(', ')}\nfaults: ${world.faults.join(', ') || 'none'}`
  );
}
