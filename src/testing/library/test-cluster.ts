/** `startTestCluster`: a cluster like that of `startCluster`, with helpers that control and inspect it. */

import { reuseThreadsOfTests } from '../../services/worker/thread-reuse.ts';
import type { StartClusterOptions } from '../../start/library/cluster-options.ts';
import { openCluster } from '../../start/library/handles.ts';
import { CLUSTER_OPTION_TYPES, clusterSpec } from '../../start/library/library-spec.ts';
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import { type ClusterSnapshot, findClusterSnapshot } from '../cluster/cluster-snapshot.ts';
import { prepareControlledCluster } from '../cluster/controlled-cluster.ts';
import { seed, type TopicContext } from '../topics/topic-helpers.ts';
import type { TopicValues } from '../topics/topic-types.ts';
import { topicsByName } from '../topics/topics-option.ts';
import { checkTimeout, WAIT_TIMEOUT_MS } from '../wait.ts';
import type { TestCluster, TestClusterOptions } from './cluster-types.ts';
import { TEST_OPTION_TYPES, testHelpers, topicContext } from './test-helpers.ts';

const OPTION_TYPES: OptionTypes<TestClusterOptions> = {
  ...CLUSTER_OPTION_TYPES,
  ...TEST_OPTION_TYPES,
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
  const { timeoutMs = WAIT_TIMEOUT_MS } = options;
  const topics = topicsByName('startTestCluster', options.topics);
  checkTimeout(timeoutMs);
  reuseThreadsOfTests();
  const from = options.from === undefined ? undefined : await findClusterSnapshot(options.from);
  let context: TopicContext | undefined;
  const seedTopics = async (): Promise<void> => {
    context = topicContext(target, launch.security, launch.nodes.client);
    await seed(context, topics, true);
    if (options.unref === true) context.client.unref();
  };
  const spec = clusterSpec(from === undefined ? options : withSizeOf(from, options));
  const plan = { ...spec, topics: { names: Object.keys(topics), seed: seedTopics } };
  const launch = await prepareControlledCluster(plan, { from, timeoutMs });
  const { target } = launch.nodes;
  const { partition, heal, moveLeader } = target.cluster!;
  const cluster = await openCluster(launch);
  return {
    ...cluster,
    ...testHelpers<Values>(target, context!, timeoutMs),
    partition,
    heal,
    moveLeader,
  };
}

function withSizeOf(
  { brokerCount }: ClusterSnapshot,
  options: StartClusterOptions,
): StartClusterOptions {
  const { brokers = brokerCount, dataDir } = options;
  if (brokers !== brokerCount) {
    throw new RangeError(
      `the snapshot contains ${brokerCount} brokers, but the brokers option is ${brokers}`,
    );
  }
  if (dataDir !== undefined) {
    throw new TypeError(
      'from cannot be combined with dataDir: a cluster that starts from a snapshot runs in memory',
    );
  }
  return { ...options, brokers };
}
