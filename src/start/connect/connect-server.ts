/**
 * Starts a Connect worker in a thread of its own, beside a broker or in `odradek connect`. The calling thread keeps the
 * REST API's socket and loads none of Connect's code. If a plug-in crashes the thread, the worker is restarted.
 */
import { hostname } from 'node:os';
import type { BrokerLogger } from '../../base/logger.ts';
import { CliError } from '../../base/user-error.ts';
import type { CallerAccess } from '../../client/caller-access.ts';
import type { Properties, WorkerSettings } from '../../connect/settings/worker-settings.ts';
import { hostAndPortText, isAnyHost } from '../../core/config/config-listeners.ts';
import type { CorsSettings } from '../../http/cors.ts';
import type { ServerCertificate } from '../../http/fastify.ts';
import { listenLazily } from '../../http/lazy-server.ts';
import { listenError } from '../../platform/start-errors.ts';
import { ServiceWorker } from '../worker/service-worker.ts';

export type ConnectServerOptions = {
  readonly worker: WorkerSettings;
  /** The connectors to create or update at startup. */
  readonly connectors: readonly Properties[];
  readonly host: string;
  /** Use 0 for any free port. */
  readonly port: number;
  /** The address at which other workers reach this one. Default: the bound address. */
  readonly advertisedHost?: string | undefined;
  readonly advertisedPort?: number | undefined;
  readonly certificate?: ServerCertificate | undefined;
  /** The CA to trust, in PEM format, when a request is forwarded to another worker. */
  readonly ca?: string | undefined;
  readonly cors?: CorsSettings | undefined;
  /** The Kafka listener that verifies the passwords of API callers. */
  readonly callers: CallerAccess;
  /** How long startup waits for an unavailable cluster. Default: it fails at once. */
  readonly initTimeoutMs?: number;
  readonly heapMegabytes?: number;
  readonly logger: BrokerLogger;
};

/** What the worker's thread receives. */
export type ConnectSettings = Pick<ConnectServerOptions, 'worker' | 'callers' | 'cors' | 'ca'> & {
  readonly address: {
    readonly scheme: 'http' | 'https';
    readonly host: string;
    readonly port: number;
  };
  readonly listenHost: string;
  readonly initTimeoutMs: number;
};

export type ConnectHost = { initialConnectors(): Promise<readonly Properties[]> };

export type ConnectServer = {
  readonly url: string;
  /** Stops the worker while `change` replaces the broker's data, and then starts it again. */
  restartAround<Result>(change: () => Promise<Result>): Promise<Result>;
  unref(): void;
  close(): Promise<void>;
};

const LIMITS = { connectionsMax: 1000 };
/** The time for leaving the group and writing statuses, after the tasks have stopped. */
const CLOSE_MARGIN_MS = 10_000;

/**
 * Resolves when the worker has joined its group and stored the connectors.
 *
 * @throws {CliError} If the port is in use, the cluster is unavailable, or a setting or connector is invalid.
 */
export async function startConnectServer(options: ConnectServerOptions): Promise<ConnectServer> {
  const { host, port, certificate } = options;
  const server = await listenLazily(host, port, async () => thread, {
    ...LIMITS,
    certificate,
  }).catch((error) => {
    const described = listenError('Connect REST API', hostAndPortText(host, port), error);
    throw described === error ? error : new CliError((described as Error).message);
  });
  let hasStarted = false;
  // A distributed worker has stored its connectors. Storing them again would undo changes made through the API.
  const initialConnectors = async (): Promise<readonly Properties[]> =>
    hasStarted && options.worker.mode.kind === 'distributed' ? [] : options.connectors;
  const thread: ServiceWorker<ConnectSettings> = new ServiceWorker({
    name: 'connect',
    settings: settingsOf(options, server.port),
    host: { initialConnectors } satisfies ConnectHost,
    heapMegabytes: options.heapMegabytes,
    closeTimeoutMs: Math.min(options.worker.taskShutdownTimeoutMs + CLOSE_MARGIN_MS, 2 ** 31 - 1),
    logger: options.logger,
    errorBody: (status, message) => ({ error_code: status, message }),
  });
  try {
    await server.load();
    await thread.start();
  } catch (error) {
    await server.close();
    throw error;
  }
  hasStarted = true;
  return {
    url: server.url,
    async restartAround(change) {
      await thread.stop();
      try {
        return await change();
      } finally {
        await thread.start();
      }
    },
    unref: () => server.unref(),
    close: () => server.close(),
  };
}

function settingsOf(options: ConnectServerOptions, boundPort: number): ConnectSettings {
  const { worker, callers, cors, ca, host, certificate, initTimeoutMs = 0 } = options;
  const address = {
    scheme: certificate === undefined ? ('http' as const) : ('https' as const),
    host: options.advertisedHost ?? (isAnyHost(host) ? hostname() : host),
    port: options.advertisedPort ?? boundPort,
  };
  const client = {
    ...worker.client,
    clientId: `connect-${hostAndPortText(address.host, address.port)}`,
  };
  return {
    worker: { ...worker, client },
    callers,
    cors,
    ca,
    address,
    listenHost: host,
    initTimeoutMs,
  };
}
