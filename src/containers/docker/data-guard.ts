/**
 * Refuses the commands that could lose real Kafka's data. Compose recreates a container whose image differs, which deletes
 * its own layer and hands its anonymous volumes to the new container.
 *
 * An unreplaced container or service has the project's own image instead of Odradek's. The messages call it real Kafka.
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
import type { ServicePlan } from './project-plan.ts';
import { recognizeServer, recognizeService } from './stack-components.ts';

/** These commands create, start, enter and remove no container. Any other may, including one that a later Compose adds. */
// biome-ignore format: one word for each line would fill a screen.
const HARMLESS_COMMANDS: readonly string[] = [
  'attach', 'build', 'commit', 'config', 'convert', 'events', 'export', 'images', 'kill', 'logs', 'pause',
  'port', 'ps', 'pull', 'push', 'stats', 'stop', 'top', 'unpause', 'volumes', 'wait',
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

/** A command, and what is known about the project that it runs in. */
type GuardedCommand = {
  readonly args: ComposeArguments;
  readonly project: ComposeProject;
  readonly plans: readonly ServicePlan[];
  /** The plans of the services that the command may create, start, enter or remove. */
  readonly affected: readonly ServicePlan[];
  /** Every container of the project. */
  readonly containers: readonly ProjectContainer[];
  readonly advice: Advice;
};

/** @throws {UserError} With the remedies, if the command must not run. */
export function guardData(
  args: ComposeArguments,
  project: ComposeProject,
  plans: readonly ServicePlan[],
  containers: readonly ProjectContainer[],
  advice: Advice = new Advice(args, project),
): void {
  if (isHarmless(args)) return;
  const affected = affectedServices(args, project, plans);
  const guarded = { args, project, plans, affected, containers, advice };
  refuseTouchingUnreplacedContainers(guarded);
  refuseStartingBesideUnreplacedBroker(guarded);
  refuseDeletingUnreplacedVolumes(guarded);
  refuseUnreadableOptions(guarded);
  refuseScalingBrokers(guarded);
}

/**
 * Guards `exec` and `cp` in a project that Compose finds by its name alone. `composeWords` is the user's command without Odradek.
 * @throws {UserError} If the command may enter a container of real Kafka.
 */
export function guardEntry(
  args: ComposeArguments,
  containers: readonly ProjectContainer[],
  composeWords: readonly string[] = [],
): void {
  const isServer = ({ service, image }: ProjectContainer): boolean =>
    (recognizeServer(service, image) ?? 'possible') !== 'possible';
  const server = containers.find((it) => !it.isOurs && isServer(it) && mayEnter(args, it.service));
  if (server !== undefined)
    throw new UserError(
      `${args.command} was not run, because ${server.name} (${server.image}) may hold real Kafka's data. ` +
        `Name the project's file with --file, or go on with real Kafka:\n    ${commandLine(composeWords)}`,
    );
}

/** Compose would recreate such a container with Odradek's image, enter it, or remove it as an orphan. */
function refuseTouchingUnreplacedContainers(guarded: GuardedCommand): void {
  const { args, project, plans, affected, containers } = guarded;
  const removesOrphans =
    dropsProject(args) ||
    hasFlag(args.commandOptions, 'remove-orphans') ||
    (isTrue(project.variable('COMPOSE_REMOVE_ORPHANS')) && !entersContainers(args));
  const isAtRisk = (container: ProjectContainer): boolean => {
    const plan = plans.find(({ name }) => name === container.service);
    if (plan !== undefined)
      return plan.replacement !== undefined && (removesOrphans || affected.includes(plan));
    const image = findAlias(project.aliases, container.image) ?? container.image;
    return removesOrphans && recognizeServer(container.service, image) !== null;
  };
  const atRisk = containers.filter((it) => !it.isOurs && isAtRisk(it));
  if (atRisk.length === 0) return;
  // The remedies must also cover the brokers that the next rule would name.
  throw containersAtRiskError([...new Set([...atRisk, ...reachableBrokers(guarded)])], guarded);
}

/** A client need not depend on the broker, and would write to real Kafka under the name that the user takes for Odradek's. */
function refuseStartingBesideUnreplacedBroker(guarded: GuardedCommand): void {
  const { args, advice } = guarded;
  const brokers = reachableBrokers(guarded);
  if (brokers.length === 0) return;
  const { name, image } = brokers[0]!;
  throw new UserError(
    [
      `${args.command} was not run, because its containers could write to the real broker ${name} (${image}).`,
      remedy('Stop it, and then repeat your command', ...stopCommand(brokers)),
      remedy('Or go on with real Kafka', advice.withoutOdradek()),
    ].join('\n'),
  );
}

/** Returns the running, unreplaced containers of the brokers that Odradek replaces, if the command starts any container. */
function reachableBrokers({ args, plans, containers }: GuardedCommand): ProjectContainer[] {
  if (!startsContainers(args)) return [];
  const replaced = plans.flatMap((it) =>
    it.component === 'broker' && it.replacement ? it.name : [],
  );
  return containers.filter((it) => !it.isOurs && it.isRunning && replaced.includes(it.service));
}

/** The rule includes ZooKeeper, because a broker cannot open its data without that of its ZooKeeper. */
function refuseDeletingUnreplacedVolumes({ args, plans, affected, advice }: GuardedCommand): void {
  const isUnreplacedBroker = (it: ServicePlan): boolean =>
    it.component === 'broker' && !it.replacement;
  const isUnreplacedZookeeper = (it: ServicePlan): boolean =>
    (it.component === 'zookeeper' || recognizeService(it) === 'zookeeper') && !it.replacement;
  if (!deletesVolumes(args) || !plans.some(isUnreplacedBroker)) return;
  const server = affected.find(isUnreplacedBroker) ?? affected.find(isUnreplacedZookeeper);
  if (server === undefined) return;
  const kind = isUnreplacedBroker(server) ? 'broker' : 'ZooKeeper';
  throw new UserError(
    `${args.command} --volumes would delete the data of the real ${kind} ${server.name}, so it was not run. ` +
      `Leave out --volumes, or delete that data:\n    ${advice.withoutOdradek()}`,
  );
}

/** Without the names of the services, Odradek cannot have Compose check them first, as `needsValidFiles` requires. */
function refuseUnreadableOptions({ args, project, advice }: GuardedCommand): void {
  if (args.services === null && project.hasNameVariable && needsValidFiles(args, project))
    throw new UserError(
      `${args.command} was not run, because Odradek cannot read its options. ` +
        `Give each flag without a value, and check them with:\n    ${advice.composeHelp()}`,
    );
}

/** The replicas of a service would all get the same node id. */
function refuseScalingBrokers({ args, plans, advice }: GuardedCommand): void {
  const scaled = [...scalesOf(args)].flatMap(([name, count]) => {
    const plan = plans.find((it) => it.name === name);
    return count > 1 && plan?.component === 'broker' && plan.replacement ? plan.name : [];
  });
  if (scaled.length > 0)
    throw new UserError(
      `cannot scale the broker ${scaled[0]}: give each broker a service of its own, or run the file's image:\n` +
        `    ${advice.withOption('--keep', scaled)}`,
    );
}

/** Returns an item of a list of remedies, with its commands on a line of their own. */
function remedy(text: string, ...commands: string[]): string {
  return `- ${text}:\n    ${commands.join(' && ')}`;
}

/** Offers only the remedies after which the command can succeed. */
function containersAtRiskError(
  atRisk: readonly ProjectContainer[],
  { args, plans, containers, advice }: GuardedCommand,
): UserError {
  const enters = entersContainers(args);
  const services = [...new Set(atRisk.map(({ service }) => service))];
  const canKeep =
    !deletesVolumes(args) && services.every((it) => plans.some(({ name }) => name === it));
  const named = plans.find(({ containerName }) => containerName !== '');
  const edit =
    named === undefined ? '' : `. First remove each container_name, as in ${named.where}`;
  const lines = [
    `${args.command} was not run, because it could ${enters ? 'enter' : 'change or remove'} ` +
      "containers that may hold real Kafka's data:",
    ...atRisk.map(({ name, image }) => `  ${name} (${image})`),
    'Choose one of these:',
    !enters &&
      remedy(
        'Remove them, and then repeat your command. Named volumes and bind mounts keep their data, and any other data is lost',
        ...removeCommands(atRisk),
      ),
    createsContainers(args) &&
      remedy(
        `Keep them stopped, and use another project${edit}`,
        ...stopCommand(containers),
        advice.inOtherProject(),
      ),
    canKeep &&
      remedy(
        'If they are meant to keep their images, say so in every command',
        advice.withOption('--keep', services),
      ),
    remedy(
      `Go on with real Kafka${deletesVolumes(args) ? ', and delete its data' : ''}`,
      advice.withoutOdradek(),
    ),
  ];
  return new UserError(lines.filter(Boolean).join('\n'));
}
