/**
 * Builds the properties that a node starts with. The sources, from lowest to highest precedence: single-node defaults,
 * a properties file, the environment, and options.
 */

import { resolveProviders } from '../platform/config/config-providers.ts';
import type { ConfigSources } from '../platform/config/config-sources.ts';
import { propertiesFromEnvironment } from '../platform/config/environment.ts';
import { readUserProperties } from '../platform/files/user-file.ts';
import { ConfigError } from '../protocol/config/config-value.ts';
import {
  DEFAULT_HOST,
  DEFAULT_PORT,
  hostAndPortText,
  isAnyHost,
  type SecurityProtocolName,
} from '../protocol/config/endpoints.ts';
import {
  SHORT_WAITS_CONFIG,
  STRICT_CONFIG,
  ZOOKEEPER_CONFIG,
} from '../protocol/config/strict-mode.ts';
import { KAFKA_VERSION_CONFIG } from '../protocol/kafka-release.ts';
import { developerDefaults } from './development-defaults.ts';
import { addDockerListener, checkNoOwnListeners, type DockerAddress } from './docker-listener.ts';
import { jaasFileProperties } from './jaas-file.ts';
import { shortWaitConfigs, type Wait, wantsEarlyFetchResponse } from './short-waits.ts';
import { applyTier } from './tier-properties.ts';

export type NodeOptions = ConfigSources & {
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  /** The port if neither `port` nor `listeners` is set. Default: 9092. */
  readonly defaultPort?: number | undefined;
  readonly dataDir?: string | undefined;
  readonly memory?: boolean | undefined;
  /** True sets `odradek.strict`. False is the same as no value. */
  readonly strict?: boolean | undefined;
  /** The default of `odradek.short.waits`. */
  readonly shortWaits?: boolean | undefined;
  /** Adds the `developerDefaults`, unless the configs describe a complete node. */
  readonly quickRestart?: boolean | undefined;
  /** Whether the node runs under `--container`. */
  readonly isContainer?: boolean | undefined;
  /** The size limit of the node's recording. */
  readonly recordMegabytes?: number | undefined;
  /** Adds a listener for clients in containers. */
  readonly docker?: DockerAddress | undefined;
  /** Sets `odradek.kafka.version`. */
  readonly kafkaVersion?: string | undefined;
  /** Sets `odradek.tier`. */
  readonly tier?: string | undefined;
  /** The port of the admin server, on 127.0.0.1. */
  readonly adminPort?: number | undefined;
  /** Starts an admin server on a free port unless one is configured. */
  readonly requiresAdmin?: boolean | undefined;
  /** Whether the admin server serves the web console. */
  readonly console?: boolean | undefined;
  /** The URL of a schema registry that stores its schemas in another cluster. Only the console uses it. */
  readonly registry?: string | undefined;
  /** The security settings of the default listener, which exists when no config sets `listeners`. */
  readonly security?: NodeSecurity | undefined;
};

export type NodeSecurity = {
  /** The security protocol of the listener. It is also the listener's name. */
  readonly protocol: SecurityProtocolName;
  readonly properties: ReadonlyMap<string, string>;
};

export const DEFAULT_DATA_DIR = './odradek-data';
/** The configs that name a node's directories. */
export const DIRECTORY_CONFIGS: readonly string[] = ['log.dirs', 'log.dir', 'metadata.log.dir'];
/** The port of the admin server if the console needs one and no port is set. */
const DEFAULT_ADMIN_PORT = 9644;
/**
 * The host that is advertised for a listener on a wildcard address, such as 0.0.0.0. Clients cannot connect to a
 * wildcard address, whereas `localhost` always works on the same machine.
 */
export const WILDCARD_ADVERTISED_HOST = 'localhost';

/** Set for a broker without a configured host, because `localhost` resolves to `::1` first on many machines. */
export const IPV6_LOOPBACK = 'odradek.ipv6.loopback';

/** The configs with which the internal topics work on one broker. */
export const SINGLE_REPLICAS: readonly (readonly [string, string])[] = [
  ['offsets.topic.replication.factor', '1'],
  ['transaction.state.log.replication.factor', '1'],
  ['transaction.state.log.min.isr', '1'],
  ['share.coordinator.state.topic.replication.factor', '1'],
  ['share.coordinator.state.topic.min.isr', '1'],
];

/**
 * The defaults of a single node: it is its own quorum, needs no controller listener, and its internal topics have one
 * replica. All other configs keep Kafka's defaults.
 */
const SINGLE_NODE: readonly (readonly [string, string])[] = [
  ['process.roles', 'broker,controller'],
  ['node.id', '1'],
  ['controller.listener.names', 'CONTROLLER'],
  ...SINGLE_REPLICAS,
];

/**
 * Returns the node's properties. Throws a `ConfigError` if options and configs conflict, and a `UserError` for an
 * unreadable file.
 */
