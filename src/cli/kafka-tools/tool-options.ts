/**
 * Parses options as Apache Kafka's tools do (joptsimple, but without abbreviations): `--name value`, `--name=value`,
 * `-name value`, flags, and options with an optional value. Error messages match Kafka's, because scripts depend on them.
 */

import { UserError } from '../../base/user-error.ts';

/** An error that is printed together with the tool's usage text. */
export class UsageError extends UserError {}

/**
 * The options of a tool, by name. The entry of a flag is its description. The entry of an option that takes a value is
 * `[argument, description]`, where `argument` is in square brackets if the value is optional, and ends with `...` if the
 * option takes several values.
 */
export type OptionTable = { readonly [name: string]: string | readonly [string, string] };

const COMMON: OptionTable = {
  help: 'Print this help.',
  version: 'Print the Apache Kafka version that this tool is compatible with.',
};

export class ToolOptions {
  /** The options and their values in command-line order. The value is null for a flag or an omitted optional value. */
  readonly given: readonly (readonly [string, string | null])[];
  /** The positional arguments. Kafka's tools ignore all but a subcommand. */
  readonly rest: readonly string[];

  /** The original, unparsed arguments. */
  readonly words: readonly string[];

  private constructor(
    words: readonly string[],
    given: readonly (readonly [string, string | null])[],
    rest: readonly string[],
  ) {
    this.words = words;
    this.given = given;
    this.rest = rest;
  }

  static parse(
    table: OptionTable,
    words: readonly string[],
    shortNames?: { readonly [letter: string]: string },
  ): ToolOptions {
    const given: [string, string | null][] = [];
    const rest: string[] = [];
    const known = { ...COMMON, ...table };
    for (let at = 0; at < words.length; at++) {
      const word = words[at]!;
      if (word === '--') {
        rest.push(...words.slice(at + 1));
        break;
      }
      if (!word.startsWith('-') || word === '-') {
        rest.push(word);
        continue;
      }
      const [, typed = '', attached] = /^--?([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
      const name = word.startsWith('--') || !shortNames ? typed : (shortNames[typed] ?? '');
      const option = Object.hasOwn(known, name) ? known[name] : undefined;
      if (option === undefined) {
        throw new UsageError(`${typed === '' ? word : typed} is not a recognized option`);
      }
      if (typeof option === 'string') {
        given.push([name, null]);
        continue;
      }
      const next = words[at + 1];
      const isOptional = option[0].startsWith('[');
      if (attached !== undefined) given.push([name, attached]);
      else if (isOptional && (next === undefined || next.startsWith('-'))) given.push([name, null]);
      else if (next === undefined) throw new UsageError(`Option ${name} requires an argument`);
      else {
        given.push([name, next]);
        at++;
      }
      while (option[0].endsWith('...') && words[at + 1]?.startsWith('-') === false) {
        given.push([name, words[++at]!]);
      }
    }
    return new ToolOptions(words, given, rest);
  }

  has(name: string): boolean {
    return this.given.some(([other]) => other === name);
  }

  /** Returns the value of an option, or undefined if it is absent or has no value. Throws if it has several values. */
  find(name: string): string | undefined {
    const values = this.all(name);
    if (values.length > 1) {
      throw new UserError(
        `Found multiple arguments for option ${name}, but you asked for only one`,
      );
    }
    return values[0];
  }

  findNumber(name: string): number | undefined {
    const text = this.find(name);
    if (text === undefined) return undefined;
    if (!/^[+-]?[0-9]+$/.test(text) || !Number.isSafeInteger(Number(text))) {
      throw new UserError(`Cannot parse argument '${text}' of option ${name}`);
    }
    return Number(text);
  }

  all(name: string): string[] {
    return this.given.flatMap(([other, value]) =>
      other === name && value !== null ? [value] : [],
    );
  }

  require(...names: readonly string[]): void {
    const missing = names.find((name) => !this.has(name));
    if (missing !== undefined) throw new UsageError(`Missing required argument "[${missing}]"`);
  }

  /** Throws a `UsageError` if the option `name` is combined with any of `others`. */
  checkExclusive(name: string, others: readonly string[]): void {
    const other = this.has(name) ? others.find((one) => one !== name && this.has(one)) : undefined;
    if (other !== undefined) {
      throw new UsageError(`Option "[${name}]" can't be used with option "[${other}]"`);
    }
  }
}

export function usageText(about: string, table: OptionTable): string {
  const rows = Object.entries({ ...table, ...COMMON })
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, option]) => {
      if (typeof option === 'string') return [`--${name}`, option] as const;
      const [argument, description] = option;
      return [
        `--${name} ${argument.startsWith('[') ? argument : `<${argument}>`}`,
        description,
      ] as const;
    });
  const width = Math.max(...rows.map(([left]) => left.length));
  return [about, ...rows.map(([left, right]) => `  ${left.padEnd(width)}  ${right}`)].join('\n');
}
