/**
 * Serializes and deserializes records in Confluent's wire format: a zero byte, the schema id, and the data. The schema
 * of an id never changes, so it is fetched from the registry only once.
 */
import { ByteBoundedCache } from '../../base/byte-bounded-cache.ts';
import { digest } from '../../base/hash.ts';
import type { DataCodec } from '../../schema/core/data/codec.ts';
import { openDataCodec } from '../../schema/core/data/data-codec.ts';
import {
  InvalidRecordError,
  InvalidSchemaError,
  type SchemaType,
} from '../../schema/core/parsed-schema.ts';
import { withSchemaId } from '../../schema/core/schema-id.ts';
import type { LoadedSchema, StoredSchema } from '../../schema/registry-client.ts';
import { SchemaCache } from '../../schema/schema-cache.ts';
import { badRequest, KAFKA_ERROR, RestError } from '../rest-error.ts';
import type {
  RegisteredSchema,
  SchemaFormat,
  SchemaPort,
  SchemaReference,
} from '../schema-port.ts';
import {
  type RegistryOptions,
  RegistryRequests,
  type SchemaVersion,
  SERIALIZATION_FAILED,
} from './registry-requests.ts';

const TYPE_BY_FORMAT: { readonly [format in SchemaFormat]: SchemaType } = {
  avro: 'AVRO',
  jsonschema: 'JSON',
  protobuf: 'PROTOBUF',
};
const FORMAT_BY_TYPE: { readonly [type in SchemaType]: SchemaFormat } = {
  AVRO: 'avro',
  JSON: 'jsonschema',
  PROTOBUF: 'protobuf',
};
const HEADER_BYTES = 5;
const LOOKUPS_BYTES_MAX = 1024 * 1024;
const ENTRY_BYTES = 1024;
const CONVERSION_FAILED = 42203;
const INVALID_SCHEMA = 42205;

export type OpenSchema = { readonly stored: StoredSchema; readonly codec: DataCodec };

export class RegistrySchemas implements SchemaPort {
  private readonly registry: RegistryRequests;
  private readonly openById: SchemaCache<OpenSchema>;
  /**
   * The registry's result for each `SchemaReference` that has a schema id or text, keyed by its hash (`shortNameOf`).
   */
  private readonly registered: ByteBoundedCache<string, Promise<RegisteredSchema>>;

  /**
   * Creates the serializer for one caller. Callers with the same permission to read schemas may share the cache
   * `openById`.
   */
  constructor(options: RegistryOptions, openById: SchemaCache<OpenSchema> = new SchemaCache()) {
    this.registry = new RegistryRequests(options);
    this.openById = openById;
    this.registered = new ByteBoundedCache(LOOKUPS_BYTES_MAX);
  }

  async find(reference: SchemaReference): Promise<RegisteredSchema> {
    const { format, schema, schemaId, schemaVersion } = reference;
    let found: RegisteredSchema;
    if (schema !== null || schemaId !== null) {
      // A lookup by schema text or id is cached: its result cannot change, and every record of a stream repeats it.
      found = await cached(this.registered, shortNameOf(reference), () => {
        if (schema !== null) return this.register(reference, schema);
        return this.findById(reference, schemaId!);
      });
    } else {
      const subject = this.subjectOf(reference, null);
      const version = await this.registry.findVersion(subject, schemaVersion ?? 'latest');
      found = registeredOf(version);
    }
    if (format === null || format === found.format) return found;
    throw badRequest(`schema ${found.schemaId} has the format ${found.format}, not ${format}`);
  }

  async encode({ schemaId }: RegisteredSchema, json: string): Promise<Buffer> {
    const { codec } = await this.open(schemaId);
    const payload = withRestErrors(CONVERSION_FAILED, () => codec.encode(json));
    return withSchemaId(schemaId, payload);
  }

  async decode(format: SchemaFormat, bytes: Buffer): Promise<string> {
    if (bytes.length < HEADER_BYTES || bytes[0] !== 0) {
      throw new RestError(KAFKA_ERROR, 'Kafka error: a record does not begin with a schema id');
    }
    const schemaId = bytes.readInt32BE(1);
    const { stored, codec } = await this.open(schemaId).catch((error: unknown) => {
      if (!(error instanceof RestError) || error.errorCode !== SERIALIZATION_FAILED) throw error;
      // An unknown schema id is reported as a Kafka error, because the record is at fault, not the consumer's request.
      throw new RestError(
        KAFKA_ERROR,
        `Kafka error: a record refers to schema ${schemaId}, which the registry does not have`,
      );
    });
    const found = formatOf(stored);
    if (found !== format) {
      const text = `Kafka error: a record has the format ${found}, not ${format}`;
      throw new RestError(KAFKA_ERROR, text);
    }
    return withRestErrors(KAFKA_ERROR, () => codec.decode(bytes.subarray(HEADER_BYTES)));
  }

