/**
 * Completes the listener configs of a container, which often have stray commas, only advertised listeners, or no quorum
 * for the controller listener. Clients are outside the container, so derived listeners bind to all interfaces.
 */
import { UserError } from '../../base/user-error.ts';
import { DEFAULT_PORT } from '../../protocol/config/endpoints.ts';

const LISTS: readonly string[] = [
  'listeners',
  'advertised.listeners',
  'listener.security.protocol.map',
];
const VOTERS = 'controller.quorum.voters';

/** `defaultHost` is advertised by a broker that configures no listener. */
export function completeListeners(properties: Map<string, string>, defaultHost: string): void {
  for (const key of LISTS) {
    const text = properties.get(key);
    if (text !== undefined) properties.set(key, entriesOf(text).join(','));
  }
  // A node without `process.roles` is both broker and controller.
  const roles = entriesOf(properties.get('process.roles') ?? 'broker,controller');
  const isController = roles.includes('controller');
  const [controllerName = 'CONTROLLER'] = entriesOf(properties.get('controller.listener.names'));
  if (!properties.has('listeners')) {
    if (roles.includes('broker') && !properties.has('advertised.listeners')) {
      properties.set('advertised.listeners', `PLAINTEXT://${defaultHost}:${DEFAULT_PORT}`);
    }
    const advertised = entriesOf(properties.get('advertised.listeners'));
    // Leave invalid entries alone, so that the error names the user's variable instead of the derived listeners.
    if (!advertised.every((one) => /:\/\/.*:\d+$/.test(one))) return;
    const listeners = advertised.map((one) => one.replace(/:\/\/.*:/, '://0.0.0.0:'));
    const port = isController ? findVoterPort(properties) : null;
    if (port !== null && findPort(listeners, controllerName) === null) {
      listeners.push(`${controllerName}://0.0.0.0:${port}`);
    }
    refuseSharedPort(listeners);
    properties.set('listeners', listeners.join(','));
  }
  const hasQuorum = properties.has(VOTERS) || properties.has('controller.quorum.bootstrap.servers');
  const port = findPort(entriesOf(properties.get('listeners')), controllerName);
  if (isController && !hasQuorum && port !== null) {
    properties.set(VOTERS, `${nodeIdOf(properties)}@localhost:${port}`);
  }
}

/**
 * Returns what clients on the host need if the broker has one listener, and advertises the container's host name only by
 * default. `properties` are those before `completeListeners`, and `variable` sets `advertised.listeners`.
 */
export function findHostClientAdvice(
  properties: ReadonlyMap<string, string>,
  hostName: string,
  variable: string = 'KAFKA_ADVERTISED_LISTENERS',
): string | null {
  const controllers = entriesOf(properties.get('controller.listener.names') ?? 'CONTROLLER');
  const [listener, other] = entriesOf(
    properties.get('advertised.listeners') ??
      properties.get('listeners') ??
      `PLAINTEXT://:${DEFAULT_PORT}`,
  ).filter((it) => !controllers.includes(listenerNameOf(it)));
  const isBroker = properties.get('process.roles')?.includes('broker') ?? true;
  if (!isBroker || hostName === 'localhost' || other !== undefined || !listener?.includes('://:'))
    return null;
  const port = portOf(listener);
  const isAlone =
    !properties.has('controller.quorum.bootstrap.servers') &&
    entriesOf(properties.get(VOTERS)).every((it) => it.startsWith(`${nodeIdOf(properties)}@`));
  const advice = isAlone
    ? `set ${variable}=${listener.replace('://', '://localhost')} and publish port ${port}. To serve both, add a second listener`
    : 'add a listener that advertises localhost and a published port';
  return (
    `the broker advertises its host name (${hostName}:${port}), which suits other containers: ` +
    `for clients on the host, ${advice}`
  );
}

/**
 * Throws if two listeners share a port. Different hosts may be advertised with the same port, but each listener needs
 * its own.
 */
function refuseSharedPort(listeners: readonly string[]): void {
  const ports = listeners.map(portOf);
  const shared = ports.find((port, at) => ports.indexOf(port) !== at);
  if (shared === undefined) return;
  throw new UserError(
    `KAFKA_LISTENERS is required, because several listeners advertise port ${shared} and cannot all bind to it`,
  );
}

function findPort(listeners: readonly string[], name: string): string | null {
  return portOf(listeners.find((one) => one.startsWith(`${name}://`)));
}

/** Returns this node's port in `controller.quorum.voters`, or null if it is not a voter. */
export function findVoterPort(properties: ReadonlyMap<string, string>): string | null {
  const nodeId = nodeIdOf(properties);
  return portOf(entriesOf(properties.get(VOTERS)).find((voter) => voter.startsWith(`${nodeId}@`)));
}

function portOf(address: string | undefined): string | null {
  return address === undefined ? null : address.slice(address.lastIndexOf(':') + 1);
}

/** Returns the host of a listener such as `INSIDE://kafka:9092`. */
export function hostOf(listener: string): string {
  return /:\/\/\[?(.*?)\]?:\d+$/.exec(listener)?.[1] ?? '';
}

export function nodeIdOf(properties: ReadonlyMap<string, string>): string {
  return (properties.get('node.id') ?? properties.get('broker.id') ?? '1').trim();
}

/** Splits a comma-separated list, trims the entries and drops empty ones. */
export function entriesOf(text: string | undefined): string[] {
  return (text ?? '')
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
}

export function listenerNameOf(listener: string): string {
  return listener.split(':')[0]!.trim().toUpperCase();
}

/** Returns the security protocol of each listener name. A protocol's own name needs no entry in the map. */
export function protocolsOf(properties: ReadonlyMap<string, string>): Map<string, string> {
  const given = entriesOf(properties.get('listener.security.protocol.map')?.toUpperCase());
  const entries = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL', ...given];
  return new Map(entries.map((it) => [listenerNameOf(it), it.slice(it.indexOf(':') + 1).trim()]));
}
