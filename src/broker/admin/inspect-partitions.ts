/**
 * `/inspect/partitions`: the leader, the log offsets and the waiting requests of each partition that this node knows.
 */

import type { Parts } from '../../broker/parts.ts';
import type { Request } from '../../http/fastify.ts';
import { NotFoundError, pageOf, paginate, stringParam } from '../../http/query.ts';
import type { Partition } from '../replication/partition.ts';

/** Lists partitions. `?topic=orders` filters by topic. */
export function inspectPartitions(broker: Parts, request: Request): object {
  const { items, ...rest } = paginate(
    chosen(broker, stringParam('topic', request.query['topic'])),
    pageOf(request),
  );
  return { ...rest, partitions: items.map((partition) => describe(broker, partition)) };
}

function chosen(broker: Parts, topic: string | undefined): readonly Partition[] {
  if (topic === undefined) return [...broker.partitions.values()];
  const partitions = broker.partitions.findTopic(topic);
  if (partitions === undefined) throw new NotFoundError(`there is no topic ${topic}`);
  return partitions;
}

function describe(broker: Parts, partition: Partition): object {
  const { leaderId, hasReplicaHere } = partition;
  return {
    topic: partition.topic,
    partition: partition.partitionIndex,
    topicId: partition.topicId,
    role: leaderId === broker.nodeId ? 'leader' : hasReplicaHere ? 'follower' : 'none',
    leaderId,
    leaderEpoch: partition.leaderEpoch,
    replicaCount: partition.replicaCount,
    isrCount: partition.isrCount,
    log: describeLog(partition),
    waiting: {
      consumerFetches: partition.fetchTickets.size,
      followerFetches: partition.followerTickets.size,
      produces: partition.produceWaits.size + partition.writtenWaits.size,
    },
  };
}

function describeLog({ log }: Partition): object | null {
  if (log === null) return null;
  return {
    directory: log.directory,
    isOffline: log.isOffline,
    logStartOffset: log.logStartOffset,
    lastStableOffset: log.lastStableOffset,
    highWatermark: log.highWatermark,
    flushedEndOffset: log.flushedEndOffset,
    writtenEndOffset: log.writtenEndOffset,
    logEndOffset: log.logEndOffset,
    segments: log.segments.count,
    sizeBytes: log.sizeBytes,
  };
}
