/** How a client in the broker's process verifies the certificate of a TLS listener. */
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { KafkaConfig } from '../broker/core/config/kafka-config.ts';
import { readTlsConfig } from '../broker/core/config/listener-tls-config.ts';
import { loadTlsOptions } from '../platform/tls/tls-options.ts';
import { isAnyHost } from '../protocol/config/endpoints.ts';

export type ListenerTrust = {
  /** The host to connect to, chosen so that verification of the listener's certificate succeeds. */
  readonly host: string;
  /** `ssl.*` client properties. */
  readonly properties: ReadonlyMap<string, string>;
};

/**
 * Returns the host and TLS properties with which an in-process client connects to a TLS listener. The client trusts the
 * listener's truststore and the listener's own certificate. A cluster without a truststore has certificates from a
 * public CA, so the client keeps Node's default trust there.
 */
export function listenerTrust(
  config: KafkaConfig,
  listenerName: string,
  boundHost: string,
): ListenerTrust {
  const tls = readTlsConfig(config, listenerName);
  const { context, ownCertificates } = loadTlsOptions(tls, true);
  const own = ownCertificates.map((der) => new X509Certificate(der));
  const namesBoundHost = own.some(
    (it) => (isIP(boundHost) === 0 ? it.checkHost(boundHost) : it.checkIP(boundHost)) !== undefined,
  );
  const advertised = config.advertisedListeners.find(({ name }) => name === listenerName)?.host;
  const host = namesBoundHost || isAnyHost(advertised ?? '') ? boundHost : advertised!;
  if (tls.trustStore === null && !config.isAlone) return { host, properties: new Map() };
  const trusted = [...[context.ca ?? []].flat(), ...own].map(String);
  const properties = new Map([
    ['ssl.truststore.type', 'PEM'],
    ['ssl.truststore.certificates', trusted.join('\n')],
  ]);
  if (tls.trustStore !== null) return { host, properties };
  // Only the broker's own certificate is trusted, so skip host name verification and connect to the bound address.
  return {
    host: boundHost,
    properties: properties.set('ssl.endpoint.identification.algorithm', ''),
  };
}
