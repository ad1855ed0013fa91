/**
 * Read-only queries of the registry (AbstractSchemaRegistry of Confluent Schema Registry). A subject that is not in the
 * default context is looked up in the others, so that clients need not know about contexts.
 */

import type { SchemaVersion } from '../../schema/core/registry/entities.ts';
import { invalidVersion } from '../../schema/core/registry/registry-error.ts';
import { type RegistryView, subjectVersionKey } from '../../schema/core/registry/registry-state.ts';
import {
  ALL_CONTEXTS,
  contextOf,
  contextPrefix,
  DEFAULT_CONTEXT,
  parseSubject,
} from '../../schema/core/subject-name.ts';

export type VersionSelector = number | 'latest';

/** Selects how soft-deleted versions are treated: excluded (`none`), included, or the only ones returned. */
export type DeletedFilter = 'none' | 'included' | 'only';

const VERSION_MAX = 2 ** 31 - 1;

/** Parses a version in a request path: `latest`, `-1`, or a positive number. */
export function parseVersionSelector(text: string): VersionSelector {
  const trimmed = text.trim().toLowerCase();
  if (trimmed === 'latest' || trimmed === '-1') return 'latest';
  const version = Number(trimmed);
  if (/^\+?\d+$/.test(trimmed) && version >= 1 && version <= VERSION_MAX) return version;
  throw invalidVersion(text);
}

/** Returns a subject's versions, oldest first. */
export function versionsOf(
  view: RegistryView,
  subject: string,
  deletion: DeletedFilter = 'none',
): SchemaVersion[] {
  const versions = [...(view.versionsBySubject.get(subject)?.values() ?? [])];
  return versions.filter((it) => isWanted(it, deletion)).sort((a, b) => a.version - b.version);
}

/** Returns a version of a subject, or null. `latest` never resolves to a soft-deleted version. */
export function findVersion(
  view: RegistryView,
  subject: string,
  version: VersionSelector,
  includesDeleted: boolean = false,
): SchemaVersion | null {
  if (version === 'latest') return versionsOf(view, subject).at(-1) ?? null;
  const found = view.versionsBySubject.get(subject)?.get(version);
  return found === undefined || (found.isDeleted && !includesDeleted) ? null : found;
}

/**
 * Returns the result of `find` for the subject. If that is null and the subject is in the default context, it tries the
 * same subject name in each other context, and returns the first result that is not null.
 */
export function findInContexts<Found>(
  view: RegistryView,
  subject: string,
  find: (subject: string) => Found | null,
): Found | null {
  const found = find(subject);
  const name = parseSubject(subject);
  if (found !== null || name.context !== DEFAULT_CONTEXT) return found;
  for (const context of contextsOf(view)) {
    const elsewhere = find(contextPrefix(context) + name.subject);
    if (elsewhere !== null) return elsewhere;
  }
  return null;
}

/** Returns the sorted contexts, without the default context. */
function contextsOf(view: RegistryView): string[] {
  return [...view.contexts].filter((it) => it !== DEFAULT_CONTEXT).sort();
}

export function listContexts(view: RegistryView): string[] {
  return [DEFAULT_CONTEXT, ...contextsOf(view)];
}

/**
 * Returns a version with this schema id. Ids are scoped to a context, which is taken from `subject`. `subject` may be a
 * bare context (`:.staging:`), or null for the default context.
 */
export function findById(
  view: RegistryView,
  id: number,
  subject: string | null,
): SchemaVersion | null {
  const name = parseSubject(subject ?? '');
  if (subject === null || name.subject === '') return firstWithId(view, id, name.context, null);
  return (
    findInContexts(view, subject, (it) => firstWithId(view, id, contextOf(it), it)) ??
    firstWithId(view, id, name.context, null)
  );
}

/** Returns the subject's latest version with this id or, if `subject` is null, the first version of any subject. */
function firstWithId(
  view: RegistryView,
  id: number,
  context: string,
  subject: string | null,
): SchemaVersion | null {
  const versions = view.idsByContext.get(context)?.versionsById.get(id);
  if (versions === undefined) return null;
  if (subject === null) return versions.values().next().value ?? null;
  const ofSubject = [...versions.values()].filter((it) => it.subject === subject);
  return ofSubject.sort((a, b) => b.version - a.version)[0] ?? null;
}

