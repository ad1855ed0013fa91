/** The interfaces of `app.start()`. */
import type { Duration } from './options.ts';
import type { KeyRange, PlainKey, Queryable, StoreEntry, TimeRange } from './stores.ts';

/** How to reach a Kafka cluster. */
export type ConnectionOptions = {
  /** `host:port,host:port`. */
  readonly bootstrapServers: string;
  /** TLS and SASL settings with the names of Java's clients: `security.protocol`, `ssl.*` and `sasl.*`. */
  readonly security?: Readonly<Record<string, string>>;
  /** The `client.id` of the instance's connections. Default: the application id. */
  readonly clientId?: string;
};

/** Receives an instance's log messages. `console` and pino's loggers implement this interface. */
export type Logger = { info(message: string): void; warn(message: string): void };

/** The options of `app.start()`. */
export type StartOptions = ConnectionOptions & {
  /**
   * `group.protocol`. With `'streams'` (KIP-1071), the broker assigns the tasks, without warm-up, and the options
   * `standbyReplicas`, `sessionTimeout` and `instanceId` are rejected. Default: `'classic'`, which works on every
   * cluster.
   */
  readonly groupProtocol?: 'classic' | 'streams';
  /** Commits outputs, state and offsets in one transaction. Default: false, which is at-least-once. */
  readonly exactlyOnce?: boolean;
  /**
   * The time between commits. It stretches up to 2 s while commits take longer than that interval. Default: 100 ms with
   * `exactlyOnce`, otherwise 1 s.
   */
  readonly commitInterval?: Duration;
  /** Whether the updates of a key between two commits collapse into one. Default: true. */
  readonly cache?: boolean;
  /** The memory for uncommitted writes and caches. Exceeding it forces a commit. Default: 32 MiB. */
  readonly bufferBytes?: number;
  /** Keeps state on disk in this directory. Default: state is in memory. */
  readonly stateDir?: string;
  /** The number of other instances that keep a copy of each task's state. Default: 0. */
  readonly standbyReplicas?: number;
  /** The replication factor of new internal topics. Default: the broker's. */
  readonly replicationFactor?: number;
  /** The compression of produced records. Default: `'none'`. */
  readonly compression?: 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
  /**
   * Java's `max.task.idle.ms`: how long a task with several inputs waits for one that has no new records.
   * Default: 0, which waits only for records that the broker already has. -1 never waits.
   */
  readonly maxTaskIdle?: Duration;
  /** The group removes an instance that sends no heartbeat for this long. Default: `'45s'`. */
  readonly sessionTimeout?: Duration;
  /**
   * The `transaction.timeout.ms` with `exactlyOnce`. Default: 10 s, plus the commit interval and twice the time that
   * the async steps may take.
   */
  readonly transactionTimeout?: Duration;
  /** `group.instance.id`: an instance that restarts within the session timeout keeps its tasks. Default: none. */
  readonly instanceId?: string;
  /**
   * Starts even if the cluster has changelog topics of this application that no store of the topology uses. Default:
   * false.
   */
  readonly ignoreUnusedChangelogs?: boolean;
  /** Serves this instance's stores to the other instances over HTTP. Default: no port is opened. */
  readonly queries?: {
    /** The address at which the other instances reach this one. */
    readonly host: string;
    /** The port to listen on. 0 chooses a free port. */
    readonly port: number;
    /** A secret that all instances share. */
    readonly token: string;
    /** The address to listen on. Default: `host`. */
    readonly bind?: string;
  };
  /**
   * The logger for the instance's messages. By default, warnings go to `console.warn` and other messages are dropped.
   */
  readonly logger?: Logger;
  /** Tunes the producer and the consumers. */
  readonly clientConfig?: ClientConfig;
  /** Called when the instance's state changes. An error that it throws is logged. */
  readonly onStateChange?: (change: StateChange) => void;
  /** Called when the restore of an active task or of the global tables begins, progresses and ends. */
  readonly onRestore?: (progress: RestoreProgress) => void;
};

/** The configs of Java's clients that an instance accepts. Any other config throws a `TopologyError`. */
export type ClientConfig = {
  /** Default: 20. */
  readonly 'linger.ms'?: number;
  /** Default: 256 KiB. */
  readonly 'batch.size'?: number;
  /** Default: 16 MiB. */
  readonly 'buffer.memory'?: number;
  /** How long a batch is retried before the instance rolls back. Default: 30,000. */
  readonly 'delivery.timeout.ms'?: number;
  /** At most 2,000. Default: 50. */
  readonly 'fetch.max.wait.ms'?: number;
  /** Default: 2 MiB. */
  readonly 'fetch.max.bytes'?: number;
  /** Default: 1 MiB. */
  readonly 'max.partition.fetch.bytes'?: number;
};

