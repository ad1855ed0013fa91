/** A Connect worker with the REST API of Apache Kafka 4.3. */

import type { FastifyInstance } from 'fastify';
import { hasSameEntries } from '../../base/collections/equality.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { UserError } from '../../base/user-error.ts';
import { BrokerPasswordVerifier } from '../../client/broker-password-verifier.ts';
import { Client } from '../../client/client.ts';
import { newApp, type Reply, type Request, type Url } from '../../http/fastify.ts';
import { serveMetrics } from '../../http/metrics.ts';
import { isSameOrigin } from '../../http/request-guard.ts';
import { admitCallers, refuseUnrouted, sendError } from '../../http/service-app.ts';
import type { ApiSettings } from '../../http/service-server.ts';
import { hostAndPortText } from '../../protocol/config/endpoints.ts';
import { encodeConfigRecord, type Properties } from '../core/config-records.ts';
import { decide } from '../core/decide.ts';
import { ConnectError } from '../data/errors.ts';
import { InvalidOffsetsError } from '../data/positions.ts';
import {
  ApiError,
  InvalidConnectorError,
  invalidConnectorText,
} from '../worker/herder/api-error.ts';
import { ConnectorAdmin } from '../worker/herder/connector-admin.ts';
import { Herder, type HerderOptions } from '../worker/herder/herder.ts';
import { checkConnector } from '../worker/herder/validate.ts';
import { type AuthorizerOptions, newAuthorizer } from './authorization.ts';
import { CONNECTOR_ROUTES } from './connector-routes.ts';
import { dispatch } from './dispatch.ts';
import { writeConnectMetrics } from './metrics.ts';
import { PLUGIN_ROUTES } from './plugin-routes.ts';
import type { Response, Route, Worker } from './routes.ts';
import { WORKER_ROUTES } from './worker-routes.ts';

export type ConnectAppOptions = Omit<HerderOptions, 'url'> & ConnectApi;

export type ConnectApi = Pick<ApiSettings, 'cors' | 'ca'> &
  Omit<AuthorizerOptions, 'settings'> & {
    /** The address at which clients and other workers reach this worker. */
    readonly address: {
      readonly scheme: 'http' | 'https';
      readonly host: string;
      readonly port: number;
    };
    /** The address that the server listens on. */
    readonly listenHost: string;
    /** The configs of connectors to create or update at startup. Each has a `name`. */
    readonly connectors: readonly Properties[];
  };

const ROUTES: readonly Route[] = [...WORKER_ROUTES, ...PLUGIN_ROUTES, ...CONNECTOR_ROUTES];

/** A config is stored in one record, which holds about 1 MB by default. */
const BODY_BYTES_MAX = 1024 * 1024;

/**
 * Starts a worker, and resolves when it has joined its group and stored `connectors`. Closing the app stops the tasks
 * and leaves the group, but does not close the runtime.
 *
 * @throws {UserError} If the cluster is unavailable, the group has Java workers, or a connector's config is invalid.
 */
export async function openConnectApp(options: ConnectAppOptions): Promise<FastifyInstance> {
  const { scheme, host, port } = options.address;
  const herder = new Herder({
    ...options,
    url: `${scheme}://${hostAndPortText(host, port)}`,
  });
  const client = new Client(options.settings.client);
  let clusterId: string | null = null;
  const worker: Worker = {
    herder,
    admin: new ConnectorAdmin(herder),
    scheme,
    fetchClusterId: async () => (clusterId ??= (await client.fetchMetadata([])).clusterId),
  };
  const app = newConnectApp(worker, options);
  app.addHook('onClose', () => Promise.all([herder.close(), client.close()]));
  try {
    for (const config of options.connectors) await checkInitial(herder, config);
    await herder.open();
    for (const config of options.connectors) await storeInitial(herder, config);
    await app.ready();
  } catch (error) {
    await app.close();
    throw error;
  }
  return app;
}

