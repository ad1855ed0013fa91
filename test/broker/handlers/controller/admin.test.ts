import { describe, expect, it } from 'vitest';
import type { DescribeConfigsResponse } from '../../../../src/protocol/generated/describe-configs.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { batchOf, produce } from '../../../simulator/topics.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

const [TOPIC, BROKER, LOGGER, METRICS, GROUP] = [2, 4, 8, 16, 32] as const;

function set(
  sim: SimBroker,
  resourceType: number,
  resourceName: string,
  name: string,
  value: string,
): number {
  const configs = [{ name, configOperation: 0, value }];
  const resources = [{ resourceType, resourceName, configs }];
  const response = sim.requestOnce('IncrementalAlterConfigs', 1, {
    resources,
    validateOnly: false,
  });
  return response.responses[0]!.errorCode;
}

function describeAll(
  sim: SimBroker,
  resourceType: number,
  resourceName: string,
  configurationKeys: string[] | null = null,
): DescribeConfigsResponse['results'][number] {
  const resources = [{ resourceType, resourceName, configurationKeys }];
  const request = { resources, includeSynonyms: true, includeDocumentation: false };
  return sim.requestOnce('DescribeConfigs', 4, request).results[0]!;
}

describe('configs', () => {
  it('configs are described with their source, immediately after a change', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 1);
    expect(set(sim, BROKER, '', 'log.retention.ms', '5000')).toBe(0);
    expect(describeAll(sim, TOPIC, 't', ['retention.ms']).configs).toEqual([
      {
        name: 'retention.ms',
        value: '5000',
        readOnly: false,
        configSource: 3,
        isSensitive: false,
        synonyms: [
          { name: 'log.retention.ms', value: '5000', source: 3 },
          { name: 'log.retention.hours', value: '168', source: 5 },
        ],
        configType: 5,
        documentation: null,
      },
    ]);
    expect(set(sim, TOPIC, 't', 'retention.ms', '777')).toBe(0);
    expect(describeAll(sim, TOPIC, 't', ['retention.ms']).configs[0]).toMatchObject({
      value: '777',
      configSource: 1,
    });
    expect(sim.broker.partitions.find('t', 0)?.config.retentionMs).toBe(777);
    sim.restart('process');
    expect(describeAll(sim, TOPIC, 't', []).configs).toHaveLength(37);
    expect(sim.broker.config.long('log.retention.ms')).toBe(5000);
  });

  it('configs are supported for loggers, groups and client metrics', () => {
    const sim = new SimBroker();
    expect(set(sim, LOGGER, '1', 'root', 'WARN')).toBe(0);
    expect(describeAll(sim, LOGGER, '1').configs[0]).toMatchObject({ value: 'WARN' });
    expect(set(sim, GROUP, 'g', 'consumer.session.timeout.ms', '50000')).toBe(0);
    expect(describeAll(sim, GROUP, 'g').configs).toContainEqual(
      expect.objectContaining({ name: 'consumer.session.timeout.ms', value: '50000' }),
    );
    expect(set(sim, METRICS, 'm', 'interval.ms', '1000')).toBe(0);
    expect(describeAll(sim, METRICS, 'm', ['interval.ms']).configs[0]).toMatchObject({
      value: '1000',
      configSource: 7,
    });
    const list = (version: number, resourceTypes: number[]): unknown =>
      sim
        .requestOnce('ListConfigResources', version, { resourceTypes })
        .configResources.map((it) => [it.resourceType, it.resourceName]);
    expect(list(0, [])).toEqual([[METRICS, 'm']]);
    expect(list(1, [])).toEqual([
      [GROUP, 'g'],
      [METRICS, 'm'],
      [LOGGER, '1'],
      [BROKER, '1'],
    ]);
    expect(sim.requestOnce('ListConfigResources', 1, { resourceTypes: [3] }).errorCode).toBe(35);
  });

  it.each([
    [TOPIC, 'nope', 3, ''],
    [TOPIC, '', 17, 'Topic name is invalid: the empty string is not allowed'],
    [BROKER, '2', 42, 'Unexpected broker id, expected 1 or empty string, but received 2'],
    [BROKER, 'x', 42, 'Broker id must be an integer, but it is: x'],
    [LOGGER, '', 42, 'Broker id must not be empty'],
    [LOGGER, '2', 42, 'Unexpected broker id, expected 1 but received 2'],
    [METRICS, '', 42, 'Client metrics subscription name must not be empty'],
    [GROUP, '', 42, 'Group name must not be empty'],
  ])('configs of resource %i "%s" are rejected', (type, name, errorCode, errorMessage) => {
    const result = describeAll(new SimBroker(), type, name);
    expect(result).toMatchObject({ errorCode, errorMessage, configs: [] });
  });
});

