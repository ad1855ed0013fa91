/** Parses schemas together with their references. Parsing dominates the registry's work, so results are cached. */
import { ByteBoundedCache } from '../../base/collections/byte-bounded-cache.ts';
import { md5 } from '../../base/hash.ts';
import type {
  Reference,
  SchemaContents,
  SchemaVersion,
} from '../../schema/core/registry/entities.ts';
import { invalidSchema, RegistryError } from '../../schema/core/registry/registry-error.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import {
  catchStackOverflow,
  InvalidSchemaError,
  type NamedSchema,
  type ParsedSchema,
  parseSchema,
  resolveAvroSchema,
  serializeProtobufSchema,
} from '../../schema/core/schema.ts';
import { resolveSubjectName } from '../../schema/core/subject-name.ts';
import { estimateHeapBytes } from './heap-size.ts';
import { findVersion } from './lookup.ts';

const CACHE_BYTES_MAX = 96 * 1024 * 1024;
/**
 * The number of copies of a schema's text that a cache entry retains: the source text, which substrings keep alive, and
 * the canonical and normalized texts.
 */
const TEXT_COPIES = 3;
/** The maximum length of a chain of schema references. */
const DEPTH_MAX = 500;
/** The converters for the `format` query parameter, keyed by schema type and format name. */
const FORMATS: ReadonlyMap<string, (text: string, named: readonly NamedSchema[]) => string> =
  new Map([
    ['AVRO resolved', resolveAvroSchema],
    ['PROTOBUF serialized', serializeProtobufSchema],
  ]);

/** A schema's contents in the form that the registry stores, together with the parsed schema. */
export type CanonicalSchema = {
  readonly contents: SchemaContents;
  readonly parsed: ParsedSchema;
};

type ErrorFactory = (reason: string) => Error;

export class ParsedSchemaCache {
  private readonly cache: ByteBoundedCache<string, ParsedSchema>;

  constructor(cacheBytesMax: number = CACHE_BYTES_MAX) {
    this.cache = new ByteBoundedCache(cacheBytesMax);
  }

  /**
   * Parses a submitted schema, resolves its references, and returns it in the form that the registry stores.
   * @param isNormalized Gives the same text to schemas that differ only in order or spelling.
   * @param isLenient Skips the checks that apply only to new schemas.
   * @throws RegistryError
   */
  canonicalize(
    view: RegistryView,
    subject: string,
    contents: SchemaContents,
    isNormalized: boolean,
    isLenient: boolean,
  ): CanonicalSchema {
    if (contents.schema.trim() === '') throw invalidSchema('Empty schema');
    const refuse = invalidSchemaFactory(contents);
    const references = contents.references.map((it) => findReference(view, subject, it, refuse));
    const named = collectTexts(view, subject, references, refuse);
    const parsed = this.parse(contents, contents.schema, named, isLenient);
    const print = (): string => (isNormalized ? parsed.normalizedText : parsed.canonicalText);
    const schema = rethrowAsInvalid(print, refuse);
    const ordered = isNormalized ? distinctByName(references) : references;
    return { contents: { ...contents, references: ordered, schema }, parsed };
  }

  /**
   * Parses a stored schema version, or returns it from the cache. The cache key uses the version's GUID instead of its
   * text, so that a transitive compatibility check does not hash the text of every version again.
   * @throws RegistryError
   */
  parseVersion(view: RegistryView, version: SchemaVersion): ParsedSchema {
    const named = collectTexts(
      view,
      version.subject,
      version.references,
      invalidSchemaFactory(version),
    );
    return this.parse(version, `guid ${version.guid}`, named, true);
  }

