/** Defines `odradek start` and its options, and selects what it runs: a broker, a cluster or a container's entry point. */

import { type Command, Option, type OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { onFirstClient } from '../../platform/process/first-client.ts';
import { BROKERS_MAX, findPortsError } from '../../start/cluster-size.ts';
import type { NodeOptions } from '../../start/node-properties.ts';
import { type Announcer, printAnnouncement } from './announce.ts';
import {
  addBrokerOptions,
  parsedOptionsOf,
  refuseOptionsAsValues,
  runsConnect,
} from './broker-options.ts';
import type { LoadedSnapshot } from './from-snapshot.ts';
import type { ServiceStarter } from './service-group.ts';
import { announceToParent, takeInheritedOptions, tellParent } from './spawn-start.ts';
import type { StartOptions } from './start.ts';
import type { SecuredStart } from './start-security.ts';
import type { TopicsFile } from './topics-file.ts';

export function addStart(program: Command): void {
  const start = program
    .command('start')
    .description('Start a broker. Without --config, it runs as a single-node cluster.');
  refuseOptionsAsValues(addBrokerOptions(start, false))
    .addOption(
      new Option('--member <log>', 'run as a child of --brokers')
        .choices(['pretty', 'json'])
        .hideHelp(),
    )
    .addOption(
      new Option(
        '--detach',
        'run in the background, and return when the broker is ready',
      ).conflicts(['withParent', 'withStdin', 'printConfig']),
    )
    .option('--with-parent', 'shut down when the parent process exits')
    .option('--with-stdin', 'shut down when standard input closes')
    .option('--json', 'print all addresses as one line of JSON')
    .option('--container', 'accept the settings of Kafka container images: see docker/README.md')
    .option('--print-config', 'with --container: print the config, including passwords, and exit')
    .argument('[settings...]', 'with --container: environment variables or configs, as KEY=VALUE')
    .addHelpText('after', '\nKAFKA_* environment variables set configs: KAFKA_NUM_PARTITIONS=3.')
    .action(async (settings: string[], _, command: Command) => {
      const inherited = takeInheritedOptions();
      const options = { ...parsedOptionsOf(command), ...inherited };
      if (inherited !== null) onFirstClient(() => tellParent({ event: 'client' }));
      if (inherited === null && options['detach'] === true) {
        await (await import('../detached/detach.ts')).startDetached(settings, options);
      } else {
        await runStart(settings, options, await announcerOf(options, inherited !== null));
      }
    });
}

async function announcerOf(options: OptionValues, isChild: boolean): Promise<Announcer> {
  if (options['detach'] === true) {
    return (await import('../detached/detach.ts')).detachedAnnouncer(options['startupLog']);
  }
  if (isChild) return announceToParent;
  return (announcement) => printAnnouncement(announcement, options['json'] === true);
}

/** What the options of `start` ask for. */
export type StartPlan = {
  readonly options: StartOptions;
  /** The size of the cluster, or undefined for a single broker. */
  readonly brokers: number | undefined;
  readonly snapshot: LoadedSnapshot | null;
};

/** Converts the parsed options, and reads the files that they name. */
export async function planStart(options: OptionValues): Promise<StartPlan> {
  const { splitKeyValue } = await import('../key-values.ts');
  const snapshot = await findSnapshot(options);
  const brokers = clusterSizeOf(
    snapshot?.cluster?.brokerCount ?? options['brokers'],
    options['ports'],
  );
  const given = startOptionsOf(options, (options['override'] as string[]).map(splitKeyValue));
  const secured = await secure(given, { user: options['user'], tls: options['tls'], brokers });
  const services = await servicesOf(options, secured);
  const topicsFile = await findTopicsFile(options);
  const from = snapshot?.broker;
  return { options: { ...given, ...secured, services, topicsFile, from }, brokers, snapshot };
}

async function runStart(
  settings: string[],
  options: OptionValues,
  announce: Announcer,
): Promise<void> {
  const { start } = await import('./start.ts');
  const { options: planned, brokers, snapshot } = await planStart(options);
  const startOptions = { ...planned, announce };
  if (options['container'] === true || options['printConfig'] === true || settings.length > 0) {
    const { runContainer } = await import('./container.ts');
    await runContainer(startOptions, settings, { ...options, brokers });
  } else if (brokers === undefined) {
    await start(startOptions);
  } else if (options['recordMegabytes'] !== undefined) {
    throw new UserError('--record-megabytes cannot be combined with --brokers');
  } else if (options['testing'] === true) {
    const { runTestingCluster } = await import('./start-testing-cluster.ts');
    await runTestingCluster(startOptions, brokers, snapshot?.cluster);
  } else if (snapshot !== null) {
    throw new UserError('--from requires --testing for a cluster');
  } else {
    await (await import('./start-cluster.ts')).startCluster(startOptions, brokers);
  }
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

/** A container also takes the file from a variable, because its command line usually belongs to another image. */
async function findTopicsFile(options: OptionValues): Promise<TopicsFile | undefined> {
  const inContainer = options['container'] === true ? process.env['ODRADEK_TOPICS_FILE'] : '';
  const path: string | undefined = options['topics'] ?? (inContainer || undefined);
  if (path === undefined) return undefined;
  const file = (await import('./topics-file.ts')).readTopicsFile(path);
  const twice = Object.keys(options['topic'] ?? {}).find((name) =>
    Object.hasOwn(file.topics, name),
  );
  if (twice !== undefined) throw new UserError(`topic ${twice} is in both --topic and ${path}`);
  return file;
}

async function servicesOf(
  options: OptionValues,
  secured: SecuredStart | undefined,
): Promise<ServiceStarter[]> {
  const {
    schemaRegistry,
    rest,
    connect,
    connectPort: port,
    connectWorker,
    connectPlugin,
  } = options;
  const services: ServiceStarter[] = [];
  if (schemaRegistry !== undefined) {
    const { registryService } = await import('./registry-service.ts');
    services.push(registryService({ port: schemaRegistry, secured }));
  }
  // The REST proxy uses the schema registry, so it starts after the registry.
  if (rest !== undefined) {
    const { restService } = await import('./rest-service.ts');
    services.push(restService({ port: rest, secured }));
  }
  if (runsConnect(options)) {
    const { connectService } = await import('./connect-service.ts');
    const files = Array.isArray(connect) ? connect : [];
    services.push(
      connectService({
        files,
        port,
        workerFile: connectWorker,
        pluginFiles: connectPlugin,
        secured,
      }),
    );
  }
  return services;
}

/** Converts the parsed options to `StartOptions`, except for `--user` and `--tls`. */
function startOptionsOf(
  options: OptionValues,
  overrides: readonly (readonly [string, string])[],
): StartOptions {
  return {
    host: options['host'],
    port: options['port'] ?? options['ports']?.[0],
    ports: options['ports'],
    defaultPort: options['defaultPort'],
    strict: options['strict'],
    kafkaVersion: options['kafkaVersion'],
    tier: options['tier'],
    dataDir: options['dataDir'],
    memory: options['from'] === undefined ? options['memory'] : true,
    adminPort: options['adminPort'],
    console: options['console'],
    registry: options['registry'],
    configFile: options['config'],
    overrides: new Map(overrides),
    environment: process.env,
    logLevel: options['logLevel'],
    startupLogLevel: options['startupLogLevel'],
    testing: options['testing'],
    withParent: options['withParent'],
    withStdin: options['withStdin'],
    topics: options['topic'],
    servicePorts: {
      'schema registry': options['schemaRegistry'],
      'REST proxy': options['rest'],
      'Connect REST API': options['connectPort'],
    },
    record: options['record'],
    recordMegabytes: options['recordMegabytes'],
    member: options['member'] && { isLogPretty: options['member'] === 'pretty' },
  };
}

async function secure(
  options: NodeOptions,
  { user, tls, brokers }: { user: string[]; tls: boolean | undefined; brokers: number | undefined },
): Promise<SecuredStart | undefined> {
  if (user.length === 0 && tls !== true) return undefined;
  const { secureStart } = await import('./start-security.ts');
  return secureStart(options, user, tls === true, brokers !== undefined);
}
