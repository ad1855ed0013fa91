/** A command whose help has examples, and whose suggestions for an unknown subcommand are safe to follow. */
import { Command, type ErrorOptions, Help, type Option } from 'commander';
import { nearestWord } from '../../base/text/nearest-word.ts';
import { EXAMPLES } from './examples.ts';

/** The words that users of other tools try, after the commands that they mean. */
const SYNONYMS: readonly (readonly [commands: string, words: string])[] = [
  ['list status', 'ls ps'],
  ['describe show status list', 'describe show get info inspect lag'],
  ['create add register apply set', 'create add new'],
  ['alter set apply', 'alter update edit change set'],
  ['delete remove', 'delete remove rm drop'],
  ['empty', 'clear purge truncate'],
  ['reset-offsets', 'seek rewind'],
  ['start', 'serve server up'],
  ['produce', 'send publish write import'],
  ['consume', 'read tail cat subscribe'],
];
/** Commands that destroy data or interrupt clients. Only a word with a single typo is taken for one of them. */
const DESTRUCTIVE =
  /^(?:delete|remove|empty|format|abort|force|expire|disable|downgrade|cancel|stop)/;
const PREFIX_CHARS_MIN = 3;

export class GuidingCommand extends Command {
  override createCommand(name?: string): Command {
    return new GuidingCommand(name);
  }

  override createHelp(): Help {
    return Object.assign(new ShortHelp(), this.configureHelp());
  }

  /** Replaces commander's suggestion, which goes by spelling alone and offers `delete` for `reset`. */
  override error(message: string, options?: ErrorOptions): never {
    if (options?.code !== 'commander.unknownCommand') return super.error(message, options);
    const word = this.args[0]!;
    const names = this.createHelp()
      .visibleCommands(this)
      .map((it) => it.name());
    const meant = meantCommands(word, names);
    const others = names.filter((it) => it !== 'help').join(', ');
    const listing = this.parent === null ? '' : `\n(The commands are ${others}.)`;
    const advice = meant.length === 0 ? listing : `\n(Did you mean ${meant.join(' or ')}?)`;
    return super.error(`error: unknown command '${word}'${advice}`, options);
  }
}

class ShortHelp extends Help {
  override subcommandTerm(command: Command): string {
    return super.subcommandTerm(command).replace(' [options]', '');
  }

  /** The empty list with which a repeatable option starts tells the reader nothing, and a description names its own preset. */
  override optionDescription(option: Option): string {
    return super.optionDescription(option).replace(/ \((?:default: \[\]|preset: "[^"]*")\)/, '');
  }
}

function meantCommands(word: string, names: readonly string[]): string[] {
  const synonym = SYNONYMS.filter(([, words]) => words.split(' ').includes(word))
    .flatMap(([commands]) => commands.split(' '))
    .find((it) => names.includes(it));
  if (synonym !== undefined) return [synonym];
  const longer = names.filter((it) => word.length >= PREFIX_CHARS_MIN && it.startsWith(word));
  if (longer.length > 0) return longer;
  const harmless = names.filter((it) => !DESTRUCTIVE.test(it));
  const nearest = nearestWord(word, names, 1) ?? nearestWord(word, harmless);
  return nearest === null ? [] : [nearest];
}

/** Returns the examples of a command, or the first example of each subcommand of a command that only groups them. */
export function examplesOf(command: Command): string[] {
  const path: string[] = [];
  for (let it = command; it.parent !== null; it = it.parent) path.unshift(it.name());
  return [
    ...(EXAMPLES[path.join(' ')] ?? command.commands.flatMap((it) => examplesOf(it).slice(0, 1))),
  ];
}
