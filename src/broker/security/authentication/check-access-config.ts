/**
 * Validates the security configs at startup, before anything is opened. A setting that only Apache Kafka supports fails
 * startup, because ignoring it could give every client access.
 */

import { ConfigError } from '../../../protocol/config/config-value.ts';
import type { PeerRole } from '../../../protocol/config/endpoints.ts';
import { readPeerCredentials } from '../../core/authentication/peer-credentials.ts';
import { readPrincipalMapper } from '../../core/authentication/principal-mapper.ts';
import { readSaslConfig } from '../../core/authentication/sasl-config.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import { readTlsConfig } from '../../core/config/listener-tls-config.ts';
import { newAuthorizer } from '../../core/metadata/authorizer.ts';

/** Throws a `ConfigError` if a security config is invalid or unsupported. */
export function checkAccessConfig(config: KafkaConfig): void {
  newAuthorizer(config);
  if (config.int('max.connections') === 0) {
    throw new ConfigError(
      'max.connections',
      '0',
      'max.connections=0 would reject every connection',
      '>= 1',
    );
  }
  for (const { name, securityProtocol } of config.listeners) {
    if (securityProtocol === 'PLAINTEXT') continue;
    if (securityProtocol.startsWith('SASL_')) readSaslConfig(config, name);
    if (securityProtocol.endsWith('SSL')) readTlsConfig(config, name);
    if (securityProtocol === 'SSL') readPrincipalMapper(config, name);
  }
  for (const role of config.peerRoles) checkPeers(config, role);
}

/**
 * Checks the configs that this node needs to authenticate to its peers. A node that runs alone needs no SASL
 * credentials.
 */
function checkPeers(config: KafkaConfig, role: PeerRole): void {
  const securityProtocol = config.peerProtocol(role);
  const name = config.peerListenerName(role);
  if (securityProtocol.endsWith('SSL')) readTlsConfig(config, name);
  if (!securityProtocol.startsWith('SASL_') || config.isAlone) return;
  const credentials = readPeerCredentials(config, role);
  if (role === 'controller' || credentials === null) return;
  const { mechanisms } = readSaslConfig(config, name);
  const { mechanism } = credentials;
  if (mechanisms.includes(mechanism)) return;
  const key = 'sasl.mechanism.inter.broker.protocol';
  const message = `${key} must be included in sasl.enabled.mechanisms when SASL is used for inter-broker communication`;
  throw new ConfigError(key, mechanism, message, mechanisms.join(', '));
}
