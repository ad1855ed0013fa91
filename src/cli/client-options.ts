/**
 * Resolves how commands connect to a cluster. Every CLI client is built from the result, so every connection option
 * belongs here.
 */

import type { ClientOptions } from '../client/client.ts';
import { foreignClusterSecurity } from '../client/client-properties.ts';
import { securityProtocolOf } from '../protocol/config/endpoints.ts';
import { PEM_PROPERTIES } from '../protocol/config/librdkafka-properties.ts';
import { ClientFile, passwordLogin } from './client-file.ts';
import { DEFAULT_BOOTSTRAP_SERVERS, findProjectBroker } from './default-broker.ts';
import { parseUser } from './user-argument.ts';

export type ConnectionOptions = {
  readonly bootstrapServer?: string | undefined;
  /** A Java client properties file. Its performance and memory settings are ignored. */
  readonly commandConfig?: string | undefined;
  /** Client properties, which the file overrides. */
  readonly clientProperties?: ReadonlyMap<string, string> | undefined;
  /** The SASL credentials, as `NAME:PASSWORD`. `user`, `tls` and `tlsCa` override the properties file. */
  readonly user?: string | undefined;
  readonly tls?: boolean | undefined;
  /** A PEM file with the CA certificates to trust. */
  readonly tlsCa?: string | undefined;
  /** Whether this is a command's second cluster. The JAAS file of `KAFKA_OPTS` has the credentials of the first. */
  readonly isForeign?: boolean;
};

/** Environment variables that supply the bootstrap servers, in order of precedence. */
const VARIABLES = ['ODRADEK_BOOTSTRAP_SERVERS', 'KAFKA_BOOTSTRAP_SERVERS'];

export function clientOptions(
  options: ConnectionOptions,
  environment: NodeJS.ProcessEnv,
  defaults: ReadonlyMap<string, string> = new Map(),
): ClientOptions {
  const file = new ClientFile(options.commandConfig);
  const given = new Map([...defaults, ...(options.clientProperties ?? [])]);
  const named =
    options.bootstrapServer ??
    findBootstrapServers(environment) ??
    file.findAddress() ??
    (given.get('bootstrap.servers')?.trim() || undefined);
  const project = named === undefined ? findProjectBroker() : undefined;
  const bootstrapServers = named ?? project?.bootstrapServers ?? DEFAULT_BOOTSTRAP_SERVERS;
  const own = securityProperties(
    new Map([...given, ...file.properties]),
    file,
    { ...options, tlsCa: options.tlsCa ?? project?.caFile },
    environment,
  );
  const properties = options.isForeign ? foreignClusterSecurity(own ?? []) : own;
  return properties === undefined ? { bootstrapServers } : { bootstrapServers, properties };
}

/** Returns the bootstrap servers from the environment. An empty variable counts as unset. */
export function findBootstrapServers(environment: NodeJS.ProcessEnv): string | undefined {
  return VARIABLES.map((name) => environment[name]?.trim()).find((value) => value);
}

/** Merges the security options into the client properties. Returns undefined for plaintext without authentication. */
function securityProperties(
  properties: Map<string, string>,
  file: ClientFile,
  { user, tls, tlsCa }: ConnectionOptions,
  environment: NodeJS.ProcessEnv,
): ReadonlyMap<string, string> | undefined {
  const protocol = properties.get('security.protocol')?.trim().toUpperCase() || 'PLAINTEXT';
  const isEncrypted = protocol.endsWith('SSL') || tls === true || tlsCa !== undefined;
  const usesSasl = protocol.startsWith('SASL_') || user !== undefined;
  if (protocol === 'PLAINTEXT' && !isEncrypted && !usesSasl) return undefined;
  if (user !== undefined) {
    const { name, password } = parseUser(user, environment);
    properties.set('sasl.jaas.config', passwordLogin(name, password));
  }
  for (const name of PEM_PROPERTIES.keys()) properties.delete(name);
  if (isEncrypted)
    for (const [key, value] of file.readTlsFiles(tlsCa !== undefined)) properties.set(key, value);
  if (tlsCa !== undefined) {
    properties.delete('ssl.truststore.certificates');
    properties.delete('ssl.truststore.password');
    properties.set('ssl.truststore.type', 'PEM');
    properties.set('ssl.truststore.location', tlsCa);
  }
  if (isEncrypted || usesSasl) {
    properties.set('security.protocol', securityProtocolOf(usesSasl, isEncrypted));
  }
  return properties;
}

/** Returns the options with which an advised command reaches the same cluster, each after a space. */
export function clusterOptionsOf({ bootstrapServer, commandConfig }: ConnectionOptions): string {
  return (
    (bootstrapServer === undefined ? '' : ` -b ${bootstrapServer}`) +
    (commandConfig === undefined ? '' : ` --command-config ${commandConfig}`)
  );
}
