/** Reads the `ssl.*` configs of a listener: those of a client, and `ssl.client.auth`. */
import {
  type ClientAuth,
  readClientTlsConfig,
  type TlsConfig,
} from '../../../protocol/config/tls-config.ts';
import type { KafkaConfig } from './kafka-config.ts';
import { ListenerConfig } from './listener-config.ts';

/** Returns a listener's TLS config. Throws a `ConfigError` if it is invalid. */
export function readTlsConfig(config: KafkaConfig, listenerName: string): TlsConfig {
  const listener = new ListenerConfig(config, listenerName);
  const isSasl = config.listeners.some(
    ({ name, securityProtocol }) => name === listenerName && securityProtocol === 'SASL_SSL',
  );
  return { ...readClientTlsConfig(listener), clientAuth: readClientAuth(listener, isSasl) };
}

/**
 * Returns the listener's `ssl.client.auth`. A SASL_SSL listener uses only the key with the listener prefix, and returns
 * `none` if that key is not set.
 */
function readClientAuth(listener: ListenerConfig, isSasl: boolean): ClientAuth {
  const key = 'ssl.client.auth';
  const value = isSasl ? (listener.findOwn(key) ?? 'none') : listener.text(key);
  return String(value).toLowerCase() as ClientAuth;
}
