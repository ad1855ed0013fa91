/**
 * The files that bitnami/kafka reads: the values of variables, and the JAAS file and the key stores, which it finds by
 * their paths. Explicit configs take precedence over those two.
 */
import { UserError } from '../../base/user-error.ts';
import { RefusalError } from '../../interpreter/errors.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { JAAS_FILE_PROPERTY } from '../../platform/config/java-options.ts';
import type { ContainerFiles, Warn } from './container-files.ts';

export const BITNAMI_TLS_VARIABLE: RegExp =
  /^KAFKA_(?:CERTIFICATE_PASSWORD|TLS_(?:TYPE|TRUSTSTORE_FILE|(?:\w+_)?CLIENT_AUTH))$/;
const DIRECTORIES: readonly string[] = ['/bitnami/kafka/config', '/opt/bitnami/kafka/config'];

/** The names in `kafka_env_vars` of the image's `kafka-env.sh`, in its releases 3 and 4, without `KAFKA_`. */
const READ_FROM_FILES: readonly string[] = [
  'CLIENT_(?:USERS|PASSWORDS|LISTENER_NAME)|(?:INTER_BROKER|CONTROLLER)_(?:USER|PASSWORD)',
  'CERTIFICATE_PASSWORD|TLS_(?:TYPE|TRUSTSTORE_FILE|CLIENT_AUTH)',
  '(?:HEAP_)?OPTS|(?:KRAFT_)?CLUSTER_ID|ENABLE_KRAFT|INITIAL_CONTROLLERS|SKIP_KRAFT_STORAGE_INIT|MOUNTED_CONF_DIR',
  'CFG_(?:(?:ADVERTISED_)?LISTENERS|ZOOKEEPER_CONNECT|AUTO_CREATE_TOPICS_ENABLE|MAX_(?:REQUEST_SIZE|PARTITION_FETCH_BYTES))',
  'CFG_SASL_(?:ENABLED_MECHANISMS|MECHANISM_INTER_BROKER_PROTOCOL)',
];
/** Matches `NAME_FILE`, and captures `NAME`. It omits ZooKeeper's credentials, which have no effect. */
export const BITNAMI_FILE_VARIABLE: RegExp = new RegExp(
  `^(ALLOW_PLAINTEXT_LISTENER|KAFKA_(?:${READ_FROM_FILES.join('|')}))_FILE$`,
);

/** Overrides each `NAME` with the content of `NAME_FILE`. Like the image, it skips an unreadable file with a warning. */
export function withBitnamiFileVariables(
  variables: Environment,
  files: ContainerFiles,
  warn: Warn,
): Environment {
  const result = { ...variables };
  for (const [variable, path] of Object.entries(variables)) {
    const name = BITNAMI_FILE_VARIABLE.exec(variable)?.[1];
    if (name === undefined || !path) continue;
    try {
      result[name] = files.readText(path).replace(/\n+$/, '');
    } catch (error) {
      if (!(error instanceof UserError) || error instanceof RefusalError) throw error;
      warn(`${variable} is ignored: ${error.message}`);
    }
  }
  return result;
}

/** Adds `kafka_jaas.conf` to `KAFKA_OPTS`, unless the variables define the users. Java takes the last such option. */
export function withBitnamiJaasFile(variables: Environment, files: ContainerFiles): Environment {
  const path = findFile('', 'kafka_jaas.conf', files);
  if (
    path === undefined ||
    Object.keys(variables).some((it) => /^KAFKA_\w+_USERS?$/.test(it) && !it.includes('SUPER'))
  )
    return variables;
  return {
    ...variables,
    KAFKA_OPTS: `-D${JAAS_FILE_PROPERTY}=${path} ${variables['KAFKA_OPTS'] ?? ''}`,
  };
}

/** Returns the TLS configs, or none if the container has no key store where the image expects one. */
export function bitnamiTlsConfigs(
  variables: Environment,
  files: ContainerFiles,
): Map<string, string> {
  const find = (name: string): string | undefined => findFile('/certs', `kafka.${name}`, files);
  const read = (path: string | undefined): string | undefined => path && files.readText(path);
  const isPem = variables['KAFKA_TLS_TYPE']?.toUpperCase() === 'PEM';
  const keyStore = find(isPem ? 'keystore.pem' : 'keystore.jks');
  if (keyStore === undefined) return new Map();
  const trustStore =
    variables['KAFKA_TLS_TRUSTSTORE_FILE'] || find(isPem ? 'truststore.pem' : 'truststore.jks');
  const password = variables['KAFKA_CERTIFICATE_PASSWORD'];
  const stores = isPem
    ? {
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.certificate.chain': read(keyStore),
        'ssl.keystore.key': read(find('keystore.key')),
        'ssl.truststore.type': 'PEM',
        'ssl.truststore.certificates': read(trustStore),
      }
    : {
        'ssl.keystore.location': keyStore,
        'ssl.keystore.password': password,
        'ssl.truststore.location': trustStore,
        'ssl.truststore.password': trustStore && password,
      };
  const configs: Record<string, string | undefined> = {
    ...stores,
    'ssl.key.password': password,
    'ssl.client.auth': variables['KAFKA_TLS_CLIENT_AUTH'] || 'required',
  };
  for (const [name, value] of Object.entries(variables)) {
    const listener = /^KAFKA_TLS_(\w+)_CLIENT_AUTH$/.exec(name)?.[1];
    if (listener !== undefined)
      configs[`listener.name.${listener.toLowerCase()}.ssl.client.auth`] = value;
  }
  return new Map(
    Object.entries(configs).flatMap(([key, value]) => (value ? [[key, value] as const] : [])),
  );
}

function findFile(folder: string, name: string, files: ContainerFiles): string | undefined {
  const directory = DIRECTORIES.find((it) => files.list(it + folder).includes(name));
  return directory && `${directory}${folder}/${name}`;
}
