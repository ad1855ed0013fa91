/**
 * The commands and options of Redpanda's `rpk` that Odradek has. The command, the interpreter of containers and the
 * check of `odradek compose` all parse with this table. No option in it may name a file or a server.
 */
import type { RpkArguments, RpkOption } from '../../containers/shell/tool-syntax.ts';
import type { Environment } from '../../platform/config/config-sources.ts';

type Words = readonly string[];

/** The description of each option of a command, by its flags in the notation of commander. */
type RpkOptions = { readonly [flags: string]: string };

const CONFIG_OPTION = { '--config <key=value>': 'set a topic config; may be repeated' };
const FORMAT_OPTION = { '--format <format>': 'only text is supported' };
const BOOLEAN = /^(?:1|0|t|f|true|false)$/i;
const TRUE = /^[1t]/i;
const ALIASES: ReadonlyMap<string, string> = new Map([
  ['topic ls', 'topic list'],
  ['cluster metadata', 'cluster info'],
  ['cluster status', 'cluster info'],
]);

export const RPK_COMMANDS: ReadonlyMap<string, RpkOptions> = new Map(
  Object.entries<RpkOptions>({
    'cluster health': {
      '-e, --exit-when-healthy': 'wait until the cluster is healthy',
      '-w, --watch': 'has no effect',
      ...FORMAT_OPTION,
    },
    'cluster info': { '-c, --print-cluster': 'has no effect', ...FORMAT_OPTION },
    'cluster config set': { '--no-confirm': 'has no effect' },
    'topic create': {
      '-p, --partitions <count>': 'number of partitions',
      '-r, --replicas <count>': 'replication factor',
      '-c, --topic-config <key=value>': 'set a topic config; may be repeated',
      '-d, --dry': 'validate the request, and create nothing',
      '--if-not-exists': 'succeed if a topic already exists',
      ...CONFIG_OPTION,
    },
    'topic delete': {},
    'topic describe': {
      '-s, --print-summary': 'print the summary',
      '-c, --print-configs': 'print the configs',
      '-p, --print-partitions': 'print the partitions',
      '-a, --print-all': 'print all three sections',
    },
    'topic list': { '-i, --internal': 'include internal topics' },
    'topic alter-config': {
      '-s, --set <key=value>': 'set a config; may be repeated',
      '-d, --delete <key>': 'reset a config to its default; may be repeated',
      '--no-confirm': 'has no effect',
      ...CONFIG_OPTION,
    },
    'topic produce': {
      '-k, --key <key>': 'key for all records',
      '-H, --header <key:value>': 'add a header; may be repeated',
      '-p, --partition <partition>': 'target partition',
      '-z, --compression <codec>': 'compression codec (default: snappy)',
      '--acks <acks>': 'required acknowledgements',
      '-f, --format <format>': "'%v\\n' or, with any separator, '%k %v\\n'",
      '-o, --output-format <format>': 'print this for each record, with %t %p %o %k %v %d',
      '-Z, --tombstone': 'produce an empty value as null',
      '--allow-auto-topic-creation': 'ask the broker to create a missing topic',
    },
    'topic consume': {
      '-o, --offset <offset>': 'start (default), end, N, +N, -N, [N]:end, [N]:M or @TIME[:TIME]',
      '-n, --num <count>': 'exit after this many records; 0 sets no limit',
      '-f, --format <format>': 'json (default), or a text with %t %p %o %k %v %d',
      '-p, --partitions <list>': 'consume only these partitions; may be repeated',
      '-g, --group <group>': 'join this consumer group and commit offsets',
      '-b, --balancer <name>': 'with --group: only range is supported',
      '--fetch-max-wait <duration>': 'how long a fetch may wait for records',
      '--fetch-max-bytes <bytes>': 'size limit of a fetch',
      '--fetch-max-partition-bytes <bytes>': 'size limit of a partition in a fetch',
      '-r, --regex': 'the topics are regular expressions',
      '--read-committed': 'skip the records of aborted and open transactions',
      '--meta-only': 'in JSON, print the size of each value instead of the value',
      '--pretty-print': 'print JSON on several lines (default)',
      '--no-pretty-print': 'print JSON on one line; also --pretty-print=false',
    },
    'group list': {},
    'group describe': {},
  }),
);

export function parseRpk(args: Words, env: Environment): RpkArguments {
  const addresses = takeAddresses(args, env);
  const { others } = addresses;
  const length = RPK_COMMANDS.has(others.slice(0, 3).join(' ')) ? 3 : 2;
  const name = others.slice(0, length).join(' ');
  const command = ALIASES.get(name) ?? name;
  const syntax = RPK_COMMANDS.get(command);
  const parsed = parseOptions(others.slice(length), Object.keys(syntax ?? {}));
  return { ...addresses, ...parsed, command, isSupported: syntax !== undefined };
}

/** Extracts the addresses of the Kafka API and the admin API from rpk's options and environment variables. */
function takeAddresses(
  words: Words,
  env: Environment,
): Pick<RpkArguments, 'brokers' | 'admin' | 'settings' | 'others'> {
  let brokers = env['RPK_BROKERS'] ?? env['REDPANDA_BROKERS'];
  let admin = env['RPK_ADMIN_HOSTS'] ?? env['REDPANDA_API_ADMIN_ADDRS'];
  const settings = new Map<string, string>();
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
    else settings.set(name, address ?? '');
  }
  return { brokers, admin, settings, others };
}

/** Parses as Go's pflag does, which also accepts `-p=3` and `--flag=false`. Other options stay as they are. */
function parseOptions(
  given: Words,
  flagsOfOptions: Words,
): Pick<RpkArguments, 'items' | 'operands' | 'foreign'> {
  const find = (flag: string): Words | undefined =>
    flagsOfOptions.map((it) => it.split(/,? /)).find((it) => it.includes(flag));
  const rest = [...given];
  let items: (RpkOption | string)[] = [];
  const operands: string[] = [];
  const foreign: string[] = [];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, flag, equals, attached = ''] = /^(--[^=]*|-\D)(=)?(.*)$/s.exec(word) ?? [];
    const flags = flag === undefined ? undefined : find(flag);
    const name = flags?.find((it) => it.startsWith('--'));
    const takesValue = flags?.at(-1)?.startsWith('<') === true;
    const value = equals || attached ? attached : rest[0];
    // The real `--config` names a file. Scripts also use it for a topic config.
    const isFile = name === '--config' && value?.includes('=') !== true;
    if (flag === undefined) {
      items.push(word);
      operands.push(word);
    } else if (name === undefined || isFile || (equals && !takesValue && !BOOLEAN.test(attached))) {
      if (flag !== '--') foreign.push(flag);
      const hasValue = word === flag && rest[0]?.startsWith('-') === false;
      const following = rest.splice(0, flag === '--' ? rest.length : Number(hasValue));
      items.push(word, ...following);
      if (flag === '--') operands.push(...following);
    } else if (takesValue) {
      if (word === flag) rest.shift();
      items.push({ name, value });
    } else if (!equals || TRUE.test(attached)) {
      items.push({ name });
      if (!equals && attached) rest.unshift(`-${attached}`);
    } else {
      items = items.filter((it) => typeof it === 'string' || it.name !== name);
      if (find(negated(name))) items.push({ name: negated(name) });
    }
  }
  return { items, operands, foreign };
}

function negated(name: string): string {
  return `--no-${name.slice(2)}`;
}
