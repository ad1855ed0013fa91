/**
 * Adjusts the metadata after a test restores a snapshot while clients have already seen a later state. Clients ignore
 * metadata with an older leader epoch than they know (KIP-320), and producers keep using ids that would be allocated
 * again. So leader epochs and producer ids are advanced past the values that clients have seen.
 */
import { isInternalTopic } from '../../../base/internal-topics.ts';
import type { MetadataImageView } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { partitionRecord } from '../metadata/snapshot-records.ts';

export type StateSeenByClients = {
  /** The highest leader epoch, of any partition, that clients may have seen before the snapshot was restored. */
  readonly leaderEpoch: number;
  /** The lowest producer id that has never been allocated. */
  readonly nextProducerId: number;
};

export function decideBumpAfterRestore(
  image: MetadataImageView,
  { leaderEpoch, nextProducerId }: StateSeenByClients,
  records: MetadataRecord[],
): void {
  if (nextProducerId > image.producerIds.nextProducerId) {
    records.push({ kind: 'ProducerIdsRecord', brokerId: -1, brokerEpoch: -1, nextProducerId });
  }
  for (const { name, topicId, partitions } of image.topicsByName.values()) {
    // Skip internal topics: clients do not read them, and a new leader epoch would make their coordinators reload.
    if (isInternalTopic(name)) continue;
    partitions.forEach((partition, partitionId) => {
      if (partition.leaderEpoch > leaderEpoch) return;
      const partitionEpoch = partition.partitionEpoch + 1;
      const raised = { ...partition, partitionEpoch, leaderEpoch: leaderEpoch + 1 };
      records.push(partitionRecord(topicId, partitionId, raised));
    });
  }
}
