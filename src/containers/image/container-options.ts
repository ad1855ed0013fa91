/**
 * Translates a container's input into node options. It accepts the variables, arguments and mounted files of the images
 * apache/kafka, confluentinc/cp-kafka, bitnami/kafka and wurstmeister/kafka. The translation is pure. Arguments override
 * variables, which override mounted files.
 */

import { join } from 'node:path/posix';
import { parseProperties, parsePropertyValue } from '../../base/text/properties.ts';
import { UserError } from '../../base/user-error.ts';
import { STANDARD_AUTHORIZER } from '../../broker/core/metadata/authorizer.ts';
import type { ConfigSources, Environment } from '../../platform/config/config-sources.ts';
import {
  configNameOf,
  propertiesFromEnvironment,
  variableOf,
} from '../../platform/config/environment.ts';
import { ZOOKEEPER_CONFIG } from '../../protocol/config/strict-mode.ts';
import { isLoopback } from '../../services/client-listener.ts';
import { findAccessConfig } from './access-control.ts';
import {
  BITNAMI_FILE_VARIABLE,
  BITNAMI_TLS_VARIABLE,
  bitnamiTlsConfigs,
  withBitnamiFileVariables,
  withBitnamiJaasFile,
} from './bitnami-files.ts';
import { addBitnamiUsers, BITNAMI_USER_VARIABLE } from './bitnami-users.ts';
import type { ContainerFiles, Warn } from './container-files.ts';
import {
  completeListeners,
  entriesOf,
  findHostClientAdvice,
  hostOf,
} from './container-listeners.ts';
import {
  DEFAULT_CLUSTER_ID,
  findDataDir,
  forceLogDir,
  readStoredIds,
  warnOfUnusedVolumes,
} from './data-volumes.ts';
import { isNonConfigVariable } from './non-config-variables.ts';
import {
  keepStoredId,
  translateWurstmeister,
  warnOfGuessedPort,
} from './wurstmeister-variables.ts';
import { completeQuorum, interBrokerName } from './zookeeper-cluster.ts';

export type ContainerInput = {
  readonly environment: Environment;
  /** The command-line arguments: variables such as `KAFKA_NUM_PARTITIONS=3`, or configs such as `num.partitions=3`. */
  readonly settings: ReadonlyMap<string, string>;
  /** A properties file that was already generated from the variables. If it is set, the environment is ignored. */
  readonly configFile?: string | undefined;
  readonly hostName: string;
  /** Returns the output of a shell command, such as that of `HOSTNAME_COMMAND`. */
  readonly run: (command: string) => string;
  readonly warn: Warn;
  /** Whether the caller sees the other containers, and itself connects the brokers that share a ZooKeeper. */
  readonly knowsPeers?: boolean;
  /** Whether the caller replaces the advertised address that the variables describe. */
  readonly replacesAddress?: boolean;
};

const CLUSTER_ID = 'odradek.cluster.id';
export const MOUNTED_CONFIGS = '/mnt/shared/config';
const SECRETS = '/etc/kafka/secrets';
/** Where bitnami/kafka and wurstmeister/kafka read a mounted `server.properties`. */
const UNREAD_CONFIGS: readonly string[] = [
  '/bitnami/kafka/config',
  '/opt/bitnami/kafka/config',
  '/opt/kafka/config',
];
const QUORUM_CONFIGS: readonly string[] = [
  'process.roles',
  'controller.listener.names',
  'controller.quorum.bootstrap.servers',
];
const ZOOKEEPER_VARIABLE = /^KAFKA_(?:CFG_)?ZOOKEEPER_/;
/** The authorizers that kept their ACLs in ZooKeeper. StandardAuthorizer has the same rules and configs. */
const ZOOKEEPER_AUTHORIZERS: readonly string[] = [
  'kafka.security.authorizer.AclAuthorizer',
  'kafka.security.auth.SimpleAclAuthorizer',
];

const SECRET_FILES: readonly (readonly [variable: string, config: string])[] = [
  ['KAFKA_SSL_KEYSTORE_FILENAME', 'ssl.keystore.location'],
  ['KAFKA_SSL_TRUSTSTORE_FILENAME', 'ssl.truststore.location'],
];
/** Variables that name a file with a password, and the config that receives it. */
const CREDENTIALS: readonly (readonly [variable: string, config: string])[] = [
  ['KAFKA_SSL_KEYSTORE_CREDENTIALS', 'ssl.keystore.password'],
  ['KAFKA_SSL_KEY_CREDENTIALS', 'ssl.key.password'],
  ['KAFKA_SSL_TRUSTSTORE_CREDENTIALS', 'ssl.truststore.password'],
];
const SECRET_VARIABLES: ReadonlySet<string> = new Set(
  [...SECRET_FILES, ...CREDENTIALS].map(([variable]) => variable),
);

/** Returns whether the key of a `KEY=VALUE` argument names a variable, as opposed to a config. */
export function isVariableName(key: string): boolean {
  return /^[A-Z0-9_]+$/.test(key);
}

