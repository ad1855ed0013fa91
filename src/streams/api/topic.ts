import type { Codec } from '../core/codec.ts';
import { Options, requireName } from '../dsl/check-options.ts';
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
