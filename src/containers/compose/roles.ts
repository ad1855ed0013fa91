/** Decides what stands for each service of a Compose project. */

import { join } from 'node:path';
import { anyOf } from '../../base/text/any-of.ts';
import { UserError } from '../../base/user-error.ts';
import { listUserDirectory } from '../../platform/files/user-file.ts';
import { pathWord } from '../../platform/process/shell-word.ts';
import { containerRole } from '../image/container-role.ts';
import { aliasAdvice, DECLARE_OWN_IMAGE } from '../image/image-aliases.ts';
import { findUtilityImage, splitReference } from '../image/images.ts';
import { type ComposeProject, readProject } from './file/project.ts';
import type { ComposeService } from './file/service.ts';
import { shownPath } from './file/yaml-value.ts';
import { commandLines } from './script-commands.ts';
import { scriptText } from './script-text.ts';
import { hasBrokerVariables, startLines, startsServer } from './server-start.ts';
import { imageOf, withImageDefaults } from './service-image.ts';

/** `server` is a broker, ZooKeeper, a schema registry, a REST proxy or Connect. `other` is left to Docker. */
export type Role = 'server' | 'set-up' | 'console' | 'other' | 'skipped';

export type PlannedService = ComposeService & {
  readonly role: Role;
  /** The host names by which other services reach this one. */
  readonly hosts: readonly string[];
  /** Whether the service names a server of the stack, or depends on one. */
  readonly refersToKafka: boolean;
};

const UI_IMAGE =
  /(?:^|\/)(?:kafka-ui|kafdrop|akhq|kowl|(?:redpandadata|vectorized)\/console|cp-enterprise-control-center(?:-next-gen)?)$/;
/** The images that have no purpose besides the command that they are given. */
export const TOOLBOX_IMAGE: RegExp =
  /(?:^|\/)(?:alpine|bash|busybox|debian|ubuntu|os-shell|[\w-]*curl[\w-]*|cp-base(?:-new)?|(?:strimzi|debezium|ubuntu)\/kafka)$/;
const KAFKA_TOOL = anyOf(
  /(?<![\w.-])kafka-(?:topics|configs|acls|consumer-groups|broker-api-versions|reassign-partitions)(?![\w-])/,
  /\bkafka-[\w-]*(?:console-(?:producer|consumer)|perf-test)/,
  /\b(?:rpk|cub)\s|\bk(?:afka)?cat\s+[-\\]/,
);
const JAVA_IMAGE = /(?:^|\/)(?:eclipse-temurin|openjdk|amazoncorretto)$/;

export function planServices(
  project: ComposeProject,
  skipped: readonly string[],
): PlannedService[] {
  const services = project.services.map((it) =>
    skipped.includes(it.name) ? it : withImageDefaults(it),
  );
  const names = [...services, ...project.inactive].map(({ name }) => name);
  const unknown = skipped.find((it) => !names.includes(it));
  if (unknown !== undefined)
    throw new UserError(
      `there is no service ${unknown} to skip: the services are ${names.join(', ')}`,
    );
  const planned = assignRoles(
    services,
    project,
    (it) => skipped.includes(it.name) || it.replicas === 0,
  );
  for (const it of planned) if (isStarted(it)) check(it);
  const kept = planned.filter(({ role }) => role !== 'skipped');
  if (!kept.some((it) => it.role === 'server' && isBroker(it))) throw noBrokerError(project, kept);
  return planned;
}

/** Unlike `planServices`, this function accepts any project, even one without a broker. */
export function assignRoles(
  services: readonly ComposeService[],
  project: ComposeProject,
  isSkipped: (service: ComposeService) => boolean = () => false,
): PlannedService[] {
  const kept = services.filter((it) => !isSkipped(it));
  const servers = kept.filter(isServer);
  const hosts = servers.flatMap((it) => hostsOf(it, project));
  const otherHosts = services
    .filter((it) => !servers.includes(it))
    .flatMap((it) => hostsOf(it, project));
  const roleOf = (service: ComposeService): Role => {
    if (!kept.includes(service)) return 'skipped';
    if (servers.includes(service)) return 'server';
    if (UI_IMAGE.test(repositoryOf(service))) return 'console';
    return isSetUp(service, hosts, otherHosts) || makesCertificates(service, servers)
      ? 'set-up'
      : 'other';
  };
  return services.map((it) => ({
    ...it,
    role: roleOf(it),
    hosts: hostsOf(it, project),
    refersToKafka: [...it.dependsOn, ...it.environment.values(), ...addressedHosts(it)].some(
      (host) => hosts.includes(host.toLowerCase()),
    ),
  }));
}

