/**
 * Starts a Connect worker in a child process, beside a broker or in `odradek connect`. The calling process keeps the REST
 * API's socket and what must survive a crash, and loads none of Connect's code. A worker that crashes is restarted.
 */

import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { BrokerLogger } from '../../base/logger.ts';
import type { HttpApp } from '../../http/lazy-server.ts';
import { errorBody, listenAsService } from '../../http/service-server.ts';
import { nowMs } from '../../platform/real-time.ts';
import { SerialQueue } from '../../platform/serial-queue.ts';
import { TIMER_MAX_MS } from '../../platform/timers.ts';
import { CONNECT_CALLERS_CLIENT_ID } from '../../protocol/client-kind.ts';
import { hostAndPortText, isAnyHost } from '../../protocol/config/endpoints.ts';
import type { ServiceSite } from '../../services/service-site.ts';
import type { ConnectApi } from '../http/connect-app.ts';
import type { WorkerMemory } from '../worker/herder/worker-memory.ts';
import type { Properties, WorkerSettings } from '../worker/settings/worker-settings.ts';
import type { ConnectBehavior } from './connect-properties.ts';
import { CrashHistory } from './crash-history.ts';
import { findApiExposure } from './exposure.ts';

export type ConnectServerOptions = Omit<ServiceSite, 'client'> & {
  readonly worker: WorkerSettings;
  /** The connectors to create or update at startup. */
  readonly connectors: readonly Properties[];
  /** The port at which other workers reach this one. Default: the bound port. */
  readonly advertisedPort?: number | undefined;
  /** Set if the brokers have an authorizer and `callers` does not authenticate. */
  readonly anonymousAcls?: ConnectApi['anonymousAcls'];
  /** Why clients on other hosts can write to the config topic without authenticating, or null if they cannot. */
  readonly exposure: string | null;
  readonly dataDirectories?: readonly string[];
  readonly heapMegabytes?: number;
  /** The variables of the worker's process. Default: those of this process. */
  readonly environment?: NodeJS.ProcessEnv | undefined;
  /** Limits the addresses that the worker reaches (`confineNetwork`). */
  readonly routesFile?: string;
  readonly logger: BrokerLogger;
};

/** What the worker's process receives. */
export type ConnectSettings = Omit<ConnectApi, 'connectors'> & {
  readonly worker: WorkerSettings;
  readonly initTimeoutMs: number;
  /** The operator's own connectors, whose files are allowed. */
  readonly ownConnectors: readonly Properties[];
};

/** What a process needs to know about its predecessors. */
export type ConnectStartState = Pick<WorkerMemory, 'quarantined' | 'configEntries'> & {
  /** The connectors to create or update. */
  readonly connectors: readonly Properties[];
  /** How long the process must report which connector is running. */
  readonly traceMs: number;
};

export type ConnectHost = Pick<WorkerMemory, 'saveConfigEntries' | 'release'> & {
  startState(): Promise<ConnectStartState>;
};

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

/** Combines a worker's settings with the site at which it runs. */
export function connectOptions(
  { worker, cors, advertisedHost, advertisedPort }: ConnectBehavior,
  { client, callers, ...site }: ServiceSite & Pick<ConnectServerOptions, 'advertisedPort'>,
): Omit<ConnectServerOptions, 'connectors' | 'exposure' | 'logger'> {
  return {
    ...site,
    worker: { ...worker, client },
    callers: { ...callers, client: { ...callers.client, clientId: CONNECT_CALLERS_CLIENT_ID } },
    cors,
    advertisedHost: advertisedHost ?? site.advertisedHost,
    advertisedPort: advertisedPort ?? site.advertisedPort,
  };
}

/**
 * Resolves when the worker has joined its group and stored the connectors.
 *
 * @throws {UserError} If the port is in use, the cluster is unavailable, or a setting or connector is invalid.
 */
export async function startConnectServer(options: ConnectServerOptions): Promise<ConnectServer> {
  const { ServiceWorker } = await import('../../services/worker/service-worker.ts');
  const { startServiceProcess } = await import('../../services/worker/service-process.ts');
  const server = await listenAsService('Connect REST API', options, LIMITS, async () => app);
  let hasStarted = false;
  const crashes = new CrashHistory();
  const service = new ServiceWorker({
    name: 'connect',
    settings: { ...settingsOf(options, server.port), routesFile: options.routesFile },
    host: newHost(crashes, () => (hasStarted ? [] : options.connectors)),
    startRunner: (runner, events) => startServiceProcess(runner, events, options.environment),
    onCrash(failure) {
      const connector = crashes.add(failure, nowMs());
      if (connector !== null)
        options.logger.error(
          `the connector ${connector} keeps crashing Connect, and is now FAILED`,
        );
    },
    heapMegabytes: options.heapMegabytes,
    closeTimeoutMs: Math.min(options.worker.taskShutdownTimeoutMs + CLOSE_MARGIN_MS, TIMER_MAX_MS),
    logger: options.logger,
    errorBody,
  });
  // Requests wait while the worker is stopped for a snapshot, because each would otherwise start it again.
  const turns = new SerialQueue();
  let isClosed = false;
  const app: HttpApp = {
    routing: (request, response) => void turns.run(async () => service.routing(request, response)),
    close() {
      isClosed = true;
      return turns.run(() => service.close());
    },
  };
  try {
    await server.load();
    await service.start();
  } catch (error) {
    await server.close();
    throw error;
  }
  hasStarted = true;
  return {
    url: server.url,
    whileStopped: (change) =>
      turns.run(async () => {
        await service.stop();
        return change().finally(() => (isClosed ? undefined : service.start()));
      }),
    unref: () => server.unref(),
    close: () => server.close(),
  };
}

/** Only the first process gets the initial connectors, because storing them again would undo changes made through the API. */
function newHost(
  crashes: CrashHistory,
  initialConnectors: () => readonly Properties[],
): ConnectHost {
  const valueByKey = new Map<string, string>();
  return {
    startState: async () => ({
      connectors: initialConnectors(),
      traceMs: crashes.traceMs(nowMs()),
      quarantined: crashes.quarantined,
      configEntries: Array.from(valueByKey, ([key, value]) => ({ key, value })),
    }),
    async saveConfigEntries(entries) {
      // Like a compacted topic, the map keeps the last entry of each key, in the order of these entries.
      for (const { key, value } of entries) {
        valueByKey.delete(key);
        if (value !== null) valueByKey.set(key, value);
      }
    },
    release: async (connector) => void crashes.quarantined.delete(connector),
  };
}

function settingsOf(options: ConnectServerOptions, boundPort: number): ConnectSettings {
  const { worker, callers, cors, ca, host, certificate, initTimeoutMs } = options;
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
  const files = {
    ...worker.files,
    confinedBecause:
      worker.files.confinedBecause ??
      options.exposure ??
      findApiExposure(host, callers.authenticates),
    deniedPaths: (options.dataDirectories ?? []).map((it) => resolve(it)),
  };
  return {
    worker: { ...worker, client, files },
    ownConnectors: options.connectors,
    callers,
    anonymousAcls: options.anonymousAcls,
    cors,
    ca,
    address,
    listenHost: host,
    initTimeoutMs,
  };
}
