/** Selects topics by name or by regular expression. */

import { JavaRegex } from '../base/text/java-regex/java-regex.ts';
import { UserError } from '../base/user-error.ts';
import type { Client } from '../client/client.ts';
import { MissingTopicError } from '../client/kafka-error.ts';
import { ErrorCode } from '../protocol/error-codes.ts';

/** Matches a valid topic name. An argument with any other character is treated as a regular expression. */
const NAME = /^[a-zA-Z0-9._-]+$/;

export type TopicSelection = {
  readonly names: readonly string[];
  /** The regular expressions that select topics. Each must match the whole topic name, as in Kafka's tools. */
  readonly patterns: readonly RegExp[];
};

export function parseTopics(words: readonly string[]): TopicSelection {
  const names = words.filter((word) => NAME.test(word));
  const patterns = words.filter((word) => !NAME.test(word)).map(topicPattern);
  return { names: [...new Set(names)], patterns };
}

/** Compiles a pattern in Java's syntax that must match a whole topic name. */
export function topicPattern(text: string): RegExp {
  try {
    return new JavaRegex(text).whole;
  } catch (error) {
    throw new UserError(
      `${text} is neither a topic name nor a valid regular expression: ${(error as Error).message}`,
    );
  }
}

/**
 * Returns the named topics and the existing topics that match a pattern. It does not check that the named topics exist.
 */
export async function selectTopics(client: Client, selection: TopicSelection): Promise<string[]> {
  const { names, patterns } = selection;
  if (patterns.length === 0) return [...names];
  const { topics } = await client.fetchMetadata(null);
  const matching = topics
    .filter(({ name, isInternal }) => !isInternal && patterns.some((one) => one.test(name!)))
    .map(({ name }) => name!);
  return [...new Set([...names, ...matching])].sort();
}

/** Throws if a response says that the topic is unknown, in the words for which `withClient` suggests a similar name. */
export function checkTopicExists(name: string, errorCode: number): void {
  if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw new MissingTopicError(name);
}