export function isStarted({ role }: PlannedService): boolean {
  return role !== 'other' && role !== 'skipped';
}

export function isBroker(service: ComposeService): boolean {
  return ['kafka', 'redpanda'].includes(imageOf(service)?.kind ?? '');
}

/** Returns whether a service runs a broker. The variables can make a broker's image only a controller, or Odradek's a service. */
export function servesClients(service: PlannedService): boolean {
  const { role, environment } = service;
  const roles =
    environment.get('KAFKA_PROCESS_ROLES') ?? environment.get('KAFKA_CFG_PROCESS_ROLES');
  if (role !== 'server' || !isBroker(service) || roles?.trim() === 'controller') return false;
  return (
    imageOf(service)!.vendor !== 'odradek' ||
    containerRole(Object.fromEntries(environment)) === 'broker'
  );
}

export function serviceError(service: PlannedService, reason: string): UserError {
  const { where, name, role } = service;
  const advice =
    role === 'server' && isBroker(service)
      ? ''
      : `\nTo start without it, add --compose-skip ${name}`;
  return new UserError(`${where}: the service ${name} failed, because ${reason}${advice}`);
}

/** Returns the hosts of the `HOST:PORT` addresses in a service's variables and in `script`. */
export function addressedHosts(
  { environment, command }: ComposeService,
  script: string = command?.join(' ') ?? '',
): string[] {
  return (
    [script, ...environment.values()]
      .join(' ')
      .toLowerCase()
      .match(/(?<![\w.])\w[\w.-]*(?=:[\d$])/g) ?? []
  );
}

export function repositoryOf({ image, isBuilt }: ComposeService): string {
  return isBuilt ? '' : splitReference(image).repository;
}

function hostsOf(
  { name, hostName, containerName, aliases }: ComposeService,
  project: ComposeProject,
): string[] {
  const links = project.services
    .flatMap((it) => it.links)
    .filter((it) => it.startsWith(`${name}:`));
  const all = [
    name,
    hostName,
    containerName || `${project.name}-${name}-1`,
    ...aliases,
    ...links.map((it) => it.slice(name.length + 1)),
  ];
  return [...new Set(all.filter(Boolean).map((it) => it.toLowerCase()))];
}

/** Set-up containers use the images of servers too, with another command. */
function isServer(service: ComposeService): boolean {
  if (service.isBuilt || imageOf(service) === null) return false;
  if (scriptText(service) === '' || service.errors.length > 0) return true;
  return startsServer(startLines(service)) || servesPorts(service);
}

function servesPorts(service: ComposeService): boolean {
  return service.ports.length > 0 && !KAFKA_TOOL.test(commandLines(service));
}

/** Returns whether a service is a server only by the commands that it runs, and not by its ports or its script's text. */
export function isServerByCommands(service: ComposeService): boolean {
  return (
    startsServer(startLines(service)) && !startsServer(scriptText(service)) && !servesPorts(service)
  );
}

