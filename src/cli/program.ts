/**
 * Defines the commands and their options. Each command imports its code lazily, so that `start` does not load the
 * client and client commands do not load the broker.
 */
import { Command, Option, type OptionValues } from 'commander';
import { CliError } from '../base/user-error.ts';
import { VERSION } from '../base/version.ts';
import { BROKERS_MAX } from '../start/cluster-size.ts';
import type { NodeOptions } from '../start/node-properties.ts';
import { addAdminCommands } from './access/admin-commands.ts';
import {
  clientCommand,
  collect,
  collectNumber,
  logLevelOption,
  wholeNumber,
  withAdmin,
} from './client-command.ts';
import { addQuorum } from './cluster/quorum-commands.ts';
import { addConnect } from './connect/connect-command.ts';
import { addGroups } from './groups/group-commands.ts';
import { addConsume, addProduce } from './records/record-commands.ts';
import { addReplay } from './replay/replay-command.ts';
import { addRest, restOption } from './rest/rest-command.ts';
import { addSchemaRegistry, addSchemas, registryOption } from './schemas/registry-commands.ts';
import type { ServiceStarter } from './start/service-group.ts';
import type { StartOptions } from './start/start.ts';
import type { SecuredStart } from './start/start-security.ts';
import { addTesting } from './testing/testing-commands.ts';
import { addTopics } from './topics/topic-commands.ts';
import { addWhy } from './why/why-command.ts';

/** The default of kafka-transactions.sh, which equals the default of `transaction.max.timeout.ms`. */
const DEFAULT_MAX_TRANSACTION_TIMEOUT_MINUTES = 15;

/** Builds the command tree. `name` is the command that is about to run: for `start`, the other commands are omitted. */
export function newProgram(name?: string): Command {
  const program = new Command('odradek')
    .description('A Kafka-compatible broker and its command-line tools.')
    .version(VERSION)
    .showHelpAfterError('(use --help for usage)')
    .addHelpText(
      'after',
      "\nApache Kafka's tools are also available, for example: odradek kafka-topics --list",
    )
    // Makes commander throw instead of exiting. Subcommands inherit this setting.
    .exitOverride();
  addStart(program);
  // Defining the hundred other commands takes as long as opening the data directory, so `start` skips them.
  if (name === 'start') return program;
  addFormat(program);
  addTopics(program);
  addProduce(program);
  addConsume(program);
  addConfigs(program);
  addGroups(program);
  addQuorum(program);
  addTransactions(program);
  addAdminCommands(program);
  addSchemaRegistry(program);
  addSchemas(program);
  addDumpLog(program);
  addVerify(program);
  addTesting(program);
  addWhy(program);
  addRest(program);
  addConnect(program);
  addReplay(program);
  return program;
}

const PORT = wholeNumber(0, 65535);

function addStart(program: Command): void {
  program
    .command('start')
    .description('Start a broker. Without --config, it runs as a single-node cluster.')
    .option('-p, --port <port>', 'client port; 0 picks a free port (default: 9092)', PORT)
    .option('--host <host>', 'address to listen on (default: 127.0.0.1)')
    .option('--admin-port <port>', 'serve the HTTP admin API (health, metrics) on 127.0.0.1', PORT)
    .option('--console', 'serve the web console on the admin port (default: 9644)')
    .option('--registry <url>', 'with --console: URL of an external schema registry')
    .addOption(registryOption())
    .addOption(restOption())
    .option('-d, --data-dir <dir>', 'data directory (default: ./odradek-data)')
    .option('--memory', 'keep all data in memory and write nothing to disk')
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
    .addOption(logLevelOption())
    .option('--testing', 'enable the HTTP API for fault injection and request inspection')
    .option('--with-parent', 'shut down when the parent process exits')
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
    .action(async (settings, options) => {
      const [{ start }, { splitKeyValue }] = await Promise.all([
        import('./start/start.ts'),
        import('./key-values.ts'),
      ]);
      const startOptions = startOptionsOf(
        options,
        (options.override as string[]).map(splitKeyValue),
      );
      const secured = await secure(startOptions, options);
      const services = await servicesOf(options, secured);
      if (options.container === true || options.printConfig === true || settings.length > 0) {
        const { runContainer } = await import('./start/container.ts');
        await runContainer({ ...startOptions, ...secured, services }, settings, options);
      } else if (options.brokers === undefined) {
        await start({ ...startOptions, ...secured, services });
      } else {
        checkForCluster(options);
        const { startCluster } = await import('./start/start-cluster.ts');
        await startCluster(startOptions, options.brokers);
      }
    });
}

type OneBrokerOptions = {
  readonly testing?: boolean;
  readonly withParent?: boolean;
  readonly recordMegabytes?: number;
  readonly schemaRegistry?: number;
  readonly rest?: number;
};

