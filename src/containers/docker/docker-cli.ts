/** Asks the user's own `docker` command, so that its context and its variables choose the daemon, as they do for Compose. */

import { UserError } from '../../base/user-error.ts';
import { outputOf } from '../../platform/process/child-process.ts';
import {
  GENERATION_LABELS,
  type Generation,
  parseGeneration,
  REPLACES_LABEL,
} from './container-labels.ts';

/** The oldest release that is tested. Those before 2.24.4 cannot read `!override` in the generated file. */
const OLDEST_COMPOSE = [2, 26] as const;
const WITHOUT_DOCKER = 'To run the Kafka services without Docker, use odradek start --compose';
const ARCHITECTURES: ReadonlyMap<string, NodeJS.Architecture> = new Map([
  ['linux/amd64', 'x64'],
  ['linux/arm64', 'arm64'],
]);

/** The platform of the daemon, which need not be the host's. */
export type Platform = { readonly name: string; readonly architecture: NodeJS.Architecture };

export type Compose = {
  /** The words that start Compose. */
  readonly words: readonly string[];
  /** As Compose prints it. Some distributions build every release with the version `dev`. */
  readonly version: string;
};

export type ProjectContainer = {
  readonly name: string;
  readonly service: string;
  readonly image: string;
  readonly isOurs: boolean;
  /** Also true while it is paused or restarting. */
  readonly isRunning: boolean;
  /** Whether it has never been started. */
  readonly isNew?: boolean;
  /** Whether `run` has created it. */
  readonly isOneOff?: boolean;
  /** The image in whose place it runs Odradek. */
  readonly replaces?: string;
  readonly generation?: Generation;
};

/** `type` is Docker's, such as `bind` or `tmpfs`, or `anonymous` for a volume without a name. */
export type ContainerMount = { readonly type: string; readonly target: string };

type Result =
  | { readonly output: string }
  | { readonly failure: string; readonly isMissing: boolean };

/** Finds the plug-in, or else the separate program. */
export async function findCompose(): Promise<Compose> {
  for (const words of [['docker', 'compose'], ['docker-compose']]) {
    const result = await capture([...words, 'version', '--short']);
    if (!('output' in result)) continue;
    const [found, major, minor] = /(\d+)\.(\d+)\S*/.exec(result.output) ?? [];
    if ((Number(major) - OLDEST_COMPOSE[0] || Number(minor) - OLDEST_COMPOSE[1]) < 0)
      throw needsCompose(`${words.join(' ')} is version ${found}`);
    return { words, version: result.output.trim() };
  }
  throw needsCompose('neither docker compose nor docker-compose was found');
}

export async function findPlatform(): Promise<Platform> {
  const name = (await ask('version', '--format', '{{.Server.Os}}/{{.Server.Arch}}')).trim();
  const architecture = ARCHITECTURES.get(name);
  if (architecture !== undefined) return { name, architecture };
  throw new UserError(
    `the Docker daemon runs ${name} containers, but Odradek's image needs ${[...ARCHITECTURES.keys()].join(' or ')}`,
  );
}

export async function hasImage(name: string): Promise<boolean> {
  return 'output' in (await capture(['docker', 'image', 'inspect', '--format', '{{.Id}}', name]));
}

/** Returns the running and the stopped containers of a project. */
export async function listContainers(project: string): Promise<ProjectContainer[]> {
  const labels = [
    'com.docker.compose.service',
    REPLACES_LABEL,
    'com.docker.compose.oneoff',
    ...GENERATION_LABELS,
  ].map((it) => `{{.Label "${it}"}}`);
  const format = ['{{.Names}}', '{{.Image}}', '{{.State}}', ...labels].join('\t');
  const filter = `label=com.docker.compose.project=${project}`;
  const lines = (await ask('ps', '--all', '--filter', filter, '--format', format)).match(/.+/g);
  return (lines ?? []).map((line) => {
    const [name = '', image = '', state = '', service = '', replaces = '', ...others] =
      line.split('\t');
    const [oneOff, ...generation] = others;
    const isRunning = /^(?:running|paused|restarting)$/.test(state);
    const facts = {
      isOurs: replaces !== '',
      isRunning,
      isNew: state === 'created',
      isOneOff: oneOff === 'True',
    };
    return { name, image, service, replaces, ...facts, generation: parseGeneration(generation) };
  });
}

/** Returns the container in which a service runs Odradek, leaving out those of `run`. */
export function findOwnContainer(
  containers: readonly ProjectContainer[],
  service: string,
): ProjectContainer | undefined {
  return containers.find((it) => it.service === service && it.isOurs && !it.isOneOff);
}

export async function listMounts(container: string): Promise<ContainerMount[]> {
  const output = await ask('container', 'inspect', '--format', '{{json .Mounts}}', container);
  const mounts: { Type: string; Name?: string; Destination: string }[] = JSON.parse(output) ?? [];
  return mounts.map(({ Type, Name = '', Destination }) => ({
    type: /^[\da-f]{64}$/.test(Name) ? 'anonymous' : Type,
    target: Destination,
  }));
}

/** Stops and removes a container, and leaves its volumes. */
export async function removeContainer({ name, isRunning }: ProjectContainer): Promise<void> {
  if (isRunning) await ask('stop', name);
  await ask('rm', '--force', name);
}

/** Returns the Compose files of all containers, as Docker prints them. */
export function listConfigFiles(): Promise<string> {
  return ask('ps', '--all', '--format', '{{.Label "com.docker.compose.project.config_files"}}');
}

export async function listVolumes(): Promise<string[]> {
  return (await ask('volume', 'ls', '--quiet')).match(/\S+/g) ?? [];
}

/** Returns the hash by which Compose decides to recreate each service. `words` start Compose, and name the project. */
export async function hashServices(words: readonly string[]): Promise<Map<string, string>> {
  const result = await capture([...words, '--profile=*', 'config', '--hash=*']);
  const lines = 'output' in result ? result.output.matchAll(/^(\S+) ([\da-f]{64})\r?$/gm) : [];
  return new Map([...lines].map(([, service, hash]) => [service!, hash!]));
}

/** Returns whether `docker build` is that of Buildx, whose builder may keep an image to itself. */
export async function buildsWithBuildx(): Promise<boolean> {
  const result = await capture(['docker', 'build', '--help']);
  return 'output' in result && /\s--load\s/.test(result.output);
}

function needsCompose(problem: string): UserError {
  return new UserError(
    `this command needs Docker Compose ${OLDEST_COMPOSE.join('.')} or newer, but ${problem}. ${WITHOUT_DOCKER}`,
  );
}

async function ask(...args: string[]): Promise<string> {
  const result = await capture(['docker', ...args]);
  if ('output' in result) return result.output;
  const version = await capture(['docker', '--version']);
  if ('output' in version && /podman/i.test(version.output))
    throw new UserError(
      `this command needs Docker, but the command docker is ${version.output.trim()}. ` +
        `Install Docker's own command, and set DOCKER_HOST to Podman's socket. ${WITHOUT_DOCKER}`,
    );
  const problem = result.isMissing ? 'the command docker was not found' : result.failure;
  throw new UserError(`cannot use Docker: ${problem}\n${WITHOUT_DOCKER}`);
}

function capture([program = '', ...args]: readonly string[]): Promise<Result> {
  return outputOf(program, args).then(
    (output) => ({ output }),
    ({ stderr = '', message, code }) => ({
      failure: stderr.trim() || message,
      isMissing: code === 'ENOENT',
    }),
  );
}