  private async register(reference: SchemaReference, text: string): Promise<RegisteredSchema> {
    const format = reference.format;
    if (format === null) throw badRequest("'schema' needs a 'type'.");
    const schema = { schemaType: TYPE_BY_FORMAT[format], schema: text };
    const codec = withRestErrors(INVALID_SCHEMA, () => openDataCodec(schema.schemaType, text, []));
    const subject = this.subjectOf(reference, codec);
    // Look the schema up first, so that a caller with read-only access can use a registered one.
    const found = await this.registry.lookUp(subject, schema).catch(async () => {
      await this.registry.register(subject, schema);
      return this.registry.lookUp(subject, schema);
    });
    return { ...registeredOf(found), format };
  }

  private async findById(reference: SchemaReference, schemaId: number): Promise<RegisteredSchema> {
    const { stored, codec } = await this.open(schemaId);
    const subject = this.subjectOf(reference, codec);
    const { version } = await this.registry.lookUp(subject, stored);
    return { format: formatOf(stored), subject, schemaId, schemaVersion: version };
  }

  /** Returns the subject for a reference. `codec` is null if the schema is not known yet. */
  private subjectOf(
    { topic, isKey, subject, subjectNameStrategy }: SchemaReference,
    codec: DataCodec | null,
  ): string {
    if (subject !== null) return subject;
    const strategy = subjectNameStrategy ?? 'TOPIC_NAME';
    if (strategy === 'TOPIC_NAME') return `${topic}-${isKey ? 'key' : 'value'}`;
    if (codec === null) {
      const text = `Cannot use schema_subject_strategy=${strategy} without schema_id or schema.`;
      throw badRequest(text);
    }
    if (codec.recordName === null)
      throw badRequest(`${strategy} requires a schema with a record name`);
    return strategy === 'RECORD_NAME' ? codec.recordName : `${topic}-${codec.recordName}`;
  }

  private open(schemaId: number): Promise<OpenSchema> {
    const load = (): Promise<LoadedSchema> => this.registry.load(schemaId);
    return this.openById.get(`${schemaId}`, load, ({ stored, references }) => {
      const { schemaType = 'AVRO', schema } = stored;
      const codec = withRestErrors(INVALID_SCHEMA, () =>
        openDataCodec(schemaType, schema, references),
      );
      return { stored, codec };
    });
  }
}

function registeredOf({ subject, id, version, ...stored }: SchemaVersion): RegisteredSchema {
  return { format: formatOf(stored), subject, schemaId: id, schemaVersion: version };
}

function formatOf({ schemaType = 'AVRO' }: StoredSchema): SchemaFormat {
  return FORMAT_BY_TYPE[schemaType];
}

/** Returns a hash of the reference as a cache key, because a schema's text can be a megabyte large. */
function shortNameOf(reference: SchemaReference): string {
  return digest('sha256', Buffer.from(JSON.stringify(reference))).toString('base64');
}

/**
 * Returns the cached promise for `key`, or calls `load` and caches its promise, so that concurrent callers share one
 * request. A failure is not cached.
 */
function cached<Key, Value>(
  cache: ByteBoundedCache<Key, Promise<Value>>,
  key: Key,
  load: () => Promise<Value>,
): Promise<Value> {
  const known = cache.get(key);
  if (known !== undefined) return known;
  const loading = load();
  cache.set(key, loading, ENTRY_BYTES);
  loading.catch(() => cache.delete(key));
  return loading;
}

const WORDS: { readonly [errorCode: number]: string } = {
  [CONVERSION_FAILED]: 'Conversion of JSON to Object failed',
  [INVALID_SCHEMA]: 'Invalid schema',
  [KAFKA_ERROR]: 'Kafka error',
};

function withRestErrors<Result>(errorCode: number, convert: () => Result): Result {
  try {
    return convert();
  } catch (error) {
    if (!(error instanceof InvalidRecordError || error instanceof InvalidSchemaError)) throw error;
    throw new RestError(errorCode, `${WORDS[errorCode]}: ${error.message}`);
  }
}
