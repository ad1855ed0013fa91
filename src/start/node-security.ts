/**
 * Translates `users` and `tls` of `startBroker`, and `--user` and `--tls` of the CLI, into Kafka configs for a single
 * node with one listener that uses SASL, TLS or both.
 */

import type { LocalCertificate } from '../platform/tls/local-certificate.ts';
import { ConfigError } from '../protocol/config/config-value.ts';
import { isAnyHost, securityProtocolOf } from '../protocol/config/endpoints.ts';
import { jaasConfigText } from '../protocol/sasl/jaas.ts';
import { PLAIN_MODULE } from '../protocol/sasl/login-modules.ts';
import type { NodeSecurity } from './node-properties.ts';

/** Passwords by user name. */
export type Passwords = ReadonlyMap<string, string>;

const MECHANISMS = 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512';

/**
 * Returns the listener's protocol and configs. Null `passwords` disables SASL, and a null `certificate` disables TLS.
 */
export function nodeSecurity(
  passwords: Passwords | null,
  certificate: LocalCertificate | null,
): NodeSecurity {
  const protocol = securityProtocolOf(passwords !== null, certificate !== null);
  const properties = new Map<string, string>([['security.inter.broker.protocol', protocol]]);
  if (passwords !== null) {
    checkPasswords(passwords);
    const options = new Map([...passwords].map(([name, password]) => [`user_${name}`, password]));
    const jaasKey = `listener.name.${protocol.toLowerCase()}.plain.sasl.jaas.config`;
    properties.set('sasl.enabled.mechanisms', MECHANISMS);
    properties.set(jaasKey, jaasConfigText({ name: PLAIN_MODULE, options }));
    properties.set('odradek.scram.for.plain.users', 'true');
  }
  if (certificate !== null) {
    properties.set('ssl.keystore.type', 'PEM');
    properties.set('ssl.keystore.key', certificate.key);
    properties.set('ssl.keystore.certificate.chain', certificate.certificate);
    // Clients in the broker's process use the broker's truststore.
    properties.set('ssl.truststore.type', 'PEM');
    properties.set('ssl.truststore.certificates', certificate.ca);
  }
  return { protocol, properties };
}

/** Returns the host names that the certificate must cover in addition to `localhost`. */
export function certificateNames(
  host: string | undefined,
  properties: ReadonlyMap<string, string>,
): string[] {
  const advertised = properties.get('advertised.listeners') ?? '';
  const hosts = [...advertised.matchAll(/:\/\/\[?([^\],]*?)\]?:\d+/g)].map((match) => match[1]!);
  return [host ?? '', ...hosts].filter((name) => !isAnyHost(name));
}

/** Rejects credentials that no client could authenticate with. A JavaScript caller can pass any type. */
function checkPasswords(passwords: Passwords): void {
  const refuse = (why: string): ConfigError =>
    new ConfigError('users', null, `users: ${why}`, "{ alice: 'secret' }");
  if (passwords.size === 0) throw refuse('at least one user is required');
  for (const [name, password] of passwords) {
    if (name === '' || name.includes('\0'))
      throw refuse('a name must be a non-empty string without NUL characters');
    if (typeof password !== 'string' || password === '' || password.includes('\0')) {
      throw refuse(`the password of ${name} must be a non-empty string without NUL characters`);
    }
  }
}
