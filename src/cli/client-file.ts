/** Reads the file of `--command-config`: the properties of a Java client or of librdkafka. Only connection settings are used. */
import { nearestWord } from '../base/text/nearest-word.ts';
import { UserError } from '../base/user-error.ts';
import { unknownConfigText } from '../broker/core/config/config-effects.ts';
import { readPropertiesFile } from '../platform/config/config-providers.ts';
import { configOriginFinder } from '../platform/config/config-sources.ts';
import { readUserPem } from '../platform/files/user-file.ts';
import { readCaCertificates } from '../platform/tls/ca-location.ts';
import { configDefinitions, findBrokerDefinition } from '../protocol/config/config-definitions.ts';
import {
  PEM_PROPERTIES,
  RENAMED_PROPERTIES,
  UNSUPPORTED_PROPERTIES,
} from '../protocol/config/librdkafka-properties.ts';
import { jaasConfigText } from '../protocol/sasl/jaas.ts';
import { BEARER_MODULE, SCRAM_MODULE } from '../protocol/sasl/login-modules.ts';
import { printNote } from './output.ts';

const CONNECTION = /^(security|sasl|ssl)\./;
const ADDRESS = 'bootstrap.servers';
const BROKER_LIST = 'metadata.broker.list';
/** Matches other programs' names for the address, such as `spring.kafka.bootstrap-servers`. */
const OTHER_ADDRESS = /(?:^|[._])(?:bootstrap[._-]?(?:servers?|controllers)|broker[._-]list)$/i;
const CA = 'ssl.ca.location';
const CRL = 'ssl.crl.location';
/** Connection properties of clients that have no broker config of the same name. */
const CLIENT_ONLY_KEYS: readonly string[] = [
  ADDRESS,
  BROKER_LIST,
  'security.protocol',
  'sasl.mechanism',
  'sasl.oauthbearer.header.urlencode',
  CRL,
  ...PEM_PROPERTIES.keys(),
];
/**
 * The largest edit distance from a known connection property at which a key is reported as a typo. A key that differs
 * more is probably one of the many other client configs.
 */
const TYPO_DISTANCE_MAX = 2;

export class ClientFile {
  /** The properties under Java's names. librdkafka's PEM files are not read yet. */
  readonly properties: Map<string, string>;
  private readonly originOf: (key: string) => string | undefined;

  /** Warns on standard error about misspelled keys: `security.protocl=SSL` must not silently result in plaintext. */
  constructor(path: string | undefined) {
    this.properties = path === undefined ? new Map() : readPropertiesFile(path);
    this.originOf = configOriginFinder({ configFile: path });
    if (path === undefined) return;
    this.translateNames();
    this.translatePassword();
    this.translateOidc();
    this.translateVerification();
    for (const [key, reason] of UNSUPPORTED_PROPERTIES) this.ignore(key, reason);
    this.noteUnknownKeys();
  }

  /** Returns the bootstrap servers, if the file has any. Throws if the command could reach a broker that is not meant. */
  findAddress(): string | undefined {
    // librdkafka skips the empty entry after a final comma.
    const [ofJava, ofLibrdkafka] = [ADDRESS, BROKER_LIST].map((key) =>
      this.properties
        .get(key)
        ?.match(/[^\s,](?:[^,]*[^\s,])?/g)
        ?.join(),
    );
    if (ofJava !== undefined && ofLibrdkafka !== undefined && ofJava !== ofLibrdkafka)
      throw this.refuse(BROKER_LIST, `${ADDRESS} names other brokers: remove one of the two`);
    const address = ofJava ?? ofLibrdkafka;
    if (address !== undefined) return address;
    const names = [ADDRESS, BROKER_LIST];
    const [other] =
      [...this.properties].find(
        ([key, value]) =>
          value.trim() !== '' &&
          findBrokerDefinition(key) === undefined &&
          (OTHER_ADDRESS.test(key) || nearestWord(key, names, TYPO_DISTANCE_MAX) !== null),
      ) ?? [];
    if (other === undefined) return undefined;
    throw this.refuse(other, `this is not read as the address: set ${ADDRESS}, or use -b`);
  }

  /** Reads librdkafka's PEM files into Java's stores. Only a TLS connection needs them, and another CA replaces the file's. */
  readTlsFiles(hasOtherCa: boolean): Map<string, string> {
    if (this.properties.get(CRL)?.trim())
      throw this.refuse(CRL, 'revocation lists are not supported: remove the line');
    const stores = new Map<string, string>();
    for (const [name, key] of PEM_PROPERTIES) {
      const path = this.properties.get(name)?.trim();
      // `probe` stands for the system's CAs, which are the default.
      if (!path || (name === CA && (hasOtherCa || path === 'probe'))) continue;
      const other = [storeKey(key, 'location'), key].find((it) => this.properties.has(it));
      if (other !== undefined) {
        this.ignore(name, `${other} applies`);
        continue;
      }
      try {
        stores.set(key, name === CA ? readCaCertificates(path) : readUserPem(path));
      } catch (error) {
        throw error instanceof UserError ? this.refuse(name, error.message) : error;
      }
      stores.set(storeKey(key, 'type'), 'PEM');
    }
    return stores;
  }

