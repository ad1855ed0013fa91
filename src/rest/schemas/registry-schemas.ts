/** The proxy's use of the serde: it selects schemas as a request says, and turns failures into the proxy's errors. */
import { isDeepStrictEqual } from 'node:util';
import { digest } from '../../base/hash.ts';
import { UserError } from '../../base/user-error.ts';
import type { Warn } from '../../schema/core/data/codec.ts';
import {
  InvalidRecordError,
  InvalidSchemaError,
  type SchemaType,
} from '../../schema/core/parsed-schema.ts';
import { RegisteredSchema } from '../../schema/core/registered-schema.ts';
import type { Framed, SchemaId } from '../../schema/core/schema-id.ts';
import {
  type SubjectStrategy,
  subjectByStrategy,
  topicSubject,
} from '../../schema/core/subject-strategy.ts';
import { RegistryClient, type RegistryClientOptions } from '../../schema/registry-client.ts';
import { SchemaCache } from '../../schema/schema-cache.ts';
import { SchemaChecks } from '../../schema/schema-checks.ts';
import { RegistryResponseError, type SchemaVersion } from '../../schema/schema-source.ts';
import { Serde } from '../../schema/serde.ts';
import { badRequest, KAFKA_ERROR, RestError, UNAUTHORIZED } from '../rest-error.ts';
import {
  SCHEMA_CHECK_INTERVAL_MS,
  type SchemaFormat,
  type SchemaPort,
  type SchemaReference,
  type SelectedSchema,
} from '../schema-port.ts';

export type RegistryOptions = Pick<RegistryClientOptions, 'url' | 'login' | 'ca'>;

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
const STRATEGY_BY_NAME: { readonly [name: string]: SubjectStrategy } = {
  TOPIC_NAME: 'TopicNameStrategy',
  RECORD_NAME: 'RecordNameStrategy',
  TOPIC_RECORD_NAME: 'TopicRecordNameStrategy',
};
const WARNINGS_PER_SCHEMA_MAX = 100;
const SELECTIONS_BYTES_MAX = 4 * 1024 * 1024;
/** The `error_code` for a registry that is unreachable or has failed. A retry may succeed. */
const LOOK_UP_FAILED = 40801;
const CONVERSION_FAILED = 42203;
const INVALID_SCHEMA = 42205;
/** The `error_code` for a request that the registry has rejected with a status in `REJECTIONS`. A retry will fail too. */
const SERIALIZATION_FAILED = 42207;
const REJECTIONS: readonly number[] = [400, 404, 409, 413, 422];

export class RegistrySchemas implements SchemaPort {
  private readonly serde: Serde;
  private readonly warn: Warn | undefined;
  /** The hashes of the warnings so far, without their numbers. Valid data can cause one, which must not hide other kinds. */
  private readonly warned: WeakMap<RegisteredSchema, Set<string>> = new WeakMap();
  /** The result for each `SchemaReference` that has a schema id or text, keyed by its hash. */
  private readonly selections: SchemaCache<{
    readonly textChars: 0;
    readonly found: SelectedSchema;
  }> = new SchemaCache({
    bytesMax: SELECTIONS_BYTES_MAX,
    checks: new SchemaChecks({ intervalMsMax: SCHEMA_CHECK_INTERVAL_MS }),
  });

  /** Creates the serializer for one caller. Callers with the same permission to read schemas may share `cache`. */
  constructor(
    { warn, ...options }: RegistryOptions & { readonly warn?: Warn },
    cache?: SchemaCache<RegisteredSchema>,
  ) {
    this.warn = warn;
    const loginHint =
      'set schema.registry.basic.auth.user.info, or put user:password@ into its URL';
    this.serde = new Serde(new RegistryClient({ ...options, loginHint }), { cache });
  }

  async find(reference: SchemaReference): Promise<SelectedSchema> {
    const { format, schema, schemaId } = reference;
    const select = async () => ({ textChars: 0 as const, found: await this.select(reference) });
    // A lookup by schema text or id is cached, because every record of a stream repeats it.
    const { found } = await (schema === null && schemaId === null
      ? select()
      : this.selections.get(hashOf(reference), select, (it) => this.selects(reference, it.found)));
    if (format === null || format === found.format) return found;
    throw badRequest(`schema ${found.schemaId} has the format ${found.format}, not ${format}`);
  }

  async encode({ schemaId, subject }: SelectedSchema, json: string): Promise<Buffer> {
    const schema = await this.open(schemaId, subject);
    const warn = (message: string): void => {
      const kinds = this.warned.get(schema) ?? new Set();
      const kind = digest('sha256', Buffer.from(message.replace(/-?\b\d+/g, ''))).toString(
        'base64',
      );
      if (kinds.has(kind) || kinds.size === WARNINGS_PER_SCHEMA_MAX) return;
      this.warned.set(schema, kinds.add(kind));
      this.warn?.(`a record of subject ${subject} may have an unintended value: ${message}`);
    };
    return converting(CONVERSION_FAILED, () => schema.serialize(json, 'encoded', warn));
  }

