/** `odradek compose`: runs the user's `docker compose` with one more file, which puts Odradek's image into the project. */

import { existsSync, realpathSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { decodeUtf8OrLatin1 } from '../../base/text/decode-text.ts';
import { UserError } from '../../base/user-error.ts';
import {
  type ComposeProject,
  NoComposeFileError,
  REMOTE_FILE,
  readProject,
} from '../../containers/compose/file/project.ts';
import {
  type ComposeArguments,
  hasFlag,
  parseComposeArguments,
} from '../../containers/docker/compose-arguments.ts';
import { entersContainers, guardEntry, isHarmless } from '../../containers/docker/data-guard.ts';
import { findCompose, listContainers } from '../../containers/docker/docker-cli.ts';
import { openWorkDirectory } from '../../containers/docker/work-directory.ts';
import { type ExitStatus, exitLike } from '../../platform/process/foreground-command.ts';
import { runInProject } from './run-in-project.ts';
import { run } from './run-steps.ts';

type Words = readonly string[];

const NEEDS_NO_PROJECT = /^(?:help|ls|version)$/;

/** Ends this process as Compose has ended. Resolves only if the words ask for the help of this command. */
export async function runCompose(words: Words): Promise<void> {
  const args = parseComposeArguments(words);
  const { command, options, commandOptions, rest } = args;
  const asksVersion = hasFlag(options, 'version');
  if (command === '' && !asksVersion) return;
  if (asksVersion || NEEDS_NO_PROJECT.test(command) || hasFlag(commandOptions, 'help'))
    exitLike(
      await run([...(await findCompose()).words, asksVersion ? 'version' : command, ...rest]),
    );
  const project = openProject(args);
  if (project === null) exitLike(await runWithoutFile(args));
  const directory = openWorkDirectory(process.env);
  exitLike(await runInProject(args, project, directory.path).finally(directory.close));
}

async function runWithoutFile(args: ComposeArguments): Promise<ExitStatus> {
  const compose = await findCompose();
  const name = givenName(args);
  const named = name ? [`--project-name=${name}`] : [];
  const words = [...compose.words, ...named, ...args.passed, args.command, ...args.rest];
  // Compose looks the project up in lower case.
  if (name && entersContainers(args))
    guardEntry(args, await listContainers(name.toLowerCase()), words);
  return run(words);
}

function givenName({ options }: ComposeArguments): string | undefined {
  return options.get('project-name')?.at(-1) || process.env['COMPOSE_PROJECT_NAME'] || undefined;
}

/** Returns null if there is no file, and Compose may find the project by its name alone, as for `-p shop logs`. */
function openProject(args: ComposeArguments): ComposeProject | null {
  const { options } = args;
  const files = options.get('file') ?? [];
  const remote = files.find((it) => it === '-' || REMOTE_FILE.test(it));
  if (remote !== undefined)
    throw new UserError(
      `--file ${remote} is not supported: save the Compose file first, and name its path`,
    );
  try {
    return readProject({
      files,
      profiles: options.get('profile') ?? [],
      envFiles: options.get('env-file'),
      projectDirectory: options.get('project-directory')?.at(-1),
      name: options.get('project-name')?.at(-1),
      fileOption: '--file',
      directory: shellDirectory(),
      environment: process.env,
      // Compose passes the values on itself. Without the variables of a file, a broker could get another image.
      decodeEnvFile: decodeUtf8OrLatin1,
    });
  } catch (error) {
    const isGuarded = entersContainers(args) && givenName(args) !== undefined;
    if (error instanceof NoComposeFileError && (isHarmless(args) || isGuarded)) return null;
    throw error;
  }
}

/** Compose names a project and its mounts after the shell's path of the working directory, which may contain a link. */
function shellDirectory(): string {
  const path = process.env['PWD'] ?? '';
  const isCurrent = isAbsolute(path) && existsSync(path) && realpathSync(path) === process.cwd();
  return isCurrent ? path : process.cwd();
}
