import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type {
  MetadataRequest,
  MetadataResponse,
} from '../../../../src/protocol/generated/metadata.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

const NOT_ASKED = -2147483648;

function ask(
  sim: SimBroker,
  version: number,
  names: (string | null)[] | null,
  changes: Partial<MetadataRequest> = {},
): MetadataResponse {
  const topics = names?.map((name) => ({ name, topicId: ZERO_UUID })) ?? null;
  return sim.requestOnce('Metadata', version, {
    topics,
    allowAutoTopicCreation: version < 4,
    includeClusterAuthorizedOperations: false,
    includeTopicAuthorizedOperations: false,
    ...changes,
  });
}

function outcomes(response: MetadataResponse): [string | null, number, number][] {
  return response.topics.map((it) => [it.name, it.errorCode, it.partitions.length]);
}

describe('Metadata', () => {
  const { NONE, UNKNOWN_TOPIC_OR_PARTITION, LEADER_NOT_AVAILABLE } = ErrorCode;
  const IMMEDIATE = 'odradek.auto.create.immediate';

  it.each([
    [{}, UNKNOWN_TOPIC_OR_PARTITION],
    [{ 'odradek.memory': 'true' }, UNKNOWN_TOPIC_OR_PARTITION],
    [{ 'odradek.strict.zookeeper': 'true' }, LEADER_NOT_AVAILABLE],
    [{ [IMMEDIATE]: 'true' }, NONE],
    [{ [IMMEDIATE]: 'true', 'odradek.strict': 'true' }, NONE],
    [{ [IMMEDIATE]: 'false', 'odradek.strict': 'false' }, UNKNOWN_TOPIC_OR_PARTITION],
  ])('with %j, the request that creates a topic gets error %i', (properties, errorCode) => {
    const sim = new SimBroker({ properties });
    createSimTopic(sim, sim.connect(), 'old', 1);
    const askForBoth = () =>
      outcomes(ask(sim, 12, ['old', 'new'], { allowAutoTopicCreation: true }));
    expect(askForBoth()).toEqual([
      ['old', NONE, 1],
      ['new', errorCode, errorCode === NONE ? 1 : 0],
    ]);
    sim.runFor(100);
    expect(askForBoth()[1]).toEqual(['new', NONE, 1]);
  });

  it('with immediate creation, returns the leaders of a missing topic in the same response', () => {
    const sim = new SimBroker({ properties: { 'num.partitions': '3', [IMMEDIATE]: 'true' } });
    const response = ask(sim, 12, ['new', 'bad name', '__cluster_metadata'], {
      allowAutoTopicCreation: true,
    });
    expect(outcomes(response)).toEqual([
      ['new', 0, 3],
      ['bad name', 17, 0],
      ['__cluster_metadata', 3, 0],
    ]);
    expect(response.topics[0]?.partitions[2]).toEqual({
      errorCode: 0,
      partitionIndex: 2,
      leaderId: 1,
      leaderEpoch: 0,
      replicaNodes: [1],
      isrNodes: [1],
      offlineReplicas: [],
    });
    expect(sim.broker.partitions.find('new', 2)?.log).not.toBeNull();
    expect(sim.broker.controller.parkedCount).toBe(0);
  });

  it('creates nothing unless client and broker both allow it', () => {
    const sim = new SimBroker();
    expect(outcomes(ask(sim, 12, ['t']))).toEqual([['t', 3, 0]]);
    const strict = new SimBroker({ properties: { 'auto.create.topics.enable': 'false' } });
    expect(outcomes(ask(strict, 12, ['t'], { allowAutoTopicCreation: true }))).toEqual([
      ['t', 3, 0],
    ]);
    // Before version 4 a client cannot disable automatic topic creation.
    expect(outcomes(ask(sim, 3, ['t']))).toEqual([['t', 3, 0]]);
    expect(outcomes(ask(sim, 12, ['t']))).toEqual([['t', 0, 1]]);
  });

  it('creates the internal topics with their required configs', () => {
    const sim = new SimBroker({ properties: { 'offsets.topic.num.partitions': '4' } });
    const response = ask(sim, 12, ['__consumer_offsets'], { allowAutoTopicCreation: true });
    expect(outcomes(response)).toEqual([['__consumer_offsets', 0, 4]]);
    expect(response.topics[0]?.isInternal).toBe(true);
    expect(sim.broker.partitions.find('__consumer_offsets', 0)?.config.cleanupCompact).toBe(true);
  });

  it('distinguishes a request for all topics from a request for none', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 1);
    const names = (version: number, asked: string[] | null): (string | null)[] =>
      ask(sim, version, asked).topics.map(({ name }) => name);
    expect(names(0, [])).toEqual(['t']);
    expect(names(1, null)).toEqual(['t']);
    expect(names(1, [])).toEqual([]);
    expect(names(13, null)).toEqual(['t']);
  });

  it('accepts topic ids from version 12', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 1);
    const { topicId } = ask(sim, 10, ['t']).topics[0]!;
    const unknown = 'b8tRS7h4TJ2Vt43Dp85v2A';
    const topics = [
      { name: null, topicId },
      { name: 'ignored', topicId: unknown },
    ];
    const byId = ask(sim, 12, null, { topics });
    expect(byId.topics.map((it) => [it.name, it.topicId, it.errorCode])).toEqual([
      ['t', topicId, 0],
      [null, unknown, 100],
    ]);
    const tooEarly = ask(sim, 10, null, { topics });
    expect(tooEarly.brokers).toEqual([]);
    expect(tooEarly.topics.map((it) => it.errorCode)).toEqual([42, 42]);
    expect(ask(sim, 12, [null]).topics[0]?.errorCode).toBe(42);
  });

  it('returns the cluster id, and the brokers on the client’s listener', () => {
    const sim = new SimBroker();
    const response = ask(sim, 10, ['t'], {
      includeClusterAuthorizedOperations: true,
      includeTopicAuthorizedOperations: true,
    });
    expect(response.brokers).toEqual([{ nodeId: 1, host: '127.0.0.1', port: 9092, rack: null }]);
    expect(response.clusterId).toBe(sim.broker.quorum.clusterId);
    expect(response.controllerId).toBe(1);
    expect(response.clusterAuthorizedOperations).toBe(8096);
    expect(response.topics[0]?.topicAuthorizedOperations).toBe(3576);
    expect(ask(sim, 10, ['t']).clusterAuthorizedOperations).toBe(NOT_ASKED);
  });

  it('supports every version', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 2);
    for (let version = 0; version <= 13; version++) {
      const response = ask(sim, version, ['t', 't']);
      expect(outcomes(response)).toEqual([['t', 0, 2]]);
      expect(response.topics[0]?.partitions[1]).toMatchObject({ leaderId: 1, isrNodes: [1] });
    }
  });

  it('reports the same topic with a new leader epoch after a crash', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 2);
    const before = ask(sim, 13, ['t']).topics[0]!;
    sim.restart('process');
    const after = ask(sim, 13, ['t']).topics[0]!;
    expect(after.topicId).toBe(before.topicId);
    expect(after.partitions.map((it) => [it.leaderId, it.leaderEpoch > 0])).toEqual([
      [1, true],
      [1, true],
    ]);
  });
});

