/** MirrorMaker 2 (KIP-382): the three connectors, with Apache Kafka's topic names, record formats and source offsets. */
import type { Problem } from '../../data/config.ts';
import { ConnectError } from '../../data/errors.ts';
import { KAFKA_PLUGIN_VERSIONS, type Plugin, type SourcePlugin } from '../../data/plugin.ts';
import type { Flat } from '../../data/record.ts';
import { CheckpointTask } from './checkpoint-task.ts';
import { checkClusters } from './clusters.ts';
import { HeartbeatTask } from './heartbeat-task.ts';
import { MIRROR_CONFIG, type MirrorConfig } from './mirror-config.ts';
import { ReplicationTask, readsCommittedOnly } from './replication-task.ts';

const PACKAGE = 'org.apache.kafka.connect.mirror';

type Parts = Pick<SourcePlugin<MirrorConfig>, 'create' | 'exactlyOnce' | 'alterOffsets'>;

/** Each task finds its own share of the partitions or groups, so a new topic needs no rebalance. */
function connector(
  name: string,
  taskCountOf: (config: MirrorConfig, maxTasks: number) => number,
  parts: Parts,
): Plugin {
  const plugin: SourcePlugin<MirrorConfig> = {
    kind: 'source',
    className: `${PACKAGE}.Mirror${name}Connector`,
    taskClassName: `${PACKAGE}.Mirror${name}Task`,
    ...KAFKA_PLUGIN_VERSIONS,
    config: MIRROR_CONFIG,
    validate: async (config) => [
      ...checkClusters(config, name === 'Heartbeat' ? ['target'] : ['source', 'target']),
      ...(name === 'Checkpoint' ? checkPrerequisites(config) : []),
    ],
    async taskConfigs(config, maxTasks): Promise<Flat[]> {
      const count = taskCountOf(config, maxTasks);
      return Array.from({ length: count }, (_, index) => ({
        'task.index': index,
        'task.count': count,
      }));
    },
    ...parts,
  };
  return plugin;
}

/** Translated offsets come from checkpoints, and checkpoints from offset syncs. */
function checkPrerequisites(config: MirrorConfig): Problem[] {
  const pairs = [
    ['sync.group.offsets.enabled', 'emit.checkpoints.enabled'],
    ['emit.checkpoints.enabled', 'emit.offset-syncs.enabled'],
  ] as const;
  return pairs
    .filter(([key, needed]) => config.enabled && config[key] && !config[needed])
    .map(([key, needed]) => ({ key, message: `${key}=true needs ${needed}=true` }));
}

const plugins: readonly Plugin[] = [
  connector('Source', (config, maxTasks) => (config.enabled ? maxTasks : 0), {
    create: async (config, context) => new ReplicationTask(config, context),
    exactlyOnce: readsCommittedOnly,
    async alterOffsets(_config, positions) {
      for (const { partition, offset } of positions) {
        const hasPartition = ['cluster', 'topic', 'partition'].every((key) => key in partition);
        if (offset === null || (hasPartition && /^\d+$/.test(String(offset['offset'])))) continue;
        throw new ConnectError(
          'A partition needs cluster, topic and partition, and its offset needs a non-negative offset',
        );
      }
    },
  }),
  connector(
    'Checkpoint',
    (config, maxTasks) => (config.enabled && config['emit.checkpoints.enabled'] ? maxTasks : 0),
    {
      create: (config, context) => CheckpointTask.open(config, context),
    },
  ),
  // As in Java, a flow that is not enabled still gets heartbeats.
  connector('Heartbeat', (config) => (config['emit.heartbeats.enabled'] ? 1 : 0), {
    create: (config, context) => HeartbeatTask.open(config, context),
  }),
];
export default plugins;
