/**
 * Runs the schema registry, the REST proxy or Connect of a container. Each is a client of its brokers, with the container's
 * credentials, in a thread that has the container's network. Its own callers need no Kafka user.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import type { ClientOptions } from '../../../client/client.ts';
import { startConnectServer } from '../../../connect/start/connect-server.ts';
import { connectProperties, readWorkerBehavior } from '../../../connect/start/worker-properties.ts';
import type { LazyServerOptions } from '../../../http/lazy-server.ts';
import { errorBody, listenAsService, type ServerSettings } from '../../../http/service-server.ts';
import { LazyPinoLogger } from '../../../platform/process/pino-logger.ts';
import { REST_CLIENT_ID, REST_LIMITS } from '../../../rest/rest-server.ts';
import {
  readRegistryAccess,
  readRestBehavior,
  restProperties,
} from '../../../rest/start/rest-properties.ts';
import type { RestSettings } from '../../../rest/start/rest-service.ts';
import {
  readRegistryBehavior,
  registryProperties,
} from '../../../schema-registry/start/registry-properties.ts';
import type { RegistrySettings } from '../../../schema-registry/start/registry-service.ts';
import { REGISTRY_LIMITS } from '../../../schema-registry/start/standalone-registry.ts';
import { readCors, readServerProperties } from '../../../services/settings/server-properties.ts';
import type { ServiceProperties } from '../../../services/settings/service-properties.ts';
import { ServiceWorker } from '../../../services/worker/service-worker.ts';
import { type ServiceKind, splitReference } from '../../image/images.ts';
import { serviceReadyLines } from '../../image/ready-log-lines.ts';
import { runtimeVariables } from '../../runtime-variables.ts';
import type { ServerCall } from '../../shell/machine.ts';
import { PEER_TIMEOUT_MS, type Server, type ServerContext } from '../server.ts';
import { type PasswordLogin, requireLogin, takePasswordLogin } from './password-login.ts';
import { confineVariables, javaOptionsOf, PREFIXES, reachBrokers } from './service-settings.ts';

type Service = {
  readonly properties: ServiceProperties;
  /** The server as other containers see it. */
  readonly server: ServerSettings & { readonly routesFile: string };
  readonly client: ClientOptions;
  readonly logger: BrokerLogger;
  readonly passwordLogin: PasswordLogin | null;
  readonly home: string;
  readonly imageTag: string;
};
type Running = { readonly url: string; close(): Promise<void> };

const SERVICES = {
  'schema-registry': {
    title: 'a schema registry',
    read: registryProperties,
    clientPrefix: 'kafkastore.',
    port: 8081,
    start: startRegistry,
  },
  rest: {
    title: 'a REST proxy',
    read: restProperties,
    clientPrefix: 'client.',
    port: 8082,
    start: startRest,
  },
  connect: {
    title: 'Connect with its built-in connectors',
    read: connectProperties,
    clientPrefix: '',
    port: 8083,
    start: startConnect,
  },
} as const;
/** A service whose brokers have stopped before it would wait for them to leave its group. */
const CLOSE_TIMEOUT_MS = 2000;

export async function startService(
  kind: ServiceKind,
  { variables }: ServerCall,
  context: ServerContext,
): Promise<Server> {
  const { title, read, clientPrefix, port: defaultPort, start } = SERVICES[kind];
  const { container, settings, confinement, onLog, warn } = context;
  const environment = await confineVariables(kind, variables, context);
  const passwordLogin =
    kind === 'connect'
      ? null
      : takePasswordLogin(environment, PREFIXES[kind], javaOptionsOf(variables), confinement);
  const properties = read({ environment });
  const given = readServerProperties(properties, clientPrefix, false);
  const legacyPort = kind === 'connect' ? properties.integer('rest.port', 1, 65_535) : undefined;
  const port = given.port ?? legacyPort ?? defaultPort;
  const { certificate, advertisedHost = container.hostName } = given;
  const output = { write: (line: string) => onLog(line.trimEnd()) };
  const running = await start({
    properties,
    client: await reachBrokers(given.client, variables, context),
    server: {
      host: '127.0.0.1',
      port,
      advertisedHost,
      certificate,
      routesFile: context.routesFile(),
    },
    logger: new LazyPinoLogger({ level: settings.logLevel, fd: 2, pretty: false, output }),
    passwordLogin,
    home: confinement.directory,
    imageTag: splitReference(container.image.name).tag,
  });
  for (const warning of properties.warnings()) warn(warning);
  return {
    title,
    endpoints: new Map([[port, { kind, port: Number(new URL(running.url).port) }]]),
    readyLines: serviceReadyLines(kind),
    stop: () => running.close(),
  };
}

function startRegistry(service: Service): Promise<Running> {
  const { imageTag, properties, server, client } = service;
  const settings: RegistrySettings = {
    ...readRegistryBehavior(properties),
    omitsGuids: /^[3-7]\b/.test(imageTag),
    ...server,
    client,
    callers: { client, authenticates: false },
    joinsElectionAtStartup: true,
  };
  return startThread('schema-registry', settings, REGISTRY_LIMITS, service);
}

function startRest(service: Service): Promise<Running> {
  const { properties, server, client } = service;
  const { url, login } = readRegistryAccess(properties);
  const settings: RestSettings & ServerSettings = {
    ...readRestBehavior(properties),
    ...server,
    client: { ...client, clientId: REST_CLIENT_ID },
    logIn: false,
    registry: url === undefined ? null : { url, login },
  };
  return startThread('rest', settings, REST_LIMITS, service);
}

async function startThread(
  name: ServiceKind,
  settings: ServerSettings,
  limits: LazyServerOptions,
  { logger, passwordLogin }: Service,
): Promise<Running> {
  const worker = new ServiceWorker({
    name,
    settings,
    logger,
    errorBody,
    closeTimeoutMs: CLOSE_TIMEOUT_MS,
  });
  const app = passwordLogin === null ? worker : requireLogin(worker, passwordLogin);
  const server = await listenAsService(name, { ...settings, port: 0 }, limits, async () => app);
  try {
    await server.load();
    await worker.start();
    return server;
  } catch (error) {
    await server.close();
    throw error;
  }
}

function startConnect({ properties, server, client, logger, home }: Service): Promise<Running> {
  const behavior = readWorkerBehavior(properties, { mode: 'distributed', isModeFixed: true });
  return startConnectServer({
    ...server,
    port: 0,
    advertisedHost:
      properties.text('rest.advertised.host.name', 'rest.host.name') ?? server.advertisedHost,
    advertisedPort: properties.integer('rest.advertised.port', 1, 65_535) ?? server.port,
    cors: readCors(properties),
    worker: {
      ...behavior,
      client: { ...client, clientId: `odradek-connect-${server.advertisedHost}` },
      files: { ...behavior.files, hasNoFiles: true },
    },
    environment: { ...runtimeVariables(process.env), HOME: home, TMPDIR: home },
    connectors: [],
    callers: { client, authenticates: false },
    exposure: null,
    initTimeoutMs: PEER_TIMEOUT_MS,
    logger,
  });
}
