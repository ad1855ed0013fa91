/**
 * Refuses the commands that could lose real Kafka's data. Compose recreates a container whose image differs, which deletes
 * its own layer and hands its anonymous volumes to the new container.
 */
import { UserError } from '../../base/user-error.ts';
import { type ComposeProject, isTrue } from '../compose/file/project.ts';
import { findAlias } from '../image/image-aliases.ts';
import { Advice, commandLine, removeCommands, stopCommand } from './advice.ts';
import { withDependencies } from './clusters.ts';
import {
  type ComposeArguments,
  createsContainers,
  deletesVolumes,
  hasFlag,
  namedServices,
  scalesOf,
  startsContainers,
} from './compose-arguments.ts';
import type { ProjectContainer } from './docker-cli.ts';
import { recognizeServer, recognizeService } from './kafka-parts.ts';
import type { ServicePlan } from './project-plan.ts';

/** These commands create, start, enter and remove no container. Any other may, including one that a later Compose adds. */
const HARMLESS_COMMANDS: readonly string[] = [
  ...'attach build commit config convert events export images kill'.split(' '),
  ...'logs pause port ps pull push stats stop top unpause volumes wait'.split(' '),
];

export function isHarmless(args: ComposeArguments): boolean {
  return HARMLESS_COMMANDS.includes(args.command) && !dropsProject(args);
}

/** Returns whether a command only works inside containers that exist. */
export function entersContainers({ command }: ComposeArguments): boolean {
  return /^(?:exec|cp)$/.test(command);
}

function mayEnter({ command, services }: ComposeArguments, service: string): boolean {
  if (services === null) return true;
  return command === 'exec'
    ? services[0] === service
    : services.some((it) => it.startsWith(`${service}:`));
}

/**
 * Returns whether Compose must accept the files and the named services first. After an error in them, it turns to the
 * project that `COMPOSE_PROJECT_NAME` names, in spite of `--project-name`, and removes whatever has that project's label.
 */
export function needsValidFiles(args: ComposeArguments, project: ComposeProject): boolean {
  const removes = /^(?:down|rm)$/.test(args.command) || dropsProject(args);
  return deletesVolumes(args) || (removes && project.hasNameVariable);
}

/** `wait --down-project` ends by removing every container with the project's label. */
function dropsProject({ command, commandOptions }: ComposeArguments): boolean {
  return command === 'wait' && hasFlag(commandOptions, 'down-project');
}

/** Returns the services that a command may create, start, enter or remove. */
export function affectedServices(
  args: ComposeArguments,
  project: ComposeProject,
  plans: readonly ServicePlan[],
): ServicePlan[] {
  if (entersContainers(args)) return plans.filter(({ name }) => mayEnter(args, name));
  const { command, commandOptions } = args;
  const named = namedServices(args);
  if (named === null || named.some((name) => !plans.some((it) => it.name === name)))
    return [...plans];
  const roots = named.length > 0 ? named : project.services.map(({ name }) => name);
  if (command === 'rm' || hasFlag(commandOptions, 'no-deps'))
    return plans.filter(({ name }) => roots.includes(name));
  const isDependent = ({ name }: ServicePlan): boolean =>
    roots.some((it) => withDependencies([name], plans).has(it));
  if (command === 'down' && named.length > 0) return plans.filter(isDependent);
  const needed = withDependencies(roots, plans);
  return plans.filter(({ name }) => needed.has(name));
}

/** @throws {UserError} With the ways out, if the command must not run. */
export function guardData(
  args: ComposeArguments,
  project: ComposeProject,
  plans: readonly ServicePlan[],
  containers: readonly ProjectContainer[],
  advice: Advice = new Advice(args, project),
): void {
  if (isHarmless(args)) return;
  const { command, commandOptions } = args;
  const affected = affectedServices(args, project, plans);
  const removesOrphans =
    dropsProject(args) ||
    hasFlag(commandOptions, 'remove-orphans') ||
    (isTrue(project.variable('COMPOSE_REMOVE_ORPHANS')) && !entersContainers(args));
  const isAtRisk = (container: ProjectContainer): boolean => {
    const plan = plans.find(({ name }) => name === container.service);
    if (plan !== undefined)
      return plan.replacement !== undefined && (removesOrphans || affected.includes(plan));
    const image = findAlias(project.aliases, container.image) ?? container.image;
    return removesOrphans && recognizeServer(container.service, image) !== null;
  };
  const real = containers.filter((it) => !it.isOurs && isAtRisk(it));
  const running = startsContainers(args) ? runningBrokers(plans, containers) : [];
  if (real.length > 0)
    throw realContainersError(args, [...new Set([...real, ...running])], containers, plans, advice);
  if (running[0] !== undefined)
    throw new UserError(
      [
        `${command} was not run, because its containers could write to the real broker ${running[0].name} (${running[0].image}).`,
        way('Stop it, and then repeat your command', ...stopCommand(running)),
        way('Or go on with real Kafka', advice.plain()),
      ].join('\n'),
    );
  if (deletesVolumes(args)) refuseRealVolumes(command, affected, plans, advice);
  if (args.services === null && project.hasNameVariable && needsValidFiles(args, project))
    throw new UserError(
      `${command} was not run, because Odradek cannot read its options. ` +
        `Give each flag without a value, and check them with:\n    ${advice.plainHelp()}`,
    );
  refuseScaling(args, plans, advice);
}

