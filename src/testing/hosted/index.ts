/** `odradek/hosted`: brokers from a host of the global setup. This module loads none of the broker's code. */
import { reportOptionsFor } from '../faults/report-options.ts';
import { forEachTest } from '../jest/each-test.ts';
import type { TopicValues } from '../topics/topic-types.ts';
import { checkUse, watchAttempt } from '../vitest/fixture-task.ts';
import type { Fixture } from '../vitest/index.ts';
import { startHostedBroker } from './hosted-broker.ts';
import type { HostedBroker, HostedBrokerOptions } from './hosted-types.ts';

export { WaitError } from '../wait.ts';
export { startHostedBroker } from './hosted-broker.ts';
export type {
  HostedBroker,
  HostedBrokerOptions,
  HostedFault,
  HostedNode,
  HostedSnapshot,
} from './hosted-types.ts';

/**
 * Returns a Vitest fixture that starts a hosted broker for each test, and prints its report if the test fails. For one
 * broker per file, use `[vitestBroker(), { scope: 'file' }]`. It fails the test with the errors of `startHostedBroker`.
 *
 * @example
 * ```ts
 * const test = base.extend({ kafka: vitestBroker({ topics: { orders: { partitions: 3 } } }) });
 * ```
 */
export function vitestBroker<Values extends TopicValues = TopicValues>(
  options: HostedBrokerOptions<Values> = {},
): Fixture<HostedBroker<Values>> {
  // Vitest parses the destructuring pattern to find the fixture's dependencies.
  return async ({ task }, use) => {
    checkUse(use, 'vitestBroker');
    const hasFailed = watchAttempt(task ?? {});
    const kafka = await startHostedBroker(options);
    try {
      await use(kafka);
      if (hasFailed()) console.error(await kafka.report(reportOptionsFor(task?.result?.errors)));
    } finally {
      await kafka.stop();
    }
  };
}

/**
 * Starts a hosted broker before each Jest test of the enclosing file or `describe` block, and prints its report if the
 * test fails. The returned object refers to the current test's broker.
 *
 * @throws {Error} Unless Jest is configured with `testEnvironment: 'odradek/jest/environment'`.
 * @example
 * ```js
 * const kafka = jestBroker({ topics: { orders: { partitions: 3 } } });
 * ```
 */
export function jestBroker<Values extends TopicValues = TopicValues>(
  options: HostedBrokerOptions<Values> = {},
): HostedBroker<Values> {
  return forEachTest(async () => {
    const kafka = await startHostedBroker(options);
    return { kafka, report: kafka.report, close: kafka.stop };
  });
}
