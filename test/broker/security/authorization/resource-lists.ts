/**
 * The lists in requests whose elements are authorized one by one. `resource-lists.test.ts` builds the requests from the
 * protocol's schemas, and fails if a list that can name a resource is in neither table of this file.
 */
import { batchOf } from '../../../simulator/topics.ts';

/** What exists before each request. The group has committed offsets for both topics of the list. */
export type Scene = {
  readonly groupId: string;
  /** An id that no group has yet. */
  readonly newGroupId: string;
  readonly producer: { transactionalId: string; producerId: number; producerEpoch: number };
};

export type ResourceList = {
  /** The API and the path of the list, such as `OffsetFetch.groups.topics`. */
  readonly path: string;
  /** The operation that is denied on one of the two resources. */
  readonly operation: string;
  /** The default is TOPIC. */
  readonly type?: 'TOPIC' | 'GROUP' | 'TRANSACTIONAL_ID';
  /** The field that names the resource, if the schema has no such field, or several in one version. */
  readonly key?: string;
  readonly firstVersion?: number;
  /** The other fields of each element. */
  readonly element?: (scene: Scene) => object;
  /** The other fields of the request. A list on the path has one element. */
  readonly request?: (scene: Scene) => object;
  /** A request that comes first: an API, and the fields for its newest version. */
  readonly before?: (scene: Scene, topics: readonly string[]) => readonly [string, object];
  /** The resources must not exist yet. */
  readonly isNew?: true;
  /** The request changes the allowed resource. */
  readonly writes?: true;
  /** The only internal topic that shows a change, because the group's records list all of its topics. */
  readonly storedIn?: string;
  /** The response has one error code for the whole request. */
  readonly failsWhole?: true;
};

const timeoutMs = 1000;
const CONFIG_TYPES = { TOPIC: 2, GROUP: 32 } as const;
const offsets = () => ({ partitions: [{ partitionIndex: 0, committedOffset: 1 }] });
const indexes = () => ({ partitionIndexes: [0] });
const inGroup = ({ groupId }: Scene) => ({ groupId });
const joining = ({ newGroupId }: Scene) => ({
  groupId: newGroupId,
  memberId: 'm',
  rebalanceTimeoutMs: 1000,
});

const recordLists: readonly ResourceList[] = [
  {
    path: 'Produce.topicData',
    operation: 'WRITE',
    element: () => ({ partitionData: [{ index: 0, records: batchOf(['more']) }] }),
    request: () => ({ acks: 1, timeoutMs }),
    writes: true,
  },
  {
    path: 'Produce.topicData',
    operation: 'WRITE',
    firstVersion: 12,
    element: ({ producer: { producerId, producerEpoch } }) => {
      const options = { isTransactional: true, producerId, producerEpoch, baseSequence: 0 };
      return { partitionData: [{ index: 0, records: batchOf(['more'], options) }] };
    },
    request: ({ producer }) => ({ ...producer, acks: -1, timeoutMs }),
    writes: true,
  },
  {
    path: 'Fetch.topics',
    operation: 'READ',
    element: () => ({ partitions: [{ partition: 0, partitionMaxBytes: 1000 }] }),
  },
  {
    path: 'ListOffsets.topics',
    operation: 'DESCRIBE',
    element: () => ({ partitions: [{ timestamp: -1 }] }),
    request: () => ({ replicaId: -1 }),
  },
  {
    path: 'OffsetForLeaderEpoch.topics',
    operation: 'DESCRIBE',
    element: () => ({ partitions: [{ partition: 0 }] }),
  },
  {
    path: 'DeleteRecords.topics',
    operation: 'DELETE',
    element: () => ({ partitions: [{ offset: 1 }] }),
    request: () => ({ timeoutMs }),
    writes: true,
  },
  { path: 'DescribeProducers.topics', operation: 'READ', element: indexes },
];

