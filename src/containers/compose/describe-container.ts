/** Translates a service of a Compose file to a container of the stack. */
import {
  DEBEZIUM_KAFKA,
  findUtilityImage,
  type Image,
  otherImage,
  workingDirectoryOf,
} from '../image/images.ts';
import { asksForPort } from '../image/wurstmeister-variables.ts';
import type { ContainerDescription } from '../stack/container.ts';
import type { PlannedService } from './roles.ts';
import { peerListsOf } from './script-text.ts';
import { imageOf } from './service-image.ts';

export function describeContainer(service: PlannedService): ContainerDescription {
  const { name, role, entrypoint, command, networkMode } = service;
  const image = imageOf(service) ?? findUtilityImage(service.image) ?? otherImage(service.image);
  const isServer = role === 'server';
  const words = entrypoint === null ? withImageProgram(image, command ?? []) : (command ?? []);
  return {
    name,
    label: name,
    image,
    hostName: service.hostName || (networkMode === 'host' ? 'localhost' : name),
    variables: withPublishedPort(service, image),
    entryPoint: entrypoint ?? undefined,
    command: words,
    peerLists: isServer && image.kind === 'kafka' ? peerListsOf(service) : [],
    user: service.user,
    directory: service.workingDir || workingDirectoryOf(image),
    networks: new Map([['compose', service.hosts]]),
    sharedNetwork:
      networkMode === 'host'
        ? 'host.docker.internal'
        : /^(?:service|container):(.+)/.exec(networkMode)?.[1],
    ports: new Map(isServer || image.program === 'socat' ? portsOf(service, image) : []),
  };
}

/** Adds the port that wurstmeister/kafka would get from the Docker socket. */
function withPublishedPort(
  { environment, mounts, ports }: PlannedService,
  { vendor }: Image,
): ReadonlyMap<string, string> {
  const own = Number(environment.get('KAFKA_PORT') || 9092);
  const published = ports.find(({ target }) => target === own)?.published;
  const asks =
    vendor === 'wurstmeister' &&
    mounts.has('/var/run/docker.sock') &&
    asksForPort(Object.fromEntries(environment));
  return asks && published
    ? new Map([...environment, ['KAFKA_ADVERTISED_PORT', String(published)]])
    : environment;
}

/** Adds the words that an image's own entry point would add. */
function withImageProgram({ kind, name }: Image, command: readonly string[]): readonly string[] {
  const [first = ''] = command;
  if (DEBEZIUM_KAFKA.test(name) && first === 'start') return [];
  if (kind === 'redpanda' && /^start\b/.test(first)) return ['redpanda', ...command];
  return name.includes('curl') && /^-|:/.test(first) ? ['curl', ...command] : command;
}

/** In the host's network, a server has no `ports`, and all of its listeners are open. */
function portsOf(
  { ports, networkMode, environment, command }: PlannedService,
  image: Image,
): [number, number][] {
  if (networkMode !== 'host') return ports.map(({ target, published }) => [target, published]);
  const settings = [...environment]
    .filter(([key]) => /(?:LISTENERS|(?:CLIENT|REST)_PORT)$/.test(key))
    .map(([, it]) => `:${it}`);
  const named = [...settings, ...(command ?? [])]
    .join(' ')
    .match(/(?<=:)\d{4,5}\b/g)
    ?.map(Number);
  return (named ?? image.ports).map((it) => [it, it]);
}
