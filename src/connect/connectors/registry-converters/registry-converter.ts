/** A converter for Confluent's wire format. It returns a promise only while it waits for a schema that is not cached. */
import { toBuffer } from '../../../base/to-buffer.ts';
import { UserError } from '../../../base/user-error.ts';
import { ServiceUnreachableError } from '../../../http/service-client.ts';
import { findSchemaId, withSchemaId } from '../../../schema/core/schema-id.ts';
import {
  type LoadedSchema,
  RegistryClient,
  RegistryResponseError,
} from '../../../schema/registry-client.ts';
import { type Data, NULL_DATA, type Schema } from '../../data/data.ts';
import { ConnectError, DataError, RetriableError } from '../../data/errors.ts';
import type { DataFormat, FormatCodec } from '../../data/formats/data-format.ts';
import type { Converter, ConverterRole } from '../../data/plugin.ts';
import { cachedBySchema } from '../../data/schemas.ts';
import type { RegistrySettings } from './registry-settings.ts';

type Registered = { readonly id: number; readonly codec: FormatCodec };

const CACHED_MAX = 1000;
const ID_BYTES = 5;

/** Caches results of the registry. A failure is not cached, so the next record tries again. */
class Cache<Key> {
  readonly #entries = new Map<Key, Registered | Promise<Registered>>();

  use<Result>(
    key: Key,
    load: () => Promise<Registered>,
    next: (found: Registered) => Result,
  ): Result | Promise<Result> {
    let entry = this.#entries.get(key);
    if (entry === undefined) {
      if (this.#entries.size >= CACHED_MAX) this.#entries.clear();
      entry = load();
      this.#entries.set(key, entry);
      entry.then(
        (found) => this.#entries.set(key, found),
        () => this.#entries.delete(key),
      );
    }
    return entry instanceof Promise
      ? entry.then(next, (error) => Promise.reject(asConnectError(error)))
      : next(entry);
  }
}

export class RegistryConverter implements Converter {
  readonly #format: DataFormat;
  readonly #settings: RegistrySettings;
  readonly #role: ConverterRole;
  readonly #clients: readonly RegistryClient[];
  readonly #textOf = cachedBySchema((schema: Schema) => this.#format.print(schema));
  /** For each schema text, its registration by topic. */
  readonly #writers = new Map<string, Cache<string>>();
  readonly #readers = new Cache<number>();

  constructor(format: DataFormat, settings: RegistrySettings, role: ConverterRole) {
    this.#format = format;
    this.#settings = settings;
    this.#role = role;
    const userInfo =
      settings['basic.auth.user.info'] ?? settings['schema.registry.basic.auth.user.info'] ?? '';
    const [name = '', ...password] = userInfo.split(':');
    const login =
      settings['basic.auth.credentials.source'] === 'URL'
        ? undefined
        : { name, password: password.join(':') };
    const loginHint =
      'set basic.auth.credentials.source=USER_INFO and basic.auth.user.info on the converter';
    this.#clients = settings['schema.registry.url'].map(
      (url) => new RegistryClient({ url, login, loginHint }),
    );
  }

  encode(topic: string, data: Data): Uint8Array | null | Promise<Uint8Array> {
    if (data.value === null) return null;
    const text = converting(() =>
      data.schema === null ? this.#format.print(null) : this.#textOf(data.schema),
    );
    let writers = this.#writers.get(text);
    if (writers === undefined) {
      if (this.#writers.size >= CACHED_MAX) this.#writers.clear();
      writers = new Cache();
      this.#writers.set(text, writers);
    }
    return writers.use(
      topic,
      () => this.#findWriter(topic, text),
      ({ id, codec }) =>
        withSchemaId(
          id,
          converting(() => codec.encode(data)),
        ),
    );
  }

  decode(topic: string, bytes: Uint8Array | null): Data | Promise<Data> {
    if (bytes === null) return NULL_DATA;
    const record = toBuffer(bytes);
    const id = findSchemaId(record, null);
    if (typeof id !== 'number') {
      throw new DataError(
        `Unknown magic byte: the ${this.#role} of a record in ${topic} does not start with a schema id`,
      );
    }
    return this.#readers.use(
      id,
      () => this.#findReader(topic, id),
      ({ codec }) => converting(() => codec.decode(record.subarray(ID_BYTES))),
    );
  }

