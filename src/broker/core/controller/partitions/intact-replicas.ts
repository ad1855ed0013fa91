/**
 * Finds the replicas of a restarted broker that still have every committed record, because only its process has died.
 * They are those that a clean shutdown would have left eligible (KIP-966): the replica left the ISR or the ELR in a broker
 * epoch whose writes have all survived, and the partition could commit nothing since.
 *
 * The broker derives this from the metadata log, so that it outlasts a controller failover and another kill, and reports
 * it to `unclean-recovery.ts`.
 */
import type { Uuid } from '../../../../base/uuid.ts';
import { ConfigResourceType } from '../../../../protocol/config/resource-type.ts';
import {
  configsOf,
  type MetadataImageView,
  NO_LEADER,
  type PartitionImage,
  type TopicView,
} from '../../metadata/image.ts';
import type { MetadataRecord, MetadataRecordOf } from '../../metadata/metadata-record.ts';
import { changedPartition } from '../../metadata/replay-partition.ts';
import { isInSyncOrEligible } from '../brokers/broker-state.ts';
import { MIN_INSYNC_REPLICAS } from '../configs/config-rules.ts';
import { isElrEnabled } from '../topics/topic-rules.ts';

export class IntactReplicas {
  private readonly brokerId: number;
  private readonly intactEpochs: readonly number[];
  /** Whether the partition has a leader, for each intact replica. */
  private readonly hasLeader: Map<string, boolean> = new Map();

  /** `intactEpochs` are the broker's earlier epochs since which its disks have lost no write. */
  constructor(brokerId: number, intactEpochs: readonly number[]) {
    this.brokerId = brokerId;
    this.intactEpochs = intactEpochs;
  }

  has(topicId: Uuid, partitionIndex: number): boolean {
    return this.hasLeader.has(keyOf(topicId, partitionIndex));
  }

  /** Forgets all replicas, as when a snapshot hides what has happened to their partitions. */
  clear(): void {
    this.hasLeader.clear();
  }

  /** Must see each committed record before `image` does. */
  onRecord(image: MetadataImageView, record: MetadataRecord): void {
    if (this.intactEpochs.length === 0) return;
    if (record.kind === 'PartitionChangeRecord') this.onChange(image, record);
    const mayLowerMinIsr =
      record.kind === 'FeatureLevelRecord' ||
      (record.kind === 'ConfigRecord' && record.name === MIN_INSYNC_REPLICAS);
    if (!mayLowerMinIsr) return;
    for (const [key, hasLeader] of this.hasLeader) if (hasLeader) this.hasLeader.delete(key);
  }

  private onChange(
    image: MetadataImageView,
    record: MetadataRecordOf<'PartitionChangeRecord'>,
  ): void {
    const { brokerId } = this;
    const topic = image.topicsById.get(record.topicId);
    const before = topic?.partitions[record.partitionId];
    if (topic === undefined || before === undefined) return;
    const key = keyOf(record.topicId, record.partitionId);
    const wasIntact = isInSyncOrEligible(before, brokerId)
      ? this.intactEpochs.includes(image.brokers.get(brokerId)?.brokerEpoch ?? -1)
      : this.hasLeader.has(key);
    this.hasLeader.delete(key);
    if (!wasIntact) return;
    const after = changedPartition(before, record);
    if (!after.replicas.includes(brokerId)) return;
    if (after.leader === NO_LEADER) this.hasLeader.set(key, false);
    else if (isInSyncOrEligible(before, after.leader) && isUnderMinIsr(image, topic, after))
      this.hasLeader.set(key, true);
  }
}

/** Only with ELR does the metadata have the `min.insync.replicas` that every leader applies. */
function isUnderMinIsr(
  image: MetadataImageView,
  topic: TopicView,
  { isr, replicas }: PartitionImage,
): boolean {
  const minIsr =
    configsOf(image, ConfigResourceType.TOPIC, topic.name).get(MIN_INSYNC_REPLICAS) ??
    configsOf(image, ConfigResourceType.BROKER, '').get(MIN_INSYNC_REPLICAS);
  return isElrEnabled(image) && isr.length < Math.min(Number(minIsr ?? 1), replicas.length);
}

function keyOf(topicId: Uuid, partitionIndex: number): string {
  return `${topicId}:${partitionIndex}`;
}
