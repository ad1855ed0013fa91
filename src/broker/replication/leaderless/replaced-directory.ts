/** Recognizes at startup a replica that is not the one that the cluster last knew, as when a volume was not mounted. */
import { isReservedDirectory } from '../../core/controller/brokers/directories.ts';
import { MetadataVersion } from '../../core/metadata/features.ts';
import {
  DIRECTORY_MIGRATING,
  metadataVersionOf,
  type PartitionImage,
} from '../../core/metadata/image.ts';
import type { Log } from '../../log/log.ts';
import { readTopicIds } from '../../log/recovery/topic-id-checkpoint.ts';
import type { NodeView } from '../../node/node-view.ts';

/** Returns whether the metadata places the replica in a log directory that this broker does not have. */
export function isDirectoryReplaced(
  { image, nodeId }: NodeView,
  { replicas, directories, isr, elr, lastKnownElr }: PartitionImage,
): boolean {
  if (metadataVersionOf(image) < MetadataVersion.DIRECTORY_ASSIGNMENT) return false;
  const assigned = directories[replicas.indexOf(nodeId)]!;
  // An earlier startup has reported the replacement, and the partition has had no leader since.
  if (assigned === DIRECTORY_MIGRATING) return isr.length + elr.length + lastKnownElr.length === 0;
  return !image.brokers.get(nodeId)!.logDirs.includes(assigned) && !isReservedDirectory(assigned);
}

/**
 * Returns whether the partition has continued in another log directory since this log, its only replica, was written. The
 * checkpoints of a log directory do not know a log that an operator has moved there.
 */
export function isFormerLog(node: NodeView, partition: PartitionImage, log: Log): boolean {
  const { replicas, directories } = partition;
  if (replicas.length > 1 || directories[0] === DIRECTORY_MIGRATING) return false;
  if (!isDirectoryReplaced(node, partition)) return false;
  return (
    log.highWatermark > log.logStartOffset ||
    log.checkpointedStartOffset > 0 ||
    readTopicIds(log.store.disk, log.logDirectory.path).has(`${log.topic}-${log.partition}`)
  );
}