describe('InitProducerId', () => {
  const request = {
    transactionalId: null,
    transactionTimeoutMs: 60_000,
    producerId: -1,
    producerEpoch: -1,
    enable2Pc: false,
    keepPreparedTxn: false,
  };

  it('never returns an id twice, across blocks and restarts', () => {
    const sim = new SimBroker();
    let connection = sim.connect();
    const next = (): number => {
      const response = sim.request(connection, 'InitProducerId', 4, request);
      expect(response).toMatchObject({ errorCode: 0, producerEpoch: 0 });
      return response.producerId;
    };
    const ids = Array.from({ length: 2100 }, next);
    expect(ids).toEqual(ids.map((_, index) => index));
    sim.restart('process');
    connection = sim.connect();
    expect(next()).toBe(3000);
  });

  it.each([
    [{ producerId: 5 }, 42],
    [{ producerEpoch: 5 }, 42],
    [{ transactionalId: '' }, 42],
    [{ transactionalId: 'tx' }, 16],
  ])('InitProducerId rejects %j', (changes, errorCode) => {
    const response = new SimBroker().requestOnce('InitProducerId', 4, { ...request, ...changes });
    expect(response).toMatchObject({ errorCode, producerId: -1, producerEpoch: -1 });
  });
});

describe('partitions', () => {
  it('DeleteRecords deletes up to the high watermark, and no further', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 3);
    createSimTopic(sim, sim.connect(), 'compacted', 1, { 'cleanup.policy': 'compact' });
    const ask = (name: string, partitionIndex: number, offset: number): [number, number] => {
      const partitions = [{ partitionIndex, offset }];
      const topics = [{ name, partitions }];
      const response = sim.requestOnce('DeleteRecords', 2, { topics, timeoutMs: 1000 });
      const { errorCode, lowWatermark } = response.topics[0]!.partitions[0]!;
      return [errorCode, lowWatermark];
    };
    expect(ask('t', 0, 0)).toEqual([0, 0]);
    expect(ask('t', 0, -1)).toEqual([0, 0]);
    expect(ask('t', 0, -2)).toEqual([1, -1]);
    expect(ask('t', 0, 5)).toEqual([1, -1]);
    expect(ask('t', 9, 0)).toEqual([3, -1]);
    expect(ask('nope', 0, 0)).toEqual([3, -1]);
    expect(ask('compacted', 0, 0)).toEqual([44, -1]);
  });

  it('DeleteRecords uses the last offset of a partition that is listed twice', () => {
    const sim = new SimBroker();
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 2);
    for (const value of ['a', 'b', 'c']) produce(sim, connection, 't', 0, batchOf([value]));
    const at = (partitionIndex: number, offset: number): object => ({ partitionIndex, offset });
    const topics = [
      { name: 't', partitions: [at(0, 3), at(1, 0)] },
      { name: 't', partitions: [at(0, 1)] },
    ];
    const response = sim.request(connection, 'DeleteRecords', 2, { topics, timeoutMs: 1000 });
    expect(response.topics).toEqual([
      {
        name: 't',
        partitions: [
          { partitionIndex: 0, lowWatermark: 1, errorCode: 0 },
          { partitionIndex: 1, lowWatermark: 0, errorCode: 0 },
        ],
      },
    ]);
  });

  it('OffsetForLeaderEpoch returns the end offsets of leader epochs', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 1);
    const ask = (partition: number, currentLeaderEpoch: number, epoch: number): number[] => {
      const partitions = [{ partition, currentLeaderEpoch, leaderEpoch: epoch }];
      const request = { replicaId: -1, topics: [{ topic: 't', partitions }] };
      const found = sim.requestOnce('OffsetForLeaderEpoch', 4, request).topics[0]!.partitions[0]!;
      return [found.errorCode, found.leaderEpoch, found.endOffset];
    };
    expect(ask(0, -1, 0)).toEqual([0, 0, 0]);
    expect(ask(0, 0, 0)).toEqual([0, 0, 0]);
    expect(ask(0, 1, 0)).toEqual([75, -1, -1]);
    expect(ask(9, -1, 0)).toEqual([3, -1, -1]);
    expect(ask(0, -1, 5)).toEqual([0, -1, -1]);
  });

  it('partitions report their producers and their sizes', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 2);
    const topics = [
      { name: 't', partitionIndexes: [0, 9] },
      { name: 'nope', partitionIndexes: [0] },
    ];
    const producers = sim.requestOnce('DescribeProducers', 0, { topics }).topics;
    expect(producers.flatMap((it) => it.partitions).map((it) => it.errorCode)).toEqual([0, 3, 3]);
    const dirs = sim.requestOnce('DescribeLogDirs', 4, {
      topics: [{ topic: 't', partitions: [1, 9] }],
    });
    expect(dirs.results).toMatchObject([
      {
        errorCode: 0,
        logDir: '/data',
        topics: [
          { name: 't', partitions: [{ partitionIndex: 1, partitionSize: 0, offsetLag: 0 }] },
        ],
      },
    ]);
    const all = sim.requestOnce('DescribeLogDirs', 1, { topics: null });
    expect(all.results[0]?.topics[0]?.partitions).toHaveLength(2);
  });
});
