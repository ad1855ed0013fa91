/** JSON codecs. */
import { isObject } from '../../base/json/is-object.ts';
import { utf8Bytes, utf8Text } from '../core/byte-string.ts';
import type { Codec, InternalCodec } from '../core/codec.ts';
import { StreamsError, TopologyError } from '../core/errors.ts';

type Issue = {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
};

type Validated<T> =
  | { readonly value: T; readonly issues?: undefined }
  | { readonly issues: readonly Issue[] };

/** A validator that implements Standard Schema, such as a schema of Zod, Valibot or ArkType. */
export type StandardSchema<T> = {
  readonly '~standard': {
    readonly validate: (value: unknown) => Validated<T> | Promise<Validated<T>>;
  };
};

/**
 * JSON in UTF-8. With a schema, every decoded value is validated and has the schema's output type; an
 * invalid record follows `onError`. Without one, `T` is not checked. Values are not validated on encoding.
 *
 * @throws {TopologyError} If `schema` does not implement Standard Schema.
 * @example
 * const orders = topic('orders', { key: text, value: json(z.object({ total: z.number() })) });
 * const users = topic('users', { key: text, value: json<User>() });
 */
export function json<T = unknown>(schema?: StandardSchema<T>): Codec<T> {
  if (schema === undefined) return UNCHECKED as Codec<T>;
  if (typeof schema?.['~standard']?.validate !== 'function') {
    throw new TopologyError('json() expects a schema that implements Standard Schema');
  }
  return jsonCodec(stringify, (value) => validate(schema, value)) as Codec<T>;
}

function jsonCodec(write: (value: unknown) => string, check = (it: unknown) => it): InternalCodec {
  const parse = (source: string): unknown =>
    check(JSON.parse(source.charCodeAt(0) === 0xfeff ? source.slice(1) : source));
  return {
    encode: (value) => Buffer.from(write(value)),
    decode: (data) => parse(data.toString()),
    toByteString: (value) => utf8Bytes(write(value)),
    fromByteString: (data) => parse(utf8Text(data)),
  };
}

function stringify(value: unknown, replacer?: (name: string, value: unknown) => unknown): string {
  const source = JSON.stringify(value, replacer);
  if (source === undefined) throw new TypeError(`JSON cannot represent a ${typeof value}`);
  return source;
}

function validate<T>(schema: StandardSchema<T>, value: unknown): T {
  const result = schema['~standard'].validate(value);
  if ('then' in result) {
    throw new StreamsError('json() needs a synchronous schema, but this one returned a promise');
  }
  if (result.issues === undefined) return result.value;
  const issues = result.issues.map(({ message, path = [] }) => {
    const names = path.map((part) => String(typeof part === 'object' ? part.key : part));
    return names.length === 0 ? message : `${names.join('.')}: ${message}`;
  });
  throw new TypeError(`the value does not match its schema: ${issues.join('; ')}`);
}

/**
 * Returns `value`, or throws if JSON cannot represent it. The default codec is implicit, so it must not silently turn a
 * `Set` into `{}`.
 */
function requireLossless(value: unknown): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) throw lossy(String(value));
  if (typeof value !== 'object' || value === null) return value;
  const prototype = Object.getPrototypeOf(value);
  if (!Array.isArray(value) && prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    throw lossy(`a ${value.constructor.name}`);
  }
  for (const item of Array.isArray(value) ? value : Object.values(value)) requireLossless(item);
  return value;
}

function lossy(what: string): TypeError {
  return new TypeError(
    `the default JSON codec cannot store ${what}: use plain data, or pass a codec to this step`,
  );
}

function sortProperties(_name: string, value: unknown): unknown {
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

const UNCHECKED = jsonCodec(stringify);

export const DEFAULT_VALUE_CODEC: InternalCodec = jsonCodec((value) =>
  stringify(requireLossless(value)),
);

/** The default key codec: JSON with sorted properties, because keys are compared and partitioned by their bytes. */
export const DEFAULT_KEY_CODEC: InternalCodec = jsonCodec((key) =>
  stringify(requireLossless(key), typeof key === 'object' ? sortProperties : undefined),
);
