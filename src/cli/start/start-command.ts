/** Defines `odradek start` and its options, and selects what it runs: a broker, a cluster or a container's entry point. */

import { type Command, Option, type OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { BROKERS_MAX, findPortsError } from '../../start/cluster-size.ts';
import type { NodeOptions } from '../../start/node-properties.ts';
import { collect, embeddedOption, logLevelOption, wholeNumber } from '../client-command.ts';
import { DEFAULT_REGISTRY_PORT, DEFAULT_REST_PORT } from '../service-ports.ts';
import type { LoadedSnapshot } from './from-snapshot.ts';
import type { ServiceStarter } from './service-group.ts';
import type { StartOptions } from './start.ts';
import type { SecuredStart } from './start-security.ts';

const PORT = wholeNumber(0, 65535);

export function addStart(program: Command): void {
  program
    .command('start')
    .description('Start a broker. Without --config, it runs as a single-node cluster.')
    .option('-p, --port <port>', 'client port; 0 picks a free port (default: 9092)', PORT)
    .addOption(
      new Option('--ports <ports>', 'client port of each broker, such as 9092,9093,0')
        .argParser((text) => text.split(',').map((port) => PORT(port.trim())))
        .conflicts('port'),
    )
    .option('--host <host>', 'address to listen on (default: 127.0.0.1)')
    .option('--admin-port <port>', 'serve the HTTP admin API (health, metrics) on 127.0.0.1', PORT)
    .option('--console', 'serve the web console on the admin port (default: 9644)')
    .option('--registry <url>', 'with --console: URL of an external schema registry')
    .addOption(embeddedOption('--schema-registry', 'schema registry', DEFAULT_REGISTRY_PORT))
    .addOption(embeddedOption('--rest', 'REST proxy', DEFAULT_REST_PORT))
    .option('--connect [files...]', 'also run Kafka Connect, with the connectors of these files')
    .option('--connect-port <port>', "port of Connect's REST API (default: 8083)", PORT)
    .option('--connect-worker <file>', "Connect's worker properties")
    .option(
      '--connect-plugin <file>',
      'load Connect plug-ins from this module; may be repeated',
      collect,
      [],
    )
    .option('-d, --data-dir <dir>', 'data directory (default: ./odradek-data)')
    .option('--memory', 'keep all data in memory and write nothing to disk')
    .option('--from <dir>', 'load a saved snapshot into memory; the directory is not modified')
    .option('--topic <name>', 'create this topic unless it exists; may be repeated', collect, [])
    .option('-c, --config <file>', 'read configs from a server.properties file')
    .option(
      '-n, --brokers <count>',
      'start a local cluster of this many brokers',
      wholeNumber(1, BROKERS_MAX),
    )
    .option(
      '-u, --user <name:password>',
      'require SASL authentication and add this user; may be repeated',
      collect,
      [],
    )
    .option('--tls', 'require TLS, with a generated CA whose path is printed at startup')
    .addOption(
      new Option('--member <log>', 'run as a child of --brokers')
        .choices(['pretty', 'json'])
        .hideHelp(),
    )
    .option('-o, --override <key=value>', 'set a broker config; may be repeated', collect, [])
    .option('--strict', "use Apache Kafka's behaviour and defaults where Odradek is more lenient")
    .addOption(logLevelOption())
    .option('--testing', 'enable the HTTP API for fault injection and request inspection')
    .option('--with-parent', 'shut down when the parent process exits')
    .option('--with-stdin', 'shut down when standard input closes')
    .option('--json', 'print all addresses as one line of JSON')
    .option('--record <file>', 'record all input of the broker, for odradek replay')
    .option(
      '--record-megabytes <count>',
      'with --record: keep only the last <count> MB, in <file> and <file>.before',
      wholeNumber(1, 1e9),
    )
    .option('--container', 'accept the settings of Kafka container images: see docker/README.md')
    .option('--print-config', 'with --container: print the config, including passwords, and exit')
    .argument('[settings...]', 'with --container: environment variables or configs, as KEY=VALUE')
    .addHelpText('after', '\nKAFKA_* environment variables set configs: KAFKA_NUM_PARTITIONS=3.')
    .action(runStart);
}

async function runStart(settings: string[], options: OptionValues): Promise<void> {
  const [{ start }, { splitKeyValue }] = await Promise.all([
    import('./start.ts'),
    import('../key-values.ts'),
  ]);
  const snapshot = await findSnapshot(options);
  const brokers = clusterSizeOf(
    snapshot?.cluster?.brokerCount ?? options['brokers'],
    options['ports'],
  );
  const given = startOptionsOf(options, (options['override'] as string[]).map(splitKeyValue));
  const secured = await secure(given, { user: options['user'], tls: options['tls'], brokers });
  const services = await servicesOf(options, secured);
  const startOptions = { ...given, ...secured, services, from: snapshot?.broker };
  if (options['container'] === true || options['printConfig'] === true || settings.length > 0) {
    const { runContainer } = await import('./container.ts');
    await runContainer(startOptions, settings, options);
  } else if (brokers === undefined) {
    await start(startOptions);
  } else if (options['recordMegabytes'] !== undefined) {
    throw new UserError('--record-megabytes cannot be combined with --brokers');
  } else if (options['testing'] === true) {
    const { runTestingCluster } = await import('./start-testing-cluster.ts');
    await runTestingCluster(startOptions, brokers, snapshot?.cluster);
  } else {
    checkForProcessCluster(options);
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

/** Each option of Connect implies `--connect`. */
function runsConnect({
  connect,
  connectPort,
  connectWorker,
  connectPlugin,
}: OptionValues): boolean {
  return [connect, connectPort, connectWorker, connectPlugin[0]].some((it) => it !== undefined);
}

/** Rejects what a cluster with one process per broker does not support. */
function checkForProcessCluster(options: OptionValues): void {
  const { from, schemaRegistry, rest } = options;
  if (runsConnect(options)) {
    throw new UserError(
      '--connect cannot be combined with --brokers: run odradek connect separately',
    );
  }
  if (options['topic'].length > 0) throw new UserError('--topic requires --testing for a cluster');
  if (from !== undefined) throw new UserError('--from requires --testing for a cluster');
  if (schemaRegistry !== undefined) {
    const remedy = 'run odradek schema-registry separately';
    throw new UserError(`--schema-registry cannot be combined with --brokers: ${remedy}`);
  }
  if (rest !== undefined) {
    throw new UserError('--rest cannot be combined with --brokers: run odradek rest separately');
  }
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
  if (options['topic'].length > 0) {
    services.push((await import('./initial-topics.ts')).initialTopics(options['topic']));
  }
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
    strict: options['strict'],
    dataDir: options['dataDir'],
    memory: options['from'] === undefined ? options['memory'] : true,
    adminPort: options['adminPort'],
    console: options['console'],
    registry: options['registry'],
    configFile: options['config'],
    overrides: new Map(overrides),
    environment: process.env,
    logLevel: options['logLevel'],
    testing: options['testing'],
    withParent: options['withParent'],
    withStdin: options['withStdin'],
    json: options['json'],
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
  if (brokers !== undefined) {
    throw new UserError('--user and --tls cannot be combined with --brokers');
  }
  const { secureStart } = await import('./start-security.ts');
  return secureStart(options, user, tls === true);
}
