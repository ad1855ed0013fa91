/**
 * Builds the endpoint information for Interactive Queries: the partitions that each member with a user endpoint hosts
 * (EndpointToPartitionsManager).
 */
import type {
  StreamsGroupHeartbeatResponseEndpointToPartitions,
  StreamsGroupHeartbeatResponseTopicPartition,
} from '../../../../protocol/generated/streams-group-heartbeat.ts';
import type { Decision } from '../group-state.ts';
import type { StreamsGroupView, StreamsMember } from './streams-hard.ts';
import { taskIdsOf } from './streams-reconcile.ts';
import { streamsSoftOf } from './streams-soft.ts';
import type { TaskIds } from './task-assignor.ts';

/**
 * Returns the active and standby partitions of each member that has a user endpoint. `sender` is the member that sent
 * the current heartbeat, with its updates applied; it is listed last.
 */
export function endpointPartitions(
  d: Decision,
  group: StreamsGroupView,
  sender: StreamsMember,
): StreamsGroupHeartbeatResponseEndpointToPartitions[] {
  const others = [...group.memberById.values()].filter((it) => it.memberId !== sender.memberId);
  return [...others, sender].flatMap(({ userEndpoint, assigned }) => {
    if (userEndpoint === null) return [];
    const { host, port } = userEndpoint;
    const activePartitions = topicPartitions(d, group, taskIdsOf(assigned.active));
    const standbyPartitions = topicPartitions(d, group, assigned.standby);
    return [{ userEndpoint: { host, port }, activePartitions, standbyPartitions }];
  });
}

function topicPartitions(
  d: Decision,
  { groupId }: StreamsGroupView,
  tasks: TaskIds,
): StreamsGroupHeartbeatResponseTopicPartition[] {
  const subtopologyById = streamsSoftOf(d.soft, groupId).resolvedTopology?.configured
    .subtopologyById;
  return [...tasks].flatMap(([subtopologyId, numbers]) => {
    const topics = subtopologyById?.get(subtopologyId)?.sourceTopics ?? [];
    return topics.flatMap((topic) => {
      const count = d.soft.cluster.findTopicByName(topic)?.partitionCount;
      // Skip task numbers that are not partitions of this topic, which may be smaller than the subtopology's other
      // sources.
      const partitions = numbers.filter((task) => count !== undefined && task < count);
      return partitions.length === 0 ? [] : [{ topic, partitions }];
    });
  });
}