function isSetUp(
  service: ComposeService,
  hosts: readonly string[],
  otherHosts: readonly string[],
): boolean {
  const repository = repositoryOf(service);
  const hasTools = !service.isBuilt && imageOf(service) !== null;
  const program = findUtilityImage(repository)?.program;
  if (!hasTools && program === undefined && !TOOLBOX_IMAGE.test(repository)) return false;
  const script = scriptText(service);
  if (program === 'kcat' && script.startsWith('-')) return true;
  if (program === 'socat') {
    const targets = script.toLowerCase().match(/(?<=tcp4?(?:-connect)?:)[\w.-]+/g);
    return targets?.every((it) => hosts.includes(it)) ?? false;
  }
  const lines = commandLines(service);
  if (service.ports.length > 0 && startsServer(startLines(service))) return false;
  if (KAFKA_TOOL.test(lines)) return true;
  const addressed = [...addressedHosts(service, script), ...service.environment.values()];
  if (addressed.some((it) => otherHosts.includes(it))) return false;
  // A container that only idles is there for `docker compose exec`.
  if (hasTools)
    return (
      !/^(?:\S*\b(?:ba)?sh(?: -c)? ?)?(?:tail -[fF] \S+|sleep \S+)?$/.test(script.trim()) ||
      /\.sh\b/.test(script)
    );
  return /curl|wget/.test(repository + lines) && addressed.some((it) => hosts.includes(it));
}

/** Returns whether a service makes the certificates of a server in a volume. Only Docker can write them to the host. */
function makesCertificates(service: ComposeService, servers: readonly ComposeService[]): boolean {
  const repository = repositoryOf(service);
  const volumesOf = ({ mounts }: ComposeService): string[] =>
    [...mounts.values()].flatMap((it) => ('volume' in it && it.volume) || []);
  if (!servers.flatMap(volumesOf).some((it) => volumesOf(service).includes(it))) return false;
  if (findUtilityImage(repository)?.program === 'openssl') return true;
  return (
    (TOOLBOX_IMAGE.test(repository) || JAVA_IMAGE.test(repository)) &&
    /\b(?:openssl|keytool)\s/.test(commandLines(service))
  );
}

function check(service: PlannedService): void {
  if (service.errors.length > 0) throw service.errors[0];
  if (service.replicas !== 1)
    throw serviceError(
      service,
      `it has ${service.replicas} replicas, and Odradek runs each service once`,
    );
}

/** Names a Compose file with a broker beside the project's file, if there is one. */
function siblingAdvice({ files, directory, envFiles }: ComposeProject): string {
  const hasBroker = (path: string): boolean => {
    try {
      const choice = { files: [path], profiles: ['*'], envFiles, directory, environment: {} };
      return readProject(choice).services.some(isBroker);
    } catch (error) {
      if (error instanceof UserError) return false;
      throw error;
    }
  };
  const sibling = listUserDirectory(directory)
    .filter((it) => /\.ya?ml$/.test(it))
    .map((it) => join(directory, it))
    .find((it) => !files.includes(it) && hasBroker(it));
  if (sibling === undefined) return '';
  return `, but ${shownPath(sibling)} has one: use --compose ${pathWord(shownPath(sibling))}`;
}

function noBrokerError(project: ComposeProject, kept: readonly ComposeService[]): UserError {
  const { files, inactive } = project;
  const unread = kept.find((it) => it.image === '' && !it.isBuilt && it.errors.length > 0);
  if (unread !== undefined) return unread.errors[0]!;
  const untagged = kept.find(({ image }) => image.endsWith(':'));
  if (untagged !== undefined)
    return new UserError(
      `${untagged.where}: the image of ${untagged.name} has an empty tag: is a variable not set, or .env missing?`,
    );
  const hidden = inactive.find(isBroker);
  if (hidden !== undefined)
    return new UserError(
      `${hidden.where}: the broker ${hidden.name} is in an inactive profile: add --compose-profile ${hidden.profiles[0]}`,
    );
  const foreign = kept.find((it) => hasBrokerVariables(it) || /kafka$/.test(repositoryOf(it)));
  if (foreign === undefined || (isBroker(foreign) && !foreign.isBuilt))
    return new UserError(
      `${shownPath(files[0]!)} has no Kafka broker to start${siblingAdvice(project) || `. ${DECLARE_OWN_IMAGE}`}`,
    );
  const reason = foreign.isBuilt ? 'is built from a Dockerfile' : `uses the image ${foreign.image}`;
  return new UserError(
    `${foreign.where}: the broker ${foreign.name} ${reason}, which Odradek does not replace. ` +
      (foreign.image === ''
        ? `Give it a name with "image:". ${aliasAdvice('NAME')}`
        : aliasAdvice(foreign.image)),
  );
}