function checkForCluster(options: OneBrokerOptions): void {
  const { testing, withParent, recordMegabytes, schemaRegistry, rest } = options;
  if (recordMegabytes !== undefined) {
    throw new CliError('--record-megabytes cannot be combined with --brokers');
  }
  if (testing === true || withParent === true) {
    throw new CliError('--testing and --with-parent cannot be combined with --brokers');
  }
  if (schemaRegistry !== undefined) {
    const remedy = 'run odradek schema-registry separately';
    throw new CliError(`--schema-registry cannot be combined with --brokers: ${remedy}`);
  }
  if (rest !== undefined) {
    throw new CliError('--rest cannot be combined with --brokers: run odradek rest separately');
  }
}

async function servicesOf(
  { schemaRegistry, rest }: OneBrokerOptions,
  secured: SecuredStart | undefined,
): Promise<ServiceStarter[]> {
  const services: ServiceStarter[] = [];
  if (schemaRegistry !== undefined) {
    const { registryService } = await import('./start/registry-service.ts');
    services.push(registryService({ port: schemaRegistry, secured }));
  }
  // The REST proxy uses the schema registry, so it starts after the registry.
  if (rest !== undefined) {
    const { restService } = await import('./start/rest-service.ts');
    services.push(restService({ port: rest, secured }));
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
    port: options['port'],
    dataDir: options['dataDir'],
    memory: options['memory'],
    adminPort: options['adminPort'],
    console: options['console'],
    registry: options['registry'],
    configFile: options['config'],
    overrides: new Map(overrides),
    environment: process.env,
    logLevel: options['logLevel'],
    testing: options['testing'],
    withParent: options['withParent'],
    servicePorts: { 'schema registry': options['schemaRegistry'], 'REST proxy': options['rest'] },
    record: options['record'],
    recordMegabytes: options['recordMegabytes'],
    member: options['member'] && { isLogPretty: options['member'] === 'pretty' },
  };
}

async function secure(
  options: NodeOptions,
  { user, tls, brokers }: { user: string[]; tls?: boolean; brokers?: number },
): Promise<SecuredStart | undefined> {
  if (user.length === 0 && tls !== true) return undefined;
  if (brokers !== undefined) {
    throw new CliError('--user and --tls cannot be combined with --brokers');
  }
  const { secureStart } = await import('./start/start-security.ts');
  return secureStart(options, user, tls === true);
}

function addFormat(program: Command): void {
  program
    .command('format')
    .description("Format a node's log directories, as kafka-storage does.")
    .requiredOption('-t, --cluster-id <id>', 'cluster id (generate one with odradek random-uuid)')
    .requiredOption('-c, --config <file>', "the node's server.properties file")
    .option('-s, --standalone', 'make this controller the only initial voter')
    .option('-I, --initial-controllers <voters>', 'initial voters: id@host:port:directoryId,...')
    .option('-N, --no-initial-controllers', 'format a node that joins an existing dynamic quorum')
    .option('-g, --ignore-formatted', 'skip directories that are already formatted')
    .option('-f, --feature <name=level>', 'set a feature level; may be repeated', collect, [])
    .option(
      '-r, --release-version <version>',
      'use the feature levels of a Kafka release, such as 3.9 or 4.0-IV3',
    )
    .option('-S, --add-scram <credential>', 'add a SCRAM credential; may be repeated', collect, [])
    .addHelpText(
      'after',
      "\nExample of a credential: 'SCRAM-SHA-256=[name=alice,password=secret]'.",
    )
    .action(async (options) => {
      const { format } = await import('./storage/format.ts');
      const { initialControllers } = options;
      await format({
        clusterId: options.clusterId,
        configFile: options.config,
        standalone: options.standalone === true,
        // Commander sets this option to false for `--no-initial-controllers`, and to true if neither form is given.
        initialControllers: typeof initialControllers === 'string' ? initialControllers : undefined,
        noInitialControllers: initialControllers === false,
        ignoreFormatted: options.ignoreFormatted === true,
        features: options.feature,
        releaseVersion: options.releaseVersion,
        credentials: options.addScram,
      });
    });
  program
    .command('random-uuid')
    .description('Print a random UUID, for use as a cluster id or directory id.')
    .action(async () => {
      const { newUuid } = await import('../platform/new-uuid.ts');
      process.stdout.write(`${newUuid()}\n`);
    });
}

function resourceOptions(command: Command): Command {
  return command
    .option('--topic <name>', 'select a topic')
    .option('--broker <id>', 'select a broker')
    .option('--broker-defaults', 'select the cluster-wide dynamic broker defaults')
    .option('--group <id>', 'select a group')
    .option('--client-metrics <name>', 'select a client metrics subscription');
}

function addConfigs(program: Command): void {
  const configs = program.command('configs').description('Describe and alter configs.');
  resourceOptions(
    clientCommand(configs, 'describe', 'Show the configs that differ from their defaults.'),
  )
    .option('-a, --all', 'also show configs that have their default value')
    .action(async (options) => {
      const { describeResource } = await import('./cluster/configs.ts');
      await withAdmin(options, (admin) => describeResource(admin, options));
    });
  resourceOptions(clientCommand(configs, 'alter', 'Change dynamic configs without a restart.'))
    .option('--set <key=value>', 'set a config; may be repeated', collect, [])
    .option('--delete <key>', 'reset a config to its default; may be repeated', collect, [])
    .option('--append <key=value>', 'add a value to a list config; may be repeated', collect, [])
    .option(
      '--subtract <key=value>',
      'remove a value from a list config; may be repeated',
      collect,
      [],
    )
    .action(async (options) => {
      const { alterResource } = await import('./cluster/configs.ts');
      await withAdmin(options, (admin) => alterResource(admin, options));
    });
}

