/** The settings of MirrorMaker's connectors. The three share one definition, because people give them one config. */
import { javaHashCode } from '../../../base/text/java-hash.ts';
import { matchesAnyPattern } from '../../../base/text/java-regex/java-regex.ts';
import {
  atLeast,
  type ConfigDefinition,
  defineConfig,
  type RawConfig,
  type Setting,
  setting,
  unsupported,
} from '../../data/config.ts';
import { checkRegex } from '../../data/transforms/define-transform.ts';

const PACKAGE = 'org.apache.kafka.connect.mirror';
export const IDENTITY_POLICY: string = `${PACKAGE}.IdentityReplicationPolicy`;

type Job =
  | 'refresh.topics'
  | 'sync.topic.configs'
  | 'sync.topic.acls'
  | 'refresh.groups'
  | 'emit.checkpoints'
  | 'sync.group.offsets'
  | 'emit.heartbeats';
type Patterns =
  | 'topics'
  | 'topics.exclude'
  | 'groups'
  | 'groups.exclude'
  | 'config.properties.exclude';
type ReplicationFactor =
  `${'' | 'offset-syncs.topic.' | 'checkpoints.topic.' | 'heartbeats.topic.'}replication.factor`;

type Settings = { readonly [Name in Job as `${Name}.enabled`]: boolean } & {
  readonly [Name in Job as `${Name}.interval.seconds`]: number;
} & { readonly [Name in Patterns]: readonly string[] } & {
  readonly [Name in ReplicationFactor]: number | null;
} & {
  readonly enabled: boolean;
  readonly 'source.cluster.alias': string;
  readonly 'target.cluster.alias': string;
  readonly 'replication.policy.class': string;
  readonly 'replication.policy.separator': string;
  readonly 'replication.policy.internal.topic.separator.enabled': boolean;
  readonly 'use.defaults.from': 'source' | 'target';
  readonly 'heartbeats.replication.enabled': boolean;
  readonly 'emit.offset-syncs.enabled': boolean;
  readonly 'offset-syncs.topic.location': 'source' | 'target';
  readonly 'offset.lag.max': number;
};
export type MirrorConfig = Settings & { readonly originals: RawConfig };

function job<Name extends Job>(
  name: Name,
  isEnabled: boolean,
  seconds: number,
  what: string,
): Record<`${Name}.enabled`, Setting<boolean>> &
  Record<`${Name}.interval.seconds`, Setting<number>> {
  return {
    [`${name}.enabled`]: setting.boolean({ default: isEnabled, doc: `Whether to ${what}.` }),
    [`${name}.interval.seconds`]: setting.long({ default: seconds, doc: `How often to ${what}.` }),
  } as never;
}

function patterns(defaults: readonly string[], doc: string): Setting<readonly string[]> {
  return setting.list({
    default: defaults,
    doc,
    check: (list) => list.map(checkRegex).find(Boolean),
  });
}

function replicationFactor(topics: string, limit: string = '3'): Setting<number | null> {
  return setting.short({
    default: null,
    doc: `The replicas of ${topics}. Default: one for each broker, up to ${limit}.`,
  });
}

function ownClass(name: string): Setting<string> {
  return unsupported(setting.string({ default: name }), 'It cannot load Java classes.');
}

