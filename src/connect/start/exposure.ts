/** Finds out whether a client on another host could submit a connector without authenticating. Each result is a reason. */
import { parseBootstrapServers } from '../../client/client.ts';
import {
  isLoopback,
  type ListeningBroker,
  requiresCertificate,
} from '../../services/client-listener.ts';
import type { WorkerSettings } from '../worker/settings/worker-settings.ts';

/** A controller listener counts too, because its callers can create users and ACLs. */
export function findBrokerExposure({ config }: ListeningBroker): string | null {
  const open = config.listeners.find(
    (it) =>
      !isLoopback(it.host) &&
      !it.securityProtocol.startsWith('SASL_') &&
      !requiresCertificate(config, it),
  );
  return open === undefined
    ? null
    : `other hosts can reach the listener ${open.name} without authenticating`;
}

/** For a worker that cannot see the brokers' listeners, and so judges by its own connection. */
export function findClusterExposure({ mode, client }: WorkerSettings): string | null {
  if (mode.kind === 'standalone') return null;
  const protocol = client.properties?.get('security.protocol')?.trim().toUpperCase() ?? '';
  const hasCertificate =
    protocol === 'SSL' &&
    ['ssl.keystore.location', 'ssl.keystore.key'].some((it) => client.properties!.has(it));
  if (protocol.startsWith('SASL_') || hasCertificate) return null;
  if (parseBootstrapServers(client.bootstrapServers).every(({ host }) => isLoopback(host)))
    return null;
  return `other hosts can reach ${mode.configTopic.name} without authenticating`;
}

export function findApiExposure(host: string, authenticates: boolean): string | null {
  return authenticates || isLoopback(host)
    ? null
    : 'other hosts can reach the REST API without authenticating';
}
