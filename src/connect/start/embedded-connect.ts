/** A Connect worker that the broker's process starts. By default it is distributed, so its state is part of the broker's data. */
import { UserError } from '../../base/user-error.ts';
import type { Login } from '../../client/caller-authorization.ts';
import { CONNECT_CALLERS_CLIENT_ID } from '../../protocol/client-kind.ts';
import { DEFAULT_HOST } from '../../protocol/config/endpoints.ts';
import {
  callerAccess,
  chooseClientListener,
  clientOptionsOf,
  hasAuthorizer,
  isLoopback,
  type ListeningBroker,
  NO_CLIENT_LISTENER,
} from '../../services/client-listener.ts';
import { type EmbeddedOptions, ownConnection } from '../../services/embedded-service.ts';
import { announceService } from '../../services/local-services.ts';
import type { Properties } from '../worker/settings/worker-settings.ts';
import type { ConnectBehavior } from './connect-properties.ts';
import {
  type ConnectServer,
  type ConnectServerOptions,
  connectOptions,
  startConnectServer,
} from './connect-server.ts';
import { findBrokerExposure } from './exposure.ts';

/** A running worker, with the credentials and the CA that a client of its API needs. */
export type EmbeddedConnect = ConnectServer & {
  readonly login: Login | null;
  readonly ca: string | undefined;
};

export type EmbeddedConnectSettings = {
  readonly behavior: ConnectBehavior;
  readonly connectors: readonly Properties[];
  readonly environment?: ConnectServerOptions['environment'];
};

/** The time that a broker of a cluster may need to serve its first request. */
const INIT_TIMEOUT_MS = 30_000;

/**
 * Starts the worker. It connects as `login`, or else through a plaintext listener, and its API authenticates callers
 * against a client listener. The API listens on 127.0.0.1 unless `options.host` is set, whatever the broker binds.
 */
export async function startEmbeddedConnect(
  options: EmbeddedOptions,
  login: Login | null,
  { behavior, ...connect }: EmbeddedConnectSettings,
): Promise<EmbeddedConnect> {
  const { broker, logger, certificate: local = null, host = DEFAULT_HOST } = options;
  const { config } = broker;
  const clientListener = chooseClientListener(config, host);
  if (clientListener === null) throw new UserError(`Connect cannot start: ${NO_CLIENT_LISTENER}`);
  const own = ownConnection(broker, clientListener, login);
  if (own === null) {
    throw new UserError(
      "Connect in the broker's process needs a plaintext listener: otherwise run odradek connect --command-config FILE",
    );
  }
  if (own.listener.securityProtocol === 'SASL_SSL' && local === null && !isLoopback(host)) {
    logger.warn(
      "Connect's REST API accepts passwords over plain HTTP: put a TLS proxy in front of it",
    );
  }
  const { HEAP_CONFIG } = await import('../../services/worker/service-worker.ts');
  const site = {
    client: { ...(await own.clientOptions()), clientId: `connect-broker-${config.nodeId}` },
    host,
    port: options.port,
    certificate: local === null ? undefined : { key: local.key, cert: local.certificate },
    ca: local?.ca,
    callers: await callerAccess(broker, clientListener, CONNECT_CALLERS_CLIENT_ID),
    initTimeoutMs: INIT_TIMEOUT_MS,
  };
  const server = await startConnectServer({
    ...connectOptions(behavior, site),
    ...connect,
    anonymousAcls: clientListener.authenticates ? undefined : await anonymousAclsOf(broker),
    exposure: findBrokerExposure(broker),
    dataDirectories: dataDirectoriesOf(broker),
    heapMegabytes: config.int(HEAP_CONFIG),
    logger,
  });
  announceService(config, 'connect', { url: server.url, ca: local?.ca });
  return { ...server, login, ca: local?.ca };
}

async function anonymousAclsOf(
  broker: ListeningBroker,
): Promise<ConnectServerOptions['anonymousAcls']> {
  if (!hasAuthorizer(broker.config)) return undefined;
  const sasl = broker.config.brokerListeners.find(({ securityProtocol }) =>
    securityProtocol.startsWith('SASL_'),
  );
  if (sasl === undefined) return { passwordListener: null };
  const client = await clientOptionsOf(broker, sasl);
  return { passwordListener: { ...client, clientId: CONNECT_CALLERS_CLIENT_ID } };
}

/** The brokers of a test cluster have the directories `broker-1`, `broker-2` and so on, side by side. */
function dataDirectoriesOf({ config, clusterServers }: ListeningBroker): string[] {
  const own = [...config.logDirs, config.metadataLogDir];
  const others = (clusterServers?.split(',') ?? []).flatMap((_, at) =>
    own.map((it) => it.replace(/\d+$/, `${at + 1}`)),
  );
  return [...new Set([...own, ...others])];
}
