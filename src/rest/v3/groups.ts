/** Consumer groups: their members, assignments and lag. */

import { inBatches } from '../../base/collections/batches.ts';
import type { DescribedGroup, DescribedMember } from '../../client/admin/group-description.ts';
import { compareTopicPartitions, topicPartitionKey } from '../../client/partition-offsets.ts';
import {
  type Cluster,
  collection,
  type HandlerContext,
  notFound,
  streamedCollection,
} from './resource.ts';

/** The number of groups that are described concurrently. */
const PARALLEL_MAX = 16;

type GroupSummary = Omit<DescribedGroup, 'members'>;

export async function listGroups({ admin, cluster }: HandlerContext): Promise<object> {
  const listed = await admin.groups.list();
  const ids = listed
    .filter(({ protocolType }) => protocolType === 'consumer' || protocolType === '')
    .map(({ groupId }) => groupId);
  // All groups are described before the response starts, so that an authorization failure can still be sent as a 403.
  // Their members are dropped to save memory.
  const summarize = async (id: string): Promise<GroupSummary> => {
    const { members: _members, ...summary } = await admin.groups.describeConsumers(id);
    return summary;
  };
  const groups: GroupSummary[] = [];
  for (const batch of inBatches(ids, PARALLEL_MAX)) {
    groups.push(...(await Promise.all(batch.map(summarize))));
  }
  const url = cluster.url('consumer-groups');
  return streamedCollection('KafkaConsumerGroupList', url, groups, (group) =>
    describeGroup(cluster, group),
  );
}

export async function getGroup(asked: HandlerContext): Promise<object> {
  return describeGroup(asked.cluster, await findGroup(asked));
}

export async function listConsumers(asked: HandlerContext): Promise<object> {
  const { cluster } = asked;
  const { groupId, members } = await findGroup(asked);
  const data = members.map((member) => describeConsumer(cluster, groupId, member));
  const url = cluster.url('consumer-groups', groupId, 'consumers');
  return collection('KafkaConsumerList', url, data);
}

export async function getConsumer(asked: HandlerContext): Promise<object> {
  const { groupId, members } = await findGroup(asked);
  return describeConsumer(asked.cluster, groupId, findMember(asked, members));
}

export async function listAssignments(asked: HandlerContext): Promise<object> {
  const { cluster } = asked;
  const { groupId, members } = await findGroup(asked);
  const { memberId, assignment } = findMember(asked, members);
  const data = assignment.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => describeAssignment(cluster, groupId, memberId, topic, partition)),
  );
  const url = cluster.url('consumer-groups', groupId, 'consumers', memberId, 'assignments');
  return collection('KafkaConsumerAssignmentList', url, data);
}

export async function getAssignment(asked: HandlerContext): Promise<object> {
  const { groupId, members } = await findGroup(asked);
  const { memberId, assignment } = findMember(asked, members);
  const { topic: name, partition: wanted } = asked.params;
  const ofTopic = assignment.find(({ topic }) => topic === name);
  const partition = ofTopic?.partitions.find((it) => String(it) === wanted);
  if (partition === undefined) throw notFound();
  return describeAssignment(asked.cluster, groupId, memberId, name!, partition);
}

export async function listLags(asked: HandlerContext): Promise<object> {
  const { cluster } = asked;
  const group = await findGroup(asked);
  const lags = await fetchLags(asked, group);
  if (lags.length === 0) throw notFound('Consumer lags not found.');
  const url = cluster.url('consumer-groups', group.groupId, 'lags');
  return streamedCollection('KafkaConsumerLagList', url, lags, (lag) =>
    describeLag(cluster, group.groupId, lag),
  );
}

export async function getLag(asked: HandlerContext): Promise<object> {
  const group = await findGroup(asked);
  const { topic, partition } = asked.params;
  const lags = await fetchLags(asked, group);
  const found = lags.find((it) => it.topic === topic && String(it.partition) === partition);
  if (found === undefined) throw notFound('Consumer lag not found.');
  return describeLag(asked.cluster, group.groupId, found);
}

export async function getLagSummary(asked: HandlerContext): Promise<object> {
  const { cluster } = asked;
  const group = await findGroup(asked);
  const { groupId } = group;
  const lags = await fetchLags(asked, group);
  const [largest] = lags;
  if (largest === undefined) throw notFound('Consumer group offsets could not be found.');
  const { topic, partition, member } = largest;
  const memberId = member?.memberId ?? '';
  const url = cluster.url('consumer-groups', groupId, 'lag-summary');
  const name = [['consumer-group', groupId] as const, ['lag-summary', null] as const];
  return cluster.resource('KafkaConsumerGroupLagSummary', url, name, {
    consumer_group_id: groupId,
    max_lag_consumer_id: memberId,
    max_lag_instance_id: member?.instanceId ?? null,
    max_lag_client_id: member?.clientId ?? '',
    max_lag_topic_name: topic,
    max_lag_partition_id: partition,
    max_lag: largest.lag,
    total_lag: lags.reduce((sum, { lag }) => sum + lag, 0),
    max_lag_consumer: cluster.related('consumer-groups', groupId, 'consumers', memberId),
    max_lag_partition: cluster.related('topics', topic, 'partitions', partition),
  });
}

