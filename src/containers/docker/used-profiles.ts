/**
 * With `--project-name` and no `--file`, Compose applies a command such as `down` to all of the project's containers. Odradek
 * always names the files, so it enables the profiles of those containers instead.
 */
import type { ComposeProject } from '../compose/file/project.ts';
import type { ComposeArguments } from './compose-arguments.ts';
import type { ProjectContainer } from './docker-cli.ts';

const FOLLOWS_CONTAINERS =
  /^(?:down|events|images|kill|logs|pause|ps|restart|rm|start|stop|top|unpause)$/;

export function withUsedProfiles(
  args: ComposeArguments,
  project: ComposeProject,
  containers: readonly ProjectContainer[],
): { args: ComposeArguments; project: ComposeProject } {
  const { options, command } = args;
  const used = project.inactive.filter(({ name }) => containers.some((it) => it.service === name));
  const isByName = options.has('project-name') && !options.has('file');
  if (!isByName || !FOLLOWS_CONTAINERS.test(command) || used.length === 0) return { args, project };
  // The option takes the place of `COMPOSE_PROFILES`, so it must also cover the active services.
  const profiles = [...new Set([...project.services, ...used].flatMap((it) => it.profiles))];
  const added = project.inactive.filter((it) =>
    it.profiles.some((name) => profiles.includes(name)),
  );
  return {
    args: { ...args, passed: [...args.passed, ...profiles.map((it) => `--profile=${it}`)] },
    project: {
      ...project,
      services: [...project.services, ...added],
      inactive: project.inactive.filter((it) => !added.includes(it)),
    },
  };
}
