/** The HTTP API of Confluent Schema Registry. Every registry serves reads itself, and forwards writes to the leader. */

import type { FastifyInstance, FastifyReply } from 'fastify';
import type { BrokerLogger } from '../../base/logger.ts';
import type { MetricsText } from '../../base/text/metrics-text.ts';
import { newApp, type Reply, type Request, type Url } from '../../http/fastify.ts';
import { serveMetrics } from '../../http/metrics.ts';
import {
  admitCallers,
  type PasswordVerifier,
  type Refusal,
  refuseUnrouted,
  sendError,
} from '../../http/service-app.ts';
import type { ApiSettings } from '../../http/service-server.ts';
import { TEST_HELPERS_CLIENT_ID } from '../../protocol/client-kind.ts';
import type { RegistryEventListener } from '../../protocol/libraries/registry-events.ts';
import { RegistryError } from '../../schema/core/registry/registry-error.ts';
import { resolveContextPath } from './context-path.ts';
import { forward } from './forward.ts';
import { chooseResponseType } from './media-types.ts';
import { openApi } from './open-api.ts';
import { watchRefusals } from './refusal-watch.ts';
import type { RegistryPort } from './registry-port.ts';
import { parseJsonBodies } from './request-body.ts';
import { RawBody, type ReadRoute, type RouteHandler, type WriteRoute } from './routes.ts';
import { withoutGuids } from './schema-json.ts';
import { schemaReadRoutes } from './schema-routes.ts';
import { settingReadRoutes, settingWriteRoutes } from './setting-routes.ts';
import { subjectReadRoutes, subjectWriteRoutes } from './subject-routes.ts';
import { warnOfUnknownFields } from './unknown-fields.ts';

export type RegistryAppOptions = ApiSettings & {
  readonly logger: BrokerLogger;
  /** Whether responses have the fields of releases before Confluent 8.0. Default: false. */
  readonly omitsGuids?: boolean;
  /** Enables Basic authentication. Default: all callers are admitted. */
  readonly passwords?: PasswordVerifier | null;
  /**
   * Authorizes a write request, and rejects if the caller may not make the change. Default: all changes are allowed.
   */
  readonly authorizeChange?: ((request: Request) => Promise<void>) | undefined;
  /** Receives the refusals of clients' requests. Default: they are not watched. */
  readonly onEvent?: RegistryEventListener | undefined;
};

const READS: readonly ReadRoute[] = [
  ...subjectReadRoutes,
  ...schemaReadRoutes,
  ...settingReadRoutes,
];
const WRITES: readonly WriteRoute[] = [...subjectWriteRoutes, ...settingWriteRoutes];

/**
 * The size limit for a request body. A record holds about 1 MB by default, but a schema grows when it is escaped inside
 * JSON.
 */
const BODY_BYTES_MAX = 8 * 1024 * 1024;

export function newRegistryApp(
  registry: RegistryPort,
  options: RegistryAppOptions,
): FastifyInstance {
  const { certificate, logger, ca } = options;
  const app = newApp({ bodyBytesMax: BODY_BYTES_MAX, rewriteUrl: resolveContextPath });
  admitCallers(app, { ...options, realm: 'schema registry' }, Boolean(certificate));
  parseJsonBodies(app, registry);
  warnOfUnknownFields(app, logger);
  handleErrors(app, logger);
  if (options.onEvent !== undefined) watchRefusals(app, registry, options.onEvent);
  const respond: typeof send = (request, reply, body) =>
    send(request, reply, options.omitsGuids ? withoutGuids(body) : body);
  for (const { method, path, handle: answer } of READS) {
    app.route<Url>({
      method,
      url: path,
      handler: async (request, reply) => {
        // A test helper keeps the latest version until the topic changes, so it must see what the topic has now.
        const isHelper = request.headers['user-agent'] === TEST_HELPERS_CLIENT_ID;
        if (isHelper && request.params['version'] === 'latest') await registry.catchUp();
        return respond(request, reply, await handleWithRetryOn404(answer, registry, request));
      },
    });
  }
  for (const { method, path, handleWithoutWrite: findDone, change } of WRITES) {
    app.route<Url>({
      method,
      url: path,
      handler: async (request, reply) => {
        await options.authorizeChange?.(request);
        const done = findDone?.(registry, request);
        if (done !== undefined) return respond(request, reply, done);
        const writerUrl = await registry.findLeader();
        if (writerUrl !== null) {
          const answer = await forward(writerUrl, request, ca);
          await tryCatchUp(registry, logger);
          return reply.code(answer.status).type(answer.type).send(answer.body);
        }
        return respond(request, reply, await change(registry, request));
      },
    });
  }
  app.get('/openapi.json', () => openApi(READS, WRITES));
  serveMetrics(app, 'schema-registry', (text) => writeRegistryMetrics(text, registry));
  return app;
}

function writeRegistryMetrics(text: MetricsText, { view }: RegistryPort): void {
  let subjectCount = 0;
  let versionCount = 0;
  for (const versions of view.versionsBySubject.values()) {
    const before = versionCount;
    for (const { isDeleted } of versions.values()) if (!isDeleted) versionCount++;
    if (versionCount > before) subjectCount++;
  }
  text.gauge(
    'odradek_registry_subjects',
    'Subjects with a version that is not deleted.',
    subjectCount,
  );
  text.gauge('odradek_registry_versions', 'Schema versions that are not deleted.', versionCount);
}

/**
 * Reads `_schemas` to its end after a write was forwarded to the leader, so that the caller can read its own write from
 * this registry. A failure is only logged, because the write has succeeded.
 */
async function tryCatchUp(registry: RegistryPort, logger: BrokerLogger): Promise<void> {
  try {
    await registry.catchUp();
  } catch (error) {
    logger.warn(
      `cannot read back a change that the leader has written: ${(error as Error).message}`,
    );
  }
}

/**
 * Runs the handler of a read request. If the result is a 404, it consumes `_schemas` to its end and runs the handler
 * once more, because another registry instance may have just written the requested item.
 */
async function handleWithRetryOn404(
  answer: RouteHandler,
  registry: RegistryPort,
  request: Request,
): Promise<unknown> {
  try {
    return await answer(registry, request);
  } catch (error) {
    if (!(error instanceof RegistryError) || error.status !== 404) throw error;
    await registry.catchUp();
    return answer(registry, request);
  }
}

function send(request: Request, reply: Reply, answer: unknown): Reply {
  const type = chooseResponseType(request.headers.accept);
  if (type === null) throw new RegistryError(406, 'HTTP 406 Not Acceptable');
  const text = answer instanceof RawBody ? answer.text : JSON.stringify(answer);
  return reply.type(type).send(Buffer.from(text));
}

function handleErrors(app: FastifyInstance, logger: BrokerLogger): void {
  const refuse = (reply: FastifyReply, refusal: Refusal): FastifyReply =>
    sendError(reply, refusal, chooseResponseType(reply.request.headers.accept) ?? undefined);
  refuseUnrouted(app, (reply, { status, message }) => {
    const { method, originalUrl } = reply.request;
    return refuse(reply, { status, message: `${message}: ${method} ${originalUrl}` });
  });
  app.setErrorHandler<Error & { readonly statusCode?: number }>((error, _request, reply) => {
    if (error instanceof RegistryError) return refuse(reply, error);
    // Fastify's own errors describe what is wrong with the request, so their messages are passed on.
    const { statusCode: status = 500, message, stack } = error;
    if (status >= 500) logger.error('the schema registry failed', { stack });
    return refuse(reply, { status, message: status >= 500 ? 'Internal Server Error' : message });
  });
}
