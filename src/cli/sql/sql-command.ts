/** Defines `odradek sql` and its options. */
import { type Command, Option } from 'commander';
import { clientCommand, withClient } from '../client-command.ts';
import { size } from '../option-values.ts';
import { encodingOption, registryOption } from '../records/record-commands.ts';

/** DuckDB needs about this much to load a topic. */
const MEMORY_MB_MIN = 128;

export function addSql(program: Command): void {
  clientCommand(program, 'sql <query>', 'Run a SQL query in which topics are tables. Needs DuckDB.')
    .addOption(new Option('--csv', 'print CSV').conflicts('json'))
    .option(
      '-s, --since <time>',
      'read only the records since 1h30m (ago), 2026-11-20T12:00:00Z or epoch milliseconds',
    )
    .option('--read-uncommitted', 'include the records of aborted and open transactions')
    .option('--schema', 'decode keys and values with their registered schemas')
    .addOption(registryOption())
    .addOption(encodingOption())
    .option(
      '--memory-mb <size>',
      'memory for the query, in MB or as 2GB; the rest goes to a temporary directory',
      size('megabytes', MEMORY_MB_MIN),
      512,
    )
    .addHelpText(
      'after',
      '\nA topic has the columns key, value, headers, partition, "offset" and timestamp, and one for each field of its' +
        '\nJSON values.',
    )
    .action(async (query, options) => {
      const { runSql } = await import('./sql.ts');
      await withClient(options, (client) => runSql(client, query, options));
    });
}
