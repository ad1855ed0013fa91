/**
 * Finds the containers that a command would recreate or start wrongly, and lets `up` recreate them first. Of Compose's commands,
 * `run`, `scale` and `up -V` hand no anonymous volume to a new container, and `start` and `restart` never recreate one.
 */
import type { ComposeProject } from '../compose/file/project.ts';
import { MOUNTED_CONFIGS } from '../image/container-options.ts';
import {
  type ComposeArguments,
  createsContainers,
  dropsAnonymousVolumes,
  hasFlag,
  namedServices,
} from './compose-arguments.ts';
import { type ContainerMount, findOwnContainer, type ProjectContainer } from './docker-cli.ts';
import type { DataAccess } from './hidden-data.ts';
import { isBelow } from './kafka-data.ts';
import { restoredMounts } from './override-file.ts';
import type { ServicePlan } from './project-plan.ts';

type Words = readonly string[];

/** The commands of Compose that carry out one command of the user. */
export type Steps = {
  /** A command that only recreates containers, and leaves the new ones stopped. Its output goes to standard error. */
  readonly first?: Words;
  readonly command: Words;
  /** The running brokers that `first` may recreate. They must run again afterwards, even if `command` does not start them. */
  readonly running: readonly ServicePlan[];
};

const SCALE_ARGUMENT = /^[^=]+=[+-]?\d+$/;

/** Returns those of `affected` whose containers Compose recreates if their definitions differ. */
export function reconciledServices(
  args: ComposeArguments,
  affected: readonly ServicePlan[],
): ServicePlan[] {
  const { command, services, commandOptions } = args;
  if (!createsContainers(args) || hasFlag(commandOptions, 'no-recreate')) return [];
  // Compose rejects the command if it names no service or an unknown one.
  const named = namedServices(args) ?? [];
  if (named.some((name) => !affected.some((it) => it.name === name))) return [];
  if (services?.length === 0 && /^(?:run|scale)$/.test(command)) return [];
  return affected.filter(({ name }) => command !== 'run' || name !== named[0]);
}

/** Returns the existing containers that the command starts as they are. */
export function restartedContainers(
  { command, commandOptions }: ComposeArguments,
  containers: readonly ProjectContainer[],
): ProjectContainer[] {
  const starts =
    /^(?:start|restart)$/.test(command) ||
    (command === 'up' && hasFlag(commandOptions, 'no-recreate'));
  return containers.filter(
    (it) => starts && !it.isOneOff && (command === 'restart' || !it.isRunning),
  );
}

/**
 * Returns a file beside Kafka's data that a container mounts, and that today's generated file does not. If its source is gone,
 * Docker fails to start the container, or creates a directory in its place.
 */
export function findStaleMount(
  plan: ServicePlan,
  view: DataAccess,
  mounts: readonly ContainerMount[],
): string | undefined {
  const current = restoredMounts(plan, view);
  const parents = [...view.hidden.keys(), MOUNTED_CONFIGS];
  const targets = mounts.flatMap((it) => (it.type === 'bind' ? it.target : []));
  return targets.find(
    (target) =>
      !plan.mounts.has(target) && !current.has(target) && parents.some((it) => isBelow(target, it)),
  );
}

/**
 * Returns a path at which a container has Kafka's data, and the generated file a `tmpfs`, as in a helper that plain Compose has
 * created. Compose takes such a `tmpfs` for an anonymous volume, and gives a new container the old one's mount in its place.
 */
export function findInheritedMount(
  view: DataAccess,
  mounts: readonly ContainerMount[],
): string | undefined {
  return mounts.find((it) => view.hidden.has(it.target) && /^(?:bind|volume)$/.test(it.type))
    ?.target;
}

/** Returns whether the command may leave a broker alone, because it has an unknown option or lacks the broker's profile. */
export function mayNotNeed(
  args: ComposeArguments,
  project: ComposeProject,
  { name, profiles }: ServicePlan,
): boolean {
  if (!dropsAnonymousVolumes(args, name)) return false;
  const active = activeProfiles(args, project);
  return (
    args.services === null || (profiles.length > 0 && !profiles.some((it) => active.includes(it)))
  );
}

/** `stale` has the services that need a new container, although the command would start the old one. */
export function stepsOf(
  args: ComposeArguments,
  project: ComposeProject,
  reconciled: readonly ServicePlan[],
  containers: readonly ProjectContainer[],
  stale: Words,
): Steps {
  const { command, rest, services, commandOptions } = args;
  const typed = { command: [command, ...rest], running: [] };
  const flags = (...names: string[]): string[] =>
    names.flatMap((it) => (hasFlag(commandOptions, it) ? `--${it}` : []));
  const up = ['up', '--remove-orphans=false', ...flags('dry-run')];
  if (stale.length > 0) return { ...typed, first: [...up, '--no-start', '--no-deps', ...stale] };
  const brokers = reconciled.filter(
    (it) =>
      it.component === 'broker' &&
      it.replacement?.data.survivesDown === false &&
      dropsAnonymousVolumes(args, it.name) &&
      findOwnContainer(containers, it.name),
  );
  if (brokers.length === 0) return typed;
  // Compose 2.38 to 5.1 hash a service with an `env_file` differently for `scale`, which would recreate it again after `up`.
  if (command === 'scale' && services !== null) {
    if (!services.every((it) => SCALE_ARGUMENT.test(it))) return typed;
    const scales = services.map((it) => `--scale=${it}`);
    const names = namedServices(args)!;
    return { ...typed, command: [...up, '--detach', ...flags('no-deps'), ...scales, ...names] };
  }
  // Before Compose 2.29.3, a service's hash covers its dependencies, so `up` must select the same ones as the user's command.
  const first = [
    ...activeProfiles(args, project).map((it) => `--profile=${it}`),
    ...(hasFlag(commandOptions, 'quiet') ? ['--progress=quiet'] : []),
    ...up,
    '--no-start',
    ...flags('build', 'quiet-pull', 'no-deps'),
    ...brokers.map(({ name }) => name),
  ];
  return {
    ...typed,
    first,
    running: brokers.filter((it) => findOwnContainer(containers, it.name)!.isRunning),
  };
}

/** A command also activates the profiles of the services that it names. */
function activeProfiles(args: ComposeArguments, project: ComposeProject): Words {
  const named = project.inactive.filter(({ name }) => namedServices(args)?.includes(name));
  const inactive = project.inactive.flatMap(({ profiles }) => profiles);
  const enabled = project.services
    .flatMap(({ profiles }) => profiles)
    .filter((it) => !inactive.includes(it));
  return [...new Set([...enabled, ...named.flatMap(({ profiles }) => profiles)])];
}
