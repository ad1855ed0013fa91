/** Defines `odradek testing` and `odradek snapshot`, which call the HTTP API of `odradek start --testing`. */
import { type Command, Option } from 'commander';
import { DEFAULT_ADMIN_PORT } from '../../services/default-ports.ts';
import { serviceBrokerOption, wholeNumber } from '../client-command.ts';
import type { ConnectionOptions } from '../client-options.ts';
import type { BrokerAction } from './brokers.ts';

const ADMIN_URL = `http://127.0.0.1:${DEFAULT_ADMIN_PORT}`;
const BROKER_ACTIONS: readonly (readonly [BrokerAction, description: string])[] = [
  ['stop', 'Shut a broker down gracefully: its partitions get new leaders first.'],
  ['kill', 'Kill a broker, as a crash would.'],
  ['restart', 'Start a broker again. A running broker shuts down first.'],
];

export function addTesting(program: Command): void {
  const testing = program
    .command('testing')
    .description(
      'Inject faults into a broker that was started with --testing, and inspect its requests.',
    );
  const faults = testing.command('faults').description('List, add and remove injected faults.');
  testingCommand(faults, 'list', 'List the faults and their hit counts.').action(async (options) =>
    (await load()).listFaults(await withAdminUrl(options)),
  );
  testingCommand(
    faults,
    'add <fields...>',
    'Add a fault, such as api=Produce topic=orders error=... times=2',
  )
    .addHelpText('after', '\nThe fields are described in docs/testing/fault-injection.md.')
    .action(async (fields, options) =>
      (await load()).addFault(fields, await withAdminUrl(options)),
    );
  testingCommand(faults, 'remove [id]', 'Remove a fault, or all faults with --all.')
    .option('--all', 'remove all faults')
    .action(async (id, options) => {
      const faultId = id === undefined ? undefined : wholeNumber(1)(id);
      await (await load()).removeFaults(faultId, await withAdminUrl(options));
    });
  testingCommand(
    testing,
    'requests [fields...]',
    'List received requests, with optional filters such as api=Produce topic=orders',
  ).action(async (fields, options) =>
    (await load()).listRequests(fields, await withAdminUrl(options)),
  );
  addBrokers(testing);
  testingCommand(
    program,
    'snapshot <directory>',
    'Save the data of a broker that was started with --testing --memory.',
  )
    .addHelpText(
      'after',
      '\nThe snapshot is a data directory from which Odradek, Apache Kafka and startTestBroker can start.',
    )
    .action(async (directory, options) => {
      await (await import('./snapshot.ts')).saveSnapshot(directory, await withAdminUrl(options));
    });
}

function addBrokers(testing: Command): void {
  const brokers = testing
    .command('brokers')
    .description('Stop, kill and restart the brokers of a cluster.')
    .addHelpText(
      'after',
      '\nStart the cluster with: odradek start --brokers 3 --testing --admin-port 9644',
    );
  testingCommand(brokers, 'list', 'List the brokers and whether they are running.').action(
    async (options) => (await import('./brokers.ts')).listBrokers(await withAdminUrl(options)),
  );
  for (const [action, description] of BROKER_ACTIONS) {
    testingCommand(brokers, action, description)
      .argument('<id>', "the broker's node id", wholeNumber(0))
      .action(async (nodeId, options) => {
        await (await import('./brokers.ts')).controlBroker(
          action,
          nodeId,
          await withAdminUrl(options),
        );
      });
  }
}

async function withAdminUrl<Options extends ConnectionOptions & { readonly admin?: string }>(
  options: Options,
): Promise<Options & { readonly admin: string }> {
  const admin =
    options.admin ??
    (await (await import('../broker-services.ts')).findServiceUrl('adminUrl', options));
  return { ...options, admin };
}

function load(): Promise<typeof import('./testing.ts')> {
  return import('./testing.ts');
}

function testingCommand(parent: Command, nameAndArguments: string, description: string): Command {
  return parent
    .command(nameAndArguments)
    .description(description)
    .addOption(
      new Option(
        '--admin <url>',
        `URL of the admin server (default: the broker's, then ${ADMIN_URL})`,
      ).env('ODRADEK_ADMIN'),
    )
    .option('--json', 'print JSON')
    .addOption(serviceBrokerOption('admin server'));
}

export function adminOption(description: string): Option {
  return new Option('--admin <url>', description)
    .env('ODRADEK_ADMIN')
    .default(ADMIN_URL, `the broker's, then ${ADMIN_URL}`);
}
