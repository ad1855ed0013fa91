/** Tells from its method and URL what a request asks for, also before it is routed. This file loads none of the routes. */

import { percentDecoded } from '../../base/text/percent-encoding.ts';
import type { RegistryRequest } from '../../protocol/libraries/registry-events.ts';
import { normalizeSubject } from '../../schema/core/subject-name.ts';

/** The patterns accept a path prefix, so that they also recognize a client whose base URL is wrong. */
const OF_SUBJECT =
  /(?<!\/compatibility|\/associations)\/subjects\/([^/]+)(\/metadata|\/versions(?:\/([^/]+)(?:\/schema)?)?)?$/;
const BY_ID = /\/schemas\/(?:ids|guids)\/([^/]+)(?:\/schema)?$/;

/** `url` is the result of `resolveContextPath`. Returns null for administration, and for checks such as of a subject's config. */
export function registryRequestOf(method: string, url: string): RegistryRequest | null {
  const [path = '', query] = url.split('?', 2);
  const id = method === 'GET' ? BY_ID.exec(path)?.[1] : undefined;
  if (id !== undefined) {
    const subject = normalizeSubject(new URLSearchParams(query).get('subject') ?? '');
    return { operation: 'byId', subject: subject || null, id: percentDecoded(id) };
  }
  const [, name, rest, version] = OF_SUBJECT.exec(path) ?? [];
  if (name === undefined) return null;
  const subject = normalizeSubject(percentDecoded(name));
  if (method === 'POST' && rest === '/versions') return { operation: 'register', subject };
  if (method !== (rest === undefined ? 'POST' : 'GET')) return null;
  return { operation: 'lookup', subject, version: version ? percentDecoded(version) : null };
}
