/** Creates topics through a broker in this process. That needs no listener, and therefore no credentials. */
import { plural } from '../../base/text/plural.ts';
import type { BrokerProcess } from '../../broker/runtime/broker-process.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { keepProcessAlive } from '../../platform/process/keep-process-alive.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { overridesFrom } from '../../start/node-properties.ts';
import { SEED_TIMEOUT_MS, waitError } from '../wait.ts';
import type { TopicOptions } from './topics.ts';

/**
 * Creates the topics that do not exist yet, and resolves when the broker knows the leaders of all. Adds the new ones to
 * `created`.
 */
export async function createTopicsInProcess(
  process: BrokerProcess,
  topics: Readonly<Record<string, TopicOptions>>,
  created?: Set<string>,
): Promise<void> {
  const names = Object.keys(topics);
  if (names.length === 0) return;
  const wanted = `${plural(names.length, 'topic')} ${names.join(', ')} to be created`;
  const creatable = Object.entries(topics).map(([name, options]) => {
    const { partitions = -1, replicationFactor = -1, config = {} } = options;
    const configs = [...overridesFrom(config)].map(([key, value]) => ({ name: key, value }));
    return { name, numPartitions: partitions, replicationFactor, assignments: [], configs };
  });
  const request = { topics: creatable, timeoutMs: SEED_TIMEOUT_MS, validateOnly: false };
  process.intervene({ kind: 'createTopics', request });
  const until = (condition: () => boolean): Promise<void> =>
    keepProcessAlive(process.until(condition, SEED_TIMEOUT_MS));
  await until(() => process.broker!.ownTopicCreations.length > 0);
  const response = process.broker!.ownTopicCreations.shift();
  if (!response) throw waitError(wanted, SEED_TIMEOUT_MS, 'the controller did not respond');
  for (const { name, errorCode, errorMessage } of response.topics) {
    if (errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
    checkResponse(`creating topic ${name}`, errorCode, errorMessage);
    created?.add(name);
  }
  const isLed = (name: string): boolean =>
    process.broker!.image.topicsByName.get(name)?.partitions.every(({ leader }) => leader >= 0) ??
    false;
  await until(() => names.every(isLed));
  const missing = names.find((name) => !isLed(name));
  if (missing !== undefined) throw waitError(wanted, SEED_TIMEOUT_MS, `${missing} has no leader`);
}
