/** The brokers' reports of where the logs of leaderless partitions end, and their comparison. They are soft state. */
import type { Uuid } from '../../../../base/uuid.ts';
import type { LogEndReport } from '../../../../protocol/log-end-reports.ts';
import type { SupportedFeature } from '../../metadata/features.ts';
import type { MetadataImageView, TopicView } from '../../metadata/image.ts';

/**
 * A broker that sends reports adds this feature to its registration. Apache Kafka's controllers accept an unknown feature
 * whose range includes 0.
 */
export const LOG_END_REPORTS_FEATURE: SupportedFeature = {
  name: 'odradek.log.end.reports',
  minSupportedVersion: 0,
  maxSupportedVersion: 1,
};

export function reportsLogEnds(image: MetadataImageView, brokerId: number): boolean {
  const features = image.brokers.get(brokerId)?.features ?? [];
  return features.some(({ name }) => name === LOG_END_REPORTS_FEATURE.name);
}

export class LogEnds {
  /** The reports of each broker's last heartbeat, by replica. */
  private readonly bySender: Map<number, ReadonlyMap<string, LogEndReport>> = new Map();

  replace(senderId: number, reports: readonly LogEndReport[]): void {
    const keyed = reports.map(
      (it) => [keyOf(it.topicId, it.partitionIndex, it.brokerId), it] as const,
    );
    this.bySender.set(senderId, new Map(keyed));
  }

  clear(): void {
    this.bySender.clear();
  }

  /** Returns the reports that still describe the partition's replicas, in the order of the replicas. */
  current(image: MetadataImageView, topic: TopicView, partitionIndex: number): LogEndReport[] {
    const { replicas, leaderEpoch } = topic.partitions[partitionIndex]!;
    return replicas.flatMap((brokerId) => {
      const key = keyOf(topic.topicId, partitionIndex, brokerId);
      const brokerEpoch = image.brokers.get(brokerId)?.brokerEpoch;
      const reports = replicas.map((senderId) => this.bySender.get(senderId)?.get(key));
      return (
        reports.find((it) => it?.leaderEpoch === leaderEpoch && it.brokerEpoch === brokerEpoch) ??
        []
      );
    });
  }
}

function keyOf(topicId: Uuid, partitionIndex: number, brokerId: number): string {
  return `${topicId}:${partitionIndex}:${brokerId}`;
}

/**
 * Returns the equally complete logs that no other surpasses. A record of a leader epoch follows all that was committed
 * before that epoch, so the newest epoch wins, and within it the highest offset. A log whose records have all been
 * deleted has no epoch, and competes by its offset.
 */
export function mostComplete(
  reports: readonly LogEndReport[],
  lastLeaderId: number | undefined,
): LogEndReport[] {
  const valid = reports.filter((it) => !endsInAbandonedEpoch(it, reports, lastLeaderId));
  const newestEpoch = Math.max(...valid.map(({ lastEpoch }) => lastEpoch));
  let best = valid.filter(({ lastEpoch }) => lastEpoch === newestEpoch || lastEpoch < 0);
  for (const field of ['endOffset', 'lastEpoch', 'logEndOffset'] as const) {
    const highest = Math.max(...best.map((it) => it[field]));
    best = best.filter((it) => it[field] === highest);
  }
  return best;
}

/**
 * Returns whether the log ends in records that were never committed, because records of an older epoch took their place.
 *
 * A leader commits the records of earlier epochs without writing one of its own, so a replica that was down meanwhile can
 * hold uncommitted records of a newer epoch (figure 8 of the Raft paper). A high watermark shows which side of such a fork
 * is valid. So does the last leader's log, because nothing was committed without it and truncation is durable.
 */
function endsInAbandonedEpoch(
  { recentEpochs }: LogEndReport,
  reports: readonly LogEndReport[],
  lastLeaderId: number | undefined,
): boolean {
  return recentEpochs.some(({ leaderEpoch, startOffset }) => {
    const witnesses = reports.filter(
      ({ brokerId, endOffset, highWatermark, lastEpoch }) =>
        lastEpoch >= 0 && (brokerId === lastLeaderId ? endOffset : highWatermark) > startOffset,
    );
    return witnesses.length > 0 && witnesses.every(({ lastEpoch }) => lastEpoch < leaderEpoch);
  });
}