  async decode(format: SchemaFormat, framed: Framed, subject: string): Promise<string> {
    const { type, codec } = await this.open(framed.schemaId, subject).catch((error: unknown) => {
      if (!(error instanceof RestError) || error.errorCode !== SERIALIZATION_FAILED) throw error;
      // An unknown schema id is reported as a Kafka error, because the record is at fault, not the consumer's request.
      throw recordError(
        `a record refers to schema ${framed.schemaId}, which the registry does not have`,
      );
    });
    const found = FORMAT_BY_TYPE[type];
    if (found !== format) throw recordError(`a record has the format ${found}, not ${format}`);
    return converting(KAFKA_ERROR, () => codec.decode(framed.payload, 'encoded'));
  }

  /** Returns whether a reference still selects this schema. Rejects if the registry fails. */
  private async selects(reference: SchemaReference, earlier: SelectedSchema): Promise<boolean> {
    try {
      return isDeepStrictEqual(await this.select(reference), earlier);
    } catch (error) {
      if (error instanceof RestError && error.errorCode !== LOOK_UP_FAILED) return false;
      throw error;
    }
  }

  private async select(reference: SchemaReference): Promise<SelectedSchema> {
    const { schema: text, schemaId, schemaVersion } = reference;
    const { source } = this.serde;
    if (text !== null) return this.register(reference, text);
    if (schemaId !== null) {
      const own = topicSubject(reference.topic, reference.isKey ? 'key' : 'value');
      const schema = await this.open(schemaId, reference.subject ?? own);
      const found = await this.lookUp(subjectOf(reference, schema), schema);
      return { ...found, schemaId };
    }
    const [subject, version] = [subjectOf(reference, null), schemaVersion ?? 'latest'] as const;
    return selectionOf(
      await requesting(`version ${version} of ${subject}`, source.versionOf(subject, version)),
    );
  }

  private async register(reference: SchemaReference, text: string): Promise<SelectedSchema> {
    const { format } = reference;
    if (format === null) throw badRequest("'schema' needs a 'type'.");
    const schema = new RegisteredSchema(
      null,
      { schemaType: TYPE_BY_FORMAT[format], schema: text },
      [],
    );
    converting(INVALID_SCHEMA, () => schema.codec);
    const subject = subjectOf(reference, schema);
    // Look the schema up first, so that a caller with read-only access can use a registered one.
    return this.lookUp(subject, schema).catch(async () => {
      await requesting(
        `registering a schema in ${subject}`,
        this.serde.source.register(subject, schema.stored),
      );
      return this.lookUp(subject, schema);
    });
  }

  private async lookUp(
    subject: string,
    { type, stored }: RegisteredSchema,
  ): Promise<SelectedSchema> {
    const found = await requesting(
      `looking up a schema in ${subject}`,
      this.serde.source.lookUp(subject, stored),
    );
    return selectionOf({ ...found, schemaType: type });
  }

  private async open(id: SchemaId, subject: string): Promise<RegisteredSchema> {
    const schema = await requesting(`schema ${id}`, this.serde.byId(id, subject));
    converting(INVALID_SCHEMA, () => schema.codec);
    return schema;
  }
}

/** Returns the subject for a reference. `schema` is null if it is not known yet. */
function subjectOf(reference: SchemaReference, schema: RegisteredSchema | null): string {
  const { topic, isKey } = reference;
  const name = reference.subjectNameStrategy ?? 'TOPIC_NAME';
  const recordName = schema?.codec.recordName ?? null;
  const subject =
    reference.subject ??
    subjectByStrategy(STRATEGY_BY_NAME[name]!, topic, isKey ? 'key' : 'value', recordName);
  if (subject !== null) return subject;
  throw badRequest(
    schema === null
      ? `Cannot use schema_subject_strategy=${name} without schema_id or schema.`
      : `${name} requires a schema with a record name`,
  );
}

function selectionOf({ subject, id, version, schemaType = 'AVRO' }: SchemaVersion): SelectedSchema {
  return { format: FORMAT_BY_TYPE[schemaType], subject, schemaId: id, schemaVersion: version };
}

/** Returns a hash of the reference as a cache key, because a schema's text can be a megabyte large. */
function hashOf(reference: SchemaReference): string {
  return digest('sha256', Buffer.from(JSON.stringify(reference))).toString('base64');
}

function recordError(problem: string): RestError {
  return new RestError(KAFKA_ERROR, `Kafka error: ${problem}`);
}

async function requesting<Response>(
  what: string,
  request: Response | Promise<Response>,
): Promise<Response> {
  try {
    return await request;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const status = error instanceof RegistryResponseError ? error.status : null;
    const message = `${what}: ${error.message}`;
    if (status === 403) throw new RestError(UNAUTHORIZED, message);
    if (status === null || !REJECTIONS.includes(status))
      throw new RestError(LOOK_UP_FAILED, message);
    throw new RestError(SERIALIZATION_FAILED, `Error serializing message. ${message}`);
  }
}

const WORDS: { readonly [errorCode: number]: string } = {
  [CONVERSION_FAILED]: 'Conversion of JSON to Object failed',
  [INVALID_SCHEMA]: 'Invalid schema',
  [KAFKA_ERROR]: 'Kafka error',
};

function converting<Result>(errorCode: number, convert: () => Result): Result {
  try {
    return convert();
  } catch (error) {
    if (!(error instanceof InvalidRecordError || error instanceof InvalidSchemaError)) throw error;
    throw new RestError(errorCode, `${WORDS[errorCode]}: ${error.message}`);
  }
}
