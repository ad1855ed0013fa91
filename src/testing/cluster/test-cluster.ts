/** `startTestCluster`: a cluster like that of `startCluster`, with helpers that control and inspect it. */
import { CLUSTER_OPTION_TYPES } from '../../start/local-cluster.ts';
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import type { TopicValues } from '../topics/topic-types.ts';
import type { TestCluster, TestClusterOptions } from './cluster-types.ts';
import { launchTestCluster } from './launch-test-cluster.ts';

const OPTION_TYPES: OptionTypes<TestClusterOptions> = {
  ...CLUSTER_OPTION_TYPES,
  topics: 'object',
  from: 'any',
  connect: 'any',
  timeoutMs: 'number',
};

/**
 * Starts a cluster in this process, with helpers for tests. It accepts all options of `startCluster`, and by default
 * runs three brokers in memory.
 *
 * @typeParam Values The type of the record values in each topic. It is inferred from `topics`.
 * @throws {TypeError} If an option, a topic or a record is invalid.
 * @throws {RangeError} If `brokers` is not from 1 to 100, or differs from the number of brokers in `from`.
 * @throws {ConfigError} If a value in `config` is invalid.
 * @example
 * ```ts
 * await using kafka = await startTestCluster({ topics: { orders: {} } });
 * await kafka.moveLeader('orders', 0, 1);
 * await kafka.brokers[0].kill(); // the partition fails over
 * ```
 */
export async function startTestCluster<Values extends TopicValues = TopicValues>(
  options: TestClusterOptions<Values> = {},
): Promise<TestCluster<Values>> {
  checkOptions('startTestCluster', options, OPTION_TYPES);
  return (await launchTestCluster(options)).cluster;
}
