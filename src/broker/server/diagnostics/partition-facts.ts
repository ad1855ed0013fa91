/** Collects what this broker knows about the partitions of a topic. */
import type { TopicFacts } from '../../core/why/node-facts.ts';
import type { PartitionFacts } from '../../core/why/why-view.ts';
import type { Log } from '../../log/log.ts';
import { electionFacts } from '../../replication/leaderless/election-facts.ts';
import type { Partition } from '../../replication/partition.ts';
import type { RequestPorts } from '../request-ports.ts';

/** Omits the healthy partitions that another broker leads, because that broker reports them. */
export function topicFacts(broker: RequestPorts, topic: string, nowMs: number): TopicFacts {
  const images = broker.image.topicsByName.get(topic)!.partitions;
  const partitions = images.flatMap(({ replicas, isr, leader }, index): PartitionFacts[] => {
    const isLeader = leader === broker.nodeId;
    if (!isLeader && leader >= 0 && isr.length === replicas.length) return [];
    const partition = broker.partitions.find(topic, index);
    if (partition === undefined) return [];
    const { minInsyncReplicas, maxMessageBytes } = partition.config;
    const facts = {
      topic,
      partition: index,
      leaderId: leader,
      replicas,
      isr,
      maxMessageBytes,
      minInsyncReplicas: Math.min(minInsyncReplicas, replicas.length),
      directoryError: isLeader || leader < 0 ? directoryErrorOf(broker, partition) : null,
      led: isLeader ? ledFacts(broker, partition, replicas, nowMs) : null,
      ...(leader < 0 && { election: electionFacts(broker.image, images[index]!) }),
    };
    return [facts];
  });
  return { name: topic, partitionCount: images.length, partitions };
}

/**
 * Returns why the local replica is offline: the error of its log's directory or, without a log, of any failed
 * directory.
 */
function directoryErrorOf(
  { logs }: RequestPorts,
  { log, hasReplicaHere }: Partition,
): string | null {
  if (!hasReplicaHere || (log !== null && !log.isOffline)) return null;
  const failed = log?.logDirectory ?? logs.directories.find(({ error }) => error !== null);
  return failed === undefined || failed.error === null ? null : `${failed.path}: ${failed.error}`;
}

/** Returns the leader's view of a partition, or null if its log is missing or offline. */
function ledFacts(
  broker: RequestPorts,
  partition: Partition,
  replicas: readonly number[],
  nowMs: number,
): PartitionFacts['led'] {
  const { log, leader } = partition;
  if (log === null || log.isOffline) return null;
  const followers = replicas.flatMap((brokerId) => {
    const follower = leader?.find(brokerId);
    if (leader === null || follower === undefined) return [];
    return {
      brokerId,
      isInSync: leader.isInSync(brokerId),
      endOffset: follower.logEndOffset,
      behindMs: Math.max(0, nowMs - follower.lastCaughtUpAtMs),
    };
  });
  const hasSelector = broker.config.nullableString('replica.selector.class') !== null;
  return {
    startOffset: log.logStartOffset,
    highWatermark: log.highWatermark,
    lastStableOffset: log.lastStableOffset,
    endOffset: log.logEndOffset,
    followers,
    isReadElsewhere: hasSelector && followers.length > 0,
    blockingProducerId: blockingProducerOf(log),
    redeliveries: broker.redeliveries.of(partition, broker.connections, nowMs),
  };
}

function blockingProducerOf({ producers }: Log): number | null {
  const firstOffset = producers.firstUndecidedOffset;
  if (firstOffset < 0) return null;
  for (const { producerId, currentTxnFirstOffset } of producers.activeProducers()) {
    if (currentTxnFirstOffset === firstOffset) return producerId;
  }
  return null;
}
