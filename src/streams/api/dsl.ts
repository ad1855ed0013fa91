/**
 * The interfaces of the DSL. They refer to each other, so they share one file.
 *
 * Every method throws `TopologyError` for an unknown or invalid option. An error that a callback throws
 * while a record is processed follows `onError`. Callbacks are synchronous unless the name says otherwise.
 */
import type { Windowed } from '../core/codec.ts';
import type {
  AsyncCallContext,
  AsyncOptions,
  Codecs,
  ForeignKeyOptions,
  GlobalJoinOptions,
  Named,
  NamedOptions,
  Naming,
  OptionalStore,
  PartitionerOption,
  StepOptions,
  StreamJoinOptions,
  SuppressOptions,
  TableJoinOptions,
  TableOptions,
  WindowOptions,
} from './options.ts';
import type { ProcessOptions, Processor } from './processor.ts';
import type { Queryable } from './stores.ts';
import type { OutputTopic } from './topic.ts';
import type { SessionWindows, TimeWindows } from './windows.ts';

type Fn<K, V, Result> = (value: V, key: K) => Result;
type Joiner<K, Left, Right, Result> = (left: Left, right: Right, key: K) => Result;
/** Returns the new aggregate. It may modify and return its first argument. */
type Aggregator<K, V, A, Result = A> = (aggregate: A, value: V, key: K) => Result;
/** `T` without null. It types the arguments of operators that drop records with a null key or value. */
type Some<T> = NonNullable<T>;
/** The members of the union `V` that a guard for `S` does not match. A guard for all of `V` may still return false. */
type Remaining<V, S> = [V] extends [S] ? V : Exclude<V, S>;
/** A table with which a stream with keys of type `K` can be joined. */
type TableFor<K, TableKey, V, N extends Naming> = KTable<TableKey, V, N> &
  ([Some<K>] extends [TableKey] ? unknown : never);
type FinalResults = { readonly emit: 'close' };

/** The options of `windowedBy()`. */
export type EmitOption = {
  /** `'update'` (the default) emits every change. `'close'` emits each window once, when it closes. */
  readonly emit?: 'update' | 'close';
};

/**
 * An unbounded sequence of records.
 *
 * @example
 * app.stream(orders).filter((order) => order.total > 100).to(largeOrders);
 */
