/** Forwards write requests to the leader registry. */

import type { Request } from '../../http/fastify.ts';
import { type BufferedResponse, sendHttpRequest } from '../../http/http-request.ts';
import { RegistryError } from '../core/registry-error.ts';

/** Marks a forwarded request, so that it is not forwarded again. Confluent's registries use the same header. */
const FORWARDED_HEADER = 'x-forward';
const KEPT_HEADERS: readonly string[] = ['content-type', 'accept', 'authorization'];

/**
 * Forwards a request and returns the leader's response. `ca` is the PEM CA to trust for privately signed certificates.
 */
export async function forward(
  writerUrl: string,
  request: Request,
  ca: string | undefined,
): Promise<BufferedResponse> {
  const { method, originalUrl, headers, body } = request;
  if (headers[FORWARDED_HEADER] !== undefined) throw new RegistryError(50004, 'Leader not known.');
  const kept = KEPT_HEADERS.flatMap((name) => {
    const value = headers[name];
    return typeof value === 'string' ? [[name, value] as const] : [];
  });
  try {
    return await sendHttpRequest(urlAt(writerUrl, originalUrl), {
      method,
      headers: { ...Object.fromEntries(kept), [FORWARDED_HEADER]: 'true' },
      body: body === undefined || body === null ? null : Buffer.from(JSON.stringify(body)),
      ca,
    });
  } catch (error) {
    const why = (error as Error).message;
    const message = `Error while forwarding the request to the leader at ${writerUrl}: ${why}`;
    throw new RegistryError(50003, message);
  }
}

/**
 * Returns the request's URL at the leader. A client may send an absolute URL (RFC 9112, absolute-form), so only the
 * path and query are kept.
 */
function urlAt(writerUrl: string, originalUrl: string): URL {
  const { pathname, search } = new URL(originalUrl, writerUrl);
  const url = new URL(writerUrl);
  url.pathname = pathname;
  url.search = search;
  return url;
}
