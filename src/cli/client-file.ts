/** Reads the file of `--command-config`: the properties of a Java client or of librdkafka. Only connection settings are used. */
import { statSync } from 'node:fs';
import { nearestWord } from '../base/text/nearest-word.ts';
import { unknownConfigText } from '../broker/core/config/config-effects.ts';
import { readPropertiesFile } from '../platform/config/config-providers.ts';
import { findConfigOrigin } from '../platform/config/config-sources.ts';
import { readUserPem } from '../platform/files/user-file.ts';
import { configDefinitions } from '../protocol/config/config-definitions.ts';
import { PEM_PROPERTIES } from '../protocol/config/librdkafka-properties.ts';
import { jaasConfigText } from '../protocol/sasl/jaas.ts';
import { SCRAM_MODULE } from '../protocol/sasl/login-modules.ts';
import { printNote } from './output.ts';

const CONNECTION = /^(security|sasl|ssl)\./;
/** Connection properties of clients that have no broker config of the same name. */
const CLIENT_ONLY_KEYS: readonly string[] = [
  'bootstrap.servers',
  'security.protocol',
  'sasl.mechanism',
  'sasl.oauthbearer.header.urlencode',
];
/**
 * The largest edit distance from a known connection property at which a key is reported as a typo. A key that differs
 * more is probably one of the many other client configs.
 */
const TYPO_DISTANCE_MAX = 2;

/** Removes a property of librdkafka with a warning, if the file has it. */
type Ignore = (key: string, reason: string) => void;

/**
 * Reads the properties, and warns on standard error about misspelled connection keys: `security.protocl=SSL` must not
 * silently result in a plaintext connection.
 */
export function readClientFile(path: string | undefined, asksForTls: boolean): Map<string, string> {
  if (path === undefined) return new Map();
  const properties = readPropertiesFile(path);
  const ignore: Ignore = (key, reason) => {
    if (!properties.delete(key)) return;
    printNote(`${key} is ignored (from ${findConfigOrigin(key, { configFile: path })}): ${reason}`);
  };
  translateSasl(properties, ignore);
  translateVerification(properties, ignore);
  const usesTls = asksForTls || /SSL\s*$/i.test(properties.get('security.protocol') ?? '');
  translatePemFiles(properties, usesTls, ignore);
  const ofBrokers = [...configDefinitions('broker').keys()].filter((key) => CONNECTION.test(key));
  const known = [...CLIENT_ONLY_KEYS, ...ofBrokers];
  for (const key of properties.keys()) {
    if (known.includes(key)) continue;
    if (!CONNECTION.test(key) && nearestWord(key, known, TYPO_DISTANCE_MAX) === null) continue;
    printNote(unknownConfigText(key, findConfigOrigin(key, { configFile: path }), known));
  }
  return properties;
}

/** Returns the `sasl.jaas.config` of a user. Any of Kafka's login modules works, because the mechanism is chosen separately. */
export function passwordLogin(username: string, password: string): string {
  const options = new Map(Object.entries({ username, password }));
  return jaasConfigText({ name: SCRAM_MODULE, options });
}

/** Returns the name under which the file sets one of Java's properties, which may be librdkafka's name. */
export function nameInClientFile(key: string, configFile: string): string {
  const [name] = [...PEM_PROPERTIES].find(([, ofJava]) => ofJava === key) ?? [key];
  const hasLine = (it: string): boolean => findConfigOrigin(it, { configFile }) !== configFile;
  return !hasLine(key) && hasLine(name) ? name : key;
}

/** Replaces librdkafka's SASL properties with Java's, unless the file has those too. */
function translateSasl(properties: Map<string, string>, ignore: Ignore): void {
  const [mechanism, username, password] = ['mechanisms', 'username', 'password'].map((it) =>
    properties.get(`sasl.${it}`),
  );
  if (properties.has('sasl.mechanism')) ignore('sasl.mechanisms', 'sasl.mechanism applies');
  else if (mechanism !== undefined)
    properties.set('sasl.mechanism', mechanism).delete('sasl.mechanisms');
  if (properties.has('sasl.jaas.config')) {
    for (const key of ['sasl.username', 'sasl.password']) ignore(key, 'sasl.jaas.config applies');
  } else if (username === undefined) ignore('sasl.password', 'sasl.username is not set');
  else if (password === undefined) ignore('sasl.username', 'sasl.password is not set');
  else {
    properties.set('sasl.jaas.config', passwordLogin(username, password));
    properties.delete('sasl.username');
    properties.delete('sasl.password');
  }
}

/** Handles librdkafka's two ways to verify less of a broker's certificate. */
function translateVerification(properties: Map<string, string>, ignore: Ignore): void {
  const ofHostName = 'ssl.endpoint.identification.algorithm';
  if (properties.get(ofHostName)?.trim().toLowerCase() === 'none') properties.set(ofHostName, '');
  const ofChain = 'enable.ssl.certificate.verification';
  if (/^(?:false|f|0)\s*$/i.test(properties.get(ofChain) ?? ''))
    ignore(ofChain, 'certificates are always verified');
}

/** Replaces librdkafka's PEM files with Java's stores, unless the file configures those too. */
function translatePemFiles(
  properties: Map<string, string>,
  usesTls: boolean,
  ignore: Ignore,
): void {
  const given = [...properties.keys()];
  for (const [name, key] of PEM_PROPERTIES) {
    const path = properties.get(name)?.trim();
    const store = key.split('.', 2).join('.');
    const ofJava = given.find((it) => it.startsWith(store));
    const isCa = name === 'ssl.ca.location';
    const isRequired = usesTls && !isCa;
    // `probe` stands for the system's CAs, which are the default.
    if (!path || (isCa && path === 'probe')) properties.delete(name);
    else if (ofJava !== undefined) ignore(name, `${ofJava} applies`);
    else if (!isRequired && !statSync(path, { throwIfNoEntry: false })?.isFile())
      ignore(name, `${path} is not a file`);
    else properties.set(key, readUserPem(path)).set(`${store}.type`, 'PEM').delete(name);
  }
}
