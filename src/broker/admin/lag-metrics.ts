/**
 * Consumer lag under the names of kafka_exporter. A broker reports the groups that it coordinates and the partitions that
 * it leads, so that the scrapes of all brokers together count everything once.
 *
 * The broker reads other leaders' end offsets with its own rights. It therefore reports a lag that is derived from them
 * only if the scraper may describe the topic.
 */
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import type { Parts } from '../../broker/parts.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { DetailedMetric, Sample } from './detailed-metrics.ts';

type Group = NonNullable<ReturnType<Parts['groups']['statusOf']>>;
type Partition = NonNullable<ReturnType<Parts['partitions']['find']>>;
type Commit = Group['offsets'][number];
/** Returns those of `topics` that the scraper may describe. */
export type TopicFilter = (topics: readonly string[]) => Promise<ReadonlySet<string>>;

/** The number of groups, members and offsets that are read before the event loop runs again. */
const ITEMS_PER_SLICE = 2000;
const GROUP = 'kafka_consumergroup';

/** Reads the committed offsets first and the end offsets afterwards, so that a fast consumer has no negative lag. */
export async function readLagMetrics(
  view: ProcessView,
  broker: Parts,
  describable: TopicFilter,
): Promise<DetailedMetric[]> {
  const { groups, topics } = await readGroups(view, broker);
  await view.nextTurn();
  const isLedHere = (partition: Partition): boolean =>
    broker.partitions.checkLeader(partition) === ErrorCode.NONE;
  const remote = [...topics].filter(
    (it) => broker.partitions.findTopic(it)?.every(isLedHere) === false,
  );
  const allowed = remote.length === 0 ? new Set<string>() : await describable(remote);
  // Overlapping scrapes share one refresh, so it covers all topics, whatever this scraper may see.
  await view.refreshEndOffsets(remote);
  const lagOf = ({ topic, partition, offset }: Commit): number | undefined => {
    const found = broker.partitions.find(topic, partition);
    if (found === undefined || !(isLedHere(found) || allowed.has(topic))) return undefined;
    const endOffset = broker.leaderEndOffsets.find(found);
    return endOffset === undefined ? undefined : Math.max(0, endOffset - offset);
  };
  const offsetOf = ({ offset }: Commit): number => offset;
  return [
    {
      name: `${GROUP}_members`,
      help: 'Members of the group.',
      samples: groups.map(({ groupId, members }) => [members.length, { consumergroup: groupId }]),
    },
    {
      name: `${GROUP}_current_offset`,
      help: 'The committed offset of the group.',
      samples: byPartition(groups, offsetOf),
    },
    {
      name: `${GROUP}_current_offset_sum`,
      help: "The sum of the group's committed offsets in the topic.",
      samples: byTopic(groups, offsetOf),
    },
    {
      name: `${GROUP}_lag`,
      help: 'Offsets between the committed offset and the high watermark. Absent while the leader does not respond.',
      samples: byPartition(groups, lagOf),
    },
    {
      name: `${GROUP}_lag_sum`,
      help: "The group's lag in the topic. Absent while the lag of one of its partitions is.",
      samples: byTopic(groups, lagOf),
    },
    {
      name: 'odradek_consumergroup_lag_denied_topics',
      help: 'Topics whose lag on other brokers is absent, because the scraper may not describe them.',
      samples: [[remote.length - allowed.size, {}]],
    },
    {
      name: 'kafka_topic_partition_current_offset',
      help: 'The high watermark of a partition that this broker leads.',
      samples: ledOffsets(broker, 'highWatermark'),
    },
    {
      name: 'kafka_topic_partition_oldest_offset',
      help: 'The log start offset of a partition that this broker leads.',
      samples: ledOffsets(broker, 'logStartOffset'),
    },
  ];
}

async function readGroups(
  view: ProcessView,
  broker: Parts,
): Promise<{ groups: Group[]; topics: Set<string> }> {
  const groups: Group[] = [];
  const topics = new Set<string>();
  let itemCount = 0;
  for (const groupId of broker.groups.groupIds()) {
    const group = broker.groups.statusOf(groupId, view.nowMs(), view.wallMs());
    if (group === undefined || group.protocol === 'share') continue;
    itemCount += 1 + group.members.length + group.offsets.length;
    if (itemCount >= ITEMS_PER_SLICE) {
      itemCount = 0;
      await view.nextTurn();
    }
    // A negative offset is how a client commits "no offset".
    const offsets = group.offsets.filter(({ offset }) => offset >= 0);
    groups.push({ ...group, offsets });
    for (const { topic } of offsets) topics.add(topic);
  }
  return { groups, topics };
}

function* byPartition(
  groups: readonly Group[],
  read: (commit: Commit) => number | undefined,
): Generator<Sample> {
  for (const { groupId, offsets } of groups) {
    for (const commit of offsets) {
      const value = read(commit);
      const { topic, partition } = commit;
      if (value !== undefined) yield [value, { consumergroup: groupId, topic, partition }];
    }
  }
}

/** Sums the values of each topic. A group's offsets of one topic are adjacent. */
function* byTopic(
  groups: readonly Group[],
  read: (commit: Commit) => number | undefined,
): Generator<Sample> {
  for (const { groupId, offsets } of groups) {
    let sum = 0;
    for (const [i, commit] of offsets.entries()) {
      sum += read(commit) ?? Number.NaN;
      if (offsets[i + 1]?.topic === commit.topic) continue;
      if (!Number.isNaN(sum)) yield [sum, { consumergroup: groupId, topic: commit.topic }];
      sum = 0;
    }
  }
}

function* ledOffsets(
  { partitions, nodeId }: Parts,
  offset: 'highWatermark' | 'logStartOffset',
): Generator<Sample> {
  for (const { topic, partitionIndex, leaderId, log } of partitions.values()) {
    if (leaderId === nodeId && log !== null)
      yield [log[offset], { topic, partition: partitionIndex }];
  }
}
