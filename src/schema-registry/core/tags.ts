/** Applies the tag changes that a request asks for to a schema's text, before it is registered. */

import type { EntityTags } from '../../schema/core/inline-tags.ts';
import {
  RULE_LISTS,
  type RuleSet,
  type SchemaDraft,
  type SchemaVersion,
  type TagRequest,
} from '../../schema/core/registry/entities.ts';
import {
  invalidSchema,
  subjectNotFound,
  versionNotFound,
} from '../../schema/core/registry/registry-error.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { mergeRuleSets } from '../../schema/core/registry/schema-contents.ts';
import { editSchemaTags, listSchemaTags } from '../../schema/core/schema-tags.ts';
import { findVersion, hasSubject, type VersionSelector } from './lookup.ts';
import { type ParsedSchemaCache, referencedSchemas, rethrowAsInvalid } from './parsed-schemas.ts';

export type { EntityTags };

/**
 * Returns the inline tags of a stored version, for each tagged field or record.
 * @throws RegistryError
 */
export function tagsOfVersion(view: RegistryView, version: SchemaVersion): EntityTags[] {
  const references = referencedSchemas(view, version);
  const list = (): EntityTags[] => listSchemaTags(version.schemaType, version.schema, references);
  return rethrowAsInvalid(list, invalidSchema);
}

export function changesTags({ tagsToAdd, tagsToRemove, propagatesTags }: SchemaDraft): boolean {
  return tagsToAdd.length > 0 || tagsToRemove.length > 0 || propagatesTags;
}

/**
 * Returns the draft with its tag changes applied. If the draft has no schema text, the changes are applied to the text
 * of the subject's latest version.
 * @throws RegistryError
 */
export function applyTagChanges(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  subject: string,
  draft: SchemaDraft,
): SchemaDraft {
  if (!changesTags(draft)) return draft;
  const latest = findVersion(view, subject, 'latest');
  const source = draft.schema.trim() === '' && latest !== null ? latest : draft;
  const { contents } = schemas.canonicalize(view, subject, source, false, true);
  const { schemaType, references } = contents;
  const propagated = draft.propagatesTags && latest !== null ? tagsOfVersion(view, latest) : [];
  const named = referencedSchemas(view, { subject, references });
  const toAdd = [...propagated, ...draft.tagsToAdd];
  const schema = rethrowAsInvalid(
    () => editSchemaTags(schemaType, contents.schema, named, toAdd, draft.tagsToRemove),
    invalidSchema,
  );
  // As in Confluent Schema Registry, adding or removing tags sets the `confluent:version` property (requested by
  // version -1). Removing a tag therefore creates a new version even if an older version has the same text.
  const isExplicit = draft.tagsToAdd.length > 0 || draft.tagsToRemove.length > 0;
  const version = isExplicit && draft.version === 0 ? -1 : draft.version;
  const applied = { tagsToAdd: [], tagsToRemove: [], propagatesTags: false };
  return { ...draft, schemaType, schema, references, version, ...applied };
}

/**
 * Returns the draft that `POST /subjects/{subject}/versions/{version}/tags` registers.
 * @throws RegistryError
 */
export function draftOfTagRequest(
  view: RegistryView,
  subject: string,
  wanted: VersionSelector,
  request: TagRequest,
): SchemaDraft {
  const base = findVersion(view, subject, wanted);
  if (base === null) {
    if (!hasSubject(view, subject, false)) throw subjectNotFound(subject);
    throw versionNotFound(wanted === 'latest' ? -1 : wanted);
  }
  const latest = findVersion(view, subject, 'latest')!;
  return {
    schemaType: base.schemaType,
    schema: base.schema,
    references: base.references,
    metadata: request.metadata ?? base.metadata,
    ruleSet: request.ruleSet ?? editRules(latest.ruleSet, request),
    version: request.newVersion ?? -1,
    id: -1,
    tagsToAdd: request.tagsToAdd,
    tagsToRemove: request.tagsToRemove,
    propagatesTags: false,
  };
}

function editRules(current: RuleSet | null, request: TagRequest): RuleSet | null {
  const merged = mergeRuleSets(current, request.rulesToMerge);
  if (merged === null) return null;
  const removed = new Set(request.rulesToRemove);
  const lists = RULE_LISTS.map((list) => {
    return [list, (merged[list] ?? []).filter(({ name }) => !removed.has(name))] as const;
  });
  return {
    ...Object.fromEntries(lists.filter(([, rules]) => rules.length > 0)),
    ...(merged.enableAt !== undefined && { enableAt: merged.enableAt }),
  };
}
