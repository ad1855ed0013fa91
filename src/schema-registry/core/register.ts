/** Registers a schema as a version of a subject. The checks run in the same order as in Confluent Schema Registry. */

import type {
  Mode,
  RegistryConfig,
  SchemaContents,
  SchemaDraft,
  SchemaVersion,
} from '../../schema/core/registry/entities.ts';
import {
  incompatibleSchema,
  invalidSchema,
  notPermitted,
  RegistryError,
} from '../../schema/core/registry/registry-error.ts';
import type { RegistryRecord } from '../../schema/core/registry/registry-record.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import {
  guidOf,
  hasVersionProperty,
  inheritMetadataAndRules,
  withoutVersionProperty,
} from '../../schema/core/registry/schema-contents.ts';
import { contextOf, DEFAULT_CONTEXT } from '../../schema/core/subject-name.ts';
import { findIncompatibilities } from './compatibility.ts';
import { versionsOf } from './lookup.ts';
import {
  type CanonicalSchema,
  inFormat,
  type ParsedSchemaCache,
  rethrowAsInvalid,
} from './parsed-schemas.ts';
import { configInScope, modeInScope, validatesNewSchemas } from './settings.ts';
import { applyTagChanges } from './tags.ts';

export type Registration = {
  readonly subject: string;
  readonly draft: SchemaDraft;
  readonly isNormalized: boolean;
};

/**
 * Returns the version under which the schema is already registered, or null if the request must go through a full
 * registration. Producers register their schemas at every startup, and this lookup lets any registry instance respond
 * without forwarding the request to the leader.
 */
export function findRegistered(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  registration: Registration,
): SchemaVersion | null {
  const { subject } = registration;
  if (hasDefaults(configInScope(view, subject))) return null;
  const draft = applyTagChanges(view, schemas, subject, registration.draft);
  if (draft.schema.trim() === '') return null;
  const { version, id } = draft;
  const tagged = { ...registration, draft };
  const found =
    findInSubject(view, schemas, tagged, false) ?? findLegacyToReuse(view, schemas, tagged);
  if (found === null || (id >= 0 && id !== found.id)) return null;
  const isLatest = version === -1 && found === versionsOf(view, subject).at(-1);
  return version === 0 || isLatest || version === found.version ? found : null;
}

/**
 * Returns the subject's version that matches the schema, or null. It also matches Protobuf versions that an earlier
 * Odradek release stored with parts missing, such as custom options (see `legacy-text.ts`).
 */
export function lookUpSchema(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  registration: Registration,
  includesDeleted: boolean,
): SchemaVersion | null {
  return (
    findInSubject(view, schemas, registration, includesDeleted) ??
    findLegacy(view, schemas, registration, includesDeleted)?.version ??
    null
  );
}

/**
 * Finds the version under which `_schemas` holds this Protobuf schema in an incomplete form (its
 * `legacyText`). In the result, `lacksTags` is true if the submitted schema has tags that the stored version has lost.
 */
function findLegacy(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  registration: Registration,
  includesDeleted: boolean,
): { readonly version: SchemaVersion; readonly lacksTags: boolean } | null {
  const { subject, draft } = registration;
  if (draft.schemaType !== 'PROTOBUF' || draft.schema.trim() === '') return null;
  const { parsed } = schemas.canonicalize(view, subject, contentsOf(draft), false, true);
  if (parsed.type !== 'PROTOBUF' || parsed.legacyText === null) return null;
  const legacy = { ...registration, draft: { ...draft, schema: parsed.legacyText } };
  const version = findInSubject(view, schemas, legacy, includesDeleted);
  if (version === null) return null;
  const hasTags = (text: string): boolean => text.includes('_meta)') && text.includes(' tags: ');
  return { version, lacksTags: hasTags(parsed.canonicalText) && !hasTags(version.schema) };
}

/**
 * Returns the incomplete version that `_schemas` holds for this Protobuf schema, so that registering it again
 * keeps its id. Returns null if there is none.
 *
 * It also returns null, which registers a new version, if the subject is writable and the stored version is the latest
 * and has lost its tags. Serializers need the tags of the latest version to mask and encrypt fields.
 */
function findLegacyToReuse(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  registration: Registration,
): SchemaVersion | null {
  const { subject } = registration;
  const found = findLegacy(view, schemas, registration, false);
  if (found === null) return null;
  const isLatest = found.version === versionsOf(view, subject).at(-1);
  const needsSuccessor = found.lacksTags && isLatest && modeInScope(view, subject) === 'READWRITE';
  return needsSuccessor ? null : found.version;
}

/**
 * Returns the subject's version that matches the schema, either as submitted or with the metadata and rules that it
 * would inherit. Returns null if there is none.
 */
