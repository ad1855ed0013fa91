/** A service with its own port in the broker's process. It listens at once; its worker thread starts at the first request. */

import type { BrokerLogger } from '../base/logger.ts';
import { UserError } from '../base/user-error.ts';
import type { Login } from '../client/caller-authorization.ts';
import type { ClientOptions } from '../client/client.ts';
import type { ServerCertificate } from '../http/fastify.ts';
import { type HttpApp, type LazyServer, serviceUrl } from '../http/lazy-server.ts';
import { errorBody, listenAsService } from '../http/service-server.ts';
import type { LocalCertificate } from '../platform/tls/local-certificate.ts';
import type { Listener } from '../protocol/config/endpoints.ts';
import { DEFAULT_HOST, DOCKER_LISTENER } from '../protocol/config/endpoints.ts';
import {
  type ClientListener,
  chooseClientListener,
  clientOptionsOf,
  findPlaintextListener,
  isLoopback,
  type ListeningBroker,
  NO_CLIENT_LISTENER,
} from './client-listener.ts';
import { announceService } from './local-services.ts';
import type { HttpService } from './service-site.ts';
import type { HostCalls } from './worker/messages.ts';

export type EmbeddedOptions = {
  readonly broker: ListeningBroker;
  /**
   * Returns a number that changes when the service's state is outdated and must be reloaded
   * (`ServiceWorkerOptions.epoch`).
   */
  readonly epoch?: () => number;
  readonly logger: BrokerLogger;
  /** The address that the service binds to. Default: the host of the client listener, or loopback if only that has TLS. */
  readonly host?: string | undefined;
  /** Further IP addresses that the service binds to. */
  readonly otherHosts?: readonly string[] | undefined;
  /** The port that the service listens on. Use 0 for any free port. */
  readonly port: number;
  /** The name of the client listener. Default: the choice of `chooseClientListener`. */
  readonly listener?: string | undefined;
  /** The server certificate. If it is set, the service uses HTTPS. */
  readonly certificate?: LocalCertificate | null | undefined;
};

/** What a service needs from the broker whose process it runs in. */
export type Embedding = Pick<EmbeddedOptions, 'broker' | 'logger' | 'certificate'>;

/** Where a service listens, and how its callers reach the broker. */
export type Endpoint = {
  readonly host: string;
  /** The bound port. */
  readonly port: number;
  readonly advertisedHost: string | undefined;
  readonly certificate: ServerCertificate | null;
  readonly clientListener: ClientListener;
};

export type EmbeddedService<Settings> = HttpService & {
  /** Returns the settings for the service's worker thread. It is called at the first request. */
  settings(endpoint: Endpoint): Promise<Settings>;
  readonly calls?: HostCalls;
  /** Returns an app that sees each request in the broker's thread, before the service does. */
  readonly intercept?: ((service: HttpApp) => HttpApp) | undefined;
};

/**
 * Starts an HTTP service on its own port in the broker's process.
 *
 * @throws UserError If the port is in use, or no Kafka listener is suitable for the service's callers.
 */
export async function startEmbeddedService<Settings>(
  { name, title, limits, settings, calls, intercept }: EmbeddedService<Settings>,
  options: EmbeddedOptions,
): Promise<LazyServer & { readonly host: string }> {
  const { logger, broker, otherHosts, certificate: local = null } = options;
  const { config } = broker;
  const clientListener = chooseClientListener(config, options.host, options.listener);
  if (clientListener === null)
    throw new UserError(`the ${title} cannot start: ${NO_CLIENT_LISTENER}`);
  const { listener } = clientListener;
  const isDowngrade = listener.securityProtocol.endsWith('SSL') && local === null;
  // What the listener encrypts must not cross the network in plain HTTP by default.
  const staysLocal = isDowngrade && !isLoopback(listener.host);
  const host = options.host ?? (staysLocal ? DEFAULT_HOST : listener.host || '0.0.0.0');
  const certificate = local === null ? null : { key: local.key, cert: local.certificate };
  const advertisedHost = config.advertisedListeners.findLast(
    ({ name }) => name === listener.name || name === DOCKER_LISTENER,
  )?.host;
  const load = async (): Promise<HttpApp> => {
    const endpoint = { host, port: server.port, advertisedHost, certificate, clientListener };
    const { ServiceWorker, HEAP_CONFIG } = await import('./worker/service-worker.ts');
    const worker = new ServiceWorker({
      name,
      settings: await settings(endpoint),
      host: calls,
      epoch: options.epoch,
      heapMegabytes: config.int(HEAP_CONFIG),
      logger,
      errorBody,
    });
    return intercept?.(worker) ?? worker;
  };
  const address = { host, port: options.port, certificate };
  const server = await listenAsService(title, address, { ...limits, otherHosts }, load);
  if (isDowngrade && clientListener.authenticates && !isLoopback(host)) {
    logger.warn(`the ${title} accepts passwords over plain HTTP: put a TLS proxy in front of it`);
  }
  const url = serviceUrl(host, server.port, local !== null);
  announceService(config, name, { url, ca: local?.ca });
  return { ...server, host };
}

/**
 * Chooses how a service connects under its own identity: as `login` if the client listener authenticates, and otherwise
 * anonymously. Returns null if that needs a plaintext listener and the broker has none.
 */
export function ownConnection(
  broker: ListeningBroker,
  clientListener: ClientListener | null,
  login: Login | null,
): { readonly listener: Listener; clientOptions(): Promise<ClientOptions> } | null {
  const isUsable = clientListener !== null && (!clientListener.authenticates || login !== null);
  const listener = isUsable ? clientListener.via : findPlaintextListener(broker.config);
  if (listener === undefined) return null;
  const clientOptions = async (): Promise<ClientOptions> => {
    const anonymous = await clientOptionsOf(broker, listener);
    if (!clientListener?.authenticates || login === null) return anonymous;
    const { optionsOfUser } = await import('../client/broker-password-verifier.ts');
    return optionsOfUser(anonymous, login.name, login.password);
  };
  return { listener, clientOptions };
}
