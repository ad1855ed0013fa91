/**
 * The replica lists of a reassignment (PartitionReassignmentReplicas, PartitionReassignmentRevert). During a
 * reassignment the partition has both the old and the new replicas. It completes when all adding replicas are in the
 * ISR. If it removes more replicas than it adds, all remaining replicas must be in the ISR, or the last copy could be
 * lost.
 */
import type { PartitionImage } from '../../metadata/image.ts';

type Replicas = readonly number[];

export type ReassignmentReplicas = {
  readonly replicas: Replicas;
  readonly addingReplicas: Replicas;
  readonly removingReplicas: Replicas;
};

export function isReassigning(
  partition: Pick<PartitionImage, 'addingReplicas' | 'removingReplicas'>,
): boolean {
  return partition.addingReplicas.length > 0 || partition.removingReplicas.length > 0;
}

/**
 * Returns the replica lists for a reassignment to `target`. If an earlier reassignment is still adding a replica that
 * `target` includes, that replica stays in `addingReplicas`, so that a cancellation removes it (KIP-455).
 *
 * Departure from Apache Kafka 4.3.1, which forgets that such a replica is being added, and waits forever for an adding
 * replica that `target` omits.
 */
export function reassignmentReplicas(
  current: Pick<PartitionImage, 'replicas' | 'addingReplicas'>,
  target: Replicas,
): ReassignmentReplicas {
  const removingReplicas = without(current.replicas, target).sort((a, b) => a - b);
  const stillAdding = current.addingReplicas.filter((replica) => target.includes(replica));
  const addingReplicas = [...stillAdding, ...without(target, current.replicas)];
  addingReplicas.sort((a, b) => a - b);
  return { replicas: [...target, ...removingReplicas], addingReplicas, removingReplicas };
}

/**
 * Returns the partition's replicas and ISR after its reassignment completes. Returns null if no reassignment is in
 * progress, or if the reassignment cannot complete yet.
 */
export function completedReassignment(
  partition: ReassignmentReplicas & { readonly isr: Replicas },
): (ReassignmentReplicas & { readonly isr: Replicas }) | null {
  if (!isReassigning(partition)) return null;
  const isr = without(partition.isr, partition.removingReplicas);
  const replicas = without(partition.replicas, partition.removingReplicas);
  if (partition.removingReplicas.length > 0 && (isr.length === 0 || replicas.length === 0)) {
    return null;
  }
  const isShrinking = partition.addingReplicas.length < partition.removingReplicas.length;
  const needed = isShrinking ? replicas : partition.addingReplicas;
  if (!needed.every((replica) => isr.includes(replica))) return null;
  return { isr, replicas, addingReplicas: [], removingReplicas: [] };
}

export type RevertedReassignment = {
  readonly replicas: Replicas;
  readonly isr: Replicas;
  /**
   * True if cancelling the reassignment needs an unclean election, because none of the original replicas is in the ISR.
   * The first original replica would become the leader.
   */
  readonly isUnclean: boolean;
};

/** Returns the replicas and ISR after cancelling the reassignment, that is, without the adding replicas. */
export function revertedReassignment(partition: PartitionImage): RevertedReassignment {
  const replicas = without(partition.replicas, partition.addingReplicas);
  const isr = without(partition.isr, partition.addingReplicas);
  return isr.length > 0
    ? { replicas, isr, isUnclean: false }
    : { replicas, isr: replicas.slice(0, 1), isUnclean: true };
}

function without(replicas: Replicas, gone: Replicas): number[] {
  return replicas.filter((replica) => !gone.includes(replica));
}
