/** Computes the figures of the overview from one sample, and its rates from two. */

import { sum } from '../../base/collections/sums.ts';
import type { Cause } from '../../broker/core/why/explanation.ts';
import { formatCount, formatList } from '../../broker/core/why/formatting.ts';
import { nodeProblems } from '../../broker/core/why/why-broker.ts';
import type { LogDir } from '../../client/admin/cluster.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { hostAndPortText } from '../../protocol/config/endpoints.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { progressOf } from '../group-list.ts';
import { isInternal, partitionHealthOf } from '../topics.ts';
import type {
  BrokerSummary,
  GroupLagSummary,
  HistoryPoint,
  TopicActivity,
} from './overview-types.ts';
import type { Sample } from './sample.ts';

export function brokersOf({ brokers, topics, facts, logDirsByBroker }: Sample): BrokerSummary[] {
  const countsById = new Map(brokers.map(({ nodeId }) => [nodeId, { leaders: 0, replicas: 0 }]));
  for (const { leaderId, replicaNodes } of topics.flatMap((it) => it.partitions)) {
    for (const nodeId of replicaNodes) {
      // Before Kafka 4.0, the replica lists are the only trace of a broker that is down.
      const counts = countsById.get(nodeId) ?? { leaders: 0, replicas: 0 };
      countsById.set(nodeId, counts);
      counts.replicas++;
      if (nodeId === leaderId) counts.leaders++;
    }
  }
  const summaries = [...countsById].map(([nodeId, counts]): BrokerSummary => {
    const broker = brokers.find((it) => it.nodeId === nodeId);
    const isUnreachable = facts.missing.some(
      (it) => it.nodeId === nodeId && it.state === 'unreachable',
    );
    return {
      nodeId,
      address: broker === undefined ? '' : hostAndPortText(broker.host, broker.port),
      rack: broker?.rack ?? null,
      state: broker?.isFenced !== false ? 'down' : isUnreachable ? 'unreachable' : 'up',
      ...counts,
      ...diskOf(logDirsByBroker.get(nodeId)),
      scrub: facts.nodes.find((it) => it.nodeId === nodeId && it.scrub)?.scrub ?? null,
    };
  });
  return summaries.sort((a, b) => a.nodeId - b.nodeId);
}

function diskOf(
  logDirs: readonly LogDir[] | undefined,
): Pick<BrokerSummary, 'sizeBytes' | 'totalBytes' | 'usableBytes'> {
  if (logDirs === undefined) return { sizeBytes: null, totalBytes: null, usableBytes: null };
  const partitions = logDirs.flatMap(({ topics }) => topics.flatMap((it) => it.partitions));
  // Directories may share a volume, so capacities cannot be added. The fullest volume is the one that matters.
  const [fullest] = logDirs
    .filter(({ totalBytes }) => totalBytes > 0)
    .sort((a, b) => a.usableBytes / a.totalBytes - b.usableBytes / b.totalBytes);
  return {
    sizeBytes: sum(partitions.map(({ partitionSize }) => partitionSize)),
    totalBytes: fullest?.totalBytes ?? null,
    usableBytes: fullest?.usableBytes ?? null,
  };
}

/** Returns the faults of brokers and partitions, each as a clause. */
export function problemsOf(sample: Sample): string[] {
  const brokers = brokersOf(sample);
  const clause = (state: BrokerSummary['state'], one: string, several: string): string[] => {
    const ids = brokers.filter((it) => it.state === state).map(({ nodeId }) => String(nodeId));
    if (ids.length === 0) return [];
    return [ids.length === 1 ? `broker ${ids[0]} ${one}` : `brokers ${formatList(ids)} ${several}`];
  };
  const counted = (count: number, noun: string, plural: string, what: string): string[] =>
    count === 0
      ? []
      : [`${formatCount(count, noun, plural)} ${count === 1 ? 'is' : 'are'} ${what}`];
  const { offlineCount, underReplicatedCount } = partitionHealthOf(sample.topics);
  const failed = [...sample.logDirsByBroker.values()]
    .flat()
    .filter((it) => it.errorCode !== ErrorCode.NONE);
  return [
    ...clause('down', 'is down', 'are down'),
    ...clause('unreachable', 'does not respond', 'do not respond'),
    ...(sample.controller === 'none' ? ['no controller responds'] : []),
    ...counted(failed.length, 'log directory', 'log directories', 'offline'),
    ...counted(offlineCount, 'partition', 'partitions', 'offline'),
    ...counted(underReplicatedCount, 'partition', 'partitions', 'under-replicated'),
    ...durabilityProblemsOf(sample),
  ];
}

