/**
 * Brings a request to the worker that must handle it. During a rebalance the request is held and tried again, where
 * Apache Kafka's worker responds with 409.
 */

import { RETRY_BACKOFF_MS, retryWhile } from '../../client/retries.ts';
import type { Request } from '../../http/fastify.ts';
import { forwardedParts } from '../../http/forward-request.ts';
import { type BufferedResponse, sendHttpRequest } from '../../http/http-request.ts';
import { nowMs } from '../../platform/real-time.ts';
import { ApiError, WrongWorkerError } from '../worker/herder/api-error.ts';
import { queryFlag, type Response, type Route, type Worker } from './routes.ts';

/** The request timeout of Apache Kafka's worker. */
const TIMEOUT_MS = 90_000;
const FORWARDED_HEADERS: readonly string[] = ['content-type', 'authorization'];
/** After these errors the other worker has not received the request, so it is safe to send it again. */
const CONNECT_ERRORS: readonly unknown[] = [
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
];

/** `ca` is the PEM CA that signed the certificates of the other workers. */
export async function dispatch(
  route: Route,
  worker: Worker,
  request: Request,
  ca?: string,
): Promise<Response> {
  if (route.destination === undefined) return route.handle(worker, request);
  // A request that another worker has forwarded is not forwarded again: that worker finds the new destination.
  const mayForward = queryFlag(request, 'forward', true);
  const deadlineMs = nowMs() + TIMEOUT_MS;
  const shouldRetry = (error: unknown): boolean => {
    const isTemporary = error instanceof WrongWorkerError || error instanceof UnreachableError;
    return isTemporary && mayForward && nowMs() <= deadlineMs && !worker.herder.isClosed;
  };
  return retryWhile(shouldRetry, RETRY_BACKOFF_MS, async () => {
    const destination = await route.destination!(worker, request);
    if (destination === 'self') return route.handle(worker, request);
    if (destination === null || !mayForward) throw new WrongWorkerError();
    return forward(worker, destination.url, request, ca);
  });
}

class UnreachableError extends ApiError {}

async function forward(
  worker: Worker,
  workerUrl: string,
  request: Request,
  ca?: string,
): Promise<Response> {
  const { status, body } = await send(workerUrl, request, ca);
  const jsonText = body.toString();
  if (status === 409 && jsonText.includes(new WrongWorkerError().message))
    throw new WrongWorkerError();
  // The caller must be able to read its own change from this worker. If that fails, the change has still been made.
  if (status < 300) await worker.herder.configStore.readToEnd().catch(() => {});
  const created = status === 201 && {
    createdName: (JSON.parse(jsonText) as { name: string }).name,
  };
  return { status, ...(jsonText !== '' && { jsonText }), ...created };
}

async function send(workerUrl: string, request: Request, ca?: string): Promise<BufferedResponse> {
  const { url, headers } = forwardedParts(request, workerUrl, FORWARDED_HEADERS);
  url.searchParams.set('forward', 'false');
  const body = Buffer.isBuffer(request.body) ? request.body : null;
  // A pooled connection to a worker that has died would fail in a way that does not show whether it got the request.
  const question = {
    method: request.method,
    headers: { ...headers, connection: 'close' },
    body,
    ca,
  };
  try {
    return await sendHttpRequest(url, question, TIMEOUT_MS);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const text = `IO Error trying to forward REST request to ${workerUrl}: ${message}`;
    throw CONNECT_ERRORS.includes(code) ? new UnreachableError(500, text) : new ApiError(500, text);
  }
}