export function nodeProperties(options: NodeOptions): Map<string, string> {
  const given = userProperties(options);
  // A config that sets `process.roles` counts as complete, so the single-node defaults do not apply.
  const isComplete = given.has('process.roles');
  const properties = new Map(isComplete ? [] : SINGLE_NODE);
  if (!isComplete) {
    properties.set('log.dirs', DEFAULT_DATA_DIR);
    if (given.has('broker.id')) properties.delete('node.id');
    if (given.has('zookeeper.connect')) properties.set(ZOOKEEPER_CONFIG, 'true');
    // Keep only `zookeeper.connect`, so that a ZooKeeper-era file causes one warning instead of one per setting.
    for (const key of given.keys()) {
      if (key.startsWith('zookeeper.') && key !== 'zookeeper.connect') given.delete(key);
    }
  }
  const waits = shortWaitConfigs(
    given,
    isComplete ? [] : defaultWaits(options),
    options.environment,
  );
  for (const [key, value] of waits) properties.set(key, value);
  for (const [key, value] of options.security?.properties ?? []) properties.set(key, value);
  for (const [key, value] of given) properties.set(key, value);
  // Kafka prefers `log.dirs` to `log.dir`, so the default `log.dirs` must not hide the user's `log.dir`.
  if (given.has('log.dir') && !given.has('log.dirs')) properties.delete('log.dirs');
  if (options.dataDir !== undefined) properties.set('log.dirs', options.dataDir);
  if (options.memory === true) properties.set('odradek.memory', 'true');
  setListeners(properties, options, isComplete);
  const fromJaas = jaasFileProperties(properties, options.environment?.['KAFKA_OPTS']);
  for (const [key, value] of fromJaas) properties.set(key, value);
  if (options.docker !== undefined) addDockerListener(properties, options.docker, 0);
  return properties;
}

function defaultWaits(options: NodeOptions): Wait[] {
  const waits: Wait[] = ['rebalanceDelay'];
  // A properties file must behave as it does on Apache Kafka.
  if (options.configFile === undefined) waits.push('heartbeats');
  if (wantsEarlyFetchResponse(options)) waits.push('earlyFetch');
  return waits;
}

/** Kafka configs by name. `{ 'num.partitions': 3 }` means the same as `num.partitions=3` in a properties file. */
export type ConfigOptions = Readonly<Record<string, string | number | boolean>>;

export function overridesFrom(config: ConfigOptions): Map<string, string> {
  const overrides = new Map<string, string>();
  for (const [key, value] of Object.entries(config)) {
    // Check the type at run time, because a JavaScript caller can pass any value.
    if (!['string', 'number', 'boolean'].includes(typeof value)) {
      const message = `${key} must be a string, a number or a boolean`;
      throw new ConfigError(key, String(value), message, 'a value as in server.properties');
    }
    overrides.set(key, String(value));
  }
  return overrides;
}

/** Returns the properties that the user has set, without any defaults. */
export function userProperties(options: NodeOptions): Map<string, string> {
  const { configFile, environment = {}, overrides = [] } = options;
  const inFile = configFile === undefined ? [] : readUserProperties(configFile);
  const said = [inFile, propertiesFromEnvironment(environment), overrides];
  const given = resolveProviders(new Map(said.flatMap((source) => [...source])), options);
  if (options.strict === true) given.set(STRICT_CONFIG, 'true');
  if (options.shortWaits !== undefined && !given.has(SHORT_WAITS_CONFIG))
    given.set(SHORT_WAITS_CONFIG, String(options.shortWaits));
  if (options.kafkaVersion !== undefined) given.set(KAFKA_VERSION_CONFIG, options.kafkaVersion);
  if (options.quickRestart === true && !given.has('process.roles'))
    for (const [key, value] of developerDefaults(given)) if (!given.has(key)) given.set(key, value);
  if (options.docker !== undefined) checkNoOwnListeners(given);
  applyTier(given, options.tier, environment);
  const key = 'odradek.admin.listener';
  if (options.adminPort !== undefined) given.set(key, `${DEFAULT_HOST}:${options.adminPort}`);
  if (options.console !== undefined) given.set('odradek.console', String(options.console));
  const needsAdmin = given.get('odradek.console')?.trim().toLowerCase() === 'true';
  if (needsAdmin && !given.has(key)) given.set(key, `${DEFAULT_HOST}:${DEFAULT_ADMIN_PORT}`);
  if (options.requiresAdmin === true && !given.has(key)) given.set(key, `${DEFAULT_HOST}:0`);
  const registryKey = 'odradek.console.registry';
  if (options.registry !== undefined) {
    if (!needsAdmin) {
      const message = '--registry requires --console';
      throw new ConfigError(registryKey, null, message, 'not set, unless odradek.console is true');
    }
    given.set(registryKey, options.registry);
  }
  checkRegistry(registryKey, given.get(registryKey)?.trim() ?? '');
  return given;
}

function checkRegistry(key: string, url: string): void {
  if (url === '' || (/^https?:/i.test(url) && URL.canParse(url))) return;
  const message = `invalid schema registry URL "${url}": expected http://host:port`;
  throw new ConfigError(key, url, message, 'http://host:port');
}

function setListeners(
  properties: Map<string, string>,
  options: NodeOptions,
  isComplete: boolean,
): void {
  const { host, port, security } = options;
  const isAsked = host !== undefined || port !== undefined || security !== undefined;
  if (properties.has('listeners')) {
    if (!isAsked) return;
    const key = 'listeners';
    const unheard = security === undefined ? '--host and --port' : '--user and --tls (users, tls)';
    const message = `${unheard} cannot be used when the config sets listeners`;
    const valid = '--override listeners=NAME://host:port';
    throw new ConfigError(key, properties.get(key)!, message, valid);
  }
  if (isComplete && !isAsked) return;
  const listenHost = host ?? DEFAULT_HOST;
  const listenPort = port ?? options.defaultPort ?? DEFAULT_PORT;
  const name = security?.protocol ?? 'PLAINTEXT';
  properties.set('listeners', `${name}://${hostAndPortText(listenHost, listenPort)}`);
  if (host === undefined && !properties.has(IPV6_LOOPBACK)) properties.set(IPV6_LOOPBACK, 'true');
  if (isAnyHost(listenHost) && !properties.has('advertised.listeners')) {
    properties.set('advertised.listeners', `${name}://${WILDCARD_ADVERTISED_HOST}:${listenPort}`);
  }
}
