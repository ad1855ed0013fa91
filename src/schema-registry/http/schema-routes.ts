/** Routes for schemas by id and GUID, and for compatibility checks. */

import type { Request } from '../../http/fastify.ts';
import {
  RULE_LISTS,
  SCHEMA_TYPES,
  type SchemaVersion,
} from '../../schema/core/registry/entities.ts';
import {
  INVALID_SCHEMA,
  RegistryError,
  schemaNotFound,
} from '../../schema/core/registry/registry-error.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { contextOf, contextPrefix, normalizeSubject } from '../../schema/core/subject-name.ts';
import { testCompatibility } from '../core/compatibility.ts';
import {
  type ContextId,
  findById,
  idsOfGuid,
  listSchemas,
  parseVersionSelector,
  subjectVersionsOfId,
  type VersionSelector,
} from '../core/lookup.ts';
import { readDraft } from '../core/read-requests.ts';
import { applyTagChanges } from '../core/tags.ts';
import type { RegistryPort } from './registry-port.ts';
import {
  aliasedSubject,
  flagOf,
  formatVersion,
  pageOf,
  RawBody,
  type ReadRoute,
  subjectOf,
  textOf,
} from './routes.ts';
import { schemaJson, versionJson } from './schema-json.ts';

const ID = '/schemas/ids/:id';
const GUID = '/schemas/guids/:guid';
const COMPATIBILITY = '/compatibility/subjects/:subject/versions';
/** The most schemas in one response, as in Confluent Schema Registry. */
const SCHEMAS_MAX = 1000;

export const schemaReadRoutes: readonly ReadRoute[] = [
  { method: 'GET', path: '/schemas', handle: getSchemas },
  { method: 'GET', path: '/schemas/types', handle: () => SCHEMA_TYPES },
  { method: 'GET', path: ID, handle: getById },
  {
    method: 'GET',
    path: `${ID}/schema`,
    handle: (...asked) => new RawBody(schemaOfId(...asked).schema),
  },
  { method: 'GET', path: `${ID}/subjects`, handle: getSubjectsOfId },
  { method: 'GET', path: `${ID}/versions`, handle: getVersionsOfId },
  { method: 'GET', path: GUID, handle: getByGuid },
  { method: 'GET', path: `${GUID}/ids`, handle: getIdsOfGuid },
  // Confluent's serializers ask which subjects are associated with a topic before they fall back to TopicNameStrategy.
  // This registry cannot create associations, so these routes return empty lists.
  { method: 'GET', path: '/associations/resources/:resourceId', handle: () => [] },
  { method: 'GET', path: '/associations/resources/:namespace/:name', handle: () => [] },
  { method: 'GET', path: '/associations/subjects/:subject', handle: () => [] },
  { method: 'POST', path: COMPATIBILITY, handle: testAll },
  { method: 'POST', path: `${COMPATIBILITY}/:version`, handle: testOne },
];

function getSchemas({ view }: RegistryPort, request: Request): readonly object[] {
  const prefix = textOf(request, 'subjectPrefix');
  const isLatestOnly = flagOf(request, 'latestOnly');
  const found = listSchemas(view, prefix, flagOf(request, 'deleted'), isLatestOnly);
  const ruleType = textOf(request, 'ruleType');
  const selected = ruleType === '' ? found : found.filter((it) => hasRuleOfType(it, ruleType));
  const aliases = flagOf(request, 'aliases') ? aliasesBySubject(view) : null;
  return pageOf(request, selected, SCHEMAS_MAX).map((version) => {
    const names = aliases?.get(version.subject);
    return { ...versionJson(version), ...(names !== undefined && { aliases: names }) };
  });
}

function hasRuleOfType({ ruleSet }: SchemaVersion, ruleType: string): boolean {
  return RULE_LISTS.some((list) => ruleSet?.[list]?.some(({ type }) => type === ruleType));
}

function aliasesBySubject(view: RegistryView): Map<string, string[]> {
  const aliases = new Map<string, string[]>();
  for (const name of view.configBySubject.keys()) {
    if (name === null) continue;
    const subject = aliasedSubject(view, name);
    if (subject !== name) aliases.set(subject, [...(aliases.get(subject) ?? []), name]);
  }
  return aliases;
}

