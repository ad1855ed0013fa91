/** Defines `odradek install`. */
import { Argument, type Command } from 'commander';
import { TESTED_VERSIONS } from '../../platform/optional-package.ts';
import { setTimeout } from '../../platform/real-time.ts';

const EXIT_DELAY_MS = 1000;

export function addInstall(program: Command): void {
  program
    .command('install')
    .description('Download optional libraries, such as DuckDB or a database driver.')
    .addArgument(
      new Argument('<libraries...>', 'package names').choices([...TESTED_VERSIONS.keys()]),
    )
    .addHelpText(
      'after',
      "\nThe tested version goes into Odradek's cache directory, after a check of its checksum. The command needs no npm," +
        '\nbut uses the registry, credentials, proxy and CAs of .npmrc, NPM_CONFIG_* and HTTPS_PROXY.',
    )
    .action(async (libraries: string[]) => {
      const { installLibraries } = await import('./install-library.ts');
      await installLibraries(libraries, process.env).finally(() => {
        // npm's libraries cannot cancel a connection attempt, which would keep the process alive.
        setTimeout(() => process.exit(), EXIT_DELAY_MS).unref();
      });
    });
}
