/**
 * Runs the schema registry, the REST proxy or Connect of a container. Each is a client of its brokers, with the container's
 * credentials, in a thread that has the container's network. Its own callers need no Kafka user.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import { registryEventListener } from '../../../broker/runtime/client-event-channel.ts';
import { readStandaloneConnect } from '../../../connect/start/connect-properties.ts';
import { connectOptions, startConnectServer } from '../../../connect/start/connect-server.ts';
import { errorBody, listenAsService, type ServerSettings } from '../../../http/service-server.ts';
import { LazyPinoLogger } from '../../../platform/process/pino-logger.ts';
import { readStandaloneRest } from '../../../rest/start/rest-properties.ts';
import { REST_SERVICE, restSettings } from '../../../rest/start/rest-settings.ts';
import { loginListener } from '../../../schema-registry/start/login-listener.ts';
import { readStandaloneRegistry } from '../../../schema-registry/start/registry-properties.ts';
import {
  REGISTRY_SERVICE,
  registryHost,
  registrySettings,
} from '../../../schema-registry/start/registry-settings.ts';
import type { HttpService, ServiceSite } from '../../../services/service-site.ts';
import type { StandaloneSettings } from '../../../services/settings/server-properties.ts';
import type { ServiceSources } from '../../../services/settings/service-properties.ts';
import type { HostCalls } from '../../../services/worker/messages.ts';
import { ServiceWorker } from '../../../services/worker/service-worker.ts';
import { type ServiceKind, splitReference } from '../../image/images.ts';
import { serviceReadyLines } from '../../image/ready-log-lines.ts';
import { runtimeVariables } from '../../runtime-variables.ts';
import type { ServerCall } from '../../shell/machine.ts';
import { PEER_TIMEOUT_MS, type Server, type ServerContext } from '../server.ts';
import {
  type LoginListener,
  type PasswordLogin,
  requireLogin,
  takePasswordLogin,
} from './password-login.ts';
import { confineVariables, javaOptionsOf, PREFIXES, reachBrokers } from './service-settings.ts';

/** What a service gets from its container. */
type Surroundings = {
  /** The port is the one that other containers see. The service binds a free one. */
  readonly site: ServiceSite & { readonly routesFile: string };
  readonly logger: BrokerLogger;
  readonly passwordLogin: PasswordLogin | null;
  readonly home: string;
  readonly imageTag: string;
  /** Aborted when the container stops. */
  readonly signal: AbortSignal;
};
type WatchedService = HttpService & {
  readonly calls?: HostCalls;
  readonly onLogin?: LoginListener | undefined;
};
type Running = { readonly url: string; close(): Promise<void> };
/** A service whose settings have been read. */
type Prepared = Omit<StandaloneSettings<unknown>, 'behavior'> & {
  readonly title: string;
  readonly initTimeoutMs?: number | undefined;
  start(surroundings: Surroundings): Promise<Running>;
};

const PREPARE: Readonly<Record<ServiceKind, (sources: ServiceSources) => Prepared>> = {
  'schema-registry': prepareRegistry,
  rest: prepareRest,
  connect: prepareConnect,
};
/** A service whose brokers have stopped before it would wait for them to leave its group. */
const CLOSE_TIMEOUT_MS = 2000;

export async function startService(
  kind: ServiceKind,
  { variables }: ServerCall,
  context: ServerContext,
): Promise<Server> {
  const { container, settings, confinement, signal, onLog, warn } = context;
  const environment = await confineVariables(kind, variables, context);
  const passwordLogin =
    kind === 'connect'
      ? null
      : takePasswordLogin(environment, PREFIXES[kind], javaOptionsOf(variables), confinement);
  const { title, properties, server, initTimeoutMs, start } = PREPARE[kind]({ environment });
  const client = await reachBrokers(server.client, variables, context, initTimeoutMs);
  const output = { write: (line: string) => onLog(line.trimEnd()) };
  const running = await start({
    site: {
      ...server,
      host: '127.0.0.1',
      advertisedHost: server.advertisedHost ?? container.hostName,
      client,
      callers: { client, authenticates: false },
      initTimeoutMs: PEER_TIMEOUT_MS,
      routesFile: context.routesFile(),
    },
    logger: new LazyPinoLogger({ level: settings.logLevel, fd: 2, pretty: false, output }),
    passwordLogin,
    home: confinement.directory,
    imageTag: splitReference(container.image.name).tag,
    signal,
  });
  for (const warning of properties.warnings()) warn(warning);
  return {
    title,
    endpoints: new Map([[server.port, { kind, port: Number(new URL(running.url).port) }]]),
    readyLines: serviceReadyLines(kind),
    stop: () => running.close(),
  };
}

function prepareRegistry(sources: ServiceSources): Prepared {
  const { behavior, ...read } = readStandaloneRegistry(sources);
  const start = (it: Surroundings): Promise<Running> => {
    const omitsGuids = /^[3-7]\b/.test(it.imageTag);
    const onEvent = registryEventListener();
    const reportsRefusals = onEvent !== undefined;
    const site = { ...it.site, omitsGuids, joinsElectionAtStartup: true, reportsRefusals };
    const watch = { calls: registryHost(onEvent), onLogin: onEvent && loginListener(onEvent) };
    return startThread({ ...REGISTRY_SERVICE, ...watch }, registrySettings(behavior, site), it);
  };
  return { ...read, title: 'a schema registry', initTimeoutMs: behavior.initTimeoutMs, start };
}

function prepareRest(sources: ServiceSources): Prepared {
  const { behavior, registry, ...read } = readStandaloneRest(sources);
  const start = (it: Surroundings): Promise<Running> =>
    startThread(REST_SERVICE, restSettings(behavior, { ...it.site, registry }), it);
  return { ...read, title: 'a REST proxy', start };
}

function prepareConnect(sources: ServiceSources): Prepared {
  const defaults = { mode: 'distributed', isModeFixed: true } as const;
  const { behavior, ...read } = readStandaloneConnect(sources, defaults);
  const worker = { ...behavior.worker, files: { ...behavior.worker.files, hasNoFiles: true } };
  const start = ({ site, logger, home }: Surroundings): Promise<Running> => {
    const client = { ...site.client, clientId: `odradek-connect-${site.advertisedHost}` };
    return startConnectServer({
      ...connectOptions(
        { ...behavior, worker },
        { ...site, client, port: 0, advertisedPort: site.port },
      ),
      environment: { ...runtimeVariables(process.env), HOME: home, TMPDIR: home },
      connectors: [],
      exposure: null,
      logger,
    });
  };
  return { ...read, title: 'Connect with its built-in connectors', start };
}

async function startThread(
  { name, title, limits, calls, onLogin }: WatchedService,
  settings: ServerSettings,
  { logger, passwordLogin, signal }: Surroundings,
): Promise<Running> {
  const worker = new ServiceWorker({
    name,
    settings,
    host: calls,
    logger,
    errorBody,
    closeTimeoutMs: CLOSE_TIMEOUT_MS,
  });
  const app = passwordLogin === null ? worker : requireLogin(worker, passwordLogin, onLogin);
  const server = await listenAsService(title, { ...settings, port: 0 }, limits, async () => app);
  // A registry that waits for its brokers must not hold up the container's stop.
  const interrupt = (): void => void worker.close();
  signal.addEventListener('abort', interrupt);
  try {
    await server.load();
    signal.throwIfAborted();
    await worker.start();
    return server;
  } catch (error) {
    await server.close();
    throw error;
  } finally {
    signal.removeEventListener('abort', interrupt);
  }
}
