/**
 * How the admin server of a controller-only node reaches the brokers for its caller. Such a node knows the brokers'
 * registered endpoints, but not which of them is the inter-broker listener, whose rights a caller must never get. It
 * therefore connects anonymously only if no listener at all is secured.
 */
import { UserError } from '../base/user-error.ts';
import type { ReachableProcess } from '../broker/inspect/process-view.ts';
import type { CallerAccess } from '../client/caller-authorization.ts';
import { hostAndPortText, SecurityProtocol } from '../protocol/config/endpoints.ts';
import { isLoopback } from './client-listener.ts';
import { listenerTrust } from './listener-trust.ts';

/** @throws UserError If the caller could not connect to the brokers as a Kafka client. */
export function controllerCallerAccess(
  { broker: node, config }: ReachableProcess,
  adminHost: string,
  clientId: string,
): CallerAccess {
  const brokers = [...node!.image.brokers.values()].filter(({ fenced }) => !fenced);
  const all = brokers.flatMap(({ endPoints }) => endPoints);
  if (all.length === 0) throw new UserError('no broker is running');
  if (!isLoopback(adminHost) && all.every(({ host }) => isLoopback(host))) {
    throw new UserError('this admin server is reachable from other machines, but no listener is');
  }
  const protocol = (['SASL_SSL', 'SASL_PLAINTEXT', 'SSL', 'PLAINTEXT'] as const).find((name) =>
    all.some(({ securityProtocol }) => securityProtocol === SecurityProtocol[name]),
  )!;
  if (protocol === 'SSL') {
    throw new UserError(
      "its listener may require a client certificate: ask a broker's admin server",
    );
  }
  const addressById = new Map(
    brokers.flatMap(({ brokerId, endPoints }) => {
      const found = endPoints.find((it) => it.securityProtocol === SecurityProtocol[protocol]);
      return found === undefined ? [] : [[brokerId, found] as const];
    }),
  );
  const own = config.controllerListeners.find((it) => it.securityProtocol.endsWith('SSL'));
  const trust =
    protocol === 'SASL_SSL' && own !== undefined
      ? listenerTrust(config, own.name, 'localhost').properties
      : [];
  const servers = Array.from(addressById.values(), ({ host, port }) => hostAndPortText(host, port));
  const authenticates = protocol !== 'PLAINTEXT';
  const properties = authenticates
    ? new Map([['security.protocol', protocol], ...trust])
    : undefined;
  return {
    client: { bootstrapServers: servers.join(','), addressById, properties, clientId },
    authenticates,
  };
}