  /** Gives librdkafka's properties Java's names, unless the file has those too. */
  private translateNames(): void {
    const { properties } = this;
    for (const [name, key] of RENAMED_PROPERTIES) {
      const value = properties.get(name);
      if (value === undefined) continue;
      const isPem = name.endsWith('.pem');
      const rivals = isPem ? [key, storeKey(key, 'location')] : [key];
      const other = rivals.find((it) => properties.has(it));
      if (other !== undefined) this.ignore(name, `${other} applies`);
      else {
        properties.set(key, value).delete(name);
        if (isPem) properties.set(storeKey(key, 'type'), 'PEM');
      }
    }
  }

  private translatePassword(): void {
    // kcat drops the spaces at the end of a line.
    const [username, password] = ['username', 'password'].map((it) =>
      this.properties.get(`sasl.${it}`)?.replace(/(?<![ \t])[ \t]+$/, ''),
    );
    if (this.properties.has('sasl.jaas.config')) {
      for (const key of ['sasl.username', 'sasl.password'])
        this.ignore(key, 'sasl.jaas.config applies');
    } else if (username === undefined) this.ignore('sasl.password', 'sasl.username is not set');
    else if (password === undefined) this.ignore('sasl.username', 'sasl.password is not set');
    else {
      this.properties.set('sasl.jaas.config', passwordLogin(username, password));
      this.properties.delete('sasl.username');
      this.properties.delete('sasl.password');
    }
  }

  /** librdkafka's OIDC login needs no JAAS module, and has the SASL extensions in a property. */
  private translateOidc(): void {
    const { properties } = this;
    const [method, extensions] = ['sasl.oauthbearer.method', 'sasl.oauthbearer.extensions'];
    const isOidc = properties.get(method)?.trim().toLowerCase() === 'oidc';
    if (properties.has('sasl.jaas.config')) this.ignore(extensions, 'sasl.jaas.config applies');
    else if (!isOidc) this.ignore(extensions, `${method} is not oidc`);
    else {
      const pairs = [...(properties.get(extensions) ?? '').matchAll(/([^,=\s]+)=([^,]*)/g)];
      const options = new Map(pairs.map(([, name, value]) => [`extension_${name}`, value!.trim()]));
      properties.set('sasl.jaas.config', jaasConfigText({ name: BEARER_MODULE, options }));
      properties.delete(extensions);
    }
    properties.delete(method);
  }

  /** Handles librdkafka's two ways to verify less of a broker's certificate. */
  private translateVerification(): void {
    const { properties } = this;
    const ofHostName = 'ssl.endpoint.identification.algorithm';
    if (properties.get(ofHostName)?.trim().toLowerCase() === 'none') properties.set(ofHostName, '');
    const ofChain = 'enable.ssl.certificate.verification';
    if (/^(?:false|f|0)\s*$/i.test(properties.get(ofChain) ?? ''))
      this.ignore(ofChain, 'certificates are always verified');
  }

  private noteUnknownKeys(): void {
    const ofBrokers = [...configDefinitions('broker').keys()].filter((key) => CONNECTION.test(key));
    const known = [...CLIENT_ONLY_KEYS, ...ofBrokers];
    for (const key of this.properties.keys()) {
      if (known.includes(key)) continue;
      if (!CONNECTION.test(key) && nearestWord(key, known, TYPO_DISTANCE_MAX) === null) continue;
      printNote(unknownConfigText(key, this.originOf(key), known));
    }
  }

  /** Removes a property with a warning, if the file has it. */
  private ignore(key: string, reason: string): void {
    if (this.properties.delete(key))
      printNote(`${key} is ignored (from ${this.originOf(key)}): ${reason}`);
  }

  private refuse(key: string, why: string): UserError {
    return new UserError(`${this.originOf(key)}: ${key}: ${why}`);
  }
}

/** Returns another property of the same key store or trust store. */
function storeKey(key: string, suffix: 'location' | 'type'): string {
  return `${key.split('.', 2).join('.')}.${suffix}`;
}

/** Returns the `sasl.jaas.config` of a user. Any of Kafka's login modules works, because the mechanism is chosen separately. */
export function passwordLogin(username: string, password: string): string {
  const options = new Map(Object.entries({ username, password }));
  return jaasConfigText({ name: SCRAM_MODULE, options });
}

/** Returns the name under which the file sets one of Java's properties, which may be librdkafka's name. */
export function nameInClientFile(key: string, configFile: string): string {
  const others = [...RENAMED_PROPERTIES, ...PEM_PROPERTIES].filter(([, ofJava]) => ofJava === key);
  const originOf = configOriginFinder({ configFile });
  return [key, ...others.map(([name]) => name)].find((it) => originOf(it) !== configFile) ?? key;
}
