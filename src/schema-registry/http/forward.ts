/** Forwards write requests to the leader registry. */

import type { Request } from '../../http/fastify.ts';
import { forwardedParts } from '../../http/forward-request.ts';
import { type BufferedResponse, sendHttpRequest } from '../../http/http-request.ts';
import { RegistryError } from '../../schema/core/registry/registry-error.ts';

/** Marks a forwarded request, so that it is not forwarded again. Confluent's registries use the same header. */
export const FORWARDED_HEADER = 'x-forward';
const KEPT_HEADERS: readonly string[] = ['content-type', 'accept', 'authorization'];

/**
 * Forwards a request and returns the leader's response. `ca` is the PEM CA to trust for privately signed certificates.
 */
export async function forward(
  writerUrl: string,
  request: Request,
  ca: string | undefined,
): Promise<BufferedResponse> {
  const { method, headers, body } = request;
  if (headers[FORWARDED_HEADER] !== undefined) throw new RegistryError(50004, 'Leader not known.');
  try {
    const { url, headers: kept } = forwardedParts(request, writerUrl, KEPT_HEADERS);
    return await sendHttpRequest(url, {
      method,
      headers: { ...kept, [FORWARDED_HEADER]: 'true' },
      body: body === undefined || body === null ? null : Buffer.from(JSON.stringify(body)),
      ca,
    });
  } catch (error) {
    const why = (error as Error).message;
    const message = `Error while forwarding the request to the leader at ${writerUrl}: ${why}`;
    throw new RegistryError(50003, message);
  }
}
