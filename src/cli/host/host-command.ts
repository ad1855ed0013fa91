/** Defines `odradek host`. */
import type { Command } from 'commander';

export function addHost(program: Command): void {
  program
    .command('host')
    .description('Serve many in-memory test brokers, which tests create over HTTP.')
    .option('--with-parent', 'exit when the parent process exits')
    .option('--with-stdin', 'exit when standard input closes')
    .addHelpText('after', '\nIt prints its URL as JSON. docs/reference/hosts.md describes the API.')
    .action(async (options) => (await import('./run-host.ts')).runHost(options));
}
