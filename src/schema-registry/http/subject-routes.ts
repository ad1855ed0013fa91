/** Routes for subjects and their versions. */

import type { Request } from '../../http/fastify.ts';
import { queryValues } from '../../http/query.ts';
import type { SchemaVersion } from '../../schema/core/registry/entities.ts';
import {
  invalidSubject,
  schemaNotFound,
  subjectNotFound,
  versionNotFound,
} from '../../schema/core/registry/registry-error.ts';
import { checkRuleSet } from '../../schema/core/registry/schema-contents.ts';
import { ALL_CONTEXTS, isValidSubject } from '../../schema/core/subject-name.ts';
import {
  type DeletedFilter,
  findByProperties,
  findInContexts,
  findVersion,
  hasSubject,
  listSubjects,
  parseVersionSelector,
  referrersOf,
  versionsOf,
} from '../core/lookup.ts';
import { readDraft, readTagRequest } from '../core/read-requests.ts';
import { findRegistered, lookUpSchema, type Registration } from '../core/register.ts';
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
  type WriteRoute,
} from './routes.ts';
import { registeredJson, versionJson } from './schema-json.ts';

const VERSIONS = '/subjects/:subject/versions';
const VERSION = `${VERSIONS}/:version`;

export const subjectReadRoutes: readonly ReadRoute[] = [
  { method: 'GET', path: '/subjects', handle: getSubjects },
  { method: 'POST', path: '/subjects/:subject', handle: lookUp },
  { method: 'GET', path: '/subjects/:subject/metadata', handle: getLatestWithMetadata },
  { method: 'GET', path: VERSIONS, handle: getVersions },
  { method: 'GET', path: VERSION, handle: (...asked) => versionJson(getVersion(...asked)) },
  // The bare schema text, which for Avro and JSON Schema is already JSON.
  {
    method: 'GET',
    path: `${VERSION}/schema`,
    handle: (...asked) => new RawBody(getVersion(...asked).schema),
  },
  { method: 'GET', path: `${VERSION}/referencedby`, handle: getReferrers },
];

export const subjectWriteRoutes: readonly WriteRoute[] = [
  { method: 'POST', path: VERSIONS, handleWithoutWrite: getRegistered, change: register },
  { method: 'POST', path: `${VERSION}/tags`, change: changeTags },
  { method: 'DELETE', path: VERSION, change: deleteVersion },
  { method: 'DELETE', path: '/subjects/:subject', change: deleteSubject },
];

function deletedFilterOf(request: Request): DeletedFilter {
  if (flagOf(request, 'deletedOnly')) return 'only';
  return flagOf(request, 'deleted') ? 'included' : 'none';
}

function getSubjects({ view }: RegistryPort, request: Request): readonly string[] {
  const prefix =
    request.query['subjectPrefix'] === undefined ? ALL_CONTEXTS : textOf(request, 'subjectPrefix');
  return pageOf(request, listSubjects(view, prefix, deletedFilterOf(request)));
}

function getVersions({ view }: RegistryPort, request: Request): readonly number[] {
  const subject = aliasedSubject(view, subjectOf(request));
  const deletion = deletedFilterOf(request);
  if (!hasSubject(view, subject, deletion !== 'none')) throw subjectNotFound(subject);
  return pageOf(
    request,
    versionsOf(view, subject, deletion).map(({ version }) => version),
  );
}

function getVersion(registry: RegistryPort, request: Request): SchemaVersion {
  const { view } = registry;
  const subject = aliasedSubject(view, subjectOf(request));
  const wanted = parseVersionSelector(request.params['version']!);
  const includesDeleted = flagOf(request, 'deleted');
  const find = (name: string): SchemaVersion | null =>
    findVersion(view, name, wanted, includesDeleted);
  const found = findInContexts(view, subject, find);
  if (found !== null) return formatVersion(registry, request, found);
  if (!hasSubject(view, subject, includesDeleted)) throw subjectNotFound(subject);
  throw versionNotFound(wanted === 'latest' ? -1 : wanted);
}

