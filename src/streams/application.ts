/** An application: its topology, and the ways to run it. */

import { int64 } from './api/codecs.ts';
import type { GlobalKTable, KStream, KTable } from './api/dsl.ts';
import { DEFAULT_KEY_CODEC, DEFAULT_VALUE_CODEC } from './api/json.ts';
import type {
  Duration,
  JavaNames,
  Naming,
  SourceOptions,
  StepOptions,
  StoreOptions,
  TopicConfigs,
} from './api/options.ts';
import type { ProcessorRecord, StoreDefinition, WritableStore } from './api/processor.ts';
import type {
  ConnectionOptions,
  RunningApplication,
  StartOptions,
} from './api/running-application.ts';
import type { TestDriver, TestOptions } from './api/test-driver.ts';
import type { OutputTopic, Topic, TopicPattern } from './api/topic.ts';
import { TopologyError } from './core/errors.ts';
import { describeAsMermaid, describeAsText } from './core/plan/describe.ts';
import { Graph, type OnError } from './core/plan/graph.ts';
import { addStream } from './core/plan/stream-steps.ts';
import { addGlobalTable, addTable } from './core/plan/table-steps.ts';
import { buildTopology, type InternalTopic, type Topology } from './core/plan/topology.ts';
import { Options, requireCodec, requireName, syncCallback } from './dsl/check-options.ts';
import { globalUpdate } from './dsl/process.ts';
import { requireStore } from './dsl/queryable-store.ts';
import {
  STEP_OPTIONS,
  STORE_OPTIONS,
  sourceTopic,
  stateOptions,
  stepOptions,
  topicConfig,
} from './dsl/step-options.ts';
import { GlobalTableDsl, StreamDsl, TableDsl } from './dsl/streams-and-tables.ts';
import { Driver } from './testing/driver.ts';

type AnyCodec = OutputTopic<never, never>['key'] & { readonly decode: (bytes: Buffer) => unknown };

/** The options of `streams()`. */
export type ApplicationOptions<N extends Naming> = {
  /** `'java'` generates Java's numbered names for steps without a name. Default: `'required'`. */
  readonly names?: N;
  /** What happens to a record that fails. Default: `'fail'`. */
  readonly onError?: OnError;
  /** What happens to a record that arrives after its window has closed. Default: `'skip'`, which logs a warning. */
  readonly onLate?: OnError;
  /** Configs for all internal topics when they are created, like Java's `topic.` prefix. Default: none. */
  readonly topicConfig?: TopicConfigs;
  /**
   * The codecs for keys and values whose type a step has changed, like Java's `default.key.serde` and
   * `default.value.serde`. Default: JSON.
   */
  readonly defaultCodecs?: { readonly key?: AnyCodec; readonly value?: AnyCodec };
};

