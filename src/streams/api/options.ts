/** The options of the DSL's steps. */
import type { Header } from '../core/message.ts';
import type { OnError } from '../core/plan/graph.ts';

/** An amount of one unit, or nothing. */
type Amount<Unit extends string> = `${number}${Unit}` | '';

/**
 * Milliseconds, or one or more amounts in the units `w`, `d`, `h`, `m` (or `min`), `s` and `ms`, largest first.
 *
 * @example
 * tumbling('1h30m', { grace: 500 });
 */
export type Duration =
  | number
  | Exclude<
      `${Amount<'w'>}${Amount<'d'>}${Amount<'h'>}${Amount<'m' | 'min'>}${Amount<'s'>}${Amount<'ms'>}`,
      ''
    >;

/** `'required'`: every step that keeps state needs a name. `'java'`: Java's numbered names are generated. */
export type Naming = 'required' | 'java';

/** A codec for the non-null values of `T`. */
export type CodecFor<T> = {
  readonly encode: (value: T & {}) => Uint8Array;
  readonly decode: (bytes: Buffer) => T | null;
};

/** The options that every step has. */
export type StepOptions = {
  /** The name in `describe()` and in errors. Default: a generated name. */
  readonly name?: string;
  /** Overrides the application's `onError` for this step. */
  readonly onError?: OnError;
};

/**
 * Options for `names: 'java'` that name a step and its store separately, to match a Java topology that names only one
 * of them. `name` sets both.
 */
export type JavaNames = {
  /** Java's `Named`, or the name in `Joined`, `StreamJoined` or `TableJoined`. */
  readonly stepName?: string;
  /** Java's `Materialized.as`, or `StreamJoined.withStoreName`. */
  readonly storeName?: string;
  /** Set this where Java passes a `Materialized` without a name, which changes the generated names. */
  readonly materialized?: boolean;
};

/** The options of a step that keeps state. `name` names the store and its changelog. */
export type Named<N extends Naming, Options> = N extends 'java'
  ? [options?: Options & StepOptions & JavaNames]
  : [options: Options & StepOptions & { readonly name: string }];

/** Like `Named`, for a step that has other required options. */
export type NamedOptions<N extends Naming, Options> = NonNullable<Named<N, Options>[0]>;

/** Codecs for a store or an internal topic. */
export type Codecs<K, V> = {
  /** The key codec. Default: the codec that the keys were read with, or JSON after a step has changed them. */
  readonly key?: CodecFor<K>;
  /** The value codec. Default: the codec that the values were read with, or JSON after a step has changed them. */
  readonly value?: CodecFor<V>;
};

/** Topic configs by name, such as `{ 'min.insync.replicas': 2 }`. */
export type TopicConfigs = Readonly<Record<string, string | number | boolean>>;

/** The options that every store has. */
export type StoreOptions = {
  /** Whether the store has a record cache. Default: the option `cache` of `start()`. */
  readonly cache?: boolean;
  /** Where the store is kept. `'disk'` needs `stateDir`. Default: on disk if `start()` has `stateDir`. */
  readonly storage?: 'memory' | 'disk';
  /**
   * Configs for the changelog topic when it is created, or false for no changelog. Such a store starts empty on another
   * instance, and the processing guarantees do not cover it. Default: true.
   */
  readonly changelog?: boolean | TopicConfigs;
};

/** The options of a table's store. */
export type TableOptions<K, V> = Codecs<K, V> &
  StoreOptions & {
    /** Makes the store versioned (KIP-889), and keeps old versions for this long. Default: not versioned. */
    readonly history?: Duration;
  };

/** The options of a table step that has a store only if it has a name. */
export type OptionalStore<K, V> = TableOptions<K, V> & StepOptions & JavaNames;

/** The options of a windowed aggregation's store. */
export type WindowOptions<K, V> = Codecs<K, V> &
  StoreOptions & {
    /** How long windows can be queried. Default: until they close. */
    readonly retention?: Duration;
    /** Overrides the application's `onLate` for this step. */
    readonly onLate?: OnError;
  };