export interface KStream<K, V, N extends Naming = 'required'> {
  /** Keeps the records for which the predicate is true. A type guard narrows the value. */
  filter<S extends V>(
    test: (value: V, key: K) => value is S,
    options?: StepOptions,
  ): KStream<K, S, N>;
  filter(test: Fn<K, V, unknown>, options?: StepOptions): KStream<K, V, N>;
  /** Drops the records for which the predicate is true. */
  filterNot(test: Fn<K, V, unknown>, options?: StepOptions): KStream<K, V, N>;
  /** Replaces each value. The key stays, so no repartition follows. */
  mapValues<R>(mapper: Fn<K, V, R>, options?: StepOptions): KStream<K, R, N>;
  /** Replaces each value with any number of values. A string or a `Buffer` in place of a list follows `onError`. */
  flatMapValues<R>(mapper: Fn<K, V, Iterable<R>>, options?: StepOptions): KStream<K, R, N>;
  /** Replaces each key. A later join or aggregation repartitions the stream. */
  selectKey<K2>(selector: Fn<K, V, K2>, options?: StepOptions): KStream<K2, V, N>;
  /**
   * Replaces each record with `[key, value]`. A later join or aggregation repartitions the stream.
   *
   * @example
   * orders.map((order) => [order.customerId, order.total]);
   */
  map<K2, R>(mapper: Fn<K, V, readonly [K2, R]>, options?: StepOptions): KStream<K2, R, N>;
  /** Replaces each record with any number of `[key, value]` pairs. */
  flatMap<K2, R>(
    mapper: Fn<K, V, Iterable<readonly [K2, R]>>,
    options?: StepOptions,
  ): KStream<K2, R, N>;
  /**
   * Runs an action for each record, and passes the record on. After a crash, the action can run again for the same
   * record.
   */
  peek(action: Fn<K, V, unknown>, options?: StepOptions): KStream<K, V, N>;
  /** Runs an action for each record. After a crash, the action can run again for the same record. */
  foreach(action: Fn<K, V, unknown>, options?: StepOptions): void;
  /**
   * Replaces each value with the result of an async call. Calls run concurrently, and their results keep
   * the order of the input. A call can run again after a crash, also with exactly-once processing.
   *
   * @example
   * orders.mapValuesAsync((order, key, { signal }) => score(order, signal), { concurrency: 64, retries: 3 });
   */
  mapValuesAsync<R>(
    mapper: (value: V, key: K, call: AsyncCallContext) => PromiseLike<R>,
    options?: AsyncOptions,
  ): KStream<K, R, N>;
  /** Runs an async action for each record. A record's offset is committed only after its action has ended. */
  foreachAsync(
    action: (value: V, key: K, call: AsyncCallContext) => PromiseLike<unknown>,
    options?: AsyncOptions,
  ): void;
  /** Returns the records of both streams. */
  merge<V2>(other: KStream<K, V2, N>, options?: { readonly name?: string }): KStream<K, V | V2, N>;
  /**
   * Sends each record to the first branch whose predicate is true.
   *
   * @example
   * const { large, rest } = orders.split().branch('large', (it) => it.total > 100).defaultBranch('rest');
   */
  split(options?: StepOptions): BranchedKStream<K, V, N, unknown>;
  /** Sends the records through an internal topic. `partitions` defaults to the count of the topics upstream. */
  repartition(
    ...options: Named<N, Codecs<K, V> & PartitionerOption<K, V> & { readonly partitions?: number }>
  ): KStream<K, V, N>;
  /** Writes the records to a topic. A null value is written as a tombstone. */
  to(topic: OutputTopic<K, V>, options?: StepOptions & PartitionerOption<K, V>): void;
  /**
   * Writes each record to the topic that `select` returns for it. A record for a topic that does not exist, and that the
   * broker does not create, follows `onError`.
   *
   * @example
   * orders.to((order) => topic(`orders-${order.region}`, { key: text, value: json() }));
   */
  to(select: Fn<K, V, OutputTopic<K, V>>, options?: StepOptions): void;
  /** Treats each record as the update of a row. A null value deletes the row. */
  toTable(...options: Named<N, TableOptions<K, V>>): KTable<Some<K>, Some<V>, N>;
  /** Groups by the current key. `name` names the repartition topic, if one is needed. */
  groupByKey(options?: Codecs<K, V> & { readonly name?: string }): KGroupedStream<Some<K>, V, N>;
  /**
   * Groups by a new key, through a repartition topic. Records with a null key are dropped.
   *
   * @example
   * words.groupBy((word) => word, { key: text }).count({ name: 'words' });
   */
  groupBy<K2>(
    selector: Fn<K, V, K2>,
    options?: Codecs<K2, V> & StepOptions,
  ): KGroupedStream<Some<K2>, V, N>;

  /**
   * Joins each record with the other stream's records that have the same key and a timestamp within the
   * window; with the table's current row; or with a row of a global table.
   *
   * @example
   * orders.join(payments, (order, payment) => ({ order, payment }), { name: 'paid', within: '15m' });
   * orders.join(customers, (order, customer) => ({ order, customer }));
   * orders.join(products, (order, product) => ({ order, product }), { foreignKey: (it) => it.productId });
   */
  join<V2, R>(
    other: KStream<K, V2, N>,
    joiner: Joiner<K, Some<V>, Some<V2>, R>,
    options: NamedOptions<N, StreamJoinOptions<K, V, V2>>,
  ): KStream<K, R, N>;
  join<V2, R, TableKey = Some<K>>(
    table: TableFor<K, TableKey, V2, N>,
    joiner: Joiner<K, Some<V>, V2, R>,
    options?: TableJoinOptions<V>,
  ): KStream<K, R, N>;
  join<K2, V2, R>(
    table: GlobalKTable<K2, V2>,
    joiner: Joiner<K, Some<V>, V2, R>,
    options?: GlobalJoinOptions<K, V, K2>,
  ): KStream<K, R, N>;
  /**
   * Like `join`, but a record without a match is joined with null. In a join with a stream, that result is emitted when
   * the join window closes.
   */
  leftJoin<V2, R>(
    other: KStream<K, V2, N>,
    joiner: Joiner<K, Some<V>, V2 | null, R>,
    options: NamedOptions<N, StreamJoinOptions<K, V, V2>>,
  ): KStream<K, R, N>;
  leftJoin<V2, R, TableKey = Some<K>>(
    table: TableFor<K, TableKey, V2, N>,
    joiner: Joiner<K, Some<V>, V2 | null, R>,
    options?: TableJoinOptions<V>,
  ): KStream<K, R, N>;
  leftJoin<K2, V2, R>(
    table: GlobalKTable<K2, V2>,
    joiner: Joiner<K, Some<V>, V2 | null, R>,
    options?: GlobalJoinOptions<K, V, K2>,
  ): KStream<K, R, N>;
  /** Joins two streams like `leftJoin`, but an unmatched record of either stream is joined with null. */
  outerJoin<V2, R>(
    other: KStream<K, V2, N>,
    joiner: Joiner<K, V | null, V2 | null, R>,
    options: NamedOptions<N, StreamJoinOptions<K, V, V2>>,
  ): KStream<K, R, N>;

