/**
 * Translates a container's input into node options. It accepts the variables, arguments and mounted files of the images
 * apache/kafka, confluentinc/cp-kafka and bitnami/kafka. The translation is pure. Arguments override variables, which
 * override mounted files.
 */
import { join } from 'node:path/posix';
import { parseProperties, parsePropertyValue } from '../../base/text/properties.ts';
import { META_PROPERTIES_FILE } from '../../broker/storage/meta-properties.ts';
import type { ConfigSources, Environment } from '../../platform/config/config-sources.ts';
import { configNameOf, propertiesFromEnvironment } from '../../platform/config/environment.ts';
import { completeListeners, entriesOf } from './container-listeners.ts';
import { isNonConfigVariable } from './non-config-variables.ts';

export type ContainerInput = {
  readonly environment: Environment;
  /** The command-line arguments: variables such as `KAFKA_NUM_PARTITIONS=3`, or configs such as `num.partitions=3`. */
  readonly settings: ReadonlyMap<string, string>;
  /** A properties file that was already generated from the variables. If it is set, the environment is ignored. */
  readonly configFile?: string | undefined;
};

/** Read access to the container's file system. */
export type ContainerFiles = {
  exists(directory: string): boolean;
  /** Returns the file names in a directory, or none if it does not exist. */
  list(directory: string): readonly string[];
  /** Returns a file's text. Throws a `UserError` if it cannot be read. */
  readText(path: string): string;
};

const CLUSTER_ID = 'odradek.cluster.id';
const DATA_DIR = '/var/lib/kafka/data';
/** The default data directories of other images. They exist in this image only if a volume is mounted there. */
const OTHER_IMAGE_DATA_DIRS: readonly (readonly [volume: string, dataDir: string])[] = [
  ['/tmp/kraft-combined-logs', '/tmp/kraft-combined-logs'],
  ['/bitnami/kafka', '/bitnami/kafka/data'],
];
const MOUNTED_CONFIGS = '/mnt/shared/config';
const SECRETS = '/etc/kafka/secrets';
/**
 * The cluster id that is used if no environment variable sets one. It is a constant, so that all nodes get the same id.
 * The apache/kafka image has such a default too.
 */
const DEFAULT_CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';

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

/**
 * Returns the config sources of a container: the mounted file, the environment without irrelevant variables, and the
 * configs derived from them as overrides.
 */
export function containerOptions(input: ContainerInput, files: ContainerFiles): ConfigSources {
  const settings = [...input.settings];
  const isVariable = ([key]: readonly [string, string]): boolean => /^[A-Z0-9_]+$/.test(key);
  const variables: Environment = {
    ...(input.configFile === undefined ? input.environment : {}),
    ...Object.fromEntries(settings.filter(isVariable)),
  };
  const environment = Object.fromEntries(
    Object.entries(variables).filter(([name, value]) => {
      return !SECRET_VARIABLES.has(name) && !isNonConfigVariable(name, value ?? '');
    }),
  );
  const paths = input.configFile === undefined ? findMountedConfigs(files) : [input.configFile];
  const fromVariables = propertiesFromEnvironment(environment);
  const said = new Map([
    ...paths.flatMap((path) => [...parseProperties(files.readText(path))]),
    ...fromVariables,
  ]);
  const properties = new Map(said);
  // Parse escapes as in a properties file, because Kafka's image copies each variable into such a file unescaped.
  for (const [key, text] of fromVariables) properties.set(key, parsePropertyValue(text));
  keepEmptyAlgorithm(properties, variables);
  const clusterId = variables['CLUSTER_ID']?.trim();
  if (clusterId) properties.set(CLUSTER_ID, uuidText(clusterId));
  for (const setting of settings) if (!isVariable(setting)) properties.set(...setting);
  completeListeners(properties);
  if (asksForTls(properties)) addSecrets(properties, variables, files);
  completeStorage(properties, files);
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

function completeStorage(properties: Map<string, string>, files: ContainerFiles): void {
  const logDirs = properties.get('log.dirs') ?? properties.get('log.dir') ?? findDataDir(files);
  if (!properties.has('log.dir')) properties.set('log.dirs', logDirs);
  // A configured cluster id applies only to a new cluster. A volume that is already formatted keeps its cluster id.
  const formatted = entriesOf(logDirs).find((directory) => {
    return files.list(directory).includes(META_PROPERTIES_FILE);
  });
  if (formatted !== undefined) {
    const meta = parseProperties(files.readText(join(formatted, META_PROPERTIES_FILE)));
    properties.set(CLUSTER_ID, meta.get('cluster.id') ?? '');
  } else if (properties.has('controller.quorum.voters') && !properties.has(CLUSTER_ID)) {
    properties.set(CLUSTER_ID, DEFAULT_CLUSTER_ID);
  }
}

/**
 * Returns the default data directory. A volume mounted for another image is preferred, or the data would be lost with
 * the container.
 */
function findDataDir(files: ContainerFiles): string {
  const mounted = OTHER_IMAGE_DATA_DIRS.find(([volume]) => files.exists(volume));
  return mounted?.[1] ?? DATA_DIR;
}
