/**
 * The serde of all products: it finds the schemas with which records are written and read, in any registry.
 *
 * A `RegisteredSchema` converts data synchronously, so only finding one is asynchronous. A lookup by id returns a promise
 * only while the schema is loaded or checked, which keeps promises out of the loops that handle each record.
 *
 * Each context of a registry has its own ids, so a lookup by id also takes the subject for which the id is meant.
 */
import { isDeepStrictEqual } from 'node:util';
import { ByteBoundedCache } from '../base/collections/byte-bounded-cache.ts';
import { nowMs } from '../platform/real-time.ts';
import { AmbiguousIdError, type Candidate, findAmbiguity } from './core/ambiguous-id.ts';
import { InvalidSchemaError } from './core/parsed-schema.ts';
import { RegisteredSchema, type StoredSchema } from './core/registered-schema.ts';
import { type SchemaId, schemaKey } from './core/schema-id.ts';
import { SchemaCache } from './schema-cache.ts';
import type { SchemaChecks } from './schema-checks.ts';
import {
  type FoundSchema,
  isNotFound,
  loadReferences,
  type SchemaSource,
} from './schema-source.ts';

/** The schema that a record names, or the reason why it cannot be used: the registry lacks it, or it is invalid. */
export type WriterSchema = RegisteredSchema | string;

/** What the registry now has under the id of a schema that was loaded earlier. */
export type IdStatus = 'same' | 'changed' | 'missing';

type SerdeOptions = {
  /** Serdes may share a cache if they use the same registry, and may read the same schemas. */
  readonly cache?: SchemaCache<RegisteredSchema> | undefined;
  /**
   * Receives the warning when an ambiguous id is resolved in the default context, as Confluent's deserializers do. With
   * null, such a lookup fails, like one that is ambiguous between other contexts. Default: a process warning.
   */
  readonly warn?: ((message: string) => void) | null | undefined;
};

type Missing = { readonly reason: string; readonly untilMs: number };

/**
 * Arbitrary bytes can look like any number of schema ids, so the ids that the registry lacks are cached too, apart from
 * the schemas. They expire, because an instance of the registry may have been behind its leader.
 */
const MISSING_MS = 60_000;
const MISSING_BYTES_MAX = 4 * 1024 * 1024;
const MISSING_ENTRY_BYTES = 256;
const ID_MAX = 2 ** 31 - 1;
const BEYOND_ID_MAX = 'no schema has such an id';

export class Serde<Source extends SchemaSource = SchemaSource> {
  readonly source: Source;
  private readonly schemas: SchemaCache<RegisteredSchema>;
  private readonly missing: ByteBoundedCache<SchemaId, Missing> = new ByteBoundedCache(
    MISSING_BYTES_MAX,
  );
  private readonly warn: ((message: string) => void) | null;

  constructor(
    source: Source,
    { cache = new SchemaCache(), warn = emitWarning }: SerdeOptions = {},
  ) {
    this.source = source;
    this.schemas = cache;
    this.warn = warn;
  }

  get checks(): SchemaChecks {
    return this.schemas.checks;
  }

  /**
   * Returns the schema with this id. Rejects like the source, also if there is none. A cached schema outlasts its
   * deletion from the registry, until the id is given to another schema.
   */
  byId(id: SchemaId, subject: string): RegisteredSchema | Promise<RegisteredSchema> {
    return this.cached(id, subject, async () =>
      this.resolve(typeof id === 'number' ? id : null, await this.source.schemaOf(id, subject)),
    );
  }

  /** Returns a version of a subject. The result is not cached, because a subject can change. */
  async byVersion(subject: string, version: number | 'latest'): Promise<RegisteredSchema> {
    const found = await this.source.versionOf(subject, version);
    return this.cached(found.id, subject, () => this.resolve(found.id, found));
  }

