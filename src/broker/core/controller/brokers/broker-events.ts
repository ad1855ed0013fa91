/**
 * Partition changes that follow when a broker leaves, returns, or loses a log directory
 * (ReplicationControlManager.handleBroker…, generateLeaderAndIsrUpdates). Leaders and ISRs change in the same decision
 * as the broker's state, so the metadata never shows a fenced leader.
 */
import type { Uuid } from '../../../../base/uuid.ts';
import type { KafkaConfig } from '../../config/kafka-config.ts';
import { MetadataVersion } from '../../metadata/features.ts';
import {
  DIRECTORY_UNASSIGNED,
  type MetadataImageView,
  metadataVersionOf,
  NO_LEADER,
  type PartitionImage,
} from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { decidePartitionChange, type PartitionTarget } from '../partitions/partition-change.ts';
import { PendingPartitions } from '../partitions/pending-partitions.ts';
import { mayElectUncleanly } from '../topics/topic-rules.ts';
import {
  FENCE,
  IN_CONTROLLED_SHUTDOWN,
  isActive,
  isInSyncOrEligible,
  registrationChange,
  UNFENCE,
} from './broker-state.ts';

const NO_BROKER_ID = -1;

type Decision = {
  readonly image: MetadataImageView;
  readonly config: KafkaConfig;
};

type Event = {
  /** The broker to remove from every ISR and from leadership. */
  readonly brokerToRemove?: number;
  /** A broker that may be elected, although the image still shows it as fenced. */
  readonly brokerToAdd?: number;
  /** A broker that restarted after an unclean shutdown and may have lost data. It leaves both the ISR and the ELR. */
  readonly uncleanBroker?: number;
};

/**
 * Updates the ISR and the leader, according to the broker event, of every partition for which `concerns` returns true.
 */
function pushUpdates(
  { image, config }: Decision,
  event: Event,
  concerns: (partition: PartitionImage, original: PartitionImage) => boolean,
  records: MetadataRecord[],
): void {
  const { brokerToRemove = NO_BROKER_ID, brokerToAdd = NO_BROKER_ID, uncleanBroker } = event;
  const isGone = (brokerId: number): boolean =>
    brokerId === brokerToRemove || brokerId === uncleanBroker;
  const isAcceptableLeader = (brokerId: number): boolean =>
    !isGone(brokerId) && (brokerId === brokerToAdd || isActive(image, brokerId));
  const pending = new PendingPartitions(image, records);
  for (const topic of image.topicsById.values()) {
    for (let index = 0; index < topic.partitions.length; index++) {
      const original = topic.partitions[index]!;
      const partition = pending.latest(original);
      if (!concerns(partition, original)) continue;
      const target: PartitionTarget = {
        isr: partition.isr.filter((brokerId) => !isGone(brokerId)),
        isAcceptableLeader,
        election: mayElectUncleanly(image, config, topic.name) ? 'unclean' : 'online',
        ...(uncleanBroker === undefined ? {} : { uncleanReplica: uncleanBroker }),
      };
      const record = decidePartitionChange(image, config, topic, index, target, partition);
      if (record !== null) records.push(record);
    }
  }
}

export function pushBrokerFenced(
  decision: Decision,
  brokerId: number,
  records: MetadataRecord[],
): void {
  const { brokerEpoch } = decision.image.brokers.get(brokerId)!;
  const event = { brokerToRemove: brokerId };
  pushUpdates(decision, event, ({ isr }) => isr.includes(brokerId), records);
  records.push(registrationChange(brokerId, brokerEpoch, { fenced: FENCE }));
}

export function pushBrokerUnfenced(
  decision: Decision,
  brokerId: number,
  brokerEpoch: number,
  records: MetadataRecord[],
): void {
  records.push(registrationChange(brokerId, brokerEpoch, { fenced: UNFENCE }));
  const event = { brokerToAdd: brokerId };
  pushUpdates(decision, event, ({ leader }) => leader === NO_LEADER, records);
}

export function pushBrokerUnregistered(
  decision: Decision,
  brokerId: number,
  records: MetadataRecord[],
): void {
  const { brokerEpoch } = decision.image.brokers.get(brokerId)!;
  const event = { brokerToRemove: brokerId };
  pushUpdates(decision, event, (it) => isInSyncOrEligible(it, brokerId), records);
  records.push({ kind: 'UnregisterBrokerRecord', brokerId, brokerEpoch });
}

export function pushControlledShutdown(
  decision: Decision,
  brokerId: number,
  brokerEpoch: number,
  records: MetadataRecord[],
): void {
  if (decision.image.brokers.get(brokerId)?.inControlledShutdown !== true) {
    const change = { inControlledShutdown: IN_CONTROLLED_SHUTDOWN };
    records.push(registrationChange(brokerId, brokerEpoch, change));
  }
  const event = { brokerToRemove: brokerId };
  pushUpdates(decision, event, ({ isr }) => isr.includes(brokerId), records);
}

/**
 * Adds the records that remove a broker from ISRs and from leadership when it registers again after a restart. After an
 * unclean shutdown the broker may have lost unflushed records, so it also leaves the eligible leader replicas (ELR).
 */
export function pushBrokerRestarted(
  decision: Decision,
  brokerId: number,
  isClean: boolean,
  records: MetadataRecord[],
): void {
  if (!isClean) {
    const event = { uncleanBroker: brokerId };
    pushUpdates(decision, event, (it) => isInSyncOrEligible(it, brokerId), records);
    return;
  }
  const event = { brokerToRemove: brokerId };
  pushUpdates(decision, event, ({ isr }) => isr.includes(brokerId), records);
}

export function pushDirectoriesOffline(
  decision: Decision,
  brokerId: number,
  brokerEpoch: number,
  offlineDirs: readonly Uuid[],
  records: MetadataRecord[],
): void {
  const { image } = decision;
  if (metadataVersionOf(image) < MetadataVersion.DIRECTORY_ASSIGNMENT) return;
  const { logDirs } = image.brokers.get(brokerId)!;
  const newlyOffline = logDirs.filter((dir) => offlineDirs.includes(dir));
  if (newlyOffline.length === 0) return;
  pushReplicasOffline(decision, brokerId, (dir) => newlyOffline.includes(dir), records);
  const stillOnline = logDirs.filter((dir) => !offlineDirs.includes(dir));
  records.push(registrationChange(brokerId, brokerEpoch, { logDirs: stillOnline }));
}

/** Removes the broker from the ISR of each partition whose replica is in an offline directory. */
function pushReplicasOffline(
  decision: Decision,
  brokerId: number,
  isOffline: (directoryId: Uuid) => boolean,
  records: MetadataRecord[],
): void {
  const isAffected = ({ replicas, directories }: PartitionImage): boolean => {
    const at = replicas.indexOf(brokerId);
    return at >= 0 && isOffline(directories[at] ?? DIRECTORY_UNASSIGNED);
  };
  pushUpdates(decision, { brokerToRemove: brokerId }, isAffected, records);
}

/**
 * Removes the broker from the ISR of the partitions whose replicas the broker has just assigned to an offline
 * directory.
 */
export function pushPartitionsOffline(
  decision: Decision,
  brokerId: number,
  partitions: ReadonlySet<PartitionImage>,
  records: MetadataRecord[],
): void {
  const event = { brokerToRemove: brokerId };
  pushUpdates(decision, event, (_, original) => partitions.has(original), records);
}
