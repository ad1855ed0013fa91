/**
 * The rules for dynamic changes of `listeners` and `listener.security.protocol.map` (DynamicListenerConfig). A broker
 * listener can be added and removed, but an existing listener keeps its address and its security protocol.
 */
import { ConfigError } from '../../../protocol/config/config-value.ts';
import type {
  Listener,
  PeerRole,
  SecurityProtocolName,
} from '../../../protocol/config/endpoints.ts';

export const LISTENERS_KEY = 'listeners';
export const PROTOCOL_MAP_KEY = 'listener.security.protocol.map';

/** The parts of `KafkaConfig` that these rules read. */
type Listeners = {
  readonly listeners: readonly Listener[];
  readonly controllerListeners: readonly Listener[];
  readonly advertisedListeners: readonly Listener[];
  readonly peerRoles: readonly PeerRole[];
  readonly protocolByListenerName: ReadonlyMap<string, SecurityProtocolName>;
  peerListenerName(role: PeerRole): string;
};

export function isSameListener(one: Listener, other: Listener): boolean {
  return (
    one.name === other.name &&
    one.host === other.host &&
    one.port === other.port &&
    one.securityProtocol === other.securityProtocol
  );
}

/**
 * Throws a `ConfigError` if dynamic configs contradict the static listeners, on which other nodes rely. This check also
 * applies to committed configs, because a controller accepts them without knowing this node's static config.
 */
export function checkAgainstStatic(fixed: Listeners, next: Listeners): void {
  for (const name of fixed.peerRoles.map((role) => fixed.peerListenerName(role))) {
    if (fixed.protocolByListenerName.get(name) !== next.protocolByListenerName.get(name)) {
      throw protocolChanged(name);
    }
  }
  checkKeptListeners(fixed, next);
  const nextNames = namesOf(next.listeners);
  const advertised = namesOf(fixed.advertisedListeners);
  if (!advertised.every((name) => nextNames.includes(name))) {
    const why = `Advertised listeners '${advertised}' must be a subset of listeners '${nextNames}'`;
    throw refusal(LISTENERS_KEY, why);
  }
  if (
    namesOf(fixed.controllerListeners).sort().join() !==
    namesOf(next.controllerListeners).sort().join()
  ) {
    throw refusal(LISTENERS_KEY, 'Controller listeners cannot be added or removed dynamically');
  }
  for (const { name, port } of next.advertisedListeners) {
    if (port !== 0 || advertised.includes(name)) continue;
    throw refusal(LISTENERS_KEY, `The new listener ${name} is advertised, so its port cannot be 0`);
  }
}

/** Throws a `ConfigError` if a listener of both configs has another security protocol or address in `next`. */
export function checkKeptListeners(now: Listeners, next: Listeners): void {
  for (const after of next.listeners) {
    const before = now.listeners.find(({ name }) => name === after.name);
    if (before === undefined || isSameListener(before, after)) continue;
    if (before.securityProtocol !== after.securityProtocol) throw protocolChanged(after.name);
    const why = `The address cannot be updated for existing listener ListenerName(${after.name})`;
    throw refusal(LISTENERS_KEY, why);
  }
}

/** Returns the message with which Apache Kafka rejects a change that a running broker cannot apply. */
export function invalidDynamicText(why: string): string {
  const cause = `org.apache.kafka.common.config.ConfigException: ${why}`;
  return `Invalid value ${cause} for configuration Invalid dynamic configuration`;
}

function protocolChanged(name: string): ConfigError {
  const why = `Security protocol cannot be updated for existing listener ListenerName(${name})`;
  return refusal(PROTOCOL_MAP_KEY, why);
}

function refusal(key: string, why: string): ConfigError {
  const valid = 'a value that only adds or removes broker listeners';
  return new ConfigError(key, null, `${key}: ${why}`, valid, invalidDynamicText(why));
}

function namesOf(listeners: readonly Listener[]): string[] {
  return listeners.map(({ name }) => name);
}