  /**
   * Runs a processor, which can use stores, forward any records and schedule punctuations. A later join
   * or aggregation repartitions the stream.
   *
   * @example
   * readings.process(dropRepeats, { stores: [lastSeen] });
   */
  process<K2 = K, R = V>(
    processor: Processor<K, V, K2, R>,
    options?: ProcessOptions,
  ): KStream<K2, R, N>;
  /** Like `process`, but no repartition follows. The processor must forward only keys that it has received. */
  processValues<R = V>(
    processor: Processor<K, V, K, R>,
    options?: ProcessOptions,
  ): KStream<K, R, N>;
}

/** The branches of `split()` so far. */
export interface BranchedKStream<K, V, N extends Naming, Branches> {
  /**
   * Adds a branch for the records that match the predicate and no earlier one. A type guard narrows the branch's values,
   * and removes them from a union in the later branches.
   */
  branch<Name extends string, S extends V>(
    name: Name,
    test: (value: V, key: K) => value is S,
  ): BranchedKStream<K, Remaining<V, S>, N, Branches & Record<Name, KStream<K, S, N>>>;
  branch<Name extends string>(
    name: Name,
    test: Fn<K, V, unknown>,
  ): BranchedKStream<K, V, N, Branches & Record<Name, KStream<K, V, N>>>;
  /** Adds a branch for all other records, and returns the streams by name. */
  defaultBranch<Name extends string>(name: Name): Branches & Record<Name, KStream<K, V, N>>;
  /** Drops all other records, and returns the streams by name. */
  noDefaultBranch(): Branches;
}

/**
 * A table with the latest value of each key. A step that returns a table has a state store, and can be queried, if it
 * has the option `name`.
 *
 * @example
 * app.table(users).filter((user) => user.isActive, { name: 'active-users' });
 */