function findInSubject(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  { subject, draft, isNormalized }: Registration,
  includesDeleted: boolean,
): SchemaVersion | null {
  const config = configInScope(view, subject);
  const normalizes = isNormalized || config.normalize === true;
  const given = contentsOf(applyTagChanges(view, schemas, subject, draft));
  const { contents, parsed } = schemas.canonicalize(view, subject, given, normalizes, true);
  const versions = versionsOf(view, subject, includesDeleted ? 'included' : 'none');
  const found = findEquivalent(view, schemas, versions, { contents, parsed }, normalizes);
  if (found !== null) return found;
  const latest = versionsOf(view, subject).at(-1);
  if (latest === undefined) return null;
  const inherited = inheritMetadataAndRules(contents, latest, config, null);
  if (inherited.metadata === contents.metadata && inherited.ruleSet === contents.ruleSet)
    return null;
  const complete = { contents: { ...contents, ...inherited }, parsed };
  return findEquivalent(view, schemas, versions, complete, normalizes);
}

export type Registered = {
  readonly records: readonly RegistryRecord[];
  readonly reply: SchemaVersion;
};

/**
 * Returns the `_schemas` records that register a schema, and the resulting version. There are no records if the schema
 * is already registered.
 * @throws RegistryError
 */
export function decideRegister(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  { subject, draft: requested, isNormalized }: Registration,
): Registered {
  const mode = modeInScope(view, subject);
  checkMode(subject, requested, mode);
  const draft = applyTagChanges(view, schemas, subject, requested);
  const isImport = mode === 'IMPORT' || mode === 'FORWARD';
  const all = versionsOf(view, subject, 'included');
  const current = all.filter(({ isDeleted }) => !isDeleted);
  const nextVersion = (all.at(-1)?.version ?? 0) + 1;
  const config = configInScope(view, subject);
  const given = isImport ? contentsOf(draft) : complete(draft, current, config, nextVersion);
  const normalizes = isNormalized || config.normalize === true;
  if (draft.version === 0) {
    // Look for an existing version first, with lenient parsing: a registered schema skips the validation of new ones.
    const lenient = schemas.canonicalize(view, subject, given, normalizes, true);
    const completed = { subject, draft: { ...draft, ...given }, isNormalized };
    const same =
      findEquivalent(view, schemas, current, lenient, normalizes) ??
      findLegacyToReuse(view, schemas, completed);
    if (same !== null && (draft.id < 0 || draft.id === same.id))
      return { records: [], reply: same };
  }
  const isLenient = isImport || !validatesNewSchemas(config);
  const next = schemas.canonicalize(view, subject, given, normalizes, isLenient);
  if (!isImport) {
    const problems = findIncompatibilities(view, schemas, config, next, current);
    if (problems.length > 0) throw incompatibleSchema(subject, problems);
  }
  if (draft.version > 0 && draft.version !== nextVersion && !isImport) {
    throw invalidSchema('Version is not one more than previous version');
  }
  const reply: SchemaVersion = {
    ...next.contents,
    subject,
    version: draft.version > 0 ? draft.version : nextVersion,
    id: chooseId(view, subject, draft, next.contents),
    guid: guidOf(next.contents),
    md5: null,
    isDeleted: false,
    timestampMs: null,
  };
  return { records: [...recordsBefore(view, reply, all), recordOf(reply)], reply };
}

function contentsOf({
  schemaType,
  schema,
  references,
  metadata,
  ruleSet,
}: SchemaDraft): SchemaContents {
  return { schemaType, schema, references, metadata, ruleSet };
}

function checkMode(subject: string, { id }: SchemaDraft, mode: Mode): void {
  if (mode === 'READONLY' || mode === 'READONLY_OVERRIDE') {
    throw notPermitted(`Subject ${subject} is in read-only mode`);
  }
  const isImport = mode === 'IMPORT' || mode === 'FORWARD';
  if (id >= 0 && !isImport) throw notPermitted(`Subject ${subject} is not in import mode`);
  if (id < 0 && isImport) throw notPermitted(`Subject ${subject} is not in read-write mode`);
}

/**
 * Returns the contents of a new version. Metadata and rules are inherited from the previous version and merged with the
 * subject's config. A draft without schema text reuses the previous version's text and references.
 */
function complete(
  draft: SchemaDraft,
  current: readonly SchemaVersion[],
  config: RegistryConfig,
  nextVersion: number,
): SchemaContents {
  const previous = current.at(-1) ?? null;
  const own = contentsOf(draft);
  const isOnlyMetadata = draft.schema.trim() === '' && previous !== null;
  const { schemaType, schema, references } = isOnlyMetadata ? previous : own;
  const inherited = inheritMetadataAndRules(own, previous, config, null);
  const namesVersion = draft.version !== 0 || hasVersionProperty(inherited.metadata);
  const joined = namesVersion
    ? inheritMetadataAndRules(own, previous, config, nextVersion)
    : inherited;
  return { schemaType, schema, references, ...joined };
}

function hasDefaults(config: RegistryConfig): boolean {
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = config;
  const given = [defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet];
  return given.some((it) => it !== undefined);
}

