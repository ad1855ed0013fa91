/** Finds the completions of a command line from the definitions of the commands, and from the cluster that it names. */

import type { Command } from 'commander';
import { type ConfigSet, configDefinitions } from '../../protocol/config/config-definitions.ts';
import { surveyProject } from '../default-broker.ts';
import type { KafkaTool } from '../kafka-tools/kafka-tool.ts';
import { listNames, type NameKind } from '../name-suggestions.ts';
import { useClient } from '../use-client.ts';

/** A shell waits for its completions, so an unreachable server must not take longer than this. */
const LOOKUP_TIMEOUT_MS = 2000;
/** The commands in which `<key>` and `<key=value>` are configs. */
const CONFIG_COMMANDS = ['topics', 'configs', 'start', 'run'];

/** The options before the cursor, by flag. */
type Given = ReadonlyMap<string, string>;

/** The values that an argument or option takes. A lookup that fails returns none, because a completion cannot show an error. */
type Values = readonly string[] | ((given: Given) => Promise<string[]> | string[]);

/** What completion needs to know about a command. */
type Syntax = {
  /** The values of each option, by its long and its short flag. Null for an option that takes no value. */
  readonly options: ReadonlyMap<string, Values | null>;
  positional(index: number): Values;
  subcommand(name: string): Promise<Syntax> | Syntax | undefined;
};

/** Returns the words that can complete the last word of `line`. */
export async function complete(program: Command, line: string): Promise<string[]> {
  const words = splitWords(line).slice(1);
  const current = words.pop() ?? '';
  const given = new Map<string, string>();
  let syntax = await programSyntax(program);
  let positionals = 0;
  let openFlag: string | null = null;
  for (const word of words) {
    const [flag, attached] = splitFlag(word);
    if (openFlag !== null) {
      given.set(openFlag, word);
      openFlag = null;
    } else if (flag === null) {
      const subcommand = positionals === 0 ? await syntax.subcommand(word) : undefined;
      if (subcommand === undefined) positionals++;
      else syntax = subcommand;
    } else if (attached === null && syntax.options.get(flag)) openFlag = flag;
    else given.set(flag, attached ?? '');
  }
  const [flag, attached] = openFlag === null ? splitFlag(current) : [openFlag, null];
  const prefix = attached === null ? '' : `${flag}=`;
  let values: Values;
  if (flag === null) values = syntax.positional(positionals);
  else if (openFlag !== null || attached !== null) values = syntax.options.get(flag) ?? [];
  else values = [...syntax.options.keys(), '--help'].filter((it) => it.startsWith('--'));
  const names = typeof values === 'function' ? await values(given) : values;
  // A control character would break the list into lines, or be executed by the terminal.
  return names
    .map((name) => prefix + name)
    .filter((it) => it.startsWith(current) && !/\p{Cc}/u.test(it));
}

/** Matches the parts of a command line: spaces, quoted text that may be unfinished, an escaped character, or any other. */
const PART = /(\s+)|'([^']*)'?|"([^"]*)"?|\\(\W)|(.)/gs;

/** Splits a command line into words, and removes their quotes. The last word is empty if the line ends with a space. */
function splitWords(line: string): string[] {
  const words = [''];
  for (const [, space, ...texts] of line.trimStart().matchAll(PART)) {
    words.push(space === undefined ? words.pop() + texts.join('') : '');
  }
  return words;
}

/** Splits `--topic=orders` into its flag and value. The flag is null for a word that is not an option. */
function splitFlag(word: string): [flag: string | null, attached: string | null] {
  const [, flag = null, attached = null] = /^(-[^=]*)(?:=(.*))?$/s.exec(word) ?? [];
  return [flag, attached];
}

async function programSyntax(program: Command): Promise<Syntax> {
  const { KAFKA_TOOL_NAMES, loadKafkaTool } = await import('../kafka-tools/tools.ts');
  const own = commandSyntax(program);
  return {
    options: own.options,
    positional: (index) =>
      index === 0 ? [...(own.positional(0) as string[]), ...KAFKA_TOOL_NAMES] : [],
    subcommand: (name) =>
      KAFKA_TOOL_NAMES.includes(name) ? loadKafkaTool(name).then(toolSyntax) : own.subcommand(name),
  };
}

