/**
 * Writes the commands that `odradek compose` advises. Each names its containers, or its project and files, even if the
 * user's own command took them from a variable. Typed as printed, it can therefore reach no other stack.
 */

import { join, relative } from 'node:path';
import { isWithin } from '../../platform/files/path-containment.ts';
import { isRunByNpx } from '../../platform/process/parent-exit.ts';
import { pathWord, shellWord } from '../../platform/process/shell-word.ts';
import { SHORT_WAITS_VARIABLE } from '../../start/short-waits.ts';
import type { ComposeProject } from '../compose/file/project.ts';
import { entriesOf } from '../image/container-listeners.ts';
import { ALIASES_VARIABLE } from '../image/image-aliases.ts';
import { type ComposeArguments, keptServices, ownOptions } from './compose-arguments.ts';
import type { ProjectContainer } from './docker-cli.ts';

type Words = readonly string[];

const OWN_VARIABLES: Words = [ALIASES_VARIABLE, 'ODRADEK_IMAGE', SHORT_WAITS_VARIABLE];

export class Advice {
  private readonly args: ComposeArguments;
  private readonly project: ComposeProject;
  private readonly compose: Words;
  private readonly environment: NodeJS.ProcessEnv;

  /** `compose` has the words that start Compose, and `environment` the variables of the user's command. */
  constructor(
    args: ComposeArguments,
    project: ComposeProject,
    compose: Words = ['docker', 'compose'],
    environment: NodeJS.ProcessEnv = {},
  ) {
    this.args = args;
    this.project = project;
    this.compose = compose;
    this.environment = environment;
  }

  /** Returns the user's command for Compose itself. */
  withoutOdradek(): string {
    return commandLine([...this.compose, ...this.command(this.project.name)]);
  }

  /** Returns the command that removes the containers of `services`, as a list of at most one. They need not exist yet. */
  removal(services: Words): string[] {
    const words = [...this.compose, ...projectOptions(this.project), 'rm', '--stop', '--force'];
    return services.length === 0 ? [] : [commandLine([...words, ...services])];
  }

  composeHelp(): string {
    return commandLine([...this.compose, this.args.command, '--help']);
  }

  /** Returns the user's command with `option` for each of `services`. */
  withOption(option: '--keep' | '--replace', services: Words): string {
    return this.own(
      this.project.name,
      services.flatMap((it) => [option, it]),
    );
  }

  /** Returns the user's command for a project beside this one. */
  inOtherProject(): string {
    return this.own(`${this.project.name}-odradek`, []);
  }

  private own(name: string, added: Words): string {
    // Any `--keep` takes the place of the variable.
    const kept = keptServices(this.args, this.project).flatMap((it) => ['--keep', it]);
    const line = commandLine([
      ...(isRunByNpx(this.environment) ? ['npx'] : []),
      'odradek',
      'compose',
      ...ownOptions(this.args).filter(
        (it) => !(added.includes('--keep') && it.startsWith('--replace')),
      ),
      ...kept,
      ...added,
      ...this.command(name),
    ]);
    return [...this.assignments(), line].join(' ');
  }

  /** A variable may have been set for one command only. Windows' shells have no such form. */
  private assignments(): string[] {
    if (process.platform === 'win32') return [];
    return OWN_VARIABLES.flatMap((name) => {
      const value = this.environment[name];
      return value ? `${name}=${shellWord(value)}` : [];
    });
  }

  private command(name: string): string[] {
    const { passed, typed, options } = this.args;
    const profiles = options.has('profile')
      ? []
      : entriesOf(this.project.variable('COMPOSE_PROFILES'));
    return [
      ...projectOptions(this.project, name),
      ...profiles.map((it) => `--profile=${it}`),
      ...passed,
      ...typed,
    ];
  }
}

/** Returns the options that select a project in the user's shell. */
export function projectOptions(project: ComposeProject, name: string = project.name): string[] {
  const { files, envFiles, directory, workingDirectory } = project;
  const shown = (path: string): string =>
    isWithin(workingDirectory, path) ? relative(workingDirectory, path) : path;
  const isUsual = envFiles.every((it) => it === join(directory, '.env'));
  return [
    '-p',
    name,
    ...files.flatMap((it) => ['-f', shown(it)]),
    ...(isUsual ? [] : envFiles).flatMap((it) => ['--env-file', shown(it)]),
  ];
}

export function commandLine(words: Words): string {
  return words.map(pathWord).join(' ');
}

/** Returns the command that stops the running containers, as a list of at most one. */
export function stopCommand(containers: readonly ProjectContainer[]): string[] {
  const names = containers.flatMap((it) => (it.isRunning ? it.name : []));
  return names.length === 0 ? [] : [commandLine(['docker', 'stop', ...names])];
}

/** A broker shuts down cleanly first. `--force` accepts a container that has removed itself by then. */
export function removeCommands(containers: readonly ProjectContainer[]): string[] {
  const names = containers.map(({ name }) => name);
  if (names.length === 0) return [];
  return [...stopCommand(containers), commandLine(['docker', 'rm', '--force', ...names])];
}