/**
 * What an instance is doing. `recovering` means that the cluster has not responded for five seconds, or that processing
 * restarts from the last commit. `waiting` means that the group cannot give the instance any task, for example because
 * its leader runs another topology.
 */
export type InstanceState =
  | 'rebalancing'
  | 'waiting'
  | 'restoring'
  | 'running'
  | 'paused'
  | 'recovering'
  | 'closed'
  | 'failed';

/** The argument of `onStateChange`. */
export type StateChange = {
  readonly state: InstanceState;
  /** The state before, or null in the first call. */
  readonly previous: InstanceState | null;
  /** The cause of `waiting`, `recovering` or `failed`. */
  readonly error: string | null;
};

/** The argument of `onRestore`. */
export type RestoreProgress = {
  /** The task id, or `global`. */
  readonly task: string;
  /** The number of records that were restored so far. */
  readonly restored: number;
  /** The changelog offsets that remain to be read. */
  readonly remaining: number;
  readonly isDone: boolean;
};

/**
 * Reads a store from whichever instances have its partitions. The methods are those of `StoreReader`, and
 * reject with a `StreamsError` if a partition stays unavailable until the timeout.
 *
 * @example
 * const count = await running.query(words).get('kafka');
 */
export interface StoreQueries<K, V> {
  get(key: K, options?: { readonly asOf?: number }): Promise<V | undefined>;
  /**
   * Returns the rows in a key range. Without `limit`, it rejects if the range has more than 10,000 rows. `limit` is at
   * most 100,000.
   */
  entries(range?: KeyRange<K>): Promise<StoreEntry<K, V>[]>;
  /** Returns the windows of a key in a time range. Rejects if there are more than 10,000. */
  windows(key: PlainKey<K>, range?: TimeRange): Promise<StoreEntry<K, V>[]>;
  /** Returns the number of rows in all partitions. */
  count(): Promise<number>;
}

/** One task on this instance. */
export type TaskStatus = {
  /** The task id: `<sub-topology>_<partition>`, or `global` for the global tables. */
  readonly id: string;
  readonly role: 'active' | 'standby' | 'warmup' | 'global';
  readonly state: 'starting' | 'restoring' | 'running';
  /** The highest timestamp that the task has processed, or null. */
  readonly streamTime: number | null;
  /** The changelog offsets that remain to be read, or null while that is unknown. */
  readonly restoreLag: number | null;
  /** The offset and lag of each input partition. `lag` is null until the first fetch, and during an outage. */
  readonly inputs: readonly {
    topic: string;
    partition: number;
    offset: number;
    lag: number | null;
  }[];
  /** Sentences that explain why the task waits, why its windows stay open, or why its restore is slow. */
  readonly notes: readonly string[];
};

/** The result of `status()`. */
export type InstanceStatus = {
  readonly state: InstanceState;
  /** The cause of `waiting`, `recovering` or `failed`. */
  readonly error: string | null;
  readonly tasks: readonly TaskStatus[];
};

/**
 * An instance of an application.
 *
 * @example
 * const running = await app.start({ bootstrapServers: 'localhost:9092' });
 * process.once('SIGTERM', () => running.close());
 * await running.closed;
 */
export interface RunningApplication extends AsyncDisposable {
  /**
   * Resolves after `close()`, and rejects with the error that stopped the instance. If nothing handles the
   * rejection, Node ends the process.
   */
  readonly closed: Promise<void>;
  /**
   * Like `close()`, but gives up the final commit after `timeout`, and then returns false. The next owners of the tasks
   * repeat the uncommitted work.
   */
  close(options: { readonly timeout: Duration }): Promise<boolean>;
  /** Finishes open async calls, commits, and leaves the group. It never rejects: `closed` has the outcome. */
  close(): Promise<void>;
  /** Stops processing and punctuations until `resume`. The instance keeps its tasks, restores, and answers queries. */
  pause(): void;
  /** Continues after `pause`. */
  resume(): void;
  /**
   * Returns a reader of a store. `timeout` limits how long a read waits for a rebalance or a restore; the
   * default is 30 s.
   *
   * @throws {TopologyError} If the table has no store.
   */
  query<K, V>(
    table: Queryable<K, V>,
    options?: { readonly timeout?: Duration },
  ): StoreQueries<K, V>;
  /** Returns what the instance and each of its tasks is doing, and why. */
  status(): InstanceStatus;
  /** Returns the instance's metrics in Prometheus' text format. */
  metrics(): string;
}
