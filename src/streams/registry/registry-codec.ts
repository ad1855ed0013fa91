/**
 * A codec whose bytes start with the id of a registered schema.
 *
 * Codecs are synchronous, so schemas are loaded ahead of their use: all versions of the subject when the codec
 * is created, which covers stored state, and any other schema before the batch that names it is processed.
 */
import { messageOf } from '../../base/error-message.ts';
import { parseAvroSchema } from '../../schema/core/avro/avro-schema.ts';
import type { AvroType } from '../../schema/core/avro/avro-type.ts';
import type { DataCodec } from '../../schema/core/data/codec.ts';
import { openDataCodec } from '../../schema/core/data/data-codec.ts';
import { InvalidSchemaError } from '../../schema/core/parsed-schema.ts';
import { findSchemaId, withSchemaId } from '../../schema/core/schema-id.ts';
import {
  type LoadedSchema,
  RegistryClient,
  RegistryResponseError,
} from '../../schema/registry-client.ts';
import type { InternalCodec } from '../core/codec.ts';
import { StreamsError, TopologyError } from '../core/errors.ts';
import { invalid, Options } from '../dsl/check-options.ts';
import { fromAvroJson, resolveAvro, toAvroJson } from './avro-values.ts';

type Schema = { readonly type: string; readonly data: DataCodec; readonly avro: AvroType | null };

const ID_BYTES = 5;
/**
 * The maximum number of cached ids that have no usable schema. It bounds memory and registry requests when a topic has
 * arbitrary bytes that look like many different ids. Valid schemas do not count: the registry bounds their number.
 */
const INVALID_IDS_MAX = 10_000;

export async function openRegistryCodec(
  address: { readonly url: string; readonly ca: string | undefined },
  subject: unknown,
  given: unknown,
): Promise<InternalCodec> {
  if (typeof subject !== 'string' || subject === '')
    throw invalid('the subject of codec()', 'a string', subject);
  const options = new Options('codec()', given, ['schema', 'type', 'version', 'message']);
  const [schema, version, message] = [
    options.text('schema'),
    options.integer('version', 1),
    options.text('message'),
  ];
  const schemaType = options.oneOf('type', ['AVRO', 'PROTOBUF', 'JSON']);
  if (schema === undefined ? schemaType !== undefined : version !== undefined) {
    throw new TopologyError('codec() takes either "schema" with its "type", or "version"');
  }
  try {
    const client = new RegistryClient({ ...address, loginHint: 'put user:password@ into the url' });
    const path = `/subjects/${encodeURIComponent(subject)}/versions`;
    const chosen = await (schema === undefined
      ? client.request('GET', `${path}/${version ?? 'latest'}`)
      : client.request('POST', path, { schema, schemaType }));
    const { id } = chosen as { id: number };
    const own = openSchema(await client.load(`/schemas/ids/${id}`), message ?? null);
    if (message !== undefined && own.type !== 'PROTOBUF')
      throw new Error('only a Protobuf schema has messages');
    const schemas = new Schemas(client, id, own);
    for (const each of (await client.request('GET', `${path}?deleted=true`)) as number[]) {
      await schemas.load(
        ((await client.request('GET', `${path}/${each}?deleted=true`)) as { id: number }).id,
      );
    }
    return schemas.codec();
  } catch (cause) {
    throw new StreamsError(`cannot load subject "${subject}": ${messageOf(cause)}`, { cause });
  }
}

function openSchema({ stored, references }: LoadedSchema, message: string | null): Schema {
  const { schema, schemaType: type = 'AVRO' } = stored;
  const avro = type === 'AVRO' ? parseAvroSchema(schema, references, true).avro : null;
  return { type, avro, data: openDataCodec(type, schema, references, message) };
}

class Schemas {
  private readonly client: RegistryClient;
  private readonly ownId: number;
  private readonly own: Schema;
  /** The loaded schemas by id. For an id without a usable schema, the value is the error message. */
  private readonly schemaById: Map<number, Schema | string>;
  private invalidCount = 0;

