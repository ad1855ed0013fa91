/** Sets up the minimum that members of a share group need in a cluster: initialized share state for a topic. */
import { requestNode } from './request-node.ts';
import type { SimCluster } from './sim-cluster.ts';

export const GROUP = 'g';
export const STATE_TOPIC = '__share_group_state';

/** Returns the leader according to the first running node, or -1 if there is none. */
export function leaderOf(cluster: SimCluster, topic: string, partition = 0): number {
  const { image } = cluster.nodes.find(({ isUp }) => isUp)!.sim.broker;
  return image.topicsByName.get(topic)?.partitions[partition]?.leader ?? -1;
}

/** Initializes the group's state so that it reads these partitions from offset 0. */
export function initializeGroup(
  cluster: SimCluster,
  topicId: string,
  partitionCount: number,
): void {
  const indexes = Array.from({ length: partitionCount }, (_, partition) => partition);
  const coordinatorKeys = indexes.map((partition) => `${GROUP}:${topicId}:${partition}`);
  const find = (): readonly number[] =>
    requestNode(cluster, 1, 'FindCoordinator', 6, { keyType: 2, coordinatorKeys }).coordinators.map(
      ({ nodeId }) => nodeId,
    );
  cluster.runUntil(() => find().every((nodeId) => nodeId > 0), 'the share coordinators');
  const coordinators = find();
  for (const partition of indexes) {
    const partitions = [{ partition, stateEpoch: 1, startOffset: 0 }];
    const state = { groupId: GROUP, topics: [{ topicId, partitions }] };
    cluster.runUntil(() => {
      const nodeId = coordinators[partition]!;
      const { results } = requestNode(cluster, nodeId, 'InitializeShareGroupState', 0, state);
      return results[0]!.partitions[0]!.errorCode === 0;
    }, 'the state of the group');
  }
}
