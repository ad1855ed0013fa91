/** `odradek rpk`: maps the commands of Redpanda's `rpk` that scripts and health checks use to `odradek` commands. */
import { Command, type OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { readLocalBroker } from '../../containers/image/runtime/local-broker.ts';
import { type RpkArguments, rpkWord } from '../../containers/shell/tool-syntax.ts';
import { collect, connectionOptions } from '../client-command.ts';
import { findBootstrapServers } from '../client-options.ts';
import { findProjectBroker, isBrokerAmbiguous, surveyProject } from '../default-broker.ts';
import { findUnknownOption } from './missing-options.ts';
import { namesFile, ownArguments } from './own-options.ts';
import { connectionWords, securityOf } from './rpk-security.ts';
import { parseRpk, RPK_COMMANDS } from './rpk-syntax.ts';
import { isOwnFormat } from './rpk-values.ts';

type Words = readonly string[];

type Action = (topics: string[], options: OptionValues) => Promise<void>;

/** The commands whose output differs from that of their `odradek` equivalent, each with its operands. */
const IMITATED: { readonly [command: string]: readonly [string, () => Promise<Action>] } = {
  'topic create': ['<topics...>', async () => (await import('./topics.ts')).createAsRpk],
  'topic produce': ['<topic...>', async () => (await import('./topic-produce.ts')).produceAsRpk],
  'topic list': ['[topics...]', async () => (await import('./topics.ts')).listAsRpk],
  'topic describe': ['[topics...]', async () => (await import('./topics.ts')).describeAsRpk],
  'topic alter-config': ['<topics...>', async () => (await import('./topics.ts')).alterAsRpk],
  'topic consume': ['<topics...>', async () => (await import('./topic-consume.ts')).consumeAsRpk],
};

export async function runRpk(
  words: Words,
  runOwn: (words: Words) => Promise<unknown>,
): Promise<void> {
  const args = parseRpk(words, process.env);
  const { brokers, admin, command } = args;
  const security = securityOf(args.settings);
  if (command === 'redpanda start') {
    const { startAsRedpanda } = await import('../start/container.ts');
    return startAsRedpanda(args.others.slice(2));
  }
  const syntax = RPK_COMMANDS.get(command);
  if (syntax === undefined) {
    const known = ['redpanda start', ...RPK_COMMANDS.keys()].join(', ');
    throw new UserError(`rpk ${command} is not supported. Supported commands: ${known}`);
  }
  const named = brokers ?? findBootstrapServers(process.env);
  if (named === undefined) surveyProject('--brokers');
  // An admin address needs no choice among the project's brokers.
  const asksAdmin = /^cluster (?:health|config)/.test(command) && admin !== undefined;
  // The file of a container's broker outlives `start --container` on a host, so the project's broker comes first.
  const isOfProject =
    named === undefined &&
    ((asksAdmin && isBrokerAmbiguous()) || findProjectBroker() !== undefined);
  const local = isOfProject ? undefined : readLocalBroker()?.bootstrapServer;
  const connection = { bootstrapServer: named ?? local, ...security };
  if (syntax.own === undefined) {
    const { printCluster, printHealth, setProperty } = await import('./cluster.ts');
    if (command === 'cluster info') return printCluster(connection);
    // The container's own broker has an admin port only if `rpk redpanda start` has started it.
    const isOwn = local !== undefined && /^(?:localhost|127\.)/.test(admin ?? '');
    const adminHosts = brokers === undefined && !isOwn ? admin : undefined;
    if (command === 'cluster config set') return setProperty(adminHosts, connection, args);
    const waits = args.items.map(rpkWord).includes('--exit-when-healthy');
    return printHealth(adminHosts, connection, waits);
  }
  // The address comes first, so that an option whose value is missing cannot take it as the value.
  const imitated = [...connectionWords(connection), ...args.items.map(rpkWord)];
  // The `odradek` command would report an option of rpk in place of the unknown one.
  const isImitated =
    Object.hasOwn(IMITATED, command) &&
    (findUnknownOption(args) !== undefined || !isOwnSyntax(args, imitated));
  if (isImitated) await newCommand(command).parseAsync(imitated, { from: 'user' });
  else await runOwn([...syntax.own, ...connectionWords(connection), ...ownArguments(args)]);
}

function newCommand(name: string): Command {
  const [operands, load] = IMITATED[name]!;
  const command = connectionOptions(new Command(`rpk ${name}`));
  for (const [given, description] of Object.entries(RPK_COMMANDS.get(name)!.options)) {
    // `parseRpk` has replaced the short names, and here `-b` belongs to `--bootstrap-server`.
    const flags = given.replace(/^-b, /, '');
    if (flags !== given) command.options.find((it) => it.short === '-b')!.hideHelp();
    if (description.endsWith('may be repeated')) command.option(flags, description, collect, []);
    else command.option(flags, description);
  }
  return command
    .exitOverride()
    .argument(operands)
    .action(async (topics, options) => (await load())(topics, options));
}

/** Returns whether the arguments are meant for the `odradek` command: they have an option or a format that rpk lacks. */
function isOwnSyntax({ command: name, items }: RpkArguments, words: string[]): boolean {
  const command = newCommand(name);
  const { operands, unknown } = command.parseOptions(words);
  const hasOwnOption = unknown.some((it) => it !== '-h' && it !== '--help');
  if (name !== 'topic produce') return hasOwnOption || isOwnFormat(command.opts()['format'] ?? '');
  return hasOwnOption || operands.length > 1 || items.some(namesFile);
}
