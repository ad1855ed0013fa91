/** The interface of `app.test()`. */
import type { RecordError } from '../core/errors.ts';
import type { Header } from '../core/message.ts';
import type { Duration } from './options.ts';
import type { Queryable, StoreReader } from './stores.ts';
import type { Topic } from './topic.ts';

/** The options of `app.test()`. */
export type TestOptions = {
  /**
   * The partition count of all input and output topics, or of each by name. The names also declare the topics that
   * patterns match. Default: 1.
   */
  readonly partitions?: number | Readonly<Record<string, number>>;
  /**
   * Whether record caches collapse the updates of a key within one `send()`, as they do between two
   * commits in production. Default: false, so every update is emitted.
   */
  readonly cache?: boolean;
  /** The wall clock at the start, in epoch milliseconds. Default: now. */
  readonly wallTime?: number;
};

/** A record for `send()`. */
export type TestInput<K, V> = {
  /** The record's key. Default: null. */
  readonly key?: K | null;
  readonly value: V | null;
  /** The record's timestamp in epoch milliseconds. Default: the test's wall clock. */
  readonly timestamp?: number;
  readonly headers?: readonly Header[];
  /** The partition to write to. Default: murmur2 of the key, or round-robin without a key. */
  readonly partition?: number;
};

/** A record from `read()`. A tombstone has the value null. */
export type TestOutput<K, V> = {
  readonly key: K;
  readonly value: V | null;
  readonly timestamp: number;
  readonly headers: readonly Header[];
  readonly partition: number;
  readonly offset: number;
};

/**
 * Runs an application's tasks without a broker. It holds no resources, so it needs no cleanup.
 *
 * @example
 * const test = app.test({ partitions: 3 });
 * await test.send(lines, [{ value: 'to be or' }, { value: 'not to be' }]);
 * expect(test.store(words).get('be')).toBe(2);
 */
export interface TestDriver {
  /** The test's wall clock, in epoch milliseconds. */
  readonly wallTime: number;
  /** The errors of the records that `onError` has skipped or sent to a dead letter topic. */
  readonly skipped: readonly RecordError[];
  /**
   * Processes each record to the end, through all repartitions, and commits.
   *
   * @throws {RecordError} If a record fails and `onError` is `'fail'`. All later calls throw it too.
   * @throws {TopologyError} If the application does not read the topic.
   */
  send<K, V>(
    topic: Topic<K, V>,
    records: readonly TestInput<NoInfer<K>, NoInfer<V>>[],
  ): Promise<void>;
  /**
   * Returns all records of a topic so far, in the order in which they were written. Internal topics and
   * dead letter topics can be read too.
   *
   * @throws {TopologyError} If the application does not use the topic.
   */
  read<K, V>(topic: Topic<K, V>): TestOutput<K, V>[];
  /**
   * Returns a reader of all partitions of a store.
   *
   * @throws {TopologyError} If the table has no store.
   */
  store<K, V>(table: Queryable<K, V>): StoreReader<K, V>;
  /** Moves the wall clock and runs the punctuations that are due. Stream time advances only with records. */
  advance(duration: Duration): Promise<void>;
  /** Discards all local state and processors, and restores them from the changelogs and committed offsets. */
  crash(): Promise<void>;
}
