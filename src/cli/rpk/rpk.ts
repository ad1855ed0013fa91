/** `odradek rpk`: maps the commands of Redpanda's `rpk` that scripts and health checks use to `odradek` commands. */
import { UserError } from '../../base/user-error.ts';
import { readLocalBroker } from '../../containers/image/runtime/local-broker.ts';
import { findBootstrapServers } from '../client-options.ts';
import { findProjectBroker, isBrokerAmbiguous, surveyProject } from '../default-broker.ts';
import { printNote } from '../output.ts';

type Words = readonly string[];

/** The `odradek` equivalent of each `rpk` command. */
const COMMANDS: { readonly [words: string]: Words } = {
  'topic create': ['topics', 'create'],
  'topic delete': ['topics', 'delete'],
  'topic describe': ['topics', 'describe'],
  'topic list': ['topics', 'list'],
  'topic ls': ['topics', 'list'],
  'topic alter-config': ['topics', 'alter'],
  'topic produce': ['produce'],
  'topic consume': ['consume'],
  'group list': ['groups', 'list'],
  'group describe': ['groups', 'describe'],
};
const OPTIONS: { readonly [option: string]: string } = {
  '--replicas': '--replication-factor',
  '--topic-config': '--config',
  '--set': '--config',
  '--num': '--max-records',
  '--delete': '--delete-config',
};

const CLUSTER_INFO = /^cluster (?:info|metadata|status)$/;

/** Returns whether two words, such as `topic list`, are a supported command for a running broker. */
export function isRpkCommand(command: string): boolean {
  return (
    Object.hasOwn(COMMANDS, command) || command === 'cluster health' || CLUSTER_INFO.test(command)
  );
}

export async function runRpk(
  words: Words,
  runOwn: (words: Words) => Promise<unknown>,
): Promise<void> {
  const { brokers, admin, ignored, others } = takeAddresses(words, process.env);
  for (const name of ignored) printNote(ignoredOptionWarning(name));
  const [group = '', action = '', ...rest] = others;
  const command = `${group} ${action}`;
  if (command === 'redpanda start') {
    const { startAsRedpanda } = await import('../start/container.ts');
    return startAsRedpanda(rest);
  }
  const named = brokers ?? findBootstrapServers(process.env);
  if (named === undefined) await surveyProject();
  // An admin address needs no choice among the project's brokers.
  const asksAdmin = command === 'cluster health' && admin !== undefined;
  // The file of a container's broker outlives `start --container` on a host, so the project's broker comes first.
  const isOfProject =
    named === undefined &&
    ((asksAdmin && isBrokerAmbiguous()) || findProjectBroker() !== undefined);
  const local = isOfProject ? undefined : readLocalBroker()?.bootstrapServer;
  const bootstrapServer = named ?? local;
  if (command === 'cluster health') {
    const { printHealth } = await import('./cluster.ts');
    const waits = rest.some((it) => /^(?:-e|--exit-when-healthy)(?:=true)?$/.test(it));
    // The container's own broker has an admin port only if `rpk redpanda start` has started it.
    const isOwn = local !== undefined && /^(?:localhost|127\.)/.test(admin ?? '');
    return printHealth(brokers === undefined && !isOwn ? admin : undefined, bootstrapServer, waits);
  }
  if (CLUSTER_INFO.test(command)) {
    return (await import('./cluster.ts')).printCluster(bootstrapServer);
  }
  const connection = bootstrapServer === undefined ? [] : ['--bootstrap-server', bootstrapServer];
  if (command === 'topic consume') {
    const { consumeAsRpk, isOwnSyntax } = await import('./topic-consume.ts');
    if (!isOwnSyntax(rest)) return consumeAsRpk([...connection, ...rest]);
  }
  const own = COMMANDS[command];
  if (own === undefined) {
    const known = ['redpanda start', 'cluster health', 'cluster info'];
    throw new UserError(
      `rpk ${command.trim()} is not supported. Supported commands: ${[...known, ...Object.keys(COMMANDS)].join(', ')}`,
    );
  }
  const options = command === 'topic produce' ? produceOptions(rest) : rest.flatMap(ownOption);
  await runOwn([...own, ...options, ...connection]);
}

/**
 * Credentials and TLS are not applied: `rpk redpanda start` enables neither, so a script that passes them would stop
 * working.
 */
function ignoredOptionWarning(name: string): string {
  const advice = /^(?:user|pass|sasl\..*|tls\..*)$/.test(name)
    ? 'for SASL or TLS, run an odradek command with --user, --tls or --command-config'
    : 'only brokers and admin.hosts are supported';
  return `odradek: rpk ignores -X ${name}: ${advice}`;
}

/** Renames an option, and separates it from a value that follows `=`. */
function ownOption(word: string): Words {
  const [option = '', value] = word.startsWith('-') ? word.split(/=(.*)/s) : [word];
  return [OPTIONS[option] ?? option, ...(value === undefined ? [] : [value])];
}

/**
 * Translates the options of `rpk topic produce` whose values differ: `-H key:value`, and `-f '%k %v\n'`. Without a
 * token, `-f` names a file, as in `odradek produce`.
 */
function produceOptions(given: Words): Words {
  const words = given.flatMap(ownOption);
  const options: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    if (word === '-H' || word === '--header') {
      options.push(word, (words[++at] ?? '').replace(/^([^=:]*):/, '$1='));
    } else if (word === '--format' || (word === '-f' && words[at + 1]?.includes('%') === true)) {
      const format = words[++at] ?? '';
      const match = /^(?:%k([^%{]+))?%v(?:\\n|\n)$/.exec(format);
      if (match === null) {
        throw new UserError(
          `--format ${format} is not supported: use '%v\\n' or, with any separator, '%k %v\\n'`,
        );
      }
      if (match[1] !== undefined) options.push('--key-separator', match[1]);
    } else options.push(word);
  }
  return options;
}

type Addresses = {
  readonly brokers: string | undefined;
  readonly admin: string | undefined;
  /** The names of the other `-X` options, without their values, which may be passwords. */
  readonly ignored: Words;
  readonly others: Words;
};

/** Extracts the addresses of the Kafka API and the admin API from rpk's options and environment variables. */
export function takeAddresses(words: Words, env: NodeJS.ProcessEnv): Addresses {
  let brokers = env['RPK_BROKERS'] ?? env['REDPANDA_BROKERS'];
  let admin = env['RPK_ADMIN_HOSTS'] ?? env['REDPANDA_API_ADMIN_ADDRS'];
  const ignored: string[] = [];
  const others: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const [, option, attached] =
      /^(--brokers|--api-urls|-X)(?:[= ]?(.+))?$/s.exec(words[at]!) ?? [];
    if (option === undefined) {
      others.push(words[at]!);
      continue;
    }
    const value = attached ?? words[++at] ?? '';
    const [name = '', address] = option === '-X' ? value.split(/=(.*)/s) : [option, value];
    if (name === '--brokers' || name === 'brokers') brokers = address;
    else if (name === '--api-urls' || name === 'admin.hosts') admin = address;
    else ignored.push(name);
  }
  return { brokers, admin, ignored, others };
}
