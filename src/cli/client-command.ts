/** Defines the options that all client commands share, and provides a client or an `Admin` while a command runs. */

import { type Command, InvalidArgumentError, Option } from 'commander';
import type { Admin } from '../client/admin/admin.ts';
import type { Client } from '../client/client.ts';
import type { ConnectionOptions } from './client-options.ts';

export function collect(value: string, previous: readonly string[]): string[] {
  return [...previous, value];
}

export function collectNumber(text: string, previous: readonly number[]): number[] {
  return [...previous, wholeNumber(0)(text)];
}

export function wholeNumber(
  min: number,
  max: number = Number.MAX_SAFE_INTEGER,
): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^-?[0-9]+$/.test(text) || value < min || value > max) {
      const bounds = max === Number.MAX_SAFE_INTEGER ? `at least ${min}` : `${min} to ${max}`;
      throw new InvalidArgumentError(`It must be a whole number, ${bounds}.`);
    }
    return value;
  };
}

export async function withClient(
  options: ConnectionOptions,
  work: (client: Client) => Promise<void>,
): Promise<void> {
  const { useSuggestingClient } = await import('./use-client.ts');
  await useSuggestingClient(options, work);
}

export async function withAdmin(
  options: ConnectionOptions,
  work: (admin: Admin) => Promise<void>,
): Promise<void> {
  const { useSuggestingAdmin } = await import('./use-client.ts');
  await useSuggestingAdmin(options, work);
}

function bootstrapServerOption(): Option {
  return new Option(
    '-b, --bootstrap-server <host:port>',
    'broker to connect to (default: $ODRADEK_BOOTSTRAP_SERVERS, ' +
      'then $KAFKA_BOOTSTRAP_SERVERS, then bootstrap.servers of --command-config, ' +
      "then this project's broker, then 127.0.0.1:9092)",
  );
}

/** Returns `-b` for a command that uses only an HTTP service, and asks the broker where that is. */
export function serviceBrokerOption(title: string): Option {
  return new Option(
    '-b, --bootstrap-server <host:port>',
    `use the ${title} of this broker (default: as for odradek topics)`,
  );
}

/** Adds the options that the commands of a service with an HTTP API share. */
export function serviceClientOptions(command: Command): Command {
  return command
    .option(
      '--user <name:password>',
      'use HTTP Basic authentication (default password: $ODRADEK_PASSWORD)',
    )
    .option('--tls-ca <file>', 'trust the CA certificates in this file')
    .option('--json', 'print JSON');
}

/** Adds the connection options except `--command-config`. `client-options.ts` reads them. */
export function connectionOptions(command: Command): Command {
  return command
    .addOption(bootstrapServerOption())
    .option(
      '--user <name:password>',
      'authenticate with SASL (default password: $ODRADEK_PASSWORD)',
    )
    .option('--tls', 'connect with TLS')
    .option('--tls-ca <file>', 'connect with TLS and trust the CA certificates in this file');
}

export function commandConfigOption(): Option {
  const description =
    'Java client properties file: bootstrap.servers, security.protocol, ssl.*, sasl.*';
  return new Option('--command-config <file>', description);
}

/** Returns the `--log-level` option, for commands that run until they are stopped. */
export function logLevelOption(): Option {
  const levels = ['debug', 'info', 'warn', 'error', 'silent'];
  return new Option('--log-level <level>', 'minimum level of log messages')
    .choices(levels)
    .default('info');
}

export function clientCommand(
  parent: Command,
  nameAndArguments: string,
  description: string,
): Command {
  const command = parent.command(nameAndArguments).description(description);
  return connectionOptions(command).addOption(commandConfigOption()).option('--json', 'print JSON');
}

/** Returns the option of `odradek start` that runs a service in the broker's process. */
export function embeddedOption(flag: string, title: string, defaultPort: number): Option {
  const port = defaultPort === 0 ? 'a free port' : `port ${defaultPort}`;
  return new Option(`${flag} [port]`, `also run a ${title} (default: ${port})`)
    .preset(String(defaultPort))
    .argParser(wholeNumber(0, 65535));
}
