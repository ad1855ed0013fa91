/** Translates the arguments of an `rpk` command for the equivalent `odradek` command. */
import { type RpkArguments, type RpkOption, rpkWord } from '../../containers/shell/tool-syntax.ts';
import { keySeparatorOf, withEqualsSign } from './rpk-values.ts';

type Words = readonly string[];

const OWN_NAMES: { readonly [option: string]: string } = {
  '--replicas': '--replication-factor',
  '--topic-config': '--config',
  '--set': '--config',
  '--num': '--max-records',
  '--delete': '--delete-config',
};

/** @throws {UserError} If a format has no equivalent. */
export function ownArguments({ command, items }: RpkArguments): Words {
  return items.flatMap((it) => (typeof it === 'string' ? renamed(it) : translated(command, it)));
}

/** Without a token, `-f` of `rpk topic produce` names a file, as in `odradek produce`. */
export function namesFile(item: RpkOption | string): boolean {
  return typeof item !== 'string' && item.flag === '-f' && item.value?.includes('%') === false;
}

/** Renames an option, and separates it from a value that follows `=`. */
function renamed(word: string): Words {
  const [option = '', value] = word.startsWith('-') ? word.split(/=(.*)/s) : [word];
  const name = option.startsWith('--') ? (OWN_NAMES[option] ?? option) : option;
  return value === undefined ? [name] : withValue(name, value);
}

/** A value that looks like an option stays attached. As a word of its own, it could name a file or a server. */
function withValue(name: string, value: string): Words {
  if (!value.startsWith('-')) return [name, value];
  return [`${name}${name.startsWith('--') ? '=' : ''}${value}`];
}

function translated(command: string, option: RpkOption): Words {
  const { name, value } = option;
  if (name === '--no-confirm') return [];
  if (value === undefined) return renamed(name);
  // The broker then chooses the number of partitions or replicas, or the producer the partition.
  if (value === '-1' && /^--(?:partitions?|replicas)$/.test(name)) return [];
  if (/^--(?:set|topic-config|header)$/.test(name))
    return renamed(`${name}=${withEqualsSign(value)}`);
  if (command === 'topic consume' && name === '--partitions')
    return withValue('--partition', value);
  if (command !== 'topic produce' || name !== '--format') return renamed(rpkWord(option));
  if (namesFile(option)) return withValue('--file', value);
  const separator = keySeparatorOf(value);
  return separator === undefined ? [] : withValue('--key-separator', separator);
}
