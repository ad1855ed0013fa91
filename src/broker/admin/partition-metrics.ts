/** Metrics of the replicas on this broker: counts and sizes in total and, on request, per partition. */

import type { MetricsText } from '../../base/text/metrics-text.ts';
import type { Parts } from '../../broker/parts.ts';
import type { Partition } from '../replication/partition.ts';
import type { DetailedMetric, Sample } from './detailed-metrics.ts';

type OpenLog = NonNullable<Partition['log']>;

type PartitionFamily = {
  readonly name: string;
  readonly help: string;
  readonly read: (partition: Partition, log: OpenLog, isLeader: boolean) => number;
};

const LOG = 'kafka_log_log';
const PARTITION = 'kafka_cluster_partition';

/** The per-partition metrics. Each has one sample for every replica with a log on this broker. */
const PARTITION_FAMILIES: readonly PartitionFamily[] = [
  { name: `${LOG}_size`, help: 'Size of the log in bytes.', read: (_, log) => log.sizeBytes },
  {
    name: `${LOG}_logstartoffset`,
    help: 'The first offset that a consumer can read. Retention and DeleteRecords advance it.',
    read: (_, log) => log.logStartOffset,
  },
  {
    name: `${LOG}_logendoffset`,
    help: 'The offset that the next record of this replica gets.',
    read: (_, log) => log.logEndOffset,
  },
  {
    name: `${LOG}_numlogsegments`,
    help: 'Local segments of the log, including the active one.',
    read: (_, log) => log.segments.count,
  },
  {
    name: `${PARTITION}_replicascount`,
    help: 'Replicas of the partition.',
    read: ({ replicaCount }) => replicaCount,
  },
  {
    name: `${PARTITION}_insyncreplicascount`,
    help: 'In-sync replicas of the partition.',
    read: ({ isrCount }) => isrCount,
  },
  {
    name: `${PARTITION}_underreplicated`,
    help: 'Whether this broker leads the partition and its ISR is smaller than the replica set.',
    read: ({ isrCount, replicaCount }, _, isLeader) => Number(isLeader && isrCount < replicaCount),
  },
  {
    name: `${PARTITION}_underminisr`,
    help: 'Whether this broker leads the partition and its ISR is smaller than min.insync.replicas.',
    read: ({ isUnderMinIsr }, _, isLeader) => Number(isLeader && isUnderMinIsr),
  },
  {
    name: `${PARTITION}_atminisr`,
    help: 'Whether this broker leads the partition and its ISR has exactly min.insync.replicas members.',
    read: ({ isAtMinIsr }, _, isLeader) => Number(isLeader && isAtMinIsr),
  },
];

export function partitionMetrics({ partitions, nodeId }: Parts): DetailedMetric[] {
  function* samplesOf(read: PartitionFamily['read']): Generator<Sample> {
    for (const partition of partitions.values()) {
      const { topic, partitionIndex, log, leaderId } = partition;
      if (log !== null)
        yield [read(partition, log, leaderId === nodeId), { topic, partition: partitionIndex }];
    }
  }
  return PARTITION_FAMILIES.map(({ name, help, read }) => ({
    name,
    help,
    samples: samplesOf(read),
  }));
}

const REPLICAS = 'kafka_server_replicamanager';

export function writePartitionTotals(text: MetricsText, broker: Parts): void {
  const totals = totalsOf(broker);
  const all: readonly (readonly [name: string, help: string, value: number])[] = [
    ['partitioncount', 'Replicas on this broker.', totals.replicas],
    ['leadercount', 'Partitions that this broker leads.', totals.leaders],
    ['offlinereplicacount', 'Replicas on this broker whose log is offline.', totals.offline],
    [
      'underreplicatedpartitions',
      'Partitions led by this broker whose ISR is smaller than the replica set.',
      totals.underReplicated,
    ],
    [
      'underminisrpartitioncount',
      'Partitions led by this broker whose ISR is smaller than min.insync.replicas.',
      totals.underMinIsr,
    ],
    [
      'atminisrpartitioncount',
      'Partitions led by this broker whose ISR has exactly min.insync.replicas members.',
      totals.atMinIsr,
    ],
  ];
  for (const [name, help, value] of all) text.gauge(`${REPLICAS}_${name}`, help, value);
  const { isrShrinks, isrExpansions } = broker.counters;
  text.counter(
    `${REPLICAS}_isrshrinks_total`,
    'Times that this broker, as a leader, removed lagging followers from an ISR.',
    isrShrinks,
  );
  text.counter(
    `${REPLICAS}_isrexpands_total`,
    'Times that this broker, as a leader, added a follower that had caught up to an ISR.',
    isrExpansions,
  );
  const followers = totals.replicas - totals.leaders;
  text.gauge('odradek_follower_partitions', 'Follower replicas on this broker.', followers);
  text.gauge('odradek_log_bytes', 'Total size of all topic logs on this broker.', totals.sizeBytes);
  writeLogDirectories(text, broker);
}

function writeLogDirectories(text: MetricsText, { logs }: Parts): void {
  const { tailBytes, coldReadBytes, openFiles } = logs.usage;
  text.gauge('odradek_tail_bytes', 'Memory that caches the newest records of all logs.', tailBytes);
  text.gauge('odradek_cold_read_bytes', 'Memory that holds data read from disk.', coldReadBytes);
  text.gauge('odradek_log_open_files', 'Open log files.', openFiles);
  const offlineCount = logs.directories.filter(({ error }) => error !== null).length;
  const directories = 'kafka_log_logmanager_offlinelogdirectorycount';
  text.gauge(directories, 'Log directories that have failed.', offlineCount);
  const offline = 'kafka_log_logmanager_logdirectoryoffline';
  text.beginGauge(offline, 'Whether the log directory has failed.');
  for (const { path, error } of logs.directories) {
    text.sample(offline, error === null ? 0 : 1, { logDirectory: path });
  }
}

function totalsOf({ partitions, nodeId }: Parts): {
  replicas: number;
  leaders: number;
  offline: number;
  underReplicated: number;
  underMinIsr: number;
  atMinIsr: number;
  sizeBytes: number;
} {
  const totals = {
    replicas: 0,
    leaders: 0,
    offline: 0,
    underReplicated: 0,
    underMinIsr: 0,
    atMinIsr: 0,
    sizeBytes: 0,
  };
  for (const partition of partitions.values()) {
    if (!partition.hasReplicaHere) continue;
    const { log, isrCount, replicaCount } = partition;
    totals.replicas++;
    if (log === null || log.isOffline) totals.offline++;
    if (log !== null) totals.sizeBytes += log.sizeBytes;
    if (partition.leaderId !== nodeId) continue;
    totals.leaders++;
    if (isrCount < replicaCount) totals.underReplicated++;
    if (partition.isUnderMinIsr) totals.underMinIsr++;
    if (partition.isAtMinIsr) totals.atMinIsr++;
  }
  return totals;
}