function commandSyntax(command: Command): Syntax {
  const help = command.createHelp();
  const options = new Map<string, Values | null>();
  for (const { long, short, required, argChoices, flags } of help.visibleOptions(command)) {
    const values = required ? (argChoices ?? optionValues(command, flags)) : null;
    for (const flag of [long, short])
      if (flag !== undefined && flag !== '--help') options.set(flag, values);
  }
  return {
    options,
    positional(index) {
      if (command.commands.length > 0)
        return index === 0 ? help.visibleCommands(command).map((it) => it.name()) : [];
      const last = command.registeredArguments.at(-1);
      const argument = command.registeredArguments[index] ?? (last?.variadic ? last : undefined);
      if (argument === undefined) return [];
      if (command.name() === 'why') return ofCluster('group', 'topic');
      const namesTopics = command.parent?.name() === 'topics' && command.name() !== 'create';
      return argument.argChoices ?? valuesOf(namesTopics ? 'topic' : argument.name());
    },
    subcommand(name) {
      const found = command.commands.find(
        (it) => it.name() === name || it.aliases().includes(name),
      );
      return found && commandSyntax(found);
    },
  };
}

function toolSyntax(tool: KafkaTool): Syntax {
  const options = Object.entries(tool.options).map(([option, entry]) => {
    return [`--${option}`, typeof entry === 'string' ? null : valuesOf(option)] as const;
  });
  return {
    options: new Map(options),
    positional: (index) => (index === 0 ? (tool.subcommands ?? []) : []),
    subcommand: () => undefined,
  };
}

/** Recognizes arguments and options that take topics, groups or subjects by their name, such as `--input-topic <topic>`. */
function valuesOf(name: string): Values {
  if (/\btopics?(?![\w-])/.test(name)) return ofCluster('topic');
  if (/\bgroups?(?![\w-])/.test(name)) return ofCluster('group');
  return name === 'subject' ? subjects : [];
}

function optionValues(command: Command, flags: string): Values {
  const owner = command.parent?.parent ? command.parent.name() : command.name();
  const [, equals] = /<key(=?)(?:value)?>/.exec(flags) ?? [];
  if (equals === undefined || !CONFIG_COMMANDS.includes(owner)) return valuesOf(flags);
  return (given) =>
    configSetsOf(owner, given).flatMap((set) =>
      [...configDefinitions(set).keys()].map((name) => name + equals),
    );
}

function configSetsOf(command: string, given: Given): ConfigSet[] {
  if (command === 'topics') return ['topic'];
  const isBroker = command !== 'configs' || given.has('--broker') || given.has('--broker-defaults');
  if (isBroker) return ['broker', 'odradek'];
  return [(['group', 'client-metrics'] as const).find((it) => given.has(`--${it}`)) ?? 'topic'];
}

function ofCluster(...kinds: readonly NameKind[]): Values {
  return async (given) => {
    surveyProject();
    const options = {
      bootstrapServer: given.get('--bootstrap-server') ?? given.get('-b'),
      commandConfig: given.get('--command-config'),
      user: given.get('--user'),
      tls: given.has('--tls'),
      tlsCa: given.get('--tls-ca'),
    };
    return useClient(options, async (client) => {
      const lists = kinds.map((kind) => listNames(client, kind, LOOKUP_TIMEOUT_MS));
      return [...new Set((await Promise.all(lists)).flat())];
    }).catch(() => []);
  };
}

async function subjects(given: Given): Promise<string[]> {
  surveyProject();
  const { findRegistry } = await import('../schemas/registry-client.ts');
  const options = {
    bootstrapServer: given.get('--bootstrap-server') ?? given.get('-b'),
    registry: given.get('--registry'),
    user: given.get('--user'),
    tlsCa: given.get('--tls-ca'),
  };
  try {
    const registry = await findRegistry(options, { timeoutMs: LOOKUP_TIMEOUT_MS, isQuiet: true });
    const names = await registry.request<unknown[]>('GET', '/subjects');
    return names.filter((it) => typeof it === 'string');
  } catch {
    return [];
  }
}