function partitionOptions(command: Command): Command {
  return command
    .requiredOption('--topic <name>', 'topic name')
    .requiredOption('--partition <partition>', 'partition number', wholeNumber(0));
}

function addTransactions(program: Command): void {
  const transactions = program
    .command('transactions')
    .description('List and describe transactions; find and abort hanging transactions.');
  clientCommand(transactions, 'list', 'List the transactions of all coordinators.')
    .option('--state <state>', 'filter by state; may be repeated', collect, [])
    .option('--producer-id <id>', 'filter by producer id; may be repeated', collectNumber, [])
    .option(
      '--duration-filter <ms>',
      'list only transactions that have run longer than this; -1 lists all',
      wholeNumber(-1),
    )
    .option('--transactional-id-pattern <re2>', 'filter transactional ids by a regular expression')
    .action(async (options) => {
      const { printTransactions } = await import('./transactions/transactions.ts');
      await withAdmin(options, (admin) => printTransactions(admin, options));
    });
  clientCommand(transactions, 'describe', 'Show the state of a transactional id.')
    .requiredOption('--transactional-id <id>', 'transactional id')
    .action(async (options) => {
      const { describeTransaction } = await import('./transactions/transactions.ts');
      await withAdmin(options, (admin) => describeTransaction(admin, options));
    });
  partitionOptions(
    clientCommand(transactions, 'describe-producers', 'Show the active producers of a partition.'),
  )
    .option('--broker-id <id>', 'query this replica (default: the leader)', wholeNumber(0))
    .action(async (options) => {
      const { printProducers } = await import('./transactions/transactions.ts');
      await withAdmin(options, (admin) => printProducers(admin, options));
    });
  addTransactionRepairs(transactions);
}

function addTransactionRepairs(transactions: Command): void {
  partitionOptions(clientCommand(transactions, 'abort', 'Abort a hanging transaction.'))
    .option(
      '--start-offset <offset>',
      'start offset of the transaction (Kafka 3.0 and later)',
      wholeNumber(0),
    )
    .option('--producer-id <id>', 'producer id (before Kafka 3.0)', wholeNumber(0))
    .option('--producer-epoch <epoch>', 'producer epoch (before Kafka 3.0)', wholeNumber(0))
    .option('--coordinator-epoch <epoch>', 'coordinator epoch (before Kafka 3.0)', wholeNumber(-1))
    .action(async (options) => {
      const { abortTransaction } = await import('./transactions/transactions.ts');
      await withAdmin(options, (admin) => abortTransaction(admin, options));
    });
  clientCommand(
    transactions,
    'find-hanging',
    'Find open transactions that no coordinator will complete.',
  )
    .option('--topic <name>', 'search only this topic')
    .option('--partition <partition>', 'with --topic: search only this partition', wholeNumber(0))
    .option('--broker-id <id>', 'search only the replicas on this broker', wholeNumber(0))
    .option(
      '--max-transaction-timeout <minutes>',
      'ignore transactions that were active more recently than this',
      wholeNumber(0),
      DEFAULT_MAX_TRANSACTION_TIMEOUT_MINUTES,
    )
    .action(async (options) => {
      const { findHanging } = await import('./transactions/find-hanging.ts');
      await withAdmin(options, (admin) => findHanging(admin, options));
    });
  // The alias and the camel-case option are spelled as in kafka-transactions.sh.
  clientCommand(
    transactions,
    'force-terminate',
    'Abort the open transaction of a transactional id and fence its producer.',
  )
    .alias('forceTerminateTransaction')
    .requiredOption('--transactionalId, --transactional-id <id>', 'transactional id')
    .action(async (options) => {
      const { forceTerminate } = await import('./transactions/transactions.ts');
      await withAdmin(options, (admin) => forceTerminate(admin, options));
    });
}

function addVerify(program: Command): void {
  program
    .command('verify <dirs...>')
    .description(
      'Check the data directories of a stopped broker and report what log recovery would do.',
    )
    .option('--json', 'print JSON')
    .action(async (directories, options) => {
      const { verifyDirectories } = await import('./storage/verify.ts');
      verifyDirectories(directories, options);
    });
}

function addDumpLog(program: Command): void {
  program
    .command('dump-log <files...>')
    .description('Print the contents of log segments, indexes, snapshots and checkpoints.')
    .option('-r, --records', 'also print the records of each batch')
    .addOption(
      new Option('-d, --decoder <decoder>', 'how to decode keys and values')
        .choices(['auto', 'text', 'hex', 'metadata', 'offsets', 'transactions', 'none'])
        .default('auto'),
    )
    .option('--json', 'print JSON, one object per line')
    .action(async (files, options) => {
      const { dumpLogs } = await import('./storage/dump-log.ts');
      dumpLogs(files, options);
    });
}
