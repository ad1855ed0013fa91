/** Defines `odradek connectors` and its options. */
import { type Command, Option } from 'commander';
import { DEFAULT_CONNECT_PORT } from '../../services/default-ports.ts';
import { serviceBrokerOption, serviceClientOptions, wholeNumber } from '../client-command.ts';
import { duration } from '../option-values.ts';

const load = (): Promise<typeof import('./connectors.ts')> => import('./connectors.ts');

const STATE_CHANGES = [
  ['pause', 'Pause connectors. Their tasks keep their connections.'],
  ['resume', 'Resume connectors that are paused or stopped.'],
  ['stop', 'Stop connectors and remove their tasks, so that their offsets can be changed.'],
] as const;

export function addConnectors(program: Command): void {
  const connectors = program
    .command('connectors')
    .description('Manage the connectors of a Kafka Connect cluster.');
  subcommand(connectors, 'list', 'List the connectors with their states.').action(async (options) =>
    (await load()).listConnectors(options),
  );
  subcommand(
    connectors,
    'status <name>',
    "Show the states and errors of a connector's tasks.",
  ).action(async (name, options) => (await load()).showStatus(name, options));
  withWait(
    subcommand(
      connectors,
      'apply <files...>',
      'Create or update connectors from JSON or properties files.',
    ),
  ).action(async (files, options) => (await load()).applyConnectors(files, options));
  for (const [change, description] of STATE_CHANGES) {
    withWait(subcommand(connectors, `${change} <names...>`, description)).action(
      async (names, options) => (await load()).changeState(change, names, options),
    );
  }
  withWait(subcommand(connectors, 'restart <name>', 'Restart a connector and its tasks.'))
    .option('--only-failed', 'restart only what has failed')
    .addOption(
      new Option('--task <id>', 'restart only this task')
        .argParser(wholeNumber(0))
        .conflicts('onlyFailed'),
    )
    .action(async (name, options) => (await load()).restartConnector(name, options));
  subcommand(
    connectors,
    'offsets <name>',
    "Show a connector's offsets, or change those of a stopped connector.",
  )
    .option('--set <file>', 'store the offsets in this file, which has the format of --json')
    .addOption(
      new Option('--reset', 'delete all offsets, so that the connector starts again').conflicts(
        'set',
      ),
    )
    .action(async (name, options) => (await load()).connectorOffsets(name, options));
  subcommand(connectors, 'delete <names...>', 'Delete connectors. Their offsets are kept.').action(
    async (names, options) => (await load()).deleteConnectors(names, options),
  );
}

/** Adds a subcommand with the options for connecting to a worker. */
function subcommand(parent: Command, nameAndArguments: string, description: string): Command {
  const command = parent
    .command(nameAndArguments)
    .description(description)
    .addOption(serviceBrokerOption('Connect worker'))
    .option(
      '--url <url>',
      `URL of a worker (default: $KAFKA_CONNECT_URL, then the broker's, then http://127.0.0.1:${DEFAULT_CONNECT_PORT})`,
    );
  return serviceClientOptions(command);
}

function withWait(command: Command): Command {
  return command
    .option('--wait', 'wait until the change has taken effect; exit with code 1 if a task fails')
    .addOption(
      new Option('--timeout-ms <duration>', 'how long --wait waits, in ms or as 90s')
        .argParser(duration('milliseconds', 1))
        .default(60_000),
    );
}
