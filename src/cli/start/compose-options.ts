/** The options of `start --compose` and `run --compose`. */
import { existsSync } from 'node:fs';
import { Command, type OptionValues } from 'commander';
import type { ProjectChoice } from '../../containers/compose/file/project.ts';
import { addBrokerOptions } from './broker-options.ts';

/** The broker options that a Compose file does not replace. */
const FOR_STACKS = [
  'dataDir',
  'memory',
  'override',
  'strict',
  'shortWaits',
  'kafkaVersion',
  'logLevel',
  'testing',
];
const OTHER_MODES = ['container', 'printConfig', 'docker', 'testcontainers'];

export function addComposeOptions(command: Command): Command {
  return command
    .option(
      '--compose [file]',
      "run the Kafka services of the project's Compose file, without Docker; may be repeated",
      append,
    )
    .option(
      '--compose-profile <name>',
      'with --compose: enable this profile; may be repeated',
      append,
    )
    .option(
      '--compose-env-file <file>',
      'with --compose: read the variables from this file instead of .env; may be repeated',
      append,
    )
    .option(
      '--compose-skip <service>',
      'with --compose: leave this service out; may be repeated',
      append,
    )
    .hook('preAction', checkOptions);
}

export function projectChoiceOf({
  compose,
  composeProfile = [],
  composeEnvFile,
}: OptionValues): ProjectChoice {
  return {
    files: compose === true ? [] : compose,
    profiles: composeProfile,
    envFiles: composeEnvFile,
    directory: process.cwd(),
    environment: process.env,
  };
}

function append(value: string, previous: unknown): string[] {
  return [...(Array.isArray(previous) ? previous : []), value];
}

function checkOptions(command: Command): void {
  const findGiven = (names: readonly string[]): string | undefined =>
    command.options.find(
      (it) =>
        names.includes(it.attributeName()) &&
        command.getOptionValueSource(it.attributeName()) === 'cli',
    )?.long;
  if (findGiven(['compose']) === undefined) {
    const stray = findGiven(['composeProfile', 'composeEnvFile', 'composeSkip']);
    if (stray !== undefined) command.error(`error: ${stray} requires --compose`);
    return;
  }
  const missing = projectChoiceOf(command.opts()).files.find((it) => !existsSync(it));
  if (missing !== undefined && command.name() === 'run')
    command.error(
      `error: the Compose file ${missing} does not exist: if that is the command, put -- before it`,
    );
  const replaced = addBrokerOptions(new Command(), true)
    .options.map((it) => it.attributeName())
    .filter((it) => !FOR_STACKS.includes(it));
  const unused = findGiven([...replaced, ...OTHER_MODES]);
  if (unused !== undefined)
    command.error(
      `error: ${unused} cannot be combined with --compose, whose file describes the stack`,
    );
}
