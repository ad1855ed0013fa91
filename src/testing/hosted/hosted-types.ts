/** The public types of `odradek/hosted`. */

import type { ConfigOptions } from '../../start/node-properties.ts';
import type { BrokerTls } from '../../start/security/broker-tls.ts';
import type { ClientSettings } from '../../start/security/client-settings.ts';
import type { TestConnectOptions, TestConnector } from '../connect/connect-types.ts';
import type {
  FaultOptions,
  HitOptions,
  ReportOptions,
  RequestFilter,
  SentRequest,
} from '../faults/types.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';
import type { TestTime } from '../time/time-types.ts';
import type { TestTopics, TopicAccess, TopicValues } from '../topics/topic-types.ts';
import type { AuditOptions, AuditReport } from '../verdict/findings/report-types.ts';
import type { WaitOptions } from '../wait.ts';

/** The options of a hosted broker. */
export type HostedBrokerOptions<Values extends TopicValues = TopicValues> = {
  /** Topics to create, with their initial records, or just their names. Default: none. */
  readonly topics?: TestTopics<Values> | readonly string[];
  /** Starts a cluster of this many brokers. Default: a single broker. */
  readonly brokers?: number;
  /** Broker configs, such as `{ 'num.partitions': 3 }`. Default: none. */
  readonly config?: ConfigOptions;
  /** Also uses Apache Kafka's waits, timeouts and replica defaults. Default: false. */
  readonly strict?: boolean;
  /** Shortens the waits for rebalances and pending fetches, also in strict mode. */
  readonly shortWaits?: boolean;
  /** Offers only the APIs and features of this Apache Kafka release, such as `'3.6'`. Default: the newest. */
  readonly kafkaVersion?: string;
  /** The client port of each broker, where 0 selects a free port. Several ports start a cluster. Default: free ports. */
  readonly ports?: readonly number[];
  /** Starts the built-in schema registry at `schemaRegistryUrl`. A number selects its port. Default: false. */
  readonly schemaRegistry?: boolean | number;
  /** Starts the REST proxy at `restUrl`. A number selects its port. Default: false. */
  readonly rest?: boolean | number;
  /** Runs Kafka Connect at `connectUrl`, with `true` or with its connectors and settings. Default: false. */
  readonly connect?: boolean | TestConnectOptions;
  /** Serves the web console at `adminUrl`. Default: false. */
  readonly console?: boolean;
  /**
   * Passwords by user name. If set, clients must authenticate with SASL, and the helpers act as the first user. A name
   * must not contain a colon. Default: no authentication.
   */
  readonly users?: Readonly<Record<string, string>>;
  /** Enables TLS with a generated certificate. Clients must trust the CA in `tls`. Default: false. */
  readonly tls?: boolean;
  /** A snapshot to start from, or the directory of a saved one. Default: an empty broker. */
  readonly from?: Snapshot | string;
  /** The default timeout in ms of every method that waits, at most 60000. Default: 4000. */
  readonly timeoutMs?: number;
};

/** A fault of a hosted broker. */
export type HostedFault = {
  /** Resolves to the number of requests that the fault has hit so far. */
  hits(): Promise<number>;
  /** Waits until the fault has been hit `count` times (default: 1). */
  hit(options?: HitOptions): Promise<void>;
  /** Removes the fault. */
  remove(): Promise<void>;
};

/** A snapshot of a hosted broker. It stays in the host, so it ends with its broker unless it has been saved. */
export type HostedSnapshot = Snapshot & {
  /** Frees the snapshot. A broker keeps at most 100. */
  delete(): Promise<void>;
};

/** One broker of a hosted cluster. Its methods require the option `brokers`. */
export type HostedNode = {
  readonly nodeId: number;
  readonly bootstrapServers: string;
  /** Stops the broker immediately. */
  kill(): Promise<void>;
  /** Performs a controlled shutdown. */
  stop(): Promise<void>;
  /** Starts the broker again, and waits until it serves if a majority of the controllers is running. */
  restart(): Promise<void>;
};

/**
 * A broker or cluster in a host. Its methods work like those of `TestBroker` and `TestCluster`, but all are
 * asynchronous. They reject with a `WaitError` on timeout, and with an `Error` if the broker refuses the call. Both
 * have a `code`, such as `INVALID_REQUEST`.
 */
export type HostedBroker<Values extends TopicValues = TopicValues> = TopicAccess<Values> & {
  /** The value for a client's `bootstrap.servers`. */
  readonly bootstrapServers: string;
  /** The URL of the admin server, which serves the testing HTTP API and metrics. */
  readonly adminUrl: string;
  /** The URL of the built-in schema registry. It is empty without the option `schemaRegistry`. */
  readonly schemaRegistryUrl: string;
  /** The URL of the REST proxy, or null without the option `rest`. */
  readonly restUrl: string | null;
  /** The URL of Connect's REST API, or null without the option `connect`. */
  readonly connectUrl: string | null;
  /**
   * Returns the helpers for a connector.
   *
   * @throws {Error} Unless the option `connect` is set.
   */
  connector(name: string): TestConnector;
  /** The CA that clients must trust, or null without the option `tls`. */
  readonly tls: BrokerTls | null;
  /**
   * Returns connection options for common client libraries, with the settings that `users` and `tls` require. It knows
   * nothing of listeners that `config` secures.
   *
   * @param user A name from the option `users`. Default: the first one.
   * @throws {RangeError} If `users` does not contain `user`.
   */
  clientSettings(user?: string): ClientSettings;
  /** The brokers, in the order of their node ids. */
  readonly brokers: readonly HostedNode[];
  /** Fault injection. */
  readonly faults: { add(fault: FaultOptions): Promise<HostedFault>; clear(): Promise<void> };
  /** The virtual clock. */
  readonly time: Pick<TestTime, 'advance' | 'set'> & {
    now(): Promise<Date>;
    freeze(): Promise<void>;
    resume(): Promise<void>;
  };
  /** Resolves to the matching client requests among the last 1,000, oldest first. */
  requests(filter?: RequestFilter): Promise<SentRequest[]>;
  /** Resolves to where clients have lost records so far, or risk losing them. */
  audit(options?: AuditOptions): Promise<AuditReport>;
  /** Starts a new audit, which knows nothing of earlier requests. */
  clearAudit(): Promise<void>;
  /** Captures all topics, records, groups, transactions and configs. */
  snapshot(): Promise<HostedSnapshot>;
  /**
   * Restores a snapshot. Clients stay connected, and group members rejoin.
   *
   * @throws {TypeError} If the snapshot was not taken of this broker.
   */
  restore(snapshot: Snapshot): Promise<void>;
  /** Simulates a power loss and a restart of a single broker, which loses its unflushed data. */
  cutPower(): Promise<void>;
  /** Splits the network of a cluster, as in `partition([1], [2, 3])`. */
  partition(...sides: readonly (readonly number[])[]): Promise<void>;
  /** Ends the network partition. */
  heal(): Promise<void>;
  /** Makes a broker of a cluster the leader of a partition, and waits until it leads. */
  moveLeader(
    topic: string,
    partition: number,
    nodeId: number,
    options?: WaitOptions,
  ): Promise<void>;
  /** Resolves to the recent client requests, the pending ones, and the broker's warnings. It never rejects. */
  report(options?: ReportOptions): Promise<string>;
  /** Ends the broker and discards its data. A second call does nothing. */
  stop(): Promise<void>;
  /** Calls `stop`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
};