/**
 * Returns the latest of `versions` that is equivalent to the schema, or null. Besides equal contents, it matches these
 * versions, whose stored text differs:
 * - An Avro schema with references, by its resolved text. Classes that Avro generates contain the definitions of all
 *   their types, and their serializers send that text.
 * - A Protobuf schema whose text in `_schemas` is printed differently, as by Confluent Schema Registry.
 * - With `normalize`, a normalized Protobuf schema by its descriptor, which does not record how custom options were
 *   spelled.
 */
function findEquivalent(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  versions: readonly SchemaVersion[],
  { contents, parsed }: CanonicalSchema,
  isNormalized: boolean,
): SchemaVersion | null {
  const same = findSame(versions, contents);
  const mayBeResolved = parsed.type === 'AVRO' && contents.references.length === 0;
  if (same !== null || !(mayBeResolved || parsed.type === 'PROTOBUF')) return same;
  const withoutText = (it: SchemaContents): string => {
    return unversionedGuid({ ...it, schema: '', references: mayBeResolved ? [] : it.references });
  };
  const wanted = withoutText(contents);
  const isEquivalent = (version: SchemaVersion): boolean => {
    if (mayBeResolved && version.references.length === 0) return false;
    if (version.schemaType !== parsed.type || withoutText(version) !== wanted) return false;
    try {
      const stored = schemas.parseVersion(view, version);
      if (stored.type !== 'AVRO' || parsed.type !== 'AVRO') {
        const hasOtherLayout = stored.canonicalText !== version.schema;
        const texts = [stored.canonicalText, ...(hasOtherLayout ? [stored.normalizedText] : [])];
        if (texts.includes(contents.schema)) return true;
        const bothNormalized = isNormalized && stored.normalizedText === version.schema;
        return bothNormalized && normalizedDescriptor(view, schemas, version) === contents.schema;
      }
      return rethrowAsInvalid(() => stored.isEquivalentTo(parsed), invalidSchema);
    } catch (error) {
      // A stored version that cannot be parsed does not match. A soft-deleted version can outlive its references.
      if (error instanceof RegistryError) return false;
      throw error;
    }
  };
  return versions.findLast(isEquivalent) ?? null;
}

/**
 * Converts a Protobuf version to a serialized `FileDescriptorProto`, and returns the normalized .proto text of that
 * descriptor.
 */
function normalizedDescriptor(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  version: SchemaVersion,
): string {
  const serialized = inFormat(view, version, 'serialized');
  return schemas.canonicalize(view, version.subject, serialized, true, true).contents.schema;
}

/** Returns the latest version with these contents, ignoring the `confluent:version` property. */
function findSame(
  versions: readonly SchemaVersion[],
  contents: SchemaContents,
): SchemaVersion | null {
  const guid = guidOf(contents);
  const exact = versions.findLast((it) => it.guid === guid);
  if (exact !== undefined) return exact;
  const unversioned = unversionedGuid(contents);
  const isSame = (it: SchemaVersion): boolean => {
    return hasVersionProperty(it.metadata) && unversionedGuid(it) === unversioned;
  };
  return versions.findLast(isSame) ?? null;
}

function unversionedGuid(contents: SchemaContents): string {
  return guidOf({ ...contents, metadata: withoutVersionProperty(contents.metadata) });
}

/** Returns the id for a new version. Equal contents share one id within a context, across subjects. */
function chooseId(
  view: RegistryView,
  subject: string,
  { id }: SchemaDraft,
  contents: SchemaContents,
): number {
  const ids = view.idsByContext.get(contextOf(subject));
  const known = ids?.idByGuid.get(guidOf(contents));
  if (id < 0) {
    const isThere = known !== undefined && ids?.versionsById.has(known) === true;
    return isThere ? known : (ids?.idMax ?? 0) + 1;
  }
  const [other] = ids?.versionsById.get(id)?.values() ?? [];
  if (other !== undefined && other.guid !== guidOf(contents)) {
    throw notPermitted(`Overwrite new schema with id ${id} is not permitted.`);
  }
  return id;
}

function recordsBefore(
  view: RegistryView,
  { subject, version, id }: SchemaVersion,
  all: readonly SchemaVersion[],
): RegistryRecord[] {
  const context = contextOf(subject);
  const isNew = context !== DEFAULT_CONTEXT && !view.contexts.has(context);
  const records: RegistryRecord[] = isNew ? [{ kind: 'context', context, isDeleted: false }] : [];
  // Remove older soft-deleted versions with the same schema id. Lookups by that id now find the new version.
  const replaced = all.filter((it) => it.isDeleted && it.id === id && it.version < version);
  for (const old of replaced) {
    records.push({ kind: 'schema', subject, version: old.version, value: null });
  }
  return records;
}

export function recordOf(value: SchemaVersion): RegistryRecord {
  return { kind: 'schema', subject: value.subject, version: value.version, value };
}