/** Returns the schema id in the request path. Throws a 404 error if the id is not a 32-bit integer. */
function idOf({ params }: Request): number {
  const text = params['id']!;
  if (/^-?\d+$/.test(text) && Math.abs(Number(text)) < 2 ** 31) return Number(text);
  throw new RegistryError(404, 'HTTP 404 Not Found');
}

/** Returns the subject in the query, or null if there is none. */
function querySubject({ view }: RegistryPort, request: Request): string | null {
  const subject = textOf(request, 'subject');
  return subject === '' ? null : aliasedSubject(view, normalizeSubject(subject));
}

function schemaOfId(registry: RegistryPort, request: Request): SchemaVersion {
  const id = idOf(request);
  const found = findById(registry.view, id, querySubject(registry, request));
  if (found === null) throw schemaNotFound(id);
  return formatVersion(registry, request, found);
}

function getById(registry: RegistryPort, request: Request): object {
  const found = schemaOfId(registry, request);
  const json = schemaJson(found, querySubject(registry, request) !== null);
  if (!flagOf(request, 'fetchMaxId')) return json;
  return { ...json, maxId: registry.view.idsByContext.get(contextOf(found.subject))!.idMax };
}

function versionsOfId(registry: RegistryPort, request: Request): readonly SchemaVersion[] {
  const id = idOf(request);
  const includesDeleted = flagOf(request, 'deleted');
  const subject = querySubject(registry, request);
  const found = subjectVersionsOfId(registry.view, id, subject, includesDeleted);
  if (found === null) throw schemaNotFound(null);
  return pageOf(request, found);
}

function getSubjectsOfId(registry: RegistryPort, request: Request): readonly string[] {
  return versionsOfId(registry, request).map(({ subject }) => subject);
}

function getVersionsOfId(registry: RegistryPort, request: Request): readonly object[] {
  return versionsOfId(registry, request).map(({ subject, version }) => ({ subject, version }));
}

function getByGuid(registry: RegistryPort, request: Request): object {
  const { view } = registry;
  const guid = request.params['guid']!;
  const [first] = idsOfGuid(view, guid);
  const found = first === undefined ? null : findById(view, first.id, contextPrefix(first.context));
  if (found === null) throw schemaNotFound(guid);
  return schemaJson(formatVersion(registry, request, found), false);
}

function getIdsOfGuid({ view }: RegistryPort, request: Request): readonly ContextId[] {
  const guid = request.params['guid']!;
  const ids = idsOfGuid(view, guid);
  if (ids.length === 0) throw schemaNotFound(guid);
  return ids;
}

function testAll(registry: RegistryPort, request: Request): object {
  return test(registry, request, null);
}

function testOne(registry: RegistryPort, request: Request): object {
  return test(registry, request, parseVersionSelector(request.params['version']!));
}

function test(registry: RegistryPort, request: Request, wanted: VersionSelector | null): object {
  const isVerbose = flagOf(request, 'verbose');
  const problems = findProblems(registry, request, wanted, isVerbose);
  const messages = isVerbose ? { messages: problems } : {};
  return { is_compatible: problems.length === 0, ...messages };
}

/**
 * Returns the compatibility problems of the request's schema. With `isVerbose`, an invalid schema is reported as a
 * problem instead of failing the request.
 */
function findProblems(
  { view, schemas }: RegistryPort,
  request: Request,
  wanted: VersionSelector | null,
  isVerbose: boolean,
): readonly string[] {
  const subject = aliasedSubject(view, subjectOf(request));
  const draft = readDraft(request.body);
  try {
    const isNormalized = flagOf(request, 'normalize');
    const tagged = applyTagChanges(view, schemas, subject, draft);
    return testCompatibility(view, schemas, subject, tagged, wanted, isNormalized);
  } catch (error) {
    const isInvalid = error instanceof RegistryError && error.errorCode === INVALID_SCHEMA;
    if (isVerbose && isInvalid) return [error.message];
    throw error;
  }
}
