/**
 * A damaged leader yields by reporting its replica as lost, or by asking to be fenced (`replication/repair/replica-repairs.ts`).
 * An ISR can shrink while that request is in flight. The controller ignores the request if it would then start an unclean
 * election. Brokers of Apache Kafka never yield, so their requests keep their meaning.
 */
import type { Uuid } from '../../../../base/uuid.ts';
import type { PartitionImage, TopicView } from '../../metadata/image.ts';
import type { ControllerContext } from '../controller-context.ts';
import { reportsLogEnds } from '../partitions/log-ends.ts';
import { mayElectUncleanly } from '../topics/topic-rules.ts';
import { canLead } from './broker-state.ts';

function mustKeepLeading(
  { image, config }: ControllerContext,
  topic: TopicView,
  partition: PartitionImage,
  brokerId: number,
): boolean {
  return (
    partition.leader === brokerId &&
    partition.replicas.length > 1 &&
    !partition.isr.some((id) => id !== brokerId && canLead(image, partition, id)) &&
    mayElectUncleanly(image, config, topic.name) &&
    reportsLogEnds(image, brokerId)
  );
}

export function mustKeepReplica(
  context: ControllerContext,
  topicId: Uuid,
  partitionIndex: number,
  brokerId: number,
): boolean {
  const topic = context.image.topicsById.get(topicId);
  const partition = topic?.partitions[partitionIndex];
  if (topic === undefined || partition === undefined) return false;
  // A broker also reports a replica as lost if its name collides with another, and it then has no log to lead with.
  const collides = context.soft.namesByCase.findVariant(topic.name) !== undefined;
  return !collides && mustKeepLeading(context, topic, partition, brokerId);
}

export function mustStayUnfenced(context: ControllerContext, brokerId: number): boolean {
  return [...context.image.topicsById.values()].some((topic) =>
    topic.partitions.some((partition) => mustKeepLeading(context, topic, partition, brokerId)),
  );
}
