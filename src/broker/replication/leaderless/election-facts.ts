/** Derives from the metadata what keeps a partition from getting a leader. */
import { canLead, isActive } from '../../core/controller/brokers/broker-state.ts';
import { areAllDirectoriesReplaced } from '../../core/controller/brokers/directories.ts';
import type { MetadataImageView, PartitionImage } from '../../core/metadata/image.ts';
import type { ElectionFacts } from '../../core/why/no-leader.ts';

export function electionFacts(image: MetadataImageView, partition: PartitionImage): ElectionFacts {
  const replicas = partition.replicas.toSorted((a, b) => a - b);
  return {
    replicas,
    complete: replicas.filter((id) => partition.isr.includes(id) || partition.elr.includes(id)),
    down: replicas.filter((id) => !isActive(image, id)),
    withoutDirectory: replicas.filter(
      (id) => isActive(image, id) && !canLead(image, partition, id),
    ),
    areAllDirectoriesReplaced: areAllDirectoriesReplaced(image, partition),
    ...(partition.addingReplicas.length > 0 && { adding: partition.addingReplicas }),
  };
}
