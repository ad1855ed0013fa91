/** The pairs of brokers that the suite compares. Both brokers of a pair get the same properties. */
import { CURRENT_KAFKA } from '../../support/kafka-releases.js';

/** The last release before Kafka 4, which most Compose files and Testcontainers suites still name. */
export const OLDER_KAFKA = '3.9.2';

export type Setup = {
  readonly name: string;
  /** The release of Apache Kafka. Odradek imitates an older one with `--kafka-version`. */
  readonly release: string;
  readonly nodeCount: number;
  readonly hasAuthorizer: boolean;
  /** Each sequence restarts both brokers. */
  readonly hasRestarts: boolean;
  /** One sequence runs at a time, so it may change what all would share: broker configs, and the group without a name. */
  readonly isExclusive: boolean;
  /** The number of fixed seeds in the suite's full form. */
  readonly fixedSeeds: number;
  /** The set-up's share of `--minutes`. */
  readonly timeShare: number;
};

export const PLAIN: Setup = {
  name: 'plain',
  release: CURRENT_KAFKA,
  nodeCount: 1,
  hasAuthorizer: false,
  hasRestarts: false,
  isExclusive: false,
  fixedSeeds: 1000,
  timeShare: 4,
};

const OLDER: Setup = { ...PLAIN, name: '3.9', release: OLDER_KAFKA, fixedSeeds: 300, timeShare: 1 };

export const SETUPS: readonly Setup[] = [
  PLAIN,
  { ...PLAIN, name: 'authorizer', hasAuthorizer: true, fixedSeeds: 500, timeShare: 2 },
  { ...PLAIN, name: 'exclusive', isExclusive: true, fixedSeeds: 50, timeShare: 1 },
  { ...PLAIN, name: 'restarts', hasRestarts: true, fixedSeeds: 120, timeShare: 1 },
  { ...PLAIN, name: 'cluster', nodeCount: 3, fixedSeeds: 150, timeShare: 1 },
  OLDER,
  { ...OLDER, name: '3.9-authorizer', hasAuthorizer: true, fixedSeeds: 150 },
];

export function setupNamed(name: string): Setup {
  const setup = SETUPS.find((it) => it.name === name);
  if (setup !== undefined) return setup;
  throw new Error(
    `unknown set-up "${name}": expected one of ${SETUPS.map((it) => it.name).join(', ')}`,
  );
}

const ONE_DAY_MS = 86_400_000;
/** Longer than any sequence, also on a busy machine. */
export const LONG_TIMEOUT_MS = 600_000;

/** No response may depend on a timer, or on work in the background. */
const WITHOUT_TIMERS = {
  'group.initial.rebalance.delay.ms': 0,
  'offsets.retention.check.interval.ms': ONE_DAY_MS,
  'log.retention.check.interval.ms': ONE_DAY_MS,
  'log.initial.task.delay.ms': ONE_DAY_MS,
  'log.cleaner.backoff.ms': ONE_DAY_MS,
  'log.cleaner.dedupe.buffer.size': 2 * 1024 * 1024,
  'auto.leader.rebalance.enable': false,
  'broker.session.timeout.ms': 60_000,
  'controller.quorum.append.linger.ms': 0,
  'group.coordinator.append.linger.ms': 0,
  'share.coordinator.append.linger.ms': 0,
};

/** The same for the kinds of group that Kafka 4 has added. */
const NEW_GROUPS = {
  'group.streams.initial.rebalance.delay.ms': 0,
  ...forGroupTypes('assignment.interval.ms', 0),
  ...forGroupTypes('assignor.offload.enable', false),
  ...forGroupTypes('session.timeout.ms', LONG_TIMEOUT_MS),
  ...forGroupTypes('max.session.timeout.ms', LONG_TIMEOUT_MS),
  'group.share.record.lock.duration.ms': LONG_TIMEOUT_MS,
  'group.share.max.record.lock.duration.ms': LONG_TIMEOUT_MS,
};

/** Followers catch up quickly, and a busy machine causes no election. */
const CLUSTER = {
  'replica.fetch.wait.max.ms': 100,
  'replica.fetch.backoff.ms': 50,
  'replica.lag.time.max.ms': LONG_TIMEOUT_MS,
  'controller.quorum.fetch.timeout.ms': 20_000,
};

/** An ACL restricts only the resources that it names, so each sequence can have its own. */
const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': true,
};

export function configsOf({ release, nodeCount, hasAuthorizer }: Setup): object {
  return {
    ...WITHOUT_TIMERS,
    ...(release === CURRENT_KAFKA && NEW_GROUPS),
    ...(nodeCount > 1 && CLUSTER),
    ...(hasAuthorizer && AUTHORIZER),
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 1,
  };
}

function forGroupTypes(suffix: string, value: number | boolean): object {
  const types = ['consumer', 'share', 'streams'];
  return Object.fromEntries(types.map((type) => [`group.${type}.${suffix}`, value]));
}
