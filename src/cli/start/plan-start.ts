/** Translates the options of `odradek start` into the launcher's description. */
import type { OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { DEFAULT_HOST, isAnyHost } from '../../protocol/config/endpoints.ts';
import { isLoopback } from '../../services/client-listener.ts';
import { DEFAULT_CONNECT_PORT } from '../../services/default-ports.ts';
import { BROKERS_MAX, findPortsError } from '../../start/cluster-size.ts';
import type { DockerAddress } from '../../start/docker-listener.ts';
import type { TopicSteps } from '../../start/launch.ts';
import type { Passwords } from '../../start/security/node-security.ts';
import type { ServiceSpec } from '../../start/services/service-spec.ts';
import type { InitialTopics } from '../../testing/seeding/initial-topics.ts';
import {
  checkDataDirIsUsed,
  findMemoryOption,
  overridesOf,
  runsConnect,
} from './broker-options.ts';
import type { LoadedSnapshot } from './from-snapshot.ts';
import type { StartOptions } from './start.ts';

/** Converts the parsed options, and reads the snapshot and the topics that they name. */
export async function planStart(
  options: OptionValues,
  environment: Environment = process.env,
): Promise<StartOptions> {
  const { ports } = options;
  const snapshot = await findSnapshot(options);
  const brokers = clusterSizeOf(snapshot?.cluster?.brokerCount ?? options['brokers'], ports);
  // A container also takes the file from a variable, because its command line usually belongs to another image.
  const inContainer = options['container'] === true ? environment['ODRADEK_TOPICS_FILE'] : '';
  checkDataDirIsUsed(options);
  const docker = await dockerAddressOf(options);
  return {
    ...plainOptionsOf(options, environment),
    docker,
    cluster: brokers === undefined ? undefined : { brokers, ports },
    from: snapshot?.broker ?? snapshot?.cluster,
    users: await usersOf(options['user'], environment),
    services: servicesOf(options, environment, docker),
    topics: await readTopics(options['topic'], options['topics'] ?? (inContainer || undefined)),
  };
}

/** Returns the number of brokers of a cluster, or undefined for a single broker. Several `--ports` imply a cluster. */
function clusterSizeOf(
  brokers: number | undefined,
  ports: readonly number[] | undefined,
): number | undefined {
  if (ports === undefined) return brokers;
  const error = findPortsError(ports, brokers ?? Math.min(ports.length, BROKERS_MAX));
  if (error !== null) throw new UserError(`--ports ${error}`);
  return ports.length > 1 ? ports.length : brokers;
}

async function findSnapshot(options: OptionValues): Promise<LoadedSnapshot | null> {
  const {
    from,
    ports,
    brokers = ports?.length > 1 ? ports.length : undefined,
    dataDir,
    container,
  } = options;
  if (from === undefined) return null;
  if (dataDir !== undefined || container === true) {
    const other = container === true ? '--container' : '--data-dir';
    throw new UserError(
      `--from cannot be combined with ${other}: a snapshot is loaded into memory`,
    );
  }
  return (await import('./from-snapshot.ts')).loadSnapshot(from, brokers);
}

/** Returns the steps for the topics of `--topic` and of the file of `--topics`. */
export async function readTopics(
  listed: InitialTopics | undefined,
  path: string | undefined,
): Promise<TopicSteps | undefined> {
  if (listed === undefined && path === undefined) return undefined;
  const file =
    path === undefined
      ? undefined
      : (await import('../../testing/seeding/topics-file.ts')).readTopicsFile(path);
  const twice = Object.keys(listed ?? {}).find((name) => Object.hasOwn(file?.topics ?? {}, name));
  if (twice !== undefined) throw new UserError(`topic ${twice} is in both --topic and ${path}`);
  return (await import('../../testing/seeding/initial-topics.ts')).initialTopics(
    listed ?? {},
    file,
  );
}

async function usersOf(
  users: readonly string[],
  environment: Environment,
): Promise<Passwords | undefined> {
  if (users.length === 0) return undefined;
  const { parseUser } = await import('../user-argument.ts');
  const passwords = new Map(
    users.map((text) => parseUser(text, environment)).map(({ name, password }) => [name, password]),
  );
  if (passwords.size < users.length)
    throw new UserError('--user: a user name is specified more than once');
  return passwords;
}

async function dockerAddressOf(options: OptionValues): Promise<DockerAddress | undefined> {
  const { docker, dockerBind, host = DEFAULT_HOST } = options;
  if (docker === undefined) {
    if (dockerBind !== undefined) throw new UserError('--docker-bind requires --docker');
    return undefined;
  }
  // With `--host 0.0.0.0`, the user has already opened the broker on all interfaces.
  const chosen = dockerBind ?? (isAnyHost(host) ? host : undefined);
  if (chosen !== undefined) return { ...docker, bind: chosen, isExposed: !isLoopback(chosen) };
  const { findDockerBind } = await import('./docker-bind.ts');
  return { ...docker, bind: await findDockerBind(docker.host), isExposed: false };
}

function servicesOf(
  options: OptionValues,
  environment: Environment,
  docker: DockerAddress | undefined,
): ServiceSpec[] {
  const hosts =
    docker &&
    (isAnyHost(docker.bind) ? { host: docker.bind } : { otherHosts: [DEFAULT_HOST, docker.bind] });
  // The REST proxy uses the schema registry, so it starts after the registry.
  const services = (['schemaRegistry', 'rest'] as const)
    .filter((kind) => options[kind] !== undefined)
    .map((kind): ServiceSpec => ({ kind, ...hosts, port: options[kind], environment }));
  if (runsConnect(options)) {
    services.push({
      kind: 'connect',
      environment,
      port: options['connectPort'],
      defaultPort: DEFAULT_CONNECT_PORT,
      connectors: Array.isArray(options['connect']) ? options['connect'] : [],
      workerFile: options['connectWorker'],
      pluginFiles: options['connectPlugin'],
    });
  }
  return services;
}

function plainOptionsOf(options: OptionValues, environment: Environment): StartOptions {
  const overrides = overridesOf(options);
  const isInMemory = options['from'] !== undefined || findMemoryOption(options) !== null;
  return {
    host: options['host'],
    port: options['port'] ?? options['ports']?.[0],
    defaultPort: options['defaultPort'],
    quickRestart: options['quickRestart'],
    strict: options['strict'],
    shortWaits: options['shortWaits'],
    kafkaVersion: options['kafkaVersion'],
    tier: options['tier'],
    dataDir: options['dataDir'],
    memory: isInMemory || undefined,
    adminPort: options['adminPort'],
    console: options['console'],
    registry: options['registry'],
    configFile: options['config'],
    overrides,
    commandLineOverrides: {
      configs: overrides,
      replacedBecause:
        options['from'] === undefined ? 'the launcher sets it' : 'the snapshot decides it',
    },
    environment,
    logLevel: options['logLevel'],
    startupLogLevel: options['startupLogLevel'],
    testing: options['testing'],
    withParent: options['withParent'],
    withStdin: options['withStdin'],
    tls: options['tls'] === true ? 'stored' : undefined,
    record: options['record'],
    recordMegabytes: options['recordMegabytes'],
    member: options['member'] && { isLogPretty: options['member'] === 'pretty' },
  };
}