const DURABILITY_CLAUSES: { readonly [cause in Cause]?: string } = {
  notVoter: 'a voter does not count',
  voterMissing: 'a voter does not count',
  recordsSetAside: 'records were set aside',
  recordsMissing: 'records are missing',
  recordsDamaged: 'records are damaged',
  transactionInDoubt: 'the outcome of a transaction is in doubt',
  deadLettersBlocked: 'dead letters cannot be written',
  tierNotOwned: 'the cluster does not own the remote tier',
};

function durabilityProblemsOf({ facts }: Sample): Set<string> {
  // The banner already names the brokers that are down.
  const down = facts.missing.filter(({ state }) => state !== 'refused').map((it) => it.nodeId);
  const problems = nodeProblems(facts).filter(({ nodeId }) => !down.includes(nodeId));
  return new Set(problems.flatMap(({ cause }) => DURABILITY_CLAUSES[cause] ?? []));
}

export function groupLagsOf({ groups, ends }: Sample): GroupLagSummary[] {
  return (groups ?? [])
    .filter(({ positions, assigned }) => positions.length + assigned.length > 0)
    .map((group) => {
      const lags = progressOf(group, ends).flatMap(({ lag }) => lag ?? []);
      return {
        groupId: group.groupId,
        state: group.groupState,
        lag: lags.length === 0 ? null : sum(lags),
      };
    });
}

/** Returns the committed lag of the `countMax` groups with the largest, among those whose lag is known in every topic. */
export function largestLagsOf({ groups, ends }: Sample, countMax: number): Map<string, number> {
  const known = (groups ?? []).flatMap((group) => {
    const lags = progressOf(group, ends).map(({ lag }) => lag);
    const isKnown = lags.length > 0 && !lags.includes(null);
    return isKnown ? [[group.groupId, sum(lags as number[])] as const] : [];
  });
  return new Map(known.sort(([, a], [, b]) => b - a).slice(0, countMax));
}

/** Returns the size of each topic that is not internal, and its produce rate since the sample `before`. */
export function topicActivityOf(sample: Sample, before: Sample | null): TopicActivity[] {
  const sizeByTopic = new Map<string, number>();
  for (const { name, partitions } of [...sample.logDirsByBroker.values()]
    .flat()
    .flatMap((it) => it.topics)) {
    sizeByTopic.set(
      name,
      (sizeByTopic.get(name) ?? 0) + sum(partitions.map((it) => it.partitionSize)),
    );
  }
  return sample.topics
    .filter((it) => !isInternal(it))
    .map(({ name, partitions }) => {
      const keys = partitions.map((it) =>
        topicPartitionKey({ topic: name!, partition: it.partitionIndex }),
      );
      const rate =
        before === null ? 0 : rateOf(keys, sample.ends, before.ends, sample.atMs - before.atMs);
      return { name: name!, rate, sizeBytes: sizeByTopic.get(name!) ?? null };
    });
}

export function historyPointOf(sample: Sample, before: Sample | null, atMs: number): HistoryPoint {
  const sizes = brokersOf(sample).flatMap(({ sizeBytes }) => sizeBytes ?? []);
  const committed = committedOf(sample);
  const hasRates = before !== null && sample.groups !== null && before.groups !== null;
  return {
    atMs,
    produced: before === null ? null : sum(topicActivityOf(sample, before).map(({ rate }) => rate)),
    consumed: hasRates
      ? rateOf([...committed.keys()], committed, committedOf(before), sample.atMs - before.atMs)
      : null,
    lag: sample.groups === null ? null : sum(groupLagsOf(sample).map(({ lag }) => lag ?? 0)),
    sizeBytes: sizes.length === 0 ? null : sum(sizes),
  };
}

function committedOf({ groups }: Sample): Map<string, number> {
  // The offsets of a group without members move only when they are reset.
  const active = (groups ?? []).filter(({ groupState }) => groupState !== 'Empty');
  return new Map(
    active.flatMap(({ groupId, positions }) =>
      positions.map(
        (it) => [JSON.stringify([groupId, it.topic, it.partition]), it.offset] as const,
      ),
    ),
  );
}

/** Returns the growth per second of the offsets that both samples have, so that a returning partition causes no spike. */
function rateOf(
  keys: readonly string[],
  now: ReadonlyMap<string, number>,
  before: ReadonlyMap<string, number>,
  elapsedMs: number,
): number {
  const growth = keys.map((key) =>
    Math.max(0, (now.get(key) ?? 0) - (before.get(key) ?? Infinity)),
  );
  return (sum(growth) * 1000) / Math.max(1, elapsedMs);
}