/**
 * Guards `exec` and `cp` in a project that Compose finds by its name alone. `plain` is the user's command for Compose.
 * @throws {UserError} If the command may enter a container of real Kafka.
 */
export function guardEntry(
  args: ComposeArguments,
  containers: readonly ProjectContainer[],
  plain: readonly string[] = [],
): void {
  const isServer = ({ service, image }: ProjectContainer): boolean =>
    (recognizeServer(service, image) ?? 'possible') !== 'possible';
  const real = containers.find((it) => !it.isOurs && isServer(it) && mayEnter(args, it.service));
  if (real !== undefined)
    throw new UserError(
      `${args.command} was not run, because ${real.name} (${real.image}) may hold real Kafka's data. ` +
        `Name the project's file with --file, or go on with real Kafka:\n    ${commandLine(plain)}`,
    );
}

/** A client need not depend on the broker, and would write to real Kafka under the name that the user takes for Odradek's. */
function runningBrokers(
  plans: readonly ServicePlan[],
  containers: readonly ProjectContainer[],
): ProjectContainer[] {
  const replaced = plans.flatMap((it) => (it.part === 'broker' && it.replacement ? it.name : []));
  return containers.filter((it) => !it.isOurs && it.isRunning && replaced.includes(it.service));
}

/** A real broker cannot open its data without that of its ZooKeeper. */
function refuseRealVolumes(
  command: string,
  affected: readonly ServicePlan[],
  plans: readonly ServicePlan[],
  advice: Advice,
): void {
  const isRealBroker = (it: ServicePlan): boolean => it.part === 'broker' && !it.replacement;
  const isRealZookeeper = (it: ServicePlan): boolean =>
    (it.part === 'zookeeper' || recognizeService(it) === 'zookeeper') && !it.replacement;
  if (!plans.some(isRealBroker)) return;
  const real = affected.find(isRealBroker) ?? affected.find(isRealZookeeper);
  if (real === undefined) return;
  const kind = isRealBroker(real) ? 'broker' : 'ZooKeeper';
  throw new UserError(
    `${command} --volumes would delete the data of the real ${kind} ${real.name}, so it was not run. ` +
      `Leave out --volumes, or delete that data:\n    ${advice.plain()}`,
  );
}

/** The replicas of a service would all get the same node id. */
function refuseScaling(
  args: ComposeArguments,
  plans: readonly ServicePlan[],
  advice: Advice,
): void {
  const scaled = [...scalesOf(args)].flatMap(([name, count]) => {
    const plan = plans.find((it) => it.name === name);
    return count > 1 && plan?.part === 'broker' && plan.replacement ? plan.name : [];
  });
  if (scaled.length > 0)
    throw new UserError(
      `cannot scale the broker ${scaled[0]}: give each broker a service of its own, or run the file's image:\n` +
        `    ${advice.withOption('--keep', scaled)}`,
    );
}

/** Returns a way out, with its commands on a line of their own. */
function way(text: string, ...commands: string[]): string {
  return `- ${text}:\n    ${commands.join(' && ')}`;
}

/** Offers only the ways after which the command can succeed. `all` has every container of the project. */
function realContainersError(
  args: ComposeArguments,
  real: readonly ProjectContainer[],
  all: readonly ProjectContainer[],
  plans: readonly ServicePlan[],
  advice: Advice,
): UserError {
  const enters = entersContainers(args);
  const services = [...new Set(real.map(({ service }) => service))];
  const canKeep =
    !deletesVolumes(args) && services.every((it) => plans.some(({ name }) => name === it));
  const named = plans.find(({ containerName }) => containerName !== '');
  const edit =
    named === undefined ? '' : `. First remove each container_name, as in ${named.where}`;
  const lines = [
    `${args.command} was not run, because it could ${enters ? 'enter' : 'change or remove'} ` +
      "containers that may hold real Kafka's data:",
    ...real.map(({ name, image }) => `  ${name} (${image})`),
    'Choose one of these:',
    !enters &&
      way(
        'Remove them, and then repeat your command. Named volumes and bind mounts keep their data, and any other data is lost',
        ...removeCommands(real),
      ),
    createsContainers(args) &&
      way(
        `Keep them stopped, and use another project${edit}`,
        ...stopCommand(all),
        advice.inOtherProject(),
      ),
    canKeep &&
      way(
        'If they are meant to keep their images, say so in every command',
        advice.withOption('--keep', services),
      ),
    way(
      `Go on with real Kafka${deletesVolumes(args) ? ', and delete its data' : ''}`,
      advice.plain(),
    ),
  ];
  return new UserError(lines.filter(Boolean).join('\n'));
}
