/**
 * The steps of an application, in the order in which they were added.
 *
 * Generated names use one counter, which every step advances exactly as Java's DSL does. That makes
 * the internal topics of an application with `names: 'java'` the same in both languages.
 */
import type { InternalCodec } from '../codec.ts';
import { type RecordError, TopologyError } from '../errors.ts';
import type { Header, InputRecord, Message } from '../message.ts';
import type { Operator } from '../operators/operator.ts';
import type { Store } from '../stores/store.ts';
import type { StorePlan, StoreSettings, TopicConfig } from '../stores/store-plan.ts';

/**
 * What happens to a record that fails: `'fail'` stops the application with a `RecordError`, `'skip'` logs a warning and
 * continues, and `{ deadLetter }` writes the input record to that topic and continues.
 */
export type ErrorAction = 'fail' | 'skip' | { readonly deadLetter: string };

/** The bytes of a record that has failed. Its position is in the `RecordError`. */
export type FailedRecord = Omit<InputRecord, 'offset'>;

/**
 * The action for a record that cannot be decoded, for which a callback throws, or whose result the broker refuses. A
 * function chooses the action for each record.
 *
 * @example
 * streams('shop', { onError: { deadLetter: 'shop-failed' } });
 * streams('shop', { onError: (error) => (error.kind === 'decode' ? 'skip' : 'fail') });
 */
export type OnError = ErrorAction | ((error: RecordError, record: FailedRecord) => ErrorAction);

export type TimestampExtractor = (
  value: unknown,
  key: unknown,
  record: { readonly timestamp: number; readonly headers: readonly Header[] },
) => number;

export type SourceTopic = {
  /** The topic's name, or the text of `pattern`. */
  readonly topic: string;
  /** Stands for the topics whose whole name matches. The layout has a source for each of them. */
  readonly pattern?: RegExp | undefined;
  readonly keyCodec: InternalCodec;
  readonly valueCodec: InternalCodec;
  readonly acceptsNullValues: boolean;
  /**
   * Whether the topic is read as a table. A table's record is processed before a stream's record with the same
   * timestamp.
   */
  readonly isTable: boolean;
  readonly extractTimestamp?: TimestampExtractor | undefined;
  /** How far a record's time may be ahead of the wall clock. A later record cannot be decoded. */
  readonly maxFutureMs?: number | undefined;
  /** Where to start if the group has no committed offset. */
  readonly offsetReset?: 'earliest' | 'latest' | undefined;
};

/** A step whose callback returns a promise. A task only queues the calls; the runtime or the test driver runs them. */
export type AsyncStep = {
  readonly callback: (value: unknown, key: unknown, call: never) => unknown;
  readonly concurrency: number;
  readonly timeoutMs: number;
  readonly retries: number;
  readonly backoffMs: number;
};

export type NodeSpec = {
  readonly name: string;
  readonly parents: readonly Node[];
  readonly operator: Operator;
  /**
   * Returns the stores that the node uses. It is a function because a step that is added later can materialize this
   * node.
   */
  readonly stores?: () => readonly StorePlan[];
  readonly sources?: readonly SourceTopic[];
  readonly sinkTopic?: string;
  /** True for a sink that chooses the topic of each record. */
  readonly isDynamicSink?: boolean;
  readonly asyncStep?: AsyncStep;
  readonly onLate?: OnError | undefined;
  readonly onError?: OnError | undefined;
  /** True for left and outer joins. Repartition topics upstream of such a node keep records with a null key. */
  readonly usesNullKeys?: boolean;
  /**
   * True for steps that depend on stream time advancing, such as windowed aggregations. The task status lists them when
   * stream time stalls.
   */
  readonly waitsForStreamTime?: boolean;
};

export type Node = NodeSpec & {
  readonly children: Node[];
  /** For the sink of an internal topic: the source that reads the topic. */
  continuation?: Node;
};

export type GlobalTablePlan = {
  readonly source: SourceTopic;
  readonly store: StorePlan;
  /** Applies a record to the store. Without it, each record is the row of its key. */
  readonly update?: (store: Store, message: Message) => void;
  /** The number of nodes that were added to the graph before this table. */
  readonly position: number;
  readonly sourceName: string;
  readonly name: string;
  readonly onError: OnError | undefined;
};

export type RepartitionTopic = {
  /** The node that feeds the topic. */
  readonly parent: Node;
  readonly source: Node;
  readonly partitions: number | undefined;
};

