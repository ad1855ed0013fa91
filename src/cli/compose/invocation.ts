/** What one command of `odradek compose` knows before it plans: its arguments, the project, Compose and the containers. */
import type { ComposeProject } from '../../containers/compose/file/project.ts';
import type { Advice } from '../../containers/docker/advice.ts';
import type { ComposeArguments } from '../../containers/docker/compose-arguments.ts';
import type { Compose, ProjectContainer } from '../../containers/docker/docker-cli.ts';

export type Invocation = {
  readonly args: ComposeArguments;
  readonly project: ComposeProject;
  readonly compose: Compose;
  readonly containers: readonly ProjectContainer[];
  readonly advice: Advice;
};

const NEEDS_NO_DAEMON = /^(?:config|convert)$/;

/**
 * Any `--file` turns off Compose's own search, so the options name all that it would have found. `COMPOSE_FILE` cannot
 * replace them: with a project name and no `--file`, `down` ignores the files and deletes all of the project's volumes.
 */
export function composeWords(
  { compose, project, args }: Invocation,
  ...generated: readonly string[]
): string[] {
  return [
    ...compose.words,
    `--project-name=${project.name}`,
    ...project.envFiles.map((it) => `--env-file=${it}`),
    ...[...project.files, ...generated].map((it) => `--file=${it}`),
    ...args.passed,
  ];
}

/** Resolves to `other` if the daemon fails, and the command works without one. */
export function orOffline<T, Other>(
  { command }: ComposeArguments,
  answer: Promise<T>,
  other: Other,
): Promise<T | Other> {
  return NEEDS_NO_DAEMON.test(command) ? answer.catch(() => other) : answer;
}
