/**
 * Streams groups on a whole broker (KIP-1071): members, their tasks, and the internal topics that the broker creates.
 */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { StreamsGroupHeartbeatRequestTopology } from '../../../../src/protocol/generated/streams-group-heartbeat.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import type { SimConnection } from '../../../simulator/sim-net.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

const MISSING_INTERNAL_TOPICS = 3;

/** Builds a topology that counts by another key, with a repartition topic and a changelog topic. */
function countTopology(configs: Readonly<Record<string, string>> = {}): Topology {
  const none = {
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  };
  const topicConfigs = Object.entries(configs).map(([key, value]) => ({ key, value }));
  const topic = (name: string) => ({ name, partitions: 0, replicationFactor: 0, topicConfigs });
  return {
    epoch: 0,
    subtopologies: [
      { ...none, subtopologyId: '0', sourceTopics: ['in'], repartitionSinkTopics: ['by-key'] },
      {
        ...none,
        subtopologyId: '1',
        repartitionSourceTopics: [topic('by-key')],
        stateChangelogTopics: [topic('counts')],
      },
    ],
  };
}

type Topology = StreamsGroupHeartbeatRequestTopology;

class Application {
  readonly sim: SimBroker;
  connection: SimConnection;

  constructor(properties: Readonly<Record<string, string>> = {}) {
    const few = { 'offsets.topic.num.partitions': '2' };
    this.sim = new SimBroker({ properties: { ...few, ...properties } });
    this.connection = this.sim.connect();
    createSimTopic(this.sim, this.connection, 'in', 3);
    const request = { keyType: 0, coordinatorKeys: ['g'] };
    this.sim.request(this.connection, 'FindCoordinator', 6, request);
  }

  beat(memberId: string, memberEpoch: number, more: object) {
    const request = { groupId: 'g', memberId, memberEpoch, endpointInformationEpoch: 0, ...more };
    return this.sim.request(this.connection, 'StreamsGroupHeartbeat', 0, request);
  }

  join(memberId: string, topology: Topology) {
    const nothing = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
    const more = { rebalanceTimeoutMs: 60_000, processId: memberId, topology, ...nothing };
    return this.beat(memberId, 0, more);
  }

  describe() {
    const request = { groupIds: ['g'], includeAuthorizedOperations: false };
    const ask = () =>
      this.sim.request(this.connection, 'StreamsGroupDescribe', 0, request).groups[0]!;
    let group = ask();
    // The coordinator may still be loading, as after a restart.
    while (group.errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) group = ask();
    return group;
  }
}

