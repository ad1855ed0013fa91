/**
 * Validates dynamic changes to a listener's `ssl.*` configs (SslFactory.validateReconfiguration), so that a request
 * with an unusable key store fails immediately. Listeners whose TLS configs do not change are not checked.
 */
import { ConfigError } from '../../../protocol/config/config-value.ts';
import type { KafkaConfig } from './kafka-config.ts';
import { readTlsConfig } from './listener-tls-config.ts';

/** Returns the reason why a listener cannot use the key stores or the keytab in `config`, or null if it can. */
export type FindKeyStoreProblem = (config: KafkaConfig, listenerName: string) => string | null;

/** Returns the reason why the node cannot switch to the TLS configs of `next`, or null if it can. */
export function tlsChangeError(
  now: KafkaConfig,
  next: KafkaConfig,
  findKeyStoreProblem: FindKeyStoreProblem,
): string | null {
  for (const listenerName of now.tlsListenerNames) {
    const isIn = ({ listeners }: KafkaConfig): boolean =>
      listeners.some(({ name }) => name === listenerName);
    if (isIn(now) && !isIn(next)) continue;
    if (tlsTextOf(now, listenerName) === tlsTextOf(next, listenerName)) continue;
    const problem = findKeyStoreProblem(next, listenerName);
    if (problem === null) continue;
    return `Validation of dynamic config update of SSLFactory failed: ${problem}`;
  }
  return null;
}

/**
 * Returns a string that changes whenever the listener's TLS config changes. For an invalid TLS config, which the
 * metadata log may already contain, the function returns the error message instead of throwing.
 */
function tlsTextOf(config: KafkaConfig, listenerName: string): string {
  try {
    return JSON.stringify(readTlsConfig(config, listenerName));
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
}
