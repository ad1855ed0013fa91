/** Reads the `topics` option, which all test brokers have. */
import { isObject } from '../../base/json/is-object.ts';
import type { TestTopic } from './topic-types.ts';

/** Returns the topics by name. Throws a `TypeError` unless `topics` is an object or a Map, a list of names, or undefined. */
export function topicsByName(
  functionName: string,
  topics: unknown = {},
): Readonly<Record<string, TestTopic>> {
  // A Map or a Set has no entries as an object, so its topics would silently be missing.
  if (topics instanceof Map) return Object.fromEntries(topics);
  if (topics instanceof Set) return topicsByName(functionName, [...topics]);
  if (isObject(topics)) return topics as Record<string, TestTopic>;
  if (Array.isArray(topics) && topics.every((it) => typeof it === 'string'))
    return Object.fromEntries(topics.map((name) => [name, {}]));
  throw new TypeError(
    `${functionName}: topics must be an object, such as { orders: { partitions: 3 } }, or an array of names`,
  );
}
