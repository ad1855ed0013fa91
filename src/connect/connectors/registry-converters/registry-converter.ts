/**
 * A converter for Confluent's wire format. The serde finds the schemas and frames the records, and a `DataFormat` maps
 * their payloads to Connect's data. The converter returns a promise only while it loads or checks a schema.
 */
import { digest } from '../../../base/hash.ts';
import { toBuffer } from '../../../base/to-buffer.ts';
import { UserError } from '../../../base/user-error.ts';
import { RegisteredSchema } from '../../../schema/core/registered-schema.ts';
import {
  type RecordHeaders,
  type RecordPart,
  type SchemaId,
  schemaHeader,
  schemaKey,
  unframe,
} from '../../../schema/core/schema-id.ts';
import { parseSubject } from '../../../schema/core/subject-name.ts';
import {
  type SubjectStrategy,
  subjectByStrategy,
  topicSubject,
} from '../../../schema/core/subject-strategy.ts';
import { isTemporaryFailure, RegistryClient } from '../../../schema/registry-client.ts';
import { SchemaCache } from '../../../schema/schema-cache.ts';
import { RegistryResponseError } from '../../../schema/schema-source.ts';
import { Serde } from '../../../schema/serde.ts';
import { type Data, NULL_DATA, type Schema } from '../../data/data.ts';
import { ConnectError, DataError, RetriableError } from '../../data/errors.ts';
import type { DataFormat, FormatCodec } from '../../data/formats/data-format.ts';
import type { Converter, ConverterContext } from '../../data/plugin.ts';
import { cachedBySchema } from '../../data/schemas.ts';
import type { RegistrySettings } from './registry-settings.ts';

/** A registered schema, and its mapping to Connect's data. */
type Mapping = {
  readonly schema: RegisteredSchema;
  readonly subject: string;
  readonly codec: FormatCodec;
  readonly textChars: number;
};

/** The text of the schema that describes Connect data, and a hash of the text as its cache key. */
type Printed = { readonly text: string; readonly hash: string };

export class RegistryConverter implements Converter {
  readonly #format: DataFormat;
  readonly #settings: RegistrySettings;
  readonly #part: RecordPart;
  readonly #warn: ConverterContext['warn'];
  /** The mappings that have had a warning about trailing bytes. */
  readonly #warned = new WeakSet<Mapping>();
  readonly #serde: Serde<RegistryClient>;
  readonly #printed = cachedBySchema((schema: Schema) => this.#print(schema));
  /** The mappings for reading by `schemaKey`, and those for writing by topic and hash. */
  readonly #mappings = new SchemaCache<Mapping>();

  constructor(format: DataFormat, settings: RegistrySettings, { role, warn }: ConverterContext) {
    this.#format = format;
    this.#settings = settings;
    this.#warn = warn;
    this.#part = role === 'key' ? 'key' : 'value';
    const userInfo =
      settings['basic.auth.user.info'] ?? settings['schema.registry.basic.auth.user.info'] ?? '';
    const [name = '', ...password] = userInfo.split(':');
    const login =
      settings['basic.auth.credentials.source'] === 'URL'
        ? undefined
        : { name, password: password.join(':') };
    const loginHint =
      'set basic.auth.credentials.source=USER_INFO and basic.auth.user.info on the converter';
    const [url = '', ...fallbackUrls] = settings['schema.registry.url'];
    this.#serde = new Serde(new RegistryClient({ url, fallbackUrls, login, loginHint }), { warn });
  }