async function checkInitial(
  { settings, runtime, logger }: Herder,
  config: Properties,
): Promise<void> {
  try {
    const context = { settings, plugins: runtime.plugins, files: runtime.files };
    const { warnings } = await checkConnector(config, context);
    for (const warning of warnings) logger.warn(`[${config.get('name')}] ${warning}`);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const reason =
      error instanceof InvalidConnectorError ? invalidConnectorText(error.errors) : error.message;
    throw new UserError(`connector ${config.get('name') ?? 'without a name'}: ${reason}`, {
      cause: error,
    });
  }
}

/**
 * Stores a connector from a file, unless it is unchanged. A follower has no credentials for the leader's REST API, so
 * the worker writes to the config topic directly. The leader applies a connector config from any worker.
 */
async function storeInitial({ core, configStore }: Herder, config: Properties): Promise<void> {
  const connector = config.get('name')!;
  const stored = core.config.connectors.get(connector);
  if (stored !== undefined && hasSameEntries(stored.config, config)) return;
  await configStore.write(
    decide(core.config, { type: 'put', connector, config }).map(encodeConfigRecord),
  );
}

function newConnectApp(worker: Worker, options: ConnectAppOptions): FastifyInstance {
  const { callers, address, listenHost, cors, ca } = options;
  const app = newApp({ bodyBytesMax: BODY_BYTES_MAX, ignoresTrailingSlash: true });
  const names = { host: listenHost, advertisedHost: address.host };
  const passwords = callers?.authenticates ? new BrokerPasswordVerifier(callers.client) : null;
  admitCallers(app, { ...names, cors, realm: 'connect', passwords }, address.scheme === 'https');
  // Routes parse the body themselves, because Strimzi sends a JSON content type with requests that have no body.
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
  const authorize = newAuthorizer(options);
  handleErrors(app, worker.herder.logger);
  serveMetrics(app, 'connect', async (text, request) => {
    await authorize(request);
    writeConnectMetrics(text, worker.herder);
  });
  for (const route of ROUTES) {
    app.route<Url>({
      method: route.method,
      url: route.path,
      handler: async (request, reply) => {
        checkHeaders(request, reply);
        if (!route.isPublic) await authorize(request);
        return send(worker, reply, await dispatch(route, worker, request, ca));
      },
    });
  }
  return app;
}

function checkHeaders({ method, headers }: Request, reply: Reply): void {
  const { accept = '', origin, host } = headers;
  if (accept.trim() !== '' && !/(^|,)\s*(\*\/\*|application\/(\*|json))\s*(;|,|$)/i.test(accept)) {
    throw new ApiError(406, 'HTTP 406 Not Acceptable');
  }
  // A POST without a body, such as a restart, needs no CORS preflight, so any web page could send it.
  const isForeign = origin !== undefined && !isSameOrigin(origin, host);
  if (method === 'POST' && isForeign && !reply.raw.hasHeader('access-control-allow-origin')) {
    throw new ApiError(403, `a cross-origin request from ${origin} is refused`);
  }
}

function send({ scheme, herder }: Worker, reply: Reply, response: Response): Reply {
  const { status = 200, json, jsonText = JSON.stringify(json), createdName } = response;
  if (createdName !== undefined) {
    const host = reply.request.headers.host ?? herder.core.workerId;
    const segment = encodeURIComponent(createdName).replaceAll('%3A', ':');
    reply.header('location', `${scheme}://${host}/connectors/${segment}`);
  }
  reply.code(status);
  // Fastify would add a charset to the content type of a string.
  return jsonText === undefined
    ? reply.send()
    : reply.type('application/json').send(Buffer.from(jsonText));
}

function handleErrors(app: FastifyInstance, logger: BrokerLogger): void {
  refuseUnrouted(app, sendError);
  app.setErrorHandler<Error & { readonly statusCode?: number }, Url>((error, _request, reply) => {
    const { statusCode = 500, message, stack } = error;
    if (error instanceof ApiError) return sendError(reply, { status: error.status, message });
    if (error instanceof InvalidOffsetsError) return sendError(reply, { status: 400, message });
    const isExpected =
      statusCode < 500 || error instanceof UserError || error instanceof ConnectError;
    if (!isExpected) logger.error('a request to the Connect REST API failed', { stack });
    return sendError(reply, { status: statusCode, message });
  });
}
