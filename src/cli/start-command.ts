/** Defines `odradek start` and its options, and selects what it runs: a broker, a cluster or a container's entry point. */

import { type Command, InvalidArgumentError, Option, type OptionValues } from 'commander';
import { isIP } from '../base/ip-address.ts';
import { UserError } from '../base/user-error.ts';
import { onFirstClient } from '../platform/process/first-client.ts';
import type { HostAndPort } from '../protocol/config/endpoints.ts';
import {
  announceToParent,
  takeInheritedOptions,
  tellParent,
} from '../start/children/spawn-start.ts';
import { wantsQuickRestart } from '../start/development-defaults.ts';
import { addBrokerEntry } from '../start/project/broker-entries.ts';
import { wholeNumber } from './client-command.ts';
import { type Announcer, printAnnouncement } from './start/announce.ts';
import {
  addBrokerOptions,
  parsedOptionsOf,
  refuseOptionsAsValues,
} from './start/broker-options.ts';
import { addComposeOptions } from './start/compose-options.ts';
import { noteStoredSchemas } from './start/stored-schemas.ts';

const DOCKER_HOST = 'host.docker.internal';
const DOCKER_PORT = '29092';

export function addStart(program: Command): void {
  const start = program
    .command('start')
    .description('Start a broker. Without --config, it runs as a single-node cluster.');
  refuseOptionsAsValues(addComposeOptions(addBrokerOptions(start, false)))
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
    .addOption(
      new Option('--fresh', "delete the broker's data first, after asking").conflicts([
        'container',
        'printConfig',
      ]),
    )
    .option('-y, --yes', 'with --fresh: do not ask')
    .addOption(
      new Option(
        '--docker [host:port]',
        'also serve clients in containers, at this address ' +
          `(default: ${DOCKER_HOST}:${DOCKER_PORT})`,
      )
        .preset(`${DOCKER_HOST}:${DOCKER_PORT}`)
        .argParser(dockerAddress)
        .conflicts('container'),
    )
    .addOption(
      new Option(
        '--docker-bind <address>',
        "with --docker: listen on this IP address instead of Docker's bridge; 0.0.0.0 opens the ports to the network",
      )
        .argParser(ipAddress)
        .conflicts(['container', 'compose']),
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
      // The parent has decided how much to log.
      const options = {
        ...(inherited === null ? parsedOptionsOf(command) : command.opts()),
        ...inherited,
      };
      if (options['dryRun'] !== undefined) return runDry(settings, options);
      if (inherited === null) await prepareUserStart(settings, options);
      // A stack has clients of its own, so it watches its published ports instead.
      else if (!options['compose']) onFirstClient(() => tellParent({ event: 'client' }));
      if (options['reportsClientEvents'] === true) await reportClientEvents();
      if (inherited === null && options['detach'] === true) {
        await (await import('./detached/detach.ts')).startDetached(settings, options);
      } else {
        await runStart(settings, options, await announcerOf(settings, options, inherited !== null));
      }
    });
}

async function reportClientEvents(): Promise<void> {
  const { subscribeToClientEvents } = await import('../broker/runtime/client-event-channel.ts');
  subscribeToClientEvents((published) => tellParent({ event: 'clientEvent', ...published }));
}

/** Parses a port, a host, or both. */
function dockerAddress(text: string): HostAndPort {
  const parts = /^([\w.-]+)(?::(\d+))?$/.exec(/^\d+$/.test(text) ? `${DOCKER_HOST}:${text}` : text);
  if (parts === null) throw new InvalidArgumentError('It must be PORT, HOST or HOST:PORT.');
  return { host: parts[1]!, port: wholeNumber(1, 65535)(parts[2] ?? DOCKER_PORT) };
}

function ipAddress(text: string): string {
  if (isIP(text)) return text;
  throw new InvalidArgumentError('It must be an IP address of this machine, or 0.0.0.0.');
}

/** The steps of the process that a user has started. Its children, and those of `odradek run`, skip them. */
async function prepareUserStart(settings: readonly string[], options: OptionValues): Promise<void> {
  options['quickRestart'] = wantsQuickRestart(options, process.env);
  const compose = options['compose'] ? await import('./compose/start-compose.ts') : undefined;
  compose?.enterProjectDirectory(options);
  if (options['fresh'] !== true) {
    if (options['yes'] === true) throw new UserError('--yes requires --fresh');
    return;
  }
  // The argument may be a properties file that names another data directory.
  if (settings.length > 0) throw new UserError(`unexpected argument ${settings[0]}`);
  await (await import('./start/fresh-data.ts')).deleteBeforeStart(
    options,
    () => runDry([], { ...options, dryRun: { isFresh: true, freedPorts: [] } }),
    compose?.composeDataDirs(options),
  );
}

async function announcerOf(
  settings: readonly string[],
  options: OptionValues,
  isChild: boolean,
): Promise<Announcer> {
  if (options['detach'] === true) {
    return (await import('../start/detached/control-server.ts')).detachedAnnouncer(
      settings,
      options,
    );
  }
  if (isChild) return announceToParent;
  // A broker on a free port, or one that ends with its owner, belongs to a test and not to the project.
  const isOfProject =
    options['port'] !== 0 && !['withParent', 'withStdin', 'container'].some((it) => options[it]);
  return (announcement) => {
    if (isOfProject) addBrokerEntry(announcement);
    printAnnouncement(announcement, options['json'] === true);
    noteStoredSchemas(announcement, options);
  };
}

/** Takes the path of a startup as far as its checks. `options.dryRun` must be set. */
async function runDry(settings: string[], options: OptionValues): Promise<void> {
  if (options['detach'] === true)
    (await import('../start/detached/control-files.ts')).controlDirectory();
  await runStart(settings, options, () => {});
}

async function runStart(
  settings: string[],
  options: OptionValues,
  announce: Announcer,
): Promise<void> {
  if (options['compose']) {
    if (settings.length > 0)
      throw new UserError(`unexpected argument ${settings[0]}: repeat --compose for each file`);
    return (await import('./compose/start-compose.ts')).startCompose(options, announce);
  }
  // `odradek restart` binds the ports of a detached broker again, and SIGUSR2 those of a cluster's member.
  if (options['detach'] === true || options['member'] !== undefined)
    (await import('../platform/net/listen.ts')).useLastingPorts();
  const { start } = await import('./start/start.ts');
  const { planStart } = await import('./start/plan-start.ts');
  const plan = { ...(await planStart(options)), announce, dryRun: options['dryRun'] };
  if (options['container'] === true || options['printConfig'] === true || settings.length > 0) {
    await (await import('./start/container.ts')).runContainer(plan, settings, options);
  } else if (plan.cluster !== undefined && plan.recordMegabytes !== undefined) {
    throw new UserError('--record-megabytes cannot be combined with --brokers');
  } else if (plan.cluster === undefined || plan.testing === true) {
    await start(plan);
  } else if (plan.from !== undefined) {
    throw new UserError('--from requires --testing for a cluster');
  } else if (plan.dryRun !== undefined) {
    await start(plan);
  } else {
    await (await import('./start/start-cluster.ts')).startChildCluster(plan);
  }
}
