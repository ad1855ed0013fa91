/** Defines the commands of `odradek quorum`. Options have the same names as in kafka-metadata-quorum.sh. */
import type { Command } from 'commander';
import { commandConfigOption, connectionOptions, wholeNumber } from '../client-command.ts';

export function addQuorum(program: Command): void {
  const quorum = program
    .command('quorum')
    .description('Describe the KRaft controller quorum; add and remove voters.');
  quorumCommand(quorum, 'describe', 'Show the leader, the voters and their replication lag.')
    .option('--status', 'show a summary of the quorum (default)')
    .option('--replication', 'show the log end offset and lag of each replica')
    .option('--human-readable', 'with --replication: show timestamps relative to now')
    .addOption(commandConfigOption())
    .option('--json', 'print JSON')
    .action(async (options) => {
      const { describeMetadataQuorum } = await import('./quorum.ts');
      await describeMetadataQuorum(options);
    });
  quorumCommand(quorum, 'add-voter', 'Promote an observer controller to a voter.')
    .alias('add-controller')
    .requiredOption('-c, --command-config <file>', "the new voter's server.properties file")
    .option('--dry-run', 'show the change without applying it')
    .action(async (options) => {
      const { addVoter } = await import('./quorum.ts');
      await addVoter(options);
    });
  quorumCommand(quorum, 'remove-voter', 'Remove a controller from the voters.')
    .alias('remove-controller')
    .addOption(commandConfigOption())
    .requiredOption('-i, --controller-id <id>', 'node id of the controller', wholeNumber(0))
    .requiredOption('-d, --controller-directory-id <id>', 'id of its metadata log directory')
    .option('--unregister', 'also remove its registration')
    .option('--dry-run', 'show the change without applying it')
    .action(async (options) => {
      const { removeVoter } = await import('./quorum.ts');
      await removeVoter(options);
    });
  quorumCommand(
    quorum,
    'unregister-controller',
    'Remove the registration of a controller that has left.',
  )
    .addOption(commandConfigOption())
    .requiredOption('-i, --controller-id <id>', 'node id of the controller', wholeNumber(0))
    .action(async (options) => {
      const { unregisterController } = await import('./quorum.ts');
      await unregisterController(options);
    });
}

function quorumCommand(parent: Command, name: string, description: string): Command {
  return connectionOptions(parent.command(name).description(description)).option(
    '-C, --bootstrap-controller <host:port>',
    'connect to this controller instead of a broker',
  );
}
