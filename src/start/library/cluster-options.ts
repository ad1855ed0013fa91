/** The public types of `startCluster`. */

import type { LogLevel } from '../../platform/process/pino-logger.ts';
import type { ConfigOptions } from '../node-properties.ts';
import type { ServiceAccess, ServiceOptions } from './service-options.ts';

/** The options of `startCluster`. An unknown option is a `TypeError`. */
export type StartClusterOptions = ServiceOptions & {
  /**
   * The number of brokers, from 1 to 100. Except in strict mode, it is also the default replication factor, up to 3.
   * Default: the length of `ports`, or else 3.
   */
  readonly brokers?: number;
  /** The client port of each broker, where 0 selects a free port. Default: free ports. */
  readonly ports?: readonly number[];
  /** The address that the brokers bind to. Default: 127.0.0.1. */
  readonly host?: string;
  /**
   * The directory for the data, with one subdirectory per broker (`broker-1`, …). Default: none, so all data stays in
   * memory.
   */
  readonly dataDir?: string;
  /**
   * Starts an admin server for each broker, on consecutive ports of 127.0.0.1 that begin with this one. Use 0 for any
   * free ports. Default: no admin servers.
   */
  readonly adminPort?: number;
  /** Serves the web console at the `adminUrl` of each broker, on free ports unless `adminPort` is set. Default: false. */
  readonly console?: boolean;
  /**
   * Kafka broker configs for all brokers. The cluster itself sets roles, listeners, the quorum and log directories.
   * `node.id` is the id of the first broker: 1 by default, or 0.
   */
  readonly config?: ConfigOptions;
  /**
   * Strict mode: brokers also have Apache Kafka's waits, timeouts and replica defaults, such as the initial rebalance delay.
   * Default: false, which still gives Kafka's responses.
   */
  readonly strict?: boolean;
  /**
   * Shortens the waits for rebalances and pending fetches, also in strict mode. Default: the variable `ODRADEK_SHORT_WAITS`,
   * or else true outside strict mode.
   */
  readonly shortWaits?: boolean;
  /**
   * A release of Apache Kafka from `'3.0'` on. Clients get only its APIs, API versions and features, so that a test fails
   * on what an older production cluster lacks. Default: the latest release.
   */
  readonly kafkaVersion?: string;
  /** The lowest level of log messages that are written to standard error. Default: `'silent'`. */
  readonly logLevel?: LogLevel;
  /**
   * If true, the brokers do not keep the process alive. An exit without `stop()` is an unclean shutdown. Default:
   * false.
   */
  readonly unref?: boolean;
  /**
   * Records all input of each broker, for `odradek replay`. Each run of a broker gets its own file, with the node id
   * and the run number appended: `run` becomes `run.1.1`, `run.2.1` and, after a restart, `run.2.2`. Default: no
   * recording.
   */
  readonly record?: string;
};

/** One broker of a `Cluster`. It can be stopped, killed and restarted on its own. */
export type ClusterBroker = {
  /** The broker's `node.id`. Ids start at 1, unless `config` sets `node.id` to 0. */
  readonly nodeId: number;
  /** The broker's `host:port`. It stays the same across restarts. */
  readonly bootstrapServers: string;
  /** Whether the broker is running, starting or still shutting down. */
  readonly isRunning: boolean;
  /** The base URL of the broker's admin server. Null if there is no admin server or the broker is not running. */
  readonly adminUrl: string | null;
  /** Performs a controlled shutdown, as in a rolling restart: leadership moves to other brokers first. */
  stop(): Promise<void>;
  /**
   * Stops the broker immediately, like SIGKILL. Its connections close, so the controller fences it after
   * `odradek.broker.disconnect.timeout.ms` (1.5 s), without waiting for its session to time out.
   */
  kill(): Promise<void>;
  /** Starts the broker again with its existing data, on disk or in memory. A running broker is stopped first. */
  restart(): Promise<void>;
};

/** A running cluster, as returned by `startCluster`. */
export type Cluster = ServiceAccess & {
  /** The `bootstrap.servers` value for clients: `host:port` of every broker, separated by commas. */
  readonly bootstrapServers: string;
  /** All brokers in the order of their node ids, including stopped ones. */
  readonly brokers: readonly ClusterBroker[];
  /** Shuts all brokers down gracefully. */
  stop(): Promise<void>;
  /** Calls `stop()`. This supports `await using cluster = await startCluster()`. */
  [Symbol.asyncDispose](): Promise<void>;
};
