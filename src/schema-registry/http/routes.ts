/** The types and helpers that the registry's routes share. */

import type { Request } from '../../http/fastify.ts';
import { queryValues, stringParam } from '../../http/query.ts';
import type { SchemaVersion } from '../../schema/core/registry/entities.ts';
import { RegistryError } from '../../schema/core/registry/registry-error.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { normalizeSubject, resolveSubjectName } from '../../schema/core/subject-name.ts';
import { inFormat } from '../core/parsed-schemas.ts';
import { tagsOfVersion } from '../core/tags.ts';
import type { RegistryPort } from './registry-port.ts';
import type { FormattedVersion } from './schema-json.ts';

/** A response body that is sent unchanged, instead of being serialized as JSON. */
export class RawBody {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A route handler. It returns a value to serialize as JSON, or a `RawBody`. */
export type RouteHandler = (registry: RegistryPort, request: Request) => unknown;

export type ReadRoute = {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly handle: RouteHandler;
};

/** A route that changes the registry. Any registry accepts the request, and the leader executes it. */
export type WriteRoute = {
  readonly method: 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  /**
   * Returns the response if the request needs no write, for example because the schema is already registered. Any
   * registry instance can then respond without the leader. Returns undefined if `change` must run.
   */
  readonly handleWithoutWrite?: RouteHandler;
  readonly change: RouteHandler;
};

/** Returns the normalized subject of the request's path. */
export function subjectOf({ params }: Request): string {
  return normalizeSubject(params['subject']!);
}

/** Resolves a subject's alias, if its config has one (AliasFilter of Confluent Schema Registry). */
export function aliasedSubject(view: RegistryView, subject: string): string {
  const alias = view.configBySubject.get(subject)?.alias ?? '';
  return alias === '' ? subject : resolveSubjectName(subject, alias);
}

/** Returns a boolean query parameter. As in Java, the value is case-insensitive. */
export function flagOf({ query }: Request, name: string): boolean {
  const text = stringParam(name, query[name])?.toLowerCase() ?? '';
  if (text === 'true') return true;
  if (text === 'false' || text === '') return false;
  throw new RegistryError(400, `${name} must be true or false, not ${JSON.stringify(query[name])}`);
}

export function textOf({ query }: Request, name: string): string {
  return stringParam(name, query[name]) ?? '';
}

function intOf({ query }: Request, name: string, fallback: number): number {
  const text = stringParam(name, query[name]);
  return text === undefined ? fallback : parseInt32(name, text);
}

function parseInt32(name: string, text: string): number {
  const value = Number(text);
  if (/^-?\d+$/.test(text) && Math.abs(value) < 2 ** 31) return value;
  throw new RegistryError(400, `${name} must be an integer, not ${JSON.stringify(text)}`);
}

/** Applies the `offset` and `limit` query parameters. A limit below 1 means no limit, but `limitMax` always applies. */
export function pageOf<Item>(
  request: Request,
  items: readonly Item[],
  limitMax: number = Infinity,
): readonly Item[] {
  const offset = Math.max(0, intOf(request, 'offset', 0));
  const limit = intOf(request, 'limit', -1);
  return items.slice(offset, offset + (limit < 1 ? limitMax : Math.min(limit, limitMax)));
}

/** Applies the query parameters that change how a version is shown: `format`, `referenceFormat`, `findTags`. */
export function formatVersion(
  { view }: RegistryPort,
  request: Request,
  version: SchemaVersion,
): FormattedVersion {
  let shown: FormattedVersion = inFormat(view, version, textOf(request, 'format').trim());
  if (textOf(request, 'referenceFormat') === 'qualified') {
    const references = version.references.map((reference) => {
      return { ...reference, subject: resolveSubjectName(version.subject, reference.subject) };
    });
    shown = { ...shown, references };
  }
  const wanted = queryValues(request, 'findTags');
  if (wanted.length === 0) return shown;
  const isWanted = (tag: string): boolean => wanted.includes('*') || wanted.includes(tag);
  return { ...shown, tags: tagsOfVersion(view, version).filter(({ tags }) => tags.some(isWanted)) };
}
