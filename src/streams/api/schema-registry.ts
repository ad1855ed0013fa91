/** Codecs for a schema registry with Confluent's API and wire format. */
import type { Serde } from '../../schema/serde.ts';
import type { Codec } from '../core/codec.ts';
import { Options } from '../dsl/check-options.ts';

/** How to reach a schema registry. */
export type RegistryOptions = {
  /**
   * `http://host:port`, or `https://user:password@host` for basic authentication. For tests, `mock://NAME` is a
   * registry in memory, which all `schemaRegistry()` calls with that URL share.
   */
  readonly url: string;
  /** The certificate authority to trust, as PEM. Default: those that Node trusts. */
  readonly ca?: string;
};

/** The schema that a codec writes. By default it is the subject's latest version. */
export type RegistryCodecOptions = {
  /** A schema to register under the subject, if it is not registered yet: its text, or its parsed JSON. */
  readonly schema?: string | object;
  /** The type of `schema`. Default: `'AVRO'`. */
  readonly type?: 'AVRO' | 'PROTOBUF' | 'JSON';
  /** The registered schemas that `schema` imports. */
  readonly references?: readonly {
    readonly name: string;
    readonly subject: string;
    readonly version: number;
  }[];
  /** An existing version to use. */
  readonly version?: number;
  /** The name of the message type to use from a Protobuf schema. Default: the first one. */
  readonly message?: string;
  /**
   * How Avro's dates, times and timestamps are decoded: as Avro's counts of days or fractions of a second, or as ISO 8601
   * text. Both forms are accepted for encoding. Default: `'number'`.
   */
  readonly times?: 'number' | 'text';
  /** For a JSON Schema, what happens to a decimal that a `number` cannot hold, as with `json()`. Default: `'keep'`. */
  readonly longDecimals?: 'keep' | 'round';
};

/** A schema registry. Create one with `schemaRegistry()`. */
export interface SchemaRegistry {
  /**
   * Loads a schema of a subject, and returns a codec for Avro, Protobuf or JSON Schema. The codec encodes with the
   * schema version that `options` selects. It decodes records of any version, and uses the selected version as the
   * reader schema. `T` is not checked against the schema.
   *
   * An Avro decimal is a string such as `'19.99'`, and a `long` outside the safe range is a `bigint`. A value that would
   * have to be rounded is refused.
   *
   * @throws {StreamsError} If the registry is unreachable, the subject does not exist, or the schema is refused.
   * @example
   * const orders = topic('orders', { key: text, value: await registry.codec<Order>('orders-value') });
   */
  codec<T = unknown>(subject: string, options?: RegistryCodecOptions): Promise<Codec<T>>;
}

/**
 * Connects codecs to a schema registry. Nothing is requested before the first `codec()`.
 *
 * @throws {TopologyError} If an option is invalid.
 * @example
 * const registry = schemaRegistry({ url: 'http://localhost:8081' });
 */
export function schemaRegistry(settings: RegistryOptions): SchemaRegistry {
  const options = new Options('schemaRegistry()', settings, ['url', 'ca']);
  const address = { url: options.required('url', options.text('url')), ca: options.text('ca') };
  let serde: Serde | undefined;
  return {
    async codec<T>(subject: string, given?: RegistryCodecOptions): Promise<Codec<T>> {
      const { openRegistryCodec, openSerde } = await import('../registry/registry-codec.ts');
      const shared = (): Serde => {
        serde ??= openSerde(address);
        return serde;
      };
      return (await openRegistryCodec(shared, subject, given)) as Codec<T>;
    },
  };
}
