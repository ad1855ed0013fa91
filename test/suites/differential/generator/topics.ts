/** Topics, their replicas, and the cluster's description. */
import { behaviourConfig, config } from './configs.ts';
import type { Operation, Script } from './script.ts';

const TIMEOUT_MS = 10_000;
/** With the prefix, this name has the greatest length that Kafka allows. */
const LONGEST_NAME = `~${'n'.repeat(241)}`;

/** Creates the two topics with which every sequence starts. */
export function createFirstTopics(s: Script): void {
  const hasConfigs = s.profile === 'records';
  const topics = ['~a', '~b'].map((name) => ({
    name,
    ...layout(s, 2),
    configs: hasConfigs && s.chance(0.4) ? [behaviourConfig(s)] : [],
  }));
  // The response of this version omits the configs, which keeps a recording short.
  s.add('CreateTopics', { topics, timeoutMs: TIMEOUT_MS }, { v: 4 });
}

/** In a cluster, a request assigns the replicas itself, because Kafka places them at random. */
function layout(s: Script, numPartitions: number) {
  if (!s.isCluster) return { numPartitions, replicationFactor: 1 };
  const size = s.pick(3, 3, 2, 1);
  const assignments = Array.from({ length: numPartitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: replicas(s, size),
  }));
  return { numPartitions: -1, replicationFactor: -1, assignments };
}

