/**
 * Starts a Connect worker in a thread of its own, beside a broker or in `odradek connect`. The calling thread keeps the
 * REST API's socket and loads none of Connect's code. If a plug-in crashes the thread, the worker is restarted.
 */

import { hostname } from 'node:os';
import type { BrokerLogger } from '../../base/logger.ts';
import type { CallerAccess } from '../../client/caller-authorization.ts';
import type { HttpApp } from '../../http/lazy-server.ts';
import { errorBody, listenAsService, type ServerSettings } from '../../http/service-server.ts';
import { SerialQueue } from '../../platform/serial-queue.ts';
import { TIMER_MAX_MS } from '../../platform/timers.ts';
import { hostAndPortText, isAnyHost } from '../../protocol/config/endpoints.ts';
import type { ConnectApi } from '../http/connect-app.ts';
import type { Properties, WorkerSettings } from '../worker/settings/worker-settings.ts';

export type ConnectServerOptions = ServerSettings & {
  readonly worker: WorkerSettings;
  /** The connectors to create or update at startup. */
  readonly connectors: readonly Properties[];
  /** The port at which other workers reach this one. Default: the bound port. */
  readonly advertisedPort?: number | undefined;
  /** The Kafka listener that verifies the passwords of API callers. */
  readonly callers: CallerAccess;
  /** How long startup waits for an unavailable cluster. Default: it fails at once. */
  readonly initTimeoutMs?: number;
  readonly heapMegabytes?: number;
  readonly logger: BrokerLogger;
};

/** What the worker's thread receives. */
export type ConnectSettings = Omit<ConnectApi, 'connectors'> & {
  readonly worker: WorkerSettings;
  readonly initTimeoutMs: number;
};

export type ConnectHost = { initialConnectors(): Promise<readonly Properties[]> };

export type ConnectServer = {
  readonly url: string;
  /**
   * Stops the worker, runs `change`, and starts the worker again. A snapshot that is taken meanwhile has the offsets of
   * all its records, and after a restore no task continues from a position that it had in memory.
   */
  whileStopped<Result>(change: () => Promise<Result>): Promise<Result>;
  unref(): void;
  close(): Promise<void>;
};

const LIMITS = { connectionsMax: 1000 };
/** The time for leaving the group and writing statuses, after the tasks have stopped. */
const CLOSE_MARGIN_MS = 10_000;

/**
 * Resolves when the worker has joined its group and stored the connectors.
 *
 * @throws {UserError} If the port is in use, the cluster is unavailable, or a setting or connector is invalid.
 */
export async function startConnectServer(options: ConnectServerOptions): Promise<ConnectServer> {
  const { ServiceWorker } = await import('../../services/worker/service-worker.ts');
  const server = await listenAsService('Connect REST API', options, LIMITS, async () => app);
  let hasStarted = false;
  // A distributed worker has stored its connectors. Storing them again would undo changes made through the API.
  const initialConnectors = async (): Promise<readonly Properties[]> =>
    hasStarted && options.worker.mode.kind === 'distributed' ? [] : options.connectors;
  const thread = new ServiceWorker({
    name: 'connect',
    settings: settingsOf(options, server.port),
    host: { initialConnectors } satisfies ConnectHost,
    heapMegabytes: options.heapMegabytes,
    closeTimeoutMs: Math.min(options.worker.taskShutdownTimeoutMs + CLOSE_MARGIN_MS, TIMER_MAX_MS),
    logger: options.logger,
    errorBody,
  });
  // Requests wait while the worker is stopped for a snapshot, because each would otherwise start it again.
  const turns = new SerialQueue();
  let isClosed = false;
  const app: HttpApp = {
    routing: (request, response) => void turns.run(async () => thread.routing(request, response)),
    close() {
      isClosed = true;
      return turns.run(() => thread.close());
    },
  };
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
    whileStopped: (change) =>
      turns.run(async () => {
        await thread.stop();
        return change().finally(() => (isClosed ? undefined : thread.start()));
      }),
    unref: () => server.unref(),
    close: () => server.close(),
  };
}

function settingsOf(options: ConnectServerOptions, boundPort: number): ConnectSettings {
  const { worker, callers, cors, ca, host, certificate, initTimeoutMs = 0 } = options;
  const address = {
    scheme: certificate ? ('https' as const) : ('http' as const),
    host: options.advertisedHost ?? (isAnyHost(host) ? hostname() : host),
    port: options.advertisedPort ?? boundPort,
  };
  // The client id identifies the worker across restarts, so that it can remove its predecessor from the group.
  const client = {
    clientId: `connect-${hostAndPortText(address.host, address.port)}`,
    ...worker.client,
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
