/** `startTestBroker`: a broker like that of `startBroker`, with helpers that control and inspect it. */

import type { Broker, StartBrokerOptions } from '../../start/library/broker-options.ts';
import { BROKER_OPTION_TYPES } from '../../start/library/library-spec.ts';
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import type { AuditAccess } from '../audit/audit-access.ts';
import type { ConnectAccess } from '../connect/connect-types.ts';
import type { Faults, ReportOptions, RequestFilter, SentRequest } from '../faults/types.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';
import type { TestTime } from '../time/time-types.ts';
import type { TestTopics, TopicAccess, TopicValues } from '../topics/topic-types.ts';
import { topicsByName } from '../topics/topics-option.ts';
import { checkTimeout, WAIT_TIMEOUT_MS } from '../wait.ts';
import { launchTestBroker } from './launch-test-broker.ts';
import { TEST_OPTION_TYPES, testHelpers } from './test-helpers.ts';

/** The options of `startTestBroker`: all those of `startBroker`, and the following. */
export type TestBrokerOptions<Values extends TopicValues = TopicValues> = StartBrokerOptions & {
  /** Topics to create, with their initial records, or just names. They exist when the broker is returned. Default: none. */
  readonly topics?: TestTopics<Values> | readonly string[];
  /**
   * The initial state: a snapshot, or the path of a saved snapshot or of a stopped broker's data directory. The
   * directory is copied into memory and not modified. Cannot be combined with `dataDir`. Default: an empty broker.
   */
  readonly from?: Snapshot | string;
  /** The default timeout in ms of every method that waits. Default: 4000. */
  readonly timeoutMs?: number;
};

/** A running test broker: a `Broker` with helpers for records, groups, faults, time and snapshots. */
export type TestBroker<Values extends TopicValues = TopicValues> = Broker &
  AuditAccess &
  ConnectAccess &
  TopicAccess<Values> & {
    /** Fault injection: makes the broker return errors, delay responses, break connections or fail its disk. */
    readonly faults: Faults;
    /**
     * Returns the requests that clients have sent and that match the filter, oldest first. The broker keeps the last
     * 1,000. Requests of this object's own helpers are not included.
     *
     * @throws {FaultError} If the filter is invalid.
     * @example
     * ```ts
     * expect(kafka.requests({ api: 'Produce', topic: 'orders' })[0].acks).toBe(-1);
     * ```
     */
    requests(filter?: RequestFilter): SentRequest[];
    /**
     * Returns a short text for diagnosing a failed test: the recent client requests, what each pending request
     * waits for, and the possible causes.
     */
    report(options?: ReportOptions): string;
    /** The broker's virtual clock. */
    readonly time: TestTime;
    /**
     * Takes a snapshot of the broker's whole state. Data is shared copy-on-write, so nothing is copied until it
     * changes.
     *
     * @throws {Error} If the broker is not in memory, or has stopped.
     * @example
     * ```ts
     * const before = await kafka.snapshot();
     * await kafka.produce('orders', { value: 'temporary' });
     * await kafka.restore(before);
     * ```
     */
    snapshot(): Promise<Snapshot>;
    /**
     * Restores a snapshot, which can be reused any number of times. Clients stay connected. Consumers rejoin their
     * groups and resume at the restored offsets: wait for that with `group(id).ready()`. The clock is not reset.
     *
     * @throws {TypeError} If `snapshot` is not a snapshot of a test broker.
     * @throws {Error} If the broker is not in memory, or the snapshot belongs to another node id or cluster id.
     */
    restore(snapshot: Snapshot): Promise<void>;
    /**
     * Simulates a power loss and a restart. Data that was not flushed (fsync) is lost, and clients must reconnect.
     *
     * @throws {Error} If the broker is not in memory, or has stopped.
     */
    cutPower(): Promise<void>;
  };

/** Options that enable the built-in schema registry. */
export type WithRegistry = { readonly schemaRegistry: true | number };

/** The property of a broker that was started with the `schemaRegistry` option. */
export type RegistryUrl = {
  /** The base URL of the built-in schema registry. */
  readonly schemaRegistryUrl: string;
};

const OPTION_TYPES: OptionTypes<TestBrokerOptions> = {
  ...BROKER_OPTION_TYPES,
  ...TEST_OPTION_TYPES,
};

/**
 * Starts a broker in this process, with helpers for tests. It accepts all options of `startBroker`, and by default runs
 * in memory on a free port.
 *
 * @typeParam Values The type of the record values in each topic. It is inferred from `topics`.
 * @throws {TypeError} If an option, a topic or a record is invalid.
 * @throws {ConfigError} If a value in `config` is invalid, or the broker's port is in use.
 * @example
 * ```ts
 * await using kafka = await startTestBroker({ topics: { orders: { partitions: 3 } } });
 * startBilling(kafka.bootstrapServers); // the code under test
 * await kafka.produce('orders', { key: '1', value: { total: 3 } });
 * const [bill] = await kafka.records('bills', { count: 1 });
 * ```
 */
export function startTestBroker<Values extends TopicValues = TopicValues>(
  options: TestBrokerOptions<Values> & WithRegistry,
): Promise<TestBroker<Values> & RegistryUrl>;
/** Starts a test broker. Without the `schemaRegistry` option, its `schemaRegistryUrl` is null. */
export function startTestBroker<Values extends TopicValues = TopicValues>(
  options?: TestBrokerOptions<Values>,
): Promise<TestBroker<Values>>;
export async function startTestBroker<Values extends TopicValues = TopicValues>(
  options: TestBrokerOptions<Values> = {},
): Promise<TestBroker<Values>> {
  checkOptions('startTestBroker', options, OPTION_TYPES);
  const { timeoutMs = WAIT_TIMEOUT_MS } = options;
  checkTimeout(timeoutMs);
  const topics = topicsByName('startTestBroker', options.topics);
  const { broker, target, context } = await launchTestBroker({ ...options, topics }, { timeoutMs });
  return {
    ...broker,
    ...testHelpers<Values>(target, context, timeoutMs),
    cutPower: target.cutPower,
  };
}
