/**
 * The fastify app of the REST proxy: it reads bodies as text, enforces limits, and formats errors as Confluent REST
 * Proxy does.
 */

import type { IncomingHttpHeaders } from 'node:http';
import type { FastifyInstance, FastifyReply, FastifyRequest, HTTPMethods } from 'fastify';
import { newApp, type Reply, type Request } from '../http/fastify.ts';
import { type Refusal, refuseUnrouted, sendError, statusText } from '../http/service-app.ts';
import { clearTimeout, setTimeout } from '../platform/real-time.ts';
import type { Caller } from './callers.ts';
import { parseBody } from './json-body.ts';
import { V2_TYPE } from './media-type.ts';
import { RestError, restErrorOf } from './rest-error.ts';

export type RestRequest = Request;
export type RestReply = Reply;

/**
 * A route handler of the REST proxy. It returns the response body, or undefined for a response without a body. A
 * handler that has sent the response itself returns its `reply` argument.
 */
export type Handler = (caller: Caller, request: RestRequest, reply: RestReply) => unknown;

/** A route. `path` is in fastify's syntax: `:name` is a parameter, and `::` a literal colon. */
export type Route = readonly [method: HTTPMethods, path: string, summary: string, handler: Handler];

/** The size limit for a request body. The topic's own limit applies to each record. */
const BODY_BYTES_MAX = 16 * 1024 * 1024;
/** The time limit for receiving a complete body. */
const BODY_TIMEOUT_MS = 60_000;

const JSON_TYPE = /^\s*application\/(json|octet-stream|vnd\.kafka[a-z0-9.]*(\+json)?)\s*(;|$)/i;

/** Creates the app. `onFailure` is called for internal errors. */
export function newRestApp(onFailure: (error: unknown) => void): FastifyInstance {
  const app = newApp({
    bodyBytesMax: BODY_BYTES_MAX,
    ignoresTrailingSlash: true,
  });
  // The v2 request for committed offsets is a GET with a body.
  app.addHttpMethod('GET', { hasBody: true, overrideExisting: true });
  app.removeAllContentTypeParsers();
  const parse = async (_request: FastifyRequest, bytes: Buffer): Promise<string> =>
    parseBody(bytes);
  app.addContentTypeParser('*', { parseAs: 'buffer' }, parse);
  refuseUnrouted(app, refuse);
  app.setErrorHandler((error, _request, reply) => {
    const { statusCode: status, errorCode, message } = restErrorOf(error);
    if (errorCode === 500) onFailure(error);
    if (status === 401) reply.header('www-authenticate', 'Basic realm="Kafka"');
    return refuse(reply, { status, errorCode, message });
  });
  return app;
}

function refuse(reply: FastifyReply, refusal: Refusal): FastifyReply {
  const isV3 = reply.request.url.startsWith('/v3');
  return sendError(reply, refusal, isV3 ? 'application/json' : V2_TYPE);
}

/** A hook that closes the connection if the body does not arrive in time. */
export async function limitBody(
  { raw, headers }: FastifyRequest,
  reply: FastifyReply,
): Promise<void> {
  if (!hasBody(headers)) return;
  const timer = setTimeout(() => reply.raw.destroy(), BODY_TIMEOUT_MS).unref();
  const stop = (): void => clearTimeout(timer);
  raw.once('end', stop);
  raw.once('close', stop);
}

/**
 * A hook that rejects a body without a JSON content type. This prevents CSRF: a web page can send other types, or none,
 * to any server without a CORS preflight.
 */
export async function checkMediaType({ method, headers }: FastifyRequest): Promise<void> {
  if (method === 'GET' || !hasBody(headers)) return;
  if (!JSON_TYPE.test(headers['content-type'] ?? '')) throw new RestError(415, statusText(415));
}

function hasBody(headers: IncomingHttpHeaders): boolean {
  return Number(headers['content-length'] ?? 0) > 0 || headers['transfer-encoding'] !== undefined;
}