  /** Compares a schema with the registry. Rejects if the registry fails. */
  async statusOf(schema: RegisteredSchema, subject: string, normalizes = false): Promise<IdStatus> {
    const { id, stored, references } = schema;
    // A GUID is a hash of its schema.
    if (id === null) return 'same';
    const found = await this.source.schemaOf(id, subject).catch(nullIfMissing);
    if (found === null) return 'missing';
    if (!isDeepStrictEqual((await this.resolve(id, found)).references, references))
      return 'changed';
    if (found.schema === stored.schema) return 'same';
    // A registry may format a schema differently than it was registered, or than another route returns it.
    const own = await this.source.lookUp(subject, stored, normalizes, true).catch(nullIfMissing);
    return own?.id === id ? 'same' : 'changed';
  }

  /** Removes a schema from the cache. */
  forget(id: SchemaId, subject: string): void {
    this.schemas.delete(this.keyOf(id, subject));
  }

  /** Registers a schema unless the subject has it already. */
  async register(subject: string, schema: StoredSchema): Promise<RegisteredSchema> {
    return this.byId(await this.source.register(subject, schema), subject);
  }

  /** Returns the schema that a record names. Rejects only if the registry fails or the id is ambiguous. */
  writerOf(id: SchemaId, subject: string): WriterSchema | Promise<WriterSchema> {
    const key = this.keyOf(id, subject);
    const missing = this.missing.get(key);
    if (missing !== undefined && nowMs() < missing.untilMs && this.schemas.peek(key) === undefined)
      return missing.reason;
    if (typeof id === 'number' && id > ID_MAX) return BEYOND_ID_MAX;
    const found = this.byId(id, subject);
    if (!(found instanceof Promise)) return usable(found);
    return found.then(usable, (error: unknown) => {
      if (!isNotFound(error)) throw error;
      const reason = error.message;
      this.missing.set(
        key,
        { reason, untilMs: nowMs() + MISSING_MS },
        MISSING_ENTRY_BYTES + reason.length,
      );
      return reason;
    });
  }

  /** Returns what `writerOf` has found, or undefined if it has to ask the registry. */
  cachedWriterOf(id: SchemaId, subject: string): WriterSchema | undefined {
    const key = this.keyOf(id, subject);
    const schema = this.schemas.peek(key);
    if (schema !== undefined) return usable(schema);
    return typeof id === 'number' && id > ID_MAX ? BEYOND_ID_MAX : this.missing.get(key)?.reason;
  }

  /** @throws AmbiguousIdError If several contexts have the subject, and different schemas under the id. */
  async checkAmbiguity(id: number, subject: string): Promise<void> {
    const subjects = (await this.source.subjectsInContexts?.(id, subject)) ?? [];
    if (subjects.length < 2) return;
    const candidates: Candidate[] = [];
    for (const it of subjects) {
      const stored = await this.source.schemaOf(id, it);
      const { references } = await this.resolve(id, { ...stored, subject: it });
      candidates.push({ subject: it, schema: stored.schema, references });
    }
    const ambiguity = findAmbiguity(id, subject, candidates);
    if (ambiguity === null) return;
    const error = new AmbiguousIdError(ambiguity);
    if (this.warn === null || !ambiguity.hasDefault) throw error;
    this.warn(`${error.message}. Until then, the default context is used`);
  }

  private cached(
    id: SchemaId,
    subject: string,
    load: () => Promise<RegisteredSchema>,
  ): RegisteredSchema | Promise<RegisteredSchema> {
    return this.schemas.get(
      this.keyOf(id, subject),
      async () => {
        const schema = await load();
        if (typeof id === 'number') await this.checkAmbiguity(id, subject);
        return schema;
      },
      async (schema) => (await this.statusOf(schema, subject)) !== 'changed',
    );
  }

  private keyOf(id: SchemaId, subject: string): SchemaId {
    return this.source.hasGlobalIds ? id : schemaKey(id, subject);
  }

  private async resolve(id: number | null, stored: FoundSchema): Promise<RegisteredSchema> {
    return new RegisteredSchema(id, stored, await loadReferences(this.source, stored));
  }
}

function emitWarning(message: string): void {
  process.emitWarning(message, 'OdradekWarning');
}

function nullIfMissing(error: unknown): null {
  if (isNotFound(error)) return null;
  throw error;
}

function usable(schema: RegisteredSchema): WriterSchema {
  const compiled = schema.compile();
  return compiled instanceof InvalidSchemaError ? compiled.message : schema;
}