const topicLists: readonly ResourceList[] = [
  { path: 'Metadata.topics', operation: 'DESCRIBE', key: 'name' },
  {
    path: 'Metadata.topics',
    operation: 'DESCRIBE',
    key: 'topicId',
    firstVersion: 12,
    element: () => ({ name: null }),
  },
  { path: 'Metadata.topics', operation: 'CREATE', key: 'name', isNew: true, writes: true },
  { path: 'DescribeTopicPartitions.topics', operation: 'DESCRIBE' },
  {
    path: 'CreateTopics.topics',
    operation: 'CREATE',
    element: () => ({ numPartitions: 1, replicationFactor: 1 }),
    isNew: true,
    writes: true,
  },
  {
    path: 'CreatePartitions.topics',
    operation: 'ALTER',
    element: () => ({ count: 2, assignments: null }),
    request: () => ({ timeoutMs }),
    writes: true,
  },
  ...[
    { path: 'DeleteTopics.topicNames' },
    { path: 'DeleteTopics.topics', key: 'name' },
    { path: 'DeleteTopics.topics', key: 'topicId', element: () => ({ name: null }) },
  ].map((list): ResourceList => {
    return { ...list, operation: 'DELETE', request: () => ({ timeoutMs }), writes: true };
  }),
];

const configLists = (['TOPIC', 'GROUP'] as const).flatMap((type): ResourceList[] => {
  const name = type === 'TOPIC' ? 'retention.ms' : 'consumer.session.timeout.ms';
  const element = () => ({
    resourceType: CONFIG_TYPES[type],
    configurationKeys: [name],
    configs: [{ name, value: '50000' }],
  });
  const list = { type, key: 'resourceName', element };
  const change = { ...list, operation: 'ALTER_CONFIGS', writes: true } as const;
  return [
    { ...list, path: 'DescribeConfigs.resources', operation: 'DESCRIBE_CONFIGS' },
    { ...change, path: 'AlterConfigs.resources' },
    { ...change, path: 'IncrementalAlterConfigs.resources' },
  ];
});

const groupLists: readonly ResourceList[] = [
  {
    path: 'OffsetCommit.topics',
    operation: 'READ',
    element: offsets,
    request: inGroup,
    writes: true,
  },
  {
    path: 'OffsetDelete.topics',
    operation: 'READ',
    element: offsets,
    request: inGroup,
    writes: true,
  },
  { path: 'OffsetFetch.topics', operation: 'DESCRIBE', element: indexes, request: inGroup },
  {
    path: 'OffsetFetch.groups.topics',
    operation: 'DESCRIBE',
    element: indexes,
    request: (scene) => ({ groups: [inGroup(scene)] }),
  },
  { path: 'DeleteGroups.groupsNames', operation: 'DELETE', type: 'GROUP', writes: true },
  ...[
    'OffsetFetch.groups',
    'FindCoordinator.coordinatorKeys',
    'DescribeGroups.groups',
    'ConsumerGroupDescribe.groupIds',
    'ShareGroupDescribe.groupIds',
    'StreamsGroupDescribe.groupIds',
    'DescribeShareGroupOffsets.groups',
  ].map((path): ResourceList => ({ path, operation: 'DESCRIBE', type: 'GROUP' })),
  ...['Consumer', 'Share'].map(
    (kind): ResourceList => ({
      path: `${kind}GroupHeartbeat.subscribedTopicNames`,
      operation: 'DESCRIBE',
      request: (scene) => ({ ...joining(scene), topicPartitions: [] }),
      failsWhole: true,
    }),
  ),
  ...[
    'sourceTopics',
    'stateChangelogTopics',
    'repartitionSinkTopics',
    'repartitionSourceTopics',
  ].map(
    (name): ResourceList => ({
      path: `StreamsGroupHeartbeat.topology.subtopologies.${name}`,
      operation: 'DESCRIBE',
      request: (scene) => ({ ...joining(scene), topology: { subtopologies: [{}] } }),
      failsWhole: true,
    }),
  ),
];

const inShareGroup = ({ newGroupId }: Scene) => ({ groupId: newGroupId, memberId: 'm' });
const startOffsets = { partitions: [{ partitionIndex: 0, startOffset: 0 }] };

export function initializeShareGroup(scene: Scene, topics: readonly string[]): [string, object] {
  const listed = topics.map((topicName) => ({ topicName, ...startOffsets }));
  return ['AlterShareGroupOffsets', { ...inShareGroup(scene), topics: listed }];
}