/** A stream processing application. Create one with `streams()`. */
export interface Application<N extends Naming = 'required'> {
  /** The application id: the group id, and the prefix of all internal topics. */
  readonly id: string;
  /**
   * Reads one or more topics, or those that match a pattern, as a stream.
   *
   * @throws {TopologyError} If the application already reads the topic in another way.
   * @example
   * app.stream(orders, { timestamp: (order) => order.placedAt });
   */
  stream<K, V>(
    topic: Topic<K, V> | TopicPattern<K, V> | readonly Topic<K, V>[],
    options?: SourceOptions<K, V>,
  ): KStream<K, V, N>;
  /**
   * Reads a topic as a table: each record updates the row of its key, and null deletes it. The table has
   * a store if it has a `name` or a later step needs one; the store's default name is the topic's.
   *
   * @throws {TopologyError} If the application already reads the topic.
   * @example
   * app.table(prices, { name: 'prices', history: '1h' });
   */
  table<K, V>(
    topic: Topic<K, V>,
    options?: SourceOptions<K, V | null> &
      StoreOptions &
      Omit<JavaNames, 'materialized'> & { readonly history?: Duration },
  ): KTable<K & {}, V & {}, N>;
  /**
   * Reads all partitions of a topic into every instance, before any record is processed.
   *
   * @example
   * orders.join(app.globalTable(products), addProduct, { foreignKey: (order) => order.productId });
   */
  globalTable<K, V>(
    topic: Topic<K, V>,
    options?: StepOptions & Pick<StoreOptions, 'storage'>,
  ): GlobalKTable<K & {}, V & {}>;
  /**
   * Like `globalTable`, but `update` decides what each record writes to the store. It also runs for every restored
   * record, so it must depend only on the record and the store.
   *
   * @throws {TopologyError} If the store is not from `keyValueStore()`.
   * @example
   * const byEmail = app.globalStore(users, keyValueStore<string, string>('by-email'), ({ key, value }, store) => {
   *   if (value !== null) store.put(value.email, key);
   * });
   */
  globalStore<K, V, StoreKey, StoreValue>(
    topic: Topic<K, V>,
    store: StoreDefinition<StoreKey, StoreValue>,
    update: (
      record: ProcessorRecord<K, V | null>,
      store: WritableStore<StoreKey, StoreValue>,
    ) => void,
    options?: Pick<StepOptions, 'onError'>,
  ): GlobalKTable<StoreKey, StoreValue>;
  /**
   * Returns the topology in the format of Java's `Topology.describe()`, or as a Mermaid flowchart.
   *
   * @example
   * console.log(app.describe({ format: 'mermaid' }));
   */
  describe(options?: { readonly format?: 'text' | 'mermaid' }): string;
  /** Returns the changelog and repartition topics that the application creates. */
  internalTopics(): InternalTopic[];
  /**
   * Runs the topology without a broker. Each call starts from empty topics. No steps can be added afterwards.
   *
   * @throws {TopologyError} If the topology is invalid, or joined topics have different partition counts.
   * @example
   * const test = app.test({ partitions: 3 });
   */
  test(options?: TestOptions): TestDriver;
  /**
   * Starts an instance: it creates the internal topics and joins the application's group. The promise resolves
   * when the instance has its tasks, which may still be restoring. No steps can be added afterwards.
   *
   * @throws {TopologyError} If an option is invalid, an input topic is missing, joined topics have different
   * partition counts, or the cluster has a changelog of this application that the topology lacks.
   * @throws {StreamsError} If the cluster is unreachable or refuses the instance.
   * @example
   * const running = await app.start({ bootstrapServers: 'localhost:9092', exactlyOnce: true });
   */
  start(options: StartOptions): Promise<RunningApplication>;
  /**
   * Deletes the committed offsets and the internal topics, so that the next start processes its input again.
   * Input and output topics are not changed. Instances discard their local state when they start.
   *
   * @throws {StreamsError} If an instance is still running.
   * @example
   * const { deletedTopics } = await app.reset({ bootstrapServers: 'localhost:9092' });
   */
  reset(options: ConnectionOptions): Promise<{ deletedTopics: string[] }>;
}

/**
 * Creates an application. The id is its consumer group and the prefix of its internal topics.
 *
 * @throws {TopologyError} If the id or an option is invalid.
 * @example
 * const app = streams('word-count');
 * app.stream(lines).flatMapValues((line) => line.split(' ')).to(words);
 */
export function streams<N extends Naming = 'required'>(
  id: string,
  options?: ApplicationOptions<N>,
): Application<N> {
  return new ApplicationDsl(id, options) as unknown as Application<N>;
}

const SOURCE_OPTIONS: readonly string[] = [
  ...STEP_OPTIONS,
  'timestamp',
  'maxFuture',
  'offsetReset',
];

class ApplicationDsl {
  readonly id: string;
  private readonly graph: Graph;

