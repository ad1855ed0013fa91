/**
 * `odradek/jest`: a broker or private topics for each test. A failed test prints the recent client requests and the
 * pending ones.
 */
import type { ReportOptions } from '../faults/types.ts';
import { type OwnTopicsOptions, openShared, type SharedKafka } from '../library/shared-broker.ts';
import {
  type RegistryUrl,
  startTestBroker,
  type TestBroker,
  type TestBrokerOptions,
  type WithRegistry,
} from '../library/test-broker.ts';
import type { TopicValues } from '../topics/topic-types.ts';
import { forEachTest } from './each-test.ts';
import { sharedAddress } from './shared.ts';

export type {
  OwnTopicsOptions,
  SharedBrokerOptions,
  SharedKafka,
} from '../library/shared-broker.ts';
export type { TestBroker, TestBrokerOptions } from '../library/test-broker.ts';
export { sharedBroker } from './shared.ts';

/**
 * Starts a broker before each test of the enclosing file or `describe` block, and stops it afterwards. It accepts the
 * options of `startTestBroker`. The returned object refers to the current test's broker, so it works only in tests,
 * `beforeEach` and `afterEach`.
 *
 * The `record` file keeps the first test that failed, or else the last test.
 *
 * @throws {Error} Unless Jest is configured with `testEnvironment: 'odradek/jest/environment'`.
 * @example
 * ```js
 * const kafka = ownBroker({ topics: { orders: { partitions: 3 } } });
 *
 * test('an order is billed', async () => {
 *   await kafka.produce('orders', { key: '1', value: { total: 3 } });
 * });
 * ```
 */
export function ownBroker<Values extends TopicValues = TopicValues>(
  options: TestBrokerOptions<Values> & WithRegistry,
): TestBroker<Values> & RegistryUrl;
/** Provides a broker for each test. Without the `schemaRegistry` option, its `schemaRegistryUrl` is null. */
export function ownBroker<Values extends TopicValues = TopicValues>(
  options?: TestBrokerOptions<Values>,
): TestBroker<Values>;
export function ownBroker<Values extends TopicValues = TopicValues>(
  options: TestBrokerOptions<Values> = {},
): TestBroker<Values> {
  const { record, recordMegabytes: _recordMegabytes, ...unrecorded } = options;
  let isRecorded = false;
  return forEachTest(async () => {
    const kafka = await startTestBroker<Values>(isRecorded ? unrecorded : options);
    const report = async (wanted: ReportOptions): Promise<string> => {
      if (record === undefined || isRecorded) return kafka.report(wanted);
      isRecorded = true;
      return `${kafka.report(wanted)}\nTo replay the recording: odradek replay ${record}`;
    };
    return { kafka, report, close: () => kafka.stop() };
  });
}

/**
 * Gives each test of the enclosing file or `describe` block private topics and groups in one shared broker. It requires
 * `globalSetup: 'odradek/jest/setup'` in the Jest config, and fails the test without it.
 *
 * @throws {Error} Unless Jest is configured with `testEnvironment: 'odradek/jest/environment'`.
 * @example
 * ```js
 * const kafka = ownTopics({ topics: { orders: { partitions: 3 } } });
 *
 * test('an order is billed', async () => {
 *   await kafka.produce(kafka.name('orders'), { key: '1', value: { total: 3 } });
 * });
 * ```
 */
export function ownTopics<Values extends TopicValues = TopicValues>(
  options: OwnTopicsOptions<Values> = {},
): SharedKafka {
  return forEachTest(async () => {
    const { report, close, ...kafka } = await openShared(sharedAddress(), options);
    return { kafka, report, close };
  });
}