/** Returns the latest version with this id of each subject in the id's context, or null if the id is unknown. */
export function subjectVersionsOfId(
  view: RegistryView,
  id: number,
  subject: string | null,
  includesDeleted: boolean,
): SchemaVersion[] | null {
  const found = findById(view, id, subject);
  if (found === null) return null;
  const latest = new Map<string, SchemaVersion>();
  const versions = view.idsByContext.get(contextOf(found.subject))!.versionsById.get(id)!;
  for (const version of versions.values()) {
    const known = latest.get(version.subject);
    if (known === undefined || known.version < version.version)
      latest.set(version.subject, version);
  }
  return [...latest.values()].filter((it) => includesDeleted || !it.isDeleted);
}

export type ContextId = { readonly context: string; readonly id: number };

/** Returns the GUID's schema id in each context that has it. */
export function idsOfGuid(view: RegistryView, guid: string): ContextId[] {
  const wanted = guid.toLowerCase();
  return listContexts(view).flatMap((context) => {
    const ids = view.idsByContext.get(context);
    const id = ids?.idByGuid.get(wanted);
    return id !== undefined && ids?.versionsById.has(id) ? [{ context, id }] : [];
  });
}

/** Returns the sorted subjects with this prefix. A prefix that starts with `:*:` matches all contexts. */
export function listSubjects(
  view: RegistryView,
  prefix: string,
  deletion: DeletedFilter,
): string[] {
  const subjects: string[] = [];
  for (const [subject, versions] of view.versionsBySubject) {
    if (!isBelow(prefix, subject)) continue;
    const isGone = [...versions.values()].every(({ isDeleted }) => isDeleted);
    if (isGone ? deletion !== 'none' : deletion !== 'only') subjects.push(subject);
  }
  return subjects.sort();
}

/** Returns the versions of all subjects with this prefix, sorted by subject and version. */
export function listSchemas(
  view: RegistryView,
  prefix: string,
  includesDeleted: boolean,
  isLatestOnly: boolean,
): SchemaVersion[] {
  const deletion = includesDeleted ? 'included' : 'none';
  return listSubjects(view, prefix, deletion).flatMap((subject) => {
    const versions = versionsOf(view, subject, deletion);
    return isLatestOnly ? versions.slice(-1) : versions;
  });
}

function isBelow(prefix: string, subject: string): boolean {
  if (!prefix.startsWith(ALL_CONTEXTS)) return subject.startsWith(prefix);
  return parseSubject(subject).subject.startsWith(prefix.slice(ALL_CONTEXTS.length));
}

/** Returns whether the subject exists or, if `name` is a bare context, whether that context has any subject. */
export function hasSubject(view: RegistryView, name: string, includesDeleted: boolean): boolean {
  const { subject } = parseSubject(name);
  if (subject !== '' || view.versionsBySubject.has(name)) {
    return versionsOf(view, name, includesDeleted ? 'included' : 'none').length > 0;
  }
  const deletion = includesDeleted ? 'included' : 'none';
  const context = contextOf(name);
  return listSubjects(view, contextPrefix(context), deletion).some(
    (it) => contextOf(it) === context,
  );
}

/** Returns the versions that reference this one and are not deleted. */
export function referrersOf(view: RegistryView, subject: string, version: number): SchemaVersion[] {
  return [...(view.referrersByVersion.get(subjectVersionKey(subject, version))?.values() ?? [])];
}

/** Returns the latest version whose metadata has all these properties, or null. */
export function findByProperties(
  view: RegistryView,
  subject: string,
  properties: ReadonlyMap<string, string>,
  includesDeleted: boolean,
): SchemaVersion | null {
  const versions = versionsOf(view, subject, includesDeleted ? 'included' : 'none');
  const found = versions.findLast(({ metadata }) => {
    const own = metadata?.properties;
    if (own === undefined) return false;
    return [...properties].every(
      ([name, value]) => Object.hasOwn(own, name) && own[name] === value,
    );
  });
  return found ?? null;
}

function isWanted({ isDeleted }: SchemaVersion, deletion: DeletedFilter): boolean {
  return deletion === 'included' || isDeleted === (deletion === 'only');
}
