/** Tests the produce responses of topics that accept only records with registered schemas. */
import { describe, expect, it } from 'vitest';
import { CompressionType } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { withSchemaId } from '../../../src/schema/core/schema-id.ts';
import { TestRegistry } from '../../schema-registry/core/test-registry.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import type { SimConnection } from '../../simulator/sim-net.ts';
import {
  PRODUCE_BY_NAME,
  type ProducedPartition,
  produce,
  produceRequest,
} from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';

type Bytes = Buffer | null;

const TIMESTAMP = 1_700_000_000_000;
const ON = { 'odradek.value.schema.validation': 'true' };
const { NONE, INVALID_RECORD, REQUEST_TIMED_OUT } = ErrorCode;

function batch(
  records: readonly (readonly [key: Bytes, value: Bytes])[],
  compressionType: CompressionType = CompressionType.NONE,
): Buffer {
  const builder = new RecordBatchBuilder({ compressionType });
  for (const [key, value] of records) builder.append(TIMESTAMP, key, value);
  return builder.build();
}

function named(id: number): Buffer {
  return withSchemaId(id, Buffer.from('data'));
}

/** Returns the records that the registry has written since the last call, as one batch. */
function takeLog(registry: TestRegistry): Buffer {
  const entries = registry.log.splice(0);
  return batch(
    entries.map(([key, value]) => [Buffer.from(key), value === null ? null : Buffer.from(value)]),
  );
}

class Bench {
  readonly sim: SimBroker = new SimBroker();
  readonly connection: SimConnection = this.sim.connect();
  readonly registry: TestRegistry = new TestRegistry();

  constructor(configs: Readonly<Record<string, string>> = ON) {
    createSimTopic(this.sim, this.connection, 'orders', 1, configs);
  }

  /** Registers and stores a schema, and returns its ID. */
  register(subject: string, schema: unknown): number {
    const { id } = this.registry.register(subject, schema);
    this.store();
    return id;
  }

  store(): void {
    const { sim, connection } = this;
    if (sim.broker.partitions.findTopic('_schemas') === undefined) {
      createSimTopic(sim, connection, '_schemas', 1, { 'cleanup.policy': 'compact' });
    }
    expect(produce(sim, connection, '_schemas', 0, takeLog(this.registry)).errorCode).toBe(NONE);
  }

  produce(...values: readonly Bytes[]): ProducedPartition {
    const records = batch(values.map((value) => [null, value]));
    return produce(this.sim, this.connection, 'orders', 0, records);
  }
}

describe('a topic with odradek.value.schema.validation', () => {
  it('accepts records whose schema is registered for its subject, and lists the others', () => {
    const bench = new Bench();
    const id = bench.register('orders-value', '"string"');
    const other = bench.register('payments-value', '"long"');
    expect(bench.produce(named(id), named(id))).toMatchObject({ errorCode: NONE, baseOffset: 0 });
    const refused = bench.produce(named(id), named(other), Buffer.from('text'), named(99));
    expect(refused.errorCode).toBe(INVALID_RECORD);
    expect(refused.recordErrors).toEqual([
      {
        batchIndex: 1,
        batchIndexErrorMessage: `Schema ${other}, used by the value, is not registered for the subject orders-value`,
      },
      {
        batchIndex: 2,
        batchIndexErrorMessage:
          'The value does not begin with the id of a schema that is registered for the subject orders-value',
      },
      {
        batchIndex: 3,
        batchIndexErrorMessage:
          'Schema 99, used by the value, is not registered for the subject orders-value',
      },
    ]);
    expect(refused.errorMessage).toContain('3 record errors in total');
    // No record of the rejected batch was appended.
    expect(bench.produce(named(id)).baseOffset).toBe(2);
  });

  it('leaves unknown partitions and malformed batches to the usual checks', () => {
    const bench = new Bench();
    const { sim, connection } = bench;
    bench.register('orders-value', '"string"');
    const records = batch([[null, named(99)]]);
    const errorOf = (partition: number, bytes: Bytes): number =>
      produce(sim, connection, 'orders', partition, bytes).errorCode;
    expect(errorOf(0, records)).toBe(INVALID_RECORD);
    expect(errorOf(1, records)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(errorOf(0, Buffer.from(records).fill(0x55, 30, 31))).toBe(ErrorCode.CORRUPT_MESSAGE);
    expect(errorOf(0, null)).toBe(INVALID_RECORD);
    const topicData = [
      { topicId: 'JTxoDPvCQMe9ycOsNF7YkA', partitionData: [{ index: 0, records }] },
    ];
    const { responses } = sim.requestOnce('Produce', 13, { acks: 1, topicData });
    expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_ID);
  });

  it('accepts tombstones and any key', () => {
    const bench = new Bench();
    const records = batch([[Buffer.from('key'), null]]);
    expect(produce(bench.sim, bench.connection, 'orders', 0, records).errorCode).toBe(NONE);
  });

  it('validates compressed batches', () => {
    const bench = new Bench();
    const id = bench.register('orders-value', '"string"');
    const send = (value: Buffer): number => {
      const records = batch([[null, value]], CompressionType.GZIP);
      return produce(bench.sim, bench.connection, 'orders', 0, records).errorCode;
    };
    expect([send(named(id)), send(named(id + 1))]).toEqual([NONE, INVALID_RECORD]);
  });

  it('rejects every schema ID while _schemas is empty, and the ID of a deleted schema', () => {
    const bench = new Bench();
    const [refused] = bench.produce(named(1)).recordErrors;
    expect(refused!.batchIndexErrorMessage).toContain('_schemas of this cluster has no schemas');
    const id = bench.register('orders-value', '"string"');
    expect(bench.produce(named(id)).errorCode).toBe(NONE);
    bench.registry.write({ kind: 'deleteSubject', subject: 'orders-value', version: 1 });
    bench.store();
    expect(bench.produce(named(id)).errorCode).toBe(INVALID_RECORD);
  });

  it('accepts the same schemas after a restart', () => {
    const bench = new Bench();
    const id = bench.register('orders-value', '"string"');
    bench.sim.restart('clean');
    const records = batch([[null, named(id)]]);
    expect(produce(bench.sim, bench.sim.connect(), 'orders', 0, records).errorCode).toBe(NONE);
  });

  it('accepts any record once the config is removed', () => {
    const bench = new Bench();
    const { connection, sim } = bench;
    expect(bench.produce(Buffer.from('text')).errorCode).toBe(INVALID_RECORD);
    const change = { name: 'odradek.value.schema.validation', configOperation: 1, value: null };
    sim.request(connection, 'IncrementalAlterConfigs', 1, {
      resources: [{ resourceType: 2, resourceName: 'orders', configs: [change] }],
      validateOnly: false,
    });
    expect(bench.produce(Buffer.from('text')).errorCode).toBe(NONE);
    expect(sim.broker.schemas.isEnabled).toBe(false);
  });
});