describe('DescribeTopicPartitions', () => {
  function page(
    sim: SimBroker,
    names: string[],
    limit: number,
    cursor: [string, number] | null = null,
  ): { topics: [string | null, number, number[]][]; next: [string, number] | null } {
    const response = sim.requestOnce('DescribeTopicPartitions', 0, {
      topics: names.map((name) => ({ name })),
      responsePartitionLimit: limit,
      cursor: cursor === null ? null : { topicName: cursor[0], partitionIndex: cursor[1] },
    });
    const { nextCursor } = response;
    return {
      topics: response.topics.map((it) => [
        it.name,
        it.errorCode,
        it.partitions.map(({ partitionIndex }) => partitionIndex),
      ]),
      next: nextCursor === null ? null : [nextCursor.topicName, nextCursor.partitionIndex],
    };
  }

  it('pages through the topics in name order', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 'b', 4);
    createSimTopic(sim, sim.connect(), 'a', 3);
    expect(page(sim, ['b', 'a'], 2)).toEqual({ topics: [['a', 0, [0, 1]]], next: ['a', 2] });
    expect(page(sim, ['b', 'a'], 1, ['a', 2])).toEqual({
      topics: [['a', 0, [2]]],
      next: ['b', 0],
    });
    expect(page(sim, [], 5, ['a', 2])).toEqual({
      topics: [
        ['a', 0, [2]],
        ['b', 0, [0, 1, 2, 3]],
      ],
      next: null,
    });
    expect(page(sim, ['b'], 0).next).toEqual(['b', 1]);
  });

  it('returns no partitions for a cursor past the last one', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 'a', 1);
    expect(page(sim, ['a'], 9, ['a', 9])).toEqual({ topics: [['a', 0, []]], next: null });
  });

  it('reports unknown topics, and rejects an invalid cursor', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 'a', 1);
    expect(page(sim, ['nope', 'sp ace', 'a', 'a'], 9).topics).toEqual([
      ['a', 0, [0]],
      ['nope', 3, []],
      ['sp ace', 17, []],
    ]);
    for (const cursor of [
      ['a', -1],
      ['c', 0],
    ] as [string, number][]) {
      expect(page(sim, ['a'], 9, cursor)).toEqual({ topics: [['a', 42, []]], next: null });
    }
  });
});

describe('DescribeCluster', () => {
  it('lists the brokers, and rejects other endpoint types', () => {
    const sim = new SimBroker();
    const common = { includeClusterAuthorizedOperations: true, includeFencedBrokers: true };
    const response = sim.requestOnce('DescribeCluster', 2, { ...common, endpointType: 1 });
    expect(response).toMatchObject({
      errorCode: 0,
      controllerId: 1,
      brokers: [{ brokerId: 1, host: '127.0.0.1', port: 9092, rack: null, isFenced: false }],
      clusterAuthorizedOperations: 8096,
    });
    const codes = [2, 3].map(
      (endpointType) =>
        sim.requestOnce('DescribeCluster', 1, { ...common, endpointType }).errorCode,
    );
    expect(codes).toEqual([114, 115]);
  });

  it('returns UNSUPPORTED_VERSION on a controller whose metadata version has no controller registrations', () => {
    const sim = new SimBroker();
    const describeControllers = () =>
      sim.request(sim.connect('CONTROLLER'), 'DescribeCluster', 2, {
        includeClusterAuthorizedOperations: false,
        includeFencedBrokers: false,
        endpointType: 2,
      }).errorCode;
    expect(describeControllers()).toBe(0);
    (sim.broker.image.features as Map<string, number>).set('metadata.version', 14);
    expect(describeControllers()).toBe(35);
  });
});
