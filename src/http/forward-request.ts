/** Forwards a request to another instance of the same service. */
import type { Request } from './fastify.ts';
import type { HttpRequestOptions } from './http-request.ts';

/** Returns the URL of `request` at the instance `peerUrl`, and those of its headers that `headerNames` lists. */
export function forwardedParts(
  request: Request,
  peerUrl: string,
  headerNames: readonly string[],
): { readonly url: URL; readonly headers: HttpRequestOptions['headers'] } {
  // A client may send an absolute URL (RFC 9112, absolute-form), so only its path and query are kept.
  const { pathname, search } = new URL(request.originalUrl, peerUrl);
  const kept = headerNames.map((name) => [name, request.headers[name]]);
  return {
    url: Object.assign(new URL(peerUrl), { pathname, search }),
    headers: Object.fromEntries(kept.filter(([, value]) => typeof value === 'string')),
  };
}
