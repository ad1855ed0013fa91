/** Each difference from Apache Kafka that `odradek.strict` removes, and the refusals that no mode does. */
import { describe, expect, it } from 'vitest';
import { ConfigResourceType } from '../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { SimBroker } from '../simulator/sim-broker.ts';
import { SimCluster } from '../simulator/sim-cluster.ts';
import { batchOf, fetchRequest, PRODUCE_BY_NAME, produce } from '../simulator/topics.ts';
import { createSimTopic } from '../support/create-topic.ts';

const { NONE } = ErrorCode;

describe.each([true, false, null])('with odradek.strict=%s', (isStrict) => {
  const mode = isStrict === null ? {} : { 'odradek.strict': String(isStrict) };
  const findCoordinator = (sim: SimBroker, keyType = 0) =>
    sim.requestOnce('FindCoordinator', 6, { keyType, coordinatorKeys: ['g'] }).coordinators[0]!
      .errorCode;

  /** Returns a broker with the topic `t` and a loaded group coordinator. */
  function started(properties = {}): SimBroker {
    const sim = new SimBroker({ properties: { ...mode, ...properties } });
    createSimTopic(sim, sim.connect(), 't', 2);
    findCoordinator(sim);
    sim.runFor(100);
    return sim;
  }

  it('only the value false returns an auto-created topic at once', () => {
    const sim = new SimBroker({ properties: mode });
    const request = { topics: [{ name: 'new' }], allowAutoTopicCreation: true };
    const ask = () => sim.requestOnce('Metadata', 12, request).topics[0]!.errorCode;
    expect(ask()).toBe(isStrict === false ? NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    sim.runFor(100);
    expect(ask()).toBe(NONE);
  });

  it('only strict mode fails the first FindCoordinator request', () => {
    const sim = new SimBroker({ properties: mode });
    expect(findCoordinator(sim)).toBe(isStrict ? ErrorCode.COORDINATOR_NOT_AVAILABLE : NONE);
    sim.runFor(100);
    expect(findCoordinator(sim)).toBe(NONE);
  });

  it('only strict mode needs three brokers for an internal topic with the default replication factor', () => {
    const sim = new SimBroker({ properties: mode });
    findCoordinator(sim, 1);
    sim.runFor(2000);
    expect(findCoordinator(sim, 1)).toBe(isStrict ? ErrorCode.COORDINATOR_NOT_AVAILABLE : NONE);
  });

  it('the broker rejects all partitions if one has no record batch', () => {
    const partitionData = [
      { index: 0, records: batchOf(['valid']) },
      { index: 1, records: Buffer.alloc(100) },
    ];
    const request = { acks: -1, timeoutMs: 1000, topicData: [{ name: 't', partitionData }] };
    const { responses } = started().requestOnce('Produce', PRODUCE_BY_NAME, request);
    expect(responses[0]!.partitionResponses.map(({ errorCode }) => errorCode)).toEqual([
      ErrorCode.CORRUPT_MESSAGE,
      ErrorCode.CORRUPT_MESSAGE,
    ]);
  });

  it('the broker rejects a request whose transactional batches have different epochs', () => {
    const sim = started({
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'transaction.state.log.num.partitions': '1',
    });
    const init = () =>
      sim.requestOnce('InitProducerId', 4, { transactionalId: 'x', transactionTimeoutMs: 60_000 });
    findCoordinator(sim, 1);
    sim.runFor(100);
    init();
    sim.runFor(100);
    const { producerId, producerEpoch } = init();
    const partitionData = [producerEpoch + 1, producerEpoch].map((epoch, index) => {
      const options = { producerId, producerEpoch: epoch, baseSequence: 0, isTransactional: true };
      return { index, records: batchOf(['a'], options) };
    });
    const topicData = [{ name: 't', partitionData }];
    const request = { transactionalId: 'x', acks: -1, timeoutMs: 1000, topicData };
    const { responses } = sim.requestOnce('Produce', PRODUCE_BY_NAME, request);
    expect(responses[0]!.partitionResponses[1]!.errorCode).toBe(
      ErrorCode.INVALID_PRODUCER_ID_MAPPING,
    );
  });

  it('the broker fails a search by time at a compressed record above a lowered limit', () => {
    const sim = started();
    produce(sim, sim.connect(), 't', 0, batchOf(['x'.repeat(400)], { compressionType: 1 }));
    const configs = [{ name: 'max.decompressed.message.bytes', value: '300' }];
    const resources = [{ resourceType: 2, resourceName: 't', configs }];
    sim.requestOnce('IncrementalAlterConfigs', 1, { resources });
    sim.runFor(100);
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: 0 }] }];
    const listed = sim.requestOnce('ListOffsets', 7, { replicaId: -1, topics });
    expect(listed.topics[0]!.partitions[0]).toMatchObject({ errorCode: ErrorCode.INVALID_RECORD });
  });

  describe.each([false, true])(
    'as Kafka 3, with the later topic configs of Redpanda: %s',
    (isLater) => {
      const properties = {
        ...mode,
        'odradek.kafka.version': '3.9',
        'odradek.later.topic.configs': String(isLater),
      };

      it('only Kafka 3 refuses DeleteRecords without a cleanup policy', () => {
        const sim = new SimBroker({ properties });
        createSimTopic(sim, sim.connect(), 't', 1, { 'cleanup.policy': '' });
        const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 0 }] }];
        const deleted = sim.requestOnce('DeleteRecords', 2, { topics, timeoutMs: 1000 });
        expect(deleted.topics[0]!.partitions[0]!.errorCode).toBe(
          isLater ? NONE : ErrorCode.POLICY_VIOLATION,
        );
      });

      it('only Kafka 3 refuses an old Fetch of a topic with zstd', () => {
        const sim = new SimBroker({ properties });
        createSimTopic(sim, sim.connect(), 't', 1, { 'compression.type': 'zstd' });
        const errorOf = (version: number) =>
          sim.requestOnce('Fetch', version, fetchRequest('t', 0, 0)).responses[0]!.partitions[0]!
            .errorCode;
        expect(errorOf(9)).toBe(isLater ? NONE : ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
        expect(errorOf(10)).toBe(NONE);
      });
    },
  );

  it('only strict mode lets a new share group wait a whole heartbeat interval', () => {
    const request = { groupId: 'g', memberId: 'a', memberEpoch: 0, subscribedTopicNames: ['t'] };
    const { heartbeatIntervalMs } = started().requestOnce('ShareGroupHeartbeat', 1, request);
    expect(heartbeatIntervalMs).toBe(isStrict ? 5000 : 250);
  });

  it('only strict mode keeps the interval of a waiting streams member, who can always rejoin a full group', () => {
    const sim = started({ 'group.streams.max.size': '1' });
    const join = () =>
      sim.requestOnce('StreamsGroupHeartbeat', 0, {
        groupId: 'g',
        memberId: 'a',
        processId: 'a',
        rebalanceTimeoutMs: 60_000,
        topology: { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: ['t'] }] },
        activeTasks: [],
        standbyTasks: [],
        warmupTasks: [],
      });
    expect(join()).toMatchObject({ errorCode: NONE, heartbeatIntervalMs: isStrict ? 5000 : 3000 });
    expect(join().errorCode).toBe(NONE);
  });

  const alter = (sim: SimBroker, resourceType: number, resourceName: string, config: object) =>
    sim.requestOnce('IncrementalAlterConfigs', 1, {
      resources: [{ resourceType, resourceName, configs: [config] }],
    }).responses[0]!.errorCode;

  it('the broker refuses APPEND to the list of a client-metrics subscription', () => {
    const append = { name: 'metrics', configOperation: 2, value: 'a' };
    expect(alter(started(), ConfigResourceType.CLIENT_METRICS, 'm', append)).toBe(
      ErrorCode.INVALID_CONFIG,
    );
  });

  it('the broker validates the values that a topic inherits', () => {
    const change = { name: 'retention.ms', value: '1000' };
    const withFlushInterval = (value: string) =>
      alter(started({ 'log.flush.interval.ms': value }), ConfigResourceType.TOPIC, 't', change);
    expect(withFlushInterval('-1')).toBe(ErrorCode.INVALID_CONFIG);
    expect(withFlushInterval('1000')).toBe(NONE);
  });

  it('only strict mode has no group coordinator if the offsets topic would inherit an invalid value', () => {
    expect(findCoordinator(started({ 'log.flush.interval.ms': '-1' }))).toBe(
      isStrict ? ErrorCode.COORDINATOR_NOT_AVAILABLE : NONE,
    );
  });

  it('the broker refuses to disable an unknown feature', () => {
    const sim = started();
    const disable = (feature: string) =>
      sim.requestOnce('UpdateFeatures', 2, {
        featureUpdates: [{ feature, maxVersionLevel: 0, upgradeType: 2 }],
      }).errorCode;
    expect(disable('no.such')).toBe(ErrorCode.INVALID_UPDATE_VERSION);
    expect(disable('share.version')).toBe(NONE);
  });

  it('only strict mode waits for the session of a killed broker', () => {
    const cluster = new SimCluster({ seed: 1, properties: mode }).start();
    const controller = cluster.findController()!;
    const killedId = 1 + (controller.nodeId % 3);
    const isFenced = () => controller.sim.broker.image.brokers.get(killedId)!.fenced;
    cluster.kill(killedId);
    cluster.runFor(2000);
    expect(isFenced()).toBe(!isStrict);
    cluster.runUntil(isFenced, 'the end of the session');
  });
});