  encode(topic: string, data: Data): Uint8Array | null | Promise<Uint8Array> {
    if (data.value === null) return null;
    const { text, hash } = converting(() =>
      data.schema === null ? this.#print(null) : this.#printed(data.schema),
    );
    return whenFound(
      this.#mappings.get(
        `${topic} ${hash}`,
        () => this.#findWriter(topic, text),
        (it) => this.#confirm(it, 'write'),
      ),
      ({ schema, codec }) => schema.frame(codec.encode(data)),
    );
  }

  decode(
    topic: string,
    bytes: Uint8Array | null,
    headers: RecordHeaders = [],
  ): Data | Promise<Data> {
    if (bytes === null) return NULL_DATA;
    const framed = unframe(toBuffer(bytes), schemaHeader(headers, this.#part));
    if (framed === null) {
      throw new DataError(
        `Unknown magic byte: the ${this.#part} of a record in ${topic} does not start with a schema id`,
      );
    }
    const [id, subject] = [framed.schemaId, topicSubject(topic, this.#part)];
    return whenFound(
      this.#mappings.get(
        schemaKey(id, subject),
        () => this.#findReader(id, subject),
        (it) => this.#confirm(it, 'read'),
      ),
      (it) => it.codec.decode(framed.payload, (count) => this.#onTrailingBytes(it, topic, count)),
    );
  }

  #onTrailingBytes(mapping: Mapping, topic: string, count: number): void {
    if (this.#warned.has(mapping)) return;
    this.#warned.add(mapping);
    const { id } = mapping.schema;
    const schema = id === null ? 'its schema' : `schema ${id}`;
    this.#warn?.(
      `The ${this.#part} of a record in ${topic} has ${count} bytes after the data that ${schema} describes, and they are ` +
        'ignored. The producer may have used another schema or registry. Further records with this schema are not reported',
    );
  }

  /** A reader can keep a schema that the registry has lost, but nobody could read what is written with it. */
  async #confirm({ schema, subject }: Mapping, use: 'read' | 'write'): Promise<boolean> {
    const status = await this.#serde.statusOf(schema, subject, this.#settings['normalize.schemas']);
    if (status === 'same' || (status === 'missing' && use === 'read')) return true;
    this.#serde.forget(schema.id!, subject);
    return false;
  }

  #print(schema: Schema | null): Printed {
    const text = this.#format.print(schema);
    return { text, hash: digest('sha256', Buffer.from(text)).toString('base64') };
  }

  async #findWriter(topic: string, text: string): Promise<Mapping> {
    const [settings, serde] = [this.#settings, this.#serde];
    const codec = this.#format.open(text, []);
    const subject = this.#subjectOf(topic, codec);
    const registers = settings['auto.register.schemas'];
    const fixedId = settings['use.schema.id'];
    if (!registers && fixedId >= 0) return this.#map(await serde.byId(fixedId, subject), subject);
    if (!registers && settings['use.latest.version'])
      return this.#map(await serde.byVersion(subject, 'latest'), subject);
    const stored = { schemaType: this.#format.type, schema: text };
    const normalizes = settings['normalize.schemas'];
    const id = registers
      ? await serde.source.register(subject, stored, normalizes)
      : (await serde.source.lookUp(subject, stored, normalizes)).id;
    return { schema: new RegisteredSchema(id, stored, []), subject, codec, textChars: text.length };
  }

  async #findReader(id: SchemaId, subject: string): Promise<Mapping> {
    const schema = await this.#serde.byId(id, subject);
    if (schema.id === null) return this.#map(schema, subject);
    const uses = await this.#serde.source.usesOf(schema.id, subject).catch((error: unknown) => {
      // The version is optional, and some registries lack this route or restrict it.
      if (error instanceof RegistryResponseError && error.status < 500) return [];
      throw error;
    });
    const own = uses.find((it) => parseSubject(it.subject).subject === subject) ?? uses[0];
    return this.#map(schema, subject, own?.version);
  }

  #map(schema: RegisteredSchema, subject: string, version?: number): Mapping {
    const { type, stored, references, textChars } = schema;
    if (type === this.#format.type) {
      return {
        schema,
        subject,
        codec: this.#format.open(stored.schema, references, version),
        textChars,
      };
    }
    throw new DataError(
      `The registered schema has the type ${type}, but this converter is for ${this.#format.type}`,
    );
  }

  #subjectOf(topic: string, { recordName }: FormatCodec): string {
    const className = this.#settings[`${this.#part}.subject.name.strategy`];
    const strategy = className.split('.').at(-1) as SubjectStrategy;
    const subject = subjectByStrategy(strategy, topic, this.#part, recordName);
    if (subject === null)
      throw new DataError(`${className} needs a named record as the ${this.#part}`);
    return subject;
  }
}

function whenFound<Result>(
  found: Mapping | Promise<Mapping>,
  convert: (mapping: Mapping) => Result,
): Result | Promise<Result> {
  if (!(found instanceof Promise)) return converting(() => convert(found));
  return found.then(convert).catch((error: unknown) => Promise.reject(asConnectError(error)));
}

function converting<Result>(convert: () => Result): Result {
  try {
    return convert();
  } catch (error) {
    throw asConnectError(error);
  }
}

function asConnectError(cause: unknown): ConnectError {
  if (cause instanceof ConnectError) return cause;
  const { message } = cause as Error;
  if (isTemporaryFailure(cause)) return new RetriableError(message, { cause });
  if (cause instanceof RangeError && /call stack/.test(message))
    return new DataError('The schema or the value is nested too deeply');
  return new DataError(
    cause instanceof UserError ? `The schema registry request failed: ${message}` : message,
    { cause },
  );
}