describe('the configs of Confluent Server', () => {
  const STRATEGIES = 'io.confluent.kafka.serializers.subject';

  it.each([
    ['TopicNameStrategy', 'orders-value', 'orders-com.example.Order'],
    ['TopicRecordNameStrategy', 'orders-com.example.Order', 'com.example.Order'],
  ])('select the subject: %s', (strategy, subject, otherSubject) => {
    const bench = new Bench({
      'confluent.value.schema.validation': 'true',
      'confluent.value.subject.name.strategy': `${STRATEGIES}.${strategy}`,
    });
    const id = bench.register(subject, '"string"');
    const other = bench.register(otherSubject, '"long"');
    expect(bench.produce(named(id)).errorCode).toBe(NONE);
    expect(bench.produce(named(other)).errorCode).toBe(INVALID_RECORD);
  });

  it('can accept a schema of any subject, and can validate keys', () => {
    const bench = new Bench({
      'confluent.key.schema.validation': 'true',
      'confluent.key.subject.name.strategy': `${STRATEGIES}.RecordNameStrategy`,
    });
    const id = bench.register('com.example.Order', '"string"');
    const send = (key: Buffer): number => {
      const records = batch([[key, Buffer.from('any value')]]);
      return produce(bench.sim, bench.connection, 'orders', 0, records).errorCode;
    };
    expect([send(named(id)), send(named(id + 1))]).toEqual([NONE, INVALID_RECORD]);
  });
});

describe('a broker that does not lead _schemas', () => {
  const REGISTRY_NODE = 1;
  const ORDERS_NODE = 2;

  function start(): { cluster: SimCluster; registry: TestRegistry } {
    const cluster = new SimCluster().start();
    const creationOf = (name: string, nodeId: number, configs: Record<string, string>) => ({
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: [nodeId] }],
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    });
    const topics = [
      creationOf('_schemas', REGISTRY_NODE, { 'cleanup.policy': 'compact' }),
      creationOf('orders', ORDERS_NODE, ON),
    ];
    requestNode(cluster, REGISTRY_NODE, 'CreateTopics', 7, { topics, timeoutMs: 10_000 });
    cluster.runUntil(
      () =>
        cluster.node(ORDERS_NODE).sim.broker.schemas.isEnabled &&
        cluster.node(REGISTRY_NODE).sim.broker.partitions.find('_schemas', 0)?.log != null,
      'both topics',
    );
    return { cluster, registry: new TestRegistry() };
  }

  function send(cluster: SimCluster, nodeId: number, topic: string, records: Buffer): number {
    const request = produceRequest(topic, 0, records);
    const reply = requestNode(cluster, nodeId, 'Produce', PRODUCE_BY_NAME, request);
    return reply.responses[0]!.partitionResponses[0]!.errorCode;
  }

  it('accepts a schema that was just registered', () => {
    const { cluster, registry } = start();
    // Each iteration reads `_schemas` from where the previous one stopped.
    for (const schema of ['"int"', '"long"', '"float"']) {
      const { id } = registry.register('orders-value', schema);
      expect(send(cluster, REGISTRY_NODE, '_schemas', takeLog(registry))).toBe(NONE);
      expect(send(cluster, ORDERS_NODE, 'orders', batch([[null, named(id)]]))).toBe(NONE);
      expect(send(cluster, ORDERS_NODE, 'orders', batch([[null, named(id + 1)]]))).toBe(
        INVALID_RECORD,
      );
    }
  });

  it('accepts known schemas while the leader is down, and returns a retriable error for others', () => {
    const { cluster, registry } = start();
    const { id } = registry.register('orders-value', '"string"');
    send(cluster, REGISTRY_NODE, '_schemas', takeLog(registry));
    expect(send(cluster, ORDERS_NODE, 'orders', batch([[null, named(id)]]))).toBe(NONE);
    cluster.kill(REGISTRY_NODE);
    expect(send(cluster, ORDERS_NODE, 'orders', batch([[null, named(id)]]))).toBe(NONE);
    const unknown = batch([[null, named(id + 1)]]);
    expect(send(cluster, ORDERS_NODE, 'orders', unknown)).toBe(REQUEST_TIMED_OUT);
    cluster.restart(REGISTRY_NODE);
    cluster.runUntil(() => cluster.areAllReady, 'the leader');
    expect(send(cluster, ORDERS_NODE, 'orders', unknown)).toBe(INVALID_RECORD);
  });
});
