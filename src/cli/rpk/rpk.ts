/** `odradek rpk`: maps the commands of Redpanda's `rpk` that scripts and health checks use to `odradek` commands. */
import { Command, type OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { readLocalBroker } from '../../containers/image/runtime/local-broker.ts';
import { rpkWord } from '../../containers/shell/tool-syntax.ts';
import { collect } from '../client-command.ts';
import { findBootstrapServers } from '../client-options.ts';
import { findProjectBroker, isBrokerUnclear, surveyProject } from '../default-broker.ts';
import { connectionWords, securityOf } from './rpk-security.ts';
import { parseRpk, RPK_COMMANDS } from './rpk-syntax.ts';

type Words = readonly string[];

type Action = (topics: string[], options: OptionValues) => Promise<void>;

/** The commands whose output differs from that of their `odradek` equivalent, each with its operands. */
const IMITATED: { readonly [command: string]: readonly [string, () => Promise<Action>] } = {
  'topic create': ['<topics...>', async () => (await import('./topics.ts')).createAsRpk],
  'topic produce': ['<topic>', async () => (await import('./topic-produce.ts')).produceAsRpk],
  'topic list': ['[topics...]', async () => (await import('./topics.ts')).listAsRpk],
  'topic describe': ['[topics...]', async () => (await import('./topics.ts')).describeAsRpk],
  'topic alter-config': ['<topics...>', async () => (await import('./topics.ts')).alterAsRpk],
  'topic consume': ['<topics...>', async () => (await import('./topic-consume.ts')).consumeAsRpk],
};

/** The commands that an `odradek` command carries out. */
const DELEGATED: { readonly [command: string]: Words } = {
  'topic delete': ['topics', 'delete'],
  'group list': ['groups', 'list'],
  'group describe': ['groups', 'describe'],
};

/** The `cluster` commands ignore other options, such as `-v` in a health check. These would select another format or server. */
const REFUSED_FOR_CLUSTER =
  /(?<!\S)(?:--format=(?!text\b)\S*|--(?:json|bootstrap-server|command-config|tls(?:-ca)?)(?![\w-])|-b ?\S+:\d+)/;

export async function runRpk(
  words: Words,
  runOwn: (words: Words) => Promise<unknown>,
): Promise<void> {
  const args = parseRpk(words, process.env);
  const { brokers, admin, command } = args;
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
  const usesAdminApi = /^cluster (?:health|config)/.test(command);
  const asksAdmin = usesAdminApi && admin !== undefined;
  // The file of a container's broker outlives `start --container` on a host, so the project's broker comes first.
  const isOfProject =
    named === undefined && ((asksAdmin && isBrokerUnclear()) || findProjectBroker() !== undefined);
  const local = isOfProject ? undefined : readLocalBroker()?.bootstrapServer;
  // Redpanda's tool sends these commands to the admin API. The container's own broker needs no login for them.
  const variables = usesAdminApi && named === undefined && local !== undefined ? {} : process.env;
  const connection = { bootstrapServer: named ?? local, ...securityOf(args.settings, variables) };
  if (command.startsWith('cluster ')) {
    const refused = REFUSED_FOR_CLUSTER.exec(args.items.map(rpkWord).join(' '))?.[0];
    if (refused !== undefined) throw new UserError(`rpk ${command} ${refused} is not supported`);
    const { printCluster, printHealth, setProperty } = await import('./cluster.ts');
    if (command === 'cluster info') return printCluster(connection);
    // The container's own broker has an admin port only if `rpk redpanda start` has started it.
    const isOwn = local !== undefined && /^(?:localhost|127\.)/.test(admin ?? '');
    const adminHosts = brokers === undefined && !isOwn ? admin : undefined;
    if (command === 'cluster config set') return setProperty(adminHosts, connection, args);
    const waits = args.items.map(rpkWord).includes('--exit-when-healthy');
    return printHealth(adminHosts, connection, waits);
  }
  const delegate: Action = async (names) =>
    void (await runOwn([...DELEGATED[command]!, ...connectionWords(connection), '--', ...names]));
  const [operands, load] = IMITATED[command] ?? ['[names...]', async () => delegate];
  const parser = new Command(`rpk ${command}`).exitOverride().argument(operands);
  for (const [flags, description] of Object.entries(syntax)) {
    if (description.endsWith('may be repeated')) parser.option(flags, description, collect, []);
    else parser.option(flags, description);
  }
  await parser
    .action(async (names, options) => (await load())([names].flat(), { ...options, ...connection }))
    .parseAsync(args.items.map(rpkWord), { from: 'user' });
}
