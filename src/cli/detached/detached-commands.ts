/** Defines `odradek status` and `odradek stop`. */
import type { Command } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { wholeNumber } from '../client-command.ts';

const PORT = wholeNumber(1, 65535);

export function addStatusAndStop(program: Command): void {
  program
    .command('status')
    .description('List the brokers of odradek start --detach. Exits with 1 if none is running.')
    .argument('[port]', 'list only the broker with this client port', PORT)
    .option('--json', 'print JSON')
    .action(async (port, options) => {
      await (await import('./detached-brokers.ts')).printStatus(port, options);
    });
  program
    .command('stop')
    .description('Shut down the brokers that odradek start --detach started in this directory.')
    .argument('[port]', 'shut down the broker with this client port instead', PORT)
    .option('--all', 'shut down all detached brokers of this user')
    .action(async (port, { all = false }) => {
      if (all && port !== undefined) throw new UserError('pass either a port or --all');
      await (await import('./detached-brokers.ts')).stopDetached(port, all);
    });
}
