/**
 * `odradek/vitest`: fixtures for `test.extend`. A failed test prints the recent client requests and the pending ones.
 */

import { inject } from 'vitest';
import { reportOptionsFor } from '../faults/report-options.ts';
import {
  type OwnTopicsOptions,
  openShared,
  type SharedAddress,
  type SharedKafka,
} from '../library/shared-broker.ts';
import {
  type RegistryUrl,
  startTestBroker,
  type TestBroker,
  type TestBrokerOptions,
  type WithRegistry,
} from '../library/test-broker.ts';
import type { TopicValues } from '../topics/topic-types.ts';
import { checkUse, type FixtureTask, watchAttempt } from './fixture-task.ts';
import { PROVIDED_KEY } from './provided-key.ts';
import { recordingPath, removeRecording } from './test-recording.ts';

export type { OwnTopicsOptions, SharedKafka } from '../library/shared-broker.ts';
export type { TestBroker, TestBrokerOptions } from '../library/test-broker.ts';

/** The part of Vitest's test context that the fixtures use. */
export type FixtureContext = {
  /** The current test. Undefined for a fixture with file or worker scope. */
  readonly task?: FixtureTask | undefined;
};

/** A fixture function for `test.extend`. */
export type Fixture<Kafka> = (
  context: FixtureContext,
  use: (kafka: Kafka) => Promise<void>,
) => Promise<void>;

/**
 * How many fixture objects of finished tests stay usable, because `onTestFailed` runs after the fixture's teardown and
 * may call `report`. The number exceeds the number of tests that run concurrently.
 */
const RETAINED_FIXTURES_MAX = 20;
const retainedFixtures: object[] = [];

/**
 * Returns a Vitest fixture that starts a broker for each test and stops it afterwards. It accepts the options of
 * `startTestBroker`, and fails the test with that function's errors. For one broker per file, use `[ownBroker(), {
 * scope: 'file' }]`.
 *
 * Here `record` names a directory, in which each failed test leaves its recording. It requires a broker per test.
 *
 * @example
 * ```ts
 * import { test as base } from 'vitest';
 *
 * const test = base.extend({ kafka: ownBroker({ topics: { orders: { partitions: 3 } } }) });
 *
 * test('an order is billed', async ({ kafka }) => {
 *   await kafka.produce('orders', { key: '1', value: { total: 3 } });
 * });
 * ```
 */
export function ownBroker<Values extends TopicValues = TopicValues>(
  options: TestBrokerOptions<Values> & WithRegistry,
): Fixture<TestBroker<Values> & RegistryUrl>;
/** Provides a broker for each test. Without the `schemaRegistry` option, its `schemaRegistryUrl` is null. */
export function ownBroker<Values extends TopicValues = TopicValues>(
  options?: TestBrokerOptions<Values>,
): Fixture<TestBroker<Values>>;
export function ownBroker<Values extends TopicValues = TopicValues>(
  options: TestBrokerOptions<Values> = {},
): Fixture<TestBroker<Values>> {
  // Vitest parses the destructuring pattern to find the fixture's dependencies.
  return async ({ task }, use) => {
    checkUse(use, 'ownBroker');
    const record = options.record === undefined ? null : recordingOf(options.record, task);
    const hasFailed = watchAttempt(task ?? {});
    const kafka = await startTestBroker(record === null ? options : { ...options, record });
    try {
      await use(kafka);
      if (hasFailed()) {
        const advice = record === null ? '' : `\nTo replay the recording: odradek replay ${record}`;
        console.error(`${kafka.report(reportOptionsFor(task?.result?.errors))}${advice}`);
      }
    } finally {
      await kafka.stop();
      releaseOldFixtures(kafka);
      if (record !== null && !hasFailed()) removeRecording(record);
    }
  };
}

/**
 * Returns a Vitest fixture that gives each test private topics and groups in one shared broker. It requires
 * `globalSetup: 'odradek/vitest/setup'` in the Vitest config, and fails the test without it.
 *
 * @example
 * ```ts
 * const test = base.extend({ kafka: ownTopics({ topics: { orders: { partitions: 3 } } }) });
 *
 * test('an order is billed', async ({ kafka }) => {
 *   await kafka.produce(kafka.name('orders'), { key: '1', value: { total: 3 } });
 * });
 * ```
 */
export function ownTopics<Values extends TopicValues = TopicValues>(
  options: OwnTopicsOptions<Values> = {},
): Fixture<SharedKafka> {
  return async ({ task }, use) => {
    checkUse(use, 'ownTopics');
    const hasFailed = watchAttempt(task ?? {});
    const { report, close, ...kafka } = await openShared(sharedAddress(), options);
    try {
      await use(kafka);
      if (hasFailed()) console.error(await report(reportOptionsFor(task?.result?.errors)));
    } finally {
      await close();
      releaseOldFixtures(kafka);
    }
  };
}

function sharedAddress(): SharedAddress {
  const address: SharedAddress | undefined = inject(PROVIDED_KEY);
  if (address !== undefined) return address;
  throw new Error(
    "there is no shared broker: add globalSetup: 'odradek/vitest/setup' to the Vitest config",
  );
}

/**
 * Returns the path of the test's recording. A file-scoped fixture cannot record, because it is not told whether a test
 * failed.
 */
function recordingOf(directory: string, task: FixtureTask | undefined): string {
  if (task !== undefined) return recordingPath(directory, task);
  throw new TypeError('record requires a broker per test, not one with file or worker scope');
}

/** Empties old fixture objects to free their memory, because Vitest keeps them until the whole file has run. */
function releaseOldFixtures(kafka: object): void {
  retainedFixtures.push(kafka);
  if (retainedFixtures.length <= RETAINED_FIXTURES_MAX) return;
  const oldest = retainedFixtures.shift()!;
  for (const name of Reflect.ownKeys(oldest)) Reflect.deleteProperty(oldest, name);
}
