/**
 * The partitions as the records of the current decision leave them. The image changes only after the decision, and a second
 * change that ignored the first could, for example, elect a replica that the first has removed.
 */
import type { MetadataImageView, PartitionImage } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { changedPartition } from '../../metadata/replay-partition.ts';

export class PendingPartitions {
  private readonly image: MetadataImageView;
  private readonly records: readonly MetadataRecord[];
  private readonly changedByOriginal: Map<PartitionImage, PartitionImage> = new Map();
  private appliedCount = 0;

  /** The decision may go on appending to `records`. */
  constructor(image: MetadataImageView, records: readonly MetadataRecord[]) {
    this.image = image;
    this.records = records;
  }

  /** Returns the state of one of the image's partitions after the records so far. */
  latest(original: PartitionImage): PartitionImage {
    while (this.appliedCount < this.records.length) this.apply(this.records[this.appliedCount++]!);
    return this.changedByOriginal.get(original) ?? original;
  }

  private apply(record: MetadataRecord): void {
    if (record.kind !== 'PartitionChangeRecord') return;
    const original = this.image.topicsById.get(record.topicId)!.partitions[record.partitionId]!;
    const before = this.changedByOriginal.get(original) ?? original;
    this.changedByOriginal.set(original, changedPartition(before, record));
  }
}
