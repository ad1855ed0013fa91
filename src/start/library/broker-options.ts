/** The public types of `startBroker`. */

import type { DurationsView } from '../../base/durations.ts';
import type { LogLevel } from '../../platform/process/pino-logger.ts';
import type { ConfigOptions } from '../node-properties.ts';
import type { ServiceAccess, ServiceOptions } from './service-options.ts';

declare global {
  /** Declares `Symbol.asyncDispose` as TypeScript does, for programs that have neither that `lib` nor Node's types. */
  interface SymbolConstructor {
    readonly asyncDispose: unique symbol;
  }
}

/** The options of `startBroker`. An unknown option is a `TypeError`. */
export type StartBrokerOptions = ServiceOptions & {
  /** The port of the Kafka listener. Use 0 for any free port. Default: 9092 (0 with `startTestBroker`). */
  readonly port?: number;
  /**
   * The address that the Kafka listener binds to. Clients on other machines or in containers also need
   * `advertised.listeners` in `config`. Default: 127.0.0.1.
   */
  readonly host?: string;
  /** The data directory, in Apache Kafka's format. Default: none, so all data stays in memory. */
  readonly dataDir?: string;
  /**
   * Whether all data stays in memory. True cannot be combined with `dataDir`. If false and `dataDir` is not set,
   * data goes to `log.dirs` or `./odradek-data`. Default: true unless `dataDir` is set.
   */
  readonly memory?: boolean;
  /**
   * Starts the admin server (`/health`, `/metrics`, `/inspect`) on this port of 127.0.0.1. Use 0 for any free port.
   * Default: no admin server.
   */
  readonly adminPort?: number;
  /**
   * Serves the web console at `adminUrl`. Without `adminPort`, the admin server uses port 9644 (a free port with
   * `startTestBroker`). Default: false.
   */
  readonly console?: boolean;
  /**
   * Kafka broker configs, as in `server.properties`. An unknown config causes a process warning, and an invalid value a
   * `ConfigError`.
   *
   * @example
   * ```ts
   * startBroker({ config: { 'num.partitions': 3, 'auto.create.topics.enable': false } });
   * ```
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
   * If true, the broker does not keep the process alive. An exit without `stop()` is an unclean shutdown. Default:
   * false.
   */
  readonly unref?: boolean;
  /**
   * Records all input of the broker to this file, for `odradek replay` and `openRecording`. The file contains the
   * records that clients produce, but no passwords. Default: no recording.
   */
  readonly record?: string;
  /**
   * Keeps only the most recent part of the recording, of about this many megabytes. That part is in two files that can
   * each be replayed: `record` and `record + '.before'`. Default: no limit.
   */
  readonly recordMegabytes?: number;
};

/** A running broker, as returned by `startBroker`. */
export type Broker = ServiceAccess & {
  /** The `bootstrap.servers` value for clients: `host:port` of every client listener, separated by commas. */
  readonly bootstrapServers: string;
  /** The name and the bound address of each listener. With `port: 0`, this has the port that was chosen. */
  readonly listeners: readonly {
    readonly name: string;
    readonly host: string;
    readonly port: number;
  }[];
  /**
   * A histogram of tick durations since startup. A tick is one step of the broker, and blocks the event loop while it
   * runs.
   */
  readonly tickTimes: DurationsView;
  /** The base URL of the admin server and the console, or null if no admin server was started. */
  readonly adminUrl: string | null;
  /**
   * Shuts the broker down gracefully: completes in-flight requests, flushes the logs and closes the listeners. It is
   * safe to call more than once. Rejects with the cause if the broker had already failed.
   */
  stop(): Promise<void>;
  /** Calls `stop()`. This supports `await using broker = await startBroker()`. */
  [Symbol.asyncDispose](): Promise<void>;
};
