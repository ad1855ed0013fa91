/**
 * The credentials with which this node authenticates to other nodes: `sasl.mechanism.inter.broker.protocol` or
 * `sasl.mechanism.controller.protocol`, and the options of the login module that also
 * configures the listener's server side (JaasContext.loadServerContext).
 */

import { ConfigError } from '../../../protocol/config/config-value.ts';
import type { PeerRole } from '../../../protocol/config/endpoints.ts';
import {
  GSSAPI,
  KERBEROS_MODULE,
  PLAIN_MODULE,
  SCRAM_MODULE,
} from '../../../protocol/sasl/login-modules.ts';
import type { SaslCredentials } from '../../../protocol/sasl/sasl-client-authenticator.ts';
import { readKerberosConfig } from '../../../protocol/sasl/sasl-work.ts';
import { findScramMechanism } from '../../../protocol/sasl/scram-mechanism.ts';
import type { KafkaConfig } from '../config/kafka-config.ts';
import { ListenerConfig } from '../config/listener-config.ts';
import { KERBEROS_EXAMPLE, readLoginModule } from './sasl-config.ts';

const MECHANISM_KEYS: { readonly [Role in PeerRole]: string } = {
  broker: 'sasl.mechanism.inter.broker.protocol',
  controller: 'sasl.mechanism.controller.protocol',
};

/**
 * Returns the credentials with which this node authenticates to other brokers or to controllers, or null if their
 * listener does not use SASL. Throws a `ConfigError` if the SASL config is invalid.
 */
export function readPeerCredentials(config: KafkaConfig, role: PeerRole): SaslCredentials | null {
  if (!config.peerProtocol(role).startsWith('SASL_')) return null;
  const mechanismKey = MECHANISM_KEYS[role];
  const mechanism = config.string(mechanismKey);
  const listener = new ListenerConfig(config, config.peerListenerName(role));
  if (mechanism === GSSAPI) {
    const { options } = readLoginModule(listener, GSSAPI, KERBEROS_MODULE, KERBEROS_EXAMPLE);
    return { mechanism, kerberos: readKerberosConfig(listener, options) };
  }
  const isScram = findScramMechanism(mechanism) !== undefined;
  if (!isScram && mechanism !== 'PLAIN') {
    const spoken = 'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, GSSAPI';
    const message = `${mechanismKey}: ${mechanism} is not supported for authentication between nodes; use one of ${spoken}`;
    throw new ConfigError(mechanismKey, mechanism, message, spoken);
  }
  const moduleName = isScram ? SCRAM_MODULE : PLAIN_MODULE;
  const valid = `${moduleName} required username="admin" password="PASSWORD";`;
  const { options } = readLoginModule(listener, mechanism, moduleName, valid);
  const [username = '', password = ''] = [options.get('username'), options.get('password')];
  if (username === '' || password === '') {
    const key = listener.keyOf('sasl.jaas.config', mechanism);
    const missing = username === '' ? 'username' : 'password';
    const message = `${key}: the ${missing} is missing, so this node cannot authenticate to other nodes`;
    throw new ConfigError(key, null, message, valid);
  }
  const isToken = options.get('tokenauth')?.toLowerCase() === 'true';
  return { mechanism, username, password, isToken };
}
