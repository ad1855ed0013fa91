/** The options that describe a broker or a local cluster. `odradek start` and `odradek run` share them. */
import { type Command, InvalidArgumentError, Option, type OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import {
  DEFAULT_CONNECT_PORT,
  DEFAULT_REGISTRY_PORT,
  DEFAULT_REST_PORT,
} from '../../services/default-ports.ts';
import { BROKERS_MAX } from '../../start/cluster-size.ts';
import type { InitialTopics } from '../../testing/seeding/initial-topics.ts';
import { collect, embeddedOption, logLevelOption, wholeNumber } from '../client-command.ts';
import { splitKeyValue } from '../key-values.ts';
import { httpUrl, size } from '../option-values.ts';

const PORT = wholeNumber(0, 65535);
const PARTITIONS = wholeNumber(1, 2 ** 31 - 1);

/** Adds the options. With `isTemporary`, their help describes a broker in memory whose servers use free ports. */
export function addBrokerOptions(command: Command, isTemporary: boolean): Command {
  const portOr = (usual: number): number => (isTemporary ? 0 : usual);
  const portText = (usual: number): string => (isTemporary ? 'a free port' : String(usual));
  command
    .option(
      '-p, --port <port>',
      isTemporary
        ? 'client port, such as 9092 (default: a free port)'
        : 'client port; 0 picks a free port (default: 9092)',
      PORT,
    )
    .addOption(
      new Option('--ports <ports>', 'client port of each broker, such as 9092,9093,0')
        .argParser((text) => text.split(',').map((port) => PORT(port.trim())))
        .conflicts('port'),
    )
    .option('--host <host>', 'address to listen on (default: 127.0.0.1 and ::1)')
    .option('--admin-port <port>', 'serve the HTTP admin API (health, metrics) on 127.0.0.1', PORT)
    .option(
      '--console',
      `serve the web console on the admin port, which is then ${portText(9644)} by default`,
    )
    .option('--registry <url>', 'with --console: URL of an external schema registry', httpUrl)
    .addOption(
      embeddedOption('--schema-registry', 'schema registry', portOr(DEFAULT_REGISTRY_PORT)),
    )
    .addOption(embeddedOption('--rest', 'REST proxy', portOr(DEFAULT_REST_PORT)))
    .option('--connect [files...]', 'also run Kafka Connect, with the connectors of these files')
    .option(
      '--connect-port <port>',
      `port of Connect's REST API (default: ${portText(DEFAULT_CONNECT_PORT)})`,
      PORT,
    )
    .option('--connect-worker <file>', "Connect's worker properties")
    .option(
      '--connect-plugin <file>',
      'load Connect plug-ins from this JavaScript module, jar, or directory of Java plug-ins; may be repeated',
      collect,
      [],
    );
  return addNodeOptions(command, isTemporary);
}

/** Adds the options for a broker's data and behavior. */
function addNodeOptions(command: Command, isTemporary: boolean): Command {
  const dataDir = isTemporary ? 'none, so data stays in memory' : './odradek-data';
  return command
    .option('-d, --data-dir <dir>', `data directory (default: ${dataDir})`)
    .option('--tier <location>', 'move closed segments to s3://bucket/prefix or to a directory')
    .option('--memory', 'keep all data in memory and write nothing to disk')
    .option('--from <dir>', 'load a saved snapshot into memory; the directory is not modified')
    .option(
      '--topic <name[:partitions]>',
      'create this topic unless it exists; may be repeated',
      collectTopic,
    )
    .option(
      '--topics <file>',
      'create the topics of this JSON file, with their configs and records',
      onlyFile,
    )
    .option('-c, --config <file>', 'read configs from a server.properties file')
    .option(
      '-n, --brokers <count>',
      'start a local cluster of this many brokers',
      wholeNumber(1, BROKERS_MAX),
    )
    .option(
      '-u, --user <name:password>',
      'require SASL authentication and add this user; may be repeated',
      collect,
      [],
    )
    .option('--tls', 'require TLS, with a generated CA whose path is printed at startup')
    .option('-o, --override <key=value>', 'set a broker config; may be repeated', collect, [])
    .option('--strict', "also use Apache Kafka's waits, timeouts and replica defaults")
    .option('--short-waits', "shorten Kafka's rebalance and Fetch waits, also with --strict")
    .option(
      '--kafka-version <version>',
      'offer only the APIs and features of this Kafka release, such as 3.6',
    )
    .addOption(logLevelOption().default(isTemporary ? 'warn' : 'info'))
    .option('--testing', 'enable the HTTP API for fault injection and request inspection')
    .option('--record <file>', 'record all input of the broker, for odradek replay')
    .option(
      '--record-megabytes <size>',
      'with --record: keep only the last <size>, in MB or as 2GB, in <file> and <file>.before',
      size('megabytes', 1),
    );
}

/**
 * Makes the options that `command` has so far refuse another option, or `--`, as their value. Commander takes any word,
 * so `start -d --memory` would write to a directory named `--memory`.
 */
export function refuseOptionsAsValues(command: Command): Command {
  const isOption = (word: string): boolean =>
    word === '--' || command.options.some((it) => [it.short, it.long].includes(word.split('=')[0]));
  for (const option of command.options.filter((it) => it.required)) {
    command.on(`option:${option.name()}`, (value: string) => {
      if (!isOption(value)) return;
      command.error(`error: option '${option.flags}' argument missing before '${value}'`);
    });
  }
  return command;
}

/**
 * Returns the parsed options with `startupLogLevel`. A local start logs only warnings until it is ready, so that its
 * address comes first. A properties file, a container and an explicit `--log-level` keep the whole log.
 * A container gets `givenFlags`, because only its variables tell which options apply.
 */
export function parsedOptionsOf(command: Command): OptionValues {
  const options = command.opts();
  if (options['container'] === true) {
    const given = command.options.filter(
      (it) => command.getOptionValueSource(it.attributeName()) === 'cli',
    );
    return { ...options, givenFlags: given.map((it) => it.long) };
  }
  const isQuiet =
    options['config'] === undefined && command.getOptionValueSource('logLevel') === 'default';
  return isQuiet ? { ...options, startupLogLevel: 'warn' } : options;
}

export function overridesOf(options: OptionValues): Map<string, string> {
  return new Map((options['override'] as string[]).map(splitKeyValue));
}

/** Returns the option that keeps the data in memory, or null. The override must count, because no directory may be written. */
export function findMemoryOption(options: OptionValues): string | null {
  if (options['memory'] === true) return '--memory';
  const isOverridden = overridesOf(options).get('odradek.memory')?.trim().toLowerCase() === 'true';
  return isOverridden ? '--override odradek.memory' : null;
}

/** Throws for a `--data-dir` that would stay empty, because the data that the user means to keep would be lost. */
export function checkDataDirIsUsed(options: OptionValues): void {
  const option = findMemoryOption(options);
  if (options['dataDir'] === undefined || option === null) return;
  throw new UserError(`--data-dir cannot be combined with ${option}, which writes nothing to disk`);
}

/** Each option of Connect implies `--connect`. */
export function runsConnect({
  connect,
  connectPort,
  connectWorker,
  connectPlugin,
}: OptionValues): boolean {
  return [connect, connectPort, connectWorker, connectPlugin[0]].some((it) => it !== undefined);
}

function onlyFile(path: string, previous: string | undefined): string {
  if (previous === undefined || previous === path) return path;
  throw new InvalidArgumentError(`Only one file is read: merge it with ${previous}.`);
}

function collectTopic(text: string, previous: InitialTopics | undefined): InitialTopics {
  const [name = '', partitions, ...rest] = text.split(':');
  if (rest.length > 0 || name.includes('=')) {
    const guess = /^[\w.-]+=\d+$/.test(text) ? ` Did you mean ${text.replace('=', ':')}?` : '';
    throw new InvalidArgumentError(`It must be NAME or NAME:PARTITIONS.${guess}`);
  }
  return {
    ...previous,
    [name]: partitions === undefined ? {} : { partitions: PARTITIONS(partitions) },
  };
}
