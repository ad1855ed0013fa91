/**
 * Reads the SASL configs of a listener at startup. Startup fails on a config that would admit unauthorized clients, or
 * with which no client could authenticate.
 */
import { ConfigError, type ConfigValue } from '../../../protocol/config/config-value.ts';
import { JaasError, type LoginModule, parseJaasConfig } from '../../../protocol/sasl/jaas.ts';
import {
  BEARER_MODULE,
  GSSAPI,
  KERBEROS_MODULE,
  OAUTHBEARER,
  PLAIN_MODULE,
} from '../../../protocol/sasl/login-modules.ts';
import { type AcceptGssapi, readKerberosConfig } from '../../../protocol/sasl/sasl-work.ts';
import { findScramMechanism } from '../../../protocol/sasl/scram-mechanism.ts';
import type { KafkaConfig } from '../config/kafka-config.ts';
import { ListenerConfig } from '../config/listener-config.ts';
import {
  type BearerRules,
  readBearerRules,
  SIGNED_HANDLER,
  UNSECURED_HANDLER,
} from './bearer-config.ts';

export type SaslConfig = {
  /** The enabled mechanisms, in the order of `sasl.enabled.mechanisms`. */
  readonly mechanisms: readonly string[];
  /** PLAIN passwords by user name. With `odradek.scram.for.plain.users`, they are read even if PLAIN is disabled. */
  readonly plainPasswords: ReadonlyMap<string, string>;
  /** The token validation rules; null if OAUTHBEARER is not enabled. */
  readonly bearerRules: BearerRules | null;
  /** The Kerberos settings; null if GSSAPI is not enabled. */
  readonly kerberos: AcceptGssapi['listener'] | null;
  /** `connections.max.reauth.ms` by mechanism; `Infinity` if sessions do not expire. */
  readonly sessionMsMaxByMechanism: ReadonlyMap<string, number>;
};

const MECHANISMS_KEY = 'sasl.enabled.mechanisms';
const JAAS_KEY = 'sasl.jaas.config';
const HANDLER_KEY = 'sasl.server.callback.handler.class';
const SESSION_KEY = 'connections.max.reauth.ms';
const SUPPORTED_MECHANISMS = 'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI';
export const KERBEROS_EXAMPLE: string = `${KERBEROS_MODULE} required useKeyTab=true keyTab="FILE" principal="kafka/HOST@REALM";`;

/** Returns the SASL config of a listener. Throws a `ConfigError` if it is invalid. */
export function readSaslConfig(config: KafkaConfig, listenerName: string): SaslConfig {
  const listener = new ListenerConfig(config, listenerName);
  const mechanisms = listener.list(MECHANISMS_KEY);
  if (mechanisms.length === 0) {
    throw listener.refuse(MECHANISMS_KEY, 'No SASL mechanisms are enabled', SUPPORTED_MECHANISMS);
  }
  for (const mechanism of mechanisms) checkMechanism(listener, mechanism);
  const hasPasswords =
    mechanisms.includes('PLAIN') ||
    (config.boolean('odradek.scram.for.plain.users') &&
      listener.findJaasConfig('PLAIN') !== undefined);
  return {
    mechanisms,
    plainPasswords: hasPasswords ? readPlainPasswords(listener) : new Map(),
    bearerRules: mechanisms.includes(OAUTHBEARER) ? readBearer(listener) : null,
    kerberos: mechanisms.includes(GSSAPI) ? readKerberos(listener) : null,
    sessionMsMaxByMechanism: new Map(
      mechanisms.map((mechanism) => [mechanism, sessionMsMax(listener, mechanism)]),
    ),
  };
}

function checkMechanism(listener: ListenerConfig, mechanism: string): void {
  if (mechanism === OAUTHBEARER) return;
  if (
    mechanism !== 'PLAIN' &&
    mechanism !== GSSAPI &&
    findScramMechanism(mechanism) === undefined
  ) {
    throw listener.refuse(MECHANISMS_KEY, `${mechanism} is not supported`, SUPPORTED_MECHANISMS);
  }
  const handler = listener.findOwn(HANDLER_KEY, mechanism);
  if (handler !== undefined) throw unknownHandler(listener, mechanism, handler, 'not set');
}