/**
 * Returns the config sources of a container: the mounted file, the environment without irrelevant variables, and the
 * configs derived from them as overrides.
 */
export function containerOptions(input: ContainerInput, files: ContainerFiles): ConfigSources {
  const settings = [...input.settings];
  const isVariable = ([key]: readonly [string, string]): boolean => isVariableName(key);
  const direct: Environment = {
    ...(input.configFile === undefined ? input.environment : {}),
    ...Object.fromEntries(settings.filter(isVariable)),
  };
  const given = withBitnamiFileVariables(direct, files, input.warn);
  const paths = input.configFile === undefined ? findMountedConfigs(files) : [input.configFile];
  const inFiles = paths.flatMap((path) => [...parseProperties(files.readText(path))]);
  const others = new Map([...inFiles, ...settings]);
  const variables = withBitnamiJaasFile(
    translateWurstmeister(given, others, input.run, input.warn),
    files,
  );
  const names = [...others.keys(), ...Object.keys(variables)];
  const hasKeyStore = names.some((it) => /keystore.(?:location|key|filename)$/i.test(it));
  if (!input.replacesAddress && files.mounts.some(({ path }) => path.endsWith('/docker.sock')))
    warnOfGuessedPort(given, variables, input.warn);
  const ofConfigs = Object.entries(variables).filter(([name, value]) => {
    const isTranslated =
      SECRET_VARIABLES.has(name) ||
      BITNAMI_FILE_VARIABLE.test(name) ||
      BITNAMI_USER_VARIABLE.test(name) ||
      (!hasKeyStore && BITNAMI_TLS_VARIABLE.test(name));
    return !isTranslated && !isNonConfigVariable(name, value ?? '');
  });
  const environment = Object.fromEntries(ofConfigs.filter(([it]) => !ZOOKEEPER_VARIABLE.test(it)));
  const fromVariables = propertiesFromEnvironment(Object.fromEntries(ofConfigs));
  const said = new Map([...inFiles, ...fromVariables]);
  const properties = new Map(said);
  // Parse escapes as in a properties file, because Kafka's image copies each variable into such a file unescaped.
  for (const [key, text] of fromVariables) properties.set(key, parsePropertyValue(text));
  keepEmptyAlgorithm(properties, variables);
  const clusterId = variables['CLUSTER_ID']?.trim();
  if (clusterId) properties.set(CLUSTER_ID, uuidText(clusterId));
  for (const setting of settings) if (!isVariable(setting)) properties.set(...setting);
  if (input.knowsPeers) properties.delete('zookeeper.connect');
  if (properties.has('zookeeper.connect') && !properties.has(ZOOKEEPER_CONFIG))
    properties.set(ZOOKEEPER_CONFIG, 'true');
  completeNode(properties, { ...input, environment: given }, files);
  if (asksForTls(properties)) addSecrets(properties, variables, files);
  const ofBitnami =
    asksForTls(properties) && !hasKeyStore ? bitnamiTlsConfigs(variables, files) : [];
  for (const [key, value] of ofBitnami) if (!properties.has(key)) properties.set(key, value);
  addBitnamiUsers(properties, variables, input.warn);
  if (ZOOKEEPER_AUTHORIZERS.includes(properties.get('authorizer.class.name')?.trim() ?? '')) {
    properties.set('authorizer.class.name', STANDARD_AUTHORIZER);
  }
  if (input.configFile === undefined) warnOfTraps(properties, files, input.warn);
  for (const key of fromVariables.keys()) if (key.startsWith('zookeeper.')) properties.delete(key);
  if (paths.length > 1) return { environment, overrides: properties };
  // Pass only the configs that were derived or changed here as overrides. The others are read from their file or
  // variable again, so that an error can name that source.
  const followed = [...properties].filter(([key, value]) => said.get(key) !== value);
  return { configFile: paths[0], environment, overrides: new Map(followed) };
}

/**
 * Returns the mounted `server.properties`. If there is none, returns all other mounted properties files except those of
 * Log4j.
 */
function findMountedConfigs(files: ContainerFiles): string[] {
  const names = files.list(MOUNTED_CONFIGS).filter((name) => name.endsWith('.properties'));
  const main = 'server.properties';
  const read = names.includes(main) ? [main] : names.filter((name) => !name.includes('log4j'));
  return read.sort().map((name) => join(MOUNTED_CONFIGS, name));
}

/**
 * Keeps an empty `ssl.endpoint.identification.algorithm`, which disables host name verification. Other empty variables
 * count as unset.
 */
function keepEmptyAlgorithm(properties: Map<string, string>, variables: Environment): void {
  for (const [name, value] of Object.entries(variables)) {
    if (value !== '' || !/^KAFKA_.*SSL_ENDPOINT_IDENTIFICATION_ALGORITHM$/.test(name)) continue;
    properties.set(configNameOf(name), '');
  }
}

/** Converts a cluster id to URL-safe Base64 without padding. Some Testcontainers modules generate standard Base64. */
function uuidText(text: string): string {
  return text.replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
}