  constructor(client: RegistryClient, ownId: number, own: Schema) {
    this.client = client;
    this.ownId = ownId;
    this.own = own;
    this.schemaById = new Map([[ownId, own]]);
  }

  codec(): InternalCodec {
    const { own, ownId } = this;
    return {
      encode: (value) =>
        withSchemaId(
          ownId,
          own.data.encode(JSON.stringify(own.avro ? toAvroJson(own.avro, value) : value)),
        ),
      decode: (bytes) => this.decode(bytes),
      prepare: (bytes) => {
        const id = findSchemaId(bytes, null) as number | null;
        return id === null || this.isKnown(id) ? null : this.load(id);
      },
    };
  }

  /**
   * Fetches a schema and caches it. A missing or invalid schema is cached as an error message; any other failure
   * rejects.
   */
  async load(id: number): Promise<void> {
    if (this.isKnown(id)) return;
    try {
      this.schemaById.set(id, openSchema(await this.client.load(`/schemas/ids/${id}`), null));
    } catch (error) {
      const isInvalid =
        error instanceof InvalidSchemaError ||
        (error instanceof RegistryResponseError && error.status === 404);
      if (!isInvalid) throw error;
      this.schemaById.set(id, error.message);
      this.invalidCount++;
    }
  }

  /** Returns true if an id needs no lookup: it is cached, it is too large to be a schema id, or too many ids were invalid. */
  private isKnown(id: number): boolean {
    return this.schemaById.has(id) || id >= 2 ** 31 || this.invalidCount >= INVALID_IDS_MAX;
  }

  private decode(bytes: Buffer): unknown {
    const id = findSchemaId(bytes, null) as number | null;
    if (id === null || id >= 2 ** 31)
      throw new TypeError('the bytes do not start with a schema id');
    const writer = this.schemaById.get(id);
    // Throw a `StreamsError`, which `onError` cannot skip, because the record itself may be valid.
    if (writer === undefined)
      throw new StreamsError(`schema ${id} has not been loaded: restart the instance`);
    if (typeof writer === 'string') throw new TypeError(`schema ${id} cannot be used: ${writer}`);
    const { own } = this;
    if (writer.type !== own.type)
      throw new TypeError(`schema ${id} is of type ${writer.type}, not ${own.type}`);
    const payload = bytes.subarray(ID_BYTES);
    if (own.type === 'PROTOBUF')
      return parseExactly(protobufReader(own.data, writer.data, payload).decode(payload));
    const json = parseExactly(writer.data.decode(payload));
    if (own.avro === null) return json;
    const value = fromAvroJson(writer.avro!, json);
    return writer === own ? value : resolveAvro(own.avro, value);
  }
}

/**
 * Returns the codec that decodes a Protobuf payload, or throws if the message type is wrong. Protobuf's wire format is
 * compatible across versions, so the reader's schema can decode the writer's bytes.
 */
function protobufReader(own: DataCodec, writer: DataCodec, payload: Buffer): DataCodec {
  const name = writer.messageNameOf(payload) ?? writer.recordName;
  if (name !== own.recordName) throw new TypeError(`the message is ${name}, not ${own.recordName}`);
  return own.messageNameOf(payload) === null ? own : writer;
}

/**
 * Parses JSON, and throws on an integer that a number cannot represent exactly. An Avro `long` beyond 2^53 would
 * otherwise be rounded and written back changed.
 */
function parseExactly(json: string): unknown {
  const tokens = /\d{16}/.test(json) ? (json.match(/"(?:[^"\\]|\\.)*"|[-+.\deE]+/g) ?? []) : [];
  const inexact = tokens.find(
    (token) => /^-?\d{16,}$/.test(token) && BigInt(token) !== BigInt(Number(token)),
  );
  if (inexact !== undefined) throw new RangeError(`a number cannot represent ${inexact} exactly`);
  return JSON.parse(json);
}