  constructor(id: string, settings: unknown) {
    const options = new Options('streams()', settings, [
      'names',
      'onError',
      'onLate',
      'topicConfig',
      'defaultCodecs',
    ]);
    const codecs = new Options('the option "defaultCodecs"', options.raw('defaultCodecs'), [
      'key',
      'value',
    ]);
    this.id = requireName('the application', id);
    this.graph = new Graph({
      applicationId: id,
      hasJavaNames: options.oneOf('names', ['required', 'java']) === 'java',
      defaultKeyCodec: codecs.codec('key') ?? DEFAULT_KEY_CODEC,
      defaultValueCodec: codecs.codec('value') ?? DEFAULT_VALUE_CODEC,
      countCodec: requireCodec('int64', int64),
      onError: options.onError() ?? 'fail',
      topicConfig: options.read('topicConfig', topicConfig) ?? {},
      onLate: options.onError('onLate') ?? 'skip',
    });
  }

  stream(topics: unknown, settings: unknown): StreamDsl {
    const options = new Options('stream()', settings, SOURCE_OPTIONS);
    const sources = [topics].flat().map((topic) => sourceTopic(options, topic, false));
    if (sources.length === 0 || new Set(sources.map((it) => it.topic)).size < sources.length) {
      throw new TopologyError('stream() needs at least one topic, and each topic only once');
    }
    return new StreamDsl(addStream(this.graph, sources, stepOptions(options)));
  }

  table(topic: unknown, settings: unknown): TableDsl {
    const options = new Options('table()', settings, [
      ...SOURCE_OPTIONS,
      'stepName',
      'storeName',
      'history',
      ...STORE_OPTIONS,
    ]);
    return new TableDsl(
      addTable(this.graph, sourceTopic(options, topic, true), stateOptions(options, 'store')),
    );
  }

  globalTable(topic: unknown, settings: unknown): GlobalTableDsl {
    const options = new Options('globalTable()', settings, [...STEP_OPTIONS, 'storage']);
    const source = sourceTopic(options, topic, true);
    return new GlobalTableDsl(
      this.graph,
      addGlobalTable(this.graph, source, stateOptions(options, 'store')),
    );
  }

  globalStore(
    topic: unknown,
    definition: unknown,
    callback: Parameters<typeof globalUpdate>[1],
    settings: unknown,
  ): GlobalTableDsl {
    const options = new Options('globalStore()', settings, ['onError']);
    const store = requireStore('globalStore()', definition);
    if (store.kind !== 'keyValue' || !('isWritable' in (definition as object))) {
      throw new TopologyError('globalStore() needs a store from keyValueStore()');
    }
    const update = globalUpdate(store, syncCallback('globalStore()', callback));
    const source = sourceTopic(options, topic, true);
    return new GlobalTableDsl(
      this.graph,
      addGlobalTable(this.graph, source, stateOptions(options, 'store'), { store, update }),
    );
  }

  describe(options: unknown): string {
    const format = new Options('describe()', options, ['format']).oneOf('format', [
      'text',
      'mermaid',
    ]);
    return (format === 'mermaid' ? describeAsMermaid : describeAsText)(buildTopology(this.graph));
  }

  internalTopics(): InternalTopic[] {
    return structuredClone([...buildTopology(this.graph).internalTopics]);
  }

  test(options: unknown): Driver {
    return new Driver(this.freeze(), options);
  }

  async start(options: unknown): Promise<RunningApplication> {
    const topology = this.freeze();
    return (await import('./runtime/start.ts')).startInstance(topology, options);
  }

  async reset(options: unknown): Promise<{ deletedTopics: string[] }> {
    return (await import('./runtime/start.ts')).reset(buildTopology(this.graph), options);
  }

  private freeze(): Topology {
    const topology = buildTopology(this.graph);
    if (topology.inputTopics.length + topology.patterns.length === 0)
      throw new TopologyError('the application reads no topic');
    this.graph.isFrozen = true;
    return topology;
  }
}