function replicas(s: Script, size: number): number[] {
  if (!s.isCluster) return [1];
  return s.pick([1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [3, 2, 1]).slice(0, size);
}

function newTopic(s: Script): string {
  const odd = s.pick(
    '~x.y',
    '~x_y',
    '~bad name',
    '',
    '.',
    '..',
    '~é',
    LONGEST_NAME,
    `${LONGEST_NAME}n`,
  );
  return s.sometimes(s.pick('~a', '~b', '~c', '~d'), odd);
}

function requestedLayout(s: Script) {
  if (!s.isCluster && s.chance(0.85)) {
    return {
      numPartitions: s.sometimes(s.pick(1, 2), -1, -1, 0, -2, 3),
      replicationFactor: s.sometimes(1, -1, -1, 0, 3, -2),
    };
  }
  const size = s.pick(1, 2, 3);
  const assignments = s.pick([0], [0, 1], [1, 0], [1], [0, 2], [0, 0]).map((partitionIndex) => ({
    partitionIndex,
    brokerIds: s.sometimes(replicas(s, size), [2], [1, 1], [], [1, 2], [4]),
  }));
  return { numPartitions: s.mostly(-1, 2), replicationFactor: s.mostly(-1, 1), assignments };
}

function addedReplicas(s: Script): (readonly number[])[] | null {
  if (s.isCluster) return s.some(() => replicas(s, s.pick(3, 3, 2, 1)), [1, 1, 2]);
  const lists = s.sometimes(null, [[1]], [[1], [1]], [[2]], [[1, 1]], [], [[]]);
  return lists && [...lists];
}

function metadataTopic(s: Script, version: number) {
  const { name, topicId } = s.named(s.sometimes(s.topic(), newTopic(s), '__consumer_offsets'));
  return version >= 12 && s.chance(0.2) ? { name: null, topicId } : { name };
}

function featureUpdate(s: Script) {
  const kind = s.pick(
    'metadata',
    'group',
    'transaction',
    'share',
    'streams',
    'eligible.leader.replicas',
  );
  return {
    feature: s.sometimes(`${kind}.version`, 'no.such', ''),
    maxVersionLevel: s.pick(0, 1, 2, 3, 20, 99, -1),
    upgradeType: s.pick(1, 2, 3),
  };
}

export const TOPIC_OPERATIONS: Record<string, Operation> = {
  CreateTopics: (s) =>
    s.add('CreateTopics', {
      timeoutMs: TIMEOUT_MS,
      validateOnly: s.chance(0.15),
      topics: s.some(() => ({
        name: newTopic(s),
        ...requestedLayout(s),
        configs: s.chance(0.5) ? [] : s.some(() => config(s, 'topic')),
      })),
    }),
  RecreateTopic: (s) => {
    const name = s.existingTopic();
    s.add('DeleteTopics', { topics: [{ name }], topicNames: [name], timeoutMs: TIMEOUT_MS });
    const topics = [{ name, ...layout(s, s.pick(1, 2, 3)) }];
    if (s.chance(0.75)) s.add('CreateTopics', { topics, timeoutMs: TIMEOUT_MS });
  },
  CreatePartitions: (s) =>
    s.add('CreatePartitions', {
      timeoutMs: TIMEOUT_MS,
      validateOnly: s.chance(0.15),
      topics: s.some(() => ({
        name: s.topic(),
        count: s.pick(3, 3, 4, 2, 1, s.mostly(3, 0, -1)),
        assignments: addedReplicas(s)?.map((brokerIds) => ({ brokerIds })) ?? null,
      })),
    }),
  DeleteTopics: (s) =>
    s.add('DeleteTopics', {
      timeoutMs: TIMEOUT_MS,
      topicNames: s.some(() => s.topic()),
      topics: s.some(() => {
        const { name, topicId } = s.named();
        return s.mostly(s.pick({ name }, { topicId }), { name, topicId }, {});
      }),
    }),
  Metadata: (s) => {
    // Before version 4, every request creates its topics, whose replicas a cluster would place at random.
    const v = s.version('Metadata', s.isCluster ? 4 : 0);
    const request = {
      topics: s.chance(0.1) ? null : s.some(() => metadataTopic(s, v)),
      allowAutoTopicCreation: !s.isCluster && s.chance(0.3),
      includeClusterAuthorizedOperations: s.chance(0.3),
      includeTopicAuthorizedOperations: s.chance(0.3),
    };
    s.add('Metadata', request, { v });
  },
  DescribeTopicPartitions: (s) =>
    s.add('DescribeTopicPartitions', {
      // An empty list would count the partitions of other sequences towards the limit.
      topics: [{ name: s.topic() }, ...s.some(() => ({ name: s.topic() }))],
      responsePartitionLimit: s.sometimes(2000, 1, 2, 3, 0),
      cursor: s.chance(0.25) ? { topicName: s.topic(), partitionIndex: s.partition() } : null,
    }),
  DescribeCluster: (s) =>
    s.add('DescribeCluster', {
      includeClusterAuthorizedOperations: s.chance(0.5),
      endpointType: s.sometimes(1, 2, 0),
      includeFencedBrokers: s.chance(0.5),
    }),
  ApiVersions: (s) => {
    const request = {
      clientSoftwareName: s.sometimes('test', 'my app', ''),
      clientSoftwareVersion: s.sometimes('1.0', '1.0+build', ''),
    };
    // A client sends this request first on a connection.
    s.add('ApiVersions', request, { actor: `A${s.steps.length}` });
  },
  ElectLeaders: (s) =>
    s.add('ElectLeaders', {
      electionType: s.mostly(s.pick(0, 1), 2),
      // In a cluster, a request without partitions would move the leaders of other sequences.
      topicPartitions:
        !s.isCluster && s.chance(0.15)
          ? null
          : s.some(() => ({ topic: s.topic(), partitions: s.partitions() })),
    }),
  AlterPartitionReassignments: (s) => {
    const target = () => {
      const odd = s.pick(null, [s.setup.nodeCount + 1], [1, 4], [1, 1], [], [-1]);
      return s.chance(s.isCluster ? 0.2 : 0.7) ? odd : replicas(s, s.pick(1, 2, 3));
    };
    const allowReplicationFactorChange = s.chance(0.7);
    const topics = s.some(() => ({
      name: s.topic(),
      partitions: s.some(() => ({ partitionIndex: s.partition(), replicas: target() })),
    }));
    // Odradek applies two targets of one partition in turn, and Kafka both to the original state. No response shows
    // that, but any later leader epoch can differ. No client repeats a partition.
    const seen = new Set<string>();
    for (const topic of s.isCluster ? topics : [])
      topic.partitions = topic.partitions.filter(
        ({ partitionIndex }) => seen.size < seen.add(`${topic.name}:${partitionIndex}`).size,
      );
    s.add('AlterPartitionReassignments', { allowReplicationFactorChange, topics });
  },
  ListPartitionReassignments: (s) =>
    s.add('ListPartitionReassignments', {
      topics: s.chance(0.3)
        ? null
        : s.some(() => ({ name: s.topic(), partitionIndexes: s.partitions() })),
    }),
  DescribeLogDirs: (s) =>
    s.add('DescribeLogDirs', {
      topics: s.chance(0.3)
        ? null
        : s.some(() => ({ topic: s.topic(), partitions: s.partitions() })),
    }),
  AlterReplicaLogDirs: (s) => {
    const topics = s.some(() => ({ name: s.topic(), partitions: s.partitions() }));
    s.add('AlterReplicaLogDirs', {
      dirs: [{ path: s.pick('$logDir', '$logDir', 'relative'), topics }],
    });
  },
  UpdateFeatures: (s) => {
    const request = { validateOnly: true, featureUpdates: s.some(() => featureUpdate(s)) };
    // Version 0 cannot validate only, and a feature's level is shared by all sequences.
    s.add('UpdateFeatures', request, { v: s.version('UpdateFeatures', 1) });
  },
  FindCoordinator: (s) => {
    const keyType = s.mostly(s.pick(0, 1), 2, 3);
    const key = (): string => {
      // With a valid key, Odradek would create a topic that Kafka 3.9 lacks, and that all sequences see.
      if (keyType === 2 && s.isOlderRelease) return '~sg';
      if (keyType === 2) return s.pick('~sg', '~sg:AAAAAAAAAAAAAAAAAAAAAQ:0');
      return keyType === 0 ? s.group() : s.mostly('~tx', '');
    };
    s.add('FindCoordinator', { keyType, key: key(), coordinatorKeys: s.some(key) });
  },
};
