/**
 * Validates the security configs at startup, before anything is opened. A setting that only Apache Kafka supports fails
 * startup, because ignoring it could give every client access. A dynamic change must pass the same checks.
 */

import { ConfigError } from '../../../protocol/config/config-value.ts';
import type { Listener, PeerRole } from '../../../protocol/config/endpoints.ts';
import { GSSAPI } from '../../../protocol/sasl/login-modules.ts';
import { readPeerCredentials } from '../../core/authentication/peer-credentials.ts';
import { readPrincipalMapper } from '../../core/authentication/principal-mapper.ts';
import { readSaslConfig } from '../../core/authentication/sasl-config.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import { readTlsConfig } from '../../core/config/listener-tls-config.ts';
import { type FindKeyStoreProblem, tlsChangeError } from '../../core/config/tls-change.ts';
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
  for (const listener of config.listeners) checkListener(config, listener);
  for (const role of config.peerRoles) checkPeers(config, role);
}

/** Throws a `ConfigError` if the listener's security config is invalid or unsupported. */
export function checkListener(config: KafkaConfig, { name, securityProtocol }: Listener): void {
  if (securityProtocol.startsWith('SASL_')) readSaslConfig(config, name);
  if (securityProtocol.endsWith('SSL')) readTlsConfig(config, name);
  if (securityProtocol === 'SSL') readPrincipalMapper(config, name);
}

/**
 * Returns the reason why a running node cannot switch to the security configs of `next`, or null if it can. A problem
 * that the node already has does not count, so that it blocks no other change.
 */
export function securityChangeError(
  now: KafkaConfig,
  next: KafkaConfig,
  findKeyStoreProblem: FindKeyStoreProblem,
): string | null {
  const ofTls = tlsChangeError(now, next, findKeyStoreProblem);
  if (ofTls !== null) return ofTls;
  const known = problemsOf(now);
  const [problem] = problemsOf(next).filter((it) => !known.includes(it));
  if (problem !== undefined) return problem;
  for (const listener of next.listeners) {
    const isNew = !now.listeners.some(({ name }) => name === listener.name);
    const isNewLogin = !logsInWithKerberos(now, listener) && logsInWithKerberos(next, listener);
    const isChanged = kerberosTextOf(now, listener) !== kerberosTextOf(next, listener);
    if (!isNew && !isNewLogin && !isChanged) continue;
    const ofKeys = findKeyStoreProblem(next, listener.name);
    if (ofKeys !== null) return ofKeys;
  }
  return null;
}

function problemsOf(config: KafkaConfig): string[] {
  const checks = [
    ...config.listeners.map((listener) => () => checkListener(config, listener)),
    ...config.peerRoles.map((role) => () => checkPeers(config, role)),
    () => checkControllerMechanism(config),
  ];
  return checks.flatMap((check) => {
    const result = orConfigError(check);
    return result instanceof ConfigError ? [result.message] : [];
  });
}

/** Returns whether this node would use the listener's keytab to authenticate to other brokers. */
function logsInWithKerberos(config: KafkaConfig, { name }: Listener): boolean {
  const mechanism = config.string('sasl.mechanism.inter.broker.protocol');
  return name === config.interBrokerListenerName && mechanism === GSSAPI;
}

function kerberosTextOf(config: KafkaConfig, { name, securityProtocol }: Listener): string {
  if (!securityProtocol.startsWith('SASL_')) return '';
  const sasl = orConfigError(() => readSaslConfig(config, name));
  return JSON.stringify(sasl instanceof ConfigError ? null : sasl.kerberos);
}

function orConfigError<Result>(read: () => Result): Result | ConfigError {
  try {
    return read();
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
}

/** Checks that this node's controller accepts the mechanism with which nodes like this one authenticate to it. */
function checkControllerMechanism(config: KafkaConfig): void {
  if (!config.isController || config.isStandalone) return;
  if (!config.peerProtocol('controller').startsWith('SASL_')) return;
  const key = 'sasl.mechanism.controller.protocol';
  const { mechanisms } = readSaslConfig(config, config.peerListenerName('controller'));
  if (mechanisms.includes(config.string(key))) return;
  const message = `${key} must be included in the controller listener's sasl.enabled.mechanisms`;
  throw new ConfigError(key, config.string(key), message, mechanisms.join(', '));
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
