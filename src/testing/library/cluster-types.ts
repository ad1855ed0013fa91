/** The public types of `startTestCluster`. */
import type { Cluster, StartClusterOptions } from '../../start/library/cluster-options.ts';
import type { AuditAccess } from '../audit/audit-access.ts';
import type { ConnectAccess } from '../connect/connect-types.ts';
import type { Faults, ReportOptions, RequestFilter, SentRequest } from '../faults/types.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';
import type { TestTime } from '../time/time-types.ts';
import type { TestTopics, TopicAccess, TopicValues } from '../topics/topic-types.ts';
import type { WaitOptions } from '../wait.ts';

/** The options of `startTestCluster`: all those of `startCluster`, and the following. */
export type TestClusterOptions<Values extends TopicValues = TopicValues> = StartClusterOptions & {
  /**
   * The initial state: a cluster snapshot, or the path of a saved one or of a stopped cluster's data directory. The
   * directory is copied into memory and not modified. Cannot be combined with `dataDir`. Default: an empty cluster.
   */
  readonly from?: Snapshot | string;
  /** Topics to create, with their initial records, or just names. They exist when the cluster is returned. Default: none. */
  readonly topics?: TestTopics<Values> | readonly string[];
  /** The default timeout in ms of every method that waits. Default: 4000. */
  readonly timeoutMs?: number;
};

/** A running test cluster: a `Cluster` with helpers for records, groups, faults, the network, time and snapshots. */
export type TestCluster<Values extends TopicValues = TopicValues> = Cluster &
  AuditAccess &
  ConnectAccess &
  TopicAccess<Values> & {
    /**
     * Fault injection. A fault applies to all brokers unless it sets `broker`. Disk faults are not supported in a
     * cluster.
     */
    readonly faults: Faults;
    /**
     * Returns the requests that clients have sent to any broker and that match the filter, oldest first. The cluster
     * keeps the last 1,000. Requests of this object's own helpers are not included.
     *
     * @throws {FaultError} If the filter is invalid.
     */
    requests(filter?: RequestFilter): SentRequest[];
    /** Returns a short text for diagnosing a failed test: the recent and the pending requests, and the possible causes. */
    report(options?: ReportOptions): string;
    /**
     * Creates a network partition. Each argument lists the broker ids on one side, and unlisted brokers form one more
     * side. Brokers on different sides cannot reach each other. Clients still reach all brokers.
     *
     * @throws {RangeError} If a broker id is unknown or listed twice.
     * @example
     * ```ts
     * kafka.partition([1], [2, 3]);
     * ```
     */
    partition(...sides: readonly (readonly number[])[]): void;
    /** Ends the network partition, so that all brokers reach each other again. */
    heal(): void;
    /** The virtual clock that all brokers share. */
    readonly time: TestTime;
    /**
     * Takes a snapshot of all brokers. Data is shared copy-on-write, so nothing is copied until it changes.
     *
     * @throws {Error} If the cluster is not in memory, or has stopped.
     */
    snapshot(): Promise<Snapshot>;
    /**
     * Restores a snapshot and heals the network. Running brokers restart, so clients must reconnect. Stopped brokers
     * get the restored data when they start.
     *
     * @throws {TypeError} If `snapshot` is not a snapshot of a test cluster.
     * @throws {Error} If some brokers are running, but not a majority of the controllers.
     */
    restore(snapshot: Snapshot): Promise<void>;
    /**
     * Makes a broker the leader of a partition, and resolves when it leads. If the broker has no replica of the
     * partition, one is reassigned to it first.
     *
     * @throws {RangeError} If the partition does not exist.
     * @throws {WaitError} If the broker does not lead within the timeout.
     */
    moveLeader(
      topic: string,
      partition: number,
      nodeId: number,
      options?: WaitOptions,
    ): Promise<void>;
  };
