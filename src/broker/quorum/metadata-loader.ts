/**
 * Applies committed metadata records to the image that this node acts on, and reports what changed.
 *
 * The image is mutated in place between the steps of a tick, and replaced when the leader sends a snapshot. Code may
 * keep only its immutable parts (a `PartitionImage`, a `BrokerImage`) across ticks.
 */
import type { IntactReplicas } from '../core/controller/partitions/intact-replicas.ts';
import {
  finishDelta,
  isEmptyDelta,
  type MetadataDelta,
  newMetadataDelta,
} from '../core/metadata/delta.ts';
import { metadataDeltaBetween } from '../core/metadata/delta-between.ts';
import {
  cloneMetadataImage,
  type MetadataImage,
  type MetadataImageView,
  newMetadataImage,
} from '../core/metadata/image.ts';
import { replay } from '../core/metadata/replay.ts';
import type { CommittedBatch } from './metadata-log-tail.ts';
import type { LoadedSnapshot } from './metadata-snapshots.ts';

export class MetadataLoader {
  /** The number of snapshots loaded, including the one at startup. */
  snapshotCount: number;
  /** The number of changes that this node could not apply, such as configs that are invalid here. */
  applyErrorCount: number;
  /** Whether any batch was committed since startup, which means that a leader has reported the high watermark. */
  hasCommitted: boolean;
  /** The epoch in which each broker last served, if it has been fenced or has registered since the last snapshot. */
  readonly lastServingEpochs: Map<number, number> = new Map();
  private committed: MetadataImage;
  private readonly intact: IntactReplicas;

  constructor(intact: IntactReplicas) {
    this.intact = intact;
    this.snapshotCount = 0;
    this.applyErrorCount = 0;
    this.hasCommitted = false;
    this.committed = newMetadataImage();
  }

  get image(): MetadataImageView {
    return this.committed;
  }

  /** Replaces the image with a snapshot's, and returns the difference from the previous image. */
  applySnapshot(snapshot: LoadedSnapshot): MetadataDelta {
    const before = this.committed;
    const image = newMetadataImage();
    const discarded = newMetadataDelta(true);
    for (const record of snapshot.records) replay(image, record, discarded);
    image.metadataOffset = snapshot.endOffset - 1;
    image.metadataEpoch = snapshot.quorumEpoch;
    image.metadataTimestampMs = snapshot.lastContainedLogTimestampMs;
    this.committed = image;
    this.intact.clear();
    this.lastServingEpochs.clear();
    this.snapshotCount++;
    return metadataDeltaBetween(before, image);
  }

  /** Applies committed batches. Returns the delta, or null if nothing relevant to a broker has changed. */
  apply(batches: readonly CommittedBatch[]): MetadataDelta | null {
    this.hasCommitted = true;
    const delta = newMetadataDelta();
    for (const batch of batches) this.applyBatch(batch, delta);
    finishDelta(delta);
    return isEmptyDelta(delta) ? null : delta;
  }

  /** Returns a copy of the image, as the working copy for a newly active controller. */
  cloneImage(): MetadataImage {
    return cloneMetadataImage(this.committed);
  }

  private applyBatch(batch: CommittedBatch, delta: MetadataDelta): void {
    const image = this.committed;
    for (const record of batch.records) {
      this.intact.onRecord(image, record);
      if (
        record.kind === 'RegisterBrokerRecord' ||
        record.kind === 'BrokerRegistrationChangeRecord'
      ) {
        const before = image.brokers.get(record.brokerId);
        if (before?.fenced === false)
          this.lastServingEpochs.set(record.brokerId, before.brokerEpoch);
      }
      replay(image, record, delta);
    }
    image.metadataOffset = batch.lastOffset;
    image.metadataEpoch = batch.quorumEpoch;
    image.metadataTimestampMs = batch.timestampMs;
  }
}