  async #findWriter(topic: string, text: string): Promise<Registered> {
    const settings = this.#settings;
    const codec = this.#format.open(text, []);
    const subject = `/subjects/${encodeURIComponent(this.#subjectOf(topic, codec))}`;
    const registers = settings['auto.register.schemas'];
    const fixedId = settings['use.schema.id'];
    if (!registers && (fixedId >= 0 || settings['use.latest.version'])) {
      const loaded = await this.#call((client) =>
        client.load(fixedId >= 0 ? `/schemas/ids/${fixedId}` : `${subject}/versions/latest`),
      );
      return { id: loaded.stored.id ?? fixedId, codec: this.#open(loaded) };
    }
    const path = `${subject}${registers ? '/versions' : ''}?normalize=${settings['normalize.schemas']}`;
    const found = await this.#call((client) =>
      client.request('POST', path, { schemaType: this.#format.type, schema: text }),
    );
    return { id: (found as { id: number }).id, codec };
  }

  async #findReader(topic: string, id: number): Promise<Registered> {
    const loaded = await this.#call((client) => client.load(`/schemas/ids/${id}`));
    const uses = await this.#call((client) =>
      client.request('GET', `/schemas/ids/${id}/versions`),
    ).catch((error) => {
      // The version is optional, and some registries lack this route or restrict it.
      if (error instanceof RegistryResponseError && error.status < 500) return [];
      throw error;
    });
    const versions = uses as readonly { readonly subject: string; readonly version: number }[];
    const own = versions.find(({ subject }) => subject === `${topic}-${this.#role}`) ?? versions[0];
    return { id, codec: this.#open(loaded, own?.version) };
  }

  #open(
    { stored: { schema, schemaType = 'AVRO' }, references }: LoadedSchema,
    version?: number,
  ): FormatCodec {
    if (schemaType === this.#format.type) return this.#format.open(schema, references, version);
    throw new DataError(
      `The registered schema has the type ${schemaType}, but this converter is for ${this.#format.type}`,
    );
  }

  #subjectOf(topic: string, { recordName }: FormatCodec): string {
    const strategy =
      this.#settings[
        this.#role === 'key' ? 'key.subject.name.strategy' : 'value.subject.name.strategy'
      ];
    if (strategy.endsWith('.TopicNameStrategy')) return `${topic}-${this.#role}`;
    if (recordName === null)
      throw new DataError(`${strategy} needs a named record as the ${this.#role}`);
    return strategy.endsWith('.RecordNameStrategy') ? recordName : `${topic}-${recordName}`;
  }

  /** Tries each URL until a registry responds. */
  async #call<Result>(request: (client: RegistryClient) => Promise<Result>): Promise<Result> {
    for (const client of this.#clients.slice(0, -1)) {
      try {
        return await request(client);
      } catch (error) {
        if (!isTemporary(error)) throw error;
      }
    }
    return request(this.#clients.at(-1)!);
  }
}

function isTemporary(error: unknown): boolean {
  if (error instanceof RegistryResponseError)
    return error.status >= 500 || error.status === 408 || error.status === 429;
  return error instanceof ServiceUnreachableError;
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
  if (isTemporary(cause)) return new RetriableError(message, { cause });
  if (cause instanceof RangeError && /call stack/.test(message))
    return new DataError('The schema or the value is nested too deeply');
  return new DataError(
    cause instanceof UserError ? `The schema registry request failed: ${message}` : message,
    { cause },
  );
}