function unknownHandler(
  listener: ListenerConfig,
  mechanism: string,
  handler: ConfigValue,
  valid: string,
): ConfigError {
  const key = listener.keyOf(HANDLER_KEY, mechanism);
  const message = `${key}: ${handler} cannot be loaded: Odradek does not run Java classes`;
  return new ConfigError(key, String(handler), message, valid);
}

function sessionMsMax(listener: ListenerConfig, mechanism: string): number {
  const sessionMs = listener.findOwn(SESSION_KEY, mechanism) ?? listener.number(SESSION_KEY);
  return typeof sessionMs === 'number' && sessionMs > 0 ? sessionMs : Infinity;
}

/** Returns the passwords in the PlainLoginModule's `user_NAME="PASSWORD"` options. */
function readPlainPasswords(listener: ListenerConfig): ReadonlyMap<string, string> {
  const valid = `${PLAIN_MODULE} required user_alice="PASSWORD";`;
  const module = readLoginModule(listener, 'PLAIN', PLAIN_MODULE, valid);
  const passwords = new Map<string, string>();
  for (const [option, value] of module.options) {
    if (option.startsWith('user_')) passwords.set(option.slice('user_'.length), value);
  }
  return passwords;
}

function readKerberos(listener: ListenerConfig): AcceptGssapi['listener'] {
  if (listener.findJaasConfig(GSSAPI) === undefined) {
    // GSSAPI is the default of `sasl.enabled.mechanisms`, so the mistake may be that this config is not set.
    const why = `GSSAPI (Kerberos) requires ${listener.keyOf(JAAS_KEY, GSSAPI)}: set it, or enable only other mechanisms`;
    throw listener.refuse(MECHANISMS_KEY, why, SUPPORTED_MECHANISMS);
  }
  const { options } = readLoginModule(listener, GSSAPI, KERBEROS_MODULE, KERBEROS_EXAMPLE);
  const rules = listener.list('sasl.kerberos.principal.to.local.rules');
  return { ...readKerberosConfig(listener, options), rules };
}

/** Returns the OAUTHBEARER rules. As in Apache Kafka, the default handler accepts unsigned tokens. */
function readBearer(listener: ListenerConfig): BearerRules {
  const module = readLoginModule(
    listener,
    OAUTHBEARER,
    BEARER_MODULE,
    `${BEARER_MODULE} required;`,
  );
  const handler = listener.findOwnText(HANDLER_KEY, OAUTHBEARER) ?? UNSECURED_HANDLER;
  const isSigned = handler === SIGNED_HANDLER;
  if (isSigned || handler === UNSECURED_HANDLER) return readBearerRules(listener, isSigned, module);
  throw unknownHandler(listener, OAUTHBEARER, handler, `${SIGNED_HANDLER}, or not set`);
}

/**
 * Returns the login module in the listener's `sasl.jaas.config` for a mechanism. Throws a `ConfigError` if the config
 * is missing or invalid, or names a module other than `moduleName`. The error omits the value, which contains
 * passwords.
 */
export function readLoginModule(
  listener: ListenerConfig,
  mechanism: string,
  moduleName: string,
  valid: string,
): LoginModule {
  const key = listener.keyOf(JAAS_KEY, mechanism);
  // Keep the value out of the error, because it contains passwords.
  const refuse = (why: string): ConfigError => new ConfigError(key, null, `${key}: ${why}`, valid);
  const text = listener.findJaasConfig(mechanism);
  if (text === undefined) throw refuse('no JAAS config is set, so authentication is not possible');
  try {
    const module = parseJaasConfig(text);
    if (module.name === moduleName) return module;
    throw refuse(`${module.name} is not a supported login module for ${mechanism}`);
  } catch (error) {
    if (error instanceof JaasError) throw refuse(error.message);
    throw error;
  }
}
