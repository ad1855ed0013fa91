/** Defines the commands of `odradek partitions`. */
import { type Command, InvalidArgumentError } from 'commander';
import { clientCommand, wholeNumber, withAdmin } from '../client-command.ts';
import { size } from '../option-values.ts';

/** A lower throttle would not let a single fetch of 1 KiB through. It is also the minimum that Kafka's tool documents. */
const THROTTLE_MIN = 1024;

export function addPartitions(program: Command): void {
  const partitions = program
    .command('partitions')
    .description('Move replicas between brokers, balance a cluster, and elect leaders.');
  moveOptions(
    clientCommand(partitions, 'move <topic[:partitions]...>', 'Set the replicas of partitions.'),
  )
    .requiredOption(
      '--to <ids>',
      'the new replicas, with the preferred leader first: 3,1',
      brokerIds,
    )
    .action(async (args, options) => {
      const { movePartitions } = await import('./move.ts');
      await withAdmin(options, (admin) => movePartitions(admin, args, options));
    });
  moveOptions(
    clientCommand(
      partitions,
      'balance [topics...]',
      'Spread replicas and leaders evenly over the brokers.',
    ),
  )
    .option(
      '--brokers <ids>',
      'use only these brokers, and empty the others (default: all)',
      brokerIds,
    )
    .option(
      '-r, --replication-factor <count>',
      'also change the replication factor',
      wholeNumber(1),
    )
    .action(async (args, options) => {
      const { balancePartitions } = await import('./move.ts');
      await withAdmin(options, (admin) => balancePartitions(admin, args, options));
    });
  clientCommand(
    partitions,
    'elect [topic[:partitions]...]',
    'Return leadership to the preferred leaders.',
  )
    .option(
      '--unclean',
      'give leaderless partitions a leader from outside the ISR, which can lose records',
    )
    .option('--execute', 'hold the elections (default: only show them)')
    .action(async (args, options) => {
      const { electLeaders } = await import('./elect.ts');
      await withAdmin(options, (admin) => electLeaders(admin, args, options));
    });
  clientCommand(partitions, 'status [topics...]', 'Show the reassignments in progress.')
    .option('--wait', 'wait until they are complete, then remove their throttle')
    .action(async (args, options) => {
      const { showStatus } = await import('./reassignments.ts');
      await withAdmin(options, (admin) => showStatus(admin, args, options));
    });
  clientCommand(
    partitions,
    'cancel [topic[:partitions]...]',
    'Cancel reassignments in progress, and remove their throttle.',
  ).action(async (args, options) => {
    const { cancelReassignments } = await import('./reassignments.ts');
    await withAdmin(options, (admin) => cancelReassignments(admin, args, options));
  });
}

function moveOptions(command: Command): Command {
  return command
    .option('--execute', 'move the replicas and wait for them (default: only show the moves)')
    .option(
      '--throttle <size>',
      'limit the copying to this size per second and broker, such as 10MB',
      size('bytes', THROTTLE_MIN),
    )
    .option('--no-wait', 'with --execute: exit as soon as the reassignments have started');
}

function brokerIds(text: string): number[] {
  if (!/^\s*\d+\s*(,\s*\d+\s*)*$/.test(text)) {
    throw new InvalidArgumentError('It must be a list of broker ids, such as 1,2,3.');
  }
  const ids = text.split(',').map(Number);
  if (new Set(ids).size < ids.length) throw new InvalidArgumentError('It lists a broker twice.');
  return ids;
}