/** The options of `stream()`, `table()` and `globalTable()`. */
export type SourceOptions<K, V> = StepOptions & {
  /** Returns a record's time in epoch milliseconds. Default: the record's timestamp. */
  readonly timestamp?: (
    value: V,
    key: K,
    record: { readonly timestamp: number; readonly headers: readonly Header[] },
  ) => number;
  /**
   * How far a record's time may be ahead of the wall clock. A later record follows `onError`, and does not advance
   * stream time. Default: no limit.
   */
  readonly maxFuture?: Duration;
  /** Where to start in a partition without a valid committed offset. Default: `'earliest'`. */
  readonly offsetReset?: 'earliest' | 'latest';
};

/** The options of `to()` and `repartition()`. */
export type PartitionerOption<K, V> = {
  /** Returns a record's partition. Default: murmur2 of the key, as in Java. */
  readonly partitioner?: (value: V, key: K, partitionCount: number) => number;
};

/** The options of a join of two streams. */
export type StreamJoinOptions<K, Left, Right> = Omit<StoreOptions, 'cache'> & {
  /**
   * The join window: how far the right record's timestamp may be from the left record's. A single duration applies in
   * both directions; `{ before, after }` sets each direction separately.
   */
  readonly within: Duration | { readonly before: Duration; readonly after: Duration };
  /** How long a window accepts out-of-order records after its end. Required after a repartition. Default: 0. */
  readonly grace?: Duration;
  /** Overrides the application's `onLate` for records that are too old to be stored for later matches. */
  readonly onLate?: OnError;
  readonly key?: CodecFor<K>;
  readonly leftValue?: CodecFor<Left>;
  readonly rightValue?: CodecFor<Right>;
};

/**
 * The options of a join of a stream with a table. `name` is required if the join repartitions the stream or has a grace
 * period.
 */
export type TableJoinOptions<V> = StepOptions & {
  /** Delays stream records, so that late rows of a versioned table can arrive (KIP-923). Default: none. */
  readonly grace?: Duration;
  /** The codec of the stream's values, if they are repartitioned or delayed. */
  readonly leftValue?: CodecFor<V>;
};

/** The options of a join of a stream with a global table. */
export type GlobalJoinOptions<K, V, TableKey> = StepOptions & {
  /** Returns the key to look up. Default: the record's key. */
  readonly foreignKey?: (value: V & {}, key: K) => TableKey | null | undefined;
};

/** The options of a join of two tables by foreign key (KIP-213). */
export type ForeignKeyOptions<K, V, RightKey, Result> = TableOptions<K, Result> & {
  /** Returns the key of the right row, or null if the left row has none. */
  readonly foreignKey: (value: V, key: K) => RightKey | null | undefined;
};

/** The options of `suppress()`. */
export type SuppressOptions = Omit<StoreOptions, 'cache'> &
  (
    | {
        /** Emits one final result for each window, when its grace period has passed. */
        readonly until: 'windowCloses';
      }
    | {
        /** Emits a key's latest update when this much stream time has passed since the key's first buffered update. */
        readonly until: Duration;
        /** Emits the oldest updates early while more keys than this are waiting. Default: no limit. */
        readonly maxRecords?: number;
      }
  );

/** The options of `mapValuesAsync()` and `foreachAsync()`. */
export type AsyncOptions = StepOptions & {
  /** The number of calls that each task runs at the same time. Default: 16. */
  readonly concurrency?: number;
  /** The time limit of one attempt. Default: `'10s'`. */
  readonly timeout?: Duration;
  /** The number of further attempts after a failure or a timeout. Default: 0. */
  readonly retries?: number;
  /** The wait before the first retry. It doubles for each further one. Default: `'100ms'`. */
  readonly backoff?: Duration;
};

/** The third argument of an async callback. */
export type AsyncCallContext = {
  /** A signal that is aborted when the attempt times out, or when the task is closed or lost. */
  readonly signal: AbortSignal;
  /** The number of this attempt, starting at 1. */
  readonly attempt: number;
  readonly timestamp: number;
  readonly headers: readonly Header[];
};
