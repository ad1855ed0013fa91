/** Finds out, without running an `rpk` command, whether it has an option or a value that Odradek lacks. */
import { UserError } from '../../base/user-error.ts';
import { isKnownProperty } from '../../containers/shell/cluster-property.ts';
import type { RpkArguments, RpkOption } from '../../containers/shell/tool-syntax.ts';
import { parseOffsets } from './rpk-offsets.ts';
import { kcatFormat, keySeparatorOf } from './rpk-values.ts';

const OPTION_NAME = /^(?!-h$|--help$)--?[a-z][\w.-]*$/i;

/** A word with an unknown variable counts as supported. */
export function findMissingRpkOption(args: RpkArguments): string | undefined {
  const { command, items, operands, foreign } = args;
  const unknown = foreign.find((it) => OPTION_NAME.test(it));
  if (unknown !== undefined) return unknown;
  if (command === 'cluster config set') {
    const [property = ''] = operands.join('=').split('=');
    return property.includes('$') || isKnownProperty(property) ? undefined : property;
  }
  const refused = items.filter((it) => typeof it !== 'string').find((it) => isRefused(command, it));
  return refused && `${refused.name} ${refused.value}`;
}

function isRefused(command: string, { name, value }: RpkOption): boolean {
  if (value === undefined || value.includes('$')) return false;
  try {
    if (name === '--offset') parseOffsets(value, 0);
    else if (name === '--format' && command === 'topic produce') keySeparatorOf(value);
    else if (name === '--format' || name === '--output-format') kcatFormat(value);
    return name === '--balancer' && value !== 'range';
  } catch (error) {
    if (error instanceof UserError) return true;
    throw error;
  }
}
