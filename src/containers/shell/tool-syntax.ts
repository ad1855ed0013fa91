/** What the interpreter must know of the command lines of Kafka's tools and `rpk`. The command line supplies it. */
import type { Environment } from '../../platform/config/config-sources.ts';

type Words = readonly string[];

export type ToolSyntax = {
  readonly kafkaToolNames: Words;
  parseKafkaTool(name: string, args: Words): Promise<KafkaToolArguments>;
  parseRpk(args: Words, environment: Environment): RpkArguments;
  /** Returns the first option or value of a supported command that `odradek rpk` refuses or ignores. */
  findMissingRpkOption(args: RpkArguments): string | undefined;
};

type KafkaToolArguments = {
  /** The options under their long names. A flag has the value null. */
  readonly given: readonly (readonly [option: string, value: string | null])[];
  readonly rest: Words;
  /** The value of a removed option that names ZooKeeper. */
  readonly zookeeper: string | undefined;
  namesFile(option: string): boolean;
};

export type RpkOption = {
  /** The long name, such as `--set`. */
  readonly name: string;
  readonly value?: string | undefined;
};

export type RpkArguments = {
  readonly brokers?: string | undefined;
  readonly admin?: string | undefined;
  /** The other `-X` options. Their values can be passwords, or name files. */
  readonly settings: ReadonlyMap<string, string>;
  /** All words but the addresses and the `-X` options. */
  readonly others: Words;
  /** The command's name, such as `topic list`. */
  readonly command: string;
  /** Whether Odradek has the command for a running broker. */
  readonly isSupported: boolean;
  /** What follows the command's name: the known options, and all other words as they were written. */
  readonly items: readonly (RpkOption | string)[];
  readonly operands: Words;
  /** The unknown options. */
  readonly foreign: Words;
};

/** Returns an item of a command as one word, in which no value can be mistaken for an option. */
export function rpkWord(item: RpkOption | string): string {
  if (typeof item === 'string') return item;
  return item.value === undefined ? item.name : `${item.name}=${item.value}`;
}
