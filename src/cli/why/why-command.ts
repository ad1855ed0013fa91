/** Defines `odradek why` and its options. */
import type { Command } from 'commander';
import { clientCommand } from '../client-command.ts';
import { adminOption } from '../testing/testing-commands.ts';

export function addWhy(program: Command): void {
  clientCommand(
    program,
    'why [name]',
    'Explain why a group, client, topic or transaction is stuck. Without a name, list all that are stuck.',
  )
    .addOption(adminOption('comma-separated URLs of admin servers, which are asked instead of -b'))
    .addHelpText(
      'after',
      '\nAny broker or admin server of a cluster answers for all of its brokers.',
    )
    .action(async (name, options, command: Command) => {
      const { printWhy } = await import('./why.ts');
      const isAdminGiven = command.getOptionValueSource('admin') !== 'default';
      await printWhy(name, { ...options, isAdminGiven });
    });
}
