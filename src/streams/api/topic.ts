import { isRegExp } from 'node:util/types';
import type { Codec } from '../core/codec.ts';
import { invalid, Options, requireName } from '../dsl/check-options.ts';
import { bytes } from './codecs.ts';

/** A topic with the codecs of its keys and values. Create one with `topic()`. */
export type Topic<K, V> = {
  readonly name: string;
  readonly key: Codec<K>;
  readonly value: Codec<V>;
};

/** A topic whose codecs can encode keys of type `K` and values of type `V`. */
export type OutputTopic<K, V> = {
  readonly name: string;
  readonly key: { readonly encode: (key: K & {}) => Uint8Array };
  readonly value: { readonly encode: (value: V & {}) => Uint8Array };
};

/**
 * Declares a topic. The types of its codecs flow through every step that uses it. Without a key
 * codec, keys are passed on as bytes.
 *
 * @throws {TopologyError} If the name is not a valid topic name, or a codec is missing.
 * @example
 * const counts = topic('counts', { key: text, value: int64 });
 */
export function topic<V, K = Buffer | null>(
  name: string,
  codecs: { readonly key?: Codec<K>; readonly value: Codec<V> },
): Topic<K, V> {
  const options = new Options('topic()', codecs, ['key', 'value']);
  return Object.freeze({
    name: requireName('topic()', name),
    key: (options.codec('key') ?? bytes) as Codec<K>,
    value: options.required('value', options.codec('value')) as Codec<V>,
  });
}

/** The topics whose names match a pattern. Create one with `topicPattern()`. */
export type TopicPattern<K, V> = Omit<Topic<K, V>, 'name'> & { readonly pattern: RegExp };

/**
 * Declares the topics whose whole name matches a pattern, for `app.stream`. At least one must exist, and a running
 * application finds new ones within 30 seconds. Topics that the application uses in another way never match.
 *
 * @throws {TopologyError} If `pattern` is not a regular expression, or a codec is missing.
 * @example
 * app.stream(topicPattern(/orders-.+/, { key: text, value: json<Order>() }));
 */
export function topicPattern<V, K = Buffer | null>(
  pattern: RegExp,
  codecs: { readonly key?: Codec<K>; readonly value: Codec<V> },
): TopicPattern<K, V> {
  if (!isRegExp(pattern))
    throw invalid('the pattern of topicPattern()', 'a regular expression', pattern);
  const { key, value } = topic('pattern', codecs);
  return Object.freeze({ pattern, key, value });
}
