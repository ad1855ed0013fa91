/** Runs the drop-in replacements for Kafka's tools: common options, connections, error output and exit codes. */

import { UserError } from '../../base/user-error.ts';
import { Admin } from '../../client/admin/admin.ts';
import { type Client, EndpointType } from '../../client/client.ts';
import { REPLACES_VARIABLE } from '../../containers/image/images.ts';
import { parseServers } from '../../containers/image/server-list.ts';
import { acceptsConnections } from '../../platform/net/listen.ts';
import { nowMs } from '../../platform/real-time.ts';
import { sleep } from '../../platform/timers.ts';
import { KAFKA_VERSION } from '../../protocol/generated/kafka-version.ts';
import { type ConnectionOptions, findBootstrapServers } from '../client-options.ts';
import { surveyProject } from '../default-broker.ts';
import { printLine, printNote } from '../output.ts';
import { useClient } from '../use-client.ts';
import { type OptionTable, ToolOptions, UsageError, usageText } from './tool-options.ts';

/** The default of Kafka's `default.api.timeout.ms` and `max.block.ms`. */
const BROKER_WAIT_MS = 60_000;
const BROKER_POLL_MS = 100;

export type KafkaTool = {
  /** The first line of the usage text. */
  readonly about: string;
  readonly options: OptionTable;
  /**
   * The long option for each short one, such as `controller-id` for `-i`. Only the tools that use argparse4j in Kafka have
   * this table. The others accept a long option with one dash.
   */
  readonly shortNames?: { readonly [letter: string]: string };
  /** For each option, the actions that use it. With any other action, the tool reports that the option has no effect. */
  readonly actionsByOption?: { readonly [option: string]: readonly string[] };
  /** Words that select an action, such as `describe` or `list`. */
  readonly subcommands?: readonly string[];
  /**
   * Runs the tool and returns the exit code. If it throws a `UserError`, the error is printed and the exit code is 1.
   */
  run(options: ToolOptions): Promise<number>;
};

export async function runTool(tool: KafkaTool, words: readonly string[]): Promise<number> {
  try {
    const options = ToolOptions.parse(tool.options, words, tool.shortNames);
    if (options.has('help')) throw new UsageError(tool.about);
    if (options.has('version')) {
      printLine(KAFKA_VERSION);
      return 0;
    }
    if (options.has('bootstrap-server') && options.has('bootstrap-controller')) {
      throw new UsageError(
        'Only one of --bootstrap-server or --bootstrap-controller must be specified',
      );
    }
    const ignored = options.rest.slice(tool.subcommands === undefined ? 0 : 1);
    if (ignored.length > 0) printNote(`ignored: ${ignored.join(' ')}`);
    checkEffects(tool, options);
    // Where Kafka's tool defaults to localhost:9092, that port may be another project's.
    if (!hasBootstrapServer(options)) surveyProject('--bootstrap-server');
    if (process.env[REPLACES_VARIABLE] && 'bootstrap-server' in tool.options)
      await untilBrokerListens(options);
    return await tool.run(options);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const isUsage = error instanceof UsageError;
    printNote(isUsage ? `${error.message}\n${usageText('', tool.options)}` : error.message);
    return 1;
  }
}

/**
 * Kafka's tools retry for a minute, and set-up containers that start together with their broker rely on that. Elsewhere, a
 * quick error is more useful. After that time, the tool reports the error itself.
 */
async function untilBrokerListens(options: ToolOptions): Promise<void> {
  const named = options.find('bootstrap-server') ?? findBootstrapServers(process.env);
  const servers = parseServers(named).filter(({ port }) => port < 2 ** 16);
  const endMs = nowMs() + BROKER_WAIT_MS;
  while (servers.length > 0 && nowMs() < endMs) {
    const results = await Promise.all(
      servers.map(({ host, port }) => acceptsConnections(host, port)),
    );
    if (results.includes(true)) return;
    await sleep(BROKER_POLL_MS);
  }
}

