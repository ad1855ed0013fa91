/** Defines the commands for the brokers of `odradek start --detach`. */
import type { Command } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { wholeNumber } from '../client-command.ts';

const PORT = wholeNumber(1, 65535);

export function addDetachedCommands(program: Command): void {
  program
    .command('status')
    .description('List the brokers of odradek start --detach. Exits with 1 if none is running.')
    .argument('[port]', 'list only the broker with this client port', PORT)
    .option('--json', 'print JSON')
    .action(async (port, options) => {
      await (await import('./status.ts')).printStatus(port, options);
    });
  program
    .command('logs')
    .description("Print the log of this project's detached broker, also after it has stopped.")
    .argument('[port]', 'print the log of the broker with this client port instead', PORT)
    .option('-f, --follow', 'keep printing until the broker exits')
    .option('-n, --tail <lines>', 'print only the last lines', wholeNumber(0))
    .option('--json', 'print the log as it is stored, with its records as JSON')
    .action(async (port, options) => {
      await (await import('./logs.ts')).printLogs(port, options);
    });
  program
    .command('restart')
    .description(
      "Restart this project's detached broker, also after a crash, with the same options and ports.",
    )
    .argument('[port]', 'restart the broker with this client port instead', PORT)
    .option('--fresh', "delete the broker's data in between, after asking")
    .option('-y, --yes', 'with --fresh: do not ask')
    .option('--json', 'print all addresses as one line of JSON')
    .action(async (port, options) => {
      await (await import('./restart.ts')).restartDetached(port, options);
    });
  program
    .command('stop')
    .description('Shut down the brokers that odradek start --detach started in this project.')
    .argument('[port]', 'shut down the broker with this client port instead', PORT)
    .option('--all', 'shut down all detached brokers of this user')
    .action(async (port, { all = false }) => {
      if (all && port !== undefined) throw new UserError('pass either a port or --all');
      await (await import('./stop.ts')).stopDetached(port, all);
    });
}