  private parse(
    contents: SchemaContents,
    identity: string,
    named: readonly NamedSchema[],
    isLenient: boolean,
  ): ParsedSchema {
    const { schemaType, schema } = contents;
    const texts = named.flatMap(({ name, text }) => [name, text]);
    // Each part of the cache key is prefixed with its length, so that different parts cannot concatenate to the same
    // key.
    const parts = [`${isLenient} ${schema.length}`, schemaType, identity, ...texts];
    const key = md5(parts.flatMap((part) => [`${part.length} `, part])).toString('latin1');
    const cached = this.cache.get(key);
    if (cached !== undefined) return cached;
    const parse = (): ParsedSchema => parseSchema(schemaType, schema, named, isLenient);
    const parsed = rethrowAsInvalid(parse, invalidSchemaFactory(contents));
    this.cache.set(key, parsed, estimateHeapBytes(parsed) + TEXT_COPIES * schema.length);
    return parsed;
  }
}

function invalidSchemaFactory({ schemaType }: SchemaContents): ErrorFactory {
  return (reason) => invalidSchema(`Invalid schema of type ${schemaType}, details: ${reason}`);
}

/**
 * Returns the version with its text in the given format. A format that the schema type does not
 * have changes nothing, as in Confluent Schema Registry.
 * @throws RegistryError
 */
export function inFormat(
  view: RegistryView,
  version: SchemaVersion,
  format: string,
): SchemaVersion {
  const { schemaType, schema, subject, references } = version;
  if (schemaType === 'PROTOBUF' && format === 'ignore_extensions') {
    throw new RegistryError(422, `format=${format} is not supported for ${schemaType}`);
  }
  const toFormat = FORMATS.get(`${schemaType} ${format}`);
  if (toFormat === undefined) return version;
  const named = collectTexts(view, subject, references, invalidSchema);
  const text = rethrowAsInvalid(() => toFormat(schema, named), invalidSchema);
  return { ...version, schema: text };
}

/** Calls `run` and returns its result. An `InvalidSchemaError` is rethrown as the error that `refuse` returns. */
export function rethrowAsInvalid<Result>(run: () => Result, refuse: ErrorFactory): Result {
  try {
    return catchStackOverflow(run);
  } catch (error) {
    throw error instanceof InvalidSchemaError ? refuse(error.message) : error;
  }
}

/**
 * Checks that a referenced version exists, and returns the reference with version -1 resolved to the latest version.
 */
function findReference(
  view: RegistryView,
  subject: string,
  reference: Reference,
  refuse: ErrorFactory,
): Reference {
  const { version } = reference;
  const referred = resolveSubjectName(subject, reference.subject);
  const found = findVersion(view, referred, version === -1 ? 'latest' : version, true);
  if (found !== null) return { ...reference, version: found.version };
  throw refuse(`No schema reference found for subject "${referred}" and version ${version}`);
}

/**
 * Returns the schemas that a version references, directly or not, as `parseSchema` takes them.
 * @throws RegistryError
 */
export function referencedSchemas(
  view: RegistryView,
  { subject, references }: Pick<SchemaVersion, 'subject' | 'references'>,
): NamedSchema[] {
  return collectTexts(view, subject, references, invalidSchema);
}

/**
 * Returns the texts of all direct and transitive references. Each schema comes after the schemas that it references.
 */
function collectTexts(
  view: RegistryView,
  subject: string,
  references: readonly Reference[],
  refuse: ErrorFactory,
): NamedSchema[] {
  const texts: NamedSchema[] = [];
  const visited = new Set<string>();
  const visit = (parent: string, referred: readonly Reference[], depth: number): void => {
    if (depth > DEPTH_MAX) throw refuse(`references are nested more than ${DEPTH_MAX} levels deep`);
    for (const reference of referred) {
      const { name, version } = findReference(view, parent, reference, refuse);
      if (visited.has(name)) continue;
      visited.add(name);
      const found = findVersion(
        view,
        resolveSubjectName(parent, reference.subject),
        version,
        true,
      )!;
      visit(found.subject, found.references, depth + 1);
      texts.push({ name, text: found.schema });
    }
  };
  visit(subject, references, 0);
  return texts;
}

function distinctByName(references: readonly Reference[]): Reference[] {
  const byName = new Map(references.map((it) => [it.name, it]));
  return [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}
