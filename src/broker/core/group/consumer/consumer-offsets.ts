/** The consumer group's part of validating offset commits (modern-offsets.ts): members own partitions by topic id. */
import { ZERO_UUID } from '../../../../base/uuid.ts';
import type { Decision } from '../group-state.ts';
import type { AssignmentEpochLookup } from '../modern/modern-offsets.ts';
import type { ConsumerMember } from './consumer-hard.ts';

export function partitionEpochsOf(d: Decision, member: ConsumerMember): AssignmentEpochLookup {
  return ({ name, topicId }, partition) => {
    const id = topicId === ZERO_UUID ? d.soft.cluster.findTopicByName(name)?.topicId : topicId;
    if (id === undefined) return undefined;
    return (
      member.assigned.get(id)?.get(partition) ?? member.pendingRevocation.get(id)?.get(partition)
    );
  };
}