export interface KTable<K, V, N extends Naming = 'required'> extends Queryable<K, V> {
  /** Keeps the rows for which the predicate is true, and emits the others as deletions. A type guard narrows the value. */
  filter<S extends V>(
    test: (value: V, key: K) => value is S,
    options?: OptionalStore<K, S>,
  ): KTable<K, S, N>;
  filter(test: Fn<K, V, unknown>, options?: OptionalStore<K, V>): KTable<K, V, N>;
  /** Deletes the rows for which the predicate is true. */
  filterNot(test: Fn<K, V, unknown>, options?: OptionalStore<K, V>): KTable<K, V, N>;
  /**
   * Replaces each value; a null result deletes the row. Without `name`, the result is not stored, so the mapper can run
   * more than once for a row.
   */
  mapValues<R>(mapper: Fn<K, V, R>, options?: OptionalStore<K, R>): KTable<K, Some<R>, N>;
  /** Returns the table's updates as a stream. A deletion has the value null. */
  toStream(options?: { readonly name?: string }): KStream<K, V | null, N>;
  /**
   * Groups the rows by a new key. The selector returns `[key, value]`.
   *
   * @example
   * users.groupBy((user) => [user.region, 1], { key: text }).count({ name: 'users-per-region' });
   */
  groupBy<K2, V2>(
    selector: Fn<K, V, readonly [K2, V2]>,
    options?: Codecs<K2, V2> & StepOptions,
  ): KGroupedTable<Some<K2>, Some<V2>, N>;
  /**
   * Buffers the table's updates, and emits only the latest update of each key. The wait is measured in stream time.
   *
   * @example
   * clicksPerMinute.suppress({ name: 'final-clicks', until: 'windowCloses' });
   */
  suppress(
    options: SuppressOptions & { readonly until: 'windowCloses' } & (N extends 'java'
        ? { readonly name?: string }
        : { readonly name: string }),
  ): FinalKTable<K, V, N>;
  suppress(
    options: SuppressOptions &
      (N extends 'java' ? { readonly name?: string } : { readonly name: string }),
  ): KTable<K, V, N>;
  /**
   * Joins the rows with the same key, or each row with the row that `foreignKey` names. An update of either
   * table updates the result.
   *
   * @example
   * users.join(profiles, (user, profile) => ({ ...user, ...profile }));
   * orders.join(users, (order, user) => ({ order, user }), { name: 'buyers', foreignKey: (it) => it.userId });
   */
  join<K2, V2, R>(
    other: KTable<K2, V2, N>,
    joiner: Joiner<K, V, V2, R>,
    options: NamedOptions<N, ForeignKeyOptions<K, V, K2, R>>,
  ): KTable<K, Some<R>, N>;
  join<V2, R>(
    other: KTable<K, V2, N>,
    joiner: Joiner<K, V, V2, R>,
    options?: OptionalStore<K, R>,
  ): KTable<K, Some<R>, N>;
  /** Like `join`, but a row without a partner is joined with null. */
  leftJoin<K2, V2, R>(
    other: KTable<K2, V2, N>,
    joiner: Joiner<K, V, V2 | null, R>,
    options: NamedOptions<N, ForeignKeyOptions<K, V, K2, R>>,
  ): KTable<K, Some<R>, N>;
  leftJoin<V2, R>(
    other: KTable<K, V2, N>,
    joiner: Joiner<K, V, V2 | null, R>,
    options?: OptionalStore<K, R>,
  ): KTable<K, Some<R>, N>;
  /** Joins two tables by key like `leftJoin`, but an unmatched row of either table is joined with null. */
  outerJoin<V2, R>(
    other: KTable<K, V2, N>,
    joiner: Joiner<K, V | null, V2 | null, R>,
    options?: OptionalStore<K, R>,
  ): KTable<K, Some<R>, N>;
}

/** A table that emits one final result for each window, so the values of `toStream()` are never null. */
export type FinalKTable<K, V, N extends Naming = 'required'> = {
  toStream(options?: { readonly name?: string }): KStream<K, V, N>;
} & KTable<K, V, N>;

type WindowedTable<K, V, N extends Naming, Emit> = Emit extends 'close'
  ? FinalKTable<Windowed<K>, V, N>
  : KTable<Windowed<K>, V, N>;

/**
 * A table of which every instance has all rows. A stream can join it by any key, without a repartition.
 *
 * @example
 * const products = app.globalTable(productsTopic);
 */
export interface GlobalKTable<K, V> extends Queryable<K, V> {
  readonly isGlobal: true;
}

/**
 * A stream that is grouped by key. Its aggregations ignore records with a null value.
 *
 * @example
 * orders.groupByKey().aggregate(() => 0, (sum, order) => sum + order.total, { name: 'revenue' });
 */
export interface KGroupedStream<K, V, N extends Naming = 'required'> {
  /** Counts the records of each key. The default value codec is `int64`. */
  count(...options: Named<N, TableOptions<K, number>>): KTable<K, number, N>;
  /** Combines the values of each key, starting from the first. If the reducer returns null, the row is deleted. */
  reduce(
    reducer: Aggregator<K, Some<V>, Some<V>, Some<V> | null>,
    ...options: Named<N, TableOptions<K, V>>
  ): KTable<K, Some<V>, N>;
  /** Combines the values of each key, starting from `initial()`. If `add` returns null, the row is deleted. */
  aggregate<A>(
    initial: () => A,
    add: Aggregator<K, Some<V>, A, NoInfer<A> | null>,
    ...options: Named<N, TableOptions<K, NoInfer<A>>>
  ): KTable<K, A, N>;
  /** Aggregates in windows. Records for windows that have closed are dropped. */
  windowedBy(windows: TimeWindows, options: FinalResults): TimeWindowedKStream<K, V, N, 'close'>;
  windowedBy(
    windows: SessionWindows,
    options: FinalResults,
  ): SessionWindowedKStream<K, V, N, 'close'>;
  windowedBy(windows: TimeWindows, options?: EmitOption): TimeWindowedKStream<K, V, N>;
  windowedBy(windows: SessionWindows, options?: EmitOption): SessionWindowedKStream<K, V, N>;
  /**
   * Starts an aggregation of several streams into one table.
   *
   * @example
   * carts.cogroup(addCart).cogroup(purchases, addPurchase).aggregate(newCustomer, { name: 'customers' });
   */
  cogroup<A>(add: Aggregator<K, Some<V>, A>): CogroupedKStream<K, A, N>;
}

