/** Defines `odradek rest`. */
import type { Command } from 'commander';
import { DEFAULT_REST_PORT } from '../../services/default-ports.ts';
import { commandConfigOption, connectionOptions, wholeNumber } from '../client-command.ts';

export function addRest(program: Command): void {
  const command = program
    .command('rest')
    .description("Run a REST proxy with Confluent's API for any Kafka cluster.");
  connectionOptions(command)
    .addOption(commandConfigOption())
    .option('--config <file>', "Confluent's settings, such as kafka-rest.properties")
    .option(
      '-p, --port <port>',
      `port to listen on; 0 picks a free port (default: ${DEFAULT_REST_PORT})`,
      wholeNumber(0, 65535),
    )
    .option('--host <host>', 'address to listen on (default: 127.0.0.1)')
    .option('--container', 'replace cp-kafka-rest: see docker/README.md')
    .option('--certificate <file>', 'serve HTTPS with this certificate (PEM)')
    .option('--key <file>', 'private key of --certificate (PEM)')
    .option(
      '--schema-registry-url <url>',
      'schema registry for the avro, jsonschema and protobuf formats',
    )
    .option(
      '--basic-auth',
      "require HTTP Basic authentication and connect to the brokers with each caller's credentials",
    )
    .addHelpText('after', '\nKAFKA_REST_* environment variables override the settings of --config.')
    .action(async (options) => {
      const { serveRest } = await import('./rest.ts');
      await serveRest(options, process.env);
    });
}