export const MIRROR_CONFIG: ConfigDefinition<MirrorConfig> = defineConfig(
  {
    enabled: setting.boolean({
      default: true,
      doc: 'Whether to replicate from the source to the target.',
    }),
    'source.cluster.alias': setting.string({
      default: 'source',
      doc: 'The prefix of the replicated topics.',
    }),
    'target.cluster.alias': setting.string({
      default: 'target',
      doc: 'The name of the target cluster.',
    }),
    topics: patterns(['.*'], 'The topics to replicate.'),
    'topics.exclude': patterns(
      ['mm2.*\\.internal', '.*\\.replica', '__.*'],
      'The topics to leave out.',
    ),
    groups: patterns(['.*'], 'The groups whose offsets are translated.'),
    'groups.exclude': patterns(
      ['console-consumer-.*', 'connect-.*', '__.*'],
      'The groups to leave out.',
    ),
    'config.properties.exclude': patterns(
      [
        ...['follower.replication.throttled.replicas', 'leader.replication.throttled.replicas'],
        ...['message.timestamp.difference.max.ms', 'log.message.timestamp.before.max.ms'],
        ...['log.message.timestamp.after.max.ms', 'message.timestamp.type'],
        ...['unclean.leader.election.enable', 'min.insync.replicas'],
      ],
      'The topic configs that are not replicated.',
    ),
    'use.defaults.from': setting.choice(['source', 'target'], {
      default: 'target',
      doc: 'The cluster whose defaults apply to the configs that a source topic does not set.',
    }),
    'replication.policy.class': setting.choice(
      [`${PACKAGE}.DefaultReplicationPolicy`, IDENTITY_POLICY],
      {
        default: `${PACKAGE}.DefaultReplicationPolicy`,
        doc: 'Whether a replicated topic gets the alias as a prefix, or keeps its name.',
      },
    ),
    'replication.policy.separator': setting.string({
      default: '.',
      doc: 'The text between the alias and the topic.',
    }),
    'replication.policy.internal.topic.separator.enabled': setting.boolean({
      default: true,
      doc: 'Whether the names of the internal topics use that separator too.',
    }),
    'replication.factor': replicationFactor('a replicated topic', "2 or the target's default"),
    'offset-syncs.topic.replication.factor': replicationFactor('the offset syncs'),
    'checkpoints.topic.replication.factor': replicationFactor('the checkpoints'),
    'heartbeats.topic.replication.factor': replicationFactor('the heartbeats'),
    'heartbeats.replication.enabled': setting.boolean({
      default: true,
      doc: 'Whether heartbeats are always replicated.',
    }),
    'emit.offset-syncs.enabled': setting.boolean({
      default: true,
      doc: 'Whether to write offset syncs.',
    }),
    'offset-syncs.topic.location': setting.choice(['source', 'target'], {
      default: 'source',
      doc: 'The cluster that has the offset syncs.',
    }),
    'offset.lag.max': setting.long({
      default: 100,
      check: atLeast(0),
      doc: 'The most records between two offset syncs.',
    }),
    ...job('refresh.topics', true, 600, 'look for new topics and partitions'),
    ...job('sync.topic.configs', true, 600, 'replicate topic configs'),
    ...job('sync.topic.acls', true, 600, 'replicate topic ACLs'),
    ...job('refresh.groups', true, 600, 'look for new groups'),
    ...job('emit.checkpoints', true, 60, 'write checkpoints'),
    ...job(
      'sync.group.offsets',
      false,
      60,
      'commit translated offsets for the inactive groups of the target',
    ),
    ...job('emit.heartbeats', true, 1, 'write heartbeats'),
    'topic.filter.class': ownClass(`${PACKAGE}.DefaultTopicFilter`),
    'group.filter.class': ownClass(`${PACKAGE}.DefaultGroupFilter`),
    'config.property.filter.class': ownClass(`${PACKAGE}.DefaultConfigPropertyFilter`),
    'forwarding.admin.class': ownClass('org.apache.kafka.clients.admin.ForwardingAdmin'),
  },
  {
    implemented: [
      ...['*bootstrap.servers', '*security.protocol', '*ssl.*', '*sasl.*', '*client.id'],
      ...['', 'source.', 'target.'].flatMap((side) => [
        `${side}consumer.isolation.level`,
        `${side}consumer.auto.offset.reset`,
      ]),
      ...['task.index', 'task.count', 'task.assigned.*'],
    ],
    // The prefix for one kind of client is `source.consumer.`, without `cluster`.
    foreign: ['source', 'target'].flatMap((side) =>
      ['consumer', 'producer', 'admin'].map((role) => `${side}.cluster.${role}.*`),
    ),
    renamed: {
      'topics.blacklist': 'topics.exclude',
      'groups.blacklist': 'groups.exclude',
      'config.properties.blacklist': 'config.properties.exclude',
    },
    tuning: {
      'admin.timeout.ms': 'A request that times out is repeated.',
      'consumer.poll.timeout.ms': 'A task stops at once, whatever it is waiting for.',
      'metric*': 'The worker has its own metrics.',
      '*consumer.*.bytes': 'A task fetches at most 4 MiB at a time.',
      '*consumer.max.poll.records': 'A task fetches at most 4 MiB at a time.',
      'producer.*':
        'It applies only to offset syncs, which are small, and always written with acks=all.',
    },
  },
);

/** Returns how often a job runs, or Infinity if it is disabled. */
export function intervalMsOf(config: MirrorConfig, name: Job): number {
  const seconds = config[`${name}.interval.seconds`];
  return config[`${name}.enabled`] && seconds >= 0 ? seconds * 1000 : Infinity;
}

export function filterOf(
  config: MirrorConfig,
  kind: 'topics' | 'groups',
): (name: string) => boolean {
  const [isIncluded, isExcluded] = [config[kind], config[`${kind}.exclude`]].map(matchesAnyPattern);
  return (name) => isIncluded!(name) && !isExcluded!(name);
}

/**
 * Returns whether a partition or a group belongs to this task. A task config that Java's worker has written lists them,
 * and applies until this worker has replaced it.
 */
export function ownershipOf({
  originals,
}: MirrorConfig): (name: string, partition?: number) => boolean {
  const listed = originals['task.assigned.partitions'] ?? originals['task.assigned.groups'];
  if (listed != null) {
    const names = new Set(listed.split(','));
    return (name, partition) => names.has(partition === undefined ? name : `${name}-${partition}`);
  }
  const [index, count] = [
    Number(originals['task.index'] ?? 0),
    Number(originals['task.count'] ?? 1),
  ];
  return (name, partition = 0) => ((javaHashCode(name) >>> 0) + partition) % count === index;
}
