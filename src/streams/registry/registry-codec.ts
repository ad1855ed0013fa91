/**
 * A codec whose bytes name a registered schema.
 *
 * Codecs are synchronous, so the runtime calls `prepare` to load the schemas of a batch before the batch is processed or
 * restored. For data that it could not prepare, such as state on disk, the codec throws a `CodecNotReadyError`.
 */

import { getOrMake } from '../../base/collections/maps.ts';
import { messageOf } from '../../base/error-message.ts';
import { parseWithBigInts, stringifyExactly } from '../../base/json/exact-json.ts';
import type { NaturalView } from '../../schema/core/data/view.ts';
import type { RegisteredSchema, SchemaReference } from '../../schema/core/registered-schema.ts';
import { findSchemaId, unframe } from '../../schema/core/schema-id.ts';
import { MemoryRegistry } from '../../schema/memory-registry.ts';
import { RegistryClient } from '../../schema/registry-client.ts';
import { Serde } from '../../schema/serde.ts';
import { keepingDecimals, withGuards } from '../api/json-decimals.ts';
import type { InternalCodec } from '../core/codec.ts';
import { CodecNotReadyError, StreamsError, TopologyError } from '../core/errors.ts';
import { unlessGuarded } from '../core/long-decimals.ts';
import { invalid, Options } from '../dsl/check-options.ts';
import { OwnSchemaWatch } from './own-schema-watch.ts';

/**
 * The registries of `mock://` URLs, which Confluent's serializers use for the same purpose. The codecs of one URL share
 * their cache too, so that a synchronous `test.read()` can decode what any of them has written.
 */
const mockByUrl: Map<string, Serde> = new Map();

const writeDecimals = keepingDecimals(stringifyExactly);

export function openSerde({
  url,
  ca,
}: {
  readonly url: string;
  readonly ca: string | undefined;
}): Serde {
  if (!url.startsWith('mock://')) {
    return new Serde(new RegistryClient({ url, ca, loginHint: 'put user:password@ into the url' }));
  }
  return getOrMake(mockByUrl, url, () => new Serde(new MemoryRegistry()));
}

export async function openRegistryCodec(
  serdeOf: () => Serde,
  subject: unknown,
  given: unknown,
): Promise<InternalCodec> {
  if (typeof subject !== 'string' || subject === '')
    throw invalid('the subject of codec()', 'a string', subject);
  const options = new Options('codec()', given, [
    'schema',
    'type',
    'references',
    'version',
    'message',
    'times',
    'longDecimals',
  ]);
  const [schema, version, message] = [
    options.read('schema', requireSchemaText),
    options.integer('version', 1),
    options.text('message'),
  ];
  const schemaType = options.oneOf('type', ['AVRO', 'PROTOBUF', 'JSON']);
  const references = options.read('references', requireReferences);
  const hasNumericTimes = options.oneOf('times', ['number', 'text']) !== 'text';
  const keepsDecimals = options.oneOf('longDecimals', ['keep', 'round']) !== 'round';
  if (schema === undefined ? (schemaType ?? references) !== undefined : version !== undefined) {
    throw new TopologyError(
      'codec() takes either "schema" with its "type" and "references", or "version"',
    );
  }
  if (schemaType === undefined && /^\s*(?:syntax|edition)\s*=/m.test(schema ?? '')) {
    throw new TopologyError('the schema of codec() is Protobuf: add the option type: "PROTOBUF"');
  }
  try {
    const serde = serdeOf();
    const found = await (schema === undefined
      ? serde.byVersion(subject, version ?? 'latest')
      : serde.register(subject, { schema, schemaType, references }));
    const own = found.forMessage(message ?? null);
    const compiled = own.compile();
    if (compiled instanceof Error) throw compiled;
    return registryCodec(
      serde,
      subject,
      own,
      { hasNumericTimes },
      keepsDecimals && own.type === 'JSON',
    );
  } catch (cause) {
    throw new StreamsError(`cannot load subject "${subject}": ${messageOf(cause)}`, { cause });
  }
}

function requireSchemaText(what: string, value: unknown): string {
  if (typeof value === 'string' && /^[^\n{;]+\.(?:avsc|proto|json)$/.test(value))
    throw invalid(what, 'the content of a file, not its name', value);
  if (typeof value === 'string' && value !== '') return value;
  if (value instanceof Uint8Array) return new TextDecoder().decode(value);
  if (Array.isArray(value) || (value as object | null)?.constructor?.name === 'Object')
    return JSON.stringify(value);
  throw invalid(what, 'the text of a schema, or its parsed JSON', value);
}

function requireReferences(what: string, value: unknown): SchemaReference[] {
  const isReference = (it: Partial<SchemaReference> | null): boolean =>
    typeof it?.name === 'string' && typeof it.subject === 'string' && Number.isInteger(it.version);
  if (Array.isArray(value) && value.every(isReference)) return value;
  throw invalid(what, 'an array of { name, subject, version }', value);
}

function registryCodec(
  serde: Serde,
  subject: string,
  own: RegisteredSchema,
  view: NaturalView,
  guardsDecimals: boolean,
): InternalCodec {
  const encodePlain = (value: unknown): Buffer => own.serializeValue(value, view);
  const encodeGuarded = (value: unknown): Buffer => own.serialize(writeDecimals(value), view);
  const watch = new OwnSchemaWatch(serde, subject, own);
  const decode = (bytes: Buffer, header: Buffer | null): unknown => {
    watch.check('decode');
    const framed = unframe(bytes, header);
    if (framed === null) throw new TypeError('the bytes do not start with a schema id');
    const id = framed.schemaId;
    const writer = id === own.id ? own : serde.cachedWriterOf(id, subject);
    if (writer === undefined) {
      throw new CodecNotReadyError(`schema ${id} has not been loaded yet`, async () =>
        serde.writerOf(id, subject),
      );
    }
    if (typeof writer === 'string') throw new TypeError(`schema ${id} cannot be used: ${writer}`);
    const value = own.deserializeValue(framed, writer, view);
    return guardsDecimals ? withGuards(value, framed.payload.toString(), parseWithBigInts) : value;
  };
  return {
    encode(value) {
      watch.check('encode');
      return unlessGuarded(value, encodePlain, encodeGuarded);
    },
    decode: (bytes) => decode(bytes, null),
    decodeWithHeader: decode,
    prepare(bytes, header) {
      const id = findSchemaId(bytes, header);
      const writer = id === null || id === own.id ? null : serde.writerOf(id, subject);
      const checking = watch.renew();
      return writer instanceof Promise ? writer.then(() => checking ?? undefined) : checking;
    },
  };
}
