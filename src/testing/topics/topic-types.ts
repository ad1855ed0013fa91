/** The public types of a test's topics and of the helpers for their records and groups. */
import type { ConfigOptions } from '../../start/node-properties.ts';
import type { TestGroup } from '../groups/group-types.ts';
import type {
  ProduceOptions,
  ReadOptions,
  RecordValue,
  SchemaRecord,
  TestRecord,
} from './record-types.ts';

/** Maps each topic name to the type of its record values. */
export type TopicValues = { readonly [topic: string]: unknown };

/** A schema that is registered in the built-in schema registry when its topic is created. */
export type TestSchema = {
  /** The schema type. Default: `'AVRO'`. */
  readonly type?: 'AVRO' | 'JSON' | 'PROTOBUF';
  /** The text of the schema. An Avro schema or a JSON Schema can also be an object. */
  readonly schema: string | object;
  /** The registered schemas that this one imports. Default: none. */
  readonly references?: readonly {
    readonly name: string;
    readonly subject: string;
    readonly version: number;
  }[];
  /** The full name of the Protobuf message type to write. Default: the first message of the schema. */
  readonly message?: string;
  /**
   * How the value of a nullable Avro field is read: `'natural'` returns the natural view, as in `'x'`, and
   * `'branches'` the encoded view, as in `{ string: 'x' }`. Other types are always read in the natural view. Both forms
   * can be written. Default: `'branches'`.
   */
  readonly view?: 'natural' | 'branches';
};

/** A topic that is created before a test starts. */
export type TestTopic<Value = unknown> = {
  /** The number of partitions. Default: the broker's `num.partitions`, which is 1. */
  readonly partitions?: number;
  /** The number of replicas of each partition. Default: the broker's `default.replication.factor`. */
  readonly replicationFactor?: number;
  /** Kafka topic configs, such as `{ 'cleanup.policy': 'compact' }`. Default: none. */
  readonly config?: ConfigOptions;
  /**
   * The initial records. If one is too old for the default retention time, the topic gets `retention.ms=-1`. A retention
   * time that you have set applies, with a warning. Default: none.
   */
  readonly records?: readonly SchemaRecord<Value & RecordValue>[];
  /**
   * The schema of the values, which is registered as `<topic>-value`. The initial records, `produce` and `records` then
   * use the wire format of Confluent's serializers. Requires the `schemaRegistry` option. Default: none.
   */
  readonly valueSchema?: TestSchema;
  /** The schema of the keys, which is registered as `<topic>-key`. It works like `valueSchema`. Default: none. */
  readonly keySchema?: TestSchema;
};

/** The topics to create, by name. */
export type TestTopics<Values extends TopicValues> = {
  readonly [Topic in keyof Values]: TestTopic<Values[Topic]>;
};

/** The helpers for records and groups that test brokers, test clusters and `ownTopics` have in common. */
export type TopicAccess<Values extends TopicValues = TopicValues> = {
  /**
   * Produces one record or an array of records, and resolves when all are acknowledged. Creates the topic if it does
   * not exist. Retriable errors, such as a missing leader, are retried until the timeout.
   *
   * @throws {TypeError} If a record is invalid or does not match its schema. No record is sent in that case.
   * @throws {WaitError} If the records are not acknowledged within the timeout.
   * @example
   * ```ts
   * await kafka.produce('orders', [{ key: '1', value: { total: 3 } }, { key: '2', value: null }]);
   * ```
   */
  produce(
    topic: string,
    records: SchemaRecord<RecordValue> | readonly SchemaRecord<RecordValue>[],
    options?: ProduceOptions,
  ): Promise<void>;
  /**
   * Reads a topic from its beginning, with `read_committed` isolation. Partitions are merged by timestamp, and each
   * keeps its order. With `count`, it waits for that many records. A topic that does not exist counts as empty,
   * and causes a process warning.
   *
   * @throws {Error} If the missing topic's name is a likely typo, or a record lacks the id of the topic's schema.
   * @throws {WaitError} If fewer than `count` records exist at the timeout. The message shows the first ones.
   * @throws {RangeError} If `partition` does not exist.
   * @example
   * ```ts
   * const bills = await kafka.records('bills', { count: 2 });
   * const lines = await kafka.records('log', { decode: String });
   * ```
   */
  records<Value>(
    topic: string,
    options: ReadOptions<Value> & Required<Pick<ReadOptions<Value>, 'decode'>>,
  ): Promise<TestRecord<Value>[]>;
  /**
   * Reads a topic from its beginning, with `read_committed` isolation. Values have the type inferred from the `topics`
   * option.
   *
   * @throws {WaitError} If fewer than `count` records exist at the timeout.
   */
  records<Topic extends keyof Values & string>(
    topic: Topic,
    options?: ReadOptions<Values[Topic]>,
  ): Promise<TestRecord<Values[Topic]>[]>;
  /**
   * Reads a topic from its beginning, with `read_committed` isolation. The caller names the value type:
   * `records<Order>('orders')`.
   *
   * @throws {WaitError} If fewer than `count` records exist at the timeout.
   */
  records<Value>(topic: string, options?: ReadOptions<Value>): Promise<TestRecord<Value>[]>;
  /** Returns helpers for a classic, consumer, share or streams group. The group does not have to exist yet. */
  group(groupId: string): TestGroup;
};
