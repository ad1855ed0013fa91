/**
 * Defines the commands and their options. Each command imports its code lazily, so that `start` does not load the
 * client and client commands do not load the broker.
 */
import { type AddHelpTextContext, type Command, Option } from 'commander';
import { VERSION } from '../base/version.ts';
import { addAccessCommands, addFeatures } from './access/admin-commands.ts';
import { clientCommand, collect, collectNumber, wholeNumber, withAdmin } from './client-command.ts';
import { addQuorum } from './cluster/quorum-commands.ts';
import { addCompletion } from './completion/completion-command.ts';
import { addCompose } from './compose/compose-command.ts';
import { addConnect } from './connect/connect-command.ts';
import { addConnectors } from './connect/connectors-command.ts';
import { addConsole } from './console/console-command.ts';
import { addDetachedCommands } from './detached/detached-commands.ts';
import { addGroups } from './groups/group-commands.ts';
import { examplesOf, GuidingCommand } from './help/guiding-command.ts';
import { addHost } from './host/host-command.ts';
import { addInstall } from './install/install-command.ts';
import { addMirror, addResend } from './mirror/mirror-command.ts';
import { duration } from './option-values.ts';
import { addPartitions } from './partitions/partition-commands.ts';
import { addConsume, addProduce } from './records/record-commands.ts';
import { addReplay } from './replay/replay-command.ts';
import { addRest } from './rest/rest-command.ts';
import { addRun } from './run/run-command.ts';
import { addSchemaRegistry, addSchemas } from './schemas/registry-commands.ts';
import { addSql } from './sql/sql-command.ts';
import { addStart } from './start-command.ts';
import { addTesting } from './testing/testing-commands.ts';
import { addTopics } from './topics/topic-commands.ts';
import { addWhy } from './why/why-command.ts';

/** The default of kafka-transactions.sh, which equals the default of `transaction.max.timeout.ms`. */
const DEFAULT_MAX_TRANSACTION_TIMEOUT_MINUTES = 15;

/** The commands by task, in the order of `--help`. */
const COMMAND_GROUPS: readonly (readonly [string, ...((program: Command) => void)[]])[] = [
  ['Run a broker:', addRun, addCompose, addDetachedCommands],
  ['Write and read records:', addProduce, addConsume, addSql, addResend, addMirror],
  ['Manage topics, groups and schemas:', addTopics, addGroups, addConfigs, addSchemas],
  ['Find problems:', addWhy, addConsole, addTransactions],
  ['Test applications:', addTesting, addHost, addReplay],
  ['Run services for any Kafka cluster:', addSchemaRegistry, addRest, addConnect, addConnectors],
  ['Operate a cluster:', addPartitions, addQuorum, addFeatures],
  ['Control access:', addAccessCommands],
  ['Work with data directories:', addFormat, addDumpLog, addVerify],
  ['Set up this tool:', addInstall, addCompletion],
];

/** Builds the command tree. `name` is the command that is about to run: `start`, `run` and `host` omit the other commands. */
export function newProgram(name?: string): Command {
  const program = new GuidingCommand('odradek')
    .description('A Kafka-compatible broker and its command-line tools.')
    .version(VERSION)
    .showHelpAfterError('(use --help for usage)')
    .addHelpText(
      'after',
      "\nApache Kafka's tools are also available, for example: odradek kafka-topics --list",
    )
    .addHelpText('afterAll', examplesText)
    // Makes commander throw instead of exiting. Subcommands inherit this setting.
    .exitOverride();
  if (name === 'run') {
    // Every word after the name of the user's command belongs to that command, even `--version` and `--help`.
    addRun(program.enablePositionalOptions()).passThroughOptions();
    return program;
  }
  if (name === 'host') {
    addHost(program);
    return program;
  }
  addStart(program.commandsGroup('Run a broker:'));
  // Defining the hundred other commands takes as long as opening the data directory, so `start` skips them.
  if (name === 'start') return program;
  for (const [heading, ...adders] of COMMAND_GROUPS) {
    program.commandsGroup(heading);
    for (const add of adders) add(program);
  }
  return program.helpCommand(true);
}

function examplesText({ command }: AddHelpTextContext): string {
  const lines = examplesOf(command).map((example) => `\n  ${example}`);
  return lines.length === 0 ? '' : `\nExamples:${lines.join('')}`;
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
      '--duration-filter <duration>',
      'list only transactions that have run longer than this; -1 lists all',
      duration('milliseconds', -1),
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
      '--max-transaction-timeout <duration>',
      'ignore transactions that were active more recently than this; a number is minutes',
      duration('minutes', 0),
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
      'Check the data directories of a stopped broker for damage, and report what log recovery would do.',
    )
    .option('--repair', 'print the damaged records that a repair would drop')
    .option('--execute', 'with --repair: drop them, and rebuild the other damaged files')
    .option('--json', 'print JSON')
    .action(async (directories, options) => {
      const { verifyDirectories } = await import('./storage/verify.ts');
      await verifyDirectories(directories, options);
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
    .addOption(
      new Option(
        '--export',
        'print records as input for produce --json-input --encoding base64',
      ).conflicts(['records', 'decoder']),
    )
    .action(async (files, options) => {
      if (options.export === true) {
        const { exportRecords } = await import('./storage/export-records.ts');
        return exportRecords(files);
      }
      const { dumpLogs } = await import('./storage/dump-log.ts');
      dumpLogs(files, options);
    });
}