/** A grouped stream in tumbling, hopping or sliding windows. The aggregations are those of `KGroupedStream`. */
export interface TimeWindowedKStream<
  K,
  V,
  N extends Naming = 'required',
  Emit extends 'update' | 'close' = 'update',
> {
  /** Counts the records of each key and window. */
  count(...options: Named<N, WindowOptions<K, number>>): WindowedTable<K, number, N, Emit>;
  /** Combines the values of each key and window, starting from the first. */
  reduce(
    reducer: Aggregator<K, V, Some<V>>,
    ...options: Named<N, WindowOptions<K, V>>
  ): WindowedTable<K, Some<V>, N, Emit>;
  /** Combines the values of each key and window, starting from `initial()`. */
  aggregate<A>(
    initial: () => A,
    add: Aggregator<K, V, A, NoInfer<A>>,
    ...options: Named<N, WindowOptions<K, NoInfer<A>>>
  ): WindowedTable<K, A, N, Emit>;
}

/** A grouped stream in sessions. When sessions merge, the old ones are emitted as deletions. */
export interface SessionWindowedKStream<
  K,
  V,
  N extends Naming = 'required',
  Emit extends 'update' | 'close' = 'update',
> extends Omit<TimeWindowedKStream<K, V, N, Emit>, 'aggregate'> {
  /** Combines the values of each session. `merge` combines the aggregates of two sessions. */
  aggregate<A>(
    initial: () => A,
    add: Aggregator<K, V, A, NoInfer<A>>,
    merge: Aggregator<K, A, A, NoInfer<A>>,
    ...options: Named<N, WindowOptions<K, NoInfer<A>>>
  ): WindowedTable<K, A, N, Emit>;
}

/** Several grouped streams that are aggregated into one table with values of type `A`. */
export interface CogroupedKStream<K, A, N extends Naming = 'required'> {
  /** Adds a stream with its own aggregator. */
  cogroup<V>(
    grouped: KGroupedStream<K, V, N>,
    add: Aggregator<K, Some<V>, A>,
  ): CogroupedKStream<K, A, N>;
  /** Aggregates all streams, starting from `initial()`. */
  aggregate(initial: () => A, ...options: Named<N, TableOptions<K, A>>): KTable<K, A, N>;
  /** Aggregates in windows. For sessions, `merge` combines the aggregates of two sessions. */
  windowedBy(windows: TimeWindows): {
    aggregate(
      initial: () => A,
      ...options: Named<N, WindowOptions<K, A>>
    ): KTable<Windowed<K>, A, N>;
  };
  windowedBy(windows: SessionWindows): {
    aggregate(
      initial: () => A,
      merge: Aggregator<K, A, A>,
      ...options: Named<N, WindowOptions<K, A>>
    ): KTable<Windowed<K>, A, N>;
  };
}

/**
 * A table that is grouped by a new key. An update subtracts the row's old value and adds its new one.
 *
 * @example
 * accounts.groupBy((it) => [it.bank, it.balance]).reduce((a, b) => a + b, (a, b) => a - b, { name: 'totals' });
 */
export interface KGroupedTable<K, V, N extends Naming = 'required'> {
  /** Counts the rows of each group. */
  count(...options: Named<N, TableOptions<K, number>>): KTable<K, number, N>;
  /** Combines the values of each group, starting from the first. A null result deletes the group's row. */
  reduce(
    add: Aggregator<K, V, V, V | null>,
    subtract: Aggregator<K, V, V, V | null>,
    ...options: Named<N, TableOptions<K, V>>
  ): KTable<K, V, N>;
  /** Combines the values of each group, starting from `initial()`. A null result deletes the group's row. */
  aggregate<A>(
    initial: () => A,
    add: Aggregator<K, V, A, NoInfer<A> | null>,
    subtract: Aggregator<K, V, A, NoInfer<A> | null>,
    ...options: Named<N, TableOptions<K, NoInfer<A>>>
  ): KTable<K, A, N>;
}