function asksForTls(properties: ReadonlyMap<string, string>): boolean {
  const keys = ['listeners', 'listener.security.protocol.map'];
  return keys.some((key) => /SSL\b/i.test(properties.get(key) ?? ''));
}

function addSecrets(
  properties: Map<string, string>,
  variables: Environment,
  files: ContainerFiles,
): void {
  for (const [variable, config] of SECRET_FILES) {
    const name = variables[variable];
    if (name) properties.set(config, join(SECRETS, name));
  }
  for (const [variable, config] of CREDENTIALS) {
    const name = variables[variable];
    if (name) properties.set(config, files.readText(join(SECRETS, name)).replace(/[\r\n]+$/, ''));
  }
}

/** Sets the data directory, the quorum of a node that does not describe one, and the cluster id. */
function completeNode(
  properties: Map<string, string>,
  { environment, configFile, hostName, warn, knowsPeers }: ContainerInput,
  files: ContainerFiles,
): void {
  forceLogDir(properties, files);
  const logDirs = properties.get('log.dirs') ?? properties.get('log.dir') ?? findDataDir(files);
  if (!properties.has('log.dir')) properties.set('log.dirs', logDirs);
  const directories = [...entriesOf(properties.get('metadata.log.dir')), ...entriesOf(logDirs)];
  const stored = readStoredIds(entriesOf(logDirs), files);
  const storedId = stored?.get('cluster.id');
  keepStoredId(properties, environment, stored?.get('node.id'), warn);
  const describesQuorum =
    QUORUM_CONFIGS.some((key) => properties.has(key)) ||
    /\bCONTROLLER:\/\//.test(properties.get('listeners') ?? '');
  // Only Bitnami's image has this variable, and it advertises the container's name by default.
  const defaultHost = environment['ALLOW_PLAINTEXT_LISTENER'] ? hostName : 'localhost';
  const advice = findHostClientAdvice(
    properties,
    defaultHost,
    variableOf('advertised.listeners', environment),
  );
  // A stack knows the published ports, and reports itself what the host cannot reach.
  if (advice !== null && !knowsPeers) warn(advice, 'note');
  completeListeners(properties, defaultHost);
  if (!describesQuorum) {
    const isSingle =
      storedId === properties.get(CLUSTER_ID)
        ? hasVotersInLog(directories[0] ?? '', files)
        : storedId !== DEFAULT_CLUSTER_ID;
    const storage = storedId === undefined ? 'new' : isSingle ? 'single' : 'member';
    completeQuorum(properties, { hostName, storage }, warn);
  } else if (properties.has('zookeeper.connect')) {
    warn('zookeeper.connect is ignored: Odradek does not use ZooKeeper');
  }
  // A configured cluster id applies only to a new cluster. A volume that is already formatted keeps its cluster id.
  if (storedId !== undefined) {
    properties.set(CLUSTER_ID, storedId);
  } else if (properties.has('controller.quorum.voters') && !properties.has(CLUSTER_ID)) {
    properties.set(CLUSTER_ID, DEFAULT_CLUSTER_ID);
  }
  if (configFile === undefined) warnOfUnusedVolumes(properties, directories, files, warn);
}

/** A node that formats itself without `controller.quorum.voters` records itself as the only voter in its log. */
function hasVotersInLog(metadataLogDir: string, files: ContainerFiles): boolean {
  const directory = join(metadataLogDir, '__cluster_metadata-0');
  if (!files.list(directory).includes('quorum-state')) return false;
  return /"data_version":\s*1/.test(files.readText(join(directory, 'quorum-state')));
}

/** Warns about mistakes after which the container looks healthy, but does not do what its settings say. */
function warnOfTraps(
  properties: ReadonlyMap<string, string>,
  files: ContainerFiles,
  warn: Warn,
): void {
  // `odradek compose` mounts Bitnami's file a second time, where it is read.
  const isMountedTwice =
    files.forcedLogDir !== undefined && files.list(MOUNTED_CONFIGS).includes('server.properties');
  for (const directory of isMountedTwice ? [] : UNREAD_CONFIGS) {
    if (!files.list(directory).includes('server.properties')) continue;
    const path = `${directory}/server.properties`;
    const problem = `${path} is not read: mount it in ${MOUNTED_CONFIGS}`;
    const key = findAccessConfig(parseProperties(files.readText(path)));
    if (key !== undefined && findAccessConfig(properties) === undefined)
      throw new UserError(`${problem}. Without its ${key}, every client would have full access`);
    warn(problem);
  }
  const inner = [interBrokerName(properties), 'CONTROLLER'];
  for (const listener of entriesOf(properties.get('listeners'))) {
    if (!isLoopback(hostOf(listener)) || inner.includes(listener.split('://')[0]!)) continue;
    const open = listener.replace(/:\/\/.*:/, '://0.0.0.0:');
    warn(`a published port cannot reach the listener ${listener}: use ${open} in KAFKA_LISTENERS`);
  }
}
