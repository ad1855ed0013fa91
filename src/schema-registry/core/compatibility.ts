/** Checks a schema against the earlier versions of its subject, under the subject's config. */

import type {
  RegistryConfig,
  SchemaContents,
  SchemaVersion,
} from '../../schema/core/registry/entities.ts';
import { versionNotFound } from '../../schema/core/registry/registry-error.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { inheritMetadataAndRules } from '../../schema/core/registry/schema-contents.ts';
import { checkCompatibility, topLevelFields } from '../../schema/core/schema.ts';
import { findVersion, type VersionSelector, versionsOf } from './lookup.ts';
import type { CanonicalSchema, ParsedSchemaCache } from './parsed-schemas.ts';
import { configInScope, validatesNewSchemas } from './settings.ts';

/** The metadata property that lists, separated by commas, the field names that must stay unused. */
const RESERVED_PROPERTY = 'confluent:reserved';

/**
 * Runs the compatibility checks of a registration without registering the schema. Returns the reasons why the schema is
 * incompatible, or an empty list if it is compatible.
 * @param wanted The version to compare with. If null, the subject's compatibility level selects the versions.
 * @throws RegistryError
 */
export function testCompatibility(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  subject: string,
  contents: SchemaContents,
  wanted: VersionSelector | null,
  isNormalized: boolean,
): string[] {
  const one = wanted === null ? null : findVersion(view, subject, wanted);
  if (one === null && typeof wanted === 'number') throw versionNotFound(wanted);
  const earlier = one === null ? versionsOf(view, subject) : [one];
  const config = configInScope(view, subject);
  const normalizes = isNormalized || config.normalize === true;
  const complete = {
    ...contents,
    ...inheritMetadataAndRules(contents, earlier.at(-1) ?? null, config, null),
  };
  const lenient = schemas.canonicalize(view, subject, complete, normalizes, true);
  // As in a registration, a schema that is already stored skips the stricter validation that applies to new schemas.
  const isStored = versionsOf(view, subject).some((it) => it.schema === lenient.contents.schema);
  const next =
    isStored || !validatesNewSchemas(config)
      ? lenient
      : schemas.canonicalize(view, subject, complete, normalizes, false);
  return findIncompatibilities(view, schemas, config, next, earlier);
}

/**
 * Returns the reasons, in Confluent's wording, why the schema `next` is incompatible with the subject's earlier
 * versions. The list is empty if the schema is compatible.
 * @param earlier The versions to compare with, oldest first.
 */
export function findIncompatibilities(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  config: RegistryConfig,
  next: CanonicalSchema,
  earlier: readonly SchemaVersion[],
): string[] {
  const { compatibilityLevel: level = 'BACKWARD', validateFields = false } = config;
  const problems = [
    ...(validateFields ? findReservedFieldProblems(next, earlier.at(-1)) : []),
    ...compareWithVersions(view, schemas, config, next, earlier),
  ];
  if (problems.length === 0) return [];
  return [...problems, `{validateFields: '${validateFields}', compatibility: '${level}'}`];
}

function compareWithVersions(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  config: RegistryConfig,
  next: CanonicalSchema,
  earlier: readonly SchemaVersion[],
): string[] {
  const { compatibilityLevel: level = 'BACKWARD', compatibilityGroup: group } = config;
  if (level === 'NONE') return [];
  const policy = config.compatibilityPolicy === 'LENIENT' ? 'LENIENT' : 'STRICT';
  const groupOf = ({ metadata }: SchemaContents): string | undefined => {
    return group === undefined ? undefined : metadata?.properties?.[group];
  };
  const inGroup = earlier.filter((it) => groupOf(it) === groupOf(next.contents));
  const checked = level.endsWith('_TRANSITIVE') ? inGroup : inGroup.slice(-1);
  for (const version of checked.toReversed()) {
    const parsed = schemas.parseVersion(view, version);
    const problems = checkCompatibility(level, next.parsed, [parsed], policy);
    if (problems.length === 0) continue;
    return [
      ...problems,
      `{oldSchemaVersion: ${version.version}}`,
      `{oldSchema: '${version.schema}'}`,
    ];
  }
  return [];
}

/**
 * Returns the violations of `validateFields`: a reserved name must stay reserved, and no top-level field may use it.
 */
function findReservedFieldProblems(
  next: CanonicalSchema,
  previous: SchemaContents | undefined,
): string[] {
  const reserved = reservedFieldsOf(next.contents);
  const removed = [...reservedFieldsOf(previous)].filter((name) => !reserved.has(name));
  const fields = reserved.size === 0 ? [] : topLevelFields(next.parsed);
  const used = new Set(fields.filter((name) => reserved.has(name)));
  return [
    ...removed.map(
      (name) =>
        `The new schema has reserved field ${name} removed from its metadata which is present in the old schema's metadata.`,
    ),
    ...[...used].map(
      (name) => `The new schema has field that conflicts with the reserved field ${name}.`,
    ),
  ];
}

function reservedFieldsOf(contents: SchemaContents | undefined): Set<string> {
  const names = contents?.metadata?.properties?.[RESERVED_PROPERTY]?.split(',') ?? [];
  return new Set(names.map((name) => name.trim()).filter((name) => name !== ''));
}
