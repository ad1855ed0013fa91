/**
 * The second client listener of `odradek start --docker`. A broker tells each client where to connect next, and
 * `127.0.0.1` means the container itself to a client in one. Such clients therefore need a listener with another name.
 */
import { ConfigError } from '../protocol/config/config-value.ts';
import {
  DOCKER_LISTENER,
  type HostAndPort,
  hostAndPortText,
} from '../protocol/config/endpoints.ts';

/** `host` and `port` are the address at which containers reach the first broker. */
export type DockerAddress = HostAndPort & {
  /** The address of this machine at which their connections arrive. The listener also gets 127.0.0.1. */
  readonly bind: string;
  /** Whether the user has chosen `bind`, and other machines may reach it. */
  readonly isExposed: boolean;
};

const PROTOCOL_MAP = 'listener.security.protocol.map';

/**
 * Adds the listener, with the security of the first one, which must be named after its protocol.
 *
 * @param index The broker's position in its cluster. The brokers use consecutive ports.
 */
export function addDockerListener(
  properties: Map<string, string>,
  address: DockerAddress,
  index: number,
): void {
  const listeners = properties.get('listeners')!;
  const protocol = listeners.split('://')[0]!;
  const at = (host: string): string =>
    `${DOCKER_LISTENER}://${hostAndPortText(host, address.port + index)}`;
  const advertised = properties.get('advertised.listeners') ?? listeners;
  const protocols =
    properties.get(PROTOCOL_MAP) ?? `${protocol}:${protocol},CONTROLLER:${protocol}`;
  properties.set('listeners', `${listeners},${at(address.bind)}`);
  properties.set('advertised.listeners', `${advertised},${at(address.host)}`);
  properties.set(PROTOCOL_MAP, `${protocols},${DOCKER_LISTENER}:${protocol}`);
  const prefix = `listener.name.${protocol.toLowerCase()}.`;
  for (const [key, value] of [...properties].filter(([name]) => name.startsWith(prefix)))
    properties.set(
      `listener.name.${DOCKER_LISTENER.toLowerCase()}.${key.slice(prefix.length)}`,
      value,
    );
}

/** Throws if the user's configs lay out the listeners themselves. */
export function checkNoOwnListeners(given: ReadonlyMap<string, string>): void {
  const key = ['listeners', 'process.roles'].find((name) => given.has(name));
  if (key === undefined) return;
  throw new ConfigError(
    key,
    given.get(key)!,
    `--docker cannot be used when the config sets ${key}`,
    'not set',
  );
}
