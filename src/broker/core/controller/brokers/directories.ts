/** Queries about the log directories that brokers have registered with the controller (KIP-858). */
import type { Uuid } from '../../../../base/uuid.ts';
import { MetadataVersion } from '../../metadata/features.ts';
import {
  type BrokerImage,
  DIRECTORY_LOST,
  DIRECTORY_MIGRATING,
  DIRECTORY_UNASSIGNED,
  type MetadataImageView,
  metadataVersionOf,
  type PartitionImage,
} from '../../metadata/image.ts';

/** Returns true for the first 100 directory ids, which identify no real directory (DirectoryId.reserved). */
export function isReservedDirectory(directoryId: Uuid): boolean {
  const bytes = Buffer.from(directoryId, 'base64url');
  return bytes.readBigUInt64BE(0) === 0n && bytes.readBigUInt64BE(8) < 100n;
}

/**
 * Returns whether the broker's log directory is online. A broker that registered before directory ids existed lists no
 * directories. Any directory of such a broker counts as online, because the broker shuts down when all of them fail.
 */
export function hasOnlineDirectory(broker: BrokerImage, directoryId: Uuid): boolean {
  if (directoryId === DIRECTORY_UNASSIGNED || directoryId === DIRECTORY_MIGRATING) return true;
  if (directoryId === DIRECTORY_LOST) return false;
  return broker.logDirs.length === 0 || broker.logDirs.includes(directoryId);
}

/** Returns whether the partition's replica on broker `brokerId` is in an online log directory. */
export function isOnlineDirectory(
  image: MetadataImageView,
  partition: PartitionImage,
  brokerId: number,
): boolean {
  const broker = image.brokers.get(brokerId);
  if (broker === undefined) return false;
  const at = partition.replicas.indexOf(brokerId);
  return at < 0 || hasOnlineDirectory(broker, partition.directories[at]!);
}

/**
 * Returns whether no replica is in the log directory in which it last caught up: each directory is gone, or was replaced
 * (`assign-replicas-to-dirs.ts`). A replica that a reassignment is adding may never have caught up, so it does not count.
 */
export function areAllDirectoriesReplaced(
  image: MetadataImageView,
  partition: PartitionImage,
): boolean {
  if (metadataVersionOf(image) < MetadataVersion.DIRECTORY_ASSIGNMENT) return false;
  return partition.replicas.every(
    (brokerId, at) =>
      partition.addingReplicas.includes(brokerId) ||
      partition.directories[at] === DIRECTORY_MIGRATING ||
      !isOnlineDirectory(image, partition, brokerId),
  );
}

/**
 * Returns the log directory for a new replica: the broker's only uncordoned directory, or `DIRECTORY_UNASSIGNED` if
 * there is not exactly one, so that the broker chooses later. Returns `DIRECTORY_MIGRATING` if the broker registered
 * without directory ids.
 */
export function defaultDirectory(image: MetadataImageView, brokerId: number): Uuid {
  const broker = image.brokers.get(brokerId);
  if (broker === undefined) return DIRECTORY_UNASSIGNED;
  if (broker.logDirs.length === 0) return DIRECTORY_MIGRATING;
  const usable = broker.logDirs.filter((dir) => !broker.cordonedLogDirs?.includes(dir));
  return usable.length === 1 ? usable[0]! : DIRECTORY_UNASSIGNED;
}

/** Returns whether the broker has a directory that is not cordoned and so can take new replicas (KIP-1066). */
export function hasUsableDirectory(broker: BrokerImage): boolean {
  const { logDirs, cordonedLogDirs } = broker;
  return logDirs.length === 0 || logDirs.some((dir) => !cordonedLogDirs?.includes(dir));
}
