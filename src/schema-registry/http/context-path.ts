/**
 * Rewrites `/contexts/.staging/subjects/orders/versions` to `/subjects/:.staging:orders/versions`, like ContextFilter
 * of Confluent Schema Registry. A client can then use a context through its base URL, without knowing about contexts.
 */
import { percentDecoded } from '../../base/text/percent-encoding.ts';
import { contextPrefix, normalizeContext } from '../../schema/core/subject-name.ts';

const QUALIFIED = /^:(?:\.|\*:)/;

/** Returns the rewritten URL, without a trailing slash. */
export function resolveContextPath(url: string): string {
  const queryAt = url.indexOf('?');
  const path = withoutSlash(queryAt < 0 ? url : url.slice(0, queryAt));
  const query = queryAt < 0 ? '' : url.slice(queryAt + 1);
  const parts = path.split('/');
  const [, first, name, ...rest] = parts;
  if (first !== 'contexts' || name === undefined || rest.length === 0) {
    return query === '' ? path : `${path}?${query}`;
  }
  const context = normalizeContext(percentDecoded(name));
  // Leave a URL with an invalid context name unchanged. It matches no route, so the client gets a 404.
  if (context === null) return url;
  return inContext(contextPrefix(context), rest, new URLSearchParams(query));
}

function withoutSlash(path: string): string {
  let end = path.length;
  while (end > 1 && path[end - 1] === '/') end--;
  return path.slice(0, end);
}

function inContext(prefix: string, parts: readonly string[], query: URLSearchParams): string {
  const path = [...parts];
  const subjectAt = subjectIndex(path);
  if (subjectAt !== null && path[subjectAt] !== undefined) {
    path[subjectAt] = encodeURIComponent(qualify(prefix, percentDecoded(path[subjectAt]!)));
  } else if (['config', 'mode'].includes(path[0]!) && prefix !== '') {
    path.push(encodeURIComponent(prefix));
  }
  const isList = path.length === 1 && ['schemas', 'subjects'].includes(path[0]!);
  const name = isList ? 'subjectPrefix' : 'subject';
  if (isList || (path[0] === 'schemas' && path[1] === 'ids')) {
    query.set(name, qualify(prefix, query.get(name) ?? ''));
  }
  const text = query.toString();
  return `/${path.join('/')}${text === '' ? '' : `?${text}`}`;
}

/** Returns the index of the subject in the path, or null if it has none. */
function subjectIndex(path: readonly string[]): number | null {
  if (['config', 'mode'].includes(path[0]!)) return 1;
  const at = path.indexOf('subjects');
  return at < 0 || at + 1 >= path.length ? null : at + 1;
}

function qualify(prefix: string, subject: string): string {
  return QUALIFIED.test(subject) ? subject : prefix + subject;
}