const shareLists: readonly ResourceList[] = [
  {
    path: 'ShareFetch.topics',
    operation: 'READ',
    element: () => ({ partitions: [{ partitionIndex: 0 }] }),
    request: (scene) => ({ ...inShareGroup(scene), maxWaitMs: 1000, maxRecords: 9, batchSize: 9 }),
    before: initializeShareGroup,
  },
  ...['ShareFetch', 'ShareAcknowledge'].map(
    (api): ResourceList => ({
      path: `${api}.topics`,
      operation: 'READ',
      element: () => ({ partitions: [{ acknowledgementBatches: [{ acknowledgeTypes: [1] }] }] }),
      request: (scene) => ({ ...inShareGroup(scene), shareSessionEpoch: -1 }),
      before: (scene) => ['ShareFetch', inShareGroup(scene)],
    }),
  ),
  {
    path: 'DescribeShareGroupOffsets.groups.topics',
    operation: 'DESCRIBE',
    element: () => ({ partitions: [0] }),
    request: (scene) => ({ groups: [inShareGroup(scene)] }),
    before: initializeShareGroup,
  },
  {
    path: 'AlterShareGroupOffsets.topics',
    operation: 'READ',
    element: () => startOffsets,
    request: inShareGroup,
    writes: true,
  },
  {
    path: 'DeleteShareGroupOffsets.topics',
    operation: 'READ',
    request: inShareGroup,
    before: initializeShareGroup,
    writes: true,
    storedIn: '__share_group_state',
  },
];

const transactionLists: readonly ResourceList[] = [
  {
    path: 'FindCoordinator.coordinatorKeys',
    operation: 'DESCRIBE',
    type: 'TRANSACTIONAL_ID',
    request: () => ({ keyType: 1 }),
  },
  {
    path: 'DescribeTransactions.transactionalIds',
    operation: 'DESCRIBE',
    type: 'TRANSACTIONAL_ID',
  },
  {
    path: 'AddPartitionsToTxn.v3AndBelowTopics',
    operation: 'WRITE',
    element: () => ({ partitions: [0] }),
    request: ({ producer }) => ({
      v3AndBelowTransactionalId: producer.transactionalId,
      v3AndBelowProducerId: producer.producerId,
      v3AndBelowProducerEpoch: producer.producerEpoch,
    }),
  },
  {
    path: 'TxnOffsetCommit.topics',
    operation: 'READ',
    element: offsets,
    request: ({ producer, groupId }) => ({ ...producer, groupId }),
    before: ({ producer, groupId }) => ['AddOffsetsToTxn', { ...producer, groupId }],
    writes: true,
  },
];

export const RESOURCE_LISTS: readonly ResourceList[] = [
  ...recordLists,
  ...topicLists,
  ...configLists,
  ...groupLists,
  ...shareLists,
  ...transactionLists,
];

/** The lists with text or ids in their elements that need no authorization, by reason. */
export const OTHER_LISTS: Readonly<Record<string, readonly string[]>> = {
  'these versions of the request need CLUSTER_ACTION': [
    'AddPartitionsToTxn.transactions',
    'AddPartitionsToTxn.transactions.topics',
  ],
  'the client only gives up, or reports, partitions that it was granted': [
    'Fetch.forgottenTopicsData',
    'ShareFetch.forgottenTopicsData',
    'ConsumerGroupHeartbeat.topicPartitions',
  ],
  'the list filters a response whose entries are authorized': [
    'ListGroups.statesFilter',
    'ListGroups.typesFilter',
    'ListTransactions.stateFilters',
    'DescribeDelegationToken.owners',
  ],
  'the coordinator rejects regular expressions': [
    'StreamsGroupHeartbeat.topology.subtopologies.sourceTopicRegex',
  ],
  'the elements are no resources': [
    'Fetch.topics.partitions',
    'OffsetCommit.topics.partitions',
    'TxnOffsetCommit.topics.partitions',
    'JoinGroup.protocols',
    'SyncGroup.assignments',
    'LeaveGroup.members',
    'CreateTopics.topics.configs',
    'DescribeConfigs.resources.configurationKeys',
    'AlterConfigs.resources.configs',
    'IncrementalAlterConfigs.resources.configs',
    'CreateDelegationToken.renewers',
    ...[
      'topology.subtopologies',
      'topology.subtopologies.stateChangelogTopics.topicConfigs',
      'topology.subtopologies.repartitionSourceTopics.topicConfigs',
      'activeTasks',
      'standbyTasks',
      'warmupTasks',
      'clientTags',
      'taskOffsets',
      'taskEndOffsets',
    ].map((path) => `StreamsGroupHeartbeat.${path}`),
  ],
  'the names only label a graph, and the broker does not access the topics': [
    'subtopologies',
    'subtopologies.nodes',
    ...['subtopologies.nodes', 'globalStores.source', 'globalStores.processor'].flatMap((node) =>
      ['sourceTopics', 'stores', 'successors'].map((list) => `${node}.${list}`),
    ),
  ].map((path) => `StreamsGroupTopologyDescriptionUpdate.topologyDescription.${path}`),
};
