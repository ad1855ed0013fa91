/**
 * Refuses the commands that could lose real Kafka's data. Compose recreates a container whose image differs, which deletes
 * its own layer and hands its anonymous volumes to the new container.
 */
import { UserError } from '../../base/user-error.ts';
import { type ComposeProject, isTrue } from '../compose/file/project.ts';
import { findImage } from '../image/images.ts';
import { withDependencies } from './clusters.ts';
import { type ComposeArguments, hasFlag } from './compose-arguments.ts';
import type { ProjectContainer } from './docker-cli.ts';
import type { ServicePlan } from './project-plan.ts';

/** These commands create, start, enter and remove no container. Any other may, including one that a later Compose adds. */
const HARMLESS_COMMANDS: readonly string[] = [
  ...'attach build commit config convert events export images kill'.split(' '),
  ...'logs pause port ps pull push stats stop top unpause volumes wait'.split(' '),
];
const SERVER_NAME = /(?:kafka|broker|controller|zoo|zookeeper|redpanda)(?:[-_]?\d+|[-_][a-z])?$/;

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

function deletesVolumes({ command, commandOptions }: ComposeArguments): boolean {
  return (
    /^(?:down|rm)$/.test(command) && ['volumes', 'volume'].some((it) => hasFlag(commandOptions, it))
  );
}

/** Returns the services that a command may create, start, enter or remove. */
export function affectedServices(
  args: ComposeArguments,
  project: ComposeProject,
  plans: readonly ServicePlan[],
): ServicePlan[] {
  if (entersContainers(args)) return plans.filter(({ name }) => mayEnter(args, name));
  const { command, services, commandOptions } = args;
  const named = services?.map((it) => it.split('=')[0]!);
  if (named === undefined || named.some((name) => !plans.some((it) => it.name === name)))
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
    return removesOrphans && mayBeKafka(container);
  };
  const real = containers.filter((it) => !it.isOurs && isAtRisk(it));
  if (real.length > 0) throw realContainersError(args, real, project, plans);
  if (startsContainers(args)) refuseRunningBroker(command, plans, containers);
  if (deletesVolumes(args)) refuseRealVolumes(command, affected, plans);
  if (args.services === null && project.hasNameVariable && needsValidFiles(args, project))
    throw new UserError(
      `${command} was not run, because Odradek cannot read its options. ` +
        `Check them with docker compose ${command} --help, and give each flag without a value`,
    );
  refuseScaling(args, plans);
}

/**
 * Guards `exec` and `cp` in a project that Compose finds by its name alone.
 * @throws {UserError} If the command may enter a container of real Kafka.
 */
export function guardEntry(args: ComposeArguments, containers: readonly ProjectContainer[]): void {
  const real = containers.find(
    (it) => !it.isOurs && mayBeKafka(it) && !isClient(it) && mayEnter(args, it.service),
  );
  if (real !== undefined)
    throw new UserError(
      `${args.command} was not run, because ${real.name} (${real.image}) may hold real Kafka's data. ` +
        `Name the project's file with --file, or use docker compose ${args.command}`,
    );
}

/** An image whose tag has moved on is listed by its id, so the name of the service counts too. */
function mayBeKafka({ image, service }: ProjectContainer): boolean {
  return findImage(image) !== null || /kafka|broker|zoo|redpanda/.test(service);
}

/** Recognizes a service such as `kafka-ui`, whose image is not Kafka's, and whose name does not end as that of a server. */
function isClient({ image, service }: ProjectContainer): boolean {
  const isImageId = /^(?:sha256:)?[\da-f]{12,}$/.test(image);
  return !isImageId && findImage(image) === null && !SERVER_NAME.test(service);
}

function startsContainers({ command }: ComposeArguments): boolean {
  return /^(?:up|run|start|restart|scale|watch)$/.test(command);
}

/** A client need not depend on the broker, and would write to real Kafka under the name that the user takes for Odradek's. */
function refuseRunningBroker(
  command: string,
  plans: readonly ServicePlan[],
  containers: readonly ProjectContainer[],
): void {
  const replaced = plans.flatMap((it) => (it.part === 'broker' && it.replacement ? it.name : []));
  const real = containers.filter(
    (it) => !it.isOurs && it.isRunning && replaced.includes(it.service),
  );
  if (real[0] === undefined) return;
  const services = real.map(({ service }) => service).join(' ');
  throw new UserError(
    `${command} was not run, because its containers could write to the real broker ${real[0].name} (${real[0].image}). ` +
      `Stop it with docker compose stop ${services}, or go on with real Kafka: use docker compose ${command}`,
  );
}

/** A real broker cannot open its data without that of its ZooKeeper. */
function refuseRealVolumes(
  command: string,
  affected: readonly ServicePlan[],
  plans: readonly ServicePlan[],
): void {
  const isRealBroker = (it: ServicePlan): boolean => it.part === 'broker' && !it.replacement;
  const isRealZookeeper = (it: ServicePlan): boolean =>
    (it.part === 'zookeeper' || it.image.includes('zookeeper')) && !it.replacement;
  if (!plans.some(isRealBroker)) return;
  const real = affected.find(isRealBroker) ?? affected.find(isRealZookeeper);
  if (real === undefined) return;
  const kind = isRealBroker(real) ? 'broker' : 'ZooKeeper';
  throw new UserError(
    `${command} --volumes would delete the data of the real ${kind} ${real.name}, which Odradek never does. ` +
      `Leave out --volumes, or use docker compose ${command} --volumes`,
  );
}

/** The replicas of a service would all get the same node id. */
function refuseScaling(
  { command, rest, commandOptions }: ComposeArguments,
  plans: readonly ServicePlan[],
): void {
  for (const text of command === 'scale' ? rest : (commandOptions.get('scale') ?? [])) {
    const [name, count] = text.split('=');
    const plan = plans.find((it) => it.name === name);
    if (Number(count) > 1 && plan?.part === 'broker' && plan.replacement !== undefined)
      throw new UserError(
        `cannot scale the broker ${name}: give each broker a service of its own, or add --keep ${name} to run the file's image`,
      );
  }
}

function realContainersError(
  args: ComposeArguments,
  containers: readonly ProjectContainer[],
  project: ComposeProject,
  plans: readonly ServicePlan[],
): UserError {
  const { command } = args;
  const harm = entersContainers(args) ? 'enter' : 'change or remove';
  const keeps = plans.flatMap(({ name }) =>
    containers.some((it) => it.service === name) ? `--keep ${name}` : [],
  );
  const named = plans.find(({ containerName }) => containerName !== '');
  const beside = `run docker compose stop, and then use another project: odradek compose -p ${project.name}-odradek up`;
  return new UserError(
    [
      `${command} was not run, because it could ${harm} containers that may hold real Kafka's data:`,
      ...containers.map(({ name, image }) => `  ${name} (${image})`),
      'Choose one of these:',
      '- Remove them with docker compose down. Named volumes and bind mounts keep their data, and any other data is lost.',
      named === undefined
        ? `- Keep them: ${beside}`
        : `- Keep them: remove container_name, as in ${named.where}, ${beside}`,
      ...(keeps.length === 0
        ? []
        : [
            `- If they are meant to keep their images: add ${keeps.join(' ')} before ${command}, as in every command`,
          ]),
      `- Go on with real Kafka: use docker compose ${command}`,
    ].join('\n'),
  );
}