export type GraphOptions = {
  readonly applicationId: string;
  /**
   * Whether the application uses `names: 'java'`, which gives unnamed stores and internal topics Java's generated
   * names.
   */
  readonly hasJavaNames: boolean;
  readonly defaultKeyCodec: InternalCodec;
  readonly defaultValueCodec: InternalCodec;
  /** Further configs of all internal topics. */
  readonly topicConfig: TopicConfig;
  readonly countCodec: InternalCodec;
  readonly onError: OnError;
  readonly onLate: OnError;
};

export class Graph {
  readonly options: GraphOptions;
  readonly nodeByName: Map<string, Node> = new Map();
  readonly repartitionByTopic: Map<string, RepartitionTopic> = new Map();
  readonly globalTables: GlobalTablePlan[] = [];
  /** Sets of topics that must have the same number of partitions. */
  readonly copartitioned: (readonly string[])[] = [];
  /** The joins whose sides encode equal keys differently, each with a description for messages. */
  readonly keyMismatches: { readonly topics: readonly string[]; readonly text: string }[] = [];
  /** True after `start()` or `test()`. Running tasks share the graph, so no more steps can be added. */
  isFrozen = false;
  private counter = 0;

  constructor(options: GraphOptions) {
    this.options = options;
  }

  generateName(prefix: string): string {
    this.requireOpen();
    return prefix + String(this.counter++).padStart(10, '0');
  }

  generateStoreName(prefix: string): string {
    return this.generateName(`${prefix}STATE-STORE-`);
  }

  /**
   * Returns `name` plus the suffix if `name` is given, or else a generated name. Either way the counter of generated
   * names advances, as in Java.
   */
  nameOr(name: string | undefined, suffix: string, prefix: string): string {
    const generated = this.generateName(prefix);
    return name === undefined ? generated : name + suffix;
  }

  /** Throws unless the step has a name or generated names are allowed. */
  requireName(name: string | undefined, step: string, reason = 'keeps state'): void {
    if (name !== undefined || this.options.hasJavaNames) return;
    throw new TopologyError(
      `${step} ${reason}, so it needs the option "name". The name identifies its internal topics ` +
        'across versions of the application.',
    );
  }

  requireOpen(): void {
    if (this.isFrozen) throw new TopologyError('steps cannot be added after start() or test()');
  }

  internalTopic(name: string): string {
    return `${this.options.applicationId}-${name}`;
  }

  add(spec: NodeSpec): Node {
    this.requireOpen();
    if (this.nodeByName.has(spec.name)) {
      throw new TopologyError(`two steps have the name "${spec.name}"`);
    }
    const node: Node = { ...spec, children: [] };
    this.nodeByName.set(node.name, node);
    for (const parent of new Set(node.parents)) parent.children.push(node);
    return node;
  }

  /** Returns the topics of both sides of a join, and records that they must be co-partitioned. */
  copartition(...sides: readonly (readonly string[])[]): string[] {
    const topics = [...new Set(sides.flat())];
    this.copartitioned.push(topics);
    return topics;
  }
}

/** The options that all steps have. */
export type StepOptions = {
  readonly name?: string | undefined;
  readonly onError?: OnError | undefined;
};

/** The options of a step that can have a store. */
export type StateOptions = {
  /** The name of the step, like Java's `Named`. */
  readonly stepName?: string | undefined;
  /** The name of the store, like Java's `Materialized.as`. */
  readonly storeName?: string | undefined;
  /** True where the Java topology passes a `Materialized` without a name. */
  readonly materialized?: boolean | undefined;
  readonly key?: InternalCodec | undefined;
  readonly value?: InternalCodec | undefined;
  readonly settings?: StoreSettings | undefined;
  readonly historyMs?: number | undefined;
  readonly retentionMs?: number | undefined;
  readonly onLate?: OnError | undefined;
  readonly onError?: OnError | undefined;
};

/**
 * What the plans of streams and tables have in common. A codec is undefined after a step that may have changed the type
 * of the key or value.
 */
export type BasePlan = {
  readonly graph: Graph;
  readonly node: Node;
  readonly keyCodec: InternalCodec | undefined;
  readonly valueCodec: InternalCodec | undefined;
  /** The source topics from which the records of this stream or table come, within its sub-topology. */
  readonly topics: readonly string[];
};

export type StreamPlan = BasePlan & {
  /** Whether a step may have changed the keys since the records were read. */
  readonly needsRepartition: boolean;
};

export function keyCodecOf(flow: Pick<BasePlan, 'graph' | 'keyCodec'>): InternalCodec {
  return flow.keyCodec ?? flow.graph.options.defaultKeyCodec;
}

export function valueCodecOf(flow: Pick<BasePlan, 'graph' | 'valueCodec'>): InternalCodec {
  return flow.valueCodec ?? flow.graph.options.defaultValueCodec;
}