function getReferrers(registry: RegistryPort, request: Request): readonly number[] {
  const { view } = registry;
  const { subject, version } = getVersion(registry, request);
  const ids = new Set(referrersOf(view, subject, version).map(({ id }) => id));
  return pageOf(
    request,
    [...ids].sort((a, b) => a - b),
  );
}

function getLatestWithMetadata(registry: RegistryPort, request: Request): object {
  const { view } = registry;
  const subject = aliasedSubject(view, subjectOf(request));
  const keys = queryValues(request, 'key');
  const values = queryValues(request, 'value');
  const pairs = keys.slice(0, values.length).map((key, at) => [key, values[at]!] as const);
  const includesDeleted = flagOf(request, 'deleted');
  const found = findByProperties(view, subject, new Map(pairs), includesDeleted);
  if (found !== null) return versionJson(formatVersion(registry, request, found));
  throw hasSubject(view, subject, includesDeleted)
    ? schemaNotFound(null)
    : subjectNotFound(subject);
}

function registrationOf({ view }: RegistryPort, request: Request): Registration {
  const subject = aliasedSubject(view, subjectOf(request));
  return { subject, draft: readDraft(request.body), isNormalized: flagOf(request, 'normalize') };
}

function lookUp(registry: RegistryPort, request: Request): object {
  const { view, schemas } = registry;
  const registration = registrationOf(registry, request);
  const includesDeleted = flagOf(request, 'deleted');
  const found = findInContexts(view, registration.subject, (subject) => {
    return lookUpSchema(view, schemas, { ...registration, subject }, includesDeleted);
  });
  if (found !== null) return versionJson(formatVersion(registry, request, found));
  const { subject } = registration;
  throw hasSubject(view, subject, includesDeleted)
    ? schemaNotFound(null)
    : subjectNotFound(subject);
}

/**
 * Returns the registration response if the schema is already registered under the subject, or undefined if the request
 * must go to the leader. Producers register their existing schemas at every startup.
 */
function getRegistered(registry: RegistryPort, request: Request): object | undefined {
  const registration = checkedRegistration(registry, request);
  const found = findRegistered(registry.view, registry.schemas, registration);
  return found === null
    ? undefined
    : registeredJson(registration.draft, formatVersion(registry, request, found));
}

async function register(registry: RegistryPort, request: Request): Promise<object> {
  const registration = checkedRegistration(registry, request);
  const registered = await registry.submit({ kind: 'register', ...registration });
  return registeredJson(registration.draft, formatVersion(registry, request, registered));
}

async function changeTags(registry: RegistryPort, request: Request): Promise<object> {
  const registered = await registry.submit({
    kind: 'tag',
    subject: aliasedSubject(registry.view, subjectOf(request)),
    version: parseVersionSelector(request.params['version']!),
    request: readTagRequest(request.body),
  });
  return versionJson(registered);
}

function checkedRegistration(registry: RegistryPort, request: Request): Registration {
  const registration = registrationOf(registry, request);
  checkRuleSet(registration.draft.ruleSet);
  if (!isValidSubject(registration.subject)) throw invalidSubject(registration.subject);
  return registration;
}

function deleteVersion(registry: RegistryPort, request: Request): Promise<number> {
  return registry.submit({
    kind: 'deleteVersion',
    subject: aliasedSubject(registry.view, subjectOf(request)),
    version: parseVersionSelector(request.params['version']!),
    isPermanent: flagOf(request, 'permanent'),
  });
}

function deleteSubject(registry: RegistryPort, request: Request): Promise<readonly number[]> {
  return registry.submit({
    kind: 'deleteSubject',
    subject: aliasedSubject(registry.view, subjectOf(request)),
    isPermanent: flagOf(request, 'permanent'),
  });
}