describe('a streams group', () => {
  it('a streams group gets its internal topics and tasks, and keeps them across a restart', () => {
    const application = new Application();
    const { sim } = application;
    let answer = application.join('a', countTopology({ 'cleanup.policy': 'compact' }));
    expect(answer.status?.map(({ statusCode }) => statusCode)).toContain(MISSING_INTERNAL_TOPICS);
    // The first member waits for the initial rebalance delay of 3 s, and no longer.
    sim.runFor(answer.heartbeatIntervalMs);
    expect(sim.broker.image.topicsByName.get('by-key')?.partitions.length).toBe(3);
    expect(sim.broker.image.topicsByName.get('counts')?.partitions.length).toBe(3);
    answer = application.beat('a', answer.memberEpoch, {});
    const all = ['0', '1'].map((subtopologyId) => ({ subtopologyId, partitions: [0, 1, 2] }));
    expect(answer).toMatchObject({ errorCode: ErrorCode.NONE, status: [], activeTasks: all });
    for (const restart of [false, true]) {
      if (restart) {
        sim.restart('process');
        application.connection = sim.connect();
      }
      expect(application.describe()).toMatchObject({
        errorCode: ErrorCode.NONE,
        groupState: 'Stable',
        topology: {
          epoch: 0,
          subtopologies: [{ sourceTopics: ['in'] }, { stateChangelogTopics: [{ partitions: 3 }] }],
        },
        members: [{ memberId: 'a', processId: 'a', assignment: { activeTasks: all } }],
      });
    }
    const again = application.beat('a', answer.memberEpoch, {});
    expect(again).toMatchObject({ errorCode: ErrorCode.NONE, status: [], activeTasks: null });
  });

  it('a streams group reports why a topic cannot be created, and does not retry with every heartbeat', () => {
    const application = new Application();
    const { sim } = application;
    let answer = application.join('a', countTopology({ 'cleanup.policy': 'burn' }));
    sim.runFor(answer.heartbeatIntervalMs);
    for (let i = 0; i < 2; i++) {
      answer = application.beat('a', answer.memberEpoch, {});
      const detail = answer.status?.find((it) => it.statusCode === MISSING_INTERNAL_TOPICS);
      expect(detail?.statusDetail).toMatch(/; Creation failed: .*cleanup\.policy/);
      expect(answer.heartbeatIntervalMs).toBe(5000);
    }
    expect(sim.broker.image.topicsByName.has('by-key')).toBe(false);
  });

  it('a streams group gets no topics that its members are not authorized to create', () => {
    const application = new Application({
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    });
    const { sim, connection } = application;
    const acl = { resourcePatternType: 3, principal: 'User:ANONYMOUS', host: '*' };
    const [topic, create, describe] = [2, 5, 8];
    const creations = [
      { resourceType: 4, resourceName: 'kafka-cluster', operation: create, permissionType: 2 },
      { resourceType: topic, resourceName: 'by-key', operation: create, permissionType: 2 },
      { resourceType: topic, resourceName: 'by-key', operation: describe, permissionType: 3 },
    ].map((it) => ({ ...acl, ...it }));
    const { results } = sim.request(connection, 'CreateAcls', 3, { creations });
    expect(results.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0]);
    const { errorCode, status } = application.join('a', countTopology());
    expect(errorCode).toBe(ErrorCode.NONE);
    const detail = status?.find((it) => it.statusCode === MISSING_INTERNAL_TOPICS)?.statusDetail;
    expect(detail).toMatch(/; Unauthorized to CREATE on topics by-key\.$/);
    sim.runFor(5000);
    expect(sim.broker.image.topicsByName.has('counts')).toBe(false);
  });

  it('a streams group may not use Kafka internal topics or invalid topic names', () => {
    const application = new Application();
    const [first, second] = countTopology().subtopologies;
    for (const [topic, why] of [
      ['__consumer_offsets', /internal topics __consumer_offsets/],
      ['a b', /Topic names a b are not valid/],
    ] as const) {
      const subtopologies = [{ ...first!, sourceTopics: [topic] }, second!];
      const answer = application.join('a', { epoch: 0, subtopologies });
      expect(answer.errorCode).toBe(ErrorCode.STREAMS_INVALID_TOPOLOGY);
      expect(answer.errorMessage).toMatch(why);
    }
  });

  it('a streams group is rejected if the cluster or the broker has streams groups disabled', () => {
    const { UNSUPPORTED_VERSION } = ErrorCode;
    const without = { 'group.coordinator.rebalance.protocols': 'classic,consumer' };
    expect(new Application(without).join('a', countTopology()).errorCode).toBe(UNSUPPORTED_VERSION);
    const application = new Application();
    const featureUpdates = [{ feature: 'streams.version', maxVersionLevel: 0, upgradeType: 2 }];
    const request = { timeoutMs: 1000, featureUpdates, validateOnly: false };
    const updated = application.sim.request(application.connection, 'UpdateFeatures', 2, request);
    expect(updated.errorCode).toBe(ErrorCode.NONE);
    expect(application.join('a', countTopology()).errorCode).toBe(UNSUPPORTED_VERSION);
    expect(application.describe().errorCode).toBe(UNSUPPORTED_VERSION);
  });
});
