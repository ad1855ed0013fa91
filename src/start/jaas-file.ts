/**
 * Translates the JAAS file of `KAFKA_OPTS=-Djava.security.auth.login.config=FILE` into the equivalent configs,
 * `listener.name.NAME.MECHANISM.sasl.jaas.config` (JaasContext.loadServerContext).
 */
import { readJaasFile } from '../platform/config/java-options.ts';
import { jaasConfigText } from '../protocol/sasl/jaas.ts';
import {
  BEARER_MODULE,
  KERBEROS_MODULE,
  PLAIN_MODULE,
  SCRAM_MODULE,
} from '../protocol/sasl/login-modules.ts';

const SERVER_CONTEXT = 'KafkaServer';
const MECHANISMS_BY_MODULE: { readonly [moduleName: string]: readonly string[] } = {
  [PLAIN_MODULE]: ['plain'],
  [SCRAM_MODULE]: ['scram-sha-256', 'scram-sha-512'],
  [BEARER_MODULE]: ['oauthbearer'],
  [KERBEROS_MODULE]: ['gssapi'],
};

/**
 * Returns the configs that the JAAS file adds. Configs that are already set take precedence. Throws a `UserError` for a
 * bad file.
 */
export function jaasFileProperties(
  properties: ReadonlyMap<string, string>,
  kafkaOpts: string | undefined,
): Map<string, string> {
  const added = new Map<string, string>();
  const contexts = asksForSasl(properties) ? readJaasFile(kafkaOpts) : null;
  if (contexts === null) return added;
  for (const name of listenerNames(properties)) {
    const context = contexts.get(`${name}.${SERVER_CONTEXT}`) ?? contexts.get(SERVER_CONTEXT) ?? [];
    for (const module of context) {
      for (const mechanism of MECHANISMS_BY_MODULE[module.name] ?? []) {
        const key = `listener.name.${name}.${mechanism}.sasl.jaas.config`;
        if (!properties.has(key) && !added.has(key)) added.set(key, jaasConfigText(module));
      }
    }
  }
  return added;
}

/** Returns whether any listener uses SASL. If none does, the JAAS file is not read, as in Apache Kafka. */
function asksForSasl(properties: ReadonlyMap<string, string>): boolean {
  const keys = ['listeners', 'listener.security.protocol.map'];
  return keys.some((key) => /\bSASL_(?:PLAINTEXT|SSL)\b/i.test(properties.get(key) ?? ''));
}

/**
 * Returns the listener names in lower case, as config keys have them. It includes controller listeners that this node
 * only connects to.
 */
function listenerNames(properties: ReadonlyMap<string, string>): Set<string> {
  const own = (properties.get('listeners') ?? '').matchAll(/([^\s,:]+):\/\//g);
  const ofControllers = (properties.get('controller.listener.names') ?? '').matchAll(/[^\s,]+/g);
  const names = [...[...own].map(([, name]) => name!), ...[...ofControllers].map(([name]) => name)];
  return new Set(names.map((name) => name.toLowerCase()));
}
