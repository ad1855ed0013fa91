/**
 * The replicas that have no log because their directory's name is taken: by a user's file or folder, by a log that has
 * appeared since startup, or by a partition whose name differs only in case. The controller rejects such partitions where
 * it can tell, but it does not see the disks of other nodes. A blocked replica is offline until its name is free.
 */
import type { LogManager } from '../log/manager/log-manager.ts';
import type { SuspectedLoss } from '../log/state/log-store.ts';
import type { Partition } from './partition.ts';

export type BlockedReplica = {
  /** The reason that was last logged, or null. */
  reportedReason: string | null;
  /** Whether the replica was blocked at startup, and so has missed the checks for lost records. */
  readonly isFromStartup: boolean;
  /** What startup has found missing of its former log. */
  readonly losses: SuspectedLoss[];
};

/**
 * Returns why this broker cannot open the replica's log, and the remedy. Returns null if the name is free. `isLate` says
 * that startup did not decide about this replica's directory, because the replica is new or was blocked.
 */
export function whyBlocked(logs: LogManager, partition: Partition, isLate: boolean): string | null {
  const { topic, partitionIndex, topicId } = partition;
  const other = logs.findCaseCollision(topic, partitionIndex, topicId);
  if (other !== undefined) {
    return (
      `its name differs from ${other} only in case, and this broker has a case-insensitive log directory. ` +
      'Delete one of the topics, or reassign it.'
    );
  }
  const foreign = logs.describeForeignEntry(topic, partitionIndex);
  if (foreign !== null) return `${foreign}. Move or rename it, or reassign the partition.`;
  const unloaded = isLate ? logs.findUnloadedLog(topic, partitionIndex) : null;
  if (unloaded === null) return null;
  return `${unloaded} has records that were not there at startup. Restart the broker to load them, or move the folder.`;
}