type Lag = {
  readonly topic: string;
  readonly partition: number;
  readonly currentOffset: number;
  readonly endOffset: number;
  readonly lag: number;
  /** The member to which the partition is assigned. */
  readonly member: DescribedMember | undefined;
};

/**
 * Returns the group's lag for each partition with a committed offset, largest first. Omits partitions whose end offset
 * is unavailable.
 */
async function fetchLags({ admin }: HandlerContext, group: DescribedGroup): Promise<Lag[]> {
  const { groupId, members } = group;
  const committed = await admin.groups.offsets(groupId);
  const ends = await admin.offsets.ends(committed, { isCommittedOnly: true });
  const memberByPartition = new Map<string, DescribedMember>();
  for (const member of members) {
    for (const { topic, partitions } of member.assignment) {
      for (const partition of partitions) {
        memberByPartition.set(topicPartitionKey({ topic, partition }), member);
      }
    }
  }
  const lags = committed.flatMap(({ topic, partition, offset: currentOffset }) => {
    const key = topicPartitionKey({ topic, partition });
    const end = ends.get(key);
    if (end === undefined) return [];
    const lag = end - currentOffset;
    const member = memberByPartition.get(key);
    return [{ topic, partition, currentOffset, endOffset: end, lag, member }];
  });
  return lags.sort((a, b) => b.lag - a.lag || compareTopicPartitions(a, b));
}

async function findGroup({ admin, params }: HandlerContext): Promise<DescribedGroup> {
  const groupId = params['group']!;
  const group = await admin.groups.describeConsumers(groupId);
  if (group.state === 'Dead') throw notFound(`Consumer Group ${groupId} could not be found.`);
  return group;
}

function findMember(
  { params }: HandlerContext,
  members: readonly DescribedMember[],
): DescribedMember {
  const member = members.find(({ memberId }) => memberId === params['consumer']);
  if (member === undefined) throw notFound();
  return member;
}

function describeGroup(cluster: Cluster, group: GroupSummary): object {
  const { groupId, state, coordinatorId } = group;
  const url = cluster.url('consumer-groups', groupId);
  return cluster.resource('KafkaConsumerGroup', url, [['consumer-group', groupId]], {
    consumer_group_id: groupId,
    is_simple: group.protocolType === '',
    partition_assignor: group.assignor,
    // Convert the state to upper snake case: PreparingRebalance becomes PREPARING_REBALANCE.
    state: state.replace(/(?<=[a-z])[A-Z]/g, '_$&').toUpperCase(),
    coordinator: cluster.related('brokers', coordinatorId),
    consumers: cluster.related('consumer-groups', groupId, 'consumers'),
    lag_summary: cluster.related('consumer-groups', groupId, 'lag-summary'),
  });
}

function describeConsumer(
  cluster: Cluster,
  groupId: string,
  { memberId, instanceId, clientId }: DescribedMember,
): object {
  const path = ['consumer-groups', groupId, 'consumers', memberId] as const;
  const name = [['consumer-group', groupId] as const, ['consumer', memberId] as const];
  return cluster.resource('KafkaConsumer', cluster.url(...path), name, {
    consumer_group_id: groupId,
    consumer_id: memberId,
    instance_id: instanceId,
    client_id: clientId,
    assignments: cluster.related(...path, 'assignments'),
  });
}

function describeAssignment(
  cluster: Cluster,
  groupId: string,
  memberId: string,
  topic: string,
  partition: number,
): object {
  const place = [topic, 'partitions', partition] as const;
  const ofGroup = ['consumer-groups', groupId] as const;
  const url = cluster.url(...ofGroup, 'consumers', memberId, 'assignments', ...place);
  const name = [
    ['consumer-group', groupId] as const,
    ['consumer', memberId] as const,
    ['assignment', topic] as const,
    ['partition', partition] as const,
  ];
  return cluster.resource('KafkaConsumerAssignment', url, name, {
    consumer_group_id: groupId,
    consumer_id: memberId,
    topic_name: topic,
    partition_id: partition,
    partition: cluster.related('topics', ...place),
    lag: cluster.related(...ofGroup, 'lags', ...place),
  });
}

function describeLag(cluster: Cluster, groupId: string, lag: Lag): object {
  const { topic, partition, member } = lag;
  const url = cluster.url('consumer-groups', groupId, 'lags', topic, 'partitions', partition);
  const name = [
    ['consumer-group', groupId] as const,
    ['lag', topic] as const,
    ['partition', partition] as const,
  ];
  return cluster.resource('KafkaConsumerLag', url, name, {
    consumer_group_id: groupId,
    topic_name: topic,
    partition_id: partition,
    consumer_id: member?.memberId ?? '',
    instance_id: member?.instanceId ?? null,
    client_id: member?.clientId ?? '',
    current_offset: lag.currentOffset,
    log_end_offset: lag.endOffset,
    lag: lag.lag,
  });
}
