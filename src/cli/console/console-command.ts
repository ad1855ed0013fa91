/** Defines `odradek console`. */
import type { Command } from 'commander';
import { DEFAULT_CONSOLE_PORT } from '../../services/default-ports.ts';
import {
  commandConfigOption,
  connectionOptions,
  logLevelOption,
  wholeNumber,
} from '../client-command.ts';
import { httpUrl } from '../option-values.ts';

export function addConsole(program: Command): void {
  const command = program
    .command('console')
    .description('Run the web console for any Kafka cluster.');
  connectionOptions(command)
    .addOption(commandConfigOption())
    .option(
      '--login',
      "show a login form, and connect to the brokers with each user's SASL credentials",
    )
    .option(
      '--schema-registry-url <url>',
      'schema registry, as http://[user:password@]host:port',
      httpUrl,
    )
    .option('--connect-url <url>', 'Kafka Connect, as http://[user:password@]host:port', httpUrl)
    .option(
      '-p, --port <port>',
      'port to listen on; 0 picks a free port',
      wholeNumber(0, 65535),
      DEFAULT_CONSOLE_PORT,
    )
    .option('--host <host>', 'address to listen on', '127.0.0.1')
    .option('--advertised-host <name>', 'public host name under which browsers open the console')
    .option('--certificate <file>', 'serve HTTPS with this certificate (PEM)')
    .option('--key <file>', 'private key of --certificate (PEM)')
    .addOption(logLevelOption())
    .action(async (options) => {
      const { serveConsole } = await import('./console.ts');
      await serveConsole(options);
    });
}
