/** The properties of Java's clients that say where and how to connect. */
import { messageOf } from '../base/error-message.ts';
import { parseBootstrapServers } from './client.ts';

/** Matches the names that `ClientOptions.properties` takes. */
export const SECURITY_PROPERTY: RegExp = /^(?:security\.protocol$|ssl\.|sasl\.)/;

/**
 * Returns the security properties of a client whose brokers a connector's config names. Such a client never reads the
 * process's JAAS file, because it would send those credentials to whichever brokers the config names.
 */
export function foreignClusterSecurity(
  entries: Iterable<readonly [string, string]>,
): Map<string, string> | undefined {
  const properties = new Map([...entries].filter(([name]) => SECURITY_PROPERTY.test(name)));
  const usesSasl = properties.get('security.protocol')?.toUpperCase().includes('SASL');
  if (usesSasl && !properties.has('sasl.jaas.config')) properties.set('sasl.jaas.config', '');
  return properties.size === 0 ? undefined : properties;
}

/** Returns what is wrong with a value of `bootstrap.servers`, if anything. */
export function checkServers(servers: string): string | undefined {
  try {
    parseBootstrapServers(servers);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}
