/** Finds out, without running an `rpk` command, whether it has an option or a value that Odradek lacks. */
import { Command } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { isKnownProperty } from '../../containers/shell/cluster-property.ts';
import type { RpkArguments, RpkOption } from '../../containers/shell/tool-syntax.ts';
import { addGroups } from '../groups/group-commands.ts';
import { addConsume, addProduce } from '../records/record-commands.ts';
import { addTopics } from '../topics/topic-commands.ts';
import { ownArguments } from './own-options.ts';
import { parseOffsets } from './rpk-offsets.ts';
import { RPK_COMMANDS } from './rpk-syntax.ts';
import { isOwnFormat, kcatFormat } from './rpk-values.ts';

const OPTION_NAME = /^--?[a-z][\w.-]*$/i;
/** `rpk topic produce` ignores this option, and `odradek produce` would apply it. */
const DEPRECATED_IN_RPK = '--timestamp';

/** A word with an unknown variable counts as supported. */
export function findMissingRpkOption(args: RpkArguments): string | undefined {
  const { command, items, operands } = args;
  const unknown = findUnknownOption(args);
  if (unknown !== undefined) return unknown;
  if (command === 'cluster config set') {
    const [property = ''] = operands.join('=').split('=');
    return property.includes('$') || isKnownProperty(property) ? undefined : property;
  }
  const refused = items.filter((it) => typeof it !== 'string').find((it) => isRefused(args, it));
  return refused && `${refused.name} ${refused.value}`;
}

/** Returns the first option that neither the `rpk` command nor its `odradek` equivalent has. */
export function findUnknownOption({ command, foreign }: RpkArguments): string | undefined {
  return foreign.find((it) => OPTION_NAME.test(it) && !ownFlags(command).includes(it));
}

/** Returns the options of the equivalent `odradek` command, which `rpk` accepts too. */
function ownFlags(command: string): (string | undefined)[] {
  let found: Command | undefined = new Command();
  for (const add of [addTopics, addGroups, addProduce, addConsume]) add(found);
  for (const name of RPK_COMMANDS.get(command)?.own ?? [])
    found = found?.commands.find((it) => it.name() === name);
  const options = found?.options.filter((it) => it.long !== DEPRECATED_IN_RPK) ?? [];
  return ['-h', '--help', ...options.flatMap((it) => [it.short, it.long])];
}

function isRefused(args: RpkArguments, option: RpkOption): boolean {
  const { name, value } = option;
  if (value === undefined || value.includes('$')) return false;
  try {
    if (name === '--output-format') kcatFormat(value);
    else if (args.command !== 'topic consume') ownArguments({ ...args, items: [option] });
    else if (name === '--offset') parseOffsets(value, 0);
    else if (name === '--format' && !isOwnFormat(value)) kcatFormat(value);
    return name === '--balancer' && value !== 'range';
  } catch (error) {
    if (error instanceof UserError) return true;
    throw error;
  }
}