/** Reports options that have no effect with the chosen action. */
function checkEffects(
  { actionsByOption = {}, subcommands }: KafkaTool,
  options: ToolOptions,
): void {
  const names = [...new Set(options.given.map(([name]) => name))];
  const actions = [...names, ...options.rest.slice(0, 1)];
  const idle = names.filter((name) => {
    return actionsByOption[name]?.every((action) => !actions.includes(action)) === true;
  });
  if (idle.length === 0) return;
  if (subcommands !== undefined) throw new UsageError(`unrecognized arguments: '--${idle[0]}'`);
  // Kafka's consumer and share group tools ignore this option, and delete. The message is that of its streams tool.
  if (idle.includes('dry-run') && actions.some((it) => /^delete(?:-offsets)?$/.test(it)))
    throw new UsageError('Only Option [reset-offsets] accepts [execute] or [dry-run]');
  printNote(`ignored (no effect): --${idle.join(', --')}`);
}

/** Returns the first argument that is not an option. Throws unless it is one of the tool's subcommands. */
export function subcommandOf(tool: KafkaTool, options: ToolOptions): string {
  const [word] = options.rest;
  const known = tool.subcommands ?? [];
  if (word !== undefined && known.includes(word)) return word;
  const what = word === undefined ? 'too few arguments' : `invalid choice: '${word}'`;
  throw new UsageError(`${what} (choose from ${known.join(', ')})`);
}

/** The options of every tool that connects to a cluster. */
export const CONNECTION_OPTIONS: OptionTable = {
  'bootstrap-server': ['host:port', 'Brokers to connect to (default: $KAFKA_BOOTSTRAP_SERVERS).'],
  'command-config': ['file', 'Client properties file.'],
  user: ['name:password', 'Authenticate with SASL (default password: $ODRADEK_PASSWORD).'],
  tls: 'Connect with TLS.',
  'tls-ca': ['file', 'Connect with TLS and trust the CA certificates in this file.'],
};

/** The option of tools that can also connect directly to controllers (KIP-919). */
export const CONTROLLER_OPTION: OptionTable = {
  'bootstrap-controller': ['host:port', 'Controllers to connect to, instead of brokers.'],
};

export function hasBootstrapServer(options: ToolOptions): boolean {
  const isGiven = options.has('bootstrap-server') || options.has('bootstrap-controller');
  return isGiven || findBootstrapServers(process.env) !== undefined;
}

/** Requires `--bootstrap-server`, unless an environment variable supplies the address. */
export function checkConnection(options: ToolOptions): void {
  if (!hasBootstrapServer(options)) options.require('bootstrap-server');
}

/**
 * Runs `work` with a Kafka client that is built from the tool's connection options. `user` holds the credentials. It is
 * null for tools whose `--user` option names the entity to describe or alter.
 */
export function withToolClient(
  options: ToolOptions,
  work: (client: Client) => Promise<void>,
  user: string | null = options.find('user') ?? null,
): Promise<void> {
  const isOfControllers = options.has('bootstrap-controller');
  const endpointType = isOfControllers ? EndpointType.CONTROLLER : EndpointType.BROKER;
  return useClient(connectionOf(options, user), work, endpointType);
}

/** Runs `work` with an `Admin` that is built from the tool's connection options. */
export function withToolAdmin(
  options: ToolOptions,
  work: (admin: Admin) => Promise<void>,
  user?: string | null,
): Promise<void> {
  return withToolClient(options, (client) => work(new Admin(client)), user);
}

export function connectionOf(options: ToolOptions, user: string | null): ConnectionOptions {
  // Some tools have older names for `--command-config`.
  const files = [
    'command-config',
    'producer.config',
    'consumer.config',
    'consumer-config',
    'admin.config',
    'config-file',
  ];
  const commandConfig = files.map((name) => options.find(name)).find((file) => file !== undefined);
  return {
    bootstrapServer: options.find('bootstrap-controller') ?? options.find('bootstrap-server'),
    commandConfig,
    user: user ?? undefined,
    tls: options.has('tls'),
    tlsCa: options.find('tls-ca'),
  };
}
